/**
 * The constraints that eligible leader replicas (KIP-966) put on `min.insync.replicas`. A replica is eligible
 * because no record was committed since it left the ISR. That holds only while the controller and all brokers
 * use one value, and only until this value changes.
 *
 * Shape   pure functions of the image and of the records of a change.
 * Errors  INVALID_CONFIG for a value of one broker, and for the removal of the default of all brokers.
 * Source  kafka 4.3.1:
 *         metadata/src/main/java/org/apache/kafka/controller/ConfigurationControlManager.java#createClearElrRecordsAsNeeded,
 *         #validateAlterConfig, #maybeGenerateElrSafetyRecords
 */

import { type ApiError, apiError } from '../../core/protocol/api-error.ts';
import type { MetadataImage, PartitionImage } from '../metadata/image.ts';
import { ELIGIBLE_LEADER_REPLICAS, partitionRecordVersion } from '../metadata/metadata-version.ts';
import { fitted } from '../metadata/record-versions.ts';
import {
  BROKER_RESOURCE,
  type ConfigEntry,
  type MetadataRecord,
  SAME_LEADER,
  TOPIC_RESOURCE,
} from '../metadata/records.ts';
import type { TopicConfigs } from './topic-configs.ts';

export const MIN_ISR = 'min.insync.replicas';
/** As the name of a broker: all brokers. As the name of a topic in a ClearElrRecord: all topics. */
const ALL = '';

/** The changes of min.insync.replicas among the records. */
const minIsrChangesIn = (records: readonly MetadataRecord[]): ConfigEntry[] =>
  records.flatMap(({ type, value }) => (type === 'ConfigRecord' && value.name === MIN_ISR ? [value] : []));

/**
 * With eligible leaders enabled, returns INVALID_CONFIG if the records set min.insync.replicas for one
 * broker, or remove the default of all brokers.
 */
export function checkMinIsr(records: readonly MetadataRecord[], image: MetadataImage): ApiError | undefined {
  if (!image.features.has(ELIGIBLE_LEADER_REPLICAS)) return undefined;
  for (const { resourceType, resourceName, value } of minIsrChangesIn(records)) {
    if (resourceType !== BROKER_RESOURCE) continue;
    // OURS: a value that is stored for one broker can be removed. Kafka never stores one.
    const isRemoval = value === null && image.configOf(BROKER_RESOURCE, resourceName).has(MIN_ISR);
    if (resourceName !== ALL && !isRemoval)
      return apiError(40, `Broker-level ${MIN_ISR} cannot be altered while ELR is enabled.`);
    if (resourceName === ALL && value === null)
      return apiError(40, `Cluster-level ${MIN_ISR} cannot be removed while ELR is enabled.`);
  }
  return undefined;
}

/**
 * Returns a ClearElrRecord for each change of min.insync.replicas in `records`, if partitions may have
 * eligible leaders. They must be in one batch with the change.
 */
export function clearElrRecords(records: readonly MetadataRecord[], image: MetadataImage): MetadataRecord[] {
  const changes = minIsrChangesIn(records); // ELE-030
  if (changes.length === 0 || !mayHaveEligibleLeaders(image)) return []; // ELE-040
  return changes.map(({ resourceType, resourceName }) => ({
    type: 'ClearElrRecord',
    version: 0,
    value: { topicName: resourceType === TOPIC_RESOURCE ? resourceName : ALL },
  }));
}

/**
 * Returns the records that give partitions without an in-sync replica their candidates back, after these
 * records have cleared them. No leader has committed anything there, so the candidates are still complete.
 * OURS: in Apache Kafka such a partition needs an unclean election (FAULT-27).
 * @requirement ELE-036
 */
