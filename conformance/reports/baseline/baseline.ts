/**
 * Known failures: compares results with a baseline.
 *
 * Shape   pure functions. A row has a requirement, a diagnosis, a reason, and the exact names of the cases
 *         that fail in this way. Only where chance decides which case meets a fault does it cover other
 *         cases. It never covers another requirement, a worse consequence or another kind of loss.
 */

import { type RequirementId, requirementIds, requirements } from '../../../spec/requirements/index.ts';
import { failedChecks, hasFailed } from '../../judging/attempts.ts';
import { showsWrongData } from '../../judging/diagnosis/checks.ts';
import {
  type CheckProgress,
  type FailedChecks,
  failedChecksOf,
  harmsRecordsAnew,
  hasWorsened,
  isPartOfFix,
  ofRequirement,
  progressOf,
} from '../../judging/diagnosis/named-checks.ts';
import type { CaseResult, Explanation } from '../../judging/result.ts';
import { caseName, idOf } from '../../judging/result.ts';
import {
  type Conditions,
  isRandomScenario,
  type SeenFailure,
  whyNotRepeated,
} from '../../judging/verdict/comparison.ts';
import { isOfChecker } from '../../judging/verdict/data.ts';
import { isSkipped } from '../../judging/verdict/first-tests.ts';
import { withoutRequiredGaps, withRequiredGap } from '../../judging/verdict/result-gaps.ts';
import { caseIndex } from '../../runner/case-index.ts';
import { ownCheckFor } from '../same-cause.ts';
import { isGrave, mechanismWithKnownBugs, withRepeatedChecks } from './by-chance.ts';
import {
  causeOfVerdict,
  type DiagnosedCheck,
  type Failure,
  type FoundFailure,
  failureOf,
  failuresOf,
  hasDiagnosis,
  inWords,
  isCause,
  isOfPreparation,
  isOfUnreadable,
  isOfVerdict,
  isOfWait,
  isWorseThan,
  keyOf,
  unreadDiagnosis,
} from './diagnoses.ts';
import type { ApiVersions } from './dropped-versions.ts';
import { coversAsFormerCheck } from './former-library-checks.ts';
import {
  coversEveryKind,
  harmsData,
  isOfData,
  lossKindsIn,
  lossKindsOf,
  unrecordedAmong,
} from './known-losses.ts';
import { withNewChecks } from './new-checks.ts';
import { coveringWholeRow, wholeRowOf } from './whole-rows.ts';

/** One known failure with its cases. */
export interface BaselineRow extends Failure, Omit<Explanation, 'requirement'> {
  /** It occurs only in some runs, so a pass does not show that it is gone. */
  readonly intermittent?: boolean;
  /** Names with axis values, such as `produce/acks[version=9]`. */
  readonly cases: readonly string[];
}

/** The content of a baseline file. */
export interface Baseline {
  readonly schemaVersion: 1;
  /** Of the runs that it records. */
  readonly seeds?: readonly number[];
  readonly failures: readonly BaselineRow[];
  /** In the file they are the first of `failures`. */
  readonly wholeRows?: readonly Explanation[];
  /** The failed checks of each listed case. */
  readonly checks?: Readonly<Record<string, FailedChecks>>;
  readonly conditions?: Readonly<Record<string, Conditions>>;
  /** See tested-cases.ts. */
  readonly tested?: readonly string[];
  /** Not in the file: the cases that applied to the subject, by default the tested ones. */
  readonly applicable?: readonly string[];
  /** Not in the file: a failure is new even if its test is not in `tested`. */
  readonly coversAllTests?: true;
  /** What the subject advertised. */
  readonly apiVersions?: ApiVersions;
}

/** What a result is, compared with the baseline. */
export type Comparison =
  | { readonly kind: 'known'; readonly rows: readonly BaselineRow[] }
  | { readonly kind: 'gone'; readonly rows: readonly BaselineRow[] }
  /**
   * The case has not repeated the checks of these rows, its preparation has failed, or its data is unread.
   */
  | { readonly kind: 'undecided'; readonly rows: readonly BaselineRow[]; readonly why: string }
  /** The baseline lacks these failures, and chance explains them (by-chance.ts). `rows` cover the others. */
  | {
      readonly kind: 'chance';
      readonly rows: readonly BaselineRow[];
      readonly failures: readonly FoundFailure[];
      readonly why: string;
    }
  /**
   * `rows` are the failures that were expected in place of these. A test is `unrecorded` if it had no result,
   * or was cut off, when the baseline was written, so that its failure may be older than the baseline.
   */
  | {
      readonly kind: 'new' | 'changed' | 'unrecorded';
      readonly rows: readonly BaselineRow[];
      readonly failures: readonly FoundFailure[];
    };

