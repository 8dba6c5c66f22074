/** Tells the user which failures of a run are new since its baseline, which remain, and which are fixed. */

import type { Baseline } from '../../judging/baseline.ts';
import { failsRun, idOfProblem, type Problem } from '../../judging/problem.ts';
import type { Header } from '../../judging/report.ts';
import type { CaseResult } from '../../judging/result.ts';
import { nameOf } from '../../judging/result.ts';
import { type Change, changeOfRow } from '../../judging/verdict/comparison.ts';
import { problemsOf } from '../../judging/verdict/problems/problems.ts';
import { changesText, skippedTest, undecidedTest } from '../diff/changes-text.ts';

/**
 * Returns the state of each problem that the baseline lists or the run has, and the tests that no longer run.
 * The results must have got their problems with this baseline.
 */
export function baselineChanges(baseline: Baseline, results: readonly CaseResult[]): Change[] {
  const runs = Map.groupBy(results, nameOf);
  const absent = baseline.failures
    .flatMap((row) => (row.cases ?? []).map((test) => changeOfRow(baseline, row, test, runs.get(test) ?? [])))
    .filter(({ state }) => state !== 'still failing');
  const present = results.flatMap((result) => problemsOf(result).flatMap((each) => changeBy(each, result)));
  return [...present, ...absent];
}

/** Returns the state of a problem that the run has, unless another excuse than the baseline accepts it. */
function changeBy(problem: Problem, result: CaseResult): Change[] {
  const { kind, excuse } = problem;
  const own = { id: idOfProblem(problem), test: nameOf(result) };
  if (excuse) return excuse.by === 'baseline' ? [{ ...own, state: 'still failing' }] : [];
  if (failsRun(problem)) return [{ ...own, state: 'newly failing' }];
  if (kind === 'fixed') return [];
  return [kind === 'no-longer-tested' ? skippedTest(result) : undecidedTest(own.id, result, problem.text)];
}

/** Describes a run against its baseline, if it has one. */
export function comparisonText({
  header: { baseline },
  cases,
}: {
  readonly header: Pick<Header, 'baseline'>;
  readonly cases: readonly CaseResult[];
}): string | undefined {
  return baseline && changesText(baselineChanges(baseline.content, cases), baseline.path);
}
