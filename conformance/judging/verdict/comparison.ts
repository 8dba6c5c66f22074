/**
 * Decides whether a failure of an earlier run is fixed. A test that has ended before its check shows nothing.
 * So a failure is fixed only if the later run has made the same check under the same faults. `ktck verify`,
 * `ktck diff` and baselines all decide here, so that they agree.
 *
 * A failure is one requirement in one test, or an outcome of the whole test. No text is compared.
 *
 * An *outcome* is a crash, unread data or an undecided test. A *row* is a known problem in a baseline. A
 * *drawn* test is generated at random.
 */

import { ofAcknowledgedData } from '../../../spec/requirements/ack.ts';
import { type Gap, isUndecided } from '../../driver/gaps.ts';
import {
  attemptCounts,
  attemptsOf,
  hasFailed,
  hasVerdict,
  isGone,
  isIntermittent,
  isRandomScenario,
  isSeenOnce,
} from '../attempts.ts';
import { type Baseline, type BaselineRow, idOfRow, records } from '../baseline.ts';
import { requirementIn } from '../diagnosis/check-names.ts';
import { isCutShort, isViolation, showsWrongData, triggerOfCheck } from '../diagnosis/checks.ts';
import { isOutcome } from '../problem.ts';
import { type Attempt, type CaseResult, type CheckResult, nameOf } from '../result.ts';
import { findProblems, identityOf, unconfirmedChecks, violatedChecks } from './problems/find-problems.ts';

/** What has become of a failure, from the worst. */
export const states = ['newly failing', 'still failing', 'not tested', 'fixed'] as const;
export type State = (typeof states)[number];

/** Whether the check did not hold, even if it was excused or only warns. */
const isBroken = ({ diag, verdict }: CheckResult): boolean =>
  diag !== 'held' && verdict !== 'pass' && verdict !== 'inapplicable';

/** Returns the checks that the test has violated, also if no retry has confirmed that. */
const violationsIn = (result: CaseResult): CheckResult[] =>
  isSeenOnce(result) ? unconfirmedChecks(result) : violatedChecks(result);

/** A failure that an earlier run has had. */
export interface Expected {
  readonly id: string;
  readonly test: string;
  /** How often the test must pass. */
  readonly passes: number;
  /** The result that has shown it. A baseline does not keep that. */
  readonly before?: CaseResult;
  /** Without `before`: how many parts the test has left out then. */
  readonly formerGaps?: number;
  /** Selects the checks that are this failure, where one requirement has several causes. */
  readonly isOwn?: ((check: CheckResult) => boolean) | undefined;
}

/** The state of one failure. */
export interface Change {
  readonly id: string;
  readonly test: string;
  readonly state: State;
  /** Why it is not tested, as a code and as a clause. */
  readonly cause?: 'not run' | 'not checked' | 'too few passes';
  readonly why?: string;
}

/** Decides what has become of a failure. `runs` are the later results of its test. */
export function changeOf(expected: Expected, runs: readonly CaseResult[]): Change {
  const { id, test, passes } = expected;
  if (runs.some((result) => stillFails(expected, result))) return { id, test, state: 'still failing' };

  const open = { id, test, state: 'not tested' } as const;
  if (runs.length === 0) return { ...open, cause: 'not run', why: 'the test did not run' };
  const why = runs.map((result) => whyNotChecked(expected, result)).find(Boolean);
  if (why) return { ...open, cause: 'not checked', why };
  if (passesIn(id, runs) >= passes) return { id, test, state: 'fixed' };
  return { ...open, cause: 'too few passes', why: 'the test passed, but that may be chance' };
}

/** Returns the rows that name the test of a result. */
export const rowsNaming = ({ failures }: Baseline, result: CaseResult): BaselineRow[] =>
  failures.filter(({ cases }) => cases?.includes(nameOf(result)));

/**
 * Decides what has become of the problem that a row lists for a test. `runs` are the results of that test.
 */
export function changeOfRow(
  { gaps }: Baseline,
  row: BaselineRow,
  test: string,
  runs: readonly CaseResult[],
  passes = row.intermittent ? Infinity : fewestPasses,
): Change {
  const id = idOfRow(row);
  if (runs.some((result) => hasProblemOf(row, result))) return { id, test, state: 'still failing' };

  const isOwn = (check: CheckResult): boolean =>
    runs.some((result) => records(row, { kind: 'violation', ...identityOf(check, result) }));
  return changeOf({ id, test, passes, isOwn, formerGaps: gaps?.[test] ?? 0 }, runs);
}

