/**
 * How the batch of an offset is found without reading the log from its start.
 *
 * Batches differ in size, so an offset does not say where its batch is. Each segment therefore has an *offset
 * index*, which maps the last offset of a batch to its position in the file. The index is sparse: it gets an
 * entry only every index.interval.bytes (part 1), so it is small enough to stay in memory.
 *
 *     .index                                    9 → 519
 *                                               ↓
 *     .log      … earlier batches …             [… 9] [10–13] …
 *     position  0                               519   672
 *
 * A lookup of offset 12 has three steps (part 2). A binary search among the base offsets finds the segment. A
 * binary search in its index finds the last entry at or below 12, which is 9 → 519. A scan of the batch
 * headers from there skips the batch that ends with 9, and finds 10–13 at position 672.
 *
 * The *time index* gets its entries at the same moments. Each maps the greatest timestamp so far to its
 * offset. `timestamp-lookup.ts` turns a time into an offset with it, and then continues as above.
 *
 * The invariant: the indexes are only hints, and the log file is the truth. A missing or wrong entry may cost
 * time, but never changes a result, and both indexes can be rebuilt (3). The rules are in
 * `spec/text/13-index.md`.
 *
 * Source  kafka@4.3.1:storage/src/main/java/org/apache/kafka/storage/internals/log/LogSegment.java#append,
 *         #translateOffset
 */
import { type Offset, offset } from '../../core/base/ids.ts';
import type { DiskFile } from '../../core/ports/disk.ts';
import { LARGEST_RELATIVE_OFFSET, type OffsetIndex } from '../index/offset-index.ts';
import type { TimeIndex } from '../index/time-index.ts';
import { batchScanner } from './batch-scanner.ts';

/** The batch that holds an offset. */
export interface BatchPosition {
  readonly position: number;
  readonly sizeBytes: number;
  readonly baseOffset: number;
}

interface Offsets {
  readonly baseOffset: number;
  readonly lastOffset: number;
}

type Parts = Pick<
  IndexedSegment,
  'baseOffset' | 'file' | 'sizeBytes' | 'offsetIndex' | 'timeIndex' | 'indexIntervalBytes'
>;

/**
 * The log file of a segment with its two indexes. `LogSegment` adds the creation and removal of the files.
 */
export class IndexedSegment {
  readonly baseOffset: Offset;
  readonly file: DiskFile;
  /** Where the batches end in the file. */
  sizeBytes: number;
  readonly offsetIndex: OffsetIndex;
  readonly timeIndex: TimeIndex;
  /** The number of bytes between two index entries. */
  indexIntervalBytes: number;
  #bytesSinceLastEntry = 0;
  /** `undefined` while only the time index has it. */
  #maxTimestampMs: number | undefined;
  #offsetOfMaxTimestamp: Offset;
  #indexesChecked: boolean;

  /** The indexes of a segment that is not `fresh` are read and checked at their first use. */
  constructor(parts: Parts, fresh: boolean) {
    this.baseOffset = parts.baseOffset;
    this.file = parts.file;
    this.sizeBytes = parts.sizeBytes;
    this.offsetIndex = parts.offsetIndex;
    this.timeIndex = parts.timeIndex;
    this.indexIntervalBytes = parts.indexIntervalBytes;
    this.#offsetOfMaxTimestamp = parts.baseOffset;
    this.#maxTimestampMs = fresh ? -1 : undefined;
    this.#indexesChecked = fresh;
  }

  // ── 1. An entry is added ──

