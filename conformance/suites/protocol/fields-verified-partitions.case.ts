import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { openProducer, transactionApis } from '../../testkit/producers/transactions.ts';
import { inEachVersion } from './response-fields.ts';

export default defineCase({
  id: 'protocol/fields-verified-partitions',
  why: 'A leader verifies many transactions in one request, and appends the records of each based on its own result.',
  checks: ['RSP-010'],
  apis: { ...transactionApis, AddPartitionsToTxn: 4 },

  async run(context) {
    const { client, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic, { partitions: 2 });
    const producer = await openProducer(context);
    const { transactionalId, producerId, producerEpoch } = producer;
    await producer.add(topic, 1);
    const topics = [{ name: topic, partitions: [1] }];
    const results = 'resultsByTransaction.topicResults';
    await inEachVersion(context, 'RSP-010', 'AddPartitionsToTxn', {
      from: 4,
      via: producer.connection,
      body: { transactions: [{ transactionalId, producerId, producerEpoch, verifyOnly: true, topics }] },
      expected: {
        errorCode: [NONE],
        'resultsByTransaction.transactionalId': [transactionalId],
        [`${results}.name`]: [topic],
        [`${results}.resultsByPartition.partitionIndex`]: [1],
        [`${results}.resultsByPartition.partitionErrorCode`]: [0],
      },
    });
    await producer.finish(false);
  },
});
