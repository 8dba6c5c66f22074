import { defineCase } from '../../case.ts';
import { promised } from '../../driver/waits.ts';
import { errorOfReassignment } from '../../testkit/admin/reassignments.ts';
import {
  cutOffFollower,
  requireSingleCuts,
  rolesBesideController,
  shortLagSettings,
  withCutOffFollower,
} from '../../testkit/cluster/lagging-follower.ts';
import { untilPartition } from '../../testkit/cluster/replicas.ts';
import { mustSucceed } from '../../testkit/cluster/retries.ts';
import { appendAcknowledged, cleanElections, expectRecordKept } from './lagging-partition.ts';

export default defineCase({
  id: 'election/lagging-at-reassignment',
  why: 'When a reassignment removes the leader, the first replica of its target may lack acknowledged records.',
  checks: ['ELE-001'],
  ...withCutOffFollower,
  apis: { AlterPartitionReassignments: 0 },
  optionalConfig: shortLagSettings,

  async run(context) {
    // The follower is cut off, and misses an acknowledged record. A reassignment then removes the leader and
    // lists that follower first. The record must survive.
    const { client, topicName } = context;
    await requireSingleCuts(context);
    const roles = await rolesBesideController(context);
    const { leader, follower, other } = roles;
    const topic = topicName();
    await client.createTopic(topic, { replicas: [leader, follower], configs: cleanElections });
    await cutOffFollower(context, topic, roles);
    await appendAcknowledged(context, topic, 'acknowledged');

    mustSucceed('AlterPartitionReassignments', await errorOfReassignment(client, topic, [follower, other]));
    // The reassignment may end now, or wait for the follower (RAS-011).
    const awaited = promised('GUA-064', 'an ISR with the added replica');
    await untilPartition(client, topic, ({ isr }) => isr.includes(other), awaited);
    await expectRecordKept(context, topic, roles, 'acknowledged');
  },
});