/**
 * Compares one result; `undefined` if neither the result nor the baseline has a failure, if the case could
 * not run, or if it shows a known bug.
 */
export function compare(baseline: Baseline, result: CaseResult): Comparison | undefined {
  if (result.knownFault) return undefined;
  const name = caseName(result.caseId, result.axes);
  const rows = baseline.failures.filter(({ cases }) => cases.includes(name));
  const failures = failuresOf(result);
  if (failures.length === 0) {
    if (result.isDrawn || (result.verdict !== 'pass' && result.verdict !== 'warn')) return undefined;
    // Data that was unread was no failure, so reading it shows no fix.
    const absent = rows.filter(
      (row) => !mayRecur(row, result) && !mayBeRace(baseline, row, name) && row.diagnosis !== unreadDiagnosis,
    );
    const open = absent.filter((row) => whyOpen(baseline, row, result) !== undefined);
    const gone = absent.filter(
      (row) => !open.includes(row) && !hasMoved(row, result, baseline.conditions?.[name]),
    );
    if (gone.length > 0) return { kind: 'gone', rows: gone };
    return open[0] && { kind: 'undecided', rows: open, why: whyOpen(baseline, open[0], result)! };
  }

  const covering = failures.map((failure) => coveringRow(baseline, failure, result));
  const known = covering.filter((row) => row !== undefined);
  const unlisted = failures.filter((_, at) => covering[at] === undefined);
  if (unlisted.length === 0) return { kind: 'known', rows: known };

  const { unknown, why } = apartFromChance(baseline, unlisted, result);
  if (unknown.length === 0) return { kind: 'chance', rows: known, failures: unlisted, why };
  if (!hasFailed(result)) return { kind: 'undecided', rows, why: causeOfVerdict(result) };
  if (unknown.every(isOfPreparation)) return { kind: 'undecided', rows: known, why: unknown[0]!.cause! };
  if (!hadResult(baseline, rows, result) || wasNotReached(baseline, unknown, result))
    return { kind: 'unrecorded', rows: [], failures: unknown };

  const isNew = result.isDrawn || unknown.some((failure) => isRegression(baseline, failure, result));
  const replaced = isNew ? [] : rows.filter((row) => !covering.includes(row));
  return { kind: replaced.length > 0 ? 'changed' : 'new', rows: replaced, failures: unknown };
}

/** Returns the unlisted failures that chance does not explain, and how it explains the others. */
function apartFromChance(
  baseline: Baseline,
  unlisted: readonly FoundFailure[],
  result: CaseResult,
): { readonly unknown: readonly FoundFailure[]; readonly why: string } {
  const mechanism = baseline.coversAllTests
    ? undefined
    : mechanismWithKnownBugs(result, requirementsOf(baseline));
  if (mechanism !== undefined)
    return {
      unknown: unlisted.filter((failure) => isGrave(failure, result)),
      why: `random steps have found it in ${mechanism}, which has known failures`,
    };

  const repeated = withRepeatedChecks(result);
  const isChanged = repeated.checks.length < result.checks.length && !isRandomScenario(result);
  return {
    unknown: isChanged
      ? failuresOf(repeated).filter((each) => !coveringRow(baseline, each, repeated))
      : unlisted,
    why: 'it did not recur when the test was repeated',
  };
}

/**
 * Whether the test had a result when the baseline was written. A baseline without `tested` covers all tests.
 */
function hadResult(
  { tested, coversAllTests }: Baseline,
  rows: readonly BaselineRow[],
  result: CaseResult,
): boolean {
  if (tested === undefined || coversAllTests) return true;
  if (rows.length > 0) return rows.some((row) => !isOfPreparation(row) || row.intermittent);
  return tested.some((name) => standsFor(name, result));
}

/** Whether the recorded run has cut the test off, so that it may never have made the checks that fail now. */
function wasNotReached(baseline: Baseline, failures: readonly FoundFailure[], result: CaseResult): boolean {
  const { isCutOff = false } = baseline.conditions?.[caseName(result.caseId, result.axes)] ?? {};
  const recorded = recordedFor(baseline, result);
  const isOfLaterCheck = ({ checks }: FoundFailure): boolean => {
    const repeated = Object.entries(checks).filter(([name]) => name in recorded);
    return (
      repeated.length < Object.keys(checks).length && !hasWorsened(recorded, Object.fromEntries(repeated))
    );
  };
  return isCutOff && !baseline.coversAllTests && failures.every(isOfLaterCheck);
}

