/**
 * Replicas on their way from one log directory to another: each grows in slices beside the one in force, and
 * takes its place when it has caught up.
 *
 *     moves.begin(current, logDir, now);         // AlterReplicaLogDirs
 *     for (const log of moves.step(now)) …     // each turn; `log` is the replica in force from now on
 *
 * Shape   one object per manager, which lends it what it needs; a slice copies whole batches, with their
 *         offsets and epochs.
 * Units   offsets count records; sizes are bytes.
 * Errors  Kafka's error codes as values. A directory that fails under a copy ends the copy; one whose next
 *         slice is refused stalls until the replica in force has grown or is configured anew. That
 *         replica is left alone.
 * Source  kafka@4.3.1:core/src/main/scala/kafka/server/ReplicaAlterLogDirsThread.scala;
 *         core/src/main/scala/kafka/log/LogManager.scala#replaceCurrentWithFutureLog; KIP-113
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Now } from '../../core/base/actor.ts';
import { type MonotonicMs, type Offset, offset } from '../../core/base/ids.ts';
import type { BrokerConfig } from '../../core/config/broker-config.ts';
import { ByteQuota } from '../../core/config/byte-quota.ts';
import { partitionKey } from '../log/checkpoint-file.ts';
import { LEADER_EPOCHS } from '../log/leader-epoch-cache.ts';
import type { LogPorts } from '../log/load-log.ts';
import type { LogDirectory } from '../log/log-directory.ts';
import { isLogError, type LogError } from '../log/log-results.ts';
import { PartitionLog } from '../log/partition-log.ts';
import { readText, replaceFile } from '../log/text-file.ts';
import type { Checkpointed } from './checkpoints.ts';
import { futureDirectory } from './future-name.ts';
import { markAsSuccessor, removeSuccessorMark } from './successor-mark.ts';

/** At most as much is copied in one turn, so that clients are served between two. */
const SLICE_BYTES = 1 << 20;

/** What the moves need of the manager. */
export interface MovesHost {
  readonly ports: LogPorts;
  readonly config: () => BrokerConfig;
  current(topic: string, partition: number): PartitionLog | undefined;
  /** Adds a replica that is about to arrive to the checkpoints of its new directory. */
  announce(replica: Checkpointed, logDir: LogDirectory): void;
  /** `replica` is the log in force from now on; the one it replaces is deleted. */
  replace(replica: PartitionLog, now: Now): void;
  /** Takes a copy that is of no more use from the disk. */
  discard(copy: PartitionLog, now: Now): void;
  warn(sentence: string): void;
  uniqueHex(): string;
}

/** In what state the replica in force had nothing that could be copied. */
type Stall = Pick<PartitionLog, 'logEndOffset' | 'config'>;

export class ReplicaMoves {
  readonly #host: MovesHost;
  readonly #futures = new Map<string, PartitionLog>();
  /** Copies that got no further, and what the replica in force was like then. */
  readonly #stalled = new WeakMap<PartitionLog, Stall>();

  /** The quota that all moves share. @requirement DIR-021 */
  readonly #quota: ByteQuota;

  constructor(host: MovesHost) {
    this.#host = host;
    this.#quota = new ByteQuota('replica.alter.log.dirs.io.max.bytes.per.second', host.config);
  }

  /** A copy that an earlier process began. */
  resume(copy: PartitionLog): void {
    this.#futures.set(partitionKey(copy.topic, copy.partition), copy);
  }

  get(topic: string, partition: number): PartitionLog | undefined {
    return this.#futures.get(partitionKey(topic, partition));
  }

  futures(): Iterable<PartitionLog> {
    return this.#futures.values();
  }

