/**
 * The attempts whose topics stay on a shared cluster for its restart (restarts.ts). The record gets the
 * outcome of their reads.
 */

import { Permits } from '../../driver/permits.ts';
import type { CaseData } from '../../judging/acknowledged/case-data.ts';
import { Reader, withoutResult } from '../../judging/acknowledged/reader.ts';
import { caseName } from '../../judging/result.ts';
import type { ClusterHost } from '../execution/cluster-host.ts';
import { tidyUp } from '../execution/execute.ts';
import { restartWith } from '../execution/restarts.ts';
import type { FinishedAttempt, RunParts } from './case-attempts.ts';

const deletionsAtOnce = 8;

export class KeptAttempts {
  readonly #host: ClusterHost;
  readonly #parts: RunParts;
  /** With the topics that are left over if the run is interrupted. */
  readonly #topics = new Map<CaseData, readonly string[]>();
  readonly #waiting = new Map<CaseData, FinishedAttempt>();

  constructor(host: ClusterHost, parts: RunParts) {
    this.#host = host;
    this.#parts = parts;
  }

  /**
   * Lets an attempt that has kept its topics wait for the restart. Other attempts are ignored. On a subject
   * that keeps topics, they count as leftovers until they are deleted.
   */
  add(attempt: FinishedAttempt): void {
    if (attempt.kept === undefined) return;
    const { data } = attempt.kept;
    this.#waiting.set(data, attempt);
    if (!this.#host.keepsTopics) return;
    const topics = data.acknowledged.topics.map(({ name }) => name);
    this.#topics.set(data, topics);
    for (const topic of topics) this.#parts.record.leftovers.add(topic);
  }

  /**
   * Reopens and returns the tests whose data has gone with a cluster that another case had crashed, so that
   * they run again. Otherwise the order of the cases would decide which failures the restart shows. The
   * record forgets a passed attempt that was the only one of its test.
   */
  takeReplaced(): FinishedAttempt[] {
    const { record } = this.#parts;
    const newest = new Map(
      [...this.#waiting.values()].map((each) => [caseName(each.definition.id, each.axis), each]),
    );
    const replaced = [...newest.values()].filter(
      (each) => !this.#isPresent(each) && record.reopen(each.result),
    );

    for (const { kept, result } of replaced) if (record.withdraw(result)) this.#waiting.delete(kept!.data);
    return replaced;
  }

  /**
   * Restarts the cluster with the kept data, records what each case reads back, and deletes the topics. If
   * data stays unread, it discards the cluster in place of the deletion. A run that was stopped omits the
   * restart, and one that was cut off also the deletion.
   */
  async finish(): Promise<void> {
    const { record, options } = this.#parts;
    const host = this.#host;
    if (!record.mayGoOn()) return record.isCutOff ? undefined : await this.#deleteTopics();

    for (const [data, attempt] of this.#waiting)
      if (!this.#isPresent(attempt)) await this.#reportReplaced(data);
    const present = [...this.#waiting.keys()];
    if (present.length > 0 && host.subject.clock === 'real')
      options.listener.detail?.(
        `Restarting the cluster with the data of ${present.length} ${present.length === 1 ? 'case' : 'cases'}.`,
      );

    // The run may end before the other reads do.
    const onRead = async (data: CaseData): Promise<void> => await this.#report(data, data.isFinal);
    const message = await restartWith(host, present, () => record.mayGoOn(), onRead);
    if (message !== undefined) {
      const [blamed] = this.#waiting.values();
      if (blamed) blamed.kept!.refusal = { message, otherCases: this.#waiting.size - 1 };
      for (const data of this.#waiting.keys()) await this.#report(data, true);
    }

    if (!record.mayGoOn() && record.isCutOff) return;
    if (present.some(({ whyUnread }) => whyUnread !== undefined)) await host.discard();
    else await this.#deleteTopics();
  }

  /** Whether the cluster with the attempt's data still runs. */
  #isPresent({ kept }: FinishedAttempt): boolean {
    return this.#host.runs(kept!.observed.session);
  }

  /** Gives the record the current verdict on this data. With `isFinal` its attempt stops waiting. */
  async #report(data: CaseData, isFinal: boolean): Promise<void> {
    const { kept, own } = this.#waiting.get(data)!;
    if (isFinal) this.#waiting.delete(data);
    await kept!.conclude();
    this.#parts.record.add(own, { data: kept!.facts(!isFinal) });
  }

  /**
   * Records that the restart was left out, because the data has gone with a cluster that another case has
   * ended. Only that case gets a verdict for it.
   */
  async #reportReplaced(data: CaseData): Promise<void> {
    const { kept, own } = this.#waiting.get(data)!;
    const { whyUnread } = data;
    this.#waiting.delete(data);
    await data.giveUp('the cluster was replaced');
    await kept!.conclude();

    const facts = kept!.facts(false);
    const text = 'the restart with its data, because the cluster was replaced';
    const gaps = [...facts.gaps, { cause: 'not-occurred', text, requirements: [] } as const];
    this.#parts.record.add(own, { data: { ...facts, whyUnread, gaps } });
  }

  /**
   * Deletes the kept topics that would outlive the cluster, and updates the leftovers of the record. It does
   * nothing if no cluster runs.
   */
  async #deleteTopics(): Promise<void> {
    if (!this.#host.runs()) return;
    const { leftovers } = this.#parts.record;
    const { session } = this.#host;
    const permits = new Permits(session.subject.clock === 'real' ? deletionsAtOnce : 1);
    const deleteOwn = async (data: CaseData, topics: readonly string[]): Promise<void> => {
      const { client } = new Reader(session);
      const left = await tidyUp(session, client, new Set([...data.names, ...data.controlTopics]));
      await client.dispose().catch(withoutResult);
      for (const topic of topics) leftovers.delete(topic);
      for (const topic of left) leftovers.add(topic);
    };
    await Promise.all(
      [...this.#topics].map(async (each) => await permits.use(async () => await deleteOwn(...each))),
    );
  }
}
