/**
 * A *situation* is a case that injects one fault into partitions in many states. Filling these takes time. So
 * a run tests several situations on one cluster as *steps* (`faults/step-table.ts`), and each step passes its
 * filled topics and its journal of acknowledged data to the next one.
 *
 * A step that gets none fills its own. That is so on a new cluster, and after a step that has failed.
 */
import type { StepContext } from '../../case.ts';
import type { Session } from '../../driver/subject/session.ts';
import type { Journal } from '../../judging/acknowledged/state/journal.ts';
import type { ClusterHost } from './cluster-host.ts';
import { deleteKeptTopics } from './topic-deletion.ts';

/** What a step has left on its cluster. */
export interface EarlierStep {
  readonly session: Session;
  readonly journal: Journal;
  readonly topics: readonly string[];
  /** The case's own description of what it has written. */
  readonly filled: object;
}

/** One attempt that runs as a step. */
export interface StepAttempt {
  readonly earlier: EarlierStep | undefined;
  readonly context: StepContext;
  /**
   * Ends the step. If `isSound` (it has found nothing wrong), the topics that the case has handed over stay
   * for the next step. `names` has the topics to delete: those that stay are removed from it, and those of
   * earlier steps that are no longer needed are added.
   */
  end(journal: Journal, isSound: boolean, names: Set<string>): void;
}

/** The steps on one host. */
export class StepSequence {
  readonly #host: ClusterHost;
  /** The topics that the run reports if they outlive it. */
  readonly #leftovers: Set<string>;
  #last: EarlierStep | undefined;
  #undeleted: readonly string[] = [];

  constructor(host: ClusterHost, leftovers: Set<string>) {
    this.#host = host;
    this.#leftovers = leftovers;
  }

  /** Begins a step. If its case ends before it takes the topics, they stay for the next one. */
  begin(): StepAttempt {
    const { session } = this.#host;
    const earlier = this.#last?.session === session ? this.#last : undefined;
    let next: Pick<EarlierStep, 'filled' | 'topics'> | undefined = earlier;
    this.#last = undefined;

    const context: StepContext = {
      takeOver() {
        const { filled } = next ?? {};
        next = undefined;
        return filled;
      },
      handOver(filled, topics) {
        next = { filled, topics };
      },
    };
    const end: StepAttempt['end'] = (journal, isSound, names) => {
      this.#last = isSound && next ? { ...next, session, journal } : undefined;
      for (const topic of this.#undeleted) names.add(topic);
      this.#noteUndeleted(this.#last?.topics ?? []);
      for (const topic of this.#undeleted) names.delete(topic);
    };
    return { earlier, context, end };
  }

  /** Ends the sequence, and deletes its topics if they would outlive the cluster. */
  async finish(): Promise<void> {
    const host = this.#host;
    this.#last = undefined;
    if (host.keepsTopics && host.runs())
      this.#noteUndeleted(await deleteKeptTopics(host.session, this.#undeleted));
  }

  #noteUndeleted(topics: readonly string[]): void {
    for (const topic of this.#undeleted) this.#leftovers.delete(topic);
    this.#undeleted = topics;
    if (this.#host.keepsTopics) for (const topic of topics) this.#leftovers.add(topic);
  }
}
