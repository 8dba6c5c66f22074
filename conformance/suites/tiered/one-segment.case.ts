import { defineCase } from '../../case.ts';
import { offsetsInResponse } from '../../testkit/records/fetches.ts';
import { createMostlyRemote } from '../../testkit/tiered/tiered-topic.ts';

const longWaitMs = 20_000;

export default defineCase({
  id: 'tiered/one-segment',
  why: 'One Fetch costs one read of one object.',
  checks: ['TIR-024'],
  since: '3.9',
  needs: ['remote'],

  async run(context) {
    // The first 20 records are only remote, five to a segment. A Fetch returns whole batches up to the end of
    // one segment or to its limit, and does not wait for min_bytes.
    const { client, expect } = context;
    const topic = await createMostlyRemote(context);
    await context.eachExample(
      [
        [0n, [0n, 1n, 2n, 3n, 4n]],
        [3n, [3n, 4n]],
        [9n, [9n]],
        [13n, [13n, 14n]],
      ] as const,
      async ([offset, offsets]) => {
        expect(
          'TIR-024',
          offsetsInResponse(await topic.fetch(offset, { maxWaitMs: 0 })),
          `offsets from ${offset} on`,
        ).equals(offsets);
      },
    );
    await context.eachExample(
      [
        [3 * topic.batchBytes, [5n, 6n, 7n]],
        [3 * topic.batchBytes - 1, [5n, 6n]],
      ] as const,
      async ([limit, offsets]) => {
        expect(
          'TIR-024',
          offsetsInResponse(await topic.fetch(5n, { partitionMaxBytes: limit })),
          `offsets within ${limit} bytes`,
          'other',
        ).equals(offsets);
      },
    );

    const before = await client.now();
    await client.fetch(topic.name, 0, 0n, { maxWaitMs: longWaitMs, minBytes: 100 * topic.batchBytes });
    const tookMs = (await client.now()).monotonicMs - before.monotonicMs;
    expect('TIR-024', tookMs < longWaitMs, 'a Fetch below min_bytes returns before max_wait_ms').equals(true);
  },
});
