/**
 * Lets the user examine a cluster at a failure. Normally ktck removes it and goes on. `--keep-data` first
 * copies the data of its nodes, and `--hold` stops the run and leaves the cluster running.
 *
 * Shape   data is copied for the first failure of each requirement. With `--hold` one case runs at a time,
 *         and ends at its first failed check; the run then writes its report without touching the cluster.
 */

import type { Subject } from '../../conformance/driver/subject/subject.ts';
import { requirementsOf } from '../../conformance/judging/baseline.ts';
import { caseName } from '../../conformance/judging/result.ts';
import { judge } from '../../conformance/judging/verdict/attempt.ts';
import type { Debugging } from '../../conformance/runner/execution/case-run.ts';
import type { RunOptions } from '../../conformance/runner/execution/run-options.ts';
import { copyData, holdCluster } from './debug-flags.ts';
import type { RunRequest } from './run-request.ts';
import type { StopSignal } from './stop-signal.ts';

/** After this many copies, the data directories are only copied if records were lost, to save disk space. */
const mostCopies = 10;

export class DebuggedRun {
  readonly #request: RunRequest;
  readonly #plain: RunOptions;
  readonly #stop: StopSignal;
  readonly #copied = new Set<string>();
  #copies = 0;
  #heldAt: string | undefined;

  constructor(request: RunRequest, plain: RunOptions, stop: StopSignal) {
    this.#request = request;
    this.#plain = plain;
    this.#stop = stop;
  }

  /** The options of the run, with the hooks for `--hold` and `--keep-data` if one is given. */
  get options(): RunOptions {
    const { hold = false, keepData } = this.#request;
    if (!hold && keepData === undefined) return this.#plain;
    const debugging: RunOptions['debugging'] = (subject) => ({
      haltsAt: (requirement) => hold && this.#counts(requirement),
      isHeldAfter: async (...ended) => await this.#afterCase(subject, ...ended),
    });
    if (!hold) return { ...this.#plain, debugging };
    const { listener } = this.#plain;
    const keepEvidence: typeof listener.keepEvidence = (judged) => {
      const evidence = listener.keepEvidence(judged);
      if (this.#heldAt) this.#stop.end('the first failure (--hold)');
      return evidence;
    };
    return { ...this.#plain, debugging, subject: this.#holdable(), listener: { ...listener, keepEvidence } };
  }

  /** Keeps the cluster running until the user ends it, if `--hold` has stopped the run at a failure. */
  async holdAfterFailure(folder: string): Promise<void> {
    if (this.#heldAt === undefined || this.#request.signal?.aborted) return;
    const why = `at the failure of ${this.#heldAt}; report: ${folder}/report.html`;
    await holdCluster(this.#plain.subject, why, this.#plain.listener.note);
  }

  /**
   * Wraps the subject, so that it has one cluster at a time, which the runner can neither stop nor replace
   * once it is held.
   */
  #holdable(): Subject {
    const { openAnother: _, ...subject } = this.#plain.subject;
    const call: Subject['call'] = async (operation, args) =>
      this.#heldAt && operation !== 'wire.close'
        ? { error: { code: 'HELD', definite: true, message: 'the cluster is held (--hold)' } }
        : await subject.call(operation, args);
    return { ...subject, call };
  }

  /**
   * Whether a failure of this requirement is one to debug: it was asked for, or else is not in the baseline.
   */
  #counts(requirement: string): boolean {
    const { selection, debugged = selection.reqs, known } = this.#request;
    if (debugged.length > 0) return debugged.includes(requirement);
    return !known || !requirementsOf(known.baseline).includes(requirement);
  }

  /** Copies the data after a failed case, and says whether the cluster is to be held. */
  async #afterCase(
    subject: Subject,
    ...[{ definition, axis }, trace]: Parameters<Debugging['isHeldAfter']>
  ): Promise<boolean> {
    const { hold = false, keepData, progress } = this.#request;
    const { verdict, checks } = judge(definition, trace, this.#plain.claims);
    const failed = checks.filter((check) => check.verdict === 'fail' && this.#counts(check.req));
    const causes = verdict === 'crash' || verdict === 'timeout' ? [verdict] : failed.map(({ req }) => req);
    if (causes.length === 0 || this.#stop.signal.aborted) return false;
    const name = caseName(definition.id, axis);
    const hasRoom = this.#copies < mostCopies || failed.some(({ consequence }) => consequence === 'lost');
    if (keepData !== undefined && hasRoom && causes.some((cause) => !this.#copied.has(cause))) {
      for (const cause of causes) this.#copied.add(cause);
      if (++this.#copies === mostCopies)
        progress.note('After this copy, data is kept only if records are lost.');
      progress.note(await copyData(subject, keepData, name));
    }
    if (hold) this.#heldAt = failed[0] ? `${name} (${failed[0].req}: ${failed[0].message})` : name;
    return hold;
  }
}
