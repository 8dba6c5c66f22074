/**
 * The summary of a kill matrix: how many mutants their own case kills, and how many of them few other cases
 * notice.
 *
 * Units   precision counts cases: a mutant is precise when at most five others than its own notice it.
 */

import type { Mutant } from '../../conformance/mutants/source/format.ts';
import type { KillResult } from './kill-result.ts';

/** Precise: at most this many other cases notice it too. */
const preciseUpTo = 5;

/** A mutant with its result. */
export interface Outcome {
  readonly mutant: Mutant;
  readonly result: KillResult;
}

/** How many are killed, and how many of them precisely. */
export function summary(outcomes: readonly Outcome[]): string[] {
  const killed = outcomes.filter(({ result }) => result.killed).length;
  const ordinary = outcomes.filter(({ mutant }) => !mutant.fundamental);
  const precise = ordinary.filter(({ result }) => result.disturbed <= preciseUpTo).length;
  return [
    `${killed} of ${outcomes.length} mutants are killed by their own case.`,
    `${precise} of ${ordinary.length} that are not marked fundamental disturb at most ${preciseUpTo} other cases.`,
  ];
}
