import { defineCase } from '../../case.ts';
import { agedBatchBytes, createForRetention, produceAged } from '../../testkit/records/retention.ts';
import { longWaitMs, patienceMs } from '../../testkit/records/waiting-fetch.ts';

export default defineCase({
  id: 'retention/older-segment',
  why: 'A closed segment does not grow, so waiting for min_bytes at its end is useless.',
  checks: ['FET-030'],
  needs: ['time'],

  async run(context) {
    // Write three segments, and fetch from the two closed ones with a min_bytes of 1 MB. The response must
    // come long before max_wait_ms.
    const { client, expect, topicName } = context;
    const topic = topicName();
    const batchBytes = await agedBatchBytes(context);
    await createForRetention(context, topic, { 'retention.ms': '-1' });
    await produceAged(context, topic, [0n, 0n, 0n]);
    await context.eachExample([0n, 1n], async (offset) => {
      const { monotonicMs } = await client.now();
      const { batches, records } = await client.fetch(topic, 0, offset, {
        minBytes: 1_000_000,
        maxWaitMs: longWaitMs,
      });
      const waitedMs = (await client.now()).monotonicMs - monotonicMs;
      expect('FET-030', waitedMs, `milliseconds of a fetch at ${offset}`, 'duration').atMost(patienceMs);
      expect(
        'FET-030',
        [batches[0]?.baseOffset, records.length >= batchBytes],
        'offset and completeness of the first batch',
      ).equals([offset, true]);
    });
  },
});
