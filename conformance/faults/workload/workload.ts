/**
 * The workload: partitions in several states, and the producers, transactions and groups that use them while
 * faults are injected. The situations, the rounds and several models share it.
 *
 * A *state* is a kind of partition, such as a compacted one (`state-table.ts`). A *log* is what the clients
 * know about one partition, an *audit* reads a whole partition back, and a *question* is a request with its
 * checks.
 *
 * One missing feature or one bug must not hide the others. So a client that the subject does not serve is
 * left out. A partition is *retired* after a failed check of its records, and the others go on.
 */

import { isDeepStrictEqual } from 'node:util';
import { splitClause } from '../../../spec/requirements/clauses.ts';
import { CaseEnded } from '../../driver/endings.ts';
import type { Awaited } from '../../driver/waits.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { Coordinator } from '../../testkit/cluster/coordinator.ts';
import { type PartitionView, replicasInSync } from '../../testkit/cluster/durable-topics.ts';
import { Partition } from '../../testkit/cluster/partition-requests.ts';
import { vanishedAmong } from '../../testkit/cluster/vanished-partitions.ts';
import { tryProducerId } from '../../testkit/producers/producer-ids.ts';
import type { Check, WorkloadContext } from './context.ts';
import { Group } from './group.ts';
import { KnownLog } from './known-log.ts';
import { describe, type Logs } from './requests.ts';
import { exceptFailed, type Rules, rulesFor, undisturbed } from './rules.ts';
import { isDurable } from './state.ts';
import { type StateTopic, Topics } from './topics.ts';
import { TransactionalWriter } from './transactional-writer.ts';
import { Writer } from './writers.ts';

const groupApis = ['FindCoordinator', 'OffsetCommit', 'OffsetFetch'];
const transactionApis = ['FindCoordinator', 'InitProducerId', 'AddPartitionsToTxn', 'EndTxn'];

export const lower = (one: bigint, other: bigint): bigint => (one < other ? one : other);

export const isEmpty = ({ length }: readonly unknown[]): boolean => length === 0;

export class Workload {
  readonly context: WorkloadContext;
  readonly brokers: Brokers;
  readonly topics: Topics;
  readonly logs: KnownLog[] = [];
  readonly plain: Writer;
  readonly idempotent: Writer[] = [];
  readonly transactional: TransactionalWriter[] = [];
  group: Group | undefined;
  /** False once the subject has not moved any leader on request. */
  movesLeaders: boolean;
  /** The number of audits so far. It makes each audit take other samples of a log. */
  audits = 0;
  /** Questions about these requirements have been answered wrongly, and need no second wait. */
  readonly violated = new Set<string>();
  /**
   * The timeout or unexpected response (an *ending*) that has stopped a part of the work, by the name of the
   * part.
   */
  readonly endings = new Map<string, CaseEnded>();
  /** The requirements that have been checked since the current question began. */
  readonly compared = new Set<string>();
  isAfterKill = false;
  readonly #failedWithoutFault = new Set<string>();
  #rules = undisturbed;

