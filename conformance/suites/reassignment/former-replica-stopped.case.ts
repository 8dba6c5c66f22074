import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { errorOfReassignment, listedReassignment } from '../../testkit/admin/reassignments.ts';
import { sortedIds, untilInSync, untilLeader } from '../../testkit/cluster/replicas.ts';

export default defineCase({
  id: 'reassignment/former-replica-stopped',
  why: 'A cancellation must not remove the only replicas that have all records.',
  checks: ['RAS-015'],
  nodes: 3,
  down: 2,
  needs: ['restart'],
  apis: { AlterPartitionReassignments: 0, ListPartitionReassignments: 0 },
  destructive: true,

  async run(context) {
    // Begin a move that cannot end, and stop the former replica when an added one is in sync. A cancellation
    // would now leave no replica in sync, so it is refused.
    const { client, cluster, expect, topicName, untestable } = context;
    const [added, former, stopped] = cluster.nodes as [number, number, number];
    const topic = topicName();
    const configs = { 'min.insync.replicas': '1', 'unclean.leader.election.enable': 'false' };
    await client.createTopic(topic, { replicas: [former], configs });
    // One of the two new replicas gets no records, so the reassignment cannot end.
    await cluster.stop(stopped, 'clean');
    if ((await errorOfReassignment(client, topic, [added, stopped])) !== NONE)
      untestable('the subject does not reassign to a stopped broker');
    await untilInSync(client, topic, [former, added]);

    await cluster.stop(former, 'clean');
    await untilLeader(context, topic, [added], 'ELE-001');
    const refused = await errorOfReassignment(client, topic, null);
    expect('RAS-015', refused, 'error code of a cancellation while no former replica is in sync').isError(
      'INVALID_REPLICA_ASSIGNMENT',
    );
    expect('RAS-015', await listedReassignment(client, topic), 'reassigned replicas after it').equals(
      sortedIds([added, former, stopped]),
    );
  },
});