/**
 * Whether any attempt of the test has the problem of a row. Baselines of schema version 1 list wrong answers
 * as `undecided`.
 */
export const hasProblemOf = (row: BaselineRow, result: CaseResult): boolean =>
  findProblems(result).some(({ problem }) => records(row, problem)) ||
  (row.outcome === 'undecided' && row.harm === 'any' && (result.gaps ?? []).some(isUndecided));

export const worstState = (changes: readonly Pick<Change, 'state'>[]): State =>
  states.find((state) => changes.some((each) => each.state === state)) ?? 'not tested';

/** Whether the result has the failure. */
export const stillFails = ({ id, isOwn }: Pick<Expected, 'id' | 'isOwn'>, result: CaseResult): boolean =>
  isOutcome(id)
    ? findProblems(result).some(({ problem, attempt }) => problem.kind === id && attempt === result)
    : violationsIn(result).some((check) => check.req === id && (isOwn?.(check) ?? true));

/**
 * Says why a result that lacks the failure does not show that it is absent. It returns `undefined` if the
 * test has made the check under the same faults, and has run to its end or at least as far as `before`.
 */
export function whyNotChecked(
  { id, before, formerGaps, isOwn = () => true }: Omit<Expected, 'test' | 'passes'>,
  result: CaseResult,
): string | undefined {
  const { reason = 'the test did not reach the check' } = result;
  if (id === 'undecided' || id === 'unread') return hasVerdict(result) ? undefined : reason;
  if (isGone(result)) return reason;

  const isExcused = ({ checks }: Attempt): boolean =>
    checks.some((check) => check.req === id && isOwn(check) && isBroken(check) && !isCutShort(check));
  if (attemptsOf(result).some(isExcused)) return 'a check of it failed, but that did not count';

  const difference = before && otherConditions(id, before, result);
  if (difference) return difference;
  if (!hasChecked(id, result)) return reason;
  if (before && hasGotAsFar(id, before, result)) return undefined;

  const skipped = newlySkipped(id, before ? partsLeftOut(id, before).length : (formerGaps ?? 0), result);
  if (skipped) return `the test skipped ${skipped}`;
  return hasRunThrough(id, before, result) || hasHeldBesideBugs(id, before, result) ? undefined : reason;
}

/**
 * Whether a generated test has found the requirement right, although other bugs end it early, as they did
 * before. A random history must have met no further bug, because that may come before the step that failed.
 */
function hasHeldBesideBugs(id: string, before: CaseResult | undefined, now: CaseResult): boolean {
  const hasHeld = now.checks.some((check) => check.req === id && check.verdict === 'pass');
  if (!now.isDrawn || !hasHeld || !hasVerdict(now) || (before && !before.endedEarly)) return false;
  if (!isRandomScenario(now)) return true;
  return before !== undefined && violationsIn(now).every(({ req }) => stillFails({ id: req }, before));
}

/** Names what the test has lacked of the faults and the data with which it had failed. */
function otherConditions(id: string, before: CaseResult, now: CaseResult): string | undefined {
  if (roundsBegun(now) < roundsBegun(before)) return 'the test ran fewer rounds of faults';
  if (before.writers && !before.writers.some((name) => now.writers?.includes(name)))
    return 'the restart had the data of other tests';

  const triggers = isOutcome(id)
    ? [before.ending?.trigger]
    : before.checks.filter((check) => check.req === id && isBroken(check)).map(triggerOfCheck);
  if (!triggers.includes('node-loss')) return undefined;
  // After a fix, a power loss may find nothing to remove.
  const performed = [now.faults, now.readBack?.faults, now.readBack?.withoutEffect].flat();
  const lacking = (before.readBack?.faults ?? before.faults ?? []).filter(
    (kind) => !performed.includes(kind),
  );
  return lacking[0] && `the test did not repeat the ${lacking.join(' and the ')}`;
}

/**
 * Whether the test has checked the requirement. A result names one that its case does not declare only if it
 * fails.
 */
