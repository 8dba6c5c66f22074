/**
 * Remote segments in the order of their start offsets, searchable by offset and by time. They may overlap, and their timestamps need not rise.
 *
 * Shape   each entry has the largest end offset and timestamp up to it. These rise, so a binary search finds the first entry that can match.
 *         After a removal they may be too large, which only makes a search begin earlier. The timestamps are then computed again when they
 *         are needed, because one from the future would make every later search begin at the start.
 * Units   ends are exclusive.
 * Errors  none.
 * Source  OURS
 */
import type { Offset } from '../../core/base/ids.ts';
import type { RemoteSegment } from './remote-segment.ts';

interface Entry {
  readonly segment: RemoteSegment;
  largestEndOffset: number;
  largestTimestampMs: number;
}

export class SegmentList {
  #entries: Entry[] = [];
  /** The entries before it are removed. Retention removes the oldest segment, which must not move all others. */
  #first = 0;
  #hasStaleTimestamps = false;

  add(segment: RemoteSegment): void {
    const entries = this.#entries;
    const position = this.#search((entry) => entry.segment.startOffset > segment.startOffset);
    const before = position > this.#first ? entries[position - 1] : undefined;
    const largestEndOffset = Math.max(segment.endOffset, before?.largestEndOffset ?? -Infinity);
    const largestTimestampMs = Math.max(segment.maxTimestampMs, before?.largestTimestampMs ?? -Infinity);
    entries.splice(position, 0, { segment, largestEndOffset, largestTimestampMs });
    for (const entry of entries.slice(position + 1)) {
      entry.largestEndOffset = Math.max(entry.largestEndOffset, largestEndOffset);
      entry.largestTimestampMs = Math.max(entry.largestTimestampMs, largestTimestampMs);
    }
  }

  /** The segment is in the list. */
  remove({ id, startOffset, maxTimestampMs }: RemoteSegment): void {
    const entries = this.#entries;
    let position = this.#search((entry) => entry.segment.startOffset >= startOffset);
    while (entries[position]!.segment.id !== id) position += 1;
    if (maxTimestampMs > (entries[position + 1]?.segment.maxTimestampMs ?? Infinity))
      this.#hasStaleTimestamps = true;
    entries.copyWithin(this.#first + 1, this.#first, position);
    this.#first += 1;
    if (this.#first * 2 < entries.length) return;
    this.#entries = entries.slice(this.#first);
    this.#first = 0;
  }

  /** The segments that end after the offset, and have a record with this timestamp or a later one. */
  *from(at: Offset, timestampMs: number): Generator<RemoteSegment, void, undefined> {
    if (this.#hasStaleTimestamps && timestampMs > -Infinity) this.#renewTimestamps();
    const first = this.#search(
      (entry) => entry.largestEndOffset > at && entry.largestTimestampMs >= timestampMs,
    );
    for (let position = first; position < this.#entries.length; position += 1) {
      const { segment } = this.#entries[position]!;
      if (segment.endOffset > at && segment.maxTimestampMs >= timestampMs) yield segment;
    }
  }

  #renewTimestamps(): void {
    let largest = -Infinity;
    for (const entry of this.#entries.slice(this.#first)) {
      largest = Math.max(largest, entry.segment.maxTimestampMs);
      entry.largestTimestampMs = largest;
    }
    this.#hasStaleTimestamps = false;
  }

  /** The position of the first entry that passes a test which all later entries pass, too. */
  #search(passes: (entry: Entry) => boolean): number {
    let low = this.#first;
    let high = this.#entries.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (passes(this.#entries[middle]!)) high = middle;
      else low = middle + 1;
    }
    return low;
  }
}
