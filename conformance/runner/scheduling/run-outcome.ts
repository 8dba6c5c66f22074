/**
 * The outcome of a run, and what it says about a run whose `--budget` has ended. The user has asked for that,
 * so the cases that did not run are listed as left out, and do not make the run incomplete.
 */
import type { CaseFacts } from '../../case.ts';
import type { ClientCell, LeftOut, NotRun, OpenWait } from '../../judging/report.ts';
import type { CaseResult, Verdict, Work } from '../../judging/result.ts';
import type { FaultsByKind } from '../../judging/timeline/fault-counts.ts';
import { timeIsUp } from '../execution/run-stop.ts';

/** The outcome of a run, from which the reports are made. */
export interface RunOutcome {
  readonly results: readonly CaseResult[];
  readonly leftovers: readonly string[];
  readonly stoppedEarly?: string;
  readonly notRun?: NotRun;
  /** Cases that ran with only some of their tests, because the run was stopped. */
  readonly partly?: readonly string[];
  /** Cases that had begun when it was stopped. */
  readonly unfinished?: readonly string[];
  readonly openWaits?: readonly OpenWait[];
  readonly leftOut?: LeftOut;
  readonly work?: Work | undefined;
  readonly faults?: FaultsByKind;
  readonly faultLimits?: readonly string[] | undefined;
  readonly clients?: readonly ClientCell[] | undefined;
}

const skipped: readonly Verdict[] = ['inapplicable', 'untestable'];

/**
 * Returns the outcome with the cases that the budget has left out. If none ran, the limit was too short and
 * the outcome stays incomplete. The outcome of a run that has ended for another reason stays as it is.
 */
export function endedInTime(
  outcome: RunOutcome,
  selected: readonly CaseFacts[],
  limitMs: number,
): RunOutcome {
  const { notRun, stoppedEarly, ...rest } = outcome;
  if (stoppedEarly !== timeIsUp || (notRun !== undefined && notRun.reason !== timeIsUp)) return outcome;
  const leftOut = leftOutOf(outcome, selected, limitMs);
  const isEmpty = outcome.results.every(({ verdict }) => skipped.includes(verdict));
  if (isEmpty)
    return {
      ...outcome,
      notRun: { cases: leftOut.cases.length, reason: timeIsUp },
      ...(leftOut.openWaits && { leftOut }),
    };
  return { ...rest, leftOut };
}

/** Returns the requirements of the tests that were decided. */
export const testedRequirements = (results: readonly CaseResult[]): Set<string> =>
  new Set(
    results
      .filter(({ verdict }) => !skipped.includes(verdict) && verdict !== 'inconclusive')
      .flatMap(({ reqs }) => reqs),
  );

/**
 * Lists the cases that the budget has left out or cut short, and the requirements that stay untested
 * therefore.
 */
function leftOutOf(
  { results, partly = [], unfinished = [], openWaits }: RunOutcome,
  selected: readonly CaseFacts[],
  limitMs: number,
): LeftOut {
  const ran = new Set(results.map(({ caseId }) => caseId));
  const missing = selected.filter(({ id }) => !ran.has(id));
  const checked = testedRequirements(results);
  const open = selected.filter(({ id }) => !ran.has(id) || partly.includes(id));
  const requirements = new Set<string>(open.flatMap(({ checks }) => checks));
  return {
    reason: `--budget ${limitMs / 1000}s`,
    cases: missing.map(({ id }) => id),
    partly: partly.filter((id) => ran.has(id)),
    ...(unfinished.length > 0 && { unfinished }),
    ...(openWaits && { openWaits }),
    requirements: [...requirements].filter((id) => !checked.has(id)).sort(),
  };
}
