/**
 * UnregisterBroker: the registration of a broker is removed. Its replicas stay assigned to its id.
 *
 * Shape   a pure function of the id and the view.
 * Errors  BROKER_ID_NOT_REGISTERED for an id that is not registered.
 * Source  kafka 4.3.1:
 *         metadata/src/main/java/org/apache/kafka/controller/ReplicationControlManager.java#unregisterBroker,
 *         #handleBrokerUnregistered; KIP-631
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Draft, Messages } from '../../core/protocol/codec.ts';
import type { ClusterView } from '../controller/cluster-view.ts';
import type { Decision } from '../controller/decision.ts';
import { withoutBroker } from '../controller/partition-changes.ts';
import type { MetadataRecord } from '../metadata/records.ts';

/**
 * Decides UnregisterBroker: removes the broker from ISRs and eligible leaders, elects new leaders, and
 * removes its registration.
 * @requirement REG-040
 */
export function decideUnregistration(
  brokerId: number,
  view: ClusterView,
): Decision<Draft<Messages['UnregisterBrokerResponse']>> {
  const broker = view.image.brokers.get(brokerId);
  if (broker === undefined) {
    const errorMessage = `Broker ${brokerId} is not registered.`;
    // REG-041
    return { result: { errorCode: errorCodes.BROKER_ID_NOT_REGISTERED, errorMessage }, records: [] };
  }
  const value = { brokerId, brokerEpoch: broker.epoch };
  const removal: MetadataRecord = { type: 'UnregisterBrokerRecord', version: 0, value };
  // As after a crash: the next process with this id may have an empty disk, so it is not an eligible leader.
  const records = [...withoutBroker(view, brokerId, { hasCrashed: true }), removal]; // ELE-039
  return { result: { errorCode: errorCodes.NONE }, records };
}
