/**
 * Four topics have six segments of one batch each, and different values of retention.bytes. Retention deletes
 * the oldest segment only as long as the log is still at least that large without it.
 */
import { defineCase } from '../../case.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';
import {
  afterRetention,
  agedBatchBytes,
  createForRetention,
  produceAged,
} from '../../testkit/records/retention.ts';

export default defineCase({
  id: 'retention/by-size',
  why: 'Consumers can rely on retention.bytes of data being available.',
  checks: ['RET-002'],
  waitsFor: ['retention'],

  async run(context) {
    const { client, expect, topicName } = context;
    const batchBytes = await agedBatchBytes(context);
    const examples = [
      { retentionBytes: 3 * batchBytes - 1, earliestOffset: 3n },
      { retentionBytes: 3 * batchBytes, earliestOffset: 3n },
      { retentionBytes: 3 * batchBytes + 1, earliestOffset: 2n },
      { retentionBytes: 6 * batchBytes, earliestOffset: 0n },
    ];

    for (const { retentionBytes } of examples) {
      const topic = topicName(`${retentionBytes}`);
      await createForRetention(context, topic, {
        'retention.ms': '-1',
        'retention.bytes': `${retentionBytes}`,
      });
      await produceAged(context, topic, [0n, 0n, 0n, 0n, 0n, 0n]);
    }
    await afterRetention(context, 'age');

    await context.eachExample(examples, async ({ retentionBytes, earliestOffset }) => {
      const { offset } = await client.listOffset(topicName(`${retentionBytes}`), 0, offsetSpec.earliest);
      const what = `earliest offset of six segments of ${batchBytes} bytes under retention.bytes=${retentionBytes}`;
      expect('RET-002', offset, what, 'log-start').equals(earliestOffset);
    });
  },
});
