/**
 * Tracks to which transaction of a transactional id each write belongs, and how that has ended. A write that
 * overlaps an EndTxn may belong to either transaction, so its outcome stays unknown.
 */
import type { TimelineEvent } from './events.ts';
import type { Request } from './scope.ts';

export interface Transaction {
  /** Until a commit is sent, its records must stay invisible. */
  mayBeCommitted: boolean;
  /** Absent while it is open, and if its outcome is unknown. */
  end?: { readonly isCommit: boolean; readonly event: TimelineEvent };
}

export const unknownTransaction = (): Transaction => ({ mayBeCommitted: true });

/** Returns the producer id and epoch as one key. */
export const producerOf = (of: { producerId?: unknown; producerEpoch?: unknown }): string =>
  `${of.producerId} ${of.producerEpoch}`;

export class Transactions {
  #open: { readonly producer: string; readonly transaction: Transaction } | undefined;
  /** The EndTxn requests without a response, by the time at which each was sent. */
  readonly #unanswered = new Map<number, string>();
  /** The producer of an EndTxn that has not succeeded yet. */
  #ending: string | undefined;
  #endedAtMs = 0;

  /**
   * Returns the transaction of an acknowledged write: the producer's open one, a new one, or one with an
   * unknown outcome if the write overlaps an EndTxn. A new transaction replaces the open one, and an overlap
   * leaves the outcome of the open one unknown too.
   */
  of({ sentMs }: Request, producer: string): Transaction {
    const overlaps =
      sentMs < this.#endedAtMs || [this.#ending, ...this.#unanswered.values()].includes(producer);
    if (!overlaps && this.#open?.producer === producer) return this.#open.transaction;
    if (overlaps && this.#open) this.#open.transaction.mayBeCommitted = true;
    this.#open = overlaps ? undefined : { producer, transaction: { mayBeCommitted: false } };
    return this.#open?.transaction ?? unknownTransaction();
  }

  /** Records that an EndTxn is being sent. After a commit is sent, the open transaction may be visible. */
  ending({ request, sentMs }: Request): void {
    this.#ending = producerOf(request);
    this.#unanswered.set(sentMs, this.#ending);
    if (this.#open && request.committed) this.#open.transaction.mayBeCommitted = true;
  }

  /** Records that an EndTxn has got a response, with or without an error. */
  answered({ sentMs }: Request): void {
    this.#unanswered.delete(sentMs);
  }

  /**
   * Closes the open transaction after a successful EndTxn. Its outcome is known only if the producer is the
   * same.
   */
  ended({ request }: Request, event: TimelineEvent): void {
    if (this.#open?.producer === producerOf(request))
      this.#open.transaction.end = { isCommit: request.committed === true, event };
    else if (this.#open) this.#open.transaction.mayBeCommitted = true;
    this.#open = undefined;
    this.#ending = undefined;
    this.#endedAtMs = event.atMs;
  }
}
