import { defineCase } from '../../case.ts';
import { atLeaderOf, describeLogDirs } from '../../testkit/admin/log-dirs.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';
import { localRetentionBytes } from '../../testkit/tiered/tier.ts';
import { afterTiering, minuteMs, TieredTopic } from '../../testkit/tiered/tiered-topic.ts';

const hourMs = 60n * minuteMs;

/** A local retention setting, and the local log start offset that it must lead to. */
interface Limit {
  readonly configs: (batchBytes: number) => Record<string, string>;
  /** The number of records at the start of the log that are two hours old. The others are new. */
  readonly old?: number;
  readonly localStart: bigint;
}

/** Each topic has 23 records in the segments 0, 5, 10, 15 and 20. */
const limits: readonly Limit[] = [
  { configs: (bytes) => ({ [localRetentionBytes]: String(13 * bytes) }), localStart: 10n },
  { configs: (bytes) => ({ [localRetentionBytes]: String(13 * bytes + 1) }), localStart: 5n },
  { configs: () => ({ [localRetentionBytes]: '-2', 'local.retention.ms': '-2' }), old: 23, localStart: 0n },
  { configs: () => ({ 'local.retention.ms': String(hourMs) }), old: 14, localStart: 10n },
  { configs: () => ({ 'local.retention.ms': String(hourMs) }), old: 23, localStart: 23n },
];

export default defineCase({
  id: 'tiered/local-retention',
  why: 'The local retention decides how large the disks must be.',
  checks: ['TIR-010', 'TIR-011', 'TIR-052'],
  since: '3.9',
  needs: ['remote'],
  apis: { ListOffsets: 9, IncrementalAlterConfigs: 0, DescribeLogDirs: 0 },

  async run(context) {
    const { client, expect } = context;
    const now = await wallClock(client);
    const topics: TieredTopic[] = [];
    for (const [at, { configs, old = 0 }] of limits.entries()) {
      const topic = await TieredTopic.create(context, { suffix: `${at}`, tiering: 'keep-local' });
      await topic.write(23, { timestampOf: (index) => (index < old ? now - 2n * hourMs : now) });
      await topic.change(configs(topic.batchBytes));
      topics.push(topic);
    }
    for (const [at, topic] of topics.entries())
      await topic.untilOffset(offsetSpec.earliestLocal, limits[at]!.localStart);
    await afterTiering(context);

    await context.eachExample(topics.entries(), async ([at, topic]) => {
      const { configs, old, localStart } = limits[at]!;
      const id = old === undefined ? 'TIR-010' : 'TIR-011';
      const under = `under ${JSON.stringify(configs(topic.batchBytes))}${old ? ` with ${old} old records` : ''}`;
      expect(id, await topic.offset(offsetSpec.earliestLocal), `local log start offset ${under}`).equals(
        localStart,
      );
      expect(id, await topic.offset(offsetSpec.earliest), `log start offset ${under}`, 'log-start').equals(
        0n,
      );

      const directories = await describeLogDirs(await atLeaderOf(client, topic.name), [
        { topic: topic.name, partitions: [0] },
      ]);
      const sizes = directories.flatMap(({ replicas }) => replicas.map(({ sizeBytes }) => sizeBytes));
      expect('TIR-052', sizes, `size ${under}`, 'other').equals([
        (23n - localStart) * BigInt(topic.batchBytes),
      ]);
    });
  },
});
