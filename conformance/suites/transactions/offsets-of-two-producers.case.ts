import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { untilSucceeded } from '../../testkit/cluster/retries.ts';
import { findGroup } from '../../testkit/groups/classic-group.ts';
import { offsetApis, storeOffsets } from '../../testkit/groups/committed-offsets.ts';
import { groupOffsetApis } from '../../testkit/producers/transactional-offsets.ts';
import {
  type TransactionalProducer,
  versionsBeforeKip890,
} from '../../testkit/producers/transactional-producer.ts';
import { openProducer, transactionApis } from '../../testkit/producers/transactions.ts';
import type { Tree } from '../../wire/tree.ts';

/** How `offsets` shows UNSTABLE_OFFSET_COMMIT, the error for an offset in an open transaction. */
const unstable = 'error 88';

export default defineCase({
  id: 'transactions/offsets-of-two-producers',
  why: 'The instances of an application commit for one group, each for its own partitions and in its own transaction.',
  checks: ['TXN-012', 'TXN-029'],
  apis: { ...transactionApis, ...groupOffsetApis, ...offsetApis, FindCoordinator: 1 },

  async run(context) {
    // Four partitions have the committed offset 1. One producer sends offsets for partitions 0 and 3 and
    // commits, another sends one for partition 1 and aborts. The first also sends too much metadata (error
    // code 12) and a missing partition (3), which must not affect its other offsets.
    const { client, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic, { partitions: 4 });
    const { id: groupId } = await findGroup(context);
    const all = [0, 1, 2, 3];
    await storeOffsets(
      client,
      groupId,
      all.map((partition) => ({ topic, partition, offset: 1n })),
    );
    const [first, second] = [
      await openProducer(context, { name: 'first' }),
      await openProducer(context, { name: 'second' }),
    ];
    for (const producer of [first, second])
      await untilSucceeded(client, 'AddOffsetsToTxn', async () => ({
        errorCode: await producer.tryAddOffsets(groupId),
      }));

    const send = async (
      { transactionalId, producerId, producerEpoch }: TransactionalProducer,
      ...partitions: readonly Tree[]
    ): Promise<unknown[]> => {
      const body = {
        transactionalId,
        producerId,
        producerEpoch,
        groupId,
        topics: [{ name: topic, partitions }],
      };
      const answer = await client.call(
        'TxnOffsetCommit',
        client.version('TxnOffsetCommit', versionsBeforeKip890.TxnOffsetCommit),
        body,
      );
      const rows = asList(asList(answer.topics)[0]?.partitions);
      return partitions.map(
        (asked) => rows.find((row) => row.partitionIndex === asked.partitionIndex)?.errorCode,
      );
    };
    const entry = (partitionIndex: number, committedOffset: bigint, committedMetadata = 'm'): Tree => ({
      partitionIndex,
      committedOffset,
      committedMetadata,
      committedLeaderEpoch: 0,
    });
    const fetch = async (): Promise<readonly Tree[]> => {
      const body = { groupId, topics: [{ name: topic, partitionIndexes: all }], requireStable: true };
      const rows = asList(asList((await client.call('OffsetFetch', 7, body)).topics)[0]?.partitions);
      return all.map((partition) => rows.find(({ partitionIndex }) => partitionIndex === partition) ?? {});
    };
    const offsets = async (): Promise<unknown[]> =>
      (await fetch()).map(({ errorCode, committedOffset }) =>
        errorCode === 0 ? committedOffset : `error ${errorCode}`,
      );
    const untilStable = async (partition: number): Promise<unknown[]> =>
      await client.eventually(offsets, (found) => found[partition] !== unstable);

    const codes = await send(
      first,
      entry(0, 10n),
      entry(2, 12n, 'x'.repeat(32_000)),
      entry(3, 13n),
      entry(9, 19n),
    );
    expect('TXN-029.1', codes, 'error codes with long metadata and a missing partition', 'error').equals([
      0, 12, 0, 3,
    ]);
    expect(
      'TXN-012.1',
      await send(second, entry(1, 21n)),
      'error codes of the second producer',
      'error',
    ).equals([0]);
    const [, , refused] = await offsets();
    // A broker that keeps it pending may drop the other offsets of the transaction too.
    expect('TXN-029.2', refused, 'stable offset of the partition that was refused', { key: 'refused-offset' })
      .equals(1n)
      .orStop();
    expect(
      'TXN-012.3',
      await offsets(),
      'stable offsets while the transactions of both producers are open',
      'offset',
    ).equals([unstable, unstable, refused, unstable]);

    await storeOffsets(client, groupId, [{ topic, partition: 3, offset: 33n }]);
    await first.finish(true);
    expect(
      'TXN-012',
      (await untilStable(0)).slice(0, 2),
      'stable offsets after the first producer has committed',
      'offset',
    ).equals([10n, unstable]);
    const [{ metadata, committedLeaderEpoch } = {}] = await fetch();
    expect('TXN-012.1', [metadata, committedLeaderEpoch], 'metadata and leader epoch', 'detail').equals([
      'm',
      0,
    ]);
    await second.finish(false);
    const [zero, one, two, three] = await untilStable(1);
    expect('TXN-012.2', [zero, one], 'stable offsets after the abort of the second', 'offset').equals([
      10n,
      1n,
    ]);
    expect('TXN-029.2', two, 'final stable offset of the partition that was refused').equals(1n);
    expect('TXN-012.1', three, 'offset sent by OffsetCommit after the transactional offset').equals(33n);
  },
});
