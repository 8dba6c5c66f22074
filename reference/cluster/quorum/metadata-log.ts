/**
 * `__cluster_metadata-0` as the quorum writes and reads it: metadata records in batches of format 2, and the
 * control batches of leaders.
 *
 * Shape   one class around one `PartitionLog`. `append` writes, `flush` makes durable, and the quorum raises
 *         the high watermark.
 * Units   offsets count records and are dense; times are wall milliseconds.
 * Errors  an unreadable batch is a `MetadataError`. A disk failure is rethrown as the original `DiskFault`,
 *         because a node cannot continue without its metadata log.
 * Source  KIP-595, KIP-631;
 *         kafka@4.3.1:raft/src/main/java/org/apache/kafka/raft/internals/BatchBuilder.java,
 *         raft/src/main/java/org/apache/kafka/raft/internals/KafkaRaftLog.java
 */
import type { Now } from '../../core/base/actor.ts';
import { assert } from '../../core/base/assert.ts';
import {
  type Offset,
  offset,
  type QuorumEpoch,
  quorumEpoch,
  leaderEpoch as toLeaderEpoch,
} from '../../core/base/ids.ts';
import type { Compression, Digest } from '../../core/ports/codecs.ts';
import { DiskFault } from '../../core/ports/disk.ts';
import type { FileRegion } from '../../core/ports/network.ts';
import { batchSizeAt, isIntact } from '../../core/records/batch-cursor.ts';
import {
  baseOffset,
  isControlBatch,
  maxTimestamp,
  nextOffset,
  partitionLeaderEpoch,
} from '../../core/records/batch-header.ts';
import { buildBatch, type RecordDraft } from '../../core/records/build-batch.ts';
import { readRecords } from '../../core/records/read-batch.ts';
import { isLogError, type LogError } from '../../storage/log/log-results.ts';
import type { PartitionLog } from '../../storage/log/partition-log.ts';
import type { MetadataBatch } from '../metadata/loader.ts';
import { frameRecord, MetadataError, unframeRecord } from '../metadata/record-framing.ts';
import type { MetadataRecord } from '../metadata/records.ts';
import type { SnapshotId } from '../metadata/snapshot.ts';
import { CLUSTER_METADATA_TOPIC } from '../metadata/topic-name.ts';
import { type ControlRecord, controlDraft, readControlRecords } from './control-batch.ts';

/** The largest batch a quorum writes; a batch is read whole. */
export const MAX_METADATA_BATCH_BYTES = 8 * 1024 * 1024;

/** A batch of the log, with what a snapshot that ends with it has to know. */
export interface LoggedBatch extends MetadataBatch {
  /** The epoch of the leader that appended it. */
  readonly epoch: QuorumEpoch;
  readonly timestampMs: number;
  readonly sizeBytes: number;
  /** The records of a control batch; it has no others. */
  readonly control: readonly ControlRecord[];
}

/** An epoch and the offset at which it ends in a log. */
export interface EpochEnd {
  readonly epoch: number;
  readonly endOffset: number;
}

export interface MetadataLogPorts {
  readonly digest: Digest;
  readonly compression: Compression;
}

export class MetadataLog {
  readonly #log: PartitionLog;
  readonly #ports: MetadataLogPorts;
  /** The snapshot at whose end the log begins. */
  #start: SnapshotId | undefined;

  constructor(log: PartitionLog, ports: MetadataLogPorts) {
    this.#log = log;
    this.#ports = ports;
  }

  get logStartOffset(): Offset {
    return this.#log.logStartOffset;
  }

  /** The offset of the next record to be appended. */
  get logEndOffset(): Offset {
    return this.#log.logEndOffset;
  }

  /** The offset below which all records are committed. */
  get highWatermark(): Offset {
    return this.#log.highWatermark;
  }

  /** The epoch of the last batch, or of the snapshot that an empty log follows; else 0. */
  get lastEpoch(): number {
    return this.#log.latestEpoch ?? this.#start?.epoch ?? 0;
  }

  get sizeBytes(): number {
    return this.#log.sizeBytes();
  }

  /**
   * Visits the batches from `from` up to `until`. Throws if a batch is damaged, or if `from` is below the log
   * start offset, as its default of 0 may be.
   */
  replay(visit: (batch: LoggedBatch) => void, from = offset(0), until = this.#log.logEndOffset): void {
    assert(from >= this.logStartOffset, 'what came before the log is in a snapshot');
    this.#scan(from, until, (bytes, position, size) => visit(this.#batchAt(bytes, position, size)));
  }

