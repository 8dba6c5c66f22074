/** Producer ids for idempotent producers. */

import { NONE, NOT_COORDINATOR } from '../../../spec/protocol/generated/error-codes.ts';
import type { Client } from '../../driver/client/client.ts';
import { preparation } from '../../driver/waits.ts';
import type { Request } from '../../wire/messages.ts';
import type { Brokers } from '../cluster/brokers.ts';
import type { ProducerId } from './idempotent-producer.ts';

/** Builds an InitProducerId request without a transactional id. */
export const producerIdRequest = (client: Client): Request<'InitProducerId'> => [
  'InitProducerId',
  client.version('InitProducerId', 4),
  { transactionalId: null, transactionTimeoutMs: 60_000 },
];

/**
 * Asks a broker once for a producer id. If it refers to a coordinator, which GUA-098 reports, the others are
 * asked.
 */
export async function tryProducerId(brokers: Brokers, node: number): Promise<ProducerId | undefined> {
  for (const asked of [node, ...brokers.others(node)]) {
    const response = await brokers.ask(asked, ...producerIdRequest(brokers.client));
    if (response?.errorCode === NONE)
      return { producerId: response.producerId, producerEpoch: response.producerEpoch };
    if (response?.errorCode !== NOT_COORDINATOR) break;
  }
  return undefined;
}

/** Waits for a new producer id from this broker, which may first have to ask for a block of them. */
export const producerIdFrom = async (brokers: Brokers, node: number): Promise<ProducerId> =>
  await brokers.waitFor(
    preparation(`a producer id from broker ${node}`),
    async () => await tryProducerId(brokers, node),
  );
