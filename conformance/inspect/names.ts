/**
 * Parses the names of partition directories and of their files.
 *
 * Shape   `partitionName` splits at the last dash, as Kafka does; `fileName` returns the type of a file.
 * Units   base offsets are bigint, because 20 digits can exceed 64 bits.
 * Source  kafka@1eb7644:core/src/main/scala/kafka/log/LocalLog.scala#parseTopicPartitionName,
 *         kafka@1eb7644:storage/…/internals/log/LogFileUtils.java,
 *         kafka@1eb7644:raft/…/snapshot/Snapshots.java.
 */

export type PartitionState = 'live' | 'delete' | 'future' | 'stray';

export interface PartitionName {
  readonly topic: string;
  readonly partition: number;
  readonly state: PartitionState;
}

/** Parses a directory name; `undefined` if it is not that of a partition. */
export function partitionName(name: string): PartitionName | undefined {
  const suffixed = /^(\S+-\S+)\.([^\s.]+)-(delete|future|stray)$/.exec(name);
  const [plain, state] = suffixed
    ? [suffixed[1] as string, suffixed[3] as PartitionState]
    : [name, 'live' as const];
  const split = /^(.+)-(\d{1,10})$/.exec(plain);
  if (!split || Number(split[2]) > 0x7fff_ffff) return undefined;
  return { topic: split[1] as string, partition: Number(split[2]), state };
}

/** A partition as in checkpoint files: topic, blank, number. */
export const partitionKey = (topic: string, partition: number | string): string => `${topic} ${partition}`;

export const offsetCheckpoints = {
  recoveryPoint: 'recovery-point-offset-checkpoint',
  highWatermark: 'replication-offset-checkpoint',
  logStart: 'log-start-offset-checkpoint',
  cleaner: 'cleaner-offset-checkpoint',
} as const;

export const rootFiles = {
  meta: 'meta.properties',
  cleanShutdown: '.kafka_cleanshutdown',
  lock: '.lock',
  bootstrap: 'bootstrap.checkpoint',
} as const;

export const partitionFiles = {
  epochs: 'leader-epoch-checkpoint',
  metadata: 'partition.metadata',
  quorumState: 'quorum-state',
} as const;

export const metadataTopic = '__cluster_metadata';

/** A directory beside the partitions: indexes of segments in remote storage. */
export const remoteIndexes = 'remote-log-index-cache';

export const remoteMetadataTopic = '__remote_log_metadata';

/** The folder of a remote directory that has a folder for each partition. */
export const remoteRoot = 'kafka-tiered-storage';

/** Parses `<topic>-<partition>-<topic id>`. */
export function remoteFolderName(
  name: string,
): { topic: string; partition: number; topicId: string } | undefined {
  const [, topic, partition, topicId] = /^(.+)-(\d{1,10})-([\w-]{22})$/.exec(name) ?? [];
  return topic && topicId ? { topic, partition: Number(partition), topicId } : undefined;
}

export const objectKinds = [
  'log',
  'index',
  'timeindex',
  'txnindex',
  'snapshot',
  'leader_epoch_checkpoint',
] as const;
export type ObjectKind = (typeof objectKinds)[number];

/** Parses `<base offset>-<segment id>.<kind>`. */
export function remoteObjectName(name: string): { base: bigint; id: string; kind: ObjectKind } | undefined {
  const [, base, id, suffix] = /^(\d{20})-([\w-]{22})\.(\w+)$/.exec(name) ?? [];
  const kind = objectKinds.find((each) => each === suffix);
  return base && id && kind ? { base: BigInt(base), id, kind } : undefined;
}

/** Parses `<base offset>_<segment id>.<kind>`, a file in the cache of remote indexes. */
export function cachedIndexName(name: string): { base: bigint; kind: SegmentKind } | undefined {
  const [, base, kind] =
    /^(\d{1,19})_[\w-]{22}\.(index|timeindex|txnindex)(?:\.deleted|\.tmp)?$/.exec(name) ?? [];
  return base ? { base: BigInt(base), kind: kind as SegmentKind } : undefined;
}

export type SegmentKind = 'log' | 'index' | 'timeindex' | 'txnindex' | 'snapshot';
export type Leftover = 'deleted' | 'cleaned' | 'swap';

/** A file of a partition directory. */
export type PartitionFile =
  | { readonly kind: SegmentKind; readonly base: bigint; readonly leftover?: Leftover }
  | {
      readonly kind: 'checkpoint';
      readonly base: bigint;
      readonly epoch: number;
      readonly leftover?: 'deleted' | 'part';
    }
  | { readonly kind: 'epochs' | 'metadata' | 'quorum-state' | 'temporary' | 'unknown' };

/** Parses the name of a file in a partition directory. */
export function fileName(name: string): PartitionFile {
  if (name === partitionFiles.epochs) return { kind: 'epochs' };
  if (name === partitionFiles.metadata) return { kind: 'metadata' };
  if (name === partitionFiles.quorumState) return { kind: 'quorum-state' };
  if (name.endsWith('.tmp')) return { kind: 'temporary' };
  const segment = /^(\d{20})\.(log|index|timeindex|txnindex|snapshot)(?:\.(deleted|cleaned|swap))?$/.exec(
    name,
  );
  if (segment) {
    const [, base = '0', kind, leftover] = segment;
    return {
      kind: kind as SegmentKind,
      base: BigInt(base),
      ...(leftover !== undefined && { leftover: leftover as Leftover }),
    };
  }
  const snapshot = /^(\d{20})-(\d{10})(?:-\d+)?\.checkpoint(?:\.(deleted|part))?$/.exec(name);
  if (!snapshot) return { kind: 'unknown' };
  const [, base = '0', epoch, leftover] = snapshot;
  return {
    kind: 'checkpoint',
    base: BigInt(base),
    epoch: Number(epoch),
    ...(leftover !== undefined && { leftover: leftover as 'deleted' | 'part' }),
  };
}

/** The 20 digits of a file's name. */
export const stemOf = (base: bigint): string => base.toString().padStart(20, '0');
