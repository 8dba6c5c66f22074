/** Changes of topics that wait at the real leader of a fake quorum until its followers have copied them. */

import type { CaseContext } from '../../case.ts';
import type { Connection } from '../../driver/client/client.ts';
import { asList } from '../../driver/client/destinations.ts';
import { preparation } from '../../driver/waits.ts';
import { newTopic } from '../../testkit/admin/topics.ts';
import { firstErrorIn } from '../../testkit/cluster/no-effect.ts';
import type { FakeQuorum } from '../../testkit/peers/fake-quorum.ts';
import type { Tree } from '../../wire/tree.ts';

type Request = readonly [api: string, version: number, body: Tree];
export const timeoutMs = 60_000;
/** The cluster is the case's own, so its topics need no prefix. */
export const createTopicRequest = (name: string): Request => [
  'CreateTopics',
  7,
  { topics: [newTopic(name)], timeoutMs },
];
export const deleteTopicRequest = (name: string): Request => [
  'DeleteTopics',
  5,
  { topicNames: [name], timeoutMs },
];
export const addPartitionsRequest = (name: string, count: number): Request => [
  'CreatePartitions',
  3,
  { topics: [{ name, count, assignments: null }], timeoutMs },
];

export async function leaderEndOffset(quorum: FakeQuorum): Promise<bigint> {
  const own = asList((await quorum.describe()).currentVoters).find(
    ({ replicaId }) => replicaId === quorum.node,
  );
  return (own?.logEndOffset ?? -1n) as bigint;
}

/** Sends a request on a connection of its own, and waits until the leader has appended records for it. */
export async function sendUntilAppended(
  { client }: CaseContext,
  quorum: FakeQuorum,
  request: Request,
): Promise<Connection> {
  const before = await leaderEndOffset(quorum);
  const connection = await client.connect(quorum.node);
  await connection.send(...request);
  await quorum.waitFor(
    preparation('the record of a change in the log'),
    async () => (await leaderEndOffset(quorum)) !== before,
  );
  return connection;
}

/** Waits for the response on each connection, and returns their error codes. */
export async function awaitErrorCodes(
  quorum: FakeQuorum,
  connections: readonly Connection[],
): Promise<unknown[]> {
  const codes: unknown[] = [];
  for (const connection of connections) {
    const reply = await quorum.replyOn(connection);
    codes.push(reply.kind === 'answer' ? firstErrorIn(reply.body) : reply.kind);
  }
  return codes;
}

/** Sends each request on a connection of its own, without waiting for the responses. */
export async function sendAll(
  { client }: CaseContext,
  quorum: FakeQuorum,
  requests: readonly Request[],
): Promise<Connection[]> {
  const connections: Connection[] = [];
  for (const request of requests) {
    connections.push(await client.connect(quorum.node));
    await connections.at(-1)!.send(...request);
  }
  return connections;
}
