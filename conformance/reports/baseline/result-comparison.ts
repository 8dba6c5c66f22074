/** Decides whether the failures of a result are known to a baseline, new or gone. */

import { type RequirementId, requirements } from '../../../spec/requirements/index.ts';
import { hasFailed, isGone } from '../../judging/attempts.ts';
import { hasWorsened, ofRequirement } from '../../judging/diagnosis/named-checks.ts';
import type { CaseResult } from '../../judging/result.ts';
import { caseName } from '../../judging/result.ts';
import { type Conditions, whyNotRepeated } from '../../judging/verdict/comparison.ts';
import { type Baseline, type BaselineRow, recordedFor, seenBy, standsFor } from './baseline.ts';
import { apartFromChance } from './by-chance.ts';
import { coveringRow, covers, isRegression, wasPartOf } from './covering-row.ts';
import {
  causeOfVerdict,
  type Failure,
  type FoundFailure,
  failuresOf,
  isOfPreparation,
  isOfVerdict,
  unreadDiagnosis,
} from './diagnoses.ts';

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

/**
 * Whether the test had a result when the baseline was written. For a crash it is enough that the broker had
 * survived the test. A baseline without `tested` covers all tests.
 */
function hadResult(
  { tested, coversAllTests }: Baseline,
  rows: readonly BaselineRow[],
  result: CaseResult,
): boolean {
  if (tested === undefined || coversAllTests) return true;
  if (rows.length > 0) return isGone(result) || rows.some((row) => !isOfPreparation(row) || row.intermittent);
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

/** Why the result says nothing about the failure of the row; `undefined` if it does. */
export function whyOpen(baseline: Baseline, row: BaselineRow, result: CaseResult): string | undefined {
  // The subject has failed nothing in such a row, so any result replaces it, unless the run has cut it off.
  const isCutOff = result.endedEarly && !result.ending && !hasFailed(result);
  if (isOfPreparation(row)) return isCutOff ? 'it did not run to its end' : undefined;
  return whyNotRepeated(seenBy(baseline, row, caseName(result.caseId, result.axes)), result);
}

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
