/** Starts, cancels and lists reassignments, by default of partition 0. */
import type { Client } from '../../driver/client/client.ts';

/** Reassigns a partition to these replicas, and returns the error code. `null` cancels the reassignment. */
export async function errorOfReassignment(
  client: Client,
  topic: string,
  replicas: readonly number[] | null,
  partitionIndex = 0,
): Promise<number | undefined> {
  const answer = await client.call('AlterPartitionReassignments', {
    timeoutMs: 30_000,
    topics: [{ name: topic, partitions: [{ partitionIndex, replicas: replicas && [...replicas] }] }],
  });
  return answer.errorCode || answer.responses[0]?.partitions[0]?.errorCode;
}

/** The replicas of partition 0 in ListPartitionReassignments, sorted; none if it is not listed. */
export async function listedReassignment(client: Client, topic: string): Promise<number[]> {
  const answer = await client.call('ListPartitionReassignments', { timeoutMs: 30_000, topics: null });
  const found = answer.topics.find(({ name }) => name === topic);
  const [partition] = found?.partitions ?? [];
  return [...(partition?.replicas ?? [])].sort((a, b) => a - b);
}
