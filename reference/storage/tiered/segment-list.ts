/**
 * Remote segments in the order of their start offsets, searchable by offset and by time. They may overlap,
 * and their timestamps need not rise.
 *
 * Shape   each entry has the largest end offset and timestamp up to it. These rise, so a binary search finds
 *         the first entry that can match. After a removal they may be too large, which only makes a search
 *         begin earlier. The timestamps are then computed again when they are needed, because one from the
 *         future would make every later search begin at the start.
 * Units   ends are exclusive.
 * Source  OURS
 */
import type { Offset } from '../../core/base/ids.ts';
import { firstEntry } from './first-entry.ts';
import type { RemoteSegment } from './remote-segment.ts';

export class SegmentList {
  #segments: RemoteSegment[] = [];
  // Arrays of numbers beside the segments: a search then touches few lines of the processor's cache.
  #largestEndOffsets: number[] = [];
  #largestTimestampsMs: number[] = [];
  /**
   * The entries before it are removed. Retention removes the oldest segment, which must not move all others.
   */
  #first = 0;
  #hasStaleTimestamps = false;

  add(segment: RemoteSegment): void {
    const position = this.#search((at) => this.#segments[at]!.startOffset > segment.startOffset);
    this.#segments.splice(position, 0, segment);
    this.#insertLargest(this.#largestEndOffsets, position, segment.endOffset);
    this.#insertLargest(this.#largestTimestampsMs, position, segment.maxTimestampMs);
  }

  /** The segment is in the list. */
  remove({ id, startOffset, maxTimestampMs }: RemoteSegment): void {
    let position = this.#search((at) => this.#segments[at]!.startOffset >= startOffset);
    while (this.#segments[position]!.id !== id) position += 1;
    if (maxTimestampMs > (this.#segments[position + 1]?.maxTimestampMs ?? -Infinity))
      this.#hasStaleTimestamps = true;
    for (const list of [this.#segments, this.#largestEndOffsets, this.#largestTimestampsMs])
      list.copyWithin(this.#first + 1, this.#first, position);
    this.#first += 1;
    if (this.#first * 2 < this.#segments.length) return;
    this.#segments = this.#segments.slice(this.#first);
    this.#largestEndOffsets = this.#largestEndOffsets.slice(this.#first);
    this.#largestTimestampsMs = this.#largestTimestampsMs.slice(this.#first);
    this.#first = 0;
  }

  /** The segments that end after the offset, and have a record with this timestamp or a later one. */
  *from(offset: Offset, timestampMs: number): Generator<RemoteSegment, void, undefined> {
    if (this.#hasStaleTimestamps && timestampMs > -Infinity) this.#renewTimestamps();
    const first = this.#search(
      (at) => this.#largestEndOffsets[at]! > offset && this.#largestTimestampsMs[at]! >= timestampMs,
    );
    for (let position = first; position < this.#segments.length; position += 1) {
      const segment = this.#segments[position]!;
      if (segment.endOffset > offset && segment.maxTimestampMs >= timestampMs) yield segment;
    }
  }

  #renewTimestamps(): void {
    let largest = -Infinity;
    for (let position = this.#first; position < this.#segments.length; position += 1) {
      largest = Math.max(largest, this.#segments[position]!.maxTimestampMs);
      this.#largestTimestampsMs[position] = largest;
    }
    this.#hasStaleTimestamps = false;
  }

  #insertLargest(list: number[], position: number, value: number): void {
    const largest = position > this.#first ? Math.max(value, list[position - 1]!) : value;
    list.splice(position, 0, largest);
    for (let at = position + 1; at < list.length && list[at]! < largest; at += 1) list[at] = largest;
  }

  /** The first position that passes a test which all later positions pass, too. */
  #search(passes: (position: number) => boolean): number {
    return firstEntry(this.#segments.length, passes, this.#first);
  }
}
