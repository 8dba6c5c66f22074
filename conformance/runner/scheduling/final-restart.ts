/**
 * Most tests inject no fault, but the records and offsets that they leave must survive a restart too. So one
 * test of each case keeps its topics. After the last test on a shared cluster, all nodes are restarted and
 * then killed, and that data is read back each time.
 *
 * What the reads find counts for one test of the whole run, `restartTest`. A run of only the case that has
 * written the data repeats it.
 */
import { ofAcknowledgedData } from '../../../spec/requirements/ack.ts';
import type { CaseDefinition, CaseFacts } from '../../case.ts';
import { Permits } from '../../driver/permits.ts';
import { withoutSecrets } from '../../driver/security/secrets.ts';
import type { Session } from '../../driver/subject/session.ts';
import { readBeforeRestart } from '../../judging/acknowledged/before-restart.ts';
import type { CaseData } from '../../judging/acknowledged/case-data.ts';
import { readAfterRestart } from '../../judging/acknowledged/check-data.ts';
import { endFaults } from '../../judging/acknowledged/end-faults.ts';
import { withoutResult } from '../../judging/acknowledged/reader.ts';
import { isViolation } from '../../judging/diagnosis/checks.ts';
import { type CaseResult, type CheckResult, caseName, restartTest } from '../../judging/result.ts';
import type { Judgement } from '../../judging/verdict/attempt.ts';
import { withVerdict } from '../../judging/verdict/change-result.ts';
import { type DataFacts, withData } from '../../judging/verdict/data-checks.ts';
import { kindOfHarm } from '../../judging/verdict/restart-result.ts';
import { isSecured } from '../case-groups.ts';
import { caseResult } from '../case-result.ts';
import type { FinishedAttempt } from '../execution/attempt.ts';
import type { ClusterHost } from '../execution/cluster-host.ts';
import type { RunContext } from '../execution/run-context.ts';
import { deleteKeptTopics } from '../execution/topic-deletion.ts';

const deletionsAtOnce = 8;
const readsAtOnce = 32;

const showsLoss = (check: CheckResult): boolean => isViolation(check) && check.consequence === 'lost';

/** The attempts whose data waits on one cluster for its restart. */
export class FinalRestart {
  readonly #host: ClusterHost;
  readonly #run: RunContext;
  /** The kept topics, which are left over if the run is interrupted. */
  readonly #topics = new Map<CaseData, readonly string[]>();
  readonly #waiting = new Map<CaseData, FinishedAttempt>();
  /** When the restart has begun, in milliseconds since the run began. */
  #startedAt = 0;

  constructor(host: ClusterHost, run: RunContext) {
    this.#host = host;
    this.#run = run;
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
      this.#run.results.awaitRestart(attempt.own);
    }
    if (!this.#host.keepsTopics) return;
    const topics = data.acknowledged.topics.map(({ name }) => name);
    this.#topics.set(data, topics);
    for (const topic of topics) this.#run.results.leftovers.add(topic);
  }

