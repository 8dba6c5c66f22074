/** Producer ids for idempotent producers. */

import type { Client } from '../../driver/client/client.ts';
import { preparation } from '../../driver/waits.ts';
import type { Request } from '../../wire/messages.ts';
import type { Brokers } from '../cluster/brokers.ts';
import { succeeded } from '../cluster/partition-requests.ts';
import type { ProducerId } from './idempotent-producer.ts';

export const producerIdRequest = (client: Client): Request<'InitProducerId'> => [
  'InitProducerId',
  client.version('InitProducerId', 4),
  { transactionalId: null, transactionTimeoutMs: 60_000 },
];

/** One request. */
export async function tryProducerId(brokers: Brokers, node: number): Promise<ProducerId | undefined> {
  const response = succeeded(await brokers.ask(node, ...producerIdRequest(brokers.client)));
  return response && { producerId: response.producerId, producerEpoch: response.producerEpoch };
}

/** A new id from this broker, which may first have to ask for a block of them. */
export const producerIdFrom = async (brokers: Brokers, node: number): Promise<ProducerId> =>
  await brokers.waitFor(
    preparation(`a producer id from broker ${node}`),
    async () => await tryProducerId(brokers, node),
  );
