import { defineCase } from '../../case.ts';
import {
  afterRetention,
  createForRetention,
  dayMs,
  earliestOffset,
  produceAged,
} from '../../testkit/records/retention.ts';

export default defineCase({
  id: 'retention/by-append-time',
  why: 'Under LogAppendTime the timestamp that the producer has sent must not make a record expire.',
  checks: ['RET-001'],
  waitsFor: ['retention'],

  async run(context) {
    const topic = context.topicName();
    await createForRetention(context, topic, {
      'retention.ms': String(dayMs),
      'retention.bytes': '-1',
      'message.timestamp.type': 'LogAppendTime',
    });
    await produceAged(context, topic, [3n * dayMs, 2n * dayMs, 0n]);
    await afterRetention(context, 'age');

    const what = 'earliest offset of new records that were sent with old timestamps';
    context.expect('RET-001.1', await earliestOffset(context, topic), what, 'log-start').equals(0n);
  },
});
