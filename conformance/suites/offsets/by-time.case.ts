import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { versionAt } from '../../testkit/cluster/versions.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { type Codec, codecs } from '../../testkit/records/batches.ts';
import { batchWithTimestamps, firstAtOrAfter } from '../../testkit/records/list-offsets.ts';

/**
 * The age of each record in seconds, in the order of offsets. Neither batches nor records are in the order of
 * time.
 */
const agesS = [
  [95, 99, 91, 97],
  [80, 85],
  [90, 70, 75],
  [60, 60, 50],
];

export default defineCase({
  id: 'offsets/by-time',
  why: 'A lookup by time returns the first matching record, even inside a compressed batch.',
  checks: ['LOF-003', 'LOF-004', 'LOF-008'],
  axes: { codec: codecs, version: ['lowest', 'highest'] },
  minEvidence: { lookups: 30 },

  async run({ client, expect, axis, evidence, topicName, eachExample }) {
    // Look up the time of each record, and the milliseconds before and after it. The result must be the
    // lowest offset whose timestamp is at least that time.
    const topic = topicName();
    await client.createTopic(topic);
    const version = versionAt(client, 'ListOffsets', axis.version);
    const now = await wallClock(client);
    const batches = agesS.map((ages) => ages.map((age) => now - BigInt(age) * 1_000n));
    for (const timestamps of batches)
      await client.store(topic, 0, batchWithTimestamps(timestamps, { codec: axis.codec as Codec }));
    const all = batches.flat();
    const targets = new Set([
      0n,
      1n,
      ...all.flatMap((timestamp) => [timestamp - 1n, timestamp, timestamp + 1n]),
    ]);
    // If these two rough lookups work, a failure below must not be reported as a missing feature.
    const offsetAt = async (time: bigint): Promise<bigint> =>
      (await client.listOffset(topic, 0, time, { version })).offset;
    const newest = all.reduce((most, each) => (each > most ? each : most));
    const isSideIssue = (await offsetAt(1n)) === 0n && (await offsetAt(newest)) > 0n;

    await eachExample(targets, async (target) => {
      const expected = firstAtOrAfter(all, target);
      const found = await client.listOffset(topic, 0, target, { version });
      const what = target < now - 100_000n ? `time ${target}` : `${now - target} ms ago`;
      const id = expected.offset < 0n ? 'LOF-004' : 'LOF-003';
      const lookup = expect(id, [found.errorCode, found.offset], `error code and offset for ${what}`, {
        compares: ['error'],
        isSideIssue,
      }).equals([NONE, expected.offset]);
      if (lookup.passed)
        expect('LOF-008', found.timestamp, `timestamp returned for ${what}`, 'time').equals(
          expected.timestamp,
        );
      evidence('lookups');
    });
  },
});
