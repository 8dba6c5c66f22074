import { defineCase } from '../../case.ts';
import {
  afterRetention,
  agedBatchBytes,
  createForRetention,
  dayMs,
  earliestOffset,
  produceAged,
} from '../../testkit/records/retention.ts';

/**
 * Name, retention.ms, retention.bytes, and the expected earliest offset of a log with five segments, of which
 * the first three are two days old.
 */
const topicsOf = (batchBytes: number): readonly (readonly [string, string, string, bigint])[] => [
  ['neither', '-1', '-1', 0n],
  ['age', String(dayMs), '-1', 3n],
  ['size', '-1', String(4 * batchBytes), 1n],
  ['both', String(dayMs), String(batchBytes), 4n],
];

export default defineCase({
  id: 'retention/no-limit',
  why: 'The value −1 disables one limit and leaves the other.',
  checks: ['RET-005'],
  waitsFor: ['retention'],

  async run(context) {
    const { expect, topicName } = context;
    const topics = topicsOf(await agedBatchBytes(context));
    for (const [name, ms, bytes] of topics) {
      await createForRetention(context, topicName(name), { 'retention.ms': ms, 'retention.bytes': bytes });
      await produceAged(context, topicName(name), [2n * dayMs, 2n * dayMs, 2n * dayMs, 0n, 0n]);
    }
    await afterRetention(context, 'size');
    await afterRetention(context, 'age');
    await context.eachExample(topics, async ([name, ms, bytes, start]) => {
      const at = `earliest offset with retention.ms=${ms} and retention.bytes=${bytes}`;
      expect('RET-005', await earliestOffset(context, topicName(name)), at, 'log-start').equals(start);
    });
  },
});
