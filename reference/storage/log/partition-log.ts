/**
 * The log of one partition: segments, indexes, producer state and leader epochs.
 *
 * How to call it (all synchronous; `now` is the turn's clock):
 *
 *     const log = manager.getOrCreate('orders', 0, { topicId, config }, now);   // or a LogError
 *     log.assignEpochStartOffset(epoch);                                        // once, on becoming leader
 *     const info = log.appendAsLeader(records, { leaderEpoch, now, origin: 'client' });
 *     if (isLogError(info)) … else info.firstOffset;
 *     log.updateHighWatermark(log.logEndOffset);             // replication decides, the log remembers it
 *     const read = log.read(offset, { maxBytes, minOneBatch: true, upperBoundOffset: log.highWatermark });
 *     if (!isLogError(read) && read.region) parts.push(read.region);            // region.release() when sent
 *
 * Shape   the manager opens and owns it; `PartitionLog.open` opens one without a manager (the metadata log).
 *         It passes each call on, with its `LogState`. Read `log.ts` and `load-log.ts` first.
 * Units   offsets count records, ends are exclusive; times are wall milliseconds; sizes are bytes.
 * Errors  protocol errors are `LogError` values; a `DiskFault` is caught by the log directory's guard, which
 *         goes offline (KAFKA_STORAGE_ERROR).
 * Source  kafka@4.3.1:storage/src/main/java/org/apache/kafka/storage/internals/log/UnifiedLog.java,
 *         LocalLog.java
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Now } from '../../core/base/actor.ts';
import { assert } from '../../core/base/assert.ts';
import { type LeaderEpoch, NO_LEADER_EPOCH, type Offset } from '../../core/base/ids.ts';
import type { LogConfig } from '../../core/config/topic-config.ts';
import { DecompressionFailed } from '../../core/ports/codecs.ts';
import type { Int64 } from '../../core/protocol/int64.ts';
import type { ProducerStateManager } from '../idempotence/producer-state.ts';
import type { AbortedTransaction } from '../markers/aborted-transaction.ts';
import type { MarkerRequest } from '../markers/marker.ts';
import { abortedIn } from './aborted-in-region.ts';
import { appendFetched } from './append-fetched.ts';
import { appendFollower } from './append-follower.ts';
import { appendMarker } from './append-marker.ts';
import type { EpochEntry } from './leader-epoch-cache.ts';
import { loadLog } from './load-log.ts';
import {
  applyLocalRetention,
  hasLocalRetention,
  type LocalStart,
  producerSnapshotAt,
  restartAtLocalStart,
  restoreProducers,
  switchTiers,
} from './local-start.ts';
import { appendBatches, flushAll, readRegion } from './log.ts';
import type { LogDirectory } from './log-directory.ts';
import {
  type AppendContext,
  type AppendInfo,
  type EpochEndOffset,
  type LogError,
  logError,
  type ReadLimits,
  type ReadResult,
  type TimestampedOffset,
} from './log-results.ts';
import {
  activeSegment,
  clamp,
  type LogState,
  lacksProducers,
  localStartOf,
  logState,
  type OpenLog,
  takeSnapshot,
  unknownProducers,
  writeMetadata,
} from './log-state.ts';
import { applyRetention, raiseLogStart } from './retention.ts';
import type { LogSegment } from './segment.ts';
import { replace } from './segment-replacement.ts';
import { findByTimestamp, findMaxTimestamp } from './timestamp-lookup.ts';
import { restartAt, truncateTo } from './truncate.ts';

export class PartitionLog {
  readonly topic: string;
  readonly partition: number;
  readonly #state: LogState;

  private constructor(options: OpenLog, state: LogState) {
    this.topic = options.topic;
    this.partition = options.partition;
    this.#state = state;
    state.epochs.changed = () => this.#deferSmallFiles();
    if (!state.metadataWritten || !state.epochs.isWritten) this.#deferSmallFiles();
  }

  /**
   * Opens the log in `<log dir>/<topic>-<partition>`, creating the directory if it does not exist. It repairs
   * the damage of a crash, which may truncate the log.
   */
  static open(options: OpenLog): PartitionLog | LogError {
    const { logDir } = options;
    const open = (): PartitionLog => {
      const directory = options.logDir.at(options.directoryName ?? `${options.topic}-${options.partition}`);
      if (!options.ports.disk.exists(directory)) options.ports.disk.makeDirectory(directory);
      const loaded = loadLog({ ...options, directory });
      return new PartitionLog(options, logState(options, directory, loaded));
    };
    return options.isNew === true ? logDir.guardCreation(open) : logDir.guard(open);
  }

  /** 32 lower-case hex digits, or undefined when the directory has no partition.metadata yet. */
  get topicId(): string | undefined {
    return this.#state.topicId;
  }

  /**
   * Sets the topic id of a log that has none, and schedules the write of partition.metadata. Such a log was
   * empty when its process ended, or its topic had no id. Throws if the log has an id.
   */
  identify(topicId: string): void {
    assert(this.topicId === undefined, 'the topic id of a log never changes');
    this.#state.topicId = topicId;
    this.logDir.changes += 1;
    this.#state.metadataWritten = false; // LOG-003
    this.#deferSmallFiles();
  }

  get directory(): string {
    return this.#state.directory;
  }

  get logDir(): LogDirectory {
    return this.#state.logDir;
  }

  get config(): LogConfig {
    return this.#state.config;
  }

  get logStartOffset(): Offset {
    return this.#state.logStartOffset;
  }

  /**
   * The first offset that can be read from the disk. Offsets from the log start up to this one are only in
   * the remote tier.
   */
  get localLogStartOffset(): Offset {
    return localStartOf(this.#state);
  }

  /** The last offset that is known to be in the remote tier, or −1. Local retention ends there. */
  get highestCopiedOffset(): number {
    return this.#state.highestCopiedOffset;
  }

  set highestCopiedOffset(highest: number) {
    this.#state.highestCopiedOffset = highest;
  }

  get logEndOffset(): Offset {
    return this.#state.logEndOffset;
  }

  get highWatermark(): Offset {
    return this.#state.highWatermark;
  }

  /**
   * The offset below which every transaction is decided: none is open or has a marker that could still be
   * lost.
   */
  get lastStableOffset(): Offset {
    const { transactions, highWatermark, logStartOffset } = this.#state;
    return transactions.lastStableOffset(highWatermark, logStartOffset);
  }

  /** The offset below which all records are on stable storage. */
  get recoveryPoint(): Offset {
    return this.#state.durability.recoveryPoint;
  }

  /** Latest leader epoch in the cache, or undefined. */
  get latestEpoch(): LeaderEpoch | undefined {
    return this.#state.epochs.cache.latest?.epoch;
  }

  /**
   * Epoch of the first cache entry when it starts at or below the log start offset (ListOffsets −2), else −1.
   */
  get earliestEpoch(): LeaderEpoch {
    const { earliest } = this.#state.epochs.cache;
    return earliest !== undefined && earliest.startOffset <= this.logStartOffset
      ? earliest.epoch
      : NO_LEADER_EPOCH;
  }

  /**
   * The leader epochs from the log start on, ascending, including those of remote offsets. Each change
   * creates a new array.
   */
  get epochs(): readonly EpochEntry[] {
    return this.#state.epochs.cache.entries;
  }

  /** The leader epoch of the record at this offset; `undefined` below the first epoch. */
  epochAt(at: number): LeaderEpoch | undefined {
    return this.#state.epochs.cache.epochAt(at);
  }

  /** True if the directory has failed. Every call that needs the disk then returns KAFKA_STORAGE_ERROR. */
  get offline(): boolean {
    return this.logDir.offline;
  }

  get producers(): ProducerStateManager {
    return this.#state.transactions.producers;
  }

  /** Ascending, never empty; the last one is the active segment. */
  get segments(): readonly LogSegment[] {
    return this.#state.segments;
  }

  /**
   * Records that `epoch` starts at the log end offset, when this replica becomes leader (KAFKA-7415). The
   * latest epoch keeps its start.
   * @requirement LOF-009 OLE-003
   */
  assignEpochStartOffset(epoch: LeaderEpoch): LogError | undefined {
    return this.logDir.guard(() => this.#state.epochs.begin(epoch, this.logEndOffset));
  }

  /**
   * Validates, assigns offsets (patching `records` in place), rolls, writes. `records` may be a view of the
   * read buffer. A duplicate is not written, and gets the offsets of the original batch.
   */
  appendAsLeader(records: Uint8Array, context: AppendContext): AppendInfo | LogError {
    return this.logDir.guard(() => appendBatches(this.#state, records, context));
  }

  /**
   * Ends a producer's transaction. Returns INVALID_PRODUCER_EPOCH or TRANSACTION_COORDINATOR_FENCED for an
   * old epoch.
   */
  appendMarker(
    marker: MarkerRequest,
    context: { readonly leaderEpoch: LeaderEpoch; readonly now: Now },
  ): AppendInfo | LogError {
    return this.logDir.guard(() => appendMarker(this.#state, marker, context));
  }

  /**
   * Whether the producer has a transaction open here, in this epoch: another one belongs to a former or later
   * producer.
   */
  hasOpenTransaction(producerId: Int64, epoch: number): boolean {
    return this.#state.transactions.isOpen(producerId, epoch);
  }

  /** Whether a later epoch of the producer has written here. */
  isFenced(producerId: Int64, epoch: number): boolean {
    return (this.#state.transactions.producers.entry(producerId)?.producerEpoch ?? epoch) > epoch;
  }

  /** Whether a batch of the producer is remembered here. */
  knowsProducer(producerId: Int64): boolean {
    return (this.#state.transactions.producers.entry(producerId)?.batches.length ?? 0) > 0;
  }

  /** The aborted transactions that overlap what `read` returned from this offset on. */
  abortedIn(
    from: Offset,
    read: ReadResult,
    upperBoundOffset: Offset,
  ): readonly AbortedTransaction[] | LogError {
    if (this.lacksProducers) return unknownProducers(this.#state);
    return this.logDir.guard(() => abortedIn(this.segments, from, read, upperBoundOffset));
  }

  /**
   * Appends batches of another log with the offsets and epochs that they have. A batch that is cut off at the
   * end is left out. It checks no CRC, and throws for a batch below the log end offset.
   */
  appendAsFollower(slice: Uint8Array, now: Now): LogError | undefined {
    return this.logDir.guard(() => appendFollower(this.#state, slice, now));
  }

  /**
   * Validates and appends fetched records. Returns CORRUPT_MESSAGE and changes nothing if they are damaged or
   * out of order. Batches from the first of a later epoch than `leaderEpoch` on are left out without an
   * error.
   */
  appendFetched(records: Uint8Array, leaderEpoch: LeaderEpoch, now: Now): LogError | undefined {
    return this.logDir.guard(() => appendFetched(this.#state, records, leaderEpoch, now));
  }

  /**
   * Removes the batches that have offsets at or above `target`. A target below the log start offset lowers
   * that offset too. Call `LogManager.truncated` afterwards.
   */
  truncateTo(target: Offset, now: Now): LogError | undefined {
    return this.logDir.guard(() => truncateTo(this.#state, target, now));
  }

  /** Deletes all records, and restarts the log at `start`. Call `LogManager.truncated` afterwards. */
  restartAt(start: Offset, now: Now): LogError | undefined {
    return this.logDir.guard(() => restartAt(this.#state, start, now));
  }

  /**
   * Deletes all local records, and continues a tiered log at the local start offset. Returns CORRUPT_MESSAGE
   * and changes nothing if the snapshot is damaged. Call `LogManager.truncated` afterwards.
   */
  restartAtLocalStart(start: LocalStart, now: Now): LogError | undefined {
    return this.logDir.guard(() => restartAtLocalStart(this.#state, start, now));
  }

  /** Puts the lost leader epochs of remote offsets before the log's own epochs. */
  restoreEpochs(earlier: readonly EpochEntry[]): void {
    if (earlier.length === 0) return;
    this.#state.epochs.prepend(earlier);
    this.#state.epochs.truncateFromStart(this.logStartOffset);
  }

  /**
   * Whether the producer snapshot at the local start offset is lost. Until it is restored, calls that need
   * the producers return REPLICA_NOT_AVAILABLE.
   */
  get lacksProducers(): boolean {
    return lacksProducers(this.#state);
  }

  /**
   * Rebuilds the producer state from a snapshot of the remote tier. It does nothing unless the log still
   * lacks the snapshot at this offset.
   */
  restoreProducers(at: Offset, snapshot: Uint8Array, now: Now): LogError | undefined {
    return this.logDir.guard(() => restoreProducers(this.#state, at, snapshot, now));
  }

  /** The producers at the base offset of a segment, as the bytes of a snapshot file. */
  producerSnapshotAt(baseOffset: Offset): Uint8Array | LogError {
    return this.logDir.guard(() => producerSnapshotAt(this.#state, baseOffset));
  }

  /**
   * Finds the file region that begins with the batch containing `from`, within the limits. Returns
   * OFFSET_OUT_OF_RANGE outside [log start, log end], and OFFSET_MOVED_TO_TIERED_STORAGE for an offset that
   * is only remote. The caller must release the region.
   * @requirement FET-001
   */
  read(from: Offset, limits: ReadLimits): ReadResult | LogError {
    const { logStartOffset, logEndOffset, segments, topicPartition } = this.#state;
    if (from < logStartOffset || from > logEndOffset) {
      const range = `[${logStartOffset}, ${logEndOffset}]`;
      return logError(
        errorCodes.OFFSET_OUT_OF_RANGE,
        `offset ${from} of ${topicPartition} is outside ${range}`,
      );
    }
    if (from < this.localLogStartOffset) {
      const reason = `offset ${from} of ${topicPartition} is only in the remote tier`;
      return logError(errorCodes.OFFSET_MOVED_TO_TIERED_STORAGE, reason);
    }
    return this.logDir.guard(() => readRegion(segments, from, limits, logEndOffset));
  }

  /** First record with timestamp ≥ target at or after the log start; `undefined` when there is none. */
  offsetForTimestamp(target: Int64): TimestampedOffset | LogError | undefined {
    const { segments, ports } = this.#state;
    return this.#guardLookup(() => findByTimestamp(segments, target, this.logStartOffset, ports.compression));
  }

  /**
   * First record that carries the largest timestamp (ListOffsets −3), even if it lies below the log start;
   * `undefined` for an empty log.
   */
  maxTimestampRecord(): TimestampedOffset | LogError | undefined {
    const { segments, ports } = this.#state;
    return this.#guardLookup(() => findMaxTimestamp(segments, ports.compression));
  }

  /** The end of the largest known epoch that is not above the one asked for. */
  endOffsetForEpoch(requested: LeaderEpoch): EpochEndOffset {
    return this.#state.epochs.cache.endOffsetFor(requested, this.logEndOffset);
  }

  /**
   * Sets the high watermark, clamped to [local start, log end], and settles the transactions that ended below
   * it. The high watermark may also decrease.
   */
  updateHighWatermark(highWatermark: Offset): void {
    const { localLogStartOffset, logEndOffset } = this;
    this.#state.highWatermark = clamp(highWatermark, localLogStartOffset, logEndOffset); // CKP-005
    this.#state.transactions.settle(this.#state.highWatermark);
  }

  /**
   * Advances the log start offset to `to`, unless it is higher already. Returns OFFSET_OUT_OF_RANGE above the
   * high watermark.
   */
  raiseLogStartOffset(to: Offset): LogError | undefined {
    return this.logDir.guard(() => raiseLogStart(this.#state, to));
  }

  /** Deletes the segments that exceed retention, and returns their number. */
  applyRetention(now: Now): number | LogError {
    const apply = hasLocalRetention(this.#state) ? applyLocalRetention : applyRetention;
    return this.logDir.guard(() => apply(this.#state, now));
  }

  /**
   * Puts cleaned segments (`LogSegment.createCleaned`) in the place of old ones, safe against a crash at any
   * step.
   */
  replaceSegments(
    cleaned: readonly LogSegment[],
    old: readonly LogSegment[],
    now: Now,
  ): LogError | undefined {
    return this.logDir.guard(() => {
      replace(this.#state, cleaned, old, now);
      return undefined;
    });
  }

  /**
   * Replaces the configuration. Turning tiered storage on or off also moves the log start offset to the first
   * local record.
   */
  updateConfig(config: LogConfig): void {
    switchTiers(this.#state, config);
    this.#state.config = config;
    for (const segment of this.segments) segment.indexIntervalBytes = config.indexIntervalBytes;
  }

  /** Makes everything below the log end offset durable. It does not restart the interval of flush.ms. */
  flush(): LogError | undefined {
    return this.logDir.guard(() => flushAll(this.#state, this.#state.durability.lastFlushMs));
  }

  /** The total size of the local segments. @requirement TIR-052 */
  sizeBytes(): number {
    return this.segments.reduce((sum, segment) => sum + segment.sizeBytes, 0);
  }

  /** Writes partition.metadata and leader-epoch-checkpoint now, if they have changed. */
  writeSmallFiles(): LogError | undefined {
    return this.logDir.guard(() => {
      writeMetadata(this.#state);
      return this.#state.epochs.write();
    });
  }

  #deferSmallFiles(): void {
    this.logDir.writes.add(this, () => this.writeSmallFiles());
  }

  /** Flushes when flush.ms has passed since the last time. */
  flushIfDue(nowMs: number): LogError | undefined {
    const isDue = nowMs - this.#state.durability.lastFlushMs >= this.config.flushMs; // LOG-015
    if (!isDue || this.recoveryPoint >= this.logEndOffset) return undefined;
    return this.logDir.guard(() => flushAll(this.#state, nowMs));
  }

  /**
   * Closes the log for a clean stop: trims the indexes, flushes everything, and writes a producer snapshot at
   * the log end offset.
   * @requirement IDM-007 LOG-007
   */
  close(): LogError | undefined {
    return this.logDir.guard(() => {
      const state = this.#state;
      writeMetadata(state);
      activeSegment(state).becomeInactive();
      flushAll(state, state.durability.lastFlushMs);
      if (takeSnapshot(state, true)) state.ports.disk.syncDirectory(this.directory);
      this.closeFiles();
      return undefined;
    });
  }

  /**
   * Closes all files without a flush, and drops the pending writes and removals. A file that a response is
   * still sending is closed when it was sent.
   */
  closeFiles(): void {
    this.logDir.removals.forget(this.#state);
    this.logDir.writes.forget(this);
    for (const segment of this.segments) segment.close();
  }

  /**
   * Runs `work` inside the directory's guard, and returns CORRUPT_MESSAGE if a batch cannot be decompressed.
   */
  #guardLookup<T>(work: () => T): T | LogError {
    return this.logDir.guard(() => {
      try {
        return work();
      } catch (failure) {
        if (!(failure instanceof DecompressionFailed)) throw failure;
        return logError(errorCodes.CORRUPT_MESSAGE, failure.message);
      }
    });
  }
}
