/** Creates topics and adds partitions without assignments, so that the broker chooses their replicas. */
import type { Client } from '../../driver/client/client.ts';
import { firstErrorIn } from '../../testkit/cluster/no-effect.ts';

export async function errorOfPlacement(
  client: Client,
  name: string,
  numPartitions: number,
  replicationFactor: number,
): Promise<number> {
  const topics = [{ name, numPartitions, replicationFactor, assignments: [], configs: [] }];
  const body = { topics, timeoutMs: 30_000, validateOnly: false };
  return firstErrorIn(await client.call('CreateTopics', client.version('CreateTopics', 7), body));
}

export async function errorOfGrowth(
  client: Client,
  name: string,
  count: number,
  timeoutMs = 30_000,
): Promise<number> {
  const body = { topics: [{ name, count, assignments: null }], timeoutMs, validateOnly: false };
  return firstErrorIn(await client.call('CreatePartitions', body));
}
