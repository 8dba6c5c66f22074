/**
 * Opens many connections to one broker (`add`), and finds those that it still answers (`served`). The
 * connections must be used by one task, one at a time.
 */
import type { Connection } from '../../../driver/client/client.ts';
import { OperationFailed, unexpected } from '../../../driver/endings.ts';
import { askingEach, type OpenResources } from './resources.ts';

function asFailure(error: unknown): never {
  const isRefused = error instanceof OperationFailed && error.error.code === 'CONNECTION_REFUSED';
  if (isRefused) unexpected('closed', 'a new connection was refused');
  throw error;
}

export const connections: OpenResources = async ({ context: { client, cluster } }) => {
  const version = client.version('Metadata', 9);
  const open = new Map<number, Connection>();

  // A closed or silent connection ends the count, because no repetition can mend it.
  const ask = async (number: number): Promise<true> => {
    await open.get(number)!.call('Metadata', version, { topics: [] });
    return true;
  };

  return {
    async add(number) {
      open.set(number, await client.connect(cluster.nodes[0]).catch(asFailure));
      await ask(number);
    },
    served: askingEach(ask, 1),
  };
};
