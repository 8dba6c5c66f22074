/**
 * Writes the rows for `ktck baseline update` and `prune`, from one or more runs of the same subject. A *row*
 * of a baseline names one known problem and the tests that have it; without tests it applies to all. A row
 * must accept its problem again, also if that comes and goes, and should accept nothing else.
 */

import {
  type Baseline,
  type BaselineRow,
  idOfRow,
  listable,
  records,
  rowFor,
} from '../../judging/baseline.ts';
import { idOfProblem, isOutcome, keyOfProblem, type Problem } from '../../judging/problem.ts';
import { type CaseResult, idOf, nameOf, restartTest } from '../../judging/result.ts';
import {
  changeOfRow,
  fewestPasses,
  hasProblemOf,
  isUnsteady,
  partsLeftOut,
} from '../../judging/verdict/comparison.ts';
import {
  isListable,
  openProblemsOf,
  type Terms,
  withProblems,
} from '../../judging/verdict/problems/problems.ts';
import { wasTested } from '../../judging/verdict/problems/tested-cases.ts';
import { rowName } from '../problem-text.ts';

/** How a baseline is changed. */
export interface Update {
  /** The results of all runs, so a test can have several. */
  readonly results: readonly CaseResult[];
  /** The claims and the release under which they were tested. */
  readonly subject?: Terms['subject'];
  /** Whether the suite still has a case. */
  readonly exists: (caseId: string) => boolean;
  /** The reason for new rows; without it nothing is added. */
  readonly reason?: string | undefined;
  /** The baseline counts as one more run of the same subject. */
  readonly intermittent?: boolean | undefined;
}

/** The results of each test, by its name. */
type Runs = ReadonlyMap<string, readonly CaseResult[]>;

/** A problem that a row can accept, with the test that has it. */
interface Found {
  readonly problem: Problem;
  readonly result: CaseResult;
}

/**
 * Removes the tests that no longer fail, and adds new problems if there is a reason for them. Tests that did
 * not run stay, and so do the rows without tests.
 */
export function changed(baseline: Baseline, update: Update): Baseline {
  const { results, subject, reason } = update;
  const runs = Map.groupBy(results, nameOf);
  const found = results.flatMap((result) =>
    openProblemsOf(withProblems(result, { ...(subject && { subject }) }))
      .filter(isListable)
      .map((problem) => ({ problem, result })),
  );

  let rows: readonly BaselineRow[] = baseline.failures.flatMap((row) =>
    withoutFixedTests(row, { baseline, runs, found }, update),
  );
  if (reason === undefined) return withGaps({ ...baseline, failures: rows }, new Map());

  rows = rows.flatMap((row) => narrowed(row, runs));
  for (const [row, own] of rowsToRecord(rows, found, { baseline, reason })) {
    const earlier = update.intermittent ? baseline : undefined;
    rows = withProblem(rows, row, own, unsteadyTests(row, own, { runs, baseline, earlier }), update);
  }
  const failures = rows.toSorted((a, b) => placeOf(a).localeCompare(placeOf(b), 'en'));
  return withGaps({ ...baseline, failures }, runs);
}

/** The key by which rows are sorted. The rows that users write come first, in their order. */
const placeOf = (row: BaselineRow): string => (row.cases || row.intermittent ? rowName(row) : '');

const isSameProblem = (one: BaselineRow, other: BaselineRow): boolean =>
  rowName(one) === rowName(other) && one.fault === other.fault;

/**
 * Removes from a row the tests that have passed, and the row with its last test. Other steps may meet the bug
 * again, so a generated test needs three passes, unless `prune` finds the bug in no test. So does
 * `restartTest`, which restarts the clusters with the data that the other tests have left.
 */
function withoutFixedTests(
  row: BaselineRow,
  { baseline, runs, found }: { baseline: Baseline; runs: Runs; found: readonly Found[] },
  update: Update,
): BaselineRow[] {
  if (row.cases === undefined) return [row];

  const isFound = found.some(({ problem }) => records(row, problem));
  const isFixed = (test: string): boolean => {
    const own = runs.get(test) ?? [];
    const mayMissIt = (own[0]?.isDrawn || test === restartTest) && (isFound || update.reason !== undefined);
    return changeOfRow(baseline, row, test, own, mayMissIt ? fewestPasses : 1).state === 'fixed';
  };
  const mayBeFixed = !row.intermittent && !update.intermittent;
  return withOnly(row, (test) => update.exists(idOf(test)) && !(mayBeFixed && isFixed(test)));
}

