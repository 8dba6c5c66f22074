/** Producer ids for idempotent producers. */

import { preparation } from '../../driver/waits.ts';
import type { Brokers } from '../cluster/brokers.ts';
import { succeeded } from '../cluster/partition-requests.ts';
import type { ProducerId } from './idempotent-producer.ts';

/** A new id from this broker, which may first have to ask for a block of them. */
export async function producerIdFrom(brokers: Brokers, node: number): Promise<ProducerId> {
  const version = brokers.client.version('InitProducerId', 4);
  const body = { transactionalId: null, transactionTimeoutMs: 60_000 };
  const { producerId, producerEpoch } = await brokers.waitFor(
    preparation(`a producer id from broker ${node}`),
    async () => succeeded(await brokers.ask(node, 'InitProducerId', version, body)),
  );
  return { producerId, producerEpoch };
}
