/** Changes a baseline to the results of a run. */

import { isIntermittent } from '../../judging/attempts.ts';
import {
  changedChecks,
  type FailedChecks,
  failedChecksOf,
  ofRequirement,
} from '../../judging/diagnosis/named-checks.ts';
import { type CaseResult, caseName, idOf } from '../../judging/result.ts';
import { type Conditions, conditionsOf, needsOtherCases } from '../../judging/verdict/comparison.ts';
import { type Baseline, type BaselineRow, isDecided, recordedFor } from './baseline.ts';
import { withRepeatedChecks } from './by-chance.ts';
import { coveringRow } from './covering-row.ts';
import {
  type Failure,
  type FoundFailure,
  failuresOf,
  hasDiagnosis,
  inWords,
  isOfPreparation,
  isOfVerdict,
  keyOf,
} from './diagnoses.ts';
import { lossKindsIn, noticedKindsIn } from './known-losses.ts';
import { compare, mayRecur, whyOpen } from './result-comparison.ts';
import { declinedAmong } from './tested-cases.ts';
import { coveringWholeRow } from './whole-rows.ts';

/** How a baseline is changed. */
export interface Change {
  readonly results: readonly CaseResult[];
  /** Whether the suite still has a case. */
  readonly exists: (caseId: string) => boolean;
  /** The requirements that a case of the suite declares. */
  readonly declared?: (caseId: string) => readonly string[] | undefined;
  /** The reason for new failures; without it none is added. */
  readonly reason?: string;
  /** Marks the new failures, and those that did not occur, as intermittent. */
  readonly intermittent?: boolean | undefined;
}

/**
 * Removes failures that went away, and adds new ones if there is a reason for them. Cases that did not run
 * keep their rows.
 */
export function changed(baseline: Baseline, change: Change): Baseline {
  const decided = new Map(
    change.results.filter(isDecided).map((result) => [caseName(result.caseId, result.axes), result]),
  );
  const failures = changedRows(baseline, decided, change);
  const names = [...new Set(failures.flatMap(({ cases }) => cases))].sort();
  const records = names.map((name) => {
    const rows = failures.filter(({ cases }) => cases.includes(name));
    return [name, recordOf(baseline, name, rows, decided.get(name), change)] as const;
  });
  const [checks, conditions] = (['checks', 'conditions'] as const).map((part) =>
    records.map(([name, record]) => [name, record[part]] as const).filter(([, value]) => !isEmpty(value)),
  );
  return {
    schemaVersion: 1,
    failures,
    ...(baseline.wholeRows && { wholeRows: baseline.wholeRows }),
    ...(checks!.length > 0 && { checks: Object.fromEntries(checks!) as Record<string, FailedChecks> }),
    ...(conditions!.length > 0 && { conditions: Object.fromEntries(conditions!) }),
  };
}

const isEmpty = (value: object): boolean => Object.keys(value).length === 0;

/** Returns the failed checks and the conditions that the baseline keeps for a test beside its rows. */
function recordOf(
  baseline: Baseline,
  name: string,
  rows: readonly BaselineRow[],
  result: CaseResult | undefined,
  { reason, declared }: Change,
): { readonly checks: FailedChecks; readonly conditions: Conditions } {
  const adds = reason !== undefined;
  const before = { checks: baseline.checks?.[name] ?? {}, conditions: baseline.conditions?.[name] ?? {} };
  // Without its former checks, a row would cover the new failure.
  if (result === undefined || !(adds || compare(baseline, result)?.kind === 'known')) return before;
  const former = baseline.failures.filter(({ cases }) => cases.includes(name));
  const failures = failuresOf(result);
  const isOpen = former.some(
    (row) =>
      !(isOfVerdict(row) && failures.some((each) => isRowOf(row, each))) && whyOpen(baseline, row, result),
  );
  const mayVary = isOpen || result.isDrawn === true || rows.some(({ intermittent }) => intermittent);
  const isCurrent = adds && !isOpen && failures.some((each) => !isOfPreparation(each));
  const ofCase = declared?.(result.caseId) ?? result.reqs;
  const undeclared = [...new Set(rows.map((row) => row.requirement))].filter((id) => !ofCase.includes(id));
  const isCutOff = result.isCutOff && (former.length === 0 || before.conditions.isCutOff);
  const conditions = isCurrent
    ? { ...conditionsOf(result), ...(undeclared.length > 0 && { undeclared }), ...(isCutOff && { isCutOff }) }
    : before.conditions;
  const kindsAfter = (recorded: readonly string[] = [], found: readonly string[]): string[] =>
    [...new Set([...(mayVary || !adds ? recorded : []), ...(adds ? found : [])])].sort();
  const losses = kindsAfter(before.conditions.losses, lossKindsIn(result));
  const noticedLosses = kindsAfter(before.conditions.noticedLosses, noticedKindsIn(result));
  return {
    checks: changedChecks(before.checks, result, { adds, mayVary }),
    conditions: {
      ...conditions,
      ...(losses.length > 0 && { losses }),
      ...(noticedLosses.length > 0 && { noticedLosses }),
    },
  };
}

