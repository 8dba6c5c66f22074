/** A fault at a boundary of a node that has begun. */
export interface ActiveFault {
  /** Advances a fault that waits for its moment, and returns whether that has come. */
  hasStruck?(): Promise<boolean>;
  /** Ends the fault. Returns what it has done, or `undefined` if it had no effect. */
  end(): Promise<string | undefined>;
  /** Frees what the fault holds in the runner, when its cluster is discarded before `end`. */
  abandon?(): Promise<unknown>;
}
