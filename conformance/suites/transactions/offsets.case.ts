import { type CaseContext, defineCase } from '../../case.ts';
import type { Tree } from '../../wire/tree.ts';
import { fetchOffset, offsetApis, storeOffsets } from '../committed-offsets/offsets.ts';
import { findGroup, groupApis } from '../groups/members.ts';
import { eventually } from '../support/replicas.ts';
import { classic, openProducer, type Producer, transactionApis, untilDone } from './producers.ts';

/** Adds the offsets of a group to the transaction, and returns the error code of TxnOffsetCommit. */
async function commitOffset(
  { client }: CaseContext,
  producer: Producer,
  groupId: string,
  topic: string,
  committedOffset: bigint,
  member: Tree = {},
): Promise<number> {
  const { transactionalId, producerId, producerEpoch, connection } = producer;
  const identity = { transactionalId, producerId, producerEpoch, groupId };
  await untilDone(client, 'AddOffsetsToTxn', async () => {
    const { errorCode } = await connection.request(
      'AddOffsetsToTxn',
      client.version('AddOffsetsToTxn', 3),
      identity,
    );
    return { errorCode: errorCode as number };
  });
  const partitions = [{ partitionIndex: 0, committedOffset, committedMetadata: 'txn' }];
  const version = client.version('TxnOffsetCommit', classic.TxnOffsetCommit);
  const body = { ...identity, ...member, topics: [{ name: topic, partitions }] };
  const answer = await client.request('TxnOffsetCommit', version, body);
  const [found] = answer.topics as readonly Tree[];
  return (found!.partitions as readonly Tree[])[0]!.errorCode as number;
}

export default defineCase({
  id: 'transactions/offsets',
  why: 'If the offset is committed without the output, input is lost. If the output is committed alone, input is processed twice.',
  checks: ['TXN-012', 'TXN-013'],
  apis: {
    ...transactionApis,
    ...groupApis,
    ...offsetApis,
    AddOffsetsToTxn: 0,
    TxnOffsetCommit: 3,
    OffsetFetch: 7,
  },
  minEvidence: { pending: 2 },

  async run(context) {
    const { client, expect, evidence, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const { id } = await findGroup(context);
    await storeOffsets(client, id, [{ topic, offset: 5n }]);
    const producer = await openProducer(context);
    const stable = async (): Promise<unknown> => {
      const topics = [{ name: topic, partitionIndexes: [0] }];
      const answer = await client.request('OffsetFetch', 7, { groupId: id, topics, requireStable: true });
      const [found] = answer.topics as readonly Tree[];
      return (found!.partitions as readonly Tree[])[0]!.errorCode;
    };
    for (const [committed, offset, wanted] of [
      [false, 9n, 5n],
      [true, 12n, 12n],
    ] as const) {
      const code = await commitOffset(context, producer, id, topic, offset);
      expect('TXN-012', code, 'error code of TxnOffsetCommit').equals(0);
      const during = await fetchOffset(client, id, topic);
      expect('TXN-012', during.committedOffset, 'offset while the transaction is open').equals(5n);
      expect('TXN-012', await stable(), 'error code with require_stable').isError('UNSTABLE_OFFSET_COMMIT');
      evidence('pending');
      await producer.finish(committed);
      await eventually(client, stable, (errorCode) => errorCode === 0);
      const after = await fetchOffset(client, id, topic);
      const end = committed ? 'committed' : 'aborted';
      expect('TXN-012', after.committedOffset, `offset after the transaction was ${end}`).equals(wanted);
    }

    const group = await findGroup(context, 'members');
    const [member] = await group.stable({});
    const asMember = async (generationId: number, memberId: string): Promise<number> =>
      await commitOffset(context, producer, group.id, topic, 3n, { generationId, memberId });
    const unknown = await asMember(member!.generation, 'nobody');
    expect('TXN-013', unknown, 'error code for an unknown member').isError('UNKNOWN_MEMBER_ID');
    const late = await asMember(member!.generation - 1, member!.id);
    expect('TXN-013', late, 'error code for another generation').isError('ILLEGAL_GENERATION');
    const present = await asMember(member!.generation, member!.id);
    expect('TXN-013', present, 'error code for the member').equals(0);
    await producer.finish(false);
    const { committedOffset } = await fetchOffset(client, group.id, topic);
    expect('TXN-013', committedOffset, 'offset of the group after refused and aborted commits').equals(-1n);
  },
});
