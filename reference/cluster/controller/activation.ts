/**
 * The bootstrap records, which the first active controller of a cluster writes.
 *
 * Shape   a pure function of the image. An image with a metadata.version is already bootstrapped.
 * Units   feature levels are whole numbers.
 * Errors  a `MetadataError` if a cluster that was created in KRaft mode is to be migrated.
 * Source  kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/ActivationRecordsGenerator.java
 */
import type { ReleaseName } from '../../../spec/protocol/api-keys.ts';
import { newestRelease } from '../../../spec/protocol/releases.ts';
import type { MetadataImage } from '../metadata/image.ts';
import {
  ELIGIBLE_LEADER_REPLICAS,
  FIRST_LEVELS,
  METADATA_LEVELS,
  METADATA_VERSION,
} from '../metadata/metadata-version.ts';
import { migrationStateOf, migrationStateRecord, migrationStates } from '../metadata/migration-state.ts';
import { MetadataError } from '../metadata/record-framing.ts';
import type { MetadataRecord } from '../metadata/records.ts';

/**
 * The records that a controller writes when it becomes active: the bootstrap transaction of a new cluster, or
 * the end of a migration. `bootstrap`: the records of a formatted directory. Without them the log begins with
 * the highest metadata.version. `migrates`: the cluster is migrating from ZooKeeper.
 */
export function activationRecords(
  image: MetadataImage,
  release: ReleaseName = newestRelease,
  keepsEligibleLeaders = false,
  bootstrap: readonly MetadataRecord[] = [],
  migrates = false,
): MetadataRecord[] {
  if (image.features.has(METADATA_VERSION)) return laterActivation(image, migrates);

  const levels: Readonly<Record<string, number>> = {
    [METADATA_VERSION]: METADATA_LEVELS[release].max,
    ...(keepsEligibleLeaders ? { [ELIGIBLE_LEADER_REPLICAS]: 1 } : {}),
    ...FIRST_LEVELS[release],
  };
  // OURS: Apache Kafka has more features. A level of one that no node here supports would keep every broker
  // out.
  const given = bootstrap.filter(({ type, value }) => type !== 'FeatureLevelRecord' || value.name in levels);

  return [
    { type: 'BeginTransactionRecord', version: 0, value: { name: 'Bootstrap records' } },
    ...(given.length > 0 ? given : Object.entries(levels).map(levelRecord)), // FEA-007
    ...(migrates ? [migrationStateRecord(migrationStates.preMigration)] : []), // MIG-004
    { type: 'EndTransactionRecord', version: 0, value: {} },
  ];
}

/**
 * The activation records of a cluster that is bootstrapped already: the end of its migration once `migrates`
 * is off, and otherwise none. Throws if a cluster that was created in KRaft mode is to be migrated.
 */
function laterActivation(image: MetadataImage, migrates: boolean): MetadataRecord[] {
  const state = migrationStateOf(image);
  if (migrates && state === migrationStates.none)
    throw new MetadataError(
      'zookeeper.metadata.migration.enable is true, but the cluster was created in KRaft mode', // MIG-019
    );
  const isOver = !migrates && state === migrationStates.migration;
  return isOver ? [migrationStateRecord(migrationStates.postMigration)] : []; // MIG-018
}

const levelRecord = ([name, featureLevel]: readonly [string, number]): MetadataRecord => ({
  type: 'FeatureLevelRecord',
  version: 0,
  value: { name, featureLevel },
});
