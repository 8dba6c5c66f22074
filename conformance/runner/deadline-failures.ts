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

interface Failure {
  readonly definition: { readonly destructive?: boolean };
  readonly result: CaseResult;
}

/** The failures of one run. */
export class DeadlineFailures {
  readonly #confirmed = new Set<string>();

  readonly #hasSeveralClusters: boolean;

  /** Beside other clusters, the runner itself may be the reason why nodes did not stop, start or catch up in time. */
  constructor(hasSeveralClusters: boolean) {
    this.#hasSeveralClusters = hasSeveralClusters;
  }

  needsRepetition({ definition, result: { caseId, verdict, checks } }: Failure): boolean {
    const isLate =
      verdict === 'fail' &&
      checks.every((check) => check.verdict !== 'fail' || ofDeadlines.includes(check.diag));
    const isDisturbed =
      this.#hasSeveralClusters && verdict === 'inconclusive' && definition.destructive === true;
    return (isLate || isDisturbed) && !this.#confirmed.has(caseId) && this.#confirmed.size < mostConfirmed;
  }

  /** At most so many of the failures that need a repetition, each of another case. They can wait at the same time. */
  nextRepetitions<Found extends Failure>(failures: readonly Found[], most: number): Found[] {
    const due = failures.filter((each) => this.needsRepetition(each));
    const ofEachCase = [...grouped(due, ({ result }) => result.caseId).values()].map(([first]) => first!);
    return ofEachCase.slice(0, Math.min(most, mostConfirmed - this.#confirmed.size));
  }

  /** The result that counts: that of the repetition, unless it has decided nothing. */
  decide(first: CaseResult, again: CaseResult): CaseResult {
    if (again.verdict !== 'pass') this.#confirmed.add(first.caseId);
    return again.attribution === 'subject' ? again : first;
  }
}
