/** Translates verdicts into the words of common test runners, such as passed and skipped, and counts them. */

import { isOwnCase } from '../case.ts';
import { isNoteworthy } from '../judging/attempts.ts';
import { failsRun } from '../judging/problem.ts';
import type { CaseResult, Verdict } from '../judging/result.ts';
import { failsAsExpected, isOwnProblem, openProblemsOf } from '../judging/verdict/problems/problems.ts';

export const verdictWords: Readonly<Record<Verdict | 'breaks', string>> = {
  pass: 'passed',
  fail: 'failed',
  warn: 'warning',
  inapplicable: 'not applicable',
  untestable: 'skipped',
  inconclusive: 'inconclusive',
  crash: 'crashed',
  timeout: 'timed out',
  'harness-fault': 'adapter error',
  'kit-fault': 'bug in ktck',
  breaks: 'breaks clients',
};

/** The verdict of this case in words. An exception in a case of `--cases` is not a bug in ktck. */
export const verdictText = (verdict: keyof typeof verdictWords, caseId = ''): string =>
  verdict === 'kit-fault' && isOwnCase(caseId) ? 'error in your case' : verdictWords[verdict];

const outcomes = [
  'failed',
  'inconclusive',
  'failed as expected',
  'passed',
  'skipped',
  'not applicable',
] as const;
export type TestOutcome = (typeof outcomes)[number];

/** Whether the test has passed after an attempt that did not. */
export const isFlaky = ({ verdict, replaces, otherAttempts = [] }: CaseResult): boolean =>
  verdict === 'pass' &&
  (replaces !== undefined || otherAttempts.some((each) => each.verdict !== 'pass' && isNoteworthy(each)));

/**
 * Maps a result to the word under which it is counted. A test has passed if it has only a warning, or has
 * only seen a wrong answer that it is not about.
 */
export function outcomeOf(result: CaseResult): TestOutcome {
  const open = openProblemsOf(result).filter(isOwnProblem);
  if (open.some(failsRun)) return 'failed';
  if (result.verdict === 'inapplicable') return 'not applicable';
  if (result.verdict === 'untestable') return 'skipped';
  if (open.length > 0) return 'inconclusive';
  return result.verdict !== 'pass' && failsAsExpected(result) ? 'failed as expected' : 'passed';
}

/** Counts the tests with each outcome that occurs. Each test is counted once. */
export function totalsOf(results: readonly CaseResult[]): { outcome: TestOutcome; count: number }[] {
  const all = results.map(outcomeOf);
  return outcomes
    .map((outcome) => ({ outcome, count: all.filter((each) => each === outcome).length }))
    .filter(({ count }) => count > 0);
}

/** Formats the totals, such as `2 failed, 1,366 passed, 4 skipped`. */
export const totalsText = (results: readonly CaseResult[]): string =>
  totalsOf(results)
    .map(({ outcome, count }) => `${count.toLocaleString('en')} ${outcome}`)
    .join(', ') || 'none ran';
