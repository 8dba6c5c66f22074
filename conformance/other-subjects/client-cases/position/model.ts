/**
 * Models the position of a consumer in one partition, to find a record that it has skipped or repeated. The
 * next record must be the one after the last delivery, the target of a seek, or the one at the group's
 * committed offset after a rebalance. The chapter on clients defines when the position may move.
 *
 * Shape   pure. The steps are in the order of the adapter's events. An event is seen later than it happens,
 *         so a committed offset stays possible until the consumer has gone to it or to a later one, or has
 *         done a seek.
 */
import type { Violation } from '../expect-none.ts';

export type PositionStep =
  | { readonly kind: 'record'; readonly offset: number; readonly seenMs: number }
  | { readonly kind: 'seek' | 'refused seek'; readonly offset: number; readonly calledMs: number };

/** The committed offset of the group after a rebalance; −1 for none. */
export interface Committed {
  readonly offset: number;
  /** The number of the rebalance. */
  readonly rebalance: number;
  readonly sinceMs: number;
}

export interface PartitionHistory {
  readonly partition: number;
  /** The offsets of the records to deliver, ascending. A reset leads to the first. */
  readonly offsets: readonly number[];
  /** The offsets at which a former leader had other records. */
  readonly truncated: readonly number[];
  readonly committed: readonly Committed[];
  readonly steps: readonly PositionStep[];
  /** Other members read too, so the committed offset may be ahead of this one. */
  readonly isShared: boolean;
}

export class Position {
  /** −1 before the first record or seek. */
  offset = -1;
  /** The first record that was not at the position. Later ones are not judged. */
  violation: Violation | undefined;
  /** When the last record that is judged was seen. */
  seenMs = 0;
  readonly #history: PartitionHistory;
  #committed: readonly Committed[];
  #highest = -1;
  /** The targets of seeks that have failed. A seek of several partitions may fail after it has moved some. */
  #refusedSeeks: number[] = [];
  #isAfterSeek = false;

  constructor(history: PartitionHistory) {
    this.#history = history;
    this.#committed = history.committed;
    for (const step of history.steps) {
      if (step.kind === 'record') this.#deliver(step.offset, step.seenMs);
      else if (step.kind === 'seek') this.#seek(step.offset, step.calledMs);
      else this.#refusedSeeks.push(step.offset);
      if (this.violation) return;
      this.#highest = Math.max(this.#highest, this.offset);
    }
  }

  /** Moves the position after a seek, and forgets the offsets that were committed before it. */
  #seek(offset: number, calledMs: number): void {
    this.offset = offset;
    this.#isAfterSeek = true;
    this.#refusedSeeks = [];
    this.#committed = this.#committed.filter(({ sinceMs }) => sinceMs > calledMs);
  }

  /**
   * Checks a delivered offset against the positions that the consumer may have, and advances the position.
   */
  #deliver(offset: number, seenMs: number): void {
    const isAtPosition = [this.offset, ...this.#refusedSeeks].some((from) => this.#leadsTo(from, offset));
    // A consumer that is alone in its group cannot have committed beyond the highest position that it has
    // had.
    const isInReach = this.#history.isShared || offset <= this.#nextFrom(this.#highest);
    const known = this.#committed.filter(({ sinceMs }) => sinceMs <= seenMs);
    const resumedCommit = isInReach ? known.find((each) => this.#leadsTo(each.offset, offset)) : undefined;
    if (!isAtPosition && !resumedCommit) this.violation = this.#violationBy(offset);
    if (resumedCommit && (!isAtPosition || this.offset < 0))
      this.#committed = this.#committed.filter(({ rebalance }) => rebalance > resumedCommit.rebalance);
    this.offset = offset + 1;
    this.seenMs = seenMs;
    this.#isAfterSeek = false;
  }

  /**
   * Whether a consumer at position `from` may deliver this offset next. If the record before `from` was
   * truncated, the position was out of range, and the consumer may go back.
   */
  #leadsTo(from: number, offset: number): boolean {
    return offset === this.#nextFrom(from) || (offset < from && this.#history.truncated.includes(from - 1));
  }

  /** The first offset of the log at or after `from`. */
  #nextFrom(from: number): number {
    return this.#history.offsets.find((offset) => offset >= from) ?? from;
  }

  /** Describes the delivery of this offset as a skip or as a step back. */
  #violationBy(offset: number): Violation {
    const next = this.#nextFrom(this.offset);
    const place = `offset ${offset} of partition ${this.#history.partition}`;
    const instead = this.#isAfterSeek ? `after a seek to ${this.offset}` : `while its position was ${next}`;
    return offset > next
      ? { consequence: 'lost', message: `it skipped to ${place} ${instead}` }
      : { consequence: 'records', message: `it went back to ${place} ${instead}` };
  }
}
