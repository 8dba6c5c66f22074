/**
 * The lifecycle of a broker in the metadata log: it registers fenced, is unfenced when it can serve, and leads nothing once it is gone.
 *
 * Shape   pure functions of the view. Each leadership ends with another leader or none, and both move the leader epoch: no
 *         two incarnations of a broker ever write in one leader epoch, whatever the first one lost when it died.
 * Units   the broker epoch is the offset of its RegisterBrokerRecord.
 * Errors  none.
 * Source  kafka@1eb7644:metadata/src/main/java/org/apache/kafka/controller/ClusterControlManager.java#registerBroker,
 *         ReplicationControlManager.java#handleBrokerFenced, handleBrokerUnfenced; records as Apache Kafka 4.3.1 writes them
 */

import type { ClusterView } from '../controller/cluster-view.ts';
import { electedAgain, withoutBroker } from '../controller/partition-changes.ts';
import type { MetadataImage } from '../metadata/image.ts';
import { registerBrokerVersion } from '../metadata/metadata-version.ts';
import { fitted } from '../metadata/record-versions.ts';
import type { BrokerRegistrationChange, MetadataRecord, RegisterBroker } from '../metadata/records.ts';

/** The record that registers a broker; `brokerEpoch` is the offset it will have. */
export function registerRecord(image: MetadataImage, registration: RegisterBroker): MetadataRecord {
  return fitted({ type: 'RegisterBrokerRecord', version: registerBrokerVersion(image), value: registration });
}

/** The broker is gone: others lead what it led, then it is fenced. Nothing when it is fenced or unknown. @requirement REG-005 */
export function fenceRecords(view: ClusterView, brokerId: number): MetadataRecord[] {
  const broker = view.image.brokers.get(brokerId);
  if (broker === undefined || broker.fenced) return [];
  return [...withoutBroker(view, brokerId), changed(0, brokerId, broker.epoch, { fenced: 1 })];
}

/** The broker serves: unfence it, and let it lead what has no leader and counts it in sync. */
export function unfenceRecords(view: ClusterView, brokerId: number): MetadataRecord[] {
  const broker = view.image.brokers.get(brokerId);
  if (broker === undefined || !broker.fenced) return [];
  return [changed(0, brokerId, broker.epoch, { fenced: -1 }), ...electedAgain(view, brokerId)];
}

/** The broker wants to stop: others take over what it leads. It is fenced when they know. */
export function leavingRecords(view: ClusterView, brokerId: number): MetadataRecord[] {
  const broker = view.image.brokers.get(brokerId);
  if (broker === undefined || broker.fenced || broker.inControlledShutdown) return [];
  return [changed(1, brokerId, broker.epoch, { inControlledShutdown: 1 }), ...withoutBroker(view, brokerId)];
}

function changed(
  version: number,
  brokerId: number,
  brokerEpoch: number,
  change: Partial<Pick<BrokerRegistrationChange, 'fenced' | 'inControlledShutdown'>>,
): MetadataRecord {
  const value = { brokerId, brokerEpoch, fenced: 0, inControlledShutdown: 0, ...change };
  return { type: 'BrokerRegistrationChangeRecord', version, value };
}
