/**
 * Callbacks that wait for the commit of a record of this leader. Each is called once, even if the leader
 * resigns first.
 */
import type { Now } from '../../core/base/actor.ts';
import type { MonotonicMs } from '../../core/base/ids.ts';

export type CommitOutcome = 'committed' | 'resigned' | 'timed out';

interface Wait {
  readonly endOffset: number;
  readonly deadline: MonotonicMs;
  readonly done: (outcome: CommitOutcome) => void;
}

export class CommitWaits {
  /** In the order of their deadlines. */
  #waits: readonly Wait[] = [];

  /** Adds a wait, whose deadline must not be earlier than those of the pending ones. */
  add(wait: Wait): void {
    this.#waits = [...this.#waits, wait];
  }

  /** Ends the waits whose records are all below `offset` with `'committed'`. */
  committed(offset: number): void {
    this.#end(({ endOffset }) => endOffset <= offset, 'committed');
  }

  /** Ends all waits with `'resigned'`. The next leader may commit the records, or remove them. */
  resigned(): void {
    this.#end(() => true, 'resigned');
  }

  nextDeadline(): MonotonicMs | undefined {
    return this.#waits[0]?.deadline;
  }

  /** Ends the waits whose deadline has passed with `'timed out'`. */
  turn(now: Now): void {
    this.#end(({ deadline }) => deadline <= now.monotonicMs, 'timed out'); // QUO-092
  }

  /** Removes the matching waits, and calls their callbacks with the outcome. */
  #end(isOver: (wait: Wait) => boolean, outcome: CommitOutcome): void {
    const over = this.#waits.filter(isOver);
    this.#waits = this.#waits.filter((wait) => !isOver(wait));
    for (const { done } of over) done(outcome);
  }
}
