/**
 * Compares a failure of one run with the same case in another run. `verify`, `diff` and baselines all decide
 * by it.
 *
 * Shape   pure functions. A failure is fixed if a later run has made its checks again, under the same faults,
 *         and they held. It is new if the same is true of an earlier run.
 */

import { ofAcknowledgedData } from '../../../spec/requirements/ack.ts';
import { attemptCounts, attemptsOf, isGone, isIntermittent } from '../attempts.ts';
import { requirementIn } from '../diagnosis/check-names.ts';
import { consequenceOfCheck, isViolation, showsWrongData, triggerOfCheck } from '../diagnosis/checks.ts';
import { newlySkipped } from '../diagnosis/former-wording.ts';
import {
  type FailedChecks,
  failedChecksOf,
  hasLeftOutChecks,
  isEarlyEnd,
  nameOfCheck,
} from '../diagnosis/named-checks.ts';
import type { Attempt, CaseResult, CheckResult } from '../result.ts';

/** What another run has to repeat of a failed case. Baselines store it. */
export interface Conditions {
  readonly leftOut?: readonly string[];
  /** Of a failure after a fault: the faults after which its records were read back. */
  readonly faults?: readonly string[];
  /** The kinds of its harm to acknowledged data; see acknowledged/loss-kinds.ts. */
  readonly losses?: readonly string[];
  /** The kinds of the losses that only its own checks have noticed, such as those of compaction. */
  readonly noticedLosses?: readonly string[];
  /** The API at which the case has crashed the broker by itself. */
  readonly crashesAt?: string;
  /** How often it made each failed check, if more than once. */
  readonly made?: Readonly<Record<string, number>>;
  /** Of a case that ended before a check: how many checks had held until then. */
  readonly endedAfter?: number;
  /** Of the rounds of faults: how many had begun. */
  readonly rounds?: number;
  /** The violated requirements that the case does not declare. A pass does not name them. */
  readonly undeclared?: readonly string[];
  /** No recorded run has had the time to finish the case, so it may have further failures. */
  readonly isCutOff?: true;
}

/** The failed checks of one requirement in one case, or the early end of the case. */
export interface SeenFailure extends Conditions {
  readonly requirement: string;
  /** No check failed: the case ended before it. */
  readonly isEnding: boolean;
  /** The failed checks of the whole case. */
  readonly failed: FailedChecks;
}

/** Whether the check did not hold, even if it was excused or only warns. */
const hasFailed = (check: CheckResult): boolean =>
  check.diag !== 'held' && check.verdict !== 'pass' && check.verdict !== 'inapplicable';

const heldCount = ({ held = {} }: CaseResult): number => Object.values(held).reduce((a, b) => a + b, 0);

/** Counts how often the case has made the named check, whether it held or not. */
function timesMade(result: CaseResult, name: string): number {
  const failed = result.checks.filter((check) => isViolation(check) && nameOfCheck(result, check) === name);
  return (result.held?.[name] ?? 0) + failed.length;
}

/** Whether the broker has crashed or hung after the loss of a node. */
const endsAfterFault = ({ ending }: CaseResult): boolean => ending?.trigger === 'node-loss';

/**
 * How many rounds of faults the case has begun. Its counter has the completed ones, so a first round counts
 * as none.
 */
export const roundsBegun = ({ isDrawn, vacuity }: CaseResult): number =>
  isDrawn && vacuity.got.rounds ? vacuity.got.rounds + 1 : 0;

