/**
 * Verdicts and totals in the words of a test runner. A test is a case with one value for each of its
 * parameters.
 */

import { isOwnCase } from '../case.ts';
import { isNoteworthy } from '../judging/attempts.ts';
import { failsRun } from '../judging/problem.ts';
import type { CaseResult, Verdict } from '../judging/result.ts';
import type { FeatureResult } from '../judging/verdict/assessment.ts';
import { failsAsExpected, isOwnProblem, openProblemsOf } from '../judging/verdict/problems/problems.ts';
import { counted } from './phrases.ts';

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

/** Returns the names of the feature's core faults that have passed. */
const passedFaults = ({ faults, isAbsent }: FeatureResult): string[] =>
  isAbsent ? [] : faults.filter(({ state }) => state === 'passed').map(({ name }) => name);

/** Whether the run has shown something about the feature: it has checked a requirement or passed a fault. */
export const hasEvidence = (result: FeatureResult): boolean =>
  result.met + result.warned + passedFaults(result).length > 0;

/** Counts the faults of a feature that have passed, as in `1 of 2 core faults passed`; empty if none has. */
export function passedFaultsText(result: FeatureResult): string {
  const { length } = passedFaults(result);
  return length > 0 ? `${length} of ${counted(result.faults.length, 'core fault')} passed` : '';
}

/** Whether the run says nothing about the feature, not even why it cannot be tested. Reports fold these. */
export const isUntouched = (result: FeatureResult): boolean =>
  result.state === 'not tested' &&
  result.reason === undefined &&
  !hasEvidence(result) &&
  !result.isUnmetClaim;

/**
 * Describes the result of a feature, such as `2 failed (1 known)` or `not offered: the broker lacks EndTxn`.
 */
export function resultText(result: FeatureResult): string {
  const { state, failed, known, crashes, reason, isUnmetClaim } = result;
  const parts = [
    known > 0 ? `${known} known` : [],
    crashes > 0 ? `${crashes} by a crash or hang` : [],
  ].flat();
  const count = `${failed} failed${parts.length > 0 ? ` (${parts.join(', ')})` : ''}`;
  const words = state === 'not tested' && hasEvidence(result) ? 'partly tested' : state;
  const head = state === 'failing' ? count : `${isUnmetClaim ? 'claimed, but ' : ''}${words}`;
  return reason === undefined ? head : `${head}: ${reason}`;
}

/** Describes the result of a feature for a table, with the core faults that it has passed. */
export const resultWithFaults = (result: FeatureResult): string =>
  [resultText(result), passedFaultsText(result)].filter(Boolean).join('; ');
