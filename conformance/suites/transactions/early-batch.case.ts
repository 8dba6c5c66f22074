import { defineCase } from '../../case.ts';
import { openProducer, transactionApis } from '../../testkit/producers/transactions.ts';

export default defineCase({
  id: 'transactions/early-batch',
  why: 'A producer has several batches in flight, and the first may arrive before its partition is in the transaction.',
  checks: ['TXN-022'],
  since: '3.6',
  apis: transactionApis,

  async run(context) {
    // Sequence 0 is refused, because its partition is not in the transaction yet. When it is added, later
    // sequences must be refused until 0 is sent again, or that batch would be lost.
    const { client, expect, topicName, untestable } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const producer = await openProducer(context);
    // What was refused in an earlier epoch must not count.
    await producer.tryWrite(topic, 'former', { sequence: 2 });
    await producer.init();
    const early = await producer.tryWrite(topic, 'first', { sequence: 0 });
    if (early.errorCode === 0) untestable('a partition that was not added accepts the batch (TXN-009)');
    // The lowest sequence counts, not the last one that was refused.
    await producer.tryWrite(topic, 'second', { sequence: 1 });
    await producer.add(topic);
    await context.eachExample([1, 2], async (sequence) => {
      const { errorCode } = await producer.tryWrite(topic, 'later', { sequence });
      expect('TXN-022', errorCode, `error code for sequence ${sequence}`).isError(
        'OUT_OF_ORDER_SEQUENCE_NUMBER',
      );
    });
    for (const sequence of [0, 1]) {
      const { errorCode } = await producer.tryWrite(topic, 'again', { sequence });
      expect('TXN-022', errorCode, `error code for sequence ${sequence}, sent again in order`).isError(
        'NONE',
      );
    }
    await producer.finish(false);
  },
});
