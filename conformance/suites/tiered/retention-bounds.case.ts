import { defineCase } from '../../case.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';
import type { Configs } from '../../testkit/tiered/tier.ts';
import { afterTiering, minuteMs, TieredTopic } from '../../testkit/tiered/tiered-topic.ts';

/** Retention settings for a log of 23 records, five to a segment, and what they must delete. */
interface Limit {
  readonly id: 'TIR-012' | 'TIR-013';
  readonly configs: (batchBytes: number) => Configs;
  /** Such a record is three hours old, the others ten minutes. */
  readonly isOld: (index: number) => boolean;
  /** The lowest and the highest log start offset that is right. */
  readonly least: bigint;
  readonly most: bigint;
}

const hour = { 'retention.ms': String(60n * minuteMs) };
const hourAnd =
  (batches: number): Limit['configs'] =>
  (bytes) => ({ ...hour, 'retention.bytes': String(batches * bytes) });

const limits: readonly Limit[] = [
  // One young record keeps the old ones after it.
  { id: 'TIR-013', configs: () => hour, isOld: (index) => index !== 7 && index < 20, least: 3n, most: 7n },
  // The stricter of two limits decides.
  { id: 'TIR-013', configs: hourAnd(18), isOld: (index) => index < 15, least: 11n, most: 15n },
  { id: 'TIR-012', configs: hourAnd(13), isOld: (index) => index < 5, least: 6n, most: 10n },
  // 0 is a limit.
  { id: 'TIR-013', configs: () => ({ 'retention.ms': '0' }), isOld: () => false, least: 23n, most: 23n },
  { id: 'TIR-012', configs: () => ({ 'retention.bytes': '0' }), isOld: () => false, least: 19n, most: 23n },
];

export default defineCase({
  id: 'tiered/retention-bounds',
  why: 'Both limits apply at once, each may be 0, and timestamps need not increase.',
  checks: ['TIR-012', 'TIR-013'],
  since: '3.9',
  needs: ['remote'],
  apis: { IncrementalAlterConfigs: 0 },

  async run(context) {
    const { client, expect } = context;
    const now = await wallClock(client);
    const topics: TieredTopic[] = [];
    for (const [at, { isOld }] of limits.entries()) {
      // A local limit in bytes must not be above the total one.
      const topic = await TieredTopic.create(context, { suffix: `${at}`, tiering: 'keep-local' });
      await topic.write(23, { timestampOf: (index) => now - (isOld(index) ? 180n : 10n) * minuteMs });
      topics.push(topic);
    }
    await afterTiering(context);
    for (const [at, topic] of topics.entries()) await topic.change(limits[at]!.configs(topic.batchBytes));
    for (const [at, topic] of topics.entries()) await topic.untilLogStart(limits[at]!.least);
    await afterTiering(context);
    await context.eachExample(topics.entries(), async ([at, topic]) => {
      const { id, configs, least, most } = limits[at]!;
      const start = await topic.offset(offsetSpec.earliest);
      const under = `under ${JSON.stringify(configs(topic.batchBytes))}`;
      expect(id, start, `log start offset ${under}`, 'log-start').atLeast(least);
      expect(id, start, `log start offset ${under}`, 'log-start').atMost(most);
      await topic.expectRead(id, `the records that must stay ${under}`, most);
    });
  },
});
