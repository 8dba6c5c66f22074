/**
 * Compares two reports for `ktck diff`. The earlier one acts as a baseline, so a failure that it lacks never
 * gives exit code 0. Two runs with one seed send the same requests, but not at the same times. So a bug that
 * needs a race can be listed as newly failing or fixed on an unchanged broker.
 */

import { hasVerdict, isGone, isRandomScenario } from '../../judging/attempts.ts';
import { type Baseline, emptyBaseline, listable, rowFor } from '../../judging/baseline.ts';
import { failsRun, idOfProblem, isOutcome, type Problem } from '../../judging/problem.ts';
import type { Report } from '../../judging/report.ts';
import type { CaseResult } from '../../judging/result.ts';
import { nameOf } from '../../judging/result.ts';
import {
  type Change,
  changeOf,
  isUnsteady,
  passesNeeded,
  whyNotChecked,
} from '../../judging/verdict/comparison.ts';
import { isSkipped } from '../../judging/verdict/first-tests.ts';
import { isKnown, isListable, problemsOf, unacceptedWaits } from '../../judging/verdict/problems/problems.ts';
import { rowOfProblem } from '../baseline/changed-baseline.ts';
import { skippedTest, undecidedTest } from './changes-text.ts';

/** The state of one failure in the later run. */
export interface Difference extends Change {
  /** The earlier run lacks this failure, and it is a crash or harms data. */
  readonly isGrave?: true;
}

/** Everything that differs between two reports. */
export interface Differences {
  /** What makes the reports less comparable: another subject, or other cases. */
  readonly notes: readonly string[];
  readonly failures: readonly Difference[];
}

/** Compares the reports. A known bug is compared like any other failure. */
export function differencesOf(before: Report, now: Report): Differences {
  const runs = Map.groupBy(now.cases, nameOf);
  const absent = before.cases
    .flatMap((result) => formerFailures(result, runs.get(nameOf(result)) ?? []))
    .filter(({ state }) => state !== 'still failing');

  const terms = { baseline: { content: baselineOf(before.cases) } };
  const waits = unacceptedWaits(now.summary.leftOut?.openWaits, terms).map(
    ({ test, text }): Change => ({
      id: 'undecided',
      test,
      state: 'not tested',
      cause: 'not checked',
      why: `it ${text}`,
    }),
  );
  return {
    notes: notesOf(before, now),
    failures: [...presentFailures(before.cases, now.cases), ...absent, ...waits],
  };
}

/** Returns the problems of a test that a row could list, also if the user has accepted them in its run. */
const comparedProblems = (result: CaseResult): Problem[] =>
  problemsOf(result).filter((problem) => isListable(problem) && (!problem.excuse || isKnown(problem)));

/** Lists each problem of these results for its own test. */
const baselineOf = (results: readonly CaseResult[]): Baseline => ({
  ...emptyBaseline,
  failures: results.flatMap((result) =>
    comparedProblems(result).map((problem) => ({
      ...rowOfProblem(problem, { reason: '' }),
      cases: [nameOf(result)],
    })),
  ),
});

/** Whether the test has shown anything about the subject. */
const hasResult = (result: CaseResult): boolean => hasVerdict(result) || isGone(result);

/** Says what has become of the failures of an earlier result, or that its test no longer has a result. */
function formerFailures(before: CaseResult, runs: readonly CaseResult[]): Change[] {
  const test = nameOf(before);
  const problems = comparedProblems(before).filter(({ kind }) => kind !== 'wrong-answer');
  const mayBeChance = isUnsteady(before) || isRandomScenario(before);
  const ids = new Set(
    problems.filter((each) => failsRun(each) || each.kind === 'unconfirmed').map(idOfProblem),
  );
  const changes = [...ids].map((id) =>
    changeOf({ id, test, before, passes: mayBeChance ? passesNeeded(id, before) : 1 }, runs),
  );
  if (problems.length > 0 || !hasResult(before)) return changes;

  const [now] = runs;
  if (now === undefined)
    return [{ id: 'skipped', test, state: 'not tested', cause: 'not run', why: 'the test did not run' }];
  const hasProblem = !isSkipped(now) && comparedProblems(now).length > 0;
  return hasResult(now) || hasProblem ? [] : [skippedTest(now)];
}

