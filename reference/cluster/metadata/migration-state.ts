/**
 * Where the cluster stands in its migration from ZooKeeper, as its metadata log says.
 *
 * Shape   the values of ZkMigrationStateRecord. A log without the record is that of a cluster that was
 *         created in KRaft mode.
 * Source  kafka@3.9:metadata/src/main/java/org/apache/kafka/metadata/migration/ZkMigrationState.java; KIP-866
 */
import type { MetadataImage } from './image.ts';
import type { MetadataRecord } from './records.ts';

export const migrationStates = {
  none: 0,
  /** The metadata were copied; changes are written to ZooKeeper, too. */
  migration: 1,
  /** The controllers wait for the brokers, and have no metadata yet. */
  preMigration: 2,
  /** ZooKeeper is not needed any more, and there is no way back. */
  postMigration: 3,
} as const;

export type MigrationState = (typeof migrationStates)[keyof typeof migrationStates];

export function migrationStateOf({ kept }: MetadataImage): number {
  const record = kept.get('ZkMigrationStateRecord');
  return record?.type === 'ZkMigrationStateRecord' ? record.value.zkMigrationState : migrationStates.none;
}

export const migrationStateRecord = (zkMigrationState: MigrationState): MetadataRecord => ({
  type: 'ZkMigrationStateRecord',
  version: 0,
  value: { zkMigrationState },
});
