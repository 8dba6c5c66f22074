import { defineCase } from '../../case.ts';
import { longSessionSettings } from '../../testkit/admin/move-leader.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';
import { localRetentionBytes } from '../../testkit/tiered/tier.ts';
import { TieredTopic } from '../../testkit/tiered/tiered-topic.ts';
import { moveToNewReplica, movingApis } from './leaders.ts';

export default defineCase({
  id: 'tiered/last-tiered-offset',
  why: 'With a long local retention most local records are in the remote tier too, and a new follower need not fetch them.',
  checks: ['TIR-045'],
  since: '4.3',
  needs: ['remote'],
  nodes: 3,
  optionalConfig: longSessionSettings,
  apis: { ...movingApis, ListOffsets: 11, IncrementalAlterConfigs: 0 },
  config: { 'follower.fetch.last.tiered.offset.enable': 'true' },

  async run(context) {
    // The leader has copied offsets 0 to 19, and still has 10 and later on its disk. A new replica must begin
    // its local log at 20, and serve all records when it leads.
    const { cluster, expect } = context;
    const [first, added] = cluster.nodes as [number, number];
    const topic = await TieredTopic.create(context, { replicas: [first], tiering: 'keep-local' });
    await topic.write(23);
    await topic.change({ [localRetentionBytes]: String(13 * topic.batchBytes) });
    await topic.untilCopied(19n);
    await topic.untilRemote(10n);

    expect('TIR-045', await moveToNewReplica(context, topic, added), 'the new replica has joined and leads')
      .equals(true)
      .orStop();
    expect('TIR-045', await topic.offset(offsetSpec.earliestLocal), 'its local log start offset').equals(20n);
    await topic.expectRead('TIR-045', 'its records');
  },
});