/** Keeps the tests of a row that fit, and the row only if there is one. */
function withOnly(row: BaselineRow, fits: (test: string) => boolean): BaselineRow[] {
  const cases = row.cases!.filter(fits);
  return cases.length > 0 ? [{ ...row, cases }] : [];
}

/**
 * A row from version 1 of the format has the harm `any`, and accepts every problem of its requirement.
 * Removes from it the tests that now show which problem they have, so that this gets an exact row.
 */
function narrowed(row: BaselineRow, runs: Runs): BaselineRow[] {
  if (row.harm !== 'any' || row.cases === undefined) return [row];
  return withOnly(row, (test) => !runs.get(test)?.some((result) => hasProblemOf(row, result)));
}

/**
 * Returns a row without tests for each problem that needs one or has one, with the tests that have it. A
 * problem keeps the reason of the row of version 1 that has accepted it. A test that only sees a wrong answer
 * is recorded only if no other test has that problem.
 */
function rowsToRecord(
  rows: readonly BaselineRow[],
  found: readonly Found[],
  { baseline, reason }: { baseline: Baseline; reason: string },
): [BaselineRow, Found[]][] {
  const others = rows.filter((row) => row.cases === undefined || (row.requirement && !row.harm));
  const open = found.filter(
    ({ problem, result }) => !rowFor({ ...baseline, failures: others }, problem, listable(result)),
  );

  const ofProblems = [...Map.groupBy(open, ({ problem }) => keyOfProblem(problem)).values()].flatMap(
    (same): [BaselineRow, Found[]][] => {
      const { problem, result } = same[0]!;
      const own = same.filter((each) => each.problem.kind !== 'wrong-answer');
      const isRecorded =
        rows.some((row) => records(row, problem)) ||
        (problem.harm === 'undecided' && open.some((each) => isViolationOf(problem, each.problem)));
      if (own.length === 0 && isRecorded) return [];

      const former = rowFor(baseline, problem, listable(result));
      const row = rowOfProblem(problem, former?.harm === 'any' ? former : { reason });
      return [[row, own.length > 0 ? own : same.slice(0, 1)]];
    },
  );
  const absent = rows.filter((row) => row.cases && !ofProblems.some(([each]) => isSameProblem(each, row)));
  return [...ofProblems, ...absent.map((row): [BaselineRow, Found[]] => [row, []])];
}

const isViolationOf = ({ requirement }: Problem, other: Problem): boolean =>
  other.requirement === requirement && other.harm !== 'undecided';

/** Makes the row of a problem, with what the user has said in another row. */
export function rowOfProblem(
  problem: Problem,
  { reason, issue, onPurpose, intermittent }: BaselineRow,
): BaselineRow {
  const { clause, harm, fault, api, error } = problem;
  const id = idOfProblem(problem);
  const fields = { clause, harm, fault, api, error, reason, issue, onPurpose, intermittent };
  return {
    ...(isOutcome(id) ? { outcome: id } : { requirement: id }),
    ...Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)),
    reason,
  };
}

/**
 * Returns the tests in which a problem comes and goes. A generated test counts only where it needs a row of
 * its own, and then once for its case. `earlier` is a baseline of the same subject.
 */
function unsteadyTests(
  row: BaselineRow,
  found: readonly Found[],
  { runs, baseline, earlier }: { runs: Runs; baseline: Baseline; earlier: Baseline | undefined },
): string[] {
  const holdsIn = (result: CaseResult): boolean =>
    changeOfRow(baseline, row, nameOf(result), [result], 1).state === 'fixed';
  // A request of a setup also shows by not failing that it does not always fail.
  const lacksIt = (result: CaseResult): boolean => (row.error ? !hasProblemOf(row, result) : holdsIn(result));
  const sameRows = earlier?.failures.filter((each) => idOfRow(each) === idOfRow(row)) ?? [];
  const listed = sameRows.flatMap(
    (each) => ((isSameProblem(each, row) || each.harm === 'any') && each.cases) || [],
  );
  const differs = (result: CaseResult): boolean =>
    lacksIt(result) ||
    (hasProblemOf(row, result) && isUnsteady(result)) ||
    (earlier !== undefined &&
      !listed.includes(nameOf(result)) &&
      (!!row.error || wasTested(earlier, result)));

  const came = found
    .filter(({ problem: { kind }, result }) => {
      const needsOwnRow = !result.isDrawn || kind === 'data' || isOutcome(kind) || !!row.error;
      return needsOwnRow && runs.get(nameOf(result))!.some(differs);
    })
    .map(({ result }) => (result.isDrawn ? result.caseId : nameOf(result)));
  const went = listed.filter((test) => runs.get(test)?.some((each) => !each.isDrawn && holdsIn(each)));
  return [...new Set([...came, ...went])];
}

