/**
 * A producer that commits one record in each transaction, with the requests of `transaction.version` 2.
 *
 * Shape   its requests go over a raw connection and are repeated at once, so that the load generator is not
 *         the bottleneck.
 * Errors  an error code that a client does not retry throws.
 */

import type { Client } from '../../conformance/driver/client/client.ts';
import { busyCoordinatorErrors } from '../../conformance/driver/client/retriable-errors.ts';
import { TransactionalProducer } from '../../conformance/testkit/producers/transactional-producer.ts';
import type { Api, Request, ResponseOf } from '../../conformance/wire/messages.ts';
import type { RawClient } from '../../conformance/wire/raw-client.ts';
import type { Tree } from '../../conformance/wire/tree.ts';
import { NONE } from '../../spec/protocol/generated/error-codes.ts';

const value = new Uint8Array(100);

/** `client` only finds the coordinator. */
export async function startProducer(
  client: Client,
  connection: RawClient,
  transactionalId: string,
): Promise<TransactionalProducer> {
  await client.coordinatorOf('transaction', transactionalId);
  const producer = new TransactionalProducer(client, transactionalId, {
    send: async <Name extends Api>([api, version, body]: Request<Name>) =>
      (await connection.call(api, version, body as Tree)) as ResponseOf<Name>,
    async retry(api, attempt) {
      for (;;) {
        const result = await attempt();
        if (result.errorCode === NONE) return result;
        if (!busyCoordinatorErrors.has(result.errorCode))
          throw new Error(`${api} answered error ${result.errorCode}`);
      }
    },
  });
  await producer.init(4);
  return producer;
}

export async function commitRecord(producer: TransactionalProducer, topic: string): Promise<void> {
  await producer.write(topic, [{ key: null, value, timestamp: BigInt(Date.now()) }], { version: 12 });
  await producer.end(true, 5);
}
