/**
 * One record of the metadata log changes the image; nothing else does.
 *
 * Shape   one function per record type; the image changes in place and the delta remembers what changed.
 * Errors  a record that does not fit the image (a partition of an unknown topic) is a broken invariant: the
 *         log was written by a controller that knew the same image.
 * Source  kafka@4.3.1:metadata/src/main/java/org/apache/kafka/image/MetadataDelta.java#replay
 */

import { newestRelease } from '../../../spec/protocol/releases.ts';
import { assert } from '../../core/base/assert.ts';
import { leaderEpoch, partitionEpoch } from '../../core/base/ids.ts';
import { changeQuota } from '../../security/quotas/quota-table.ts';
import type { MetadataDelta } from './delta.ts';
import type { BrokerImage, MutableImage, MutableTopic, PartitionImage } from './image.ts';
import { keepRecord, removeRecord } from './kept-records.ts';
import { METADATA_LEVELS, METADATA_VERSION } from './metadata-version.ts';
import { MetadataError } from './record-framing.ts';
import {
  BROKER_RESOURCE,
  type ConfigEntry,
  type MetadataRecord,
  type PartitionChange,
  type PartitionRegistration,
  type RegisterBroker,
  SAME_LEADER,
  TOPIC_RESOURCE,
} from './records.ts';

/** Applies one record. Records inside a metadata transaction come here only after its end (`loader.ts`). */
export function applyRecord(image: MutableImage, record: MetadataRecord, delta: MetadataDelta): void {
  switch (record.type) {
    case 'TopicRecord':
      addTopic(image, record.value.name, record.value.topicId);
      return;
    case 'RemoveTopicRecord':
      removeTopic(image, record.value.topicId, delta);
      return;
    case 'PartitionRecord':
      setPartition(image, record.value, delta);
      return;
    case 'PartitionChangeRecord':
      changePartition(image, record.value, delta);
      return;
    case 'ConfigRecord':
      setConfig(image, record.value, delta);
      return;
    case 'ClientQuotaRecord':
      changeQuota(image.quotas, record.value);
      delta.changedQuotas.push(record.value.entity);
      return;
    case 'RegisterBrokerRecord':
      registerBroker(image, record.value);
      delta.changedBrokers.add(record.value.brokerId);
      return;
    case 'UnregisterBrokerRecord':
      image.brokers.delete(record.value.brokerId);
      delta.changedBrokers.add(record.value.brokerId);
      return;
    case 'BrokerRegistrationChangeRecord': {
      const { brokerId, fenced, inControlledShutdown, logDirs = [], cordonedLogDirs } = record.value;
      changeBroker(image, brokerId, delta, {
        ...(fenced === 0 ? {} : { fenced: fenced > 0 }),
        ...(inControlledShutdown === 1 ? { inControlledShutdown: true } : {}),
        ...(logDirs.length === 0 ? {} : { logDirs }),
        ...(cordonedLogDirs ? { cordonedLogDirs } : {}),
      });
      return;
    }
    case 'FenceBrokerRecord':
      changeBroker(image, record.value.id, delta, { fenced: true }); // REG-022
      return;
    case 'UnfenceBrokerRecord':
      changeBroker(image, record.value.id, delta, { fenced: false });
      return;
    case 'FeatureLevelRecord':
      setFeature(image, record.value.name, record.value.featureLevel);
      return;
    case 'ProducerIdsRecord':
      image.nextProducerId = record.value.nextProducerId;
      return;
    case 'ClearElrRecord':
      clearEligibleLeaders(image, record.value.topicName, delta);
      return;
    case 'RemoveAccessControlEntryRecord':
    case 'RemoveUserScramCredentialRecord':
    case 'RemoveDelegationTokenRecord':
      removeRecord(image.kept, record);
      return;
    case 'NoOpRecord':
    case 'BeginTransactionRecord':
    case 'EndTransactionRecord':
    case 'AbortTransactionRecord':
      return;
    default:
      keepRecord(image.kept, record);
  }
}

function setFeature(image: MutableImage, name: string, level: number): void {
  const { max } = METADATA_LEVELS[newestRelease];
  if (name === METADATA_VERSION && level > max) {
    const what = `metadata.version is ${level}, but this release supports levels up to ${max}`;
    throw new MetadataError(`${what}. Start the release that wrote the metadata`); // FEA-005
  }
  if (level === 0) image.features.delete(name);
  else image.features.set(name, level);
}

function addTopic(image: MutableImage, name: string, id: string): void {
  assert(!image.topics.has(name) && !image.topicsById.has(id), `topic ${name} is created once`);
  const topic: MutableTopic = { name, id, partitions: new Map() };
  image.topics.set(name, topic);
  image.topicsById.set(id, topic);
}

/** One record takes the topic, its partitions and its overrides. */
function removeTopic(image: MutableImage, id: string, delta: MetadataDelta): void {
  const topic = known(image, id);
  image.topics.delete(topic.name);
  image.topicsById.delete(id);
  image.configs.delete(`${TOPIC_RESOURCE}:${topic.name}`); // CFG-038, CFG-053
  delta.changedPartitions.delete(id);
  delta.changedTopicConfigs.delete(topic.name);
  delta.deletedTopics.push(topic);
}

