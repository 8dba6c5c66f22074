import { defineCase } from '../../case.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import { transactionApis } from '../../testkit/producers/transactions.ts';
import { TxnWriter } from '../../testkit/producers/writers.ts';

export default defineCase({
  id: 'markers/batch-partly-deleted',
  why: 'A consumer that seeks to a last stable offset below the log start offset gets OFFSET_OUT_OF_RANGE.',
  checks: ['MARK-003', 'MARK-031'],
  trigger: 'fault',
  apis: { ...transactionApis, DeleteRecords: 0, Fetch: 5 },
  minEvidence: { deleted: 1 },

  async run(context) {
    // Open a transaction with a batch of two records, and delete the first record. The last stable offset
    // must move up to the new log start offset, although that lies inside the batch.
    const { client, expect, evidence, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const txn = await TxnWriter.open(context, topic, 'producer');
    const second = (await txn.add(2)) + 1n;
    await deleteRecords(client, topic, second);
    const { logStartOffset, lastStableOffset } = await client.fetch(topic, 0, second);
    if (logStartOffset === second) {
      evidence('deleted');
      const what = 'last stable offset of a log that starts within the first batch of an open transaction';
      if (expect('MARK-003.2', lastStableOffset, what).atMost(second).passed)
        expect('MARK-031', lastStableOffset, what).equals(second);

      // This tells a bug within batches from a last stable offset that ignores every deletion.
      const next = await txn.add(1);
      await deleteRecords(client, topic, next);
      const later = await client.fetch(topic, 0, next);
      if (later.logStartOffset === next)
        expect('MARK-003.2', later.lastStableOffset, 'last stable offset without that batch').equals(next);
    }
    await txn.end(false);
  },
});
