import { defineCase } from '../../case.ts';
import { longSessionSettings, moveLeader } from '../../testkit/admin/move-leader.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';
import { TieredTopic } from '../../testkit/tiered/tiered-topic.ts';
import { movingApis } from './leaders.ts';
import { segmentObjects } from './objects.ts';

export default defineCase({
  id: 'tiered/new-leader',
  why: 'Only the leader copies segments, so the next leader must determine where to continue.',
  checks: ['TIR-046'],
  since: '3.9',
  needs: ['remote'],
  nodes: 3,
  optionalConfig: longSessionSettings,
  apis: { ...movingApis, ListOffsets: 9, IncrementalAlterConfigs: 0 },

  async run(context) {
    // Segments have five records. The first leader copies two of them, and the next one must continue at
    // offset 10, without a gap or a second copy.
    const { cluster, expect, offers } = context;
    const [first, second] = cluster.nodes as [number, number];
    const topic = await TieredTopic.create(context, { replicas: [first, second], tiering: 'keep-local' });
    await topic.write(12);
    await topic.untilCopied(9n);

    await moveLeader(context, topic.name, second);
    expect(
      'TIR-046',
      await topic.untilOffset(offsetSpec.latestTiered, 9n),
      'highest copied offset at the new leader',
    ).equals(9n);
    await topic.write(11);
    expect('TIR-046', await topic.untilOffset(offsetSpec.latestTiered, 19n), 'the same after more records')
      .equals(19n)
      .orStop();
    await topic.evict();
    await topic.untilRemote(20n);
    await topic.expectRead('TIR-046', 'the records');

    const logs = offers('objects')
      ? (await segmentObjects(context, topic)).filter(({ suffix }) => suffix === 'log')
      : [];
    if (logs.length > 0)
      expect(
        'TIR-046',
        logs.map(({ baseOffset }) => baseOffset),
        'remote segments',
      ).equals([0n, 5n, 10n, 15n]);
  },
});
