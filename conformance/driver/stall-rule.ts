/**
 * Decides whether a state that does not come, such as a new leader, is due to the cluster or to a busy
 * machine. It is a stall once it has been absent for the time that the specification grants for "eventually"
 * (spec/text/39-guarantees.md), while all running nodes answered promptly. A retry does not clear a stall,
 * because a busy machine does not explain it. Any other timeout counts only if a retry repeats it.
 *
 * Units   milliseconds, before `--timeout-scale`.
 */
import type { Waits } from './subject/subject.ts';
import { thresholds } from './thresholds.ts';

/** Returns the time of "eventually": a minute, or twice the stated time of a failover if that is longer. */
export const grantedMsOf = ({ failoverMs = 0 }: Waits = {}): number =>
  Math.max(thresholds.recoveryMs, 2 * failoverMs);

/** Tells a subject that needs more than the granted time how to get it. */
export const moreTimeText = 'a cluster that needs longer can state waits.failoverMs';

/** What the waits of a case need to apply the rule. */
export interface StallRule {
  readonly grantedMs: number;
  /** Whether the case has injected a fault into several brokers, so that its waits are for a recovery. */
  isRecovering(): boolean;
  /** Whether the parts of the case go on without each other, so that giving up a wait hides no other part. */
  readonly maySkipWaits: boolean;
  /** Whether each running node answers a request that needs no other node within `thresholds.stallMs`. */
  areNodesPrompt(): Promise<boolean>;
  /** Whether the case fails if it violates this requirement. */
  canFail(requirement: string | undefined): boolean;
  /** Says in the result that the case has given up a wait, because it has already failed. */
  noteSkipped(what: string, requirement: string | undefined): void;
}

const probeIntervalMs = 5_000;

/** Finds out whether the nodes and the machine stay prompt during one wait. */
export class Promptness {
  isPrompt = true;
  readonly #rule: StallRule;
  /** Most waits end before this, and send no further request. */
  #nextProbeMs: number = thresholds.failoverMs;

  constructor(rule: StallRule) {
    this.#rule = rule;
  }

  /** Is called after each pause, with the time that counts so far. It probes the nodes when that is due. */
  async note(waitedMs: number): Promise<void> {
    if (!this.isPrompt || waitedMs < this.#nextProbeMs) return;
    this.#nextProbeMs = waitedMs + probeIntervalMs;
    this.isPrompt = await this.#rule.areNodesPrompt();
  }
}
