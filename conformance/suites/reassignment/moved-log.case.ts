import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import { transactionApis } from '../../testkit/producers/transactions.ts';
import { endsOnceStable, storePlain, TxnWriter } from '../../testkit/producers/writers.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { records } from '../../testkit/records/batches.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';
import { committedIn } from '../../testkit/records/read-committed.ts';
import { movePartition } from './move-partition.ts';

/** An offset inside the second batch. */
const logStartOffset = 4n;

/** Returns what clients can read of the state that a replica derives from its log. */
async function answersOf({ client }: CaseContext, topic: string, time: bigint) {
  const listed = async (timestamp: bigint, isolationLevel = 0) =>
    (await client.listOffset(topic, 0, timestamp, { isolationLevel })).offset;
  const committed = await committedIn(client, topic, 0, { from: logStartOffset });
  return {
    earliest: await listed(offsetSpec.earliest),
    lastStable: await listed(offsetSpec.latest, 1),
    byTime: await listed(time),
    committed: committed.filter(({ offset }) => offset >= logStartOffset),
  };
}

export default defineCase({
  id: 'reassignment/moved-log',
  why: 'A new replica must rebuild all the state of the former leader from the batches that it copies.',
  checks: ['RAS-021'],
  nodes: 2,
  apis: { ...transactionApis, AlterPartitionReassignments: 0, DeleteRecords: 0, ListOffsets: 2 },

  async run(context) {
    // Write plain batches, an aborted, a committed and an open transaction, and an idempotent batch, and
    // delete the first records. After a move to another broker all answers are the same, and a retry of the
    // idempotent batch is still recognized.
    const { client, cluster, expect, topicName, untestable } = context;
    const topic = topicName();
    await client.createTopic(topic, { replicas: [cluster.nodes[0]!] });
    for (const count of [2, 5]) await storePlain(context, topic, count);
    const writer = await TxnWriter.open(context, topic, 'writer');
    for (const commits of [false, true]) {
      await writer.add(2);
      await writer.end(commits);
    }
    const time = (await wallClock(client)) + 60_000n;
    const retried = (await IdempotentProducer.open(client, topic)).nextBatch(records(1, time));
    const { baseOffset } = await client.store(topic, 0, retried);
    await endsOnceStable(context, topic, await writer.add(1));
    if ((await deleteRecords(client, topic, logStartOffset)).errorCode !== NONE)
      untestable('DeleteRecords was refused');
    const before = await answersOf(context, topic, time);

    await movePartition(context, topic);
    expect(
      'RAS-021.2',
      await answersOf(context, topic, time),
      'offsets and committed records after the move',
      'other',
    ).equals(before);
    const again = await client.produce(topic, 0, retried);
    expect('RAS-021.2', [again.errorCode, again.baseOffset], 'error code and offset of a retry', [
      'error',
    ]).equals([NONE, baseOffset]);
  },
});
