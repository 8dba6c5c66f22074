/**
 * The feature metadata.version: which levels a release supports, and which versions of records a level
 * writes.
 *
 * Shape   pure functions of a level.
 * Units   21 is 3.9-IV0, 30 is 4.3-IV0.
 * Source  kafka 4.3.1: server-common/src/main/java/org/apache/kafka/server/common/MetadataVersion.java
 */
import { byRelease, newestRelease } from '../../../spec/protocol/releases.ts';
import type { MetadataImage } from './image.ts';

export const METADATA_VERSION = 'metadata.version';
/** At level 1 the controller keeps eligible leader replicas (KIP-966). */
export const ELIGIBLE_LEADER_REPLICAS = 'eligible.leader.replicas.version';
/** Level 1: groups may use the consumer protocol (KIP-848). */
export const GROUP_VERSION = 'group.version';
/** Level 2: each transaction has an epoch of its own (KIP-890). */
export const TRANSACTION_VERSION = 'transaction.version';

/** What a new cluster begins with beside its metadata version. */
export const FIRST_LEVELS = byRelease<Readonly<Record<string, number>>>(({ firstLevels }) => firstLevels);

/** A fresh cluster begins with the highest one. @requirement TOP-041 */
export const METADATA_LEVELS = byRelease<{ readonly min: number; readonly max: number }>(
  ({ metadataLevels }) => metadataLevels,
);

const CONTROLLED_SHUTDOWN = 7;
const ZOOKEEPER_MIGRATION = 8;
const CONTROLLER_REGISTRATION = 15;
const DIRECTORY_ASSIGNMENT = 17;
const ELIGIBLE_LEADERS = 23;
const CORDONED_LOG_DIRS = 30;

const levelOf = (image: MetadataImage): number =>
  image.features.get(METADATA_VERSION) ?? METADATA_LEVELS[newestRelease].max;

/** Whether controllers register (KIP-919). Before the first records of a cluster they do not. */
export const hasControllerRegistrations = ({ features }: MetadataImage): boolean =>
  (features.get(METADATA_VERSION) ?? 0) >= CONTROLLER_REGISTRATION;

/** Whether the metadata contain the log directories of brokers and replicas (KIP-858). */
export const hasDirectoryAssignment = (image: MetadataImage): boolean =>
  levelOf(image) >= DIRECTORY_ASSIGNMENT;

/**
 * Returns the version in which PartitionRecord and PartitionChangeRecord are written. @requirement FEA-006
 */
export function partitionRecordVersion(image: MetadataImage): number {
  const level = levelOf(image);
  if (level >= ELIGIBLE_LEADERS) return 2;
  return level >= DIRECTORY_ASSIGNMENT ? 1 : 0;
}

/** Returns the version in which RegisterBrokerRecord is written. */
export function registerBrokerVersion(image: MetadataImage): number {
  const level = levelOf(image);
  if (level >= CORDONED_LOG_DIRS) return 4;
  if (level >= DIRECTORY_ASSIGNMENT) return 3;
  if (level >= ZOOKEEPER_MIGRATION) return 2;
  return level >= CONTROLLED_SHUTDOWN ? 1 : 0;
}

/** Levels that brought new records or fields. */
const CHANGED_RECORDS = [1, 3, 5, 6, 7, 8, 11, 13, 14, 15, 17, 23, 30];

/** Whether everything that the level has written can be read at a lower one. @requirement FEA-004 */
export const mayDowngrade = (from: number, to: number): boolean =>
  !CHANGED_RECORDS.some((level) => level > to && level <= from);
