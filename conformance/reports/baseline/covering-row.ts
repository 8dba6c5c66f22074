/**
 * Finds the row of a baseline that makes a failure a known one.
 *
 * Shape   pure functions. A row covers the cases that it names, and other cases only where chance decides
 *         which one meets a fault. It never covers another requirement, a worse consequence or another kind
 *         of loss.
 */

import { type RequirementId, requirements } from '../../../spec/requirements/index.ts';
import { failedChecks } from '../../judging/attempts.ts';
import { showsWrongData } from '../../judging/diagnosis/checks.ts';
import {
  type FailedChecks,
  failedChecksOf,
  harmsRecordsAnew,
  hasWorsened,
  isPartOfFix,
  ofRequirement,
} from '../../judging/diagnosis/named-checks.ts';
import type { CaseResult } from '../../judging/result.ts';
import { caseName, idOf } from '../../judging/result.ts';
import { isRandomScenario } from '../../judging/verdict/comparison.ts';
import { isOfChecker } from '../../judging/verdict/data.ts';
import { caseIndex } from '../../runner/case-index.ts';
import { ownCheckFor } from '../same-cause.ts';
import { type Baseline, type BaselineRow, progressSince, recordedFor } from './baseline.ts';
import {
  type DiagnosedCheck,
  type Failure,
  type FoundFailure,
  failureOf,
  failuresOf,
  hasDiagnosis,
  inWords,
  isOfUnreadable,
  isOfVerdict,
  isOfWait,
  isWorseThan,
} from './diagnoses.ts';
import { coversAsFormerCheck } from './former-library-checks.ts';
import {
  coversEveryKind,
  harmsData,
  isOfData,
  lossKindsOf,
  noticedKindsIn,
  unrecordedAmong,
} from './known-losses.ts';
import { coveringWholeRow } from './whole-rows.ts';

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
  if (row) return row;
  if (kinds.length === 0) return rowOfNoticedKinds(baseline, failure, result);
  return isRandomScenario(result) ? rowOfKind(baseline, kinds[0]!) : undefined;
}

/**
 * For a loss that only the case has noticed, finds a row of a test that has noticed each of its kinds. That
 * is the same test, or for a random history any test. A race decides which checks such a loss fails.
 */
function rowOfNoticedKinds(
  { failures, conditions, checks }: Baseline,
  { requirement }: Failure,
  result: CaseResult,
): BaselineRow | undefined {
  const kinds = noticedKindsIn(result, requirement);
  if (kinds.length === 0) return undefined;

  const own = caseName(result.caseId, result.axes);
  const hasNoticed = (name: string): boolean =>
    (name === own || isRandomScenario(result)) &&
    kinds.every((kind) => conditions?.[name]?.noticedLosses?.includes(kind));
  const isOfLoss = (row: BaselineRow, name: string): boolean =>
    Object.values(ofRequirement(checks?.[name] ?? {}, row.requirement)).includes('lost');
  return failures.find((row) => row.cases.some((name) => hasNoticed(name) && isOfLoss(row, name)));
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

/**
 * Whether the failure is worse than the recorded checks of its case, or has a further one, whatever its
 * diagnosis.
 */
export function isRegression(baseline: Baseline, failure: FoundFailure, result: CaseResult): boolean {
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

/** Whether the requirement `part` was split from the requirement `whole`. */
export const wasPartOf = (part: string, whole: string): boolean =>
  requirements[part as RequirementId]?.splitFrom?.includes(whole) ?? false;

/**
 * Whether the row has the diagnosis and the requirement of the failure. A verdict such as `crash` is about
 * the whole case, whichever of its requirements the row names.
 */
export const covers = (row: Failure, failure: FoundFailure): boolean =>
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
export function isOfFinalRestart({ requirement }: Failure, result: CaseResult): boolean {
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