/** Extracts the conditions that another run must repeat to show that the failure of this result is fixed. */
export function conditionsOf(result: CaseResult): Conditions {
  const { leftOut, readBack, checks, ending } = result;
  const violations = checks.filter(isViolation);
  const made = Object.keys(failedChecksOf(result, violations))
    .map((name) => [name, timesMade(result, name)] as const)
    .filter(([, times]) => times > 1);
  const isAfterFault =
    endsAfterFault(result) || violations.some((check) => triggerOfCheck(check) === 'node-loss');
  const hasEnded = checks.some(isEarlyEnd) || !['pass', 'warn', 'fail'].includes(result.verdict);
  return {
    ...(leftOut && { leftOut }),
    ...(roundsBegun(result) > 0 && { rounds: roundsBegun(result) }),
    ...(isAfterFault && { faults: readBack?.faults ?? [] }),
    ...(ending?.api && !ending.suspects && { crashesAt: ending.api }),
    ...(made.length > 0 && { made: Object.fromEntries(made) }),
    ...(hasEnded && heldCount(result) > 0 && { endedAfter: heldCount(result) }),
  };
}

/**
 * Describes the failure of one requirement in a result, or its early end, for comparison with another run.
 */
export const seenIn = (result: CaseResult, requirement: string, isEnding = false): SeenFailure => ({
  ...conditionsOf(result),
  requirement,
  isEnding,
  failed: failedChecksOf(result, result.checks.filter(hasFailed)),
});

/** Whether a check of the requirement has failed, also one that was excused. */
export const failsCheckOf = (requirement: string, { checks }: Pick<Attempt, 'checks'>): boolean =>
  checks.some((check) => check.req === requirement && hasFailed(check) && !isEarlyEnd(check));

/** Why the result does not show that the failure is absent; `undefined` if it does. */
export function whyUndecided(seen: SeenFailure, result: CaseResult): string | undefined {
  const recurs = !seen.isEnding && attemptsOf(result).some((each) => failsCheckOf(seen.requirement, each));
  if (!recurs) return whyNotRepeated(seen, result);
  return result.verdict === 'pass'
    ? 'it failed in another attempt'
    : (result.reason ?? 'a check of it failed');
}

/**
 * Why the case has not made the checks of the failure under the same conditions; `undefined` if it has,
 * whatever came of them.
 */
export function whyNotRepeated(seen: SeenFailure, result: CaseResult): string | undefined {
  const { reason = 'the check was not reached', leftOut = [], readBack } = result;
  // A crash may come from the change that was meant as the fix.
  if (isGone(result)) return reason;
  if (roundsBegun(result) < (seen.rounds ?? 0)) return 'it played fewer rounds of faults';

  const isOfData = ofAcknowledgedData.some((id) => id === seen.requirement);
  const counts = isOfData || seen.faults !== undefined || hasLeftOutChecks(result);
  const parts = counts ? newlySkipped(leftOut, seen.leftOut) : [];
  // After a fix, a power loss may find nothing to remove.
  const performed = [...(readBack?.faults ?? []), ...(readBack?.withoutEffect ?? [])];
  const faults = (seen.faults ?? []).filter((fault) => !performed.includes(fault));
  const why =
    parts.length > 0
      ? `it skipped ${parts.join('; ')}`
      : faults.length > 0
        ? `its records were not read back after ${faults.join(' and ')}`
        : reason;

  if (needsFinalRead(seen)) return isChecked(seen, result) && faults.length === 0 ? undefined : why;
  if (parts.length === 0 && hasRunThrough(seen, result)) return undefined;
  // The request that had ended the case may be in the part that it has skipped.
  if (seen.isEnding && parts.length > 0) return why;
  return hasGotPastFailure(seen, result) && (parts.length === 0 || faults.length === 0) ? undefined : why;
}

/** Returns the names of the failed checks that belong to the failure's requirement. */
const failedCheckNamesOf = ({ failed, requirement }: SeenFailure): string[] =>
  Object.keys(failed).filter((name) => requirementIn(name) === requirement);

/**
 * Whether only a final read can show the failure again: acknowledged data was lost, or wrong after a fault.
 */
const needsFinalRead = (seen: SeenFailure): boolean =>
  !seen.isEnding &&
  ofAcknowledgedData.some((id) => id === seen.requirement) &&
  (seen.faults !== undefined || failedCheckNamesOf(seen).some((name) => seen.failed[name] === 'lost'));

