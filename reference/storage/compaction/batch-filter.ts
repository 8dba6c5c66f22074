/**
 * Which records survive a cleaning. `clean-log.ts` builds the offset map, and passes each batch through here.
 *
 *     a record     is removed if the map has a later offset for its key, if its transaction was aborted,
 *                  or if it has no key
 *     a tombstone  (a null value) replaces earlier records like any other, and is itself removed later
 *     a marker     (the control batch that commits or aborts a transaction) is removed like a tombstone,
 *                  once no record of its transaction is left
 *     a batch      that loses all records is removed, unless its header is still needed
 *
 * A consumer that has read the old value of a key must also see its tombstone. So the first cleaning that
 * keeps a tombstone writes a *delete horizon* into its batch: the current time plus delete.retention.ms. The
 * first cleaning after that time removes the tombstone (KIP-534). The horizon does not start a cleaning, so
 * a log without new records keeps its tombstones.
 *
 * Errors  `CannotClean` for corrupt bytes: it ends the cleaning, and the log is marked as uncleanable.
 * Source  kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/record/internal/MemoryRecords.java#filterTo,
 *         storage/src/main/java/org/apache/kafka/storage/internals/log/Cleaner.java#cleanInto,
 *         #shouldRetainRecord
 */
import type { Int64 } from '../../core/protocol/int64.ts';
import * as header from '../../core/records/batch-header.ts';
import type { BatchPorts } from '../../core/records/build-batch.ts';
import { openRecords, type StoredRecord } from '../../core/records/read-batch.ts';
import { RecordCursor } from '../../core/records/record-cursor.ts';
import type { PartitionLog } from '../log/partition-log.ts';
import { CannotClean } from './cannot-clean.ts';
import { CleanedTransactions } from './cleaned-transactions.ts';
import { filterLegacy, type LegacyRules } from './legacy-filter.ts';
import type { OffsetMap } from './offset-map.ts';
import { emptiedBatch, type KeptRecords, rewrittenBatch } from './rewrite-batch.ts';
import { type BatchAt, checkBatch, markerKind } from './segment-batches.ts';

/** The last batch of a producer that is still in the producer state. */
export interface LastOfProducer {
  /** The last offset of its data, or `undefined` when it has only written markers here. */
  readonly lastDataOffset: number | undefined;
  readonly producerEpoch: number;
}

/** The last batch of each remembered producer, which proves its sequence and epoch. */
export function lastOfProducers(log: PartitionLog): Map<Int64, LastOfProducer> {
  return new Map(
    log.producers
      .entries()
      .map(({ producerId, producerEpoch, batches }) => [
        producerId,
        { lastDataOffset: batches.at(-1)?.lastOffset, producerEpoch },
      ]),
  );
}

/** The parameters of one cleaning. */
export interface CleaningRules {
  readonly map: OffsetMap;
  /** The offset map covers the offsets below this one. */
  readonly mapEnd: number;
  /** The end of the cleanable range. `mapEnd` is lower only if the map has filled up. */
  readonly upperEnd: number;
  readonly nowMs: number;
  readonly deleteRetentionMs: number;
  readonly lastOf: ReadonlyMap<Int64, LastOfProducer>;
  /** Messages of formats 0 and 1 become batches of format 2. */
  readonly convertsOldFormats: boolean;
}

const cursor = new RecordCursor();

export class BatchFilter {
  readonly transactions = new CleanedTransactions();
  /** Segments of the old formats keep their tombstones until they were clean for delete.retention.ms. */
  keepsLegacyTombstones = true;
  readonly #rules: CleaningRules;
  readonly #ports: BatchPorts;
  readonly #legacyRules: LegacyRules;
  /** The indexes of the retained records of the current batch. */
  #kept = new Int32Array(256);