  /** Visits the control batches of the log from an offset on. */
  replayControl(visit: (batch: LoggedBatch) => void, from: Offset): void {
    this.#scan(from, this.#log.logEndOffset, (bytes, position, size) => {
      if (isControlBatch(bytes, position)) visit(this.#batchAt(bytes, position, size));
    });
  }

  /** Calls `visit` with the bytes of each batch between two offsets. */
  #scan(
    from: Offset,
    until: Offset,
    visit: (bytes: Uint8Array, position: number, size: number) => void,
  ): void {
    let at: Offset = from;
    while (at < until) {
      const bytes = this.#readFrom(at, until);
      for (let position = 0; position < bytes.length;) {
        const size = batchSizeAt(bytes, position);
        if (size < 0 || position + size > bytes.length) break;
        visit(bytes, position, size);
        at = offset(nextOffset(bytes, position));
        position += size;
      }
    }
  }

  /** Reads bytes of one segment, from the batch with the offset `at` on. The last batch may be cut off. */
  #readFrom(at: Offset, upperBoundOffset: Offset): Uint8Array {
    const limits = { maxBytes: MAX_METADATA_BATCH_BYTES, minOneBatch: true, upperBoundOffset };
    const read = this.#log.read(at, limits);
    if (isLogError(read)) throw this.#diskFaultOf(read);
    const { region } = read;
    assert(region !== undefined, 'there is a batch below the log end offset');

    try {
      const bytes = new Uint8Array(region.length);
      const length = region.file.read(region.position, bytes);
      assert(length === region.length, 'a region lies within its file');
      return bytes;
    } finally {
      region.release();
    }
  }

  /** Decodes a batch with its metadata or control records. Throws a `MetadataError` if it is damaged. */
  #batchAt(bytes: Uint8Array, position: number, size: number): LoggedBatch {
    const base = baseOffset(bytes, position);
    const batch = {
      baseOffset: base,
      nextOffset: nextOffset(bytes, position),
      epoch: quorumEpoch(partitionLeaderEpoch(bytes, position)),
      timestampMs: maxTimestamp(bytes, position),
      sizeBytes: size,
    };

    const { records, damage } = readRecords(bytes, position, size, this.#ports.compression);
    if (damage !== undefined) throw new MetadataError(`the metadata batch at ${base} is damaged: ${damage}`);
    if (isControlBatch(bytes, position))
      return { ...batch, records: [], control: readControlRecords(records) };
    const values = records.map(({ value }) => {
      if (value === null) throw new MetadataError(`a metadata record of the batch at ${base} has no value`);
      return unframeRecord(value);
    });
    return { ...batch, records: values, control: [] };
  }

  /** Appends metadata records as one batch, without a flush. */
  append(records: readonly MetadataRecord[], epoch: QuorumEpoch, now: Now): LoggedBatch {
    const drafts = records.map((record) => ({
      timestamp: now.wallMs,
      key: null,
      value: frameRecord(record),
    }));
    return { ...this.#append(drafts, false, epoch, now), records, control: [] };
  }

  /** Appends control records as one batch, for example those of a new leader. */
  appendControl(control: readonly ControlRecord[], epoch: QuorumEpoch, now: Now): LoggedBatch {
    const drafts = control.map((record) => controlDraft(record, now.wallMs));
    return { ...this.#append(drafts, true, epoch, now), records: [], control };
  }

  /**
   * The file region for a Fetch from `from`, which the caller must release; `undefined` at the end of the
   * log. It includes uncommitted records, and the whole first batch even beyond `maxBytes`.
   */
  regionFrom(from: Offset, maxBytes: number): FileRegion | undefined {
    const upperBoundOffset = this.#log.logEndOffset;
    const read = this.#log.read(from, { maxBytes, minOneBatch: true, upperBoundOffset });
    if (isLogError(read)) throw this.#diskFaultOf(read);
    return read.region;
  }

  /**
   * The largest epoch of this log that is not above `epoch`, and its end. For an epoch below all known ones,
   * it returns that epoch and the start of the first known one.
   */
  endOfEpoch(epoch: number): EpochEnd {
    const { leaderEpoch: known, endOffset } = this.#log.endOffsetForEpoch(toLeaderEpoch(epoch));
    return known >= 0 ? { epoch: known, endOffset } : { epoch: this.lastEpoch, endOffset: this.logEndOffset };
  }

  /**
   * Whether a log that ends at `end` in `epoch` lacks records that this one has deleted, or may have other
   * records in their place. Only a snapshot can repair it then.
   */
  needsSnapshot(epoch: number, end: number): boolean {
    if (this.logStartOffset === 0) return false;
    // After a restart the log begins with its first segment, where no snapshot need end.
    const startEpoch = this.#start?.epoch ?? this.#log.earliestEpoch;
    return end < this.logStartOffset || epoch < startEpoch; // QUO-096
  }

  /**
   * Where a log that ends at `end` in `epoch` diverges from this one; `undefined` if it is a prefix of this
   * log.
   */
  divergence(epoch: number, end: number): EpochEnd | undefined {
    if (end === 0 && this.logStartOffset === 0) return undefined;
    if (end === this.#start?.endOffset && epoch === this.#start.epoch) return undefined;
    const known = this.endOfEpoch(epoch);
    return known.epoch !== epoch || known.endOffset < end ? known : undefined; // QUO-057
  }

  /** The offset to truncate to, if the leader's log diverges at `diverging` or earlier. */
  truncationOffset(diverging: EpochEnd): Offset {
    const own = this.endOfEpoch(diverging.epoch);
    const isShared = own.epoch === diverging.epoch;
    return offset(isShared ? Math.min(own.endOffset, diverging.endOffset) : own.endOffset);
  }

  /** Truncates the log to the offset at which it diverges from the leader's. */
  truncate(diverging: EpochEnd, now: Now): void {
    const refused = this.#log.truncateTo(this.truncationOffset(diverging), now);
    if (refused !== undefined) throw this.#diskFaultOf(refused);
  }

  /** Notes the stored snapshot at whose end the log begins. */
  startsAfter(snapshot: SnapshotId): void {
    this.#start = snapshot;
  }

  /**
   * Deletes all records, and continues the log at the end of a snapshot. The high watermark moves there too.
   */
  restartAfter(snapshot: SnapshotId, now: Now): void {
    const refused = this.#log.restartAt(snapshot.endOffset, now);
    if (refused !== undefined) throw this.#diskFaultOf(refused);
    this.startsAfter(snapshot);
    this.updateHighWatermark(snapshot.endOffset);
  }

  /** Moves the log start offset to the end of a snapshot, and deletes the segments below it. */
  deleteBefore(snapshot: SnapshotId, now: Now): void {
    const refused = this.#log.raiseLogStartOffset(snapshot.endOffset);
    if (refused !== undefined) throw this.#diskFaultOf(refused);
    this.startsAfter(snapshot);
    const deleted = this.#log.applyRetention(now);
    if (typeof deleted !== 'number') throw this.#diskFaultOf(deleted);
  }

  /**
   * Appends whole batches of the leader and flushes them. Returns false if there are bytes but no whole
   * batch, or if a batch is invalid or out of order; the valid ones before it are kept.
   */
  appendFetched(bytes: Uint8Array, now: Now): boolean {
    let position = 0;
    let isValid = true;
    while (position < bytes.length) {
      const size = batchSizeAt(bytes, position);
      if (size < 0 || position + size > bytes.length) break; // The rest comes with the next response.
      const follows = baseOffset(bytes, position) === this.#log.logEndOffset;
      isValid = follows && isIntact(bytes, position, size, this.#ports.digest);
      if (!isValid) break;

      const refused = this.#log.appendAsFollower(bytes.subarray(position, position + size), now);
      if (refused !== undefined) throw this.#diskFaultOf(refused);
      position += size;
    }

    // The next Fetch names the log end offset, and the leader counts all records below it as durable.
    if (position > 0) this.flush(); // QUO-095
    return isValid && (position > 0 || bytes.length === 0);
  }

  /** Builds one batch, appends it as leader without a flush, and returns its offsets and size. */
  #append(
    records: readonly RecordDraft[],
    control: boolean,
    epoch: QuorumEpoch,
    now: Now,
  ): Omit<LoggedBatch, 'records' | 'control'> {
    assert(records.length > 0, 'a batch holds a record');
    const batch = buildBatch({ records, control, partitionLeaderEpoch: epoch }, this.#ports);
    assert(batch.length <= MAX_METADATA_BATCH_BYTES, 'a metadata batch has a bounded size');

    const expected = this.#log.logEndOffset;
    const info = this.#log.appendAsLeader(batch, { leaderEpoch: toLeaderEpoch(epoch), now, origin: 'raft' });
    if (isLogError(info)) throw this.#diskFaultOf(info);
    assert(info.firstOffset === expected, 'offsets of the metadata log are dense');
    const nextOffset = expected + records.length;
    return { baseOffset: expected, nextOffset, epoch, timestampMs: now.wallMs, sizeBytes: batch.length };
  }

  updateHighWatermark(highWatermark: Offset): void {
    this.#log.updateHighWatermark(highWatermark);
  }

  /** Makes all appended records durable. */
  flush(): void {
    const refused = this.#log.flush(); // GUA-086
    if (refused !== undefined) throw this.#diskFaultOf(refused);
  }

  #diskFaultOf(error: LogError): Error {
    return new DiskFault('EIO', CLUSTER_METADATA_TOPIC, error.reason);
  }

  /** The underlying log, for example to close or dump it. */
  get log(): PartitionLog {
    return this.#log;
  }

  /** @internal Begins an epoch in the leader epoch cache. */
  beginEpoch(epoch: QuorumEpoch): void {
    const refused = this.#log.assignEpochStartOffset(toLeaderEpoch(epoch));
    if (refused !== undefined) throw this.#diskFaultOf(refused);
  }
}
