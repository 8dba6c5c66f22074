/**
 * A soak: producers with acks=all, readers, committers of offsets and a transactional producer work while the
 * nodes get the faults that the subject offers. The checker of acknowledged data judges what is kept, and the
 * history checker order and watermarks. The questions of `situations/*` are asked, and the clients of the
 * rounds take part. Where the nodes have Kafka's files, all replicas must have equal logs.
 *
 * Errors  `SubjectUnavailable` if the subject is simulated, lacks an API or does not start; everything later
 *         is part of the result.
 */

import { chanceOf } from '../driver/chance.ts';
import type { Subject } from '../driver/subject/operations.ts';
import type { Session } from '../driver/subject/session.ts';
import type { Judge } from '../faults/workload/judge.ts';
import type { Logs } from '../faults/workload/requests.ts';
import { endFaults } from '../judging/acknowledged/end-faults.ts';
import { ClusterWatch } from '../judging/acknowledged/state/cluster-watch.ts';
import { Journal } from '../judging/acknowledged/state/journal.ts';
import { faultsByKind } from '../judging/timeline/fault-counts.ts';
import { type Timeline, timelineOf } from '../judging/timeline/timeline.ts';
import type { Finding } from '../judging/verdict/soak-outcome.ts';
import { chooseInQuorum, chooseInZooKeeper } from './controller-choice.ts';
import { EnduringClient, finalReadMs, recoveryTimeoutMs, Stalled } from './enduring-client.ts';
import { planFaults } from './fault-plan.ts';
import { Faults } from './faults.ts';
import { FinalChecks } from './final-checks.ts';
import { History } from './history.ts';
import { consume, consumeCommitted, readAgain, readCommittedAgain } from './load-readers.ts';
import { LoadBrokers, type LoadClient, newLogs, type Target } from './load-target.ts';
import { commitUntil, type NextBatch, produce, transactUntil } from './load-writers.ts';
import { QuickFaults } from './quick-faults.ts';
import { RoundClients } from './round-clients.ts';
import { performScript } from './scripted-faults.ts';
import { SoakSituations } from './soak-situations.ts';
import { addEmptyTopic, canFailOver, createTopic, deleteTopics } from './soak-topics.ts';
import type { LoadOptions, SoakResult } from './soak-types.ts';
import { SoakVerdict } from './soak-verdict.ts';
import { canRestart, type StartOptions, startForSoak } from './start-cluster.ts';
import { TopicNames } from './topic-names.ts';

export type SoakOptions = LoadOptions & StartOptions;

/** About as many as a producer writes until a killed broker is back. */
const batchesPerKill = 800;
/** Each takes about 1 kB, together with the timeline. */
const mostInHistory = 80_000;

/** Runs the soak on a subject that was opened for it. */
export async function soak(subject: Subject, options: SoakOptions): Promise<SoakResult> {
  return await soakCluster(await startForSoak(subject, options), { mostInHistory, ...options });
}

/** Runs a soak on a cluster of `startForSoak`, which must not have the topic yet. */
export async function soakCluster(session: Session, options: LoadOptions): Promise<SoakResult> {
  const journal = new Journal(new ClusterWatch(session.subject));
  const running = new Soak({ ...session, subject: journal.watch.subject, journal }, options, journal);
  /** Of the first problems, if their exchanges have been forgotten. */
  let earlier: Timeline | undefined;
  options.began?.(() => running.result());
  const result = await running.run((findings) => {
    if (findings.length > 0) earlier ??= timelineOf({ journal, session }, findings, true);
    journal.forgetExchanges();
  });
  if (earlier && result.durability !== 'lost') return { ...result, timeline: earlier };
  if (result.problems.length === 0 && result.undecided === undefined) return result;
  return {
    ...result,
    timeline: timelineOf(
      { journal, session },
      result.problems.length > 0 ? running.verdict.findings : [{}],
      true,
    ),
  };
}

