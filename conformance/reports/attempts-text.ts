/** What every format says about a case that has run more than once. */
import { attemptsOf, isIntermittent } from '../runner/judging/attempts.ts';
import { caseName } from '../runner/judging/case-result.ts';
import type { Attempt, CaseResult } from '../runner/result.ts';

/** An attempt that was ended for the sake of another case is of no interest. */
const isNoteworthy = ({ verdict, ending }: Attempt): boolean =>
  verdict === 'fail' || (ending?.cause !== 'dismissed' && ending?.cause !== 'neighbour');

/** For example `1 of 2 attempts`, if the case has also passed. */
export function frequencyText(result: CaseResult): string | undefined {
  if (!isIntermittent(result)) return undefined;
  const { failures, attempts } = attemptCounts(result);
  return `${failures} of ${attempts} attempts`;
}

export function attemptCounts(result: CaseResult): Record<'failures' | 'attempts', number> {
  const all = attemptsOf(result).filter(isNoteworthy);
  return { failures: all.filter(({ verdict }) => verdict !== 'pass').length, attempts: all.length };
}

/** The verdict, with the first failed check or the reason. */
export function attemptText({ verdict, checks, reason }: Attempt): string {
  const failed = checks.find((check) => check.verdict === verdict && check.diag !== 'held');
  const why = failed ? `${failed.req}: ${failed.message}` : reason;
  return why === undefined ? verdict : `${verdict} (${why})`;
}

/** One line for each attempt that does not count, and one for a failure of the run that this one continues. */
export const otherAttemptLines = ({ otherAttempts = [], replaces }: CaseResult): string[] => [
  ...(replaces ? [`Before --continue: ${attemptText(replaces)}`] : []),
  ...otherAttempts.filter(isNoteworthy).map((each) => `Attempt ${each.attempt}: ${attemptText(each)}`),
];

export const repeatedTitle = 'Passed only when repeated';

/** The results that would otherwise look like any pass. */
export const repeatedPasses = (results: readonly CaseResult[]): { caseId: string; text: string }[] =>
  results
    .filter((result) => result.verdict === 'pass' && otherAttemptLines(result).length > 0)
    .map((result) => ({
      caseId: result.caseId,
      text: `${caseName(result.caseId, result.axes)}. ${otherAttemptLines(result).join('. ')}`,
    }));
