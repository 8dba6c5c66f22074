/**
 * Collects the local part of each tiered log and the remote metadata from the log directories of a node, so
 * that `check-tiers.ts` can compare them with the remote tier.
 *
 * Units   offsets are bigint.
 */
import type { PartitionResult } from './check-partition.ts';
import type { ClusterImage } from './cluster-image.ts';
import { remoteMetadataTopic } from './names.ts';
import type { Checkpointed, Partition, Stop } from './partition.ts';
import type { RemoteMetadata, TieredName } from './remote-metadata.ts';

export interface TieredLog extends TieredName {
  readonly path: string;
  readonly stop: Stop;
  readonly logStart: Checkpointed | undefined;
  /** The base offset of the first local segment. */
  readonly localStart: bigint;
  /** Whether the cleaner has a checkpoint for it. */
  readonly wasCleaned: boolean;
  /** False only if the metadata log says that it has one replica. */
  readonly mayBeFollower: boolean;
}

export class Tiers {
  readonly logs: TieredLog[] = [];
  /** The undamaged partitions of `__remote_log_metadata`. */
  readonly metadata = new Map<number, RemoteMetadata>();
  #metadataPartitions = 0;

  /** Whether a partition without records has no remote segments. */
  get hasAllMetadata(): boolean {
    return this.#metadataPartitions > 0 && this.metadata.size >= this.#metadataPartitions;
  }

  add(view: Partition, { log, topicId, remoteMetadata }: PartitionResult, isTiered: boolean): void {
    const { topic, partition, path, stop, state, logStart, cleaner, image } = view;
    if (state !== 'live' || log?.start === undefined) return;
    if (remoteMetadata && !log.isDamaged && !log.hasUnreadRecords && log.start === 0n) {
      this.metadata.set(partition, remoteMetadata);
      this.#metadataPartitions = replicasOf(image, remoteMetadataTopic)?.size ?? 0;
    }
    // A directory of a deleted topic waits for its removal.
    const isCurrent = image?.isThere !== true || image.idOf(topic) === topicId;
    if (!isTiered || topicId === undefined || !isCurrent) return;
    this.logs.push({
      topic,
      topicId,
      partition,
      path,
      stop,
      logStart,
      localStart: log.start,
      wasCleaned: cleaner !== undefined,
      mayBeFollower: replicasOf(image, topic)?.get(partition)?.length !== 1,
    });
  }
}

const replicasOf = (
  image: ClusterImage | undefined,
  topic: string,
): ReadonlyMap<number, readonly number[]> | undefined => image?.replicasOf(image.idOf(topic) ?? '');