/** Whether an entry of `tested` names this test. A case that could not start has no axis values. */
export function standsFor(name: string, { caseId, axes }: CaseResult): boolean {
  const own = caseName(caseId, axes);
  return name === caseId || name === own || idOf(name) === own;
}

/** Returns what the baseline has recorded about the failure of the row in one of its cases. */
export function seenBy({ checks, conditions }: Baseline, row: BaselineRow, name: string): SeenFailure {
  const failed = checks?.[name] ?? {};
  const isEnding = isOfVerdict(row) || (isCause(row) && row.requirement in failed);
  return { ...conditions?.[name], requirement: row.requirement, isEnding, failed };
}

/** Why the result says nothing about the failure of the row; `undefined` if it does. */
export function whyOpen(baseline: Baseline, row: BaselineRow, result: CaseResult): string | undefined {
  // The subject has failed nothing in such a row, so any result replaces it, unless the run has cut it off.
  const isCutOff = result.endedEarly && !result.ending && !hasFailed(result);
  if (isOfPreparation(row)) return isCutOff ? 'it did not run to its end' : undefined;
  return whyNotRepeated(seenBy(baseline, row, caseName(result.caseId, result.axes)), result);
}

/** Finds the row of the baseline that makes this failure a known one. */
export function coveringRow(
  baseline: Baseline,
  failure: FoundFailure,
  result: CaseResult,
): BaselineRow | undefined {
  const whole = coveringWholeRow(baseline.wholeRows, failure);
  if (whole) return { ...whole, ...inWords(failure), cases: [caseName(result.caseId, result.axes)] };

  const kinds = lossKindsOf(failure, result);
  const row = rowWithDiagnosis(baseline, failure, result);
  if (unrecordedAmong(baseline, kinds).length > 0)
    return row && coversEveryKind(baseline, row) ? row : undefined;
  return row ?? (kinds.length > 0 && isRandomScenario(result) ? rowOfKind(baseline, kinds[0]!) : undefined);
}

/** Finds a row of a test that has shown this kind of loss, preferably the one about the loss. */
function rowOfKind({ failures, conditions }: Baseline, kind: string): BaselineRow | undefined {
  const rows = failures.filter(({ cases }) =>
    cases.some((name) => conditions?.[name]?.losses?.includes(kind)),
  );
  return rows.find(({ requirement }) => isOfData(requirement)) ?? rows[0];
}

/**
 * Finds the row that covers the failure by its requirement, diagnosis and checks, whatever its kind of loss.
 */
function rowWithDiagnosis(
  baseline: Baseline,
  failure: FoundFailure,
  result: CaseResult,
): BaselineRow | undefined {
  const name = caseName(result.caseId, result.axes);
  const own = baseline.failures.filter(({ cases }) => cases.includes(name));
  if (isOfUnreadable(failure)) return own.find((row) => covers(row, failure));

  const recorded = recordedFor(baseline, result);
  const ofRule = own.find((row) => isSameRule(row, failure));
  const isNew = isRegression(baseline, failure, result);
  // Of the versions of a case that all violate a requirement, the first to run may get another error.
  const coversAsSibling = (row: BaselineRow): boolean =>
    !isNew &&
    ofRule !== undefined &&
    isOfCase(row, result) &&
    covers(row, failure) &&
    isMinor(failure, result);
  const coversOthers = (row: BaselineRow): boolean =>
    coversByChance(row, failure, result) && !isMilder(baseline, row, failure);

  return (
    own.find((row) => !isNew && covers(row, failure)) ??
    own.find((row) => !isNew && coversAsFormerEnding(row, recorded, failure, result)) ??
    own.find((row) => result.surface === 'library' && coversAsFormerCheck(row, recorded, failure)) ??
    rowOfOwnCheck(baseline, failure, result) ??
    rowOfSameCrash(baseline, failure, result) ??
    baseline.failures.find((row) => coversAsSibling(row) || coversOthers(row)) ??
    (!isNew && isPartOfFix(recorded, failure.checks, progressSince(baseline, result)) ? ofRule : undefined)
  );
}

