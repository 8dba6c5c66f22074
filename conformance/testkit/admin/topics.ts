/**
 * Sends CreateTopics and DeleteTopics requests, and reads their responses.
 *
 * Shape   `aTopic(name)` is a topic with one partition; `create` returns results by name, because their order has no meaning.
 */
import type { Client } from '../../driver/client.ts';
import { CaseEnded } from '../../driver/endings.ts';
import type { Tree } from '../../wire/tree.ts';

/** A topic in a CreateTopics request. */
export function aTopic(name: string, fields: Tree = {}): Tree {
  return { name, numPartitions: 1, replicationFactor: 1, ...fields };
}

/** A topic with a manual assignment of replicas for each partition. */
export function assigned(
  name: string,
  replicas: readonly (readonly [number, readonly number[]])[],
  fields: Tree = {},
): Tree {
  const assignments = replicas.map(([partitionIndex, brokerIds]) => ({ partitionIndex, brokerIds }));
  return { name, numPartitions: -1, replicationFactor: -1, assignments, ...fields };
}

/** The results of a CreateTopics request, in the order of the response. */
export async function createResults(
  client: Client,
  version: number,
  topics: readonly Tree[],
  fields: Tree = {},
): Promise<readonly Tree[]> {
  const answer = await client.call('CreateTopics', version, { topics, timeoutMs: 15_000, ...fields });
  return answer.topics;
}

/** The results of a CreateTopics request, by name. */
export async function create(
  client: Client,
  version: number,
  topics: readonly Tree[],
  fields: Tree = {},
): Promise<ReadonlyMap<string, Tree>> {
  const results = await createResults(client, version, topics, fields);
  return new Map(results.map((result) => [String(result.name), result]));
}

/** The results of a DeleteTopics request in any version, by name. */
export async function deleteByName(
  client: Client,
  version: number,
  names: readonly string[],
): Promise<readonly Tree[]> {
  const body = version >= 6 ? { topics: names.map((name) => ({ name })) } : { topicNames: names };
  const answer = await client.call('DeleteTopics', version, { ...body, timeoutMs: 15_000 });
  return answer.responses;
}

/** Those of the names that Metadata lists. Waits at most 20 seconds until there are as many as wanted. */
export async function existing(
  client: Client,
  names: readonly string[],
  wanted: number,
): Promise<readonly string[]> {
  const version = client.version('Metadata', 8);
  let found: readonly string[] = [];
  for (let attempt = 0; attempt < 400; attempt++) {
    const answer = await client.call('Metadata', version, { topics: version === 0 ? [] : null });
    const all = new Set(answer.topics.filter((row) => row.errorCode === 0).map((row) => row.name));
    found = names.filter((name) => all.has(name));
    if (found.length === wanted) break;
    await client.sleep(50);
  }
  return found;
}

/** Ends the case as inapplicable on a broker in ZooKeeper mode, which advertises ControlledShutdown. */
export function needsKRaft(client: Client): void {
  if (client.versions('ControlledShutdown') === undefined) return;
  throw new CaseEnded({ kind: 'inapplicable', reason: 'the subject runs in ZooKeeper mode' });
}
