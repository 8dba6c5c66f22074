/**
 * What Apache Kafka itself leaves on disk, and what its next start makes of it: every rule by which
 * `ktck check` tells an ordinary state from damage.
 *
 * Shape   pure functions, one a rule. A state that looks wrong and is ordinary gets its rule here, with its
 *         cause.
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
 * Returns the stop after which a partition's files are judged. The marker of a clean stop does not speak of
 * the metadata log, which every start recovers, nor of a stray directory, which an earlier start has set
 * aside as it found it.
 */
export const stopOf = ({ topic, state }: Pick<Partition, 'topic' | 'state'>, stop: Stop): Stop =>
  topic === metadataTopic || state === 'stray' ? 'unclean' : stop;

/**
 * Whether the next start checks the segment that ends there and makes its indexes anew; `undefined` is the
 * end of the last segment. After an unclean stop that is the segment of the recovery point and every one
 * behind it.
 */
export function isMended(partition: Partition, segmentEnd: bigint | undefined): boolean {
  if (partition.stop !== 'unclean') return false;
  const from = partition.recoveryPoint?.offset ?? 0n;
  return segmentEnd === undefined || segmentEnd > from;
}

// ---- A log directory

/**
 * Only brokers look at every directory in an entry of log.dirs. A node that is a controller alone, or a
 * metadata.log.dir of its own, has a metadata log and none of the checkpoints that every broker makes as it
 * starts.
 */
export function isControllersOwn(entries: readonly TreeEntry[]): boolean {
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

/**
 * Kafka takes the number before the first dot of such a name for an offset, in all that it does to the file.
 */
const isNumbered = /\.(log|index|timeindex|txnindex|snapshot|cleaned|swap)$/;

/**
 * What the next start makes of a file in a partition directory by its name: it `ends` there when the name
 * should have a number and has none, as `._00000000000000000000.log` has, which archives made on a Mac bring;
 * for `7.log` it makes an empty segment at offset 7, behind which the records of the segment before are not
 * found.
 */
export function startMakesOf(name: string, logs: ReadonlySet<bigint>): 'ends' | 'empty segment' | undefined {
  if (!isNumbered.test(name)) return undefined;
  const offset = javaInteger(name.slice(0, name.indexOf('.')), 64);
  if (offset === undefined) return 'ends';
  return name.endsWith('.log') && !logs.has(offset) ? 'empty segment' : undefined;
}

// ---- The start of a log

/**
 * Batches before this offset need no leader epoch. DeleteRecords moves the log start and cuts the epochs at
 * once, while the segment keeps its batches. The start of the metadata log is written down nowhere: it lies
 * at most at its newest snapshot.
 */
export const epochsNeededFrom = ({ topic, newestSnapshot, logStart }: Partition): bigint =>
  (topic === metadataTopic ? newestSnapshot : logStart?.offset) ?? 0n;

/**
 * With remote storage a log begins before its first segment on this disk. Where the metadata does not tell,
 * the directory does in which the broker keeps the indexes of remote segments.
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

/** What the batches of a log say of a cleaner. */
export interface CleanerTraces {
  /** A batch has fewer records than offsets. */
  hasHoles: boolean;
  /** A record has no key: no compacted topic takes it. */
  hasKeyless: boolean;
}

const alwaysCompacted = /^__(consumer_offsets|transaction_state|share_group_state)$/;

/**
 * Whether offsets may be missing from the log because a cleaner took their records out: `unknown` where
 * nothing tells. A replica that was copied from a compacted leader has the gaps of that one, and no row in
 * the cleaner's checkpoint before its own first cleaning.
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
 * The fields of a producer's snapshot entry that cannot have come from the log before it.
 *
 * A producer that was idle for producer.id.expiration.ms is forgotten, unless its transaction is open; when
 * it comes back, its entry begins anew. A cleaner takes records, batches and markers out that the entry still
 * speaks of, and a recovery does not see what the cleaner took out: both are ordinary.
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
    const isOfOther = entry.epoch !== log.epoch || entry.lastOffset > log.lastOffset;
    return isOfOther || hasNoBatch ? [] : differ(ofBatch);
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