  /**
   * Updates the greatest timestamp for a batch that is in the file, and adds index entries if the index
   * interval has passed. Recovery calls it for each batch, too.
   */
  noteBatch(position: number, sizeBytes: number, last: Offset, maxTimestampMs: number): void {
    if (maxTimestampMs > this.maxTimestampMs) {
      this.#maxTimestampMs = maxTimestampMs;
      this.#offsetOfMaxTimestamp = last;
    }
    // The entries are added before the batch is counted, and name the position at which the batch begins.
    if (this.#bytesSinceLastEntry > this.indexIntervalBytes) {
      this.offsetIndex.append(last, position); // IDX-001, IDX-002, IDX-007
      this.timeIndex.maybeAppend(this.maxTimestampMs, this.#offsetOfMaxTimestamp); // IDX-003
      this.#bytesSinceLastEntry = 0;
    }
    this.#bytesSinceLastEntry += sizeBytes;
  }

  get indexesAreFull(): boolean {
    return this.offsetIndex.isFull || this.timeIndex.isFull;
  }

  /**
   * Greatest timestamp of any batch; −1 for an empty segment. A closed segment's last time index entry holds
   * it.
   */
  get maxTimestampMs(): number {
    if (this.#maxTimestampMs === undefined) this.checkIndexes(); // A rebuild sets it.
    if (this.#maxTimestampMs === undefined) {
      const { timestampMs, offset: upTo } = this.timeIndex.last;
      this.#maxTimestampMs = timestampMs;
      this.#offsetOfMaxTimestamp = upTo;
    }
    return this.#maxTimestampMs;
  }

  /** Last offset of the first batch that carries the greatest timestamp. */
  get offsetOfMaxTimestamp(): Offset {
    return this.maxTimestampMs < 0 ? this.baseOffset : this.#offsetOfMaxTimestamp;
  }

  // ── 2. An offset is looked up ──

  /**
   * Finds the first batch whose last offset is at least the target; `undefined` if the readable batches end
   * before. The caller has chosen the segment with `floorSegment`, at the end of this file.
   */
  find(target: Offset): BatchPosition | undefined {
    this.checkIndexes();
    const start = this.offsetIndex.lookupPosition(target); // The last entry at or below the target, or 0.
    const found = this.#scanFor(target, start);
    // IDX-005: a wrong index entry must not hide records. A scan from 0 depends on no entry.
    return found === 'bad-start' ? (this.#scanFor(target, 0) as BatchPosition | undefined) : found;
  }

  /**
   * Reads batch headers from the position `start` on, until a batch ends at or after the target. Returns
   * `'bad-start'` if the bytes show that `start` comes from a wrong index entry.
   */
  #scanFor(target: Offset, start: number): BatchPosition | 'bad-start' | undefined {
    batchScanner.open(this.file, start, this.sizeBytes);
    let isFirst = true;
    while (batchScanner.next()) {
      const { position, sizeBytes, baseOffset, lastOffset } = batchScanner;
      const isUnexpected = baseOffset > target || baseOffset < this.baseOffset;
      if (isFirst && start > 0 && isUnexpected) return 'bad-start';
      // FET-016: the batch that holds the offset, wherever in it the offset lies. The reader skips the
      // earlier records. If compaction has removed the offset, it is the next batch.
      if (lastOffset >= target) return { position, sizeBytes, baseOffset };
      isFirst = false;
    }
    return start > 0 && (isFirst || batchScanner.corrupt) ? 'bad-start' : undefined;
  }

  // ── 3. The indexes are rebuilt ──

  /**
   * Loads the indexes at their first use, and rebuilds them from the log file if they are invalid. OURS:
   * Apache Kafka trusts them; here an invalid index must not change the result (IDX-005).
   */
  checkIndexes(): void {
    if (this.#indexesChecked) return;
    this.#indexesChecked = true;
    const endOfPossible = offset(this.baseOffset + LARGEST_RELATIVE_OFFSET + 1);
    const isSane = this.offsetIndex.isSane(this.sizeBytes) && this.timeIndex.isSane(endOfPossible);
    if (!isSane || (this.timeIndex.count === 0 && this.sizeBytes > 0)) this.rebuildIndexes(); // RCV-033
  }

  /**
   * Rebuilds the indexes from the batch headers, without checking CRCs. It stops at an invalid header: below
   * the recovery point this is the first code that reads it.
   * @requirement IDX-004
   */
  rebuildIndexes(): void {
    this.forget();
    let next: number = this.baseOffset;
    batchScanner.open(this.file, 0, this.sizeBytes);
    while (batchScanner.next() && this.canFollow(next, batchScanner)) {
      const { position, sizeBytes, lastOffset, maxTimestampMs } = batchScanner;
      this.noteBatch(position, sizeBytes, offset(lastOffset), maxTimestampMs);
      next = lastOffset + 1;
    }
  }

  /** Whether a batch with these offsets may follow the offsets below `next` in this segment. */
  canFollow(next: number, { baseOffset, lastOffset }: Offsets): boolean {
    const isInOrder = baseOffset >= next && lastOffset >= baseOffset;
    return isInOrder && lastOffset - this.baseOffset <= LARGEST_RELATIVE_OFFSET;
  }

  /** Clears both indexes and the greatest timestamp. */
  forget(): void {
    this.offsetIndex.reset();
    this.timeIndex.reset();
    this.#indexesChecked = true;
    this.#maxTimestampMs = -1;
    this.#offsetOfMaxTimestamp = this.baseOffset;
    this.#bytesSinceLastEntry = 0;
  }

  /**
   * After loading: scans the batches after the last index entry, so that appends can resume. Returns where
   * the records end and where the last whole batch ends. It rebuilds indexes that do not match the batches.
   */
  resume(): { readonly endOffset: Offset; readonly endPosition: number } {
    this.checkIndexes();
    const scanned = this.#scanTail();
    if (scanned !== undefined && this.#indexesEndBefore(scanned.endOffset)) return scanned;
    this.rebuildIndexes(); // The last entry pointed at no batch, or not at the one it names.
    return this.#scanTail() ?? { endOffset: this.baseOffset, endPosition: 0 };
  }

  /**
   * Whether all entries of both indexes are below `endOffset`. An index entry beyond the last record would
   * conflict with the next append.
   */
  #indexesEndBefore(endOffset: Offset): boolean {
    const { offsetIndex, timeIndex } = this;
    const offsets = offsetIndex.count === 0 || offsetIndex.entry(offsetIndex.count - 1).offset < endOffset;
    return offsets && (timeIndex.count === 0 || timeIndex.last.offset < endOffset);
  }

  /**
   * Scans the batches from the last index entry on, and returns where they end, or `undefined` if no batch is
   * there. It updates the greatest timestamp and the bytes since that entry.
   */
  #scanTail(): { endOffset: Offset; endPosition: number } | undefined {
    const { count } = this.offsetIndex;
    const start = count === 0 ? 0 : this.offsetIndex.entry(count - 1).position;
    let end: number = this.baseOffset;
    let upTo: number | undefined;
    this.#bytesSinceLastEntry = 0;

    batchScanner.open(this.file, start, this.sizeBytes);
    while (batchScanner.next() && this.canFollow(end, batchScanner)) {
      end = batchScanner.lastOffset + 1;
      upTo = batchScanner.position + batchScanner.sizeBytes;
      this.#bytesSinceLastEntry += batchScanner.sizeBytes;
      if (batchScanner.maxTimestampMs > this.maxTimestampMs) {
        this.#maxTimestampMs = batchScanner.maxTimestampMs;
        this.#offsetOfMaxTimestamp = offset(batchScanner.lastOffset);
      }
    }

    if (upTo === undefined) return undefined;
    return { endOffset: offset(end), endPosition: upTo };
  }
}

/** Returns the position of the segment that has the offset: the last one that begins at or before it. */
export function floorSegment(segments: readonly IndexedSegment[], from: Offset): number {
  let low = 0;
  let high = segments.length - 1;
  while (low < high) {
    const middle = (low + high + 1) >> 1;
    if (segments[middle]!.baseOffset <= from) low = middle;
    else high = middle - 1;
  }
  return low;
}
