import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { transactionApis } from '../../testkit/producers/transactions.ts';
import { endsOnceStable, TxnWriter } from '../../testkit/producers/writers.ts';

export default defineCase({
  id: 'markers/order-of-aborted',
  why: 'kafkajs compares each record only with the first entry of the list that it has not used yet.',
  checks: ['MARK-033'],
  apis: transactionApis,

  async run(context) {
    const { client, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const [a, b] = [await TxnWriter.open(context, topic, 'a'), await TxnWriter.open(context, topic, 'b')];
    // In this order, a list that is sorted by producer is wrong.
    let end = 0n;
    for (const writer of [b, a, b, a]) {
      await writer.add(1);
      end = (await writer.end(false)).baseOffset + 1n;
    }
    await endsOnceStable(context, topic, end, client.version('Fetch'));

    const { partition } = await client.fetch(topic, 0, 0n, { isolationLevel: 1 });
    const firstOffsets = asList(partition.abortedTransactions).map(({ firstOffset }) => Number(firstOffset));
    // Other cases check that the list is complete. With fewer than two entries it shows no order.
    expect('MARK-033', firstOffsets, 'first offsets of the aborted transactions', {
      compares: 'records',
      isVacuous: firstOffsets.length < 2,
    }).equals(firstOffsets.toSorted((one, other) => one - other));
  },
});