/** Whether the result has a check of the failure's requirement that has passed or counts as a violation. */
const isChecked = ({ requirement }: SeenFailure, { checks }: CaseResult): boolean =>
  checks.some((check) => check.req === requirement && (check.verdict === 'pass' || isViolation(check)));

/**
 * Whether the case has run to its end without skipping the failure's requirement. A new failed check of
 * another requirement rules that out, because a case may return after a failed check.
 */
function hasRunThrough(seen: SeenFailure, result: CaseResult): boolean {
  const { verdict, ending, endedEarly, reqs, checks } = result;
  if (ending || endedEarly || !['pass', 'warn', 'fail'].includes(verdict)) return false;
  if (seen.isEnding) return true;
  // A requirement that only the preparation checks is absent from a pass.
  const isSkipped = checks.length > 0 && reqs.includes(seen.requirement) && !isChecked(seen, result);
  const further = Object.keys(failedChecksOf(result)).filter((name) => !(name in seen.failed));
  return !isSkipped && further.every((name) => requirementIn(name) === seen.requirement);
}

/** Whether the case has made each failed check as often as before, or has got beyond its early end. */
function hasGotPastFailure(seen: SeenFailure, result: CaseResult): boolean {
  if (seen.isEnding) return heldCount(result) > (seen.endedAfter ?? 0);
  const names = failedCheckNamesOf(seen);
  return names.length > 0 && names.every((name) => timesMade(result, name) >= (seen.made?.[name] ?? 1));
}

/** The least number of passes after a failure that chance may hide. */
export const fewestPasses = 3;
const mostPasses = 10;
/** How often an unchanged race may be called fixed. */
const acceptedChance = 0.05;

/**
 * Whether the case is a random history, which may miss a bug that is still there. A situation is none,
 * because it asks the same questions again.
 */
export const isRandomScenario = ({ isDrawn, caseId }: CaseResult): boolean =>
  isDrawn === true && !caseId.startsWith('situations/');

/**
 * Whether the case went wrong beside others, and was not seen to do so alone. No pass of it alone decides
 * anything then.
 */
export const needsOtherCases = (result: CaseResult): boolean =>
  result.ending?.isRace === true ||
  result.ending?.suspects !== undefined ||
  (isSeenOnce(result) && isIntermittent(result));

/** Whether the case has failed, but no repetition has confirmed that. */
export const isSeenOnce = ({ ending }: CaseResult): boolean => ending?.cause === 'not-repeated';

/**
 * Whether the failure may not recur on an unchanged broker: it is intermittent or unconfirmed, needs other
 * cases, or comes from a random history.
 */
export const dependsOnChance = (result: CaseResult): boolean =>
  isIntermittent(result) || isSeenOnce(result) || needsOtherCases(result) || isRandomScenario(result);

export const losesRecords = (requirement: string, { checks }: CaseResult): boolean =>
  checks.some(
    (check) => check.req === requirement && check.verdict === 'fail' && consequenceOfCheck(check) === 'lost',
  );

/**
 * How often the case must pass before its failure is fixed. A run does not repeat wrong data, so that may
 * always be a race.
 */
export function passesNeeded(requirement: string, failed: CaseResult): number {
  const hasWrongData = failed.checks.some((check) => check.req === requirement && showsWrongData(check));
  const mayBeRace = dependsOnChance(failed) || hasWrongData || endsAfterFault(failed);
  if (!isIntermittent(failed)) return mayBeRace ? fewestPasses : 1;
  const { failures, attempts } = attemptCounts(failed);
  const passes = Math.ceil(Math.log(acceptedChance) / Math.log(1 - failures / attempts));
  return Math.min(Math.max(passes, fewestPasses), mostPasses);
}

/**
 * Counts the attempts in which the requirement holds. The result itself always counts, so the caller must
 * have checked it.
 */
export function passesIn(requirement: string, { otherAttempts = [] }: CaseResult): number {
  const holds = ({ verdict, checks }: Attempt): boolean =>
    verdict === 'pass' || checks.some((check) => check.req === requirement && check.verdict === 'pass');
  return 1 + otherAttempts.filter(holds).length;
}
