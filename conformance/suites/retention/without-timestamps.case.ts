import { defineCase } from '../../case.ts';
import { sizedBatch } from '../../testkit/records/batches.ts';
import {
  afterRetention,
  agedBatchBytes,
  createForRetention,
  dayMs,
  earliestOffset,
} from '../../testkit/records/retention.ts';

const shortMs = 500;

export default defineCase({
  id: 'retention/without-timestamps',
  why: 'The timestamp −1 means that a record has no timestamp, not that it is from 1969.',
  checks: ['RET-014'],
  waitsFor: ['retention'],

  async run(context) {
    const { client, expect, topicName } = context;
    const [long, short] = [topicName('long'), topicName('short')];
    await createForRetention(context, long, { 'retention.ms': String(dayMs) });
    await createForRetention(context, short, { 'retention.ms': String(shortMs) });
    const bytes = sizedBatch(await agedBatchBytes(context), -1n);
    for (const topic of [long, long, short, short]) await client.store(topic, 0, bytes);

    await client.sleep(2 * shortMs);
    await afterRetention(context, 'age');
    expect(
      'RET-014',
      await earliestOffset(context, long),
      'earliest offset with a retention of a day',
      'log-start',
    ).equals(0n);
    expect(
      'RET-014',
      await earliestOffset(context, short),
      `earliest offset with ${shortMs} ms`,
      'log-start',
    ).atLeast(1n);
  },
});
