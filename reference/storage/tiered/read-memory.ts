/**
 * Two facts that a remote read has found out, and that save the next one a request to the remote tier.
 *
 * Shape   a remote segment never changes, so nothing here becomes wrong. The oldest positions are forgotten.
 * Units   positions are bytes.
 * Source  OURS
 */
import type { RemoteSegment } from './remote-segment.ts';

/** One for each consumer and partition that reads from the remote tier at the same time. */
const MOST_POSITIONS = 10_000;

export class ReadMemory {
  /**
   * The first offset of the oldest transaction that is open at the end of a segment; `Infinity` if none is.
   */
  readonly oldestOpenOffsets = new WeakMap<RemoteSegment, number>();
  readonly #positions = new Map<string, number>();

  /** A read has ended at this position, before this offset. Its consumer will ask for that offset next. */
  readEnded({ id }: RemoteSegment, nextOffset: number, position: number): void {
    this.#positions.set(`${id} ${nextOffset}`, position);
    if (this.#positions.size > MOST_POSITIONS) this.#positions.delete(this.#positions.keys().next().value!);
  }

  positionOf({ id }: RemoteSegment, offset: number): number | undefined {
    return this.#positions.get(`${id} ${offset}`);
  }
}
