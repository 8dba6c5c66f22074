/**
 * The rules by which `ktck check` tells an ordinary state from damage. Apache Kafka leaves many states on
 * disk that look wrong, and its next start repairs some of them.
 *
 * Shape   each rule is one pure function, whose comment gives the cause of the state.
 * Units   offsets are bigint, ends exclusive.
 * Source  kafka@1eb7644:core/src/main/scala/kafka/log/LogManager.scala#loadLogs,
 *         storage/…/internals/log/LogLoader.java, ProducerStateManager.java, ProducerAppendInfo.java,
 *         storage/…/internals/epoch/LeaderEpochFileCache.java,
 *         core/src/main/scala/kafka/raft/KafkaMetadataLog.scala.
 */
import type { ClusterImage } from './cluster-image.ts';
import { javaInteger } from './java-text.ts';
import { metadataTopic, offsetCheckpoints, partitionName } from './names.ts';
import type { Partition, Stop } from './partition.ts';
import type { ProducerState, TrackedProducer } from './producers.ts';
import type { TreeEntry } from './source.ts';

// ---- Recovery

/**
 * Returns whether a partition counts as stopped cleanly. The marker of a clean stop does not cover the
 * metadata log, which every start recovers, or a stray directory, which an earlier start has renamed without
 * recovery.
 */
export const stopOf = ({ topic, state }: Pick<Partition, 'topic' | 'state'>, stop: Stop): Stop =>
  topic === metadataTopic || state === 'stray' ? 'unclean' : stop;

/**
 * Whether the next start checks the segment with this end offset, and rebuilds its indexes; `undefined`
 * stands for the last segment. After an unclean stop it does so from the segment with the recovery point on.
 */
export function isRecovered(partition: Partition, segmentEnd: bigint | undefined): boolean {
  if (partition.stop !== 'unclean') return false;
  const from = partition.recoveryPoint?.offset ?? 0n;
  return segmentEnd === undefined || segmentEnd > from;
}

// ---- A log directory

/**
 * Whether a directory has only the metadata log, and none of the checkpoints that every broker creates at its
 * start. It then belongs to a controller or is a separate metadata.log.dir, where Kafka ignores unknown
 * directories.
 */
export function isMetadataOnly(entries: readonly TreeEntry[]): boolean {
  const partitions = entries.flatMap(({ name, kind }) =>
    kind === 'directory' ? (partitionName(name) ?? []) : [],
  );
  const checkpoints: readonly string[] = Object.values(offsetCheckpoints);
  return (
    partitions.length > 0 &&
    partitions.every(({ topic }) => topic === metadataTopic) &&
    !entries.some(({ name }) => checkpoints.includes(name))
  );
}

// ---- Names

/** Matches the file names in which Kafka parses the part before the first dot as an offset. */
const isNumbered = /\.(log|index|timeindex|txnindex|snapshot|cleaned|swap)$/;

/**
 * Returns what a file name does to the next start. The start `ends` if the name lacks its number, as
 * `._00000000000000000000.log` does, which archives from a Mac contain. For `7.log` it creates an empty
 * segment at offset 7, which hides the later records of the previous segment.
 */
export function effectOnStart(name: string, logs: ReadonlySet<bigint>): 'ends' | 'empty segment' | undefined {
  if (!isNumbered.test(name)) return undefined;
  const offset = javaInteger(name.slice(0, name.indexOf('.')), 64);
  if (offset === undefined) return 'ends';
  return name.endsWith('.log') && !logs.has(offset) ? 'empty segment' : undefined;
}

// ---- The start of a log

/**
 * Returns the offset below which batches need no leader epoch. DeleteRecords moves the log start offset and
 * truncates the epochs at once, while the segment keeps its batches. The start of the metadata log is not
 * stored, and is at most its newest snapshot.
 */
export const epochsNeededFrom = ({ topic, newestSnapshot, logStart }: Partition): bigint =>
  (topic === metadataTopic ? newestSnapshot : logStart?.offset) ?? 0n;

