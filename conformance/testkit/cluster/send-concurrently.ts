import type { Connection } from '../../driver/client/client.ts';
import { unexpected } from '../../driver/endings.ts';
import type { Tree } from '../../wire/tree.ts';

/** Sends each request on a connection of its own, before the first response is read. */
export async function sendConcurrently(
  connections: readonly Connection[],
  api: string,
  version: number,
  bodies: readonly Tree[],
): Promise<Tree[]> {
  for (const [i, body] of bodies.entries()) await connections[i]!.send(api, version, body);
  const answers: Tree[] = [];
  for (const connection of connections.slice(0, bodies.length)) {
    const reply = await connection.receive();
    if (reply.kind !== 'answer') return unexpected('no-answer', `${api} got no response: ${reply.kind}`);
    answers.push(reply.body);
  }
  return answers;
}
