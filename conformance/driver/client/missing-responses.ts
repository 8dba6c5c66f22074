/**
 * Tracks the connections of a case on which a response is overdue. A case with several examples goes on after
 * one of them has timed out (runner/execution/examples.ts), and the next must not read that late response.
 */

export interface BrokenConnection {
  /** Makes the next request open the connection again, unless a response is read before. */
  abandon(): void;
}

export interface Timeout {
  readonly api: string | undefined;
  /** Whether the response has arrived since. It is discarded. */
  wasAnswered(): Promise<boolean>;
}

export class MissingResponses {
  /**
   * The connections whose last read has returned no usable response, each with its timeout if that was the
   * cause.
   */
  readonly connections = new Map<BrokenConnection, Timeout | undefined>();
  /** A shorter deadline for all responses. Missing it violates nothing, and ends the work with `cutShort`. */
  limitMs: number | undefined;
}