  /** When a copy can go on. */
  nextDeadline(): MonotonicMs | undefined {
    for (const copy of this.#futures.values())
      if (this.#source(copy) !== undefined) return this.#quota.freeAt;
    return undefined;
  }

  /**
   * Starts a copy of the replica into the directory; the error code is the answer.
   * @requirement DIR-016
   */
  begin(current: PartitionLog, logDir: LogDirectory, now: Now): number {
    const { topic, partition } = current;
    const running = this.get(topic, partition);
    if (running?.logDir === logDir) return errorCodes.NONE;
    if (running !== undefined) this.cancel(topic, partition, now); // It was to move elsewhere.
    if (current.logDir === logDir) return errorCodes.NONE; // DIR-015
    const directoryName = logDir.guard(() => this.#freeName(current, logDir));
    if (directoryName === undefined) return errorCodes.INVALID_TOPIC_EXCEPTION;
    if (typeof directoryName !== 'string') return directoryName.error;
    const copy = this.#open(current, logDir, directoryName, now);
    if (isLogError(copy)) return copy.error;
    this.resume(copy);
    return errorCodes.NONE;
  }

  /** The replica stays where it is. */
  cancel(topic: string, partition: number, now: Now): void {
    const copy = this.get(topic, partition);
    if (copy === undefined) return;
    this.#futures.delete(partitionKey(topic, partition));
    this.#host.discard(copy, now);
  }

  /** Copies one slice of each, and puts in force those that have caught up. */
  step(now: Now): PartitionLog[] {
    const finished: PartitionLog[] = [];
    if (this.#quota.isExceeded(now)) return finished;
    for (const [key, copy] of [...this.#futures]) {
      if (copy.logDir.offline) this.#futures.delete(key);
      const source = this.#source(copy);
      if (source === undefined) continue;
      const replica = copy.logDir.guard(() => this.#advance(source, copy, now));
      if (replica === undefined) continue;
      if (isLogError(replica) && !this.#stalled.has(copy))
        this.#host.warn(`${key} cannot be moved to ${copy.logDir.path}: ${replica.reason}`);
      if (isLogError(replica)) this.#stall(source, copy);
      else finished.push(replica);
    }
    return finished;
  }

  /**
   * To ask again at once would be refused again; a replica that has grown, or obeys other settings, may be
   * copied.
   */
  #stall({ logEndOffset, config }: PartitionLog, copy: PartitionLog): void {
    this.#stalled.set(copy, { logEndOffset, config });
  }

  /** The replica in force, while both directories work and it may have something for the copy. */
  #source(copy: PartitionLog): PartitionLog | undefined {
    const source = this.#host.current(copy.topic, copy.partition);
    if (source === undefined || source.offline || copy.logDir.offline) return undefined;
    const stall = this.#stalled.get(copy);
    const isAsItWas = stall?.logEndOffset === source.logEndOffset && stall.config === source.config;
    return isAsItWas ? undefined : source;
  }

  #advance(source: PartitionLog, copy: PartitionLog, now: Now): PartitionLog | LogError | undefined {
    const first = firstBatchOffset(source);
    if (typeof first !== 'number') return first;
    if (copy.logEndOffset < first || copy.logEndOffset > source.logEndOffset) {
      // What comes next is not there any more, or was never there: nothing of the copy is of use.
      // The new copy comes first, because only a copy reminds the next start of the move.
      this.#futures.delete(partitionKey(copy.topic, copy.partition));
      this.begin(source, copy.logDir, now);
      this.#host.discard(copy, now);
      return undefined;
    }
    const maxBytes = Math.min(SLICE_BYTES, this.#host.config().number('replica.fetch.max.bytes'));
    const slice = copySlice(source, copy.logEndOffset, maxBytes);
    if (isLogError(slice)) return slice;
    this.#quota.record(slice.length, now);
    if (slice.length > 0) {
      if (copy.config !== source.config) copy.updateConfig(source.config);
      const refused = copy.appendAsFollower(slice, now);
      if (refused !== undefined) return refused;
    } else if (copy.logEndOffset < source.logEndOffset) {
      // Cleaning has left a gap at the end.
      this.#stall(source, copy);
    }
    return copy.logEndOffset < source.logEndOffset ? undefined : this.#promote(source, copy, now);
  }

  /**
   * The copy takes the name of the partition before the old replica loses it: at every moment one of them is
   * whole. A crash between the two leaves both, and the next start keeps the one with the mark. So the copy
   * has all its state on the disk before it is renamed.
   * @requirement DIR-007
   */
  #promote(source: PartitionLog, copy: PartitionLog, now: Now): PartitionLog | LogError {
    const { topic, partition, logDir } = copy;
    const { disk } = this.#host.ports;
    // Epochs in which nothing was appended are in no batch.
    const unwritten = source.writeSmallFiles();
    if (unwritten !== undefined) return unwritten;
    const epochs = source.logDir.guard(() => readText(disk, `${source.directory}/${LEADER_EPOCHS}`) ?? '');
    if (typeof epochs !== 'string') return epochs;
    // Only one of the two may have the mark. The old replica can still have that of an earlier move.
    const stillMarked = source.logDir.guard(() => removeSuccessorMark(source));
    if (stillMarked !== undefined) return stillMarked;

    const refused = copy.close();
    if (refused !== undefined) return refused;
    if (epochs !== '') replaceFile(disk, copy.directory, LEADER_EPOCHS, epochs);
    const { highWatermark, logStartOffset, config } = source;
    const { recoveryPoint, segments } = copy;
    this.#host.announce(
      { topic, partition, recoveryPoint, highWatermark, logStartOffset, config, segments },
      logDir,
    );
    markAsSuccessor(copy); // DIR-023
    disk.rename(copy.directory, logDir.at(partitionKey(topic, partition))); // DIR-014
    disk.syncDirectory(logDir.path);

    const replica = PartitionLog.open({
      ...this.#replicaOf(source, logDir, now),
      recoveryPoint: source.logEndOffset,
      logStartOffset: source.logStartOffset,
      highWatermark: source.highWatermark,
    });
    this.#futures.delete(partitionKey(topic, partition));
    if (isLogError(replica)) return replica;
    replica.highestCopiedOffset = source.highestCopiedOffset;
    // An epoch that begins at the very end is dropped when a log is opened; this one goes on.
    const { latestEpoch } = source;
    if (latestEpoch !== undefined && latestEpoch !== replica.latestEpoch)
      replica.assignEpochStartOffset(latestEpoch);
    this.#host.replace(replica, now);
    return replica;
  }

  /**
   * Draws the name of a new copy. An earlier copy may still be there, and a seeded start draws its name
   * again.
   */
  #freeName({ topic, partition }: PartitionLog, logDir: LogDirectory): string | undefined {
    for (;;) {
      const name = futureDirectory(topic, partition, this.#host.uniqueHex());
      if (name === undefined || !logDir.disk.exists(logDir.at(name))) return name;
    }
  }

  #open(
    source: PartitionLog,
    logDir: LogDirectory,
    directoryName: string,
    now: Now,
  ): PartitionLog | LogError {
    const first = firstBatchOffset(source);
    if (typeof first !== 'number') return first;
    const copy = PartitionLog.open({
      ...this.#replicaOf(source, logDir, now),
      directoryName,
      metadataWritten: false,
      recoveryPoint: first,
      logStartOffset: first,
      highWatermark: first,
    });
    if (isLogError(copy) || source.localLogStartOffset === source.logStartOffset) return copy;
    const refused = beginAtLocalStart(source, copy, now);
    if (refused !== undefined) this.#host.discard(copy, now);
    return refused ?? copy;
  }

  #replicaOf(source: PartitionLog, logDir: LogDirectory, now: Now) {
    const { topic, partition, topicId, config } = source;
    return {
      ports: this.#host.ports,
      logDir,
      topic,
      partition,
      topicId,
      config,
      now,
      metadataWritten: true,
      clean: true,
    };
  }
}

const limits = (source: PartitionLog, maxBytes = SLICE_BYTES) => ({
  maxBytes,
  minOneBatch: true,
  upperBoundOffset: source.logEndOffset,
});

/** Producers and epochs of remote records are in no local batch. */
function beginAtLocalStart(source: PartitionLog, copy: PartitionLog, now: Now): LogError | undefined {
  const { logStartOffset, localLogStartOffset, epochs } = source;
  const producerSnapshot = source.producerSnapshotAt(localLogStartOffset);
  if (isLogError(producerSnapshot)) return producerSnapshot;
  return copy.restartAtLocalStart({ logStartOffset, localLogStartOffset, epochs, producerSnapshot }, now);
}

/** The local start, or where the batch begins that it lies in. Cleaning may have left a gap behind it. */
function firstBatchOffset(source: PartitionLog): Offset | LogError {
  const read = source.read(source.localLogStartOffset, limits(source));
  if (isLogError(read)) return read;
  read.region?.release();
  if (read.region === undefined) return source.logEndOffset;
  return offset(Math.min(read.firstBatchOffset, source.localLogStartOffset));
}

/** Whole batches from an offset on; no bytes where the log ends. A disk that fails here is the source's. */
function copySlice(source: PartitionLog, from: Offset, maxBytes: number): Uint8Array | LogError {
  const read = source.read(offset(Math.max(from, source.localLogStartOffset)), limits(source, maxBytes));
  if (isLogError(read)) return read;
  const { region } = read;
  if (region === undefined) return new Uint8Array(0);
  const bytes = new Uint8Array(region.length);
  const length = source.logDir.guard(() => region.file.read(region.position, bytes));
  region.release();
  return typeof length === 'number' ? bytes.subarray(0, length) : length;
}