/**
 * Returns the rows of the baseline after these results, sorted. A row stays if its checks were not made
 * again. One pass removes even the row of a loss, although that may be a race, so that the next loss fails
 * the build. A new row is intermittent if its failure did not occur in every attempt, or needs other cases.
 */
function changedRows(
  baseline: Baseline,
  decided: ReadonlyMap<string, CaseResult>,
  { results, exists, reason, intermittent }: Change,
): BaselineRow[] {
  const violated = new Set([...decided.values()].flatMap(failuresOf).map(({ requirement }) => requirement));
  const stays = (row: BaselineRow, result: CaseResult): boolean =>
    mayRecur(row, result) ||
    failuresOf(result).some((failure) => isRowOf(row, failure)) ||
    whyOpen(baseline, row, result) !== undefined ||
    // Another seed may meet it again.
    (result.isDrawn === true && (reason !== undefined || violated.has(row.requirement)));
  const isWhole = (failure: FoundFailure): boolean =>
    coveringWholeRow(baseline.wholeRows, failure) !== undefined;
  const rows = new Map<string, BaselineRow>();
  const add = ({ cases: _cases, ...row }: BaselineRow, name: string): void => {
    const key = `${keyOf(row)} ${row.reason} ${row.issue} ${row.intermittent} ${row.onPurpose}`;
    rows.set(key, { ...row, cases: [...(rows.get(key)?.cases ?? []), name] });
  };
  for (const row of baseline.failures)
    for (const name of row.cases.filter((each) => exists(idOf(each)))) {
      const result = decided.get(name);
      if (result && failuresOf(result).some((each) => isRowOf(row, each) && isWhole(each))) continue;
      if (intermittent && result && (!stays(row, result) || hasOtherChecks(baseline, row, result)))
        add({ ...row, intermittent }, name);
      else if (result === undefined || stays(row, result)) add(row, name);
    }
  for (const [name, result] of decided) {
    const own = baseline.failures.filter(({ cases }) => cases.includes(name));
    const isFlaky = intermittent || isIntermittent(result) || needsOtherCases(result);
    const repeated = failuresOf(withRepeatedChecks(result)).map(keyOf);
    const unlisted = failuresOf(result).filter(
      (each) => !isWhole(each) && !own.some((row) => isRowOf(row, each)),
    );
    for (const failure of unlisted) {
      const { requirement, diagnosis } = inWords(failure);
      // The rest of a partial fix keeps its reason.
      const former = result.isDrawn
        ? undefined
        : coveringRow({ ...baseline, failures: own }, failure, result);
      const known =
        former ?? (reason === undefined ? undefined : { requirement, diagnosis, reason, cases: [] });
      const mark = (isFlaky || !repeated.includes(keyOf(failure))) && { intermittent: true };
      if (known) add({ ...known, requirement, diagnosis, ...mark }, name);
    }
  }
  if (intermittent && reason !== undefined)
    for (const { caseId, axes, reqs, verdict } of declinedAmong(results, baseline))
      add(
        { requirement: reqs[0]!, diagnosis: verdict, reason, intermittent, cases: [] },
        caseName(caseId, axes),
      );

  return [...rows.values()]
    .map((row) => ({ ...row, cases: [...new Set(row.cases)].sort() }))
    .sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1));
}

/** Whether checks of the row's requirement have come or gone. */
function hasOtherChecks(baseline: Baseline, row: BaselineRow, result: CaseResult): boolean {
  const [before, now] = [recordedFor(baseline, result), failedChecksOf(result)].map((checks) =>
    Object.keys(ofRequirement(checks, row.requirement)).sort().join(),
  );
  return !result.isDrawn && before !== '' && before !== now && whyOpen(baseline, row, result) === undefined;
}

const isRowOf = (row: Failure, failure: FoundFailure): boolean =>
  row.requirement === failure.requirement && hasDiagnosis(row, failure);

/** Lists each failing test of the baseline as one line, so that two baselines can be compared. */
export const linesOf = ({ failures }: Baseline): string[] =>
  failures.flatMap((row) =>
    row.cases.map((name) => `${keyOf(row)}  ${name}${row.intermittent ? ' (flaky)' : ''}`),
  );
