/**
 * Sends several requests before any of them is answered, so that a model can check their order and their
 * races.
 */
import type { Connection } from '../../driver/client/client.ts';
import { unexpected } from '../../driver/endings.ts';
import type { Tree } from '../../wire/tree.ts';
import type { ScenarioContext } from './model.ts';

export type Request = readonly [api: string, version: number, body: Tree];

/** A request that waits for its answer. */
export interface Sent {
  readonly connection: Connection;
  readonly request: Request;
}

/** Sends requests on one connection, where the broker must keep their order. It awaits no response. */
export async function sendInOrder(
  { client }: ScenarioContext,
  node: number,
  requests: readonly Request[],
): Promise<Sent[]> {
  const connection = await client.connect(node);
  for (const request of requests) await connection.send(...request);
  return requests.map((request) => ({ connection, request }));
}

/** Sends requests on one connection, and returns their responses. */
export const askInOrder: typeof askAtOnce = async (...asked) => await answersTo(await sendInOrder(...asked));

/** Sends each request on a connection of its own, so that they race, and returns their responses. */
export async function askAtOnce(
  { client }: ScenarioContext,
  node: number,
  requests: readonly Request[],
): Promise<Tree[]> {
  const sent: Sent[] = [];
  for (const request of requests) sent.push({ connection: await client.connect(node), request });
  for (const { connection, request } of sent) await connection.send(...request);
  return await answersTo(sent);
}

/** Closes the connections afterwards. A request without an answer ends the scenario. */
export async function answersTo(sent: readonly Sent[]): Promise<Tree[]> {
  const answers: Tree[] = [];
  for (const { connection, request } of sent) {
    const reply = await connection.receive();
    const name = `${request[0]} v${request[1]}`;
    if (reply.kind === 'closed')
      unexpected('closed', `the connection was closed instead of answering ${name}`);
    if (reply.kind === 'timeout') unexpected('no-answer', `${name} got no response`);
    answers.push(reply.body);
  }
  await closeAll(sent);
  return answers;
}

/**
 * Receives the responses after a fault, with `undefined` for each request that has none, and closes the
 * connections.
 */
export async function answersIfAny(sent: readonly Sent[], timeoutMs?: number): Promise<(Tree | undefined)[]> {
  const answers: (Tree | undefined)[] = [];
  const silent = new Set<Connection>();
  for (const { connection } of sent) {
    const reply = silent.has(connection) ? undefined : await connection.receive(timeoutMs);
    if (reply?.kind !== 'answer') silent.add(connection);
    answers.push(reply?.kind === 'answer' ? reply.body : undefined);
  }
  await closeAll(sent);
  return answers;
}

async function closeAll(sent: readonly Sent[]): Promise<void> {
  for (const connection of new Set(sent.map((each) => each.connection))) await connection.close();
}