/**
 * Adds tests to the row of a problem. If the problem comes and goes in several tests, or is the error of a
 * request, the row loses its tests, because it may hit any other one next. A row that names no cause keeps
 * them, since it would accept every undecided test.
 */
function withProblem(
  rows: readonly BaselineRow[],
  wanted: BaselineRow,
  found: readonly Found[],
  unsteady: readonly string[],
  update: Update,
): readonly BaselineRow[] {
  // Any of the tests that ran beside a crash may be blamed for it the next time.
  const tests = found.flatMap(({ problem, result }) => [
    nameOf(result),
    ...((problem.kind === 'crash' && result.ending?.suspects) || []),
  ]);
  if (tests.length + unsteady.length === 0) return rows;

  const own = rows.filter((row) => isSameProblem(row, wanted) && row.cases);
  const listed = own.flatMap(({ cases }) => cases!);
  const row = own.find(({ cases }) => cases!.some((test) => unsteady.includes(test))) ?? own[0];
  const { cases = [], writers, ...head } = row ?? wanted;

  const isNew = (name: string): boolean => !listed.some((test) => test === name || idOf(test) === name);
  const hasSeveral = unsteady.length > 1 || (row?.intermittent === true && unsteady.some(isNew));
  const hasCause = head.outcome !== 'undecided' || head.api !== undefined;
  const mayHitAny = hasCause && head.harm !== 'any' && (hasSeveral || (!!head.error && unsteady.length > 0));
  const all = [...new Set([...cases, ...tests.filter((test) => !listed.includes(test))])].sort();
  const grown = {
    ...head,
    ...(unsteady.length > 0 && { intermittent: true }),
    ...(!mayHitAny && { cases: all, ...(writers && { writers }) }),
  };

  const atRestart = found.filter(({ result }) => result.caseId === restartTest);
  const former = own.find(({ cases }) => cases!.includes(restartTest));
  const after =
    atRestart[0] && grown.cases?.includes(restartTest)
      ? withWriters(grown, atRestart, former, update)
      : grown;
  return row ? rows.with(rows.indexOf(row), after) : [...rows, after];
}

/** A bug that hits the records of more cases is not about their kind of data, and hits others next. */
const mostWriters = 10;

/**
 * Notes in a row the *writers*, the cases whose records `restartTest` has lost, so that a wider loss is newly
 * failing. It notes none if they are many, or differ between runs. `former` is the row if it has named the
 * restart before.
 */
function withWriters(
  { writers: _writers, ...row }: BaselineRow,
  found: readonly Found[],
  former: BaselineRow | undefined,
  { intermittent }: Update,
): BaselineRow {
  const seen = [
    ...found.map(({ result: { writers = [] } }) => [...new Set(writers.map(idOf))].sort()),
    ...(intermittent && former?.writers ? [former.writers] : []),
  ];
  const writers = [...new Set([...seen.flat(), ...(former?.writers ?? [])])].sort();
  const isSteady = !row.intermittent && new Set(seen.map(String)).size === 1;
  const wasWide = former !== undefined && former.writers === undefined;
  return isSteady && !wasWide && writers.length > 0 && writers.length <= mostWriters
    ? { ...row, writers }
    : row;
}

/**
 * Notes how many parts each listed test has left out while it had its problem. If it leaves out more later,
 * it may have left out the check.
 */
function withGaps({ gaps: former = {}, ...baseline }: Baseline, runs: Runs): Baseline {
  const counts = baseline.failures.flatMap((row) =>
    (row.cases ?? []).map((test) => {
      const failed = runs.get(test)?.filter((result) => hasProblemOf(row, result)) ?? [];
      const now = failed.map((result) => partsLeftOut(idOfRow(row), result).length);
      return { test, count: now.length > 0 ? Math.min(...now) : (former[test] ?? 0) };
    }),
  );
  const gaps = [...Map.groupBy(counts, ({ test }) => test)]
    .map(([test, own]) => [test, Math.min(...own.map(({ count }) => count))] as const)
    .filter(([, count]) => count > 0);
  return gaps.length > 0 ? { ...baseline, gaps: Object.fromEntries(gaps) } : baseline;
}

/** Lists each failing test of the baseline as one line, so that two baselines can be compared. */
export const linesOf = ({ failures }: Baseline): string[] =>
  failures.flatMap((row) =>
    (row.cases ?? ['all tests']).map((name) => {
      const writers =
        name === restartTest ? ` (the records of ${row.writers?.join(', ') ?? 'all tests'})` : '';
      return `${rowName(row)}  ${name}${writers}${row.intermittent ? ' (intermittent)' : ''}`;
    }),
  );
