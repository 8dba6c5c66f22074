import { defineCase } from '../../case.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';

const shape = { batches: 40, recordsEach: 1, valueBytes: 400 };
/** There is room for eight batches, and the log is five times as large. */
const limitBytes = 4_000;
const offsets = [0n, 7n, 14n, 21n, 28n];

export default defineCase({
  id: 'fetch/full-responses',
  why: 'A consumer that gets one batch for each request may never catch up with its producers.',
  checks: ['FET-048'],

  async run({ client, expect, topicName, eachExample }) {
    const topic = topicName();
    await client.createTopic(topic);
    await fillPartition(client, topic, shape);
    await client.fetchAll(topic, 0);

    const limits = [
      ['partition_max_bytes', { partitionMaxBytes: limitBytes }],
      ['max_bytes', { maxBytes: limitBytes }],
    ] as const;
    await eachExample(limits, async ([name, limit]) => {
      const counts: number[] = [];
      for (const offset of offsets) {
        const { batches } = await client.fetch(topic, 0, offset, limit);
        counts.push(batches.flatMap(({ records }) => records).length);
      }

      // Single responses may end early at the end of a segment.
      const median = counts.sort((a, b) => a - b)[offsets.length >> 1];
      const what = `median of the records in a response whose ${name} has room for eight`;
      expect('FET-048', median, what, 'detail').atLeast(4);
    });
  },
});
