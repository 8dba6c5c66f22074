import { defineCase } from '../../case.ts';
import { baseOffsetsOf } from '../../testkit/files/partition-directory.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batchWithTimestamps } from '../../testkit/records/list-offsets.ts';

const hourMs = 3_600_000n;

/**
 * When each record was made, in milliseconds after the first, and whether a new segment must begin with it.
 */
const steps: readonly (readonly [bigint, boolean])[] = [
  [0n, false],
  [hourMs, false],
  [-hourMs, false],
  [hourMs + 1n, true],
  [0n, false],
  [2n * hourMs + 1n, false],
  [2n * hourMs + 2n, true],
];

export default defineCase({
  id: 'log/roll-by-time',
  why: `A mirrored topic contains old timestamps and should have segments of the same periods as the original.`,
  checks: ['LOG-005'],
  needs: ['dataDir'],
  minEvidence: { rolls: 2 },

  async run({ client, cluster, expect, evidence, topicName }) {
    const topic = topicName();
    await client.createTopic(topic, { configs: { 'segment.ms': String(hourMs) } });
    const first = (await wallClock(client)) - 6n * hourMs;
    const bases = [0n];
    for (const [at, [afterMs, rolls]] of steps.entries()) {
      await client.store(topic, 0, batchWithTimestamps([first + afterMs]));
      if (rolls) bases.push(BigInt(at));
      expect(
        'LOG-005',
        await baseOffsetsOf({ cluster }, topic),
        `base offsets after a record ${afterMs} ms later`,
      ).equals(bases);
      if (rolls) evidence('rolls');
    }
  },
});
