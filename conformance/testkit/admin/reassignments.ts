/** Starts, cancels and lists reassignments of partition 0. */
import type { Client } from '../../driver/client.ts';
import type { Tree } from '../../wire/tree.ts';

/** The error code of a reassignment of partition 0; `null` cancels it. */
export async function errorOfReassignment(
  client: Client,
  topic: string,
  replicas: readonly number[] | null,
): Promise<unknown> {
  const answer = await client.call('AlterPartitionReassignments', {
    timeoutMs: 30_000,
    topics: [{ name: topic, partitions: [{ partitionIndex: 0, replicas: replicas && [...replicas] }] }],
  });
  const [found] = answer.responses;
  return answer.errorCode || (found?.partitions as readonly Tree[] | undefined)?.[0]?.errorCode;
}

/** The replicas of partition 0 in ListPartitionReassignments, sorted; none if it is not listed. */
export async function inProgress(client: Client, topic: string): Promise<unknown> {
  const answer = await client.call('ListPartitionReassignments', { timeoutMs: 30_000, topics: null });
  const found = answer.topics.find(({ name }) => name === topic);
  const [partition] = found?.partitions ?? [];
  return [...(partition?.replicas ?? [])].sort((a, b) => a - b);
}