/**
 * Returns the state of each problem of the later results. One is newly failing only if the earlier run has
 * checked it and not found it. `earlier` may have several results of a test, and then the first counts.
 */
export function presentFailures(earlier: readonly CaseResult[], later: readonly CaseResult[]): Difference[] {
  const baseline = baselineOf(earlier);
  const runs = Map.groupBy(earlier, nameOf);
  return later.flatMap((result) =>
    comparedProblems(result).map((problem): Difference => {
      const [id, test] = [idOfProblem(problem), nameOf(result)];
      if (rowFor(baseline, problem, listable(result))) return { id, test, state: 'still failing' };
      if (!failsRun(problem)) return undecidedTest(id, result, problem.text);

      const [before] = runs.get(test) ?? [];
      const own = { id, test, ...(problem.kind !== 'violation' && { isGrave: true as const }) };
      if (before && hadChecked(id, before, result)) return { ...own, state: 'newly failing' };
      const why = 'it fails now, but the earlier run did not check it';
      return { ...own, state: 'not tested', cause: 'not checked', why };
    }),
  );
}

/**
 * Whether the earlier result shows that the test did not have this problem then. A requirement that it does
 * not name is only checked by a fixed test that has found nothing wrong: any other may not have come near it.
 */
function hadChecked(id: string, before: CaseResult, now: CaseResult): boolean {
  const isClean = !before.isDrawn && before.verdict !== 'fail' && before.gaps === undefined;
  if (!isOutcome(id) && !before.reqs.includes(id) && !isClean) return false;
  // The same requirement may have been violated in another way.
  return !whyNotChecked({ id, before: now, isOwn: ({ verdict }) => verdict !== 'fail' }, before);
}

/**
 * Returns the exit code of `ktck diff`: 1 if something became worse, and 2 if only one run has checked
 * something.
 */
export function exitCodeOfDifferences({ failures }: Differences): 0 | 1 | 2 {
  if (failures.some(({ state, isGrave }) => state === 'newly failing' || isGrave)) return 1;
  return failures.some(({ cause }) => cause === 'not run' || cause === 'not checked') ? 2 : 0;
}

/** Says how the subjects, claims and suites of the two runs differ. */
function notesOf({ header: old, cases: before }: Report, { header: recent, cases: now }: Report): string[] {
  const subject = ({ subject: { name, version } }: Report['header']): string =>
    `${name}${version === 'unknown' ? '' : ` ${version}`}`;
  const claims = ({ subject: { claims } }: Report['header']): string =>
    `Kafka ${claims.release} (${[...claims.profiles].sort().join(', ')})`;
  const notes: string[] = [];
  if (subject(old) !== subject(recent))
    notes.push(`The subjects differ: ${subject(old)}, then ${subject(recent)}`);
  if (claims(old) !== claims(recent))
    notes.push(`They were tested differently: as ${claims(old)}, then as ${claims(recent)}`);
  const { suite } = recent;
  const isOtherSuite =
    old.suite.casesDigest !== suite.casesDigest ||
    old.suite.requirementSetDigest !== suite.requirementSetDigest;
  if (isOtherSuite) {
    const digests = new Map(before.map(({ caseId, caseDigest }) => [caseId, caseDigest]));
    const edited = now.filter(({ caseId, caseDigest }) => (digests.get(caseId) ?? caseDigest) !== caseDigest);
    const ids = new Set(edited.map(({ caseId }) => caseId));
    const changes = `${ids.size} of the cases in both reports ${ids.size === 1 ? 'has' : 'have'} changed`;
    notes.push(`The suites differ: ${ids.size === 0 ? 'one has more cases or other requirements' : changes}`);
  }
  return notes;
}
