import { defineCase } from '../../case.ts';
import type { Connection } from '../../driver/client/client.ts';
import { coordinatorEpochOf } from '../../inspect/stored-records.ts';
import { createWithOneLeader } from '../../testkit/cluster/one-leader.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import { transactionApis } from '../../testkit/producers/transactions.ts';
import { TxnWriter } from '../../testkit/producers/writers.ts';

/** The results of DescribeProducers for these partitions. */
async function describe(leader: Connection, topics: readonly (readonly [string, readonly number[]])[]) {
  const body = await leader.call('DescribeProducers', 0, {
    topics: topics.map(([name, partitionIndexes]) => ({ name, partitionIndexes })),
  });
  return body.topics.flatMap((topic) =>
    topic.partitions.map((partition) => ({
      place: `${topic.name}-${partition.partitionIndex}`,
      errorCode: partition.errorCode,
      producers: partition.activeProducers
        .map((one) => ({ ...one }))
        .sort((one, other) => Number((one.producerId as bigint) - (other.producerId as bigint))),
    })),
  );
}

export default defineCase({
  id: 'markers/describe-producers',
  why: 'Operators use DescribeProducers to find and abort the transaction that blocks a partition.',
  checks: ['MARK-021', 'MARK-022'],
  apis: { ...transactionApis, DescribeProducers: 0 },
  minEvidence: { producers: 4, refused: 3 },

  async run(context) {
    // Write as four producers: one with an open transaction, one that has committed, one that was fenced, and
    // one without transactions. DescribeProducers must report the state that their stored batches imply.
    // Unknown partitions and topics each get their own error.
    const { client, expect, evidence, topicName } = context;
    const [topic, nowhere] = [topicName(), topicName('nowhere')];
    const unused = (await createWithOneLeader(context, topic, 2)).others[0]!;
    const [open, ended, fenced] = [
      await TxnWriter.open(context, topic, 'open'),
      await TxnWriter.open(context, topic, 'ended'),
      await TxnWriter.open(context, topic, 'fenced'),
    ];
    await (await IdempotentProducer.open(client, topic)).write(3, 'plain');
    await open.add(1);
    await open.end(false);
    const first = await open.add(2);
    await open.add(1);
    await ended.add(1);
    await ended.end(true);
    await fenced.add(1);
    await TxnWriter.open(context, topic, 'fenced'); // Aborts the transaction with a higher epoch.
    const stored = await client.fetchAll(topic, 0);
    const expectedState = (producerId: bigint, lastSequence: number, currentTxnStartOffset = -1n) => {
      const own = stored.filter((one) => one.producerId === producerId);
      const marker = own.findLast(({ control }) => control)?.records[0];
      return {
        producerId,
        producerEpoch: own.at(-1)?.producerEpoch,
        lastSequence,
        lastTimestamp: own.at(-1)?.maxTimestamp,
        coordinatorEpoch: marker === undefined ? -1 : coordinatorEpochOf(marker),
        currentTxnStartOffset,
      };
    };
    const plain = stored[0]?.producerId ?? -1n;
    const rowsById = [
      expectedState(open.id, 3, first),
      expectedState(ended.id, 0),
      expectedState(plain, 2),
      expectedState(fenced.id, -1),
    ].sort((one, other) => Number(one.producerId - other.producerId));

    const leader = await client.connect(await client.leaderOf(topic));
    const described = await describe(leader, [[topic, [0, unused]]]);
    const [known, empty] = [0, unused].map((index) =>
      described.find(({ place }) => place === `${topic}-${index}`),
    );
    expect('MARK-021', known?.errorCode, 'error code').isError('NONE');
    expect('MARK-021', known?.producers, 'producers').equals(rowsById);
    evidence('producers', known?.producers.length ?? 0);
    expect('MARK-021', [empty?.errorCode, empty?.producers], 'a partition without producers', [
      'error',
    ]).equals([0, []]);

    const rows = await describe(leader, [
      [nowhere, [0]],
      [topic, [unused, 700]],
      [`${nowhere} b`, [0]],
    ]);
    const { [`${nowhere} b-0`]: ofInvalidName, ...codes } = Object.fromEntries(
      rows.map(({ place, errorCode }) => [place, errorCode]),
    );
    expect('MARK-022', codes, 'error codes').equals({
      [`${nowhere}-0`]: 3,
      [`${topic}-${unused}`]: 0,
      [`${topic}-700`]: 3,
    });
    expect('MARK-022', ofInvalidName, 'error code for an invalid topic name').isOneOfErrors(
      ['INVALID_TOPIC_EXCEPTION', 'UNKNOWN_TOPIC_OR_PARTITION'],
      'AMB-MARK-3',
    );
    evidence('refused', rows.filter(({ errorCode }) => errorCode !== 0).length);
    expect(
      'MARK-022',
      rows.flatMap(({ producers }) => producers),
      'producers of the existing partitions',
    ).equals([]);
    await client.expectAlive();
  },
});
