import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { preparation } from '../../driver/waits.ts';
import { errorOfReassignment } from '../../testkit/admin/reassignments.ts';
import { partitionState, sortedIds } from '../../testkit/cluster/replicas.ts';
import { expectKeptWithoutStaleReplica, storeValue } from '../../testkit/cluster/stale-candidate.ts';

/**
 * The partition under test. Partition 0 keeps its two replicas, so a broker that caps min.insync.replicas at
 * the replication factor of the whole topic still uses 2.
 */
const partition = 1;

export default defineCase({
  id: 'reassignment/removed-replica',
  why: 'A broker deletes a replica that it has lost. If it gets the partition again, it begins with an empty log.',
  checks: ['ELE-038', 'ELE-002'],
  // Earlier releases refuse a write to a partition with fewer replicas than min.insync.replicas.
  since: '3.7',
  nodes: 3,
  needs: ['restart'],
  apis: { AlterPartitionReassignments: 0 },
  destructive: true,
  mayDamage: true,
  trigger: 'fault',

  async run(context) {
    // Remove the replica `stale`, and write a record to the remaining one, `last`. Stop `stale`, and add it
    // again. When `last` stops and `stale` starts first, `stale` must not be elected, because it lacks the
    // record.
    const { client, cluster, topicName, untestable } = context;
    const [, last, stale] = cluster.nodes as [number, number, number];
    const topic = topicName();
    const configs = { 'min.insync.replicas': '2', 'unclean.leader.election.enable': 'false' };
    await client.createTopic(topic, { partitions: 2, replicas: [last, stale], configs });
    const reassign = async (replicas: readonly number[]): Promise<void> => {
      if ((await errorOfReassignment(client, topic, replicas, partition)) !== NONE)
        untestable(`the subject does not reassign the partition to [${replicas.join(', ')}]`);
      await client.waitFor(
        preparation(`the replicas [${replicas.join(', ')}]`),
        async () => await partitionState(client, topic, { partition }),
        (state) => sortedIds(state.replicas).join() === sortedIds(replicas).join(),
      );
    };

    await reassign([last]);
    await storeValue(client, { topic, partition }, 'alone');
    await cluster.stop(stale, 'clean');
    await reassign([last, stale]);

    const requirements = { election: 'ELE-038', records: 'ELE-002' } as const;
    await expectKeptWithoutStaleReplica(context, { topic, partition, last, stale }, requirements, ['alone']);
  },
});
