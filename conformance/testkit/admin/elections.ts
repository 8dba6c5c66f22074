/** Asks the controller to elect a leader for partition 0, and changes which replica is preferred. */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { Client } from '../../driver/client/client.ts';
import { awaitedAs, untilPartition } from '../cluster/replicas.ts';
import { errorOfReassignment } from './reassignments.ts';

/** The election types of ElectLeaders. */
export const electionTypes = { preferred: 0, unclean: 1 } as const;

/** Sends ElectLeaders for partition 0, and returns its error code. */
export async function errorOfElection(
  client: Client,
  topic: string,
  type: keyof typeof electionTypes,
): Promise<number | undefined> {
  const answer = await client.call('ElectLeaders', {
    electionType: electionTypes[type],
    topicPartitions: [{ topic, partitions: [0] }],
    timeoutMs: 30_000,
  });
  return answer.replicaElectionResults[0]?.partitionResult[0]?.errorCode;
}

/** Names the same replicas in another order, which changes the preferred leader. */
export async function reorderReplicas(
  client: Client,
  topic: string,
  replicas: readonly number[],
): Promise<void> {
  const errorCode = await errorOfReassignment(client, topic, replicas);
  const awaited = awaitedAs('the new order of the replicas', errorCode === NONE ? 'RAS-003' : undefined);
  await untilPartition(client, topic, (state) => state.replicas.join() === replicas.join(), awaited);
}