function setPartition(image: MutableImage, value: PartitionRegistration, delta: MetadataDelta): void {
  const topic = known(image, value.topicId);
  topic.partitions.set(value.partitionId, {
    partition: value.partitionId,
    replicas: value.replicas,
    isr: value.isr,
    addingReplicas: kept(value.addingReplicas),
    removingReplicas: kept(value.removingReplicas),
    eligibleLeaders: kept(value.eligibleLeaderReplicas),
    lastKnownLeaders: kept(value.lastKnownElr),
    recoveryState: value.leaderRecoveryState,
    leader: value.leader,
    leaderEpoch: leaderEpoch(value.leaderEpoch),
    partitionEpoch: partitionEpoch(value.partitionEpoch),
    directories: value.directories,
  });
  delta.partitionChanged(value.topicId, value.partitionId);
}

/**
 * Each change moves the partition epoch; a change of leader, to the same one too, moves the leader epoch as
 * well.
 */
function changePartition(image: MutableImage, change: PartitionChange, delta: MetadataDelta): void {
  const topic = known(image, change.topicId);
  const old = topic.partitions.get(change.partitionId);
  assert(old !== undefined, `partition ${topic.name}-${change.partitionId} exists before it changes`);
  const elected = change.leader !== SAME_LEADER;
  const next: PartitionImage = {
    ...old,
    replicas: change.replicas ?? old.replicas,
    isr: change.isr ?? old.isr,
    addingReplicas: kept(change.addingReplicas ?? old.addingReplicas),
    removingReplicas: kept(change.removingReplicas ?? old.removingReplicas),
    eligibleLeaders: kept(change.eligibleLeaderReplicas ?? old.eligibleLeaders),
    lastKnownLeaders: kept(change.lastKnownElr ?? old.lastKnownLeaders),
    recoveryState: recoveryStateAfter(change.leaderRecoveryState, old.recoveryState),
    directories: change.directories ?? old.directories,
    leader: elected ? change.leader : old.leader,
    leaderEpoch: leaderEpoch(old.leaderEpoch + (elected ? 1 : 0)), // GUA-023
    partitionEpoch: partitionEpoch(old.partitionEpoch + 1),
  };
  topic.partitions.set(change.partitionId, next);
  delta.partitionChanged(change.topicId, change.partitionId);
}

/** The minimum of in-sync replicas changed: of one topic, or of all when no name is given (KIP-966). */
function clearEligibleLeaders(image: MutableImage, name: string, delta: MetadataDelta): void {
  const one = image.topics.get(name);
  for (const { id, partitions } of name === '' ? image.topics.values() : one === undefined ? [] : [one]) {
    for (const [number, partition] of partitions) {
      const { eligibleLeaders = NONE, lastKnownLeaders = NONE } = partition;
      if (eligibleLeaders.length + lastKnownLeaders.length === 0) continue;
      const next = partitionEpoch(partition.partitionEpoch + 1);
      const cleared = { eligibleLeaders: NONE, lastKnownLeaders: NONE, partitionEpoch: next };
      known(image, id).partitions.set(number, { ...partition, ...cleared });
      delta.partitionChanged(id, number);
    }
  }
}

/** Nearly every list of a partition is empty: all of them are one. */
const NONE: readonly number[] = [];
const kept = (list: readonly number[] | null | undefined): readonly number[] =>
  list === undefined || list === null || list.length === 0 ? NONE : list;

const recoveryStateAfter = (change = -1, old = 0): number => (change === -1 ? old : change);

function setConfig(image: MutableImage, entry: ConfigEntry, delta: MetadataDelta): void {
  const resource = `${entry.resourceType}:${entry.resourceName}`;
  const overrides = new Map(image.configs.get(resource));
  if (entry.value === null) overrides.delete(entry.name);
  else overrides.set(entry.name, entry.value);
  if (overrides.size === 0) image.configs.delete(resource);
  else image.configs.set(resource, overrides);
  if (entry.resourceType === TOPIC_RESOURCE) delta.changedTopicConfigs.add(entry.resourceName);
  if (entry.resourceType === BROKER_RESOURCE) delta.changedBrokerConfigs.add(entry.resourceName);
}

function registerBroker(image: MutableImage, value: RegisterBroker): void {
  image.brokers.set(value.brokerId, {
    id: value.brokerId,
    epoch: value.brokerEpoch,
    incarnationId: value.incarnationId,
    endPoints: value.endPoints,
    rack: value.rack,
    fenced: value.fenced,
    inControlledShutdown: value.inControlledShutdown,
    logDirs: value.logDirs,
    cordonedLogDirs: value.cordonedLogDirs ?? [],
    features: new Map(
      value.features.map((range) => [
        range.name,
        { min: range.minSupportedVersion, max: range.maxSupportedVersion },
      ]),
    ),
    isMigrating: value.isMigratingZkBroker,
  });
}

function changeBroker(
  image: MutableImage,
  id: number,
  delta: MetadataDelta,
  change: Partial<BrokerImage>,
): void {
  const broker = image.brokers.get(id);
  assert(broker !== undefined, `broker ${id} is registered before its registration changes`);
  image.brokers.set(id, { ...broker, ...change });
  delta.changedBrokers.add(id);
}

function known(image: MutableImage, topicId: string): MutableTopic {
  const topic = image.topicToChange(topicId);
  assert(topic !== undefined, `topic id ${topicId} is in the image`);
  return topic;
}
