/**
 * The first pass of a cleaning: reads the dirty part, and stores the last offset of each key in the offset
 * map.
 *
 * Shape   a generator that yields the cost of each slice, and returns the end offset of the range that the
 *         map covers.
 * Units   offsets count records; a cost is bytes.
 * Errors  `CannotClean` for corrupt bytes; `DiskFault` from the disk.
 * Source  kafka@1eb7644:core/src/main/scala/kafka/log/LogCleaner.scala#buildOffsetMap,
 *         #buildOffsetMapForSegment
 */
import { isIntact } from '../../core/records/batch-cursor.ts';
import * as header from '../../core/records/batch-header.ts';
import { openRecords } from '../../core/records/read-batch.ts';
import { RecordCursor } from '../../core/records/record-cursor.ts';
import type { BatchAt } from './batch-at.ts';
import { markerKind } from './batch-filter.ts';
import { CannotClean } from './cannot-clean.ts';
import { CleanedTransactions } from './cleaned-transactions.ts';
import { abortedIn, type CleaningTools, costOf, SLICE_COST } from './cleaning-tools.ts';
import { legacyBatch } from './legacy-filter.ts';
import { segmentBatches } from './segment-batches.ts';

const cursor = new RecordCursor();

/**
 * Fills the offset map from the dirty part of the log until the map is full. It yields the cost of each
 * slice, and returns the end offset of the range that the map covers. It throws `CannotClean` for corrupt
 * data.
 * @requirement CMP-006
 */
export function* readDirtyPart(tools: CleaningTools): Generator<number, number, unknown> {
  const { log, range, buffer } = tools;
  const { firstDirtyOffset, upperEnd } = range;
  const reader = new DirtyReader(tools);
  reader.transactions.expect(abortedIn(log, firstDirtyOffset, upperEnd));

  let cost = 0;
  for (const [at, segment] of log.segments.entries()) {
    const next = log.segments[at + 1]?.baseOffset ?? upperEnd;
    if (next <= firstDirtyOffset) continue;
    if (segment.baseOffset >= upperEnd) break; // CMP-003

    const from = segment.find(firstDirtyOffset)?.position ?? segment.sizeBytes;
    for (const batch of segmentBatches(segment, from, buffer)) {
      if (!reader.note(batch)) return reader.end; // CMP-013
      cost += costOf(batch);
      if (cost < SLICE_COST) continue;
      yield cost;
      cost = 0;
    }
    reader.end = Math.max(reader.end, next); // A gap at the end of a segment contains no keys.
  }

  if (cost > 0) yield cost;
  return reader.end;
}

class DirtyReader {
  readonly transactions = new CleanedTransactions();
  /** The offset map covers the offsets below this one. */
  end: number;
  readonly #tools: CleaningTools;

  constructor(tools: CleaningTools) {
    this.#tools = tools;
    this.end = tools.range.firstDirtyOffset;
  }

  /**
   * Validates a batch, and puts its keys into the offset map, unless it is a marker or aborted. Returns false
   * if the map became full before the end of the batch. It advances `end`, and throws `CannotClean` for a
   * corrupt batch.
   * @requirement CMP-006
   */
  note(batch: BatchAt): boolean {
    const { bytes, at, sizeBytes } = batch;
    if (header.magic(bytes, at) < 2) return this.#noteLegacy(batch);
    if (!isIntact(bytes, at, sizeBytes, this.#tools.ports.digest)) {
      // CMP-038
      throw new CannotClean(`the batch at offset ${header.baseOffset(bytes, at)} has a wrong checksum`);
    }
    const last = header.lastOffset(bytes, at);
    if (!this.#isSkipped(batch, last) && !this.#noteRecords(batch)) return false;
    this.end = Math.max(this.end, last + 1);
    return true;
  }

  /**
   * Updates the transaction state, and returns whether the batch is a marker or aborted. Such batches do not
   * enter the offset map (CMP-006).
   */
  #isSkipped(batch: BatchAt, last: number): boolean {
    const { bytes, at } = batch;
    const id = header.exactProducerId(bytes, at);
    if (!header.isControlBatch(bytes, at)) {
      return this.transactions.onData(id, last, header.isTransactional(bytes, at));
    }
    this.transactions.onMarker(id, last, markerKind(batch, this.#tools.ports));
    return true;
  }

  /**
   * Puts the keys of a batch of format 2 into the offset map. Returns false if one did not fit. It throws
   * `CannotClean` for a corrupt record.
   */
  #noteRecords({ bytes, at, sizeBytes }: BatchAt): boolean {
    openRecords(cursor, bytes, at, sizeBytes, this.#tools.ports.compression);
    const base = header.baseOffset(bytes, at);
    while (cursor.next()) {
      const { bytes: records, keyStart, keyLength } = cursor;
      if (!this.#put(records, keyStart, keyLength, base + cursor.offsetDelta)) return false;
    }
    if (cursor.damage !== undefined) throw new CannotClean(`the batch at offset ${base}: ${cursor.damage}`);
    return true;
  }

  /**
   * Puts a key into the offset map and advances `end`, unless it is null or below the dirty part. Returns
   * false if the map is full.
   */
  #put(bytes: Uint8Array, start: number, length: number, offset: number): boolean {
    const { map, range } = this.#tools;
    if (offset < range.firstDirtyOffset || length < 0) return true;
    if (map.isFull) return false; // CMP-013
    map.put(bytes, start, length, offset);
    this.end = Math.max(this.end, offset + 1);
    return true;
  }

  /**
   * Puts the keys of a message of format 0 or 1 into the offset map. Returns false if one did not fit. It
   * throws `CannotClean` for a corrupt message.
   */
  #noteLegacy(batch: BatchAt): boolean {
    for (const { key, offset } of legacyBatch(batch, this.#tools.ports).records) {
      if (!this.#put(key ?? NO_KEY, 0, key?.length ?? -1, offset)) return false;
    }
    this.end = Math.max(this.end, header.baseOffset(batch.bytes, batch.at) + 1);
    return true;
  }
}

const NO_KEY = new Uint8Array(0);
