import { defineCase } from '../../case.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';
import { afterTiering, TieredTopic } from '../../testkit/tiered/tiered-topic.ts';

export default defineCase({
  id: 'tiered/copying',
  why: 'A segment that is not copied can never be deleted locally.',
  checks: ['TIR-006'],
  since: '3.9',
  needs: ['remote'],
  apis: { ListOffsets: 9, IncrementalAlterConfigs: 0 },

  async run(context) {
    // Fill five segments of five records, and make the topic tiered (`evict`). The four closed segments are
    // copied. The active one, from offset 20 on, is copied only when another record closes it.
    const { expect } = context;
    const topic = await TieredTopic.create(context, { tiering: 'off' });
    await topic.write(25);
    await topic.evict();
    const copied = await topic.untilOffset(offsetSpec.latestTiered, 19n);
    expect('TIR-006', copied, 'highest copied offset of a topic that became tiered').equals(19n).orStop();
    await afterTiering(context);
    expect(
      'TIR-006',
      await topic.offset(offsetSpec.latestTiered),
      'the same while the full segment 20 is active',
    ).equals(19n);

    await topic.write(1);
    expect(
      'TIR-006',
      await topic.untilOffset(offsetSpec.latestTiered, 24n),
      'the same once segment 20 is closed',
    ).equals(24n);
    await topic.expectRead('TIR-006', 'the records');
  },
});