/**
 * Whether a row of any case has recorded this failure, which no case has found: the same requirement and
 * diagnosis, and no milder consequence. `api` is that of the wrong response.
 */
export function hasRecorded(baseline: Baseline, check: DiagnosedCheck, api: string | undefined): boolean {
  const checks = check.consequence ? { [check.req]: check.consequence } : {};
  const failure = { ...failureOf(check), checks, apis: [api] };
  const isRecorded = (row: BaselineRow): boolean => covers(row, failure) && !isMilder(baseline, row, failure);
  return coveringWholeRow(baseline.wholeRows, failure) !== undefined || baseline.failures.some(isRecorded);
}

/**
 * Whether the row has the same early end in the form of an earlier release. That counted it against another
 * requirement of the case, and gave the wrong answers before a crash no rows of their own.
 */
function coversAsFormerEnding(
  row: Failure,
  recorded: FailedChecks,
  failure: FoundFailure,
  result: CaseResult,
): boolean {
  if (failure.cause === undefined)
    return row.diagnosis === result.verdict && Object.keys(failure.checks).every((name) => name in recorded);

  // A history records a promised state that did not come under the bare name of its requirement.
  if (result.isDrawn && isOfWait(row)) return false;
  const isOfEarlyEnd = Object.keys(recorded).length === 0 || row.requirement in recorded;
  return isOfEarlyEnd && hasDiagnosis(row, failure);
}

/**
 * Finds the row of the case's own check for a loss that the checker of acknowledged data reports too. Such a
 * loss needs only that row.
 */
function rowOfOwnCheck(
  baseline: Baseline,
  { requirement }: Failure,
  result: CaseResult,
): BaselineRow | undefined {
  const own = result.checks
    .filter(({ req, verdict }) => req === requirement && verdict === 'fail')
    .map((finding) => {
      const check = ownCheckFor(finding, result);
      return check?.consequence === finding.consequence ? check?.req : undefined;
    });
  if (own.length === 0 || own.includes(undefined)) return undefined;
  const failure = failuresOf(result).find((each) => each.requirement === own[0]);
  return failure && coveringRow(baseline, failure, result);
}

/** For the crash of a random history, finds the row of a test that crashes the broker at the same API. */
function rowOfSameCrash(
  { failures, conditions }: Baseline,
  failure: FoundFailure,
  result: CaseResult,
): BaselineRow | undefined {
  const api = result.ending?.api;
  if (api === undefined || !isOfVerdict(failure) || !isRandomScenario(result)) return undefined;
  return failures.find(
    (row) => covers(row, failure) && row.cases.some((name) => conditions?.[name]?.crashesAt === api),
  );
}

/** Returns the failed checks that the baseline has recorded for this test. */
export const recordedFor = ({ checks }: Baseline, { caseId, axes }: CaseResult): FailedChecks =>
  checks?.[caseName(caseId, axes)] ?? {};

/** How many of the recorded checks of the case hold now. */
export const progressSince = (baseline: Baseline, result: CaseResult): CheckProgress =>
  progressOf(isDecided(result) ? recordedFor(baseline, result) : {}, result);

/**
 * Whether the failure is worse than the recorded checks of its case, or has a further one, whatever its
 * diagnosis.
 */
function isRegression(baseline: Baseline, failure: FoundFailure, result: CaseResult): boolean {
  const recorded = recordedFor(baseline, result);
  if (Object.keys(recorded).length === 0) return false;
  const own = ofRequirement(recorded, failure.requirement);
  const names = Object.keys(own);
  // Its requirement may have been split from a recorded one.
  if (harmsRecordsAnew(Object.values(names.length > 0 ? own : recorded), failure.checks)) return true;
  if (hasWorsened(own, failure.checks)) return true;
  if (result.isDrawn || failure.cause !== undefined || names.length === 0) return false;

  // If the case has run to its end without a recorded name, a release of ktck may have renamed the check.
  const made = { ...result.held, ...failedChecksOf(result) };
  const mayBeRenamed = !result.endedEarly && !names.every((name) => name in made);
  return !mayBeRenamed && Object.keys(failure.checks).some((name) => !(name in own));
}

/** Whether the failure has a worse consequence than the row had in any of its cases. */
const isMilder = (
  { checks }: Baseline,
  { cases, requirement }: BaselineRow,
  failure: FoundFailure,
): boolean =>
  cases.every((name) => hasWorsened(ofRequirement(checks?.[name] ?? {}, requirement), failure.checks));

