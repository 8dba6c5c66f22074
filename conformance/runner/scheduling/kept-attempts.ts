/**
 * The attempts whose topics stay on a shared cluster for its restart (restarts.ts). The record gets the
 * outcome of each read as a part of the restart's own result.
 */

import { Permits } from '../../driver/permits.ts';
import { withoutSecrets } from '../../driver/security/secrets.ts';
import type { CaseData } from '../../judging/acknowledged/case-data.ts';
import { Reader, withoutResult } from '../../judging/acknowledged/reader.ts';
import { isViolation } from '../../judging/diagnosis/checks.ts';
import { type CaseResult, type CheckResult, caseName } from '../../judging/result.ts';
import type { Judgement } from '../../judging/verdict/attempt.ts';
import { withVerdict } from '../../judging/verdict/change-result.ts';
import { type DataFacts, withData } from '../../judging/verdict/data-checks.ts';
import { kindOfHarm } from '../../judging/verdict/restart-result.ts';
import { caseResult } from '../case-result.ts';
import type { ClusterHost } from '../execution/cluster-host.ts';
import { tidyUp } from '../execution/execute.ts';
import { restartDefinition, restartWith } from '../execution/restarts.ts';
import type { FinishedAttempt, RunParts } from './case-attempts.ts';

const deletionsAtOnce = 8;

const showsLoss = (check: CheckResult): boolean => isViolation(check) && check.consequence === 'lost';

export class KeptAttempts {
  readonly #host: ClusterHost;
  readonly #parts: RunParts;
  /** With the topics that are left over if the run is interrupted. */
  readonly #topics = new Map<CaseData, readonly string[]>();
  readonly #waiting = new Map<CaseData, FinishedAttempt>();
  /** When the restart has begun, by the clock of the record. */
  #startedAt = 0;

  constructor(host: ClusterHost, parts: RunParts) {
    this.#host = host;
    this.#parts = parts;
  }

  /**
   * Lets an attempt that has kept its topics wait for the restart. Other attempts are ignored, and
   * so is data of which its test has seen a loss, or that a known bug has touched. On a subject that keeps
   * topics, they count as leftovers until they are deleted.
   */
  add(attempt: FinishedAttempt): void {
    if (attempt.kept === undefined) return;
    const { data } = attempt.kept;
    const { knownFault, checks } = attempt.result;
    if (knownFault === undefined && !checks.some(showsLoss)) {
      this.#waiting.set(data, attempt);
      this.#parts.record.awaitRestart(attempt.own);
    }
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
   * Restarts the cluster with the kept data, records what is read back, and deletes the topics. If
   * data stays unread, it discards the cluster in place of the deletion. A run that was stopped omits the
   * restart, and one that was cut off also the deletion.
   */
  async finish(): Promise<void> {
    const { record, options } = this.#parts;
    const host = this.#host;
    if (!record.mayGoOn()) return record.isCutOff ? undefined : await this.#deleteTopics();

    this.#startedAt = record.elapsedMs;
    for (const [data, attempt] of this.#waiting) if (!this.#isPresent(attempt)) this.#reportReplaced(data);
    const present = [...this.#waiting.keys()];
    if (present.length > 0 && host.subject.clock === 'real')
      options.listener.detail?.(
        `Restarting the cluster with the data of ${present.length} ${present.length === 1 ? 'case' : 'cases'}.`,
      );

    // The run may end before the other reads do.
    const onRead = async (data: CaseData): Promise<void> => await this.#report(data, data.isFinal);
    const message = await restartWith(host, present, () => record.mayGoOn(), onRead);
    if (message !== undefined)
      for (const data of this.#waiting.keys()) await this.#report(data, true, message);

    if (!record.mayGoOn() && record.isCutOff) return;
    if (present.some(({ whyUnread }) => whyUnread !== undefined)) await host.discard();
    else await this.#deleteTopics();
  }

  /** Whether the cluster with the attempt's data still runs. */
  #isPresent({ kept }: FinishedAttempt): boolean {
    return this.#host.runs(kept!.observed.session);
  }

  /**
   * Gives the record the current verdict on this data. `refusal` says why a node has not started again. With
   * `isFinal` the data is not read again.
   */
  async #report(data: CaseData, isFinal: boolean, refusal?: string): Promise<void> {
    const attempt = this.#waiting.get(data)!;
    if (isFinal) this.#waiting.delete(data);
    await attempt.kept!.conclude();

    const unjudged = this.#partOf(attempt, { verdict: 'inapplicable', checks: [] });
    const part = withData(unjudged, newFactsOf(attempt));
    this.#parts.record.addRestart(
      attempt.own,
      refusal === undefined ? part : asFailedStart(part, refusal),
      isFinal,
    );
  }

  /**
   * Records that the restart lacks this data, because it has gone with a cluster that another case has ended.
   * Only that case gets a verdict for it.
   */
  #reportReplaced(data: CaseData): void {
    const attempt = this.#waiting.get(data)!;
    this.#waiting.delete(data);

    const text = 'the data that was on a cluster which had to be replaced';
    const part = this.#partOf(attempt, {
      verdict: 'untestable',
      checks: [],
      reason: 'its data was on a cluster which had to be replaced',
      ending: { cause: 'declined' },
      gaps: [{ cause: 'not-occurred', text, requirements: [] }],
    });
    this.#parts.record.addRestart(attempt.own, part, true);
  }

  /** Makes a result of the restart for the data of one attempt. The command of that attempt repeats it. */
  #partOf({ own }: FinishedAttempt, judgement: Judgement): CaseResult {
    const { record, options } = this.#parts;
    const timing = { startedAt: this.#startedAt, durationMs: record.elapsedMs - this.#startedAt, attempt: 1 };
    const parts = { definition: restartDefinition, axis: {}, evidence: [], counters: {}, run: options };
    const writers = [caseName(own.caseId, own.axes)];
    return { ...caseResult({ ...parts, judgement, timing }), repro: own.repro, writers };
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

/** Turns a part of the restart into a crash, because a node did not start again with the data. */
const asFailedStart = (part: CaseResult, why: string): CaseResult =>
  withVerdict(part, 'crash', {
    ending: { cause: 'node-gone', trigger: 'node-loss' },
    reason: withoutSecrets(`a node did not start again with the data of the tests: ${why}`),
  });

/** Returns what the restart has shown about the data of an attempt, without what that has reported itself. */
function newFactsOf({ kept, result }: FinishedAttempt): DataFacts {
  const facts = kept!.facts(restartDefinition);
  const reported = new Set(result.checks.filter(isViolation).map(kindOfHarm));
  const checks = facts.checks.filter((check) => !isViolation(check) || !reported.has(kindOfHarm(check)));

  // A test that has not passed has already said why its data is not served.
  const isUnserved = Boolean(facts.readBack?.unread) && result.verdict === 'pass' && !kept!.hasFindings;
  const unserved = isUnserved ? 'the broker did not return all of it even before the restart' : undefined;
  return { ...facts, checks, whyUnread: facts.whyUnread ?? unserved };
}
