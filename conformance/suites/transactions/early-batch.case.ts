import { defineCase } from '../../case.ts';
import { openProducer, transactionApis } from './producers.ts';

export default defineCase({
  id: 'transactions/early-batch',
  why: 'A producer has several batches on their way, and the first may arrive before its partition is in the transaction.',
  checks: ['TXN-022'],
  since: '3.6',
  apis: transactionApis,

  async run(context) {
    const { client, expect, topicName, untestable } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const producer = await openProducer(context);
    const early = await producer.tryWrite(topic, 'first', { sequence: 0 });
    if (early.errorCode === 0) untestable('a partition that was not added takes the batch (TXN-009)');
    await producer.add(topic);
    const second = await producer.tryWrite(topic, 'second', { sequence: 1 });
    expect('TXN-022', second.errorCode, 'error code of the second batch').isError(
      'OUT_OF_ORDER_SEQUENCE_NUMBER',
    );
    const first = await producer.tryWrite(topic, 'first', { sequence: 0 });
    expect('TXN-022', first.errorCode, 'error code of the first batch, sent again').equals(0);
    await producer.finish(false);
  },
});