/**
 * Whether the rule of a row no longer counts in this result because the specification has moved it: to a
 * SHOULD, to a profile that is not claimed, or into a requirement of its own. The subject has not changed
 * then, so the run must not fail.
 */
function hasMoved(row: Failure, { checks, reqs }: CaseResult, { undeclared = [] }: Conditions = {}): boolean {
  if (isOfVerdict(row)) return false;
  const { requirement } = row;
  const own = checks.filter(({ req }) => req === requirement);
  const isUnclaimed = own.length > 0 && own.every(({ verdict }) => verdict === 'inapplicable');
  const isRelaxed = (requirements[requirement as RequirementId]?.level ?? 'MUST') !== 'MUST';
  const isSplit = checks.some(({ req, diag }) => diag !== 'held' && wasPartOf(req, requirement));
  return isUnclaimed || isRelaxed || isSplit || ![...reqs, ...undeclared].includes(requirement);
}

/** Whether the requirement `part` was split from the requirement `whole`. */
const wasPartOf = (part: string, whole: string): boolean =>
  requirements[part as RequirementId]?.splitFrom?.includes(whole) ?? false;

/**
 * Whether the row has the diagnosis and the requirement of the failure. A verdict such as `crash` is about
 * the whole case, whichever of its requirements the row names.
 */
const covers = (row: Failure, failure: FoundFailure): boolean =>
  hasDiagnosis(row, failure) && (isOfVerdict(failure) || isSameRule(row, failure));

/** Whether the row names the requirement of the failure, or the one from which that was split. */
const isSameRule = (row: Failure, { requirement }: Failure): boolean =>
  row.requirement === requirement || wasPartOf(requirement, row.requirement);

/** Whether the row names a test of the result's case, with any parameters. */
const isOfCase = ({ cases }: BaselineRow, { caseId }: CaseResult): boolean =>
  cases.some((name) => idOf(name) === caseId);

/** Whether the failure is a failed check that shows no wrong data. */
const isMinor = (failure: Failure, { checks }: CaseResult): boolean =>
  !isOfVerdict(failure) &&
  !checks.some((check) => check.req === failure.requirement && showsWrongData(check));

/**
 * Whether only the runner's restart after the case has shown the failure. One parameter value of a case keeps
 * its data for that restart, and a budget changes which one.
 */
function isOfFinalRestart({ requirement }: Failure, result: CaseResult): boolean {
  const own = failedChecks(result).filter(({ req }) => req === requirement);
  const isOfRestart = own.length > 0 && own.every((check) => isOfChecker(check) && check.isAfterFault);
  const injectsNoFault = caseIndex.brokers.some(
    ({ id, destructive }) => id === result.caseId && !destructive,
  );
  return isOfRestart && injectsNoFault && !result.isDrawn;
}

/** Whether a check of the failure's requirement has failed after a fault. */
const isAfterFault = ({ requirement }: Failure, result: CaseResult): boolean =>
  failedChecks(result).some((check) => check.req === requirement && check.isAfterFault);

/** Whether the row covers the failure of a case that it does not name. */
function coversByChance(row: BaselineRow, failure: FoundFailure, result: CaseResult): boolean {
  const { isDrawn, ending } = result;
  const isOwnCase = isOfCase(row, result);

  if (isOwnCase && isOfFinalRestart(failure, result) && covers(row, failure)) return true;

  // Another case or situation may have another bug with the same effect on acknowledged data.
  const isHistory = isRandomScenario(result);
  const isListed = isHistory ? isOwnCase : row.cases.includes(caseName(result.caseId, result.axes));
  if (harmsData(failure) && !isListed && (!isHistory || isAfterFault(failure, result))) return false;

  // A history reaches the bugs that other cases have shown.
  if (isHistory && !isOfVerdict(failure) && covers(row, failure)) return true;

  // A race in the creation of topics, or one that ends the broker, hits any case.
  const hitsAnyCase = isOfVerdict(failure)
    ? ending?.cause === 'no-topic' || ending?.isRace === true
    : ending?.cause === 'not-served';
  if (row.intermittent && (isOwnCase || hitsAnyCase) && covers(row, failure)) return true;

  // The run has not repeated the suspects of a crash, and one of them is known to cause it.
  const hasSuspect = !ending?.isRace && ending?.suspects?.some((name) => row.cases.includes(name));
  if (hasSuspect && isOfVerdict(failure) && covers(row, failure)) return true;

  if (!isDrawn || !isOwnCase) return false;
  if (failure.isEnding) return covers(row, failure);
  // Each history meets a violated requirement in another way.
  return !isOfVerdict(row) && !isWorseThan(row, failure) && isSameRule(row, failure);
}

