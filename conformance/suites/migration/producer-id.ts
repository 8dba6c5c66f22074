/** Asks for a producer id, in cases for which getting none is the violation. */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { Client } from '../../driver/client/client.ts';
import type { Tree } from '../../wire/tree.ts';

/** The first response to InitProducerId without an error, or else the last one. */
export async function askForProducerId(client: Client): Promise<Tree> {
  const version = client.version('InitProducerId', 4);
  const known = version >= 3 ? { producerId: -1n, producerEpoch: -1 } : {};
  const body = { transactionalId: null, transactionTimeoutMs: 1_000, ...known };
  return await client.eventually(
    async () => await client.call('InitProducerId', version, body),
    ({ errorCode }) => errorCode === NONE,
  );
}