  /**
   * Reopens and returns the tests whose data has gone with a cluster that another case had crashed, so that
   * they run again. Otherwise the order of the cases would decide which failures the restart shows. A
   * passed attempt that was the only one of its test is forgotten.
   */
  takeReplaced(): FinishedAttempt[] {
    const { results } = this.#run;
    const newest = new Map(
      [...this.#waiting.values()].map((each) => [caseName(each.definition.id, each.axis), each]),
    );
    const replaced = [...newest.values()].filter(
      (each) => !this.#isPresent(each) && results.reopen(each.result),
    );

    for (const { kept, result } of replaced) if (results.withdraw(result)) this.#waiting.delete(kept!.data);
    return replaced;
  }

  /**
   * Restarts the cluster with the kept data, records what is read back, and deletes the topics. If
   * data stays unread, it discards the cluster in place of the deletion. A run that was stopped omits the
   * restart, and one that was cut off also the deletion.
   */
  async finish(): Promise<void> {
    const { results, stop, options } = this.#run;
    const host = this.#host;
    if (!stop.mayGoOn()) return stop.isCutOff ? undefined : await this.#deleteTopics();

    this.#startedAt = results.elapsedMs;
    for (const [data, attempt] of this.#waiting) if (!this.#isPresent(attempt)) this.#reportReplaced(data);
    const present = [...this.#waiting.keys()];
    if (present.length > 0 && host.subject.clock === 'real')
      options.listener.detail?.(
        `Restarting the cluster with the data of ${present.length} ${present.length === 1 ? 'case' : 'cases'}.`,
      );

    // The run may end before the other reads do.
    const onRead = async (data: CaseData): Promise<void> => await this.#report(data, data.isFinal);
    const message = await restartWith(host, present, () => stop.mayGoOn(), onRead);
    if (message !== undefined)
      for (const data of this.#waiting.keys()) await this.#report(data, true, message);

    if (!stop.mayGoOn() && stop.isCutOff) return;
    if (present.some(({ whyUnread }) => whyUnread !== undefined)) await host.discard();
    else await this.#deleteTopics();
  }

  /** Whether the cluster with the attempt's data still runs. */
  #isPresent({ kept }: FinishedAttempt): boolean {
    return this.#host.runs(kept!.observed.session);
  }

  /**
   * Adds to the results the current verdict on this data. `refusal` says why a node has not started again.
   * With `isFinal` the data is not read again.
   */
  async #report(data: CaseData, isFinal: boolean, refusal?: string): Promise<void> {
    const attempt = this.#waiting.get(data)!;
    if (isFinal) this.#waiting.delete(data);
    await attempt.kept!.conclude();

    const unjudged = this.#partOf(attempt, { verdict: 'inapplicable', checks: [] });
    const part = withData(unjudged, newFactsOf(attempt));
    this.#run.results.addRestart(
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
    this.#run.results.addRestart(attempt.own, part, true);
  }

  /** Makes a result of the restart for the data of one attempt. The command of that attempt repeats it. */
  #partOf({ own }: FinishedAttempt, judgement: Judgement): CaseResult {
    const { results, options } = this.#run;
    const timing = {
      startedAt: this.#startedAt,
      durationMs: results.elapsedMs - this.#startedAt,
      attempt: 1,
    };
    const part = caseResult({ definition: restartDefinition, judgement, timing, run: options });
    const writers = [caseName(own.caseId, own.axes)];
    return { ...part, repro: own.repro, writers };
  }

  /**
   * Deletes the kept topics that would outlive the cluster, and updates the leftovers of the run. It does
   * nothing if no cluster runs.
   */
  async #deleteTopics(): Promise<void> {
    if (!this.#host.runs()) return;
    const { leftovers } = this.#run.results;
    const { session } = this.#host;
    const permits = new Permits(session.subject.clock === 'real' ? deletionsAtOnce : 1);
    const deleteOwn = async (data: CaseData, topics: readonly string[]): Promise<void> => {
      const left = await deleteKeptTopics(session, [...data.names, ...data.controlTopics]);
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

/** Returns the restart's findings about an attempt's data, except those that the attempt has reported. */
function newFactsOf({ kept, result }: FinishedAttempt): DataFacts {
  const facts = kept!.facts(restartDefinition);
  const reported = new Set(result.checks.filter(isViolation).map(kindOfHarm));
  const checks = facts.checks.filter((check) => !isViolation(check) || !reported.has(kindOfHarm(check)));

  // A test that has not passed has already said why its data is not served.
  const isUnserved = Boolean(facts.readBack?.unread) && result.verdict === 'pass' && !kept!.hasViolations;
  const unserved = isUnserved ? 'the broker did not return all of it even before the restart' : undefined;
  return { ...facts, checks, whyUnread: facts.whyUnread ?? unserved };
}

/** Describes the restart as a test. It has no steps of its own, and cannot be selected. */
const restartDefinition: CaseFacts = {
  id: restartTest,
  why: 'The data that any test has left must survive a restart and a kill of all nodes.',
  checks: ofAcknowledgedData,
  run: async () => undefined,
};

/**
 * Whether the data of the case is kept for the restart: it is an ordinary case, on a default cluster that
 * ktck can restart. Other cases have a cluster to themselves, or nearly, so that each would need its own
 * restarts.
 */
export function mayKeepData(definition: CaseDefinition, { subject, config = {}, limits }: Session): boolean {
  const { destructive, mayCrash, mayDamage, controllers } = definition;
  const isOrdinary =
    !destructive && !mayCrash && !mayDamage && controllers === undefined && !isSecured(definition);
  return (
    isOrdinary &&
    Object.keys(config).length === 0 &&
    limits?.maxTopics === undefined &&
    stopsOf(subject).length > 0
  );
}

/**
 * Returns the ways in which the subject's nodes can be stopped and started again, in the order of their use.
 */
function stopsOf({ capabilities, refusesRestart }: Session['subject']): ('clean' | 'kill')[] {
  if (!capabilities.has('restart')) return [];
  return [
    ...(refusesRestart ? [] : (['clean'] as const)),
    ...(capabilities.has('kill') ? (['kill'] as const) : []),
  ];
}

/**
 * Restarts all nodes cleanly and then after a kill, as far as the subject supports that, and reads the kept
 * data before and after each restart. Returns why a node has not started again. `onRead` gets the data after
 * each read. It also writes new records before each restart.
 */
async function restartWith(
  host: ClusterHost,
  kept: readonly CaseData[],
  mayGoOn: () => boolean,
  onRead: (data: CaseData) => Promise<void>,
): Promise<string | undefined> {
  const permits = new Permits(host.subject.clock === 'real' ? readsAtOnce : 1);
  const open = (): CaseData[] => kept.filter(({ isFinal }) => !isFinal);
  const forEach = async (work: (data: CaseData) => Promise<void>): Promise<unknown> =>
    await Promise.all(
      open().map(async (data) => await permits.use(async () => mayGoOn() && (await work(data)))),
    );

  const stops = stopsOf(host.subject);
  await forEach(async (data) => {
    await readBeforeRestart(data, 'before the restart');
    if (data.isFinal || data.acknowledged.violations.length > 0) await onRead(data);
  });

  for (const how of stops) {
    if (!mayGoOn() || open().length === 0) break;
    const isLast = how === stops.at(-1);
    // A clean stop may wait for the other nodes, so they restart in turn if a kill of all follows.
    const refusal = await restartAll(host, how, !isLast);
    if (refusal !== undefined) {
      for (const data of open()) await data.giveUp('a node did not start again');
      return refusal;
    }
    await forEach(async (data) => {
      await readAfterRestart(data, isLast ? undefined : 'before the kill');
      // A further restart might repair what cannot be read now.
      data.isFinal = isLast || !data.isAvailable || Boolean(data.readBack?.lost);
      await onRead(data);
    });
  }
  return undefined;
}

/**
 * Stops and starts all nodes, together or in turn. Returns why a node has not started again. The journals see
 * a stop that fails.
 */
async function restartAll(
  { session, subject, watch }: ClusterHost,
  how: 'clean' | 'kill',
  isInTurn: boolean,
): Promise<string | undefined> {
  const { nodes, controllers = [], zookeeper } = session;
  const ids = [...nodes.map(({ id }) => id), ...(zookeeper === undefined ? controllers : [])];
  const all = subject.stopsAllNodes ? ids.slice(0, 1) : ids;
  for (const some of isInTurn ? all.map((node) => [node]) : [all]) {
    await Promise.all(
      some.map(async (node) => await subject.call('node.stop', { node, how }).catch(withoutResult)),
    );
    const refusal = await endFaults(watch, session, some);
    if (refusal !== undefined) return refusal;
  }
  return undefined;
}
