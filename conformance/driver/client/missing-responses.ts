/** What the connections of a case share with its examples (runner/execution/examples.ts). */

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
