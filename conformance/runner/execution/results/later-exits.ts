/**
 * A node may crash after the test that caused it has ended. So the last attempt on each cluster stays open,
 * and gets that crash.
 *
 * It stays open until another attempt has ended there, or the cluster is no longer used. A crash on a cluster
 * that has had no attempt goes to the next attempt of the run.
 */
import type { CaseDefinition } from '../../../case.ts';
import { withoutSecrets } from '../../../driver/security/secrets.ts';
import type { NodeExit } from '../../../driver/subject/subject.ts';
import type { CaseResult } from '../../../judging/result.ts';
import type { Observed } from '../../../judging/timeline/timeline.ts';
import { judge } from '../../../judging/verdict/attempt.ts';
import type { AttemptFacts } from '../../../judging/verdict/result-of.ts';
import type { ClusterHost } from '../cluster-host.ts';
import { endingOfExit } from '../exits/node-exits.ts';
import type { RunOptions } from '../run-options.ts';
import type { RunStop } from '../run-stop.ts';

/** The part of `RunResults` that keeps the facts of attempts. */
interface RunResults {
  readonly stop: RunStop;
  add(attempt: CaseResult, facts: Partial<AttemptFacts>): void;
}

interface LastAttempt {
  readonly definition: CaseDefinition;
  readonly own: CaseResult;
  readonly observed: Observed;
}

export class LaterExits {
  readonly #options: RunOptions;
  readonly #results: RunResults;
  readonly #last = new Map<ClusterHost, LastAttempt>();
  /** The exits on clusters without an attempt. */
  readonly #waiting: NodeExit[] = [];

  constructor(options: RunOptions, results: RunResults) {
    this.#options = options;
    this.#results = results;
  }

  /** Lets a recorded attempt wait in place of the one before it, if its subject reports exits. */
  noteAttempt(host: ClusterHost, attempt: LastAttempt): void {
    if (!host.subject.exits) return;
    this.#release(host);
    this.#last.set(host, attempt);
    this.#results.add(attempt.own, { awaitsClusterEnd: true });

    const exit = attempt.own.verdict === 'crash' ? undefined : this.#waiting.shift();
    if (exit) this.#report(attempt, exit, 'on a cluster on which no case was running');
  }

  /** Ends the wait of the last attempt on the host, and gives it the exit if there is one. */
  readonly noteClusterEnd = (host: ClusterHost, exit: NodeExit | undefined): void => {
    const { stop } = this.#results;
    const attempt = this.#last.get(host);
    stop.mayGoOn();

    const laterEvents = attempt ? host.exitCauses.takeExcused() : [];
    if (laterEvents.length > 0) this.#results.add(attempt!.own, { laterEvents });
    // A signal that interrupts the run may also have reached the broker.
    if (exit && !stop.isInterrupted) {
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
    if (attempt) this.#results.add(attempt.own, { awaitsClusterEnd: false });
  }

  /** Stores the output of the nodes, and adds the exit to the facts of the attempt. */
  #report({ definition, own, observed }: LastAttempt, exit: NodeExit, when: string): void {
    const { claims, listener, troubleBetween } = this.#options;
    const trace = { observations: [], counters: {}, ending: endingOfExit(exit, ` ${when}`) };
    const judgement = judge(definition, trace, claims);
    const evidence = listener.keepEvidence({ executed: { trace, frames: [] }, judgement, observed });

    const laterExit = { reason: withoutSecrets(judgement.reason!), exit: withoutSecrets(exit.how), evidence };
    const trouble = troubleBetween?.(0, performance.now());
    this.#results.add(own, { laterExit, ...(trouble?.kind === 'disk' && { trouble }) });
  }
}
