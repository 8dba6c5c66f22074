/**
 * Chooses the cases that run again after the others: those that a busy machine or a race in the creation of
 * their topic may have kept from passing. attempts.ts decides what the repetition changes.
 *
 * Shape   each repetition that confirms a failure waits for the deadline again. So a case is confirmed once for all its axis values, and
 *         after five confirmed cases the subject's failures count at once.
 */

import { grouped } from '../grouped.ts';
import { isLate } from '../judging/attempts.ts';
import type { CaseResult, CheckResult } from '../result.ts';
import type { FailedRun } from './failed-run.ts';

const mostConfirmed = 5;
/** In a run that has failed anyway. */
const longestRepeatedMs = 10_000;

export const topicRace = 'TOP-059';

/** Whether a valid change of a topic was refused, as happens beside other cases on a broker that violates `topicRace`. */
export const mayBeTopicRace = ({ req, consequence, exchange }: CheckResult): boolean =>
  req !== topicRace &&
  consequence === 'error' &&
  ['CreateTopics', 'DeleteTopics'].includes(exchange?.api ?? '');

const isRefusedChange = ({ verdict, checks, isDrawn, ending }: CaseResult): boolean =>
  verdict === 'fail' && !isDrawn && ending === undefined && checks.some(mayBeTopicRace);

interface Failure {
  readonly definition: { readonly destructive?: boolean };
  readonly result: CaseResult;
}

/** The failures of one run. */
export class Repetitions {
  readonly #confirmed = new Set<string>();
  readonly #refused = new Set<string>();

  readonly #hasSeveralClusters: boolean;
  readonly #failures: FailedRun;

  /** Beside other clusters, the runner itself may be the reason why nodes did not stop, start or catch up in time. */
  constructor(hasSeveralClusters: boolean, failures: FailedRun) {
    this.#failures = failures;
    this.#hasSeveralClusters = hasSeveralClusters;
  }

  needsRepetition({ definition, result }: Failure): boolean {
    const { caseId, verdict, ending } = result;
    // A refusal takes no waiting, so its repetitions are not limited.
    if (!definition.destructive && isRefusedChange(result)) return !this.#refused.has(caseId);
    if (this.#failures.areMany && result.durationMs > longestRepeatedMs) return false;
    const isDisturbed =
      verdict === 'inconclusive' &&
      (ending?.cause === 'no-topic' || (this.#hasSeveralClusters && definition.destructive === true));
    return (
      (isLate(result) || isDisturbed) && !this.#confirmed.has(caseId) && this.#confirmed.size < mostConfirmed
    );
  }

  /** At most so many of the failures that need a repetition, each of another case. They can wait at the same time. */
  nextRepetitions<Found extends Failure>(failures: readonly Found[], most: number): Found[] {
    const due = failures.filter((each) => this.needsRepetition(each));
    const ofEachCase = [...grouped(due, ({ result }) => result.caseId).values()].map(([first]) => first!);
    return ofEachCase.slice(0, Math.min(most, Math.max(1, mostConfirmed - this.#confirmed.size)));
  }

  note(result: CaseResult): void {
    if (result.verdict !== 'pass')
      (isRefusedChange(result) ? this.#refused : this.#confirmed).add(result.caseId);
  }
}