/** Whether the row is marked as intermittent, or an attempt that does not count has shown its failure. */
export const mayRecur = (row: BaselineRow, result: CaseResult): boolean =>
  row.intermittent === true ||
  (result.otherAttempts ?? [])
    .flatMap((each) => failuresOf({ ...result, ...each }))
    .some((each) => covers(row, each));

/**
 * Whether the row has a wrong offset that its test has only met on its way to other requirements. A race may
 * hit any test in this way, so passes of this one show no fix.
 */
export function mayBeRace(
  { checks, conditions }: Baseline,
  { requirement }: BaselineRow,
  name: string,
): boolean {
  const found = Object.values(ofRequirement(checks?.[name] ?? {}, requirement));
  return found.includes('offset') && (conditions?.[name]?.undeclared?.includes(requirement) ?? false);
}

const expectations = {
  known: 'expected',
  chance: 'expected',
  undecided: 'expected',
  gone: 'stale',
  new: 'new',
  changed: 'unexpected',
  unrecorded: 'unexpected',
} as const;

/** Compares the result with the baseline, and marks it with its expectation and its row. */
export function marked(baseline: Baseline, stored: CaseResult): CaseResult {
  const result = unmarked(stored);
  const comparison = compare(baseline, result);
  if (comparison === undefined || (comparison.kind === 'undecided' && !hasFailed(result))) return result;

  const [row] = comparison.rows;
  const explanations = failuresOf(result).flatMap((failure): Explanation[] => {
    const covering = coveringRow(baseline, failure, result);
    if (covering === undefined) return [];
    const { api, reason, issue, onPurpose } = covering;
    const optional = { ...(api && { api }), ...(issue && { issue }), ...(onPurpose && { onPurpose }) };
    const kind = isOfUnreadable(failure) && { isUnreadable: true };
    return [{ requirement: failure.requirement, reason, ...optional, ...kind }];
  });
  return {
    ...(comparison.kind === 'undecided' ? withRequiredGap(result, 'not-occurred', comparison.why) : result),
    checks: withNewChecks(
      result,
      'failures' in comparison ? comparison.failures : [],
      recordedFor(baseline, result),
      unrecordedAmong(baseline, lossKindsIn(result)),
    ),
    ...(explanations.length > 0 && { explanations }),
    expectation: expectations[comparison.kind],
    ...(comparison.kind === 'unrecorded' && { isUnrecorded: true }),
    ...(row ? { baselineRow: `${keyOf(row)}: ${row.reason}` } : {}),
    ...(comparison.kind === 'chance' && {
      isFoundByChance: true,
      baselineRow: `found by chance: ${comparison.why}`,
    }),
  };
}

/** Whether a baseline has marked the result as one of a case that can no longer run. */
export const isNoLongerTested = (result: CaseResult): boolean =>
  isSkipped(result) && result.expectation === 'new' && result.ending?.cause !== 'too-little-evidence';

/** Removes the marks of a baseline. The result of a continued run may have been compared with another one. */
function unmarked(stored: CaseResult): CaseResult {
  const { isUnrecorded: _unrecorded, isFoundByChance: _chance, ...compared } = stored;
  const { baselineRow, explanations: _explanations, ...result } = compared;
  const rest = withoutRequiredGaps(result);
  if (isNoLongerTested(result))
    return { ...rest, expectation: result.verdict === 'inapplicable' ? 'expected' : 'unexpected' };
  if (baselineRow === undefined) return result;
  return {
    ...(hasFailed(result) ? rest : result),
    expectation: result.verdict === 'pass' ? 'expected' : 'unexpected',
  };
}

/**
 * Whether the result can confirm or remove a row: it is a pass, or a failure other than a known bug. A case
 * that could not run, or that ktck or an adapter broke, decides nothing.
 */
export const isDecided = (result: CaseResult): boolean =>
  result.verdict === 'pass' ||
  result.verdict === 'warn' ||
  (failuresOf(result).length > 0 && !result.knownFault);

/** The requirements that have a row, or name an API that has one. */
export const requirementsOf = ({ failures, wholeRows = [] }: Baseline): string[] => [
  ...failures.map(({ requirement }) => requirement),
  ...requirementIds.filter((id) => wholeRowOf(wholeRows, id)),
];