export function keptCandidateRecords(
  records: readonly MetadataRecord[],
  image: MetadataImage,
  configs: Pick<TopicConfigs, 'valueOf'>,
): MetadataRecord[] {
  const cleared = new Set(
    records.flatMap(({ type, value }) => (type === 'ClearElrRecord' ? value.topicName : [])),
  );
  const topics = cleared.has(ALL)
    ? [...image.topics.values()]
    : [...cleared].flatMap((name) => image.topics.get(name) ?? []);
  const minIsrOf = minIsrAfter(records, image, configs);

  return topics.flatMap(({ id, name, partitions }) =>
    [...partitions.values()]
      .filter(({ isr }) => isr.length === 0) // ELE-017
      .map(
        (partition): MetadataRecord => ({
          type: 'PartitionChangeRecord',
          version: partitionRecordVersion(image),
          value: {
            topicId: id,
            partitionId: partition.partition,
            leader: SAME_LEADER,
            isr: null,
            replicas: null,
            eligibleLeaderReplicas: candidatesOf(partition, minIsrOf(name)),
            lastKnownElr: partition.lastKnownLeaders ?? [],
          },
        }),
      )
      .map(fitted),
  );
}

/** Returns the minimum of each topic after these records. It is 1 where the brokers may use their own. */
function minIsrAfter(
  records: readonly MetadataRecord[],
  image: MetadataImage,
  configs: Pick<TopicConfigs, 'valueOf'>,
): (topic: string) => number {
  const changed = new Map(
    minIsrChangesIn(records).map((each) => [`${each.resourceType}:${each.resourceName}`, each.value]),
  );
  const settingOf = (type: number, name: string): number | undefined => {
    const text = changed.get(`${type}:${name}`);
    if (text === null) return undefined;
    const overrides = text === undefined ? image.configOf(type, name) : new Map([[MIN_ISR, text]]);
    return overrides.has(MIN_ISR) ? Number(configs.valueOf(overrides, MIN_ISR)) : undefined;
  };

  const shared = image.features.has(ELIGIBLE_LEADER_REPLICAS) ? settingOf(BROKER_RESOURCE, ALL) : undefined;
  return (topic) => settingOf(TOPIC_RESOURCE, topic) ?? shared ?? 1;
}

/** Chooses the replicas that stay eligible: only one if it will commit alone, preferably the last leader. */
function candidatesOf(
  { eligibleLeaders = [], lastKnownLeaders = [] }: PartitionImage,
  minIsr: number,
): readonly number[] {
  if (minIsr > 1) return eligibleLeaders; // ELE-037
  const lastLeader = eligibleLeaders.find((id) => lastKnownLeaders.includes(id));
  return lastLeader === undefined ? eligibleLeaders.slice(0, 1) : [lastLeader];
}

/**
 * Whether the feature is enabled, or any partition has eligible leaders. Partitions keep their eligible
 * leaders when the feature is disabled. OURS: Apache Kafka looks only at the feature (FAULT-38).
 */
const mayHaveEligibleLeaders = ({ features, topics }: MetadataImage): boolean =>
  features.has(ELIGIBLE_LEADER_REPLICAS) ||
  [...topics.values()].some(({ partitions }) =>
    [...partitions.values()].some(({ eligibleLeaders = [] }) => eligibleLeaders.length > 0),
  );

/**
 * The records that must precede these if they switch eligible leaders on: the value of this controller
 * becomes the default of all brokers, which overrides their files, and no broker keeps a value of its own.
 */
export function oneMinIsrRecords(
  records: readonly MetadataRecord[],
  image: MetadataImage,
  minIsr: number,
): MetadataRecord[] {
  const switchesOn = records.some(
    ({ type, value }) =>
      type === 'FeatureLevelRecord' && value.name === ELIGIBLE_LEADER_REPLICAS && value.featureLevel > 0,
  );
  if (!switchesOn) return []; // ELE-031

  const isSetFor = (broker: string): boolean => image.configOf(BROKER_RESOURCE, broker).has(MIN_ISR);
  const setting = (resourceName: string, value: string | null): MetadataRecord => ({
    type: 'ConfigRecord',
    version: 0,
    value: { resourceType: BROKER_RESOURCE, resourceName, name: MIN_ISR, value },
  });

  // A broker that is not registered now would use its value when it returns.
  const prefix = `${BROKER_RESOURCE}:`;
  const brokers = [...image.configs.keys()]
    .flatMap((resource) => (resource.startsWith(prefix) ? resource.slice(prefix.length) : []))
    .filter((id) => id !== ALL && isSetFor(id));
  return [
    ...(isSetFor(ALL) ? [] : [setting(ALL, String(minIsr))]),
    ...brokers.map((id) => setting(id, null)),
  ];
}
