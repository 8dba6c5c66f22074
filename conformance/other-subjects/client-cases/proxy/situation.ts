/**
 * A case says nothing about a client that never got the response that it is about. So the case names its
 * *situations*, such as a changed response, a real one or a closed connection, and has a verdict only if the
 * client has received them all.
 *
 * Units   times are those of `performance.now()`.
 */
import type { Tree } from '../../../wire/tree.ts';

/** A request of the client with the answer that it got. */
export interface Answered {
  readonly api: string;
  readonly version: number;
  readonly node: number;
  readonly request: Tree;
  readonly answer: Tree;
}

export interface SituationFacts {
  /** It completes "the client never got …". */
  readonly what: string;
  /** Whether an answer is this situation. Without this function, the proxy calls `receive` itself. */
  readonly isIn?: (answered: Answered) => boolean;
  /**
   * Why a correct client may never receive it. With this reason such a case is inapplicable, and without one
   * it is inconclusive.
   */
  readonly unless?: string | undefined;
}

export class Situation {
  readonly facts: SituationFacts;
  /** When the client first received it. */
  receivedMs = Number.POSITIVE_INFINITY;

  constructor(facts: SituationFacts) {
    this.facts = facts;
  }

  /** Whether the client has received the situation. */
  get isReceived(): boolean {
    return Number.isFinite(this.receivedMs);
  }

  /** Notes the time at which the client first receives the situation. */
  receive(): void {
    this.receivedMs = Math.min(this.receivedMs, performance.now());
  }
}