  constructor(context: WorkloadContext, brokers = new Brokers(context)) {
    this.context = { ...context, check: this.#noting(context.check), advise: this.#noting(context.advise) };
    this.brokers = brokers;
    this.topics = new Topics(context, brokers);
    this.plain = new Writer(brokers);
    this.movesLeaders = this.offers('ElectLeaders');
  }

  /** Adds a partition to the workload, and returns its log. */
  add(
    { state, name }: Omit<StateTopic, 'partitions'>,
    { partition, replicas }: Pick<PartitionView, 'partition' | 'replicas'>,
  ): KnownLog {
    const log = new KnownLog(new Partition(this.brokers, name, partition), state, replicas, this.context);
    log.rules = exceptFailed(rulesFor(state, this.#rules), this.#failedWithoutFault);
    this.logs.push(log);
    return log;
  }

  /**
   * Creates the idempotent producers, the group and the transactional producers that the subject serves. The
   * group and the first transactional producer get their coordinator on this broker.
   */
  async openClients(node: number): Promise<void> {
    const { brokers, context } = this;
    await this.plain.writeAll(this.logs, 1);
    for (let count = 0; count < 2 && count === this.idempotent.length; count++) {
      const writer = await this.newIdempotentWriter();
      if (writer) this.idempotent.push(writer);
    }

    const ofGroup = await this.#coordinatorOn(node, 'group', groupApis);
    this.group = ofGroup && new Group(ofGroup, context.advise);

    const isWanted = this.intact.some(({ state }) => state.producers === 'transactional');
    const ofTransactions =
      isWanted &&
      this.idempotent.length > 0 &&
      (await this.#coordinatorOn(node, 'transaction', transactionApis));
    for (const id of ofTransactions ? [ofTransactions.key, `${context.topicName()}-b`] : [])
      this.transactional.push(new TransactionalWriter(brokers, context.check, id, () => this.logs[0]!.rules));

    if (this.idempotent.length === 0)
      context.noteGap('not-offered', 'idempotent producers, which the subject does not serve', []);
    if (isWanted && !ofTransactions)
      context.noteGap('not-offered', 'transactions, which the subject does not serve', []);
    if (!ofGroup) context.noteGap('not-offered', 'groups, which the subject does not serve', []);
  }

  /**
   * Creates a producer with a new producer id, without adding it to `idempotent`. Returns `undefined` if the
   * subject issues no id.
   */
  async newIdempotentWriter(): Promise<Writer | undefined> {
    const { brokers } = this;
    if (!this.offers('InitProducerId')) return undefined;
    const identity = await brokers.firstUse(async () => await tryProducerId(brokers, brokers.running[0]!));
    return identity && new Writer(brokers, identity);
  }

  /** The logs that are not retired. */
  get intact(): KnownLog[] {
    return this.logs.filter(({ isRetired }) => !isRetired);
  }

  /** Whether a log has lost records. No further question can show anything worse. */
  get hasLostRecords(): boolean {
    return this.logs.some(({ hasLostRecords }) => hasLostRecords);
  }

  /** The partitions about which even a broker with old metadata says nothing false. */
  get wellKnown(): KnownLog[] {
    return this.intact.filter(({ mayBeUnknown }) => !mayBeUnknown);
  }

  /** The partitions that must accept records after a failover, if at most one broker is away. */
  get available(): KnownLog[] {
    const { running, isWhole } = this.brokers;
    return this.intact.filter(
      ({ state, replicas }) =>
        isWhole || isDurable(state) || replicas.filter((id) => running.includes(id)).length >= state.minimum,
    );
  }

  get coordinators(): Coordinator[] {
    const { group, transactional } = this;
    return [
      ...(group ? [group.coordinator, ...transactional.map((writer) => writer.group)] : []),
      ...transactional.map(({ coordinator }) => coordinator),
    ];
  }

  get rules(): Rules {
    return this.#rules;
  }

  set rules(rules: Rules) {
    this.#rules = rules;
    for (const log of this.logs)
      log.rules = exceptFailed(rulesFor(log.state, rules), this.#failedWithoutFault);
  }

  /**
   * Allows each log to start at offset 0 again. A killed broker may not have stored its log start offset
   * (DRC-002), and may lead before another one has told it.
   */
  forgetLogStarts(): void {
    this.isAfterKill = true;
    for (const log of this.logs) log.startAtLeast = 0n;
  }

  offers(...apis: readonly string[]): boolean {
    return apis.every((api) => this.brokers.client.versions(api));
  }

  /**
   * Runs a named part of the work, unless that part has already ended. An ending other than a crashed or
   * silent node is kept in `endings` and not thrown, so a stalled group does not hide a lost record.
   */
  async attempt(part: string, work: () => Promise<unknown> | undefined): Promise<void> {
    if (this.endings.has(part)) return;
    try {
      for (const writer of this.transactional) await writer.allowExpiry();
      await work();
    } catch (error) {
      if (!(error instanceof CaseEnded) || error.ending.kind === 'gone') throw error;
      this.endings.set(part, error);
    }
  }

  /**
   * Like `attempt`, but after an ending it keeps only the first state and the plain producer, so that the
   * fault still happens.
   */
  async attemptOrKeepPlain(part: string, work: () => Promise<unknown>): Promise<void> {
    await this.attempt(part, work);
    if (!this.endings.has(part)) return;
    for (const log of this.logs) log.isRetired ||= log.state !== this.logs[0]!.state;
    this.idempotent.length = 0;
    this.transactional.length = 0;
    this.context.noteGap(
      'not-occurred',
      'all states but the first, because the clients stalled before the fault',
      [],
    );
  }

  /**
   * Reports lost records, and ends the work, if no broker knows a partition that had some. It is called after
   * a timeout, whatever the wait was for.
   */
  async requireTopics(): Promise<void> {
    const { brokers, intact } = this;
    const written = intact.filter(({ end }) => end > 0n).map(({ partition }) => partition);
    const lost = brokers.isWhole ? await vanishedAmong(brokers, written) : [];
    for (const log of intact.filter(({ partition }) => lost.includes(partition))) {
      const what = `whether any broker still knows ${log.name}`;
      log.check(log.rules.keepsAcknowledged, what, false, true, 'lost-records');
    }
    if (lost.length > 0) throw new CaseEnded({ kind: 'stopped' });
  }

  /**
   * Waits until nothing is pending. For a requirement that is violated anyway, only as long as a failover
   * takes. A timeout ends the work, with lost records if a topic has vanished.
   */
  async untilNone(awaited: Awaited, pending: () => Promise<readonly unknown[]>): Promise<void> {
    const { brokers } = this;
    const limits = { timeoutMs: brokers.failoverMs, intervalMs: 200 };
    const wait = this.violated.has(awaited.promisedBy ?? '')
      ? brokers.client.waitFor(awaited, pending, isEmpty, limits)
      : brokers.waitFor(awaited, pending, isEmpty);
    await wait.catch(this.#explainTimeout);
  }

  /**
   * Waits until every running broker shows all replicas in sync. Otherwise the work goes on with
   * `brokers.hasIncompleteIsr`.
   */
  async untilInSync(): Promise<void> {
    const { brokers, intact } = this;
    const awaited = replicasInSync(brokers, 'the topics');
    const areLed = (views: readonly { leader: number }[]): boolean =>
      views.every(({ leader }) => leader >= 0);

    for (const node of brokers.running) {
      const behind = async (): Promise<{ leader: number }[]> => {
        const views = await describe(brokers, intact, node);
        return intact.flatMap((log) => {
          const { leader = -1, replicas = [], isr = [] } = views.get(log) ?? {};
          return leader >= 0 && replicas.every((id) => isr.includes(id)) ? [] : { of: log.name, leader, isr };
        });
      };
      if (this.violated.has(awaited.promisedBy ?? ''))
        brokers.hasIncompleteIsr ||= !isEmpty(
          await brokers.client.within(brokers.failoverMs, behind, isEmpty),
        );
      await brokers.waitForIsr(awaited, behind, isEmpty, areLed).catch(this.#explainTimeout);
    }
  }

  /**
   * Returns the idempotent producer with this index, or the plain one if there is none or the state wants it.
   */
  writerFor({ state }: KnownLog, which: number): Writer {
    return (state.producers === 'plain' ? undefined : this.idempotent[which]) ?? this.plain;
  }

  /** The logs by the producer that `writerFor` gives them. */
  byWriter(logs: Logs, which: number): [Writer, KnownLog[]][] {
    const writers = new Set(logs.map((log) => this.writerFor(log, which)));
    return [...writers].map((writer) => [
      writer,
      logs.filter((log) => this.writerFor(log, which) === writer),
    ]);
  }

  /** Writes so many batches to each log with alternating producers, by default about one small segment. */
  async fill(logs: Logs, batches = 8): Promise<void> {
    for (let at = 0; at < batches; at++)
      for (const [writer, own] of this.byWriter(logs, at % 3)) await writer.writeAll(own, 1 + (at % 4));
  }

  /**
   * Returns where the log ended when its first open transaction added it; `undefined` if none is open. The
   * records before that offset must become stable.
   */
  stableFrom(log: KnownLog): bigint | undefined {
    const starts = this.transactional.flatMap(({ open }) => open?.addedAt.get(log) ?? []);
    return starts.length > 0 ? starts.reduce(lower) : undefined;
  }

  /** Rethrows the error of a wait, unless a vanished topic explains it, which is then reported. */
  readonly #explainTimeout = async (error: unknown): Promise<never> => {
    if (error instanceof CaseEnded && ['unexpected', 'inconclusive'].includes(error.ending.kind))
      await this.requireTopics();
    throw error;
  };

  /** Wraps a check so that it notes each compared requirement, and those that fail before any fault. */
  #noting(check: Check): Check {
    return (named, what, actual, expected, meaning) => {
      const { requirement } = splitClause(named);
      this.compared.add(requirement);
      if (this.#rules === undisturbed && !isDeepStrictEqual(actual, expected))
        this.#failedWithoutFault.add(requirement);
      check(named, what, actual, expected, meaning);
    };
  }

  /**
   * Finds an id whose coordinator is this node, if possible; `undefined` if the subject serves no such
   * coordinator.
   */
  async #coordinatorOn(
    node: number,
    kind: 'group' | 'transaction',
    apis: readonly string[],
  ): Promise<Coordinator | undefined> {
    const { brokers } = this;
    const { topicName } = this.context;
    if (!this.offers(...apis)) return undefined;
    const any = await brokers.firstUse(async () => await brokers.findCoordinator(kind, topicName()));
    return any === undefined ? undefined : await Coordinator.on(node, brokers, kind, topicName, kind);
  }
}
