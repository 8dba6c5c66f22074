/**
 * A fault that has begun in a connection, a service or the files of a node, and that has not been ended yet.
 */
export interface ActiveFault {
  /** Advances a fault that waits for its moment, and returns whether that has come. */
  hasStruck?(): Promise<boolean>;
  /** Ends the fault. Returns what it has done, or `undefined` if it had no effect. */
  end(): Promise<string | undefined>;
  /** Frees what the fault holds in the runner, when its cluster is discarded before `end`. */
  abandon?(): Promise<unknown>;
}
