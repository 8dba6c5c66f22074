/**
 * The offset index of a segment: a sorted list of entries from an offset to a position in the log file.
 * `log/indexed-segment.ts` says when an entry is added, and how a lookup goes on from it.
 *
 *     entry    offset − base offset (4 bytes) | position (4 bytes)
 *
 * The offset is the last one of the batch that begins at the position. Entries have one size and ascend, so a
 * binary search finds one. They live in two flat arrays, which are read from the file at their first use, and
 * written when the segment rolls, is flushed or is closed.
 *
 * Errors  an append out of order is a broken invariant. A file with invalid entries fails `isSane()` and is
 *         rebuilt.
 * Source  kafka@4.3.1:storage/src/main/java/org/apache/kafka/storage/internals/log/OffsetIndex.java
 */
import { assert } from '../../core/base/assert.ts';
import { type Offset, offset } from '../../core/base/ids.ts';
import type { Disk } from '../../core/ports/disk.ts';
import { grown, IndexFile } from './index-file.ts';

const ENTRY_BYTES = 8;
/** The largest offset relative to the base offset: an entry stores it in four bytes. */
export const LARGEST_RELATIVE_OFFSET = 0x7fffffff;
/** The largest size of a segment: positions have four bytes too. */
export const LARGEST_SEGMENT_BYTES = 0x7fffffff;

export interface OffsetPosition {
  readonly offset: Offset;
  readonly position: number;
}

/**
 * The binary search: returns the number of the last of `count` ascending keys that is at most `target`, or
 * −1. An entry above the target would begin the scan after the wanted batch.
 */
export function lastAtOrBelow(keys: Int32Array | Float64Array, count: number, target: number): number {
  let low = -1;
  let high = count - 1;
  while (low < high) {
    const middle = (low + high + 1) >> 1;
    if (keys[middle]! <= target) low = middle;
    else high = middle - 1;
  }
  return low;
}

/**
 * The sparse index of a segment from offsets to file positions. Both strictly increase.
 * @requirement IDX-001 IDX-002 IDX-006 LOG-007
 */
export class OffsetIndex {
  readonly baseOffset: Offset;
  readonly file: IndexFile;
  readonly #maxEntries: number;
  #offsets = new Int32Array(0);
  #positions = new Int32Array(0);
  #count = 0;
  #loaded: boolean;

  /** `fresh` starts empty; otherwise the file is read at first use. */
  constructor(disk: Disk, path: string, baseOffset: Offset, maxBytes: number, fresh: boolean) {
    this.baseOffset = baseOffset;
    this.file = new IndexFile(disk, path, ENTRY_BYTES);
    this.#maxEntries = Math.floor(maxBytes / ENTRY_BYTES);
    this.#loaded = fresh;
  }

  get count(): number {
    this.#load();
    return this.#count;
  }

  /** Whether the index has no room for another entry. It is false until the index is loaded. */
  get isFull(): boolean {
    return this.#loaded && this.#count >= this.#maxEntries;
  }

  entry(at: number): OffsetPosition {
    this.#load();
    assert(at >= 0 && at < this.#count, 'an index entry is asked for by a number below the count');
    return { offset: offset(this.baseOffset + this.#offsets[at]!), position: this.#positions[at]! };
  }

  /**
   * Adds an entry in memory for the batch that ends with the offset `last` and begins at `position`. It
   * asserts that the offset increases, and that both values fit an entry.
   */
  append(last: Offset, position: number): void {
    this.#load();
    const relative = last - this.baseOffset;
    assert(relative >= 0 && relative <= LARGEST_RELATIVE_OFFSET, 'an index entry fits its segment');
    assert(position < LARGEST_SEGMENT_BYTES, 'an index entry names a place that a segment can have');
    const newest = this.#count - 1;
    assert(newest < 0 || relative > this.#offsets[newest]!, 'offsets in an index strictly increase');
    this.#offsets = grown(this.#offsets, this.#count);
    this.#positions = grown(this.#positions, this.#count);
    this.#offsets[this.#count] = relative;
    this.#positions[this.#count] = position;
    this.#count++;
  }

  /** The greatest entry with offset ≤ target; (base, 0) when there is none. */
  lookup(target: Offset): OffsetPosition {
    this.#load();
    const at = lastAtOrBelow(this.#offsets, this.#count, target - this.baseOffset);
    return at < 0 ? { offset: this.baseOffset, position: 0 } : this.entry(at);
  }

  /**
   * The position of the greatest entry with offset ≤ target, or 0. Unlike `lookup`, it allocates no object.
   */
  lookupPosition(target: Offset): number {
    this.#load();
    const at = lastAtOrBelow(this.#offsets, this.#count, target - this.baseOffset);
    return at < 0 ? 0 : this.#positions[at]!;
  }

  /** Discards all entries without parsing them, before a rebuild. */
  reset(): void {
    this.#loaded = true;
    this.#count = 0;
    this.file.load();
    this.file.truncated(0);
  }

  /**
   * True when entries increase and lie inside the log. Apache Kafka trusts the file.
   * OURS: the check is cheap, and garbage must never lead a reader to wrong bytes (IDX-005).
   */
  isSane(logSizeBytes: number): boolean {
    this.#load();
    for (let at = 0; at < this.#count; at++) {
      const offsetIncreases = at === 0 || this.#offsets[at]! > this.#offsets[at - 1]!;
      const positionIncreases = at === 0 || this.#positions[at]! > this.#positions[at - 1]!;
      const isInside =
        this.#offsets[at]! >= 0 && this.#positions[at]! >= 0 && this.#positions[at]! < logSizeBytes;
      if (!offsetIncreases || !positionIncreases || !isInside) return false;
    }
    return true;
  }

  /** Brings the file up to date; `sync` makes it durable. An index never loaded has nothing to write. */
  write(): void {
    if (this.#loaded) this.file.write(this.#count, (from) => this.#encode(from));
  }

  /** Reads the entries from the file, unless they are loaded already. */
  #load(): void {
    if (this.#loaded) return;
    this.#loaded = true;

    const { view, count } = this.file.loadUsed();
    this.#offsets = new Int32Array(count);
    this.#positions = new Int32Array(count);
    for (let at = 0; at < count; at++) {
      this.#offsets[at] = view.getInt32(at * 8);
      this.#positions[at] = view.getInt32(at * 8 + 4);
    }
    this.#count = count;
  }

  /** Encodes the entries from number `from` on in the format of the file. */
  #encode(from: number): Uint8Array {
    const bytes = new Uint8Array((this.#count - from) * ENTRY_BYTES);
    const view = new DataView(bytes.buffer);
    for (let at = from; at < this.#count; at++) {
      view.setInt32((at - from) * 8, this.#offsets[at]!);
      view.setInt32((at - from) * 8 + 4, this.#positions[at]!);
    }
    return bytes;
  }
}
