/** The attempts whose topics stay on a shared cluster for its restart (restarts.ts), and their results after it. */
import { Permits } from '../../driver/permits.ts';
import { withoutSecrets } from '../../driver/secrets.ts';
import type { CaseData } from '../execution/acknowledged/case-data.ts';
import type { DataAttempt } from '../execution/acknowledged/data-attempt.ts';
import { restartWith } from '../execution/acknowledged/restarts.ts';
import type { ClusterHost } from '../execution/cluster-host.ts';
import { hasFailed } from '../judging/attempts.ts';
import type { CaseResult } from '../result.ts';
import { isOwnCase } from '../suite.ts';
import type { RunParts } from './case-attempts.ts';

const deletionsAtOnce = 8;

export class KeptAttempts {
  readonly #host: ClusterHost;
  readonly #parts: RunParts;
  /** With the topics that are left over if the run is interrupted. */
  readonly #all = new Map<DataAttempt, readonly string[]>();
  /** Those whose case does not run again. */
  readonly #waiting: DataAttempt[] = [];

  constructor(host: ClusterHost, parts: RunParts) {
    this.#host = host;
    this.#parts = parts;
  }

  add(attempt: DataAttempt): void {
    if (!this.#host.keepsTopics) return;
    const topics = attempt.data.acknowledged.topics.map(({ name }) => name);
    this.#all.set(attempt, topics);
    // Clusters that can run side by side have storage of their own, which goes with them.
    if (this.#parts.options.subject.openAnother) return;
    for (const topic of topics) this.#parts.record.leftovers.add(topic);
  }

  /** Gives the case its result: now, or after the restart if it has kept its topics. */
  record(result: CaseResult, attempt: DataAttempt | undefined): void {
    const { record, options } = this.#parts;
    if (attempt === undefined || (options.failFast && result.verdict !== 'pass'))
      return void record.keep(result);
    this.#waiting.push(attempt);
    record.failures.note(result);
    if (hasFailed(result)) options.listener.failing?.(result);
  }

  async finish(): Promise<void> {
    const { record, options } = this.#parts;
    const host = this.#host;
    // A cluster that has crashed was replaced, with the topics on it.
    const present = this.#waiting.filter(({ observed }) => host.runs(observed.session) && record.mayGoOn());
    if (present.length > 0 && host.subject.clock === 'real')
      options.listener.note(
        `Restarting the cluster with the data of ${present.length} ${present.length === 1 ? 'case' : 'cases'}.`,
      );
    const data = present.map((each) => each.data);
    const onFinding = async (found: CaseData): Promise<void> => await this.#recordFinding(found);
    let refusal =
      present.length > 0 ? await restartWith(host, data, () => record.mayGoOn(), onFinding) : undefined;
    // The record has their attempts. Without a result they count as left out.
    if (!record.mayGoOn() && record.isCutOff) return;
    const isDown = refusal !== undefined;
    for (const attempt of this.#waiting) {
      await attempt.conclude();
      const isBlamed = refusal !== undefined && present.includes(attempt);
      // One result says that the cluster is down.
      if (isDown && !isBlamed) attempt.data.undecided = [];
      const result = attempt.judge();
      record.keep(isBlamed ? notStarted(result, refusal!, present.length - 1) : result);
      if (isBlamed) refusal = undefined;
    }
    if (isDown || data.some(({ undecided }) => undecided.length > 0)) await host.discard();
    else if (host.runs()) await this.#deleteTopics();
  }

  /** The run may end before the other reads do. */
  async #recordFinding(data: CaseData): Promise<void> {
    const { record, options } = this.#parts;
    const at = this.#waiting.findIndex((each) => each.data === data);
    const attempt = this.#waiting[at]!;
    const isFinal = Boolean(data.readBack?.lost);
    if (isFinal) this.#waiting.splice(at, 1);
    await attempt.conclude();
    const result = attempt.judge();
    if (isFinal) return record.keep(result);
    record.hold(result);
    if (hasFailed(result)) options.listener.failing?.(result);
  }

  async #deleteTopics(): Promise<void> {
    const { leftovers } = this.#parts.record;
    const { session } = this.#host;
    const permits = new Permits(session.subject.clock === 'real' ? deletionsAtOnce : 1);
    const deleteOwn = async ({ data }: DataAttempt, topics: readonly string[]): Promise<void> => {
      const left = await data.deleteTopics(session);
      for (const topic of topics) leftovers.delete(topic);
      for (const topic of left) leftovers.add(topic);
    };
    await Promise.all(
      [...this.#all].map(async (each) => await permits.use(async () => await deleteOwn(...each))),
    );
  }
}

function notStarted(result: CaseResult, refusal: string, others: number): CaseResult {
  if (isOwnCase(result.caseId)) return result;
  const whose = others === 0 ? 'this case' : `this case and ${others} more, any of which may be the cause`;
  const { knownFault: _fault, ...rest } = result;
  return {
    ...rest,
    verdict: 'crash',
    attribution: 'subject',
    expectation: 'unexpected',
    ending: { cause: 'node-gone', trigger: 'node-loss' },
    reason: withoutSecrets(`a node did not start again with the data of ${whose}: ${refusal}`),
  };
}