class Soak {
  readonly verdict: SoakVerdict;
  readonly #session: Session;
  readonly #options: LoadOptions;
  readonly #names: TopicNames;
  readonly #history: History;
  readonly #checks: FinalChecks;
  readonly #watch: ClusterWatch;
  #createdTopics = 0;
  readonly #faults: Faults;
  readonly #quick: QuickFaults;
  /** The partitions of the current topic, and those of the topic for transactions, if there is one. */
  #logs: Logs = [];
  #transactionalLogs: Logs = [];
  #roundClients: RoundClients | undefined;
  readonly #driver: SoakSituations;
  #isIdempotent = false;
  readonly #clients: EnduringClient[] = [];
  readonly #beganMs = performance.now();
  #areFaultsOver = false;
  #isOver = false;
  /** The records that each partition gets before the next fault. */
  #due = 0;
  #dueAtEnd = 0;
  #isHistoryFull = false;
  #beforeLastFault: number | undefined;

  constructor(session: Session, options: LoadOptions, journal: Journal) {
    const { watch } = journal;
    this.#watch = watch;
    this.#session = session;
    this.#options = options;
    const { profiles = ['protocol'] } = options;
    this.#names = new TopicNames(session, options.topic);
    // As many partitions as brokers, so that each broker leads one.
    this.#history = new History(session.nodes.length, options.record);
    this.verdict = new SoakVerdict(session, this.#history, options);
    this.#quick = new QuickFaults(options);
    const isOfLoad = (name: string): boolean =>
      this.#names.inUse.includes(name) ||
      name.startsWith(this.#names.ofEmpty) ||
      this.#names.ofRounds.has(name);
    const parts = { session, journal, history: this.#history, verdict: this.verdict, tell: this.#tell };
    this.#checks = new FinalChecks(parts, this.#names.stem, isOfLoad);
    const common = {
      history: this.#history,
      topic: this.#names.current,
      random: chanceOf(options.seed, 'victims'),
    };
    this.#driver = new SoakSituations({
      ...common,
      session,
      client: this.#newClient(),
      claims: { profiles, release: session.release, ...(session.zookeeper !== undefined && { mode: 'zk' }) },
      hasOnlyRecords: this.#hasOnlyRecords,
      tell: options.progress,
    });
    this.#faults = new Faults({
      ...common,
      topic: () => this.#names.current,
      client: this.#newClient(),
      driver: this.#driver,
      watch,
    });
  }

  async run(beforeNewTopics: (findings: Finding[]) => void): Promise<SoakResult> {
    while (this.#quick.isDue && this.#session.subject.capabilities.has('crash') && this.verdict.isHealthy) {
      await this.#playQuickFaults();
      if (this.verdict.isHealthy) beforeNewTopics(this.#history.findings.filter(this.verdict.counts));
    }
    const lasting = this.#clients.length;
    if (this.verdict.isHealthy) await this.#runLoad();
    while (this.#isHistoryFull && this.verdict.undecided === undefined) {
      this.#history.renew();
      if (this.#history.mayHaveLoss) break;
      await this.#dropTopicsOfRounds();
      beforeNewTopics(this.#history.findings.filter(this.verdict.counts));
      for (const client of this.#clients.splice(lasting)) await client.close();
      this.#names.renew(this.#faults.done);
      await this.#runLoad();
    }
    if (this.verdict.undecided === undefined) await this.#finish().catch(this.verdict.noteUndecided);
    if (this.verdict.undecided !== undefined && this.#names.outliveSoak)
      this.#tell(`topics that begin with ${this.#names.stem} may be left behind`);
    for (const client of [this.#driver, ...this.#clients]) await client.close().catch(() => undefined);
    return this.result();
  }

  /** One sequence of rounds, and the final read of its topics. */
  async #playQuickFaults(): Promise<void> {
    const surroundings = {
      hasFailover: canFailOver(this.#session),
      findings: () => this.#checks.wrongDataCount,
      tell: this.#tell,
    };
    const judge = this.#judgeOfRounds(`0-${this.#quick.played}`);
    await this.#quick.playSequence(judge, surroundings).catch(this.verdict.noteUndecided);
    await endFaults(this.#watch, this.#session, this.#driver.judge.cluster.nodes);
    await this.#checks.readAcknowledged();
    await this.#dropTopicsOfRounds();
  }

  /** Returns the judge for one set of the clients of the rounds, whose names contain the label. */
  #judgeOfRounds(label: string): Judge {
    return { ...this.#driver.judge, topicName: (suffix) => this.#names.forRounds(`${label}-${suffix}`) };
  }

  /** Stops judging the topics of the clients of the rounds, and deletes them unless something has failed. */
  async #dropTopicsOfRounds(): Promise<void> {
    const { ofRounds } = this.#names;
    const hasPassed = this.#history.findings.length === 0 && this.verdict.undecided === undefined;
    if (hasPassed && ofRounds.size > 0)
      await deleteTopics(this.#newClient(), [...ofRounds]).catch(this.verdict.noteUndecided);
    ofRounds.clear();
  }

  /**
   * Starts the clients of the rounds for the faults of the load. They must know of each fault, so ktck has to
   * control the nodes, and they create topics without a limit.
   */
  async #beginRoundClients(): Promise<void> {
    const { subject, limits } = this.#session;
    const canTakePart = subject.capabilities.has('crash') && limits?.maxTopics === undefined;
    if (this.#hasOnlyRecords || !canTakePart) return;

    this.#roundClients = new RoundClients({
      judge: this.#judgeOfRounds('load'),
      watch: this.#watch,
      findings: () => this.#checks.wrongDataCount,
      noteEnding: (part, error) => this.#driver.noteEnding(part, error),
    });
    await this.#roundClients.begin(canFailOver(this.#session));
  }

  /** The faults until the history is full, and the final read of their topics. */
  async #runLoad(): Promise<void> {
    this.#areFaultsOver = false;
    this.#isOver = false;
    this.#isHistoryFull = false;
    this.#due = 0;
    this.#dueAtEnd = Math.ceil((this.#options.records - this.#history.total) / this.#session.nodes.length);
    for (const client of this.#clients) client.timeoutMs = recoveryTimeoutMs;
    try {
      await this.#createTopics();
      await this.#beginRoundClients();
      await this.#loadAndDisturb();
      if (this.verdict.isHealthy) await this.#roundClients?.end();
    } catch (error) {
      this.verdict.undecided = await this.verdict.explain(error);
      this.#tell(`the soak ends early: ${this.verdict.undecided}`);
    }
    await this.#roundClients?.close();
    if (this.#history.acknowledged.every((count) => count === 0)) return;
    await this.#checks.readBack((hasRecovered) => [
      ...this.#targets(this.#logs).map((target) => readAgain(target, hasRecovered)),
      ...this.#targets(this.#transactionalLogs).map((target) => readCommittedAgain(target, hasRecovered)),
      this.#driver.readBack(),
    ]);
  }

  result(): SoakResult {
    const history = this.#history;
    for (const finding of this.#checks.findings) history.note(finding);
    return {
      ...this.verdict.decide(),
      finalRead: history.finalRead,
      brokers: this.#session.nodes.length,
      counts: this.#faults.counts,
      rounds: this.#quick.played,
      faults: faultsByKind([this.#watch.calls], this.#session.subject),
      acknowledged: history.total,
      beforeLastFault: this.#beforeLastFault,
      acknowledgedIn: history.acknowledged,
      repeatedBatches: history.repeatedBatches,
      read: history.read,
      createdTopics: this.#createdTopics,
      commits: history.commits,
      transactions: history.transactions,
      audits: this.#driver.audits,
      isIdempotent: this.#isIdempotent,
      comparedFiles: this.#hasKafkaFiles,
    };
  }

  async #loadAndDisturb(): Promise<void> {
    const areFaultsOver = (): boolean => this.#areFaultsOver;
    const transactional = this.#transactionalLogs;
    const random = chanceOf(this.#options.seed, 'transactions');
    const coordinated = [
      ...(this.#driver.workload?.group ? this.#targets(this.#logs) : []).map((each) =>
        commitUntil(each, areFaultsOver),
      ),
      ...(transactional.length > 0
        ? [transactUntil(this.#newLoadClient(), transactional, random, areFaultsOver)]
        : []),
      ...this.#targets(transactional).map((each) => consumeCommitted(each, areFaultsOver)),
    ];
    const writers = [
      ...this.#targets(this.#logs).map((each) =>
        produce(each, this.#isIdempotent, () => this.#next(each.log.partition.index)),
      ),
      this.#addEmptyTopics(this.#newClient()),
      ...coordinated.map((work) => work.catch(this.#noteStall)),
    ];
    const readers = this.#targets(this.#logs).map((each) => consume(each, () => this.#isOver));
    const faults = this.#injectAll();
    try {
      await Promise.race([faults, ...[...writers, ...readers].map(failed)]);
      this.#areFaultsOver = true;
      if (!this.#history.mayHaveLoss) await Promise.all(writers);
    } finally {
      this.#areFaultsOver = true;
      this.#isOver = true;
      // A situation that is interrupted still brings its nodes back.
      for (const client of this.#clients) client.isInterrupted = true;
      await Promise.allSettled([faults, ...writers, ...readers]);
      for (const client of this.#clients)
        Object.assign(client, { isInterrupted: false, timeoutMs: finalReadMs });
    }
  }

  /** The limit of the subject leaves room for the two topics of the load. */
  async #addEmptyTopics(client: EnduringClient): Promise<void> {
    const most = this.#hasStandbyControllers ? (this.#session.limits?.maxTopics ?? Infinity) - 2 : 0;
    for (; !this.#areFaultsOver && this.#createdTopics < most; this.#createdTopics++)
      await addEmptyTopic(client, `${this.#names.ofEmpty}${this.#createdTopics}`);
  }

  async #finish(): Promise<void> {
    if (!this.#history.mayHaveLoss && this.#hasKafkaFiles) {
      await this.#faults.recovered();
      await this.#checks.compareReplicas(this.#driver.judge.cluster, this.#newClient(), this.#names.current);
    }
    if (this.#names.outliveSoak && !this.#options.isDebugged) await this.#deleteTopics();
  }

  /** The records are still judged. */
  readonly #noteStall = (error: unknown): void => {
    if (!(error instanceof Stalled)) throw error;
    if (!this.#isOver) this.verdict.undecided ??= error.message;
  };

  get #hasOnlyRecords(): boolean {
    return this.#options.hasOnlyRecords ?? this.#options.script !== undefined;
  }

  /** Files are judged only if each record must be in them once. */
  get #hasKafkaFiles(): boolean {
    return (
      this.#isIdempotent &&
      this.#session.subject.capabilities.has('disk') &&
      (this.#options.claimsDisk ?? true)
    );
  }

  /** Topics are created meanwhile, and the active controller is killed. */
  get #hasStandbyControllers(): boolean {
    return (this.#session.controllers ?? []).length > 1;
  }

  #newClient(): EnduringClient {
    const client = new EnduringClient(this.#session);
    if (this.#isOver) client.timeoutMs = finalReadMs;
    client.onWrongResponse = (error) => this.verdict.blameResponse(error);
    this.#clients.push(client);
    return client;
  }

  #newLoadClient(): LoadClient {
    const client = this.#newClient();
    return { client, brokers: new LoadBrokers(this.#driver.judge, client), history: this.#history };
  }

  /** Returns a target with a new client for each log. */
  #targets(logs: Logs): Target[] {
    return logs.map((log) => ({ ...this.#newLoadClient(), log }));
  }

  /**
   * Spreads the records over the expected time of the faults; what is missing before a fault, or after the
   * last one, follows at once.
   */
  #next(partition: number): NextBatch {
    const { records, kills } = this.#options;
    const share = Math.ceil(records / this.#session.nodes.length);
    const left =
      (this.#areFaultsOver && !this.#isHistoryFull ? this.#dueAtEnd : this.#due) -
      this.#history.acknowledged[partition]!;
    if (left > 0 && !this.#isOver) return { records: left, isLast: true };
    if (this.#areFaultsOver) return undefined;
    return { records: Math.ceil(share / (kills * batchesPerKill)), isLast: false };
  }

  async #createTopics(): Promise<void> {
    const client = this.#newClient();
    const brokers = this.#session.nodes.length;
    this.#logs = newLogs(this.#driver.judge, this.#names.current);
    this.#transactionalLogs = [];
    await createTopic(client, this.#names.current, brokers);
    if (this.#options.script === undefined) await this.#driver.open();
    await this.#faults.recovered();
    this.#isIdempotent = this.#session.common('InitProducerId') !== undefined;
    if (this.#hasOnlyRecords) return;
    // An API that is advertised may not be served.
    const { idempotent, transactional } = this.#driver.workload!;
    this.#isIdempotent = idempotent.length > 0;
    if (transactional.length === 0) return;
    const topic = `${this.#names.current}-transactions`;
    this.#names.transactional = topic;
    this.#transactionalLogs = newLogs(this.#driver.judge, topic);
    await createTopic(client, topic, brokers);
  }

  async #deleteTopics(): Promise<void> {
    const { former, inUse, ofRounds } = this.#names;
    const topics = [...former, ...inUse, ...ofRounds, ...this.#driver.topics, ...this.#checks.controlTopics];
    if (await deleteTopics(this.#newClient(), topics)) return;
    this.#tell(`the cluster did not delete the topics that begin with ${this.#names.stem}`);
  }

  async #injectAll(): Promise<void> {
    const { records, seed, script, budgetMs } = this.#options;
    const offer = {
      hasStandbyControllers: this.#hasStandbyControllers,
      capabilities: this.#session.subject.capabilities,
      hasKafkaFiles: this.#hasKafkaFiles,
      canRestart: canRestart(this.#session.subject),
      canFailOver: canFailOver(this.#session),
    };
    const plan = planFaults(this.#options, offer, chanceOf(seed, 'faults'));
    await this.#faults.untilWritten();
    if (script !== undefined) return await this.#perform(script);
    await this.#chooseController();
    const first = this.#faults.done;
    for (const [at, fault] of [...plan.entries()].slice(first)) {
      this.#isHistoryFull = at > first && this.#history.size >= (this.#options.mostInHistory ?? Infinity);
      if (this.#history.mayHaveLoss || this.#isHistoryFull) return;
      this.#due = Math.ceil((records * (at + 1 - first)) / plan.length / this.#session.nodes.length);
      await this.#faults.untilWritten(this.#due);
      this.#beforeLastFault = this.#history.total;
      const inject = (): Promise<string> => this.#faults.inject(fault);
      const happened = await (this.#roundClients?.during(inject) ?? inject());
      await this.#faults.recovered();
      await this.#faults.untilWritten();
      if (!this.#history.mayHaveLoss) await this.#roundClients?.compare();
      this.#tell(`${at + 1}${budgetMs === undefined ? `/${plan.length}` : '.'} ${happened}`);
      if (budgetMs !== undefined && performance.now() - this.#beganMs >= budgetMs) return;
      if (this.#session.zookeeper !== undefined) await this.#chooseController();
    }
  }

  async #perform(script: NonNullable<LoadOptions['script']>): Promise<void> {
    const { cluster } = this.#driver.judge;
    await performScript(cluster, script(cluster), this.#newClient().pause, this.#tell);
    await this.#faults.recovered();
  }

  async #chooseController(): Promise<void> {
    const wanted = this.#options.controllers;
    if (wanted === undefined) return;
    const { cluster } = this.#driver.judge;
    const choose = cluster.zookeeper === undefined ? chooseInQuorum : chooseInZooKeeper;
    const elected = await choose(this.#newClient(), cluster, wanted);
    if (elected !== undefined) this.#tell(`made node ${elected} the controller`);
    await this.#faults.recovered();
  }

  readonly #tell = (what: string): void => {
    const seconds = Math.round((performance.now() - this.#beganMs) / 1000);
    const { total } = this.#history;
    const records = total > 0 ? `; ${total.toLocaleString('en-US')} records acknowledged` : '';
    this.#options.progress(`${String(seconds).padStart(4)} s  ${what}${records}`);
  };
}

/** Rejects when the work fails, and otherwise never settles. */
const failed = async (work: Promise<unknown>): Promise<never> => {
  await work;
  return await new Promise(() => undefined);
};
