/**
 * What eligible leader replicas (KIP-966) ask of `min.insync.replicas`. A replica is eligible because no record was committed since it
 * left the ISR. That holds only while the controller and all brokers use one value, and only until this value changes.
 *
 * Shape   pure functions of the image and of the records of a change.
 * Errors  40 for a value of one broker, and for the removal of the default of all brokers.
 * Source  kafka 4.3.1: metadata/src/main/java/org/apache/kafka/controller/ConfigurationControlManager.java#createClearElrRecordsAsNeeded,
 *         #validateAlterConfig, #maybeGenerateElrSafetyRecords
 */
import type { MetadataImage } from '../metadata/image.ts';
import { ELIGIBLE_LEADER_REPLICAS } from '../metadata/metadata-version.ts';
import {
  BROKER_RESOURCE,
  type ConfigEntry,
  type MetadataRecord,
  TOPIC_RESOURCE,
} from '../metadata/records.ts';
import { type TopicFault, topicFault } from './topic-fault.ts';

export const MIN_ISR = 'min.insync.replicas';
/** As the name of a broker: all brokers. As the name of a topic in a ClearElrRecord: all topics. */
const ALL = '';

/** The changes of the setting among the records; none in a cluster without eligible leaders. */
function changesIn(records: readonly MetadataRecord[], image: MetadataImage): ConfigEntry[] {
  if (!image.features.has(ELIGIBLE_LEADER_REPLICAS)) return [];
  return records.flatMap(({ type, value }) =>
    type === 'ConfigRecord' && value.name === MIN_ISR ? [value] : [],
  );
}

/** Why these records must not be written. */
export function minIsrFault(
  records: readonly MetadataRecord[],
  image: MetadataImage,
): TopicFault | undefined {
  for (const { resourceType, resourceName, value } of changesIn(records, image)) {
    if (resourceType !== BROKER_RESOURCE) continue;
    // OURS: a value that is stored for one broker can be removed. Kafka never stores one.
    const isRemoval = value === null && image.configOf(BROKER_RESOURCE, resourceName).has(MIN_ISR);
    if (resourceName !== ALL && !isRemoval)
      return topicFault(40, `Broker-level ${MIN_ISR} cannot be altered while ELR is enabled.`);
    if (resourceName === ALL && value === null)
      return topicFault(40, `Cluster-level ${MIN_ISR} cannot be removed while ELR is enabled.`);
  }
  return undefined;
}

/** The records that must be in one batch with these. */
export const clearElrRecords = (records: readonly MetadataRecord[], image: MetadataImage): MetadataRecord[] =>
  changesIn(records, image).map(({ resourceType, resourceName }) => ({
    type: 'ClearElrRecord',
    version: 0,
    value: { topicName: resourceType === TOPIC_RESOURCE ? resourceName : ALL },
  }));