function hasChecked(id: string, { checks, reqs, readBack }: CaseResult): boolean {
  if (checks.some((check) => check.req === id && (check.verdict === 'pass' || isViolation(check))))
    return true;
  if (ofAcknowledgedData.some((each) => each === id)) return readBack?.unread === 0;
  return !reqs.includes(id) || checks.length === 0;
}

/**
 * Counts the checks that have held, or only those of one requirement. Only a test that has failed or skipped
 * a part has these counts.
 */
const heldCount = ({ held = {} }: CaseResult, id?: string): number =>
  Object.entries(held).reduce((sum, [name, n]) => sum + (!id || requirementIn(name) === id ? n : 0), 0);

/**
 * Whether the test has checked the requirement as often as before, or has got beyond its former early end.
 */
function hasGotAsFar(id: string, before: CaseResult, now: CaseResult): boolean {
  const failed = before.checks.filter((check) => check.req === id && isBroken(check));
  if (failed.every(isCutShort)) return heldCount(now) > heldCount(before);
  return heldCount(now, id) >= heldCount(before, id) + failed.length;
}

/**
 * Returns the parts that a test has left out and that may contain a check of the requirement. A generated
 * test names the requirements of such a part.
 */
export const partsLeftOut = (id: string, { gaps = [], isDrawn }: CaseResult): Gap[] =>
  gaps.filter(({ requirements }) => requirements.includes(id) || (requirements.length === 0 && !isDrawn));

/** Returns the text of such a part, if the test has left out more of them than when it failed. */
function newlySkipped(id: string, formerCount: number, now: CaseResult): string | undefined {
  const parts = partsLeftOut(id, now);
  return parts.length > formerCount ? parts.at(-1)!.text : undefined;
}

/**
 * Whether the test has run to its end. A fixed test may also return after a check that did not fail before.
 */
function hasRunThrough(id: string, before: CaseResult | undefined, now: CaseResult): boolean {
  if (!hasVerdict(now) || now.ending || now.endedEarly) return false;
  if (before === undefined || now.isDrawn || !hasFailed(now) || isOutcome(id)) return true;
  return violationsIn(now).every(({ req }) => stillFails({ id: req }, before));
}

/**
 * Counts the attempts in which the requirement holds. The caller must have checked the results themselves.
 */
export function passesIn(id: string, runs: readonly CaseResult[]): number {
  const holds = ({ verdict, checks }: Attempt): boolean =>
    checks.some((check) => check.req === id && check.verdict === 'pass') ||
    (['pass', 'warn', 'fail'].includes(verdict) && checks.every(({ req }) => req !== id));
  return runs.length + runs.flatMap(({ otherAttempts = [] }) => otherAttempts).filter(holds).length;
}

/**
 * How many rounds of faults the case has begun. Its counter has the completed ones, so a first round counts
 * as none.
 */
export const roundsBegun = ({ isDrawn, vacuity }: CaseResult): number =>
  isDrawn && vacuity.got.rounds ? vacuity.got.rounds + 1 : 0;

/** The least number of passes after a failure that chance may hide. */
export const fewestPasses = 3;
const mostPasses = 10;
/** The accepted probability that a race which is still there is called fixed. */
const acceptedChance = 0.05;

/**
 * Whether the case went wrong beside others, and was not seen to do so alone. No pass of it alone decides
 * anything then.
 */
export const needsOtherCases = (result: CaseResult): boolean =>
  result.ending?.isRace === true ||
  result.ending?.suspects !== undefined ||
  (isSeenOnce(result) && isIntermittent(result));

/** Whether the result itself shows that its failure does not occur in every run. */
export const isUnsteady = (result: CaseResult): boolean =>
  isIntermittent(result) || isSeenOnce(result) || needsOtherCases(result);

/**
 * How many passes show that a failure is fixed. A run does not repeat wrong data, so that may always be a
 * race.
 */
export function passesNeeded(id: string, failed: CaseResult): number {
  if (isIntermittent(failed)) {
    const { failures, attempts } = attemptCounts(failed);
    const passes = Math.ceil(Math.log(acceptedChance) / Math.log(1 - failures / attempts));
    return Math.min(Math.max(passes, fewestPasses), mostPasses);
  }
  const hasWrongData = failed.checks.some((check) => check.req === id && showsWrongData(check));
  const followsFault = failed.ending?.trigger === 'node-loss';
  return isUnsteady(failed) || isRandomScenario(failed) || hasWrongData || followsFault ? fewestPasses : 1;
}
