import { defineCase } from '../../case.ts';
import { errorOfReassignment } from '../../testkit/admin/reassignments.ts';
import { eventualPartition, untilInSync } from '../../testkit/cluster/replicas.ts';

export default defineCase({
  id: 'reassignment/replica-that-is-down',
  why: 'It must be possible to move partitions off a broker while another one is being repaired.',
  checks: ['RAS-011'],
  nodes: 3,
  apis: { AlterPartitionReassignments: 0 },
  needs: ['crash'],
  destructive: true,

  async run({ client, cluster, expect, topicName }) {
    const [removed, added, down] = cluster.nodes as [number, number, number];
    const topic = topicName();
    await client.createTopic(topic, { replicas: [removed, down] });
    await cluster.stop(down, 'clean');
    await untilInSync(client, topic, [removed]);
    expect('RAS-011', await errorOfReassignment(client, topic, [added, down]), 'error code')
      .isError('NONE')
      .orStop();
    const { replicas } = await eventualPartition(client, topic, (state) => !state.replicas.includes(removed));
    expect('RAS-011', replicas, 'replicas while the one that stays is down').equals([added, down]);
  },
});
