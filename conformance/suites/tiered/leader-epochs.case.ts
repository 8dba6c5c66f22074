import { defineCase } from '../../case.ts';
import { longSessionSettings, moveLeader } from '../../testkit/admin/move-leader.ts';
import { requireListedReplicas } from '../../testkit/cluster/listed-replicas.ts';
import { hasLocalRetention } from '../../testkit/tiered/tier.ts';
import { TieredTopic } from '../../testkit/tiered/tiered-topic.ts';
import { movingApis, reportedEpochs } from './leaders.ts';

export default defineCase({
  id: 'tiered/leader-epochs',
  why: 'A consumer at a remote offset checks its position after a change of the leader like any other.',
  checks: ['TIR-033'],
  since: '3.9',
  needs: ['remote'],
  nodes: 3,
  optionalConfig: longSessionSettings,
  apis: { ...movingApis, IncrementalAlterConfigs: 0 },

  async run(context) {
    // Write in three leader epochs. The epochs that Fetch, ListOffsets and OffsetForLeaderEpoch report for
    // the local records must be the same when they are remote, also at the next leader.
    const { cluster, expect } = context;
    await requireListedReplicas(context);
    const [first, second] = cluster.nodes as [number, number];
    const topic = await TieredTopic.create(context, {
      replicas: cluster.nodes.slice(0, 3),
      tiering: hasLocalRetention(context) ? 'keep-local' : 'off',
    });
    await topic.write(7);
    await moveLeader(context, topic.name, second); // Inside a segment.
    await topic.write(8);
    await moveLeader(context, topic.name, first); // At the end of one.
    await topic.write(8);
    const whileLocal = await reportedEpochs(context, topic);

    await topic.evict();
    await topic.untilRemote(20n);
    expect('TIR-033', await reportedEpochs(context, topic), 'leader epochs of the remote records').equals(
      whileLocal,
    );
    await moveLeader(context, topic.name, second);
    await topic.untilRemote(20n);
    expect('TIR-033', await reportedEpochs(context, topic), 'the same at the next leader').equals(whileLocal);
  },
});
