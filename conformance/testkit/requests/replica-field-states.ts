/**
 * Some fields apply to a whole request, such as `electionType`. For those that change the result only on
 * several brokers, this file has a state in which they do, and a request for two topics with two partitions.
 */
import { ELECTION_NOT_NEEDED } from '../../../spec/protocol/generated/error-codes.ts';
import type { CaseContext } from '../../case.ts';
import { preparation } from '../../driver/waits.ts';
import type { Tree } from '../../wire/tree.ts';
import { electionTypes } from '../admin/elections.ts';
import { partitionState } from '../cluster/replicas.ts';
import type { FieldState } from './field-states.ts';

const timeoutMs = 15_000;
const partitions = [0, 1];

/** Creates two topics whose partitions are on the first two brokers. */
async function createReplicated({ client, cluster, topicName }: CaseContext): Promise<string[]> {
  const names = [topicName('t1'), topicName('t2')];
  for (const name of names)
    await client.createTopic(name, { partitions: partitions.length, replicas: cluster.nodes.slice(0, 2) });
  return names;
}

/**
 * Builds an AlterPartitionReassignments request that moves all partitions of the topics to these replicas.
 */
const reassignmentOf = (names: readonly string[], replicas: number[]): Tree => ({
  timeoutMs,
  topics: names.map((name) => ({
    name,
    partitions: partitions.map((partitionIndex) => ({ partitionIndex, replicas })),
  })),
});

export const replicaFieldStates: Readonly<Record<string, FieldState>> = {
  // Each partition has a leader that is not the preferred one, so only a preferred election succeeds.
  ElectLeaders: {
    api: 'ElectLeaders',
    versions: [1, 2],
    values: { electionType: electionTypes.unclean },
    lastingError: ELECTION_NOT_NEEDED,
    async prepare(context) {
      const { client, cluster } = context;
      const names = await createReplicated(context);
      const reversed = cluster.nodes.slice(0, 2).reverse();
      await client.call('AlterPartitionReassignments', reassignmentOf(names, reversed));

      for (const name of names)
        for (const partition of partitions)
          await client.waitFor(
            preparation('the new order of the replicas'),
            async () => await partitionState(client, name, { partition }),
            ({ replicas }) => replicas[0] === reversed[0],
          );
      return { body: { topicPartitions: names.map((topic) => ({ topic, partitions })), timeoutMs } };
    },
  },
  AlterPartitionReassignments: {
    api: 'AlterPartitionReassignments',
    versions: [1, 1],
    rules: { allowReplicationFactorChange: 'RAS-013' },
    prepare: async (context) => ({
      body: reassignmentOf(await createReplicated(context), context.cluster.nodes.slice(0, 1)),
    }),
  },
};