/**
 * Whether a topic has remote storage, so that its log may begin before its first local segment. If the
 * metadata does not know the topic, the broker's cache of remote indexes decides.
 */
export const isTiered = (
  image: ClusterImage | undefined,
  topic: string,
  hasRemoteIndexes: boolean,
): boolean =>
  image?.idOf(topic) === undefined
    ? hasRemoteIndexes
    : image.configOf(topic, 'remote.storage.enable') === 'true';

/**
 * Whether the first remote offsets may be gone although the checkpoint of the log start offset includes them.
 * That checkpoint is written late, so after a kill it can be stale. A follower learns the offset after its
 * leader has begun to delete segments; `isDeleted` is what the remote metadata says of that, if it is
 * available.
 */
export const mayHaveStaleStart = (
  { stop, mayBeFollower }: { readonly stop: Stop; readonly mayBeFollower: boolean },
  isDeleted: boolean | undefined,
): boolean => stop !== 'clean' || (mayBeFollower && isDeleted !== false);

// ---- Compaction

/** The signs in a log's batches that it is compacted, or is not. */
export interface CleanerTraces {
  /** A batch has fewer records than offsets. */
  hasHoles: boolean;
  /** A record has no key, which a compacted topic would have refused. */
  hasKeyless: boolean;
}

const alwaysCompacted = /^__(consumer_offsets|transaction_state|share_group_state)$/;

/**
 * Whether offsets may be missing from the log because compaction has removed their records, or `unknown`. A
 * replica that was copied from a compacted leader has its gaps, but no entry in the cleaner's checkpoint
 * before its own first cleaning.
 */
export function mayLackOffsets(partition: Partition, traces: CleanerTraces): boolean | 'unknown' {
  const { topic, cleaner, image, stop } = partition;
  if (stop === 'unknown') return true; // A partition directory alone does not say what its topic is.
  if (cleaner !== undefined || traces.hasHoles || alwaysCompacted.test(topic)) return true;
  const policy = image?.configOf(topic, 'cleanup.policy');
  if (policy !== undefined) return policy.includes('compact');
  return image?.idOf(topic) === undefined && !traces.hasKeyless ? 'unknown' : false;
}

// ---- Producers

export type ProducerField = keyof ProducerState;
const ofBatch: readonly ProducerField[] = ['lastSequence', 'lastOffset', 'offsetDelta'];

/**
 * Returns the fields of a producer's snapshot entry that cannot have come from the log before it.
 *
 * A producer that was idle for producer.id.expiration.ms is forgotten, unless its transaction is open; when
 * it comes back, its entry begins anew. Compaction removes records, batches and markers that the entry still
 * describes, and a recovery does not see them. Both differences are ordinary.
 */
export function wrongProducerFields(
  entry: ProducerState,
  log: TrackedProducer,
  isComplete: boolean,
): ProducerField[] {
  const differ = (fields: readonly ProducerField[]): ProducerField[] =>
    fields.filter((field) => entry[field] !== log[field]);
  const hasNoBatch = entry.lastSequence === -1 && entry.lastOffset === -1n && entry.offsetDelta === 0;
  if (!isComplete || log.hasEmptiedMarker) {
    // The scan has missed batches, so only the last batch is compared, and only if the entry is about it.
    const isOfOtherBatch = entry.epoch !== log.epoch || entry.lastOffset > log.lastOffset;
    return isOfOtherBatch || hasNoBatch ? [] : differ(ofBatch);
  }
  const wrong = new Set([
    ...differ(['epoch', 'timestamp', 'coordinatorEpoch', 'firstOffsetOfTransaction']),
    ...differ(ofBatch),
  ]);
  if (hasNoBatch && log.wasIdleBeforeMarker) for (const field of ofBatch) wrong.delete(field);
  if (entry.coordinatorEpoch === -1 && !log.endsWithMarker) wrong.delete('coordinatorEpoch');
  if (log.hasLostRecords && entry.timestamp > log.timestamp) wrong.delete('timestamp');
  return [...wrong];
}
