/**
 * Checks that each client of a history reads a partition in order. It also names the offsets that a poll has
 * passed without a record, because a lost record shows there.
 */
import type { Report } from './anomalies.ts';
import type { OffsetRange } from './offset-ranges.ts';
import { type Poll, placeOf, type Seek } from './operations.ts';

interface Position {
  /** The offset that the client reads next, or `undefined` if that may be any. */
  next: number | undefined;
  leaderEpoch: number;
  highWatermark: number;
}

export interface Progress {
  /** The offsets from the position before the poll to the one after it, if they are known. */
  readonly covered: OffsetRange | undefined;
  /** The offsets in that range for which the poll has no record. */
  readonly passed: readonly OffsetRange[];
}

export class ProcessPositions {
  readonly #report: Report;
  readonly #read = new Map<string, Position>();

  constructor(report: Report) {
    this.#report = report;
  }

  sought(seek: Seek): void {
    this.#of(seek).next = seek.offset;
  }

  read(poll: Poll, line: number): Progress {
    const position = this.#of(poll);
    const from = position.next ?? poll.records[0]?.[0];
    const passed: OffsetRange[] = [];
    this.#checkWatermarks(poll, position, line);
    for (const [offset] of poll.records) {
      const next = position.next ?? offset;
      if (offset < next)
        this.#report(
          'read-order',
          line,
          `${poll.process} reads offset ${offset} of ${placeOf(poll)} after ${next - 1}`,
        );
      if (offset > next) passed.push({ from: next, to: offset });
      position.next = Math.max(next, offset + 1);
    }
    if (from === undefined) return { covered: undefined, passed };
    const to = poll.final ? Number.POSITIVE_INFINITY : position.next!;
    if (poll.final) passed.push({ from: position.next!, to });
    return { covered: { from, to }, passed };
  }

  #of(operation: Poll | Seek): Position {
    const key = `${operation.process} ${placeOf(operation)}`;
    return this.#read.getOrInsert(key, { next: undefined, leaderEpoch: -1, highWatermark: 0 });
  }

  #checkWatermarks(poll: Poll, position: Position, line: number): void {
    const { highWatermark, lastStableOffset, logStartOffset, leaderEpoch } = poll;
    const ends = [logStartOffset, lastStableOffset, highWatermark].filter((end) => end !== undefined);
    if (ends.some((end, at) => at > 0 && end < ends[at - 1]!))
      this.#report(
        'watermark-order',
        line,
        `${placeOf(poll)} shows log start ${logStartOffset}, last stable offset ${lastStableOffset}, high watermark ${highWatermark}`,
      );
    // Records beyond the high watermark are no anomaly: a response may have the value from before its read.
    if (highWatermark === undefined || leaderEpoch === undefined) return;
    if (leaderEpoch === position.leaderEpoch && highWatermark < position.highWatermark)
      this.#report(
        'watermark-back',
        line,
        `the high watermark of ${placeOf(poll)} goes from ${position.highWatermark} to ${highWatermark} in leader epoch ${leaderEpoch}`,
      );
    position.leaderEpoch = leaderEpoch;
    position.highWatermark = highWatermark;
  }
}
