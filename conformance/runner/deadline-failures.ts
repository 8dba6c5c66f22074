/**
 * Decides which failures are repeated before they count: those that only a deadline on a real clock decided, which a busy machine can cause.
 *
 * Shape   each repetition that confirms a failure waits for the deadline again. So a case is confirmed once for all its axis values, and
 *         after five confirmed cases the subject's failures count at once.
 */
import type { CaseResult } from './result.ts';

const mostConfirmed = 5;
const ofDeadlines: readonly string[] = ['no-answer', 'timed-out'];

/** The failures of one run. */
export class DeadlineFailures {
  readonly #confirmed = new Set<string>();

  needsRepetition({ caseId, verdict, checks }: CaseResult): boolean {
    return (
      verdict === 'fail' &&
      checks.every((check) => check.verdict !== 'fail' || ofDeadlines.includes(check.diag)) &&
      !this.#confirmed.has(caseId) &&
      this.#confirmed.size < mostConfirmed
    );
  }

  /** The result that counts: that of the repetition, unless it has decided nothing. */
  decide(first: CaseResult, again: CaseResult): CaseResult {
    if (again.verdict !== 'pass') this.#confirmed.add(first.caseId);
    return again.attribution === 'subject' ? again : first;
  }
}
