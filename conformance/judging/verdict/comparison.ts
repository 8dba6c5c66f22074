/**
 * Compares a failure of one run with the same test in another run. `verify`, `diff` and baselines all decide
 * by it.
 *
 * Shape   pure functions. A failure is one requirement in one test, or an outcome of the whole test. Only ids
 *         and counts are compared, and never a text.
 */

import { ofAcknowledgedData } from '../../../spec/requirements/ack.ts';
import { isAboutData } from '../../driver/checks/consequences.ts';
import { isUndecided } from '../../driver/gaps.ts';
import { grouped } from '../../driver/grouped.ts';
import { attemptCounts, attemptsOf, hasFailed, isGone, isIntermittent } from '../attempts.ts';
import { requirementIn } from '../diagnosis/check-names.ts';
import { isCutShort, isViolation, showsWrongData, triggerOfCheck } from '../diagnosis/checks.ts';
import { type Attempt, type CaseResult, type CheckResult, caseName, idOf } from '../result.ts';
import { harmsData } from './data-rule.ts';
import { repeatsLoss } from './one-loss.ts';
import { ownResult } from './open-answers.ts';
import { classifyResponse } from './rule.ts';

/** What has become of a failure, from the worst. */
export const states = ['newly failing', 'still failing', 'not tested', 'fixed'] as const;
export type State = (typeof states)[number];

/** The ways in which a test goes wrong without violating a requirement, each with its title. */
export const outcomes = {
  crash: 'The broker crashes or hangs',
  unread: 'Acknowledged data cannot be read back',
  undecided: 'A test is undecided',
} as const;
export type Outcome = keyof typeof outcomes;

export const isOutcome = (id: string): id is Outcome => Object.hasOwn(outcomes, id);

/** One requirement that a test violates, or one of its outcomes. */
export interface TestFailure {
  /** The id of the requirement, or the outcome. */
  readonly id: string;
  readonly test: string;
  /** The steps of the test depend on the seed. */
  readonly isGenerated: boolean;
  /** Of the restart after the tests: the cases whose data has gone wrong. */
  readonly writers?: readonly string[];
  /** Data is lost or changed. */
  readonly harmsData: boolean;
  /** The API of each response that it is about. */
  readonly apis: readonly (string | undefined)[];
}

/** Returns the name of a test: its case id with its parameter values. */
export const nameOf = ({ caseId, axes }: CaseResult): string => caseName(caseId, axes);

/** Whether the test has failed, but no repetition has confirmed that. */
const isSeenOnce = ({ ending }: CaseResult): boolean => ending?.cause === 'not-repeated';

const hasVerdict = (result: CaseResult): boolean =>
  ['pass', 'warn', 'fail'].includes(ownResult(result).verdict);

/** Whether the check did not hold, even if it was excused or only warns. */
const isBroken = ({ diag, verdict }: CheckResult): boolean =>
  diag !== 'held' && verdict !== 'pass' && verdict !== 'inapplicable';

/** Returns the checks that the test has violated. The end of a broker explains all but wrong responses. */
function violationsIn(result: CaseResult): CheckResult[] {
  if (isSeenOnce(result)) return result.checks.filter(({ verdict }) => verdict === 'inconclusive');
  const isWrongAnswer = (check: CheckResult): boolean =>
    harmsData(check) ||
    isAboutData(check.consequence) ||
    (check.difference !== undefined && classifyResponse(check) === 'wrong');
  return result.checks.filter((check) => isViolation(check) && (hasVerdict(result) || isWrongAnswer(check)));
}

/** Returns the outcomes of a test. */
function outcomesOf(result: CaseResult): Outcome[] {
  const { verdict, whyUnread, ending, gaps = [] } = result;
  const isInconclusive =
    verdict === 'inconclusive' && !whyUnread && !(isSeenOnce(result) && violationsIn(result)[0]);
  const found: Record<Outcome, boolean> = {
    crash: isGone(result),
    unread: whyUnread !== undefined,
    undecided: isInconclusive || ending?.cause === 'too-little-evidence' || gaps.some(isUndecided),
  };
  return (Object.keys(found) as Outcome[]).filter((outcome) => found[outcome]);
}

/**
 * Returns the failures of a test, with each loss once. A warning is none unless data is lost, nor is an error
 * of ktck, an adapter or the machine.
 */
export function failuresIn(result: CaseResult): TestFailure[] {
  const { verdict, ending, exchange, isDrawn } = result;
  if (verdict === 'kit-fault' || verdict === 'harness-fault' || ending?.cause === 'machine') return [];

  const writers = result.writers && [...new Set(result.writers.map(idOf))].sort();
  const common = { test: nameOf(result), isGenerated: isDrawn === true, ...(writers && { writers }) };
  const failed = violationsIn(result).filter(
    (check) => (check.verdict !== 'warn' || harmsData(check)) && !repeatsLoss(check, result),
  );
  return [
    ...outcomesOf(result).map((id) => ({ ...common, id, harmsData: false, apis: [exchange?.api] })),
    ...[...grouped(failed, ({ req }) => req)].map(([id, checks]) => ({
      ...common,
      id,
      harmsData: checks.some(harmsData),
      apis: checks.map((check) => check.exchange?.api),
    })),
  ];
}

/** A failure that an earlier run has had. */
export interface Expected {
  readonly id: string;
  readonly test: string;
  /** How often the test must pass. */
  readonly passes: number;
  /** The result that has shown it. A baseline does not keep that. */
  readonly before?: CaseResult;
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

/** Returns the worst state of some changes. */
export const worstState = (changes: readonly Pick<Change, 'state'>[]): State =>
  states.find((state) => changes.some((each) => each.state === state)) ?? 'not tested';

/** Whether the result has the failure. */
export const stillFails = ({ id, isOwn }: Pick<Expected, 'id' | 'isOwn'>, result: CaseResult): boolean =>
  isOutcome(id)
    ? outcomesOf(result).includes(id)
    : violationsIn(result).some((check) => check.req === id && (isOwn?.(check) ?? true));

/**
 * Says why a result that lacks the failure does not show that it is absent. It returns `undefined` if the
 * test has made the check under the same faults, and has run to its end or at least as far as `before`.
 */
export function whyNotChecked(
  { id, before, isOwn = () => true }: Omit<Expected, 'test' | 'passes'>,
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

  const skipped = newlySkipped(id, before, result);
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
  if (roundsBegun(now) < roundsBegun(before)) return 'the test played fewer rounds of faults';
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
 * Counts the checks that have held in a test that failed or skipped a part, or only those of one requirement.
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
 * Returns the text of a part that the test has skipped now and not before, if that may contain the check. A
 * generated test names the requirements of such a part. Without an earlier result, what the subject does not
 * offer counts as skipped before.
 */
function newlySkipped(id: string, before: CaseResult | undefined, now: CaseResult): string | undefined {
  const partsOf = ({ gaps = [], isDrawn }: CaseResult): { key: string; text: string }[] =>
    gaps
      .filter(({ requirements }) => requirements.includes(id) || (requirements.length === 0 && !isDrawn))
      .map(({ requirements, cause, text }) => ({ key: requirements.length > 0 ? id : cause, text }));
  const former = before ? partsOf(before).map(({ key }) => key) : ['not-offered', 'known-bug'];
  return partsOf(now).find(({ key }) => !former.includes(key))?.text;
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
