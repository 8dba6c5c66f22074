/** The result for one mutant; plain data, because it passes between processes. */
export interface KillResult {
  /** Ids of cases that failed, crashed or timed out. */
  readonly killers: readonly string[];
  /** True when its own case is among them and the mutant's requirement is what failed there. */
  readonly killed: boolean;
  /** How many cases other than its own fail on it. */
  readonly disturbed: number;
  readonly kitFaults: readonly string[];
  readonly elapsedMs: number;
}
