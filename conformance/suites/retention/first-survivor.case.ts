import { defineCase } from '../../case.ts';
import {
  afterRetention,
  createForRetention,
  dayMs,
  earliestOffset,
  produceAged,
} from '../../testkit/records/retention.ts';

export default defineCase({
  id: 'retention/first-survivor',
  why: 'A record with a timestamp in the future keeps its segment and all later ones.',
  checks: ['RET-004'],
  waitsFor: ['retention'],

  async run(context) {
    // The log has four segments, and all but the second have expired. Retention deletes the first, and stops
    // there.
    const { expect, topicName } = context;
    const topic = topicName();
    await createForRetention(context, topic, { 'retention.ms': String(dayMs) });
    const future = -1_800_000n;
    await produceAged(context, topic, [2n * dayMs, future, 2n * dayMs, 2n * dayMs]);
    await afterRetention(context);
    expect(
      'RET-004',
      await earliestOffset(context, topic),
      'earliest offset if the second segment has a future timestamp',
      'time',
    ).equals(1n);
  },
});
