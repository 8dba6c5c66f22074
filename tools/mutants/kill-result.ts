/** What the cases or vectors have found on a mutant. */
export interface Kill {
  /** Ids of cases that failed, crashed or timed out. */
  readonly killers: readonly string[];
  /**
   * True when its own case is among them, has failed the mutant's requirement, and passes without the mutant.
   */
  readonly killed: boolean;
  /** The first test of its own case that kills it, such as `produce/acks[version=3]`. */
  readonly test?: string;
  /** The result of the failed test without the mutant, if that is not a pass. */
  readonly failedControl?: string | undefined;
  readonly kitBugs: readonly string[];
}

/** The result for one mutant; plain data, because it passes between processes. */
export interface KillResult extends Kill {
  /** How many cases other than its own fail on it. */
  readonly disturbed: number;
  readonly elapsedMs: number;
}
