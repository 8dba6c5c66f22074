/**
 * What the cycle without a fault has shown about each kind of client. It outlives a new start of the rounds.
 */
import type { CycleKind } from './cycle.ts';

export interface Trial {
  /** The subject has not served a step. */
  hasFailed: boolean;
  /** The questions that were answered wrongly. */
  readonly skipped: Set<string>;
}

export type Trials = Map<CycleKind, Trial>;
