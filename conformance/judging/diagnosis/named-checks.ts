/**
 * Compares the failed checks of a case with those of an earlier run, by their names (check-names.ts).
 *
 * Shape   pure functions. A check that was not reached neither holds nor fails. The labels of a drawn case
 *         depend on its steps, so its checks are named by their requirements alone.
 */
import { ofAcknowledgedData } from '../../../spec/requirements/ack.ts';
import { isHarmless } from '../../driver/checks/consequences.ts';
import { type Consequence, consequences } from '../../driver/checks/meaning.ts';
import type { CaseResult, CheckResult } from '../result.ts';
import { checkName, requirementIn } from './check-names.ts';
import { consequenceOfCheck, isCutShort } from './checks.ts';

/** The worst consequence of each failed check, by its name. */
export type FailedChecks = Readonly<Record<string, Consequence>>;

/** Of checks that had failed: how many they were, and the names of those that hold now. */
export interface CheckProgress {
  readonly failed: number;
  readonly hold: readonly string[];
}

const rankOf = (consequence: Consequence): number => consequences.indexOf(consequence);

/**
 * The case ended for want of a usable response. That is no failed check of the requirement against which it
 * is counted.
 */
export const isEarlyEnd = (check: CheckResult): boolean => isCutShort(check) && check.path === undefined;

export const nameOfCheck = ({ isDrawn }: CaseResult, check: CheckResult): string =>
  isDrawn || isEarlyEnd(check) ? check.req : checkName(check.req, check.path);

export const failedChecksOf = (
  result: CaseResult,
  some: readonly CheckResult[] = result.checks.filter(({ verdict }) => verdict === 'fail'),
): FailedChecks => worstOfEach(some.map((check) => [nameOfCheck(result, check), consequenceOfCheck(check)]));

/** Reports of earlier releases have no consequences. */
const isRated = ({ checks }: CaseResult): boolean =>
  checks.every(({ verdict, consequence }) => verdict !== 'fail' || consequence !== undefined);

const worstOfEach = (named: [string, Consequence][]): FailedChecks =>
  Object.fromEntries(named.toSorted(([, a], [, b]) => rankOf(b) - rankOf(a)));

/** The checks that a baseline records after this result. Failures that depend on chance stay. */
export function changedChecks(
  before: FailedChecks,
  result: CaseResult,
  { adds, mayVary }: Record<'adds' | 'mayVary', boolean>,
): FailedChecks {
  const gone = mayVary ? [] : adds ? Object.keys(before) : progressOf(before, result).hold;
  const kept = Object.entries(before).filter(([name]) => !gone.includes(name));
  return worstOfEach([...kept, ...Object.entries(adds && isRated(result) ? failedChecksOf(result) : {})]);
}

export const ofRequirement = (checks: FailedChecks, id: string): FailedChecks =>
  Object.fromEntries(Object.entries(checks).filter(([name]) => requirementIn(name) === id));

/**
 * The runner also notes parts of its own, such as the restart after a case. A pass has `held` only if the
 * case itself left something out.
 */
export const hasLeftOutChecks = ({ verdict, leftOut, held }: CaseResult): boolean =>
  leftOut !== undefined && (verdict !== 'pass' || held !== undefined);

const hasPassedWhole = (result: CaseResult): boolean =>
  (result.verdict === 'pass' || result.verdict === 'warn') && !result.ending && !hasLeftOutChecks(result);

/** The names that hold in this result. */
export function holding(names: readonly string[], result: CaseResult): string[] {
  const { checks, ending, held = {} } = result;
  const failed = failedChecksOf(
    result,
    checks.filter(({ diag }) => diag !== 'held'),
  );
  // The checks of acknowledged data, and those of earlier releases, hold without names.
  const named = new Set(Object.keys(held).map(requirementIn));
  const whole = checks
    .filter(
      ({ req, verdict }) => verdict === 'pass' && !ending && !hasLeftOutChecks(result) && !named.has(req),
    )
    .map(({ req }) => req);

  // A part that the runner has left out may be the read that had found harm to acknowledged data.
  const mayBeUnread = (name: string): boolean =>
    result.leftOut !== undefined && ofAcknowledgedData.some((id) => id === requirementIn(name));
  return names.filter(
    (name) =>
      !(name in failed) &&
      !mayBeUnread(name) &&
      (hasPassedWhole(result) || name in held || whole.includes(requirementIn(name))),
  );
}

export function progressOf(before: FailedChecks, now: CaseResult): CheckProgress {
  const names = now.isDrawn ? [] : Object.keys(before).filter((name) => name !== requirementIn(name));
  return { failed: names.length, hold: holding(names, now) };
}

export const progressText = ({ failed, hold }: CheckProgress): string =>
  `${hold.length} of ${failed} now ${hold.length === 1 ? 'holds' : 'hold'}`;

export const totalProgress = (all: readonly CheckProgress[]): CheckProgress => ({
  failed: all.reduce((sum, { failed }) => sum + failed, 0),
  hold: all.flatMap(({ hold }) => hold),
});

export const progressLines = (progress: CheckProgress): string[] =>
  progress.hold.length > 0 ? [`Failed checks: ${progressText(progress)}`] : [];

/** Whether records are lost or wrong now, and all earlier failures were milder. */
export function harmsRecordsAnew(before: readonly Consequence[], now: FailedChecks): boolean {
  return Object.values(now).some(
    (found) => rankOf(found) <= rankOf('records') && before.every((each) => rankOf(found) < rankOf(each)),
  );
}

/**
 * Whether a check harms applications more than it did. One with a new name is compared with all earlier ones.
 */
export function hasWorsened(before: FailedChecks, now: FailedChecks): boolean {
  return Object.entries(now).some(([name, found]) => {
    const earlier = name in before ? [before[name]!] : Object.values(before);
    return !isHarmless(found) && earlier.length > 0 && earlier.every((each) => rankOf(found) < rankOf(each));
  });
}

/**
 * Whether another diagnosis is part of a fix: the checks had failed before, and others hold now or these harm
 * no application.
 */
export function isPartOfFix(before: FailedChecks, now: FailedChecks, { hold }: CheckProgress): boolean {
  const names = Object.keys(now);
  if (names.length === 0 || !names.every((name) => name in before)) return false;
  return hold.length > 0 || Object.values(now).every(isHarmless);
}
