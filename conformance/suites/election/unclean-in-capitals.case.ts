import { defineCase } from '../../case.ts';
import { eventualPartition, untilInSync } from '../../testkit/cluster/replicas.ts';

export default defineCase({
  id: 'election/unclean-in-capitals',
  why: 'Scripts write booleans as True or TRUE.',
  checks: ['ELE-024'],
  nodes: 3,
  down: 2,
  needs: ['kill'],
  destructive: true,

  async run({ client, cluster, expect, topicName }) {
    // Set unclean.leader.election.enable to "TRUE", and stop the follower and then the leader. The follower
    // returns alone, and must be elected.
    const [, last, behind] = cluster.nodes as [number, number, number];
    const topic = topicName();
    const configs = { 'min.insync.replicas': '1', 'unclean.leader.election.enable': 'TRUE' };
    await client.createTopic(topic, { replicas: [last, behind], configs });
    await cluster.stop(behind, 'clean');
    await untilInSync(client, topic, [last]);
    await cluster.stop(last, 'clean');
    await cluster.start(behind);
    const { leader } = await eventualPartition(client, topic, (state) => state.leader === behind);
    expect('ELE-024', leader, 'leader after a replica outside the ISR has returned', 'cluster-state').equals(
      behind,
    );
  },
});
