/**
 * Compares a result with a baseline, and writes that into the fields from which `assess` derives the exit
 * code.
 */

import { hasFailed, hasRequiredGap } from '../../judging/attempts.ts';
import type { CaseResult, Explanation } from '../../judging/result.ts';
import {
  type Change,
  changeOf,
  failuresIn,
  fewestPasses,
  isOutcome,
  nameOf,
  type TestFailure,
} from '../../judging/verdict/comparison.ts';
import { openAnswersOf } from '../../judging/verdict/open-answers.ts';
import { withoutRequiredGaps } from '../../judging/verdict/result-gaps.ts';
import { type Baseline, type BaselineRow, idOfRow, rowFor } from './baseline.ts';
import { isNoLongerTested } from './tested-cases.ts';

/**
 * Decides what has become of the failure that a row lists for a test. `runs` are the results of that test.
 */
export const changeOfRow = (row: BaselineRow, test: string, runs: readonly CaseResult[]): Change =>
  changeOf({ id: idOfRow(row), test, passes: row.intermittent ? Infinity : fewestPasses }, runs);

/** Returns the rows that name the test of a result. */
export const rowsNaming = ({ failures }: Baseline, result: CaseResult): BaselineRow[] =>
  failures.filter(({ cases }) => cases?.includes(nameOf(result)));

/** Whether the failure gives exit code 1. The others leave a run undecided. */
export const failsRun = ({ id }: Pick<TestFailure, 'id'>): boolean => id !== 'undecided' && id !== 'unread';

/** Marks a result with the rows that cover its failures, and with whether it is as the baseline expects. */
export function marked(baseline: Baseline, stored: CaseResult): CaseResult {
  const result = unmarked(stored);
  if (result.knownFault) return result;

  const failures = failuresIn(result);
  const explanations = failures.flatMap((failure) => explanationOf(failure, rowFor(baseline, failure)));
  const explained = { ...result, ...(explanations.length > 0 && { explanations }) };
  const deciding = hasFailed(result) ? failures.filter(failsRun) : failures;
  const rowOf = (failure: TestFailure): BaselineRow | undefined =>
    rowFor(baseline, failure) ??
    (failure.id === 'undecided' ? rowOfOpenAnswers(baseline, result) : undefined);
  if (deciding.some((failure) => !rowOf(failure)))
    return hasFailed(result) ? { ...explained, expectation: 'new' } : explained;

  const test = nameOf(result);
  const fixed = rowsNaming(baseline, result).find(
    (row) => changeOfRow(row, test, [result]).state === 'fixed',
  );
  const hasPassed = result.verdict === 'pass' || result.verdict === 'warn';
  const row = fixed ?? (deciding[0] && !hasPassed ? rowOf(deciding[0]) : undefined);
  if (row === undefined) return explained;
  return {
    ...explained,
    expectation: fixed ? 'stale' : 'expected',
    baselineRow: `${idOfRow(row)}: ${row.reason}`,
  };
}

/** Returns a row of the wrong answers that leave a test inconclusive, if the baseline lists each of them. */
function rowOfOpenAnswers({ failures }: Baseline, result: CaseResult): BaselineRow | undefined {
  const rows = openAnswersOf(result).map((id) => failures.find((row) => idOfRow(row) === id));
  return rows.every(Boolean) && !hasRequiredGap(result) ? rows[0] : undefined;
}

/** Returns what a report keeps of the row that covers a failure; nothing without a row. */
function explanationOf({ id }: TestFailure, row: BaselineRow | undefined): Explanation[] {
  if (row === undefined) return [];
  const { cases: _cases, writers: _writers, intermittent: _intermittent, ...rest } = row;
  return [{ ...rest, ...(isOutcome(id) ? { outcome: id } : { requirement: id }) }];
}

/** Removes the marks of a baseline. The result of a continued run may have been compared with another one. */
function unmarked(stored: CaseResult): CaseResult {
  const { baselineRow, explanations: _explanations, ...result } = stored;
  if (baselineRow === undefined && result.expectation !== 'new') return result;
  const isFine = result.verdict === 'pass' || result.verdict === 'inapplicable';
  const rest = isNoLongerTested(result) ? withoutRequiredGaps(result) : result;
  return { ...rest, expectation: isFine ? 'expected' : 'unexpected' };
}
