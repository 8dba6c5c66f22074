/**
 * `/migration`: how far a migration from ZooKeeper has come, and which KRaft controller has written it.
 *
 * Shape   encoder and decoder of the data.
 * Units   the offset is that of the last metadata record whose effect is in ZooKeeper; −1 before the metadata
 *         were copied.
 * Errors  `undefined` for malformed data.
 * Source  kafka@3.9:core/src/main/scala/kafka/zk/ZkData.scala#MigrationZNode; KIP-866
 */
import { asInt, readJson, writeJson } from './json.ts';

export interface MigrationProgress {
  readonly controllerId: number;
  readonly controllerEpoch: number;
  readonly metadataOffset: number;
  readonly metadataEpoch: number;
}

export const NO_PROGRESS: MigrationProgress = {
  controllerId: -1,
  controllerEpoch: -1,
  metadataOffset: -1,
  metadataEpoch: -1,
};

export const encodeMigration = (progress: MigrationProgress): Uint8Array =>
  writeJson({
    version: 0,
    kraft_metadata_offset: progress.metadataOffset,
    kraft_controller_id: progress.controllerId,
    kraft_metadata_epoch: progress.metadataEpoch,
    kraft_controller_epoch: progress.controllerEpoch,
  });

export function decodeMigration(data: Uint8Array): MigrationProgress | undefined {
  const json = readJson(data);
  const controllerId = asInt(json?.kraft_controller_id);
  const controllerEpoch = asInt(json?.kraft_controller_epoch);
  const metadataOffset = json?.kraft_metadata_offset; // It has 64 bits.
  const metadataEpoch = asInt(json?.kraft_metadata_epoch);
  if (json?.version !== 0 || controllerId === undefined || controllerEpoch === undefined) return undefined;
  if (typeof metadataOffset !== 'number' || !Number.isSafeInteger(metadataOffset)) return undefined;
  return metadataEpoch === undefined
    ? undefined
    : { controllerId, controllerEpoch, metadataOffset, metadataEpoch };
}
