/**
 * Gives an entry to the exit of a node that no running case has reported.
 *
 * Shape   the last attempt on each cluster waits for its result until another one has ended there, or the
 *         cluster is no longer used. An exit on a cluster without an attempt goes to the next attempt.
 */
import type { CaseDefinition } from '../../../case.ts';
import { withoutSecrets } from '../../../driver/security/secrets.ts';
import type { NodeExit } from '../../../driver/subject/subject.ts';
import type { CaseResult } from '../../../judging/result.ts';
import type { Observed } from '../../../judging/timeline/timeline.ts';
import { judge } from '../../../judging/verdict/attempt.ts';
import type { AttemptFacts } from '../../../judging/verdict/result-of.ts';
import type { ClusterHost } from '../cluster-host.ts';
import { endingOfExit } from '../node-exits.ts';
import type { RunOptions } from '../run-options.ts';

/** The part of `RunResults` that keeps the facts of attempts. */
interface RunResults {
  readonly isCutOff: boolean;
  readonly isTimeUp: boolean;
  mayGoOn(): boolean;
  add(attempt: CaseResult, facts: Partial<AttemptFacts>): void;
}

interface LastAttempt {
  readonly definition: CaseDefinition;
  readonly own: CaseResult;
  readonly observed: Observed;
}

export class LaterExits {
  readonly #options: RunOptions;
  readonly #record: RunResults;
  readonly #last = new Map<ClusterHost, LastAttempt>();
  /** The exits on clusters without an attempt. */
  readonly #waiting: NodeExit[] = [];

  constructor(options: RunOptions, record: RunResults) {
    this.#options = options;
    this.#record = record;
  }

  /** Lets a recorded attempt wait in place of the one before it, if its subject reports exits. */
  noteAttempt(host: ClusterHost, attempt: LastAttempt): void {
    if (!host.subject.exits) return;
    this.#release(host);
    this.#last.set(host, attempt);
    this.#record.add(attempt.own, { awaitsClusterEnd: true });

    const exit = attempt.own.verdict === 'crash' ? undefined : this.#waiting.shift();
    if (exit) this.#report(attempt, exit, 'on a cluster on which no case was running');
  }

  /** Ends the wait of the last attempt on the host, and gives it the exit if there is one. */
  readonly noteClusterEnd = (host: ClusterHost, exit: NodeExit | undefined): void => {
    const record = this.#record;
    const attempt = this.#last.get(host);
    record.mayGoOn();
    // A signal that interrupts the run may also have reached the broker.
    const isInterrupted = record.isCutOff && !record.isTimeUp;

    const laterEvents = attempt ? host.exitCauses.takeExcused() : [];
    if (laterEvents.length > 0) record.add(attempt!.own, { laterEvents });
    if (exit && !isInterrupted) {
      if (attempt) this.#report(attempt, exit, 'after this case, which was the last one on its cluster');
      else this.#waiting.push(exit);
    }
    this.#release(host);
  };

  /** Describes the first exit that no attempt has followed, so that no result has it. */
  get unreported(): string | undefined {
    const [exit] = this.#waiting;
    return exit && withoutSecrets(`node ${exit.node} of an unused cluster has ended by itself: ${exit.how}`);
  }

  #release(host: ClusterHost): void {
    const attempt = this.#last.get(host);
    this.#last.delete(host);
    if (attempt) this.#record.add(attempt.own, { awaitsClusterEnd: false });
  }

  /** Stores the output of the nodes, and adds the exit to the facts of the attempt. */
  #report({ definition, own, observed }: LastAttempt, exit: NodeExit, when: string): void {
    const { claims, listener, troubleBetween } = this.#options;
    const trace = { observations: [], counters: {}, ending: endingOfExit(exit, ` ${when}`) };
    const judgement = judge(definition, trace, claims);
    const evidence = listener.keepEvidence({ executed: { trace, frames: [] }, judgement, observed });

    const laterExit = { reason: withoutSecrets(judgement.reason!), exit: withoutSecrets(exit.how), evidence };
    const trouble = troubleBetween?.(0, performance.now());
    this.#record.add(own, { laterExit, ...(trouble?.kind === 'disk' && { trouble }) });
  }
}
