import { defineCase } from '../../case.ts';

export default defineCase({
  id: 'fetch/aborted-of-unknown-partition',
  why: 'A broker that replaces Apache Kafka returns the same bytes for a partition that does not exist.',
  checks: ['FET-039'],
  apis: { Fetch: 4 },
  axes: { isolationLevel: [0, 1] },

  async run({ client, expect, axis, topicName }) {
    const topic = topicName();
    await client.createTopic(topic);
    const { partition } = await client.fetch(topic, 7, 0n, { isolationLevel: Number(axis.isolationLevel) });
    expect('FET-039', partition.abortedTransactions, 'aborted transactions').equals([]);
  },
});
