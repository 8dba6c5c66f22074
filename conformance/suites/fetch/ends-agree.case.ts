import { defineCase } from '../../case.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import { nextOffset, offsetsInResponse } from '../../testkit/records/fetches.ts';

export default defineCase({
  id: 'fetch/ends-agree',
  why: 'Clients compute lag, isolation and truncation from the three offsets in a response.',
  checks: ['FET-003', 'FET-009', 'FET-029'],
  axes: { version: { api: 'Fetch', from: 5 }, isolationLevel: [0, 1] },
  minEvidence: { answers: 5 },

  async run({ client, expect, axis, evidence, topicName }) {
    const topic = topicName();
    await client.createTopic(topic);
    const options = {
      version: Number(axis.version),
      isolationLevel: Number(axis.isolationLevel),
      maxWaitMs: 0,
      isOnce: true,
    };
    const reader = await client.connect(await client.leaderOf(topic));
    let [highest, stable] = [0n, 0n];
    for (let round = 1; round <= 5; round++) {
      // The leader acknowledges without a look at the high watermark.
      await client.store(topic, 0, batch(records(round, await wallClock(client))), { acks: 1 });
      const from = highest;
      const result = await client.fetch(
        topic,
        0,
        from,
        round % 2 === 0 ? { ...options, connection: reader } : options,
      );
      const { logStartOffset, lastStableOffset, highWatermark } = result;
      expect('FET-029', nextOffset(result, from), 'offset after the acknowledged batch').equals(
        highWatermark,
      );
      expect(
        'FET-009.1',
        logStartOffset <= lastStableOffset && lastStableOffset <= highWatermark,
        `${logStartOffset} ≤ ${lastStableOffset} ≤ ${highWatermark}`,
      ).equals(true);
      expect('FET-009.2', highWatermark, 'high watermark, compared with the previous one').atLeast(highest);
      expect('FET-009.2', lastStableOffset, 'last stable offset, compared with the previous one').atLeast(
        stable,
      );
      expect('FET-009.1', logStartOffset, 'log start offset').equals(0n);
      expect(
        'FET-003.1',
        offsetsInResponse(result).every((offset) => offset < highWatermark),
        'every offset is below the high watermark',
        'records',
      ).equals(true);
      [highest, stable] = [highWatermark, lastStableOffset];
      evidence('answers');
    }
    expect('FET-029', highest, 'high watermark after fifteen acknowledged records').equals(15n);
    const atEnd = await client.fetch(topic, 0, 15n, { ...options, maxWaitMs: 100 });
    for (const field of ['highWatermark', 'lastStableOffset'] as const)
      expect('FET-009.1', atEnd[field], `${field} in a response without records`, { field }).equals(15n);
  },
});