  constructor(rules: CleaningRules, ports: BatchPorts) {
    this.#rules = rules;
    this.#ports = ports;
    this.#legacyRules = {
      convertsOldFormats: rules.convertsOldFormats,
      deleteHorizonMs: rules.nowMs + rules.deleteRetentionMs,
      keeps: (record) => this.#keepsOld(record),
    };
  }

  /**
   * Cleans one batch, and returns the bytes to write to the new segment, or `undefined` if the batch is
   * removed. It tracks transactions, so batches must come in the order of the log. It throws `CannotClean`
   * for a corrupt batch.
   * @requirement CMP-016
   */
  filter(batch: BatchAt): Uint8Array | undefined {
    const { bytes, at } = batch;
    if (header.magic(bytes, at) < 2) return filterLegacy(batch, this.#ports, this.#legacyRules);
    checkBatch(batch, this.#ports);

    const isMarker = header.isControlBatch(bytes, at);
    const isVoid = this.#isVoid(batch, isMarker);
    const isDropped = isMarker ? isVoid && this.#isPastHorizon(bytes, at) : isVoid; // CMP-032
    const kept = isDropped ? NOTHING : this.#chooseRecords(batch, isMarker);
    if (kept.count > 0) return this.#rewritten(batch, kept, isMarker && isVoid);
    // CMP-007, CMP-008
    return this.#mustKeepHeader(bytes, at, isMarker) ? emptiedBatch(batch, this.#ports.digest) : undefined;
  }

  /** The rule of compaction: whether the current record of the cursor survives. */
  #keeps(record: RecordCursor, offset: number, keepsTombstones: boolean): boolean {
    const { map, mapEnd } = this.#rules;
    if (offset >= mapEnd) return true; // CMP-013: the offset map does not cover it.
    // FAST PATH: `map.put` has noted the offsets that it overwrote, which saves the lookup below.
    if (map.replaced.has(offset)) return false;

    if (record.keyLength < 0) return false; // CMP-021: it would otherwise stay forever.
    // The map returns −1 for a key that does not occur in the dirty part.
    const lastOffsetOfKey = map.get(record.bytes, record.keyStart, record.keyLength);
    if (offset < lastOffsetOfKey) return false; // CMP-001
    const isExpiredTombstone = record.valueLength < 0 && !keepsTombstones;
    return !isExpiredTombstone; // CMP-004, CMP-005
  }

  /**
   * Updates the transaction state. True for data of an aborted transaction, and for a marker whose data is
   * gone. A marker must outlive its data, or a consumer could not tell whether that was committed.
   */
  #isVoid({ bytes, at, sizeBytes }: BatchAt, isMarker: boolean): boolean {
    const { transactions } = this;
    const id = header.exactProducerId(bytes, at);
    const last = header.lastOffset(bytes, at);
    if (!isMarker) return transactions.isAborted(id, last, header.isTransactional(bytes, at));
    return transactions.endsWithoutData(id, last, markerKind({ bytes, at, sizeBytes }, this.#ports));
  }

  /** Whether the batch has a delete horizon, and the cleaning began at or after it. */
  #isPastHorizon(bytes: Uint8Array, at: number): boolean {
    // CMP-004: the horizon is stored in place of the base timestamp.
    return header.hasDeleteHorizon(bytes, at) && header.baseTimestamp(bytes, at) <= this.#rules.nowMs;
  }

  /**
   * Returns the indexes of the retained records, valid until the next batch. It throws `CannotClean` for a
   * corrupt record.
   */
  #chooseRecords({ bytes, at, sizeBytes }: BatchAt, isMarker: boolean): KeptRecords {
    openRecords(cursor, bytes, at, sizeBytes, this.#ports.compression);
    // Limits the allocation: a corrupt count is detected only during the iteration.
    const most = Math.min(cursor.count, cursor.bytes.length);
    if (this.#kept.length < most) this.#kept = new Int32Array(most * 2);

    const base = header.baseOffset(bytes, at);
    const keepsTombstones = !this.#isPastHorizon(bytes, at);
    let count = 0;
    let hasTombstone = false;
    while (cursor.next()) {
      if (!isMarker && !this.#keeps(cursor, base + cursor.offsetDelta, keepsTombstones)) continue;
      this.#kept[count++] = cursor.index;
      if (cursor.valueLength < 0) hasTombstone = true; // CMP-033
    }

    if (cursor.damage !== undefined) throw new CannotClean(`the batch at offset ${base}: ${cursor.damage}`);
    return { count, indexes: this.#kept, hasTombstone, cursor };
  }

  /**
   * Returns the batch with only the kept records. It sets a delete horizon if a tombstone or a marker without
   * data still needs one. A batch that needs no change is returned as a view.
   */
  #rewritten(batch: BatchAt, kept: KeptRecords, isVoidMarker: boolean): Uint8Array {
    const { bytes, at, sizeBytes } = batch;
    // CMP-005
    const needsHorizon = (kept.hasTombstone || isVoidMarker) && !header.hasDeleteHorizon(bytes, at);
    if (kept.count === header.recordsCount(bytes, at) && !needsHorizon)
      return bytes.subarray(at, at + sizeBytes);
    const { nowMs, deleteRetentionMs } = this.#rules;
    return rewrittenBatch(batch, kept, needsHorizon ? nowMs + deleteRetentionMs : undefined, this.#ports);
  }

  /**
   * Whether a batch without retained records must stay as an empty batch: it is the last of the cleaned
   * range, or the last of a producer that the log still knows.
   */
  #mustKeepHeader(bytes: Uint8Array, at: number, isMarker: boolean): boolean {
    // This may be the last batch of the log, and a consumer needs it in order to reach the log end offset.
    if (header.nextOffset(bytes, at) === this.#rules.upperEnd) return true; // CMP-009
    // A replica that rebuilds its producer state from the log needs the producer's last sequence and epoch.
    const last = this.#rules.lastOf.get(header.exactProducerId(bytes, at));
    if (last === undefined) return false;
    return last.lastDataOffset === undefined
      ? isMarker && header.producerEpoch(bytes, at) === last.producerEpoch
      : header.lastOffset(bytes, at) === last.lastDataOffset; // CMP-007
  }

  /**
   * Whether compaction retains a record of format 0 or 1. These formats need no empty batch at the end of a
   * cleaning.
   * @requirement CMP-030
   */
  #keepsOld({ offset, key, value }: StoredRecord): boolean {
    const { map, mapEnd } = this.#rules;
    if (offset >= mapEnd) return true;
    if (key === null || offset < map.get(key, 0, key.length)) return false;
    return value !== null || this.keepsLegacyTombstones; // CMP-026
  }
}

const NOTHING: KeptRecords = { count: 0, indexes: new Int32Array(0), hasTombstone: false, cursor };
