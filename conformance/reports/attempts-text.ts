/** Describes the retries of a test, in the same words for every format. */

import { attemptCounts, isIntermittent, isNoteworthy } from '../judging/attempts.ts';
import type { Attempt, CaseResult } from '../judging/result.ts';
import { nameOf } from '../judging/result.ts';
import { isFlaky, verdictWords } from './verdict-words.ts';

/** Says how often a case has failed, such as `1 of 2 attempts`, if it has also passed. */
export function frequencyText(result: CaseResult): string | undefined {
  if (!isIntermittent(result)) return undefined;
  const { failures, attempts } = attemptCounts(result);
  return `${failures} of ${attempts} attempts`;
}

/** Returns the message of the first failed check, or why the case was skipped or ended early. */
export function reasonOf({ verdict, checks, reason }: Attempt): string | undefined {
  const failed = checks.find((check) => check.verdict === verdict && check.diag !== 'held');
  return failed ? `${failed.req}: ${failed.message}` : reason;
}

/** Describes an attempt by its verdict, its reason and any disturbance. */
export function attemptText(attempt: Attempt): string {
  const [word, why] = [verdictWords[attempt.verdict], reasonOf(attempt)];
  const meanwhile = attempt.disturbance ? `; meanwhile ${attempt.disturbance}` : '';
  return why === undefined ? word : `${word} (${why}${meanwhile})`;
}

const attemptTitle = ({ attempt, firstRound }: Attempt): string =>
  `Attempt ${attempt}${firstRound === undefined ? '' : `, from round ${firstRound} on a new cluster`}`;

/**
 * One line for each attempt that does not count, and one for a failure of the run that this one continues.
 */
export const otherAttemptLines = ({ otherAttempts = [], replaces }: CaseResult): string[] => [
  ...(replaces ? [`Before --continue: ${attemptText(replaces)}`] : []),
  ...otherAttempts.filter(isNoteworthy).map((each) => `${attemptTitle(each)}: ${attemptText(each)}`),
];

export const repeatedTitle = 'Flaky tests, which passed on a retry';

/** Describes the tests that passed only in a retry, which would otherwise look like any pass. */
export const repeatedPasses = (results: readonly CaseResult[]): { caseId: string; text: string }[] =>
  results.filter(isFlaky).map((result) => ({
    caseId: result.caseId,
    text: `${nameOf(result)}. ${otherAttemptLines(result).join('. ')}`,
  }));
