/**
 * Decides which failures are repeated before they count: those that only a deadline on a real clock decided, which a busy machine can cause.
 *
 * Shape   each repetition that confirms a failure waits for the deadline again. So a case is confirmed once for all its axis values, and
 *         after five confirmed cases the subject's failures count at once.
 */
import { grouped } from './grouped.ts';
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

  /** At most so many of the failures that need a repetition, each of another case. They can wait at the same time. */
  nextRepetitions<Failure extends { readonly result: CaseResult }>(
    failures: readonly Failure[],
    most: number,
  ): Failure[] {
    const due = failures.filter(({ result }) => this.needsRepetition(result));
    const ofEachCase = [...grouped(due, ({ result }) => result.caseId).values()].map(([first]) => first!);
    return ofEachCase.slice(0, Math.min(most, mostConfirmed - this.#confirmed.size));
  }

  /** The result that counts: that of the repetition, unless it has decided nothing. */
  decide(first: CaseResult, again: CaseResult): CaseResult {
    if (again.verdict !== 'pass') this.#confirmed.add(first.caseId);
    return again.attribution === 'subject' ? again : first;
  }
}
