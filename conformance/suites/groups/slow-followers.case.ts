import { defineCase } from '../../case.ts';
import { partitionState, untilAllInSync } from '../../testkit/cluster/replicas.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';

const topic = '__consumer_offsets';

export default defineCase({
  id: 'groups/slow-followers',
  why: 'Consumers that start together must join the same generation, even if the followers of their coordinator are slow.',
  checks: ['GRP-025'],
  nodes: 3,
  apis: { ...groupApis, OffsetCommit: 1 },
  needs: ['config', 'partition'],
  config: { 'offsets.topic.num.partitions': '1', 'offsets.topic.replication.factor': '3' },
  destructive: true,
  minEvidence: { unreplicated: 1 },

  async run(context) {
    // Cut the leader of __consumer_offsets off from its followers. The first JoinGroup of a group must still
    // succeed. A commit that fails shows that nothing was replicated.
    const { client, cluster, expect, evidence, topicName } = context;
    await client.createTopic(topicName());
    const group = await findGroup(context);
    const other = await findGroup(context, 'other');
    await untilAllInSync(client, topic);
    const { leader } = await partitionState(client, topic);
    for (const node of cluster.nodes) if (node !== leader) await cluster.cut(leader, node);

    // From version 4 on, a member first asks for its id, and would repeat that request after an error.
    const member = await group.member({ joinVersion: client.version('JoinGroup', 3) });
    const { errorCode, generationId } = await member.join();
    expect('GRP-025', [errorCode, generationId], 'JoinGroup', ['error', 'cluster-state']).equals([0, 1]);
    const committed = await (await other.member()).commit(topicName(), 1n);
    if (committed !== 0) evidence('unreplicated');
  },
});
