import { defineCase } from '../../case.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';
import { afterTiering, TieredTopic } from '../../testkit/tiered/tiered-topic.ts';

/**
 * retention.bytes is the size of 13 batches and `more` bytes. A log of 23 batches, five to a segment, must
 * then start between `least` and `most`, because up to one segment above the limit may stay.
 */
const limits = [
  { more: 0, least: 6n, most: 10n },
  { more: 1, least: 5n, most: 9n },
] as const;

export default defineCase({
  id: 'tiered/retention-by-size',
  why: 'Consumers can rely on retention.bytes of data, whichever tiers store it.',
  checks: ['TIR-012'],
  since: '3.9',
  needs: ['remote'],
  apis: { IncrementalAlterConfigs: 0 },
  axes: { records: ['remote', 'in-both-tiers'] },

  async run(context) {
    const { expect, axis } = context;
    const topics: TieredTopic[] = [];
    for (const { more } of limits) {
      const suffix = `${more}`;
      const topic = await TieredTopic.create(
        context,
        axis.records === 'remote' ? { suffix } : { suffix, tiering: 'keep-local' },
      );
      await topic.write(23);
      topics.push(topic);
    }
    await afterTiering(context);
    for (const [at, topic] of topics.entries())
      await topic.change({ 'retention.bytes': String(13 * topic.batchBytes + limits[at]!.more) });
    for (const [at, topic] of topics.entries()) await topic.untilLogStart(limits[at]!.least);
    await afterTiering(context);

    await context.eachExample(topics.entries(), async ([at, topic]) => {
      const { more, least, most } = limits[at]!;
      const start = await topic.offset(offsetSpec.earliest);
      const what = `log start offset of 23 batches of ${topic.batchBytes} bytes under retention.bytes=${13 * topic.batchBytes + more}`;
      expect('TIR-012.1', start, what, 'log-start').atLeast(least);
      expect('TIR-012.2', start, what, 'log-start').atMost(most);
      await topic.expectRead('TIR-012', 'the records that must stay', most);
    });
  },
});
