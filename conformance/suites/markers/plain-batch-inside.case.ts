import { defineCase } from '../../case.ts';
import { invalidRequest } from '../../driver/endings.ts';
import { transactionApis } from '../../testkit/producers/transactions.ts';
import { TxnWriter } from '../../testkit/producers/writers.ts';
import { readEndOffset } from '../../testkit/records/appends.ts';

export default defineCase({
  id: 'markers/plain-batch-inside',
  why: 'A record outside the transaction would be dropped when the transaction is aborted.',
  checks: ['IDM-013'],
  apis: transactionApis,

  async run(context) {
    // While its transaction is open, a producer sends batches without the transactional bit. They get
    // INVALID_TXN_STATE. Such a batch is accepted from another producer, and from this one after the marker.
    const { client, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const txn = await TxnWriter.open(context, topic, 'producer');
    const other = await TxnWriter.open(context, topic, 'other');
    await txn.add(2);
    const end = await readEndOffset(client, topic);
    await context.eachExample([{}, { epoch: txn.epoch + 1 }], async (options) => {
      const sequence = options.epoch === undefined ? 2 : 0;
      const { errorCode } = await invalidRequest(
        'IDM-013',
        'Produce',
        txn.send(sequence, { ...options, transactional: false }),
      );
      expect('IDM-013', errorCode, 'error code of a plain batch inside').isError('INVALID_TXN_STATE');
    });
    const endAfterThem = await readEndOffset(client, topic);
    expect('IDM-013', endAfterThem, 'log end offset after them').equals(end);
    const plain = await other.send(0, { transactional: false });
    expect('IDM-013', [plain.errorCode, plain.baseOffset], 'a plain batch of another producer', [
      'error',
    ]).equals([0, endAfterThem]);
    const marker = await txn.end(true);
    const next = await txn.send(2, { transactional: false });
    expect('IDM-013', [next.errorCode, next.baseOffset], 'the plain batch after the marker', [
      'error',
    ]).equals([0, marker.baseOffset + 1n]);
  },
});
