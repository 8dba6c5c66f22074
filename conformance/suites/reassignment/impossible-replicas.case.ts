import { defineCase } from '../../case.ts';
import { invalidRequest } from '../../driver/endings.ts';
import { errorOfReassignment } from '../../testkit/admin/reassignments.ts';
import { eachRefusal } from '../../testkit/cluster/independent-refusals.ts';
import { partitionState, sortedIds } from '../../testkit/cluster/replicas.ts';

export default defineCase({
  id: 'reassignment/impossible-replicas',
  why: 'A mistyped broker id must not leave a partition waiting forever for a replica.',
  checks: ['RAS-001'],
  nodes: 3,
  apis: { AlterPartitionReassignments: 0 },
  minEvidence: { refused: 3 },

  async run(context) {
    const { client, cluster, expect, evidence } = context;
    const first = cluster.nodes[0]!;
    const prepare = async (topic: string): Promise<{ topic: string; before: readonly number[] }> => {
      await client.createTopic(topic);
      return { topic, before: (await partitionState(client, topic)).replicas };
    };
    const intact = await eachRefusal(
      context,
      prepare,
      [
        ['no replicas', []],
        ['a broker twice', [first, first]],
        ['an unknown broker', [first, 4_711]],
      ] as const,
      async ([what, replicas], { topic }) => {
        const errorCode = await invalidRequest(
          'RAS-001',
          'AlterPartitionReassignments',
          errorOfReassignment(client, topic, replicas),
        );
        expect('RAS-001', errorCode, `error code for ${what}`).isError('INVALID_REPLICA_ASSIGNMENT');
        evidence('refused');
        return errorCode;
      },
    );
    const { replicas } = await partitionState(client, intact.topic);
    expect('RAS-001', sortedIds(replicas), 'replicas after the refused requests').equals(
      sortedIds(intact.before),
    );
  },
});
