/** Kills a broker while a request is on its way to it or in its hands. Nobody knows afterwards whether the request took effect. */
import type { Tree } from '../../wire/tree.ts';
import { between } from './fields.ts';
import type { Stage } from './model.ts';

/** Milliseconds between the request and the kill. */
export const delayField = between(0, 3);

interface Unanswered {
  readonly node: number;
  readonly api: string;
  readonly version: number;
  readonly body: Tree;
  readonly delayMs: number;
}

export async function killDuring({ client, cluster }: Stage, asked: Unanswered): Promise<void> {
  const connection = await client.connect(asked.node);
  await connection.send(asked.api, asked.version, asked.body);
  await client.sleep(asked.delayMs);
  await cluster.restart(asked.node, 'kill');
}
