import { defineCase } from '../../case.ts';
import { openProducer, transactionApis } from '../../testkit/producers/transactions.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { inEachVersion, nearTime, onlyValues } from './response-fields.ts';

export default defineCase({
  id: 'protocol/fields-open-transaction',
  why: 'An operator finds a hanging transaction by its state, its producer and the time at which it began.',
  checks: ['RSP-001', 'RSP-008', 'RSP-028'],
  apis: { ...transactionApis, DescribeTransactions: 0, ListTransactions: 0 },

  async run(context) {
    // Open a transaction, and check its id, producer, state and start time in DescribeTransactions and
    // ListTransactions. The start time may be -1 (RSP-028), but should be the real one (RSP-008).
    const { client, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const producer = await openProducer(context);
    const { transactionalId, producerId } = producer;
    await producer.add(topic);

    const body = { transactionalIds: [transactionalId] };
    await inEachVersion(context, 'RSP-001', 'DescribeTransactions', {
      body,
      expected: { 'transactionStates.transactionalId': [transactionalId] },
    });
    await inEachVersion(context, 'RSP-028', 'ListTransactions', {
      via: producer.connection,
      body: { producerIdFilters: [producerId] },
      expected: {
        'transactionStates.producerId': [producerId],
        'transactionStates.transactionState': ['Ongoing'],
      },
    });
    const startTime = 'transactionStates.transactionStartTimeMs';
    const recent = nearTime(Number(await wallClock(client)));
    await inEachVersion(context, 'RSP-028', 'DescribeTransactions', {
      body,
      expected: {
        [startTime]: {
          because: `${recent.because}, or -1`,
          holds: (times) => recent.holds(times) || onlyValues(-1n).holds(times),
        },
      },
    });

    await inEachVersion(context, 'RSP-008', 'DescribeTransactions', {
      body,
      expected: { [startTime]: recent },
    });
    await inEachVersion(context, 'RSP-008', 'ListTransactions', {
      via: producer.connection,
      body: { stateFilters: ['Ongoing', 'NoSuchState'] },
      expected: { unknownStateFilters: ['NoSuchState'] },
    });
    await producer.finish(false);
  },
});
