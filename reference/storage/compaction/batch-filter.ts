/**
 * Cleans one batch: removes it, keeps it unchanged, rewrites it with fewer records, or keeps only its header.
 *
 * Shape   a `BatchFilter` is created for one cleaning and gets the batches in the order of the log. It
 *         returns the bytes to write (a view of its input if nothing changed), or `undefined` if the batch is
 *         removed.
 * Units   offsets count records; times are wall milliseconds.
 * Errors  `CannotClean` for corrupt bytes: it ends the cleaning, and the log is marked as uncleanable.
 * Source  kafka@1eb7644:clients/src/main/java/org/apache/kafka/common/record/MemoryRecords.java#filterTo,
 *         core/src/main/scala/kafka/log/LogCleaner.scala#cleanInto, #shouldRetainRecord; KIP-534
 */
import type { Int64 } from '../../core/protocol/int64.ts';
import { isIntact } from '../../core/records/batch-cursor.ts';
import * as header from '../../core/records/batch-header.ts';
import type { BatchPorts } from '../../core/records/build-batch.ts';
import { controlTypeOf } from '../../core/records/control-records.ts';
import { openRecords } from '../../core/records/read-batch.ts';
import { RecordCursor } from '../../core/records/record-cursor.ts';
import type { BatchAt } from './batch-at.ts';
import { CannotClean } from './cannot-clean.ts';
import type { CleanedTransactions, MarkerKind } from './cleaned-transactions.ts';
import { filterLegacy, type LegacyRules } from './legacy-filter.ts';
import type { OffsetMap } from './offset-map.ts';
import { emptiedBatch, type KeptRecords, rewrittenBatch } from './rewrite-batch.ts';

/** The last batch of a producer that is still in the producer state. */
export interface LastOfProducer {
  /** The last offset of its data, or `undefined` when it has only written markers here. */
  readonly lastDataOffset: number | undefined;
  readonly producerEpoch: number;
}

/** The parameters of one cleaning. */
export interface CleaningRules {
  readonly map: OffsetMap;
  /** The offset map covers the offsets below this one. */
  readonly mapEnd: number;
  /** The first offset that the cleaning does not clean. */
  readonly upperEnd: number;
  readonly nowMs: number;
  readonly deleteRetentionMs: number;
  readonly lastOf: ReadonlyMap<Int64, LastOfProducer>;
  /** Messages of formats 0 and 1 become batches of format 2. */
  readonly convertsOldFormats: boolean;
  readonly transactions: CleanedTransactions;
}

/**
 * The rule of compaction: whether a record that the offset map covers is retained. `lastOffsetOfKey` is −1
 * for a key that is not in the map.
 */
function isRetained(
  offset: number,
  hasKey: boolean,
  isExpiredTombstone: boolean,
  lastOffsetOfKey: number,
): boolean {
  if (!hasKey) return false; // CMP-021
  if (offset < lastOffsetOfKey) return false; // CMP-001
  return !isExpiredTombstone; // CMP-004, CMP-005
}

const cursor = new RecordCursor();

export class BatchFilter {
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
    const { bytes, at, sizeBytes } = batch;
    if (header.magic(bytes, at) < 2) return filterLegacy(batch, this.#ports, this.#legacyRules);
    if (!isIntact(bytes, at, sizeBytes, this.#ports.digest)) {
      // CMP-038
      throw new CannotClean(`the batch at offset ${header.baseOffset(bytes, at)} has a wrong checksum`);
    }

    const isMarker = header.isControlBatch(bytes, at);
    const isVoid = this.#isVoid(batch, isMarker);
    const isDropped = isMarker ? isVoid && this.#isPastHorizon(bytes, at) : isVoid; // CMP-032
    const kept = isDropped ? NOTHING : this.#chooseRecords(batch, isMarker);
    if (kept.count > 0) return this.#rewritten(batch, kept, isMarker && isVoid);
    // CMP-007, CMP-008
    return this.#mustKeepHeader(bytes, at, isMarker) ? emptiedBatch(batch, this.#ports.digest) : undefined;
  }

  /**
   * Updates the transaction state. True for data of an aborted transaction, and for a marker whose data is
   * gone.
   */
  #isVoid({ bytes, at, sizeBytes }: BatchAt, isMarker: boolean): boolean {
    const { transactions } = this.#rules;
    const id = header.exactProducerId(bytes, at);
    const last = header.lastOffset(bytes, at);
    if (!isMarker) return transactions.onData(id, last, header.isTransactional(bytes, at));
    return transactions.onMarker(id, last, markerKind({ bytes, at, sizeBytes }, this.#ports));
  }

  /** Whether the batch has a delete horizon, and the cleaning began at or after it. */
  #isPastHorizon(bytes: Uint8Array, at: number): boolean {
    // CMP-004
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

  /** Applies the rule of compaction to the current record of a cursor. */
  #keeps(record: RecordCursor, offset: number, keepsTombstones: boolean): boolean {
    const { map, mapEnd } = this.#rules;
    if (offset >= mapEnd) return true; // CMP-013: the offset map does not cover it.
    if (this.#isKnownAsReplaced(offset)) return false;

    const hasKey = record.keyLength >= 0;
    const isExpiredTombstone = record.valueLength < 0 && !keepsTombstones;
    const lastOffsetOfKey = hasKey ? map.get(record.bytes, record.keyStart, record.keyLength) : -1;
    return isRetained(offset, hasKey, isExpiredTombstone, lastOffsetOfKey);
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
    // It preserves the last offset of the cleaning.
    if (header.nextOffset(bytes, at) === this.#rules.upperEnd) return true; // CMP-009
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
  #keepsOld({ offset, key, value }: OldRecord): boolean {
    const { map, mapEnd } = this.#rules;
    if (offset >= mapEnd) return true;
    if (key === null || offset < map.get(key, 0, key.length)) return false;
    return value !== null || this.keepsLegacyTombstones; // CMP-026
  }

  // FAST PATH: a port can omit the method below. It saves a lookup that would give the same result.

  /** Whether the first pass has noted that a later record has the same key. */
  #isKnownAsReplaced(offset: number): boolean {
    return this.#rules.map.replaced.has(offset);
  }
}

interface OldRecord {
  readonly offset: number;
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
}

const NOTHING: KeptRecords = { count: 0, indexes: new Int32Array(0), hasTombstone: false, cursor };

/** The type of the marker in a control batch. It throws `CannotClean` if the record is corrupt. */
export function markerKind({ bytes, at, sizeBytes }: BatchAt, { compression }: BatchPorts): MarkerKind {
  openRecords(cursor, bytes, at, sizeBytes, compression);
  if (!cursor.next()) {
    if (cursor.damage !== undefined) throw new CannotClean(cursor.damage);
    return 'emptied';
  }
  const type = controlTypeOf(cursor.key());
  if (type === 'COMMIT') return 'commit';
  return type === 'ABORT' ? 'abort' : 'other';
}
