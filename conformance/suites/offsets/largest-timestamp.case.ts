import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { versionAt } from '../../testkit/cluster/versions.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { type Codec, codecs } from '../../testkit/records/batches.ts';
import { batchWithTimestamps, offsetSpec } from '../../testkit/records/list-offsets.ts';

/**
 * One batch for each step: the ages of its records in seconds, and then the offset of the first record with
 * the largest timestamp in the log.
 */
const steps: readonly { readonly agesS: readonly number[]; readonly largestAt: bigint }[] = [
  { agesS: [90, 70, 80], largestAt: 1n },
  { agesS: [95, 75], largestAt: 1n },
  { agesS: [70, 70], largestAt: 1n },
  { agesS: [99, 60, 65, 60], largestAt: 8n },
  { agesS: [61], largestAt: 8n },
];

export default defineCase({
  id: 'offsets/largest-timestamp',
  why: 'Monitoring tools look up the record with the largest timestamp. On a tie the first one is returned, with any codec.',
  checks: ['LOF-005'],
  apis: { ListOffsets: 7 },
  axes: { codec: codecs, version: ['lowest', 'highest'] },
  minEvidence: { lookups: 6 },

  async run({ client, expect, axis, evidence, topicName }) {
    const topic = topicName();
    await client.createTopic(topic);
    const version = versionAt(client, 'ListOffsets', axis.version, 7);
    const now = await wallClock(client);
    const ask = async (offset: bigint, timestamp: bigint, what: string): Promise<void> => {
      const found = await client.listOffset(topic, 0, offsetSpec.largest, { version });
      expect(
        'LOF-005.1',
        { errorCode: found.errorCode, offset: found.offset, timestamp: found.timestamp },
        `error code, offset and timestamp ${what}`,
      ).equals({ errorCode: NONE, offset, timestamp });
      evidence('lookups');
    };
    await ask(-1n, -1n, 'of an empty log');
    const all: bigint[] = [];
    for (const { agesS, largestAt } of steps) {
      const timestamps = agesS.map((age) => now - BigInt(age) * 1_000n);
      await client.store(topic, 0, batchWithTimestamps(timestamps, { codec: axis.codec as Codec }));
      all.push(...timestamps);
      await ask(largestAt, all[Number(largestAt)]!, `with ${all.length} records`);
    }
  },
});
