import { defineCase } from '../../case.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import { offsetsRead, readCommitted, readEndOffsets } from '../../testkit/producers/markers.ts';
import { transactionApis } from '../../testkit/producers/transactions.ts';
import { endsOnceStable, storePlain, TxnWriter } from '../../testkit/producers/writers.ts';

export default defineCase({
  id: 'markers/beginning-deleted',
  why: `A transaction stays open when its first records are deleted, and its ABORT marker still applies.`,
  checks: ['MARK-003', 'MARK-006', 'MARK-007'],
  trigger: 'fault',
  apis: { ...transactionApis, DeleteRecords: 0 },
  minEvidence: { deleted: 2 },

  async run(context) {
    // Delete the first records of an open transaction, in two steps. The last stable offset follows the log
    // start offset. After the abort, Fetch lists the transaction with its original first offset, or leaves
    // out its records.
    const { client, expect, evidence, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const txn = await TxnWriter.open(context, topic, 'producer');
    const first = await txn.add(1);
    await txn.add(1);
    const starts = [await txn.add(1), await txn.add(1)] as const;
    const plain = await storePlain(context, topic, 1);
    for (const start of starts) {
      if ((await deleteRecords(client, topic, start)).errorCode === 0) evidence('deleted');
      const ends = await readEndOffsets(context, topic);
      expect(
        'MARK-003.2',
        {
          lastStableOffset: ends.lastStableOffset,
          latestCommitted: ends.latestCommitted,
          highWatermark: ends.highWatermark,
        },
        `last stable offset, latest offset at level 1 and high watermark of a log that starts at ${start}`,
      ).equals({ lastStableOffset: start, latestCommitted: start, highWatermark: plain + 1n });
    }
    const marker = (await txn.end(false)).baseOffset;
    const ended = await endsOnceStable(context, topic, marker + 1n);
    expect('MARK-006.2', ended.lastStableOffset, 'last stable offset after the marker').equals(marker + 1n);
    const { aborted } = await readCommitted(context, topic, starts[1]);
    const offsets = await offsetsRead(context, topic, starts[1], { isolationLevel: 1 });
    const isLeftOut = aborted.length === 0 && !offsets.includes(starts[1]);
    expect('MARK-007', [aborted, offsets], 'aborted transactions and offsets', 'records').equals(
      isLeftOut ? [[], [plain, marker]] : [[`${txn.id}@${first}`], [starts[1], plain, marker]],
    );
  },
});
