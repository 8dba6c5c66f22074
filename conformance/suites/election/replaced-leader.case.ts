import { defineCase } from '../../case.ts';
import { promised } from '../../driver/waits.ts';
import { errorOfReassignment } from '../../testkit/admin/reassignments.ts';
import { eventualPartition, untilPartition } from '../../testkit/cluster/replicas.ts';
import { createOnBrokers, FakeBroker, fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';

export default defineCase({
  id: 'election/replaced-leader',
  why: 'A leader that completes a reassignment may have removed itself, and must stop leading.',
  checks: ['ELE-011'],
  controllers: 1,
  apis: { AlterPartitionReassignments: 0 },
  config: fakeBrokerConfig,
  minEvidence: { replaced: 1 },

  async run(context) {
    // A reassignment replaces the fake leader with another broker. The leader completes it by adding that
    // broker to the ISR, and must get NEW_LEADER_ELECTED.
    const { client, cluster, expect, evidence, topicName } = context;
    const [follower] = cluster.nodes as [number];
    const broker = await FakeBroker.join(context);
    const { id: leader } = broker;
    const { id: added } = await FakeBroker.join(context);
    const topic = topicName();
    const before = await createOnBrokers(context, topic, [leader, follower]);
    await errorOfReassignment(client, topic, [follower, added]);
    await untilPartition(
      client,
      topic,
      ({ replicas }) => replicas.length === 3,
      promised('RAS-002', 'the old and the new replicas'),
    );

    const errorCode = await broker.alterPartition(await client.topicId(topic), {
      leaderEpoch: before.leaderEpoch,
      partitionEpoch: 1, // The reassignment has changed the partition once.
      newIsrWithEpochs: [leader, follower, added].map((brokerId) => ({ brokerId, brokerEpoch: -1n })),
    });
    expect('ELE-011', errorCode, 'error code of AlterPartition').isError('NEW_LEADER_ELECTED');
    const after = await eventualPartition(client, topic, (state) => state.leader !== leader);
    expect('ELE-011', after.leader, 'leader afterwards', 'cluster-state').oneOf([follower, added]);
    evidence('replaced');
  },
});
