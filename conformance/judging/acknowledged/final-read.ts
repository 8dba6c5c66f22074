/**
 * Reads back what the cluster has acknowledged to one case, once its faults have ended.
 *
 * Shape   what is absent may only be late, or the broker may never return such data. So it counts as lost
 *         only after a control: a new record, commit or topic that the same node does return. A committed
 *         offset that is still wrong at the deadline is lost too. Records whose leader keeps refusing Fetch
 *         are unreadable, and whatever else remains is undecided.
 * Units   milliseconds of the journal.
 */
import { thresholds } from '../../driver/thresholds.ts';
import type { AcknowledgedData } from './acknowledged-data.ts';
import { Leaderless } from './leaderless.ts';
import type { Reader } from './reader.ts';
import type { CommittedOffset } from './state/committed-offset.ts';
import type { Journal } from './state/journal.ts';
import type { RequiredRecord } from './state/partition-log.ts';
import type { PartitionScope } from './state/partition-scope.ts';
import type { PartitionCount, TopicState } from './state/topic-state.ts';
import {
  failedFetchText,
  isRefusal,
  mayBeElection,
  type RepeatedFetch,
  type Unreadable,
} from './unreadable.ts';

/** A record that the leader has acknowledged during the read. */
interface Control {
  readonly offset: number;
  readonly value: string;
}

type Group = AcknowledgedData['groups'][number];

const firstPauseMs = 50;
const longestPauseMs = 2_000;

export class FinalRead {
  /** The data that is not decided yet. These sets only shrink. */
  readonly open: { topics: Set<TopicState>; partitions: Set<PartitionScope>; groups: Set<Group> };
  readonly beganMs: number;
  /** The subject's wall clock at the start of the last pass, by which records expire. */
  wallMs = 0;
  /** Called after each pass of `until` that leaves data undecided. It returns whether a recovery can come. */
  afterPass = async (): Promise<boolean> => true;
  readonly #reader: Reader;
  readonly #journal: Journal;
  readonly #data: AcknowledgedData;
  /** The name of the control topic and of the control group. */
  readonly #controlName: string;
  readonly #controls = new Map<PartitionScope, Control>();
  readonly #suspectSinceMs = new Map<object, number>();
  readonly #leaders = new Map<string, number>();
  readonly #failedFetches = new Map<PartitionScope, RepeatedFetch>();
  readonly #leaderless: Leaderless;
  #passes = 0;
  #passBeganMs = 0;

  /**
   * Begins with all acknowledged data undecided, except data whose API for reading the broker does not offer.
   */
  constructor(reader: Reader, journal: Journal, data: AcknowledgedData, controlName: string) {
    this.#reader = reader;
    this.#journal = journal;
    this.#data = data;
    this.#leaderless = new Leaderless(journal);
    this.#controlName = controlName;
    this.beganMs = journal.nowMs();
    const offers = (api: string): boolean => reader.client.versions(api) !== undefined;
    this.open = {
      topics: new Set(offers('Metadata') ? data.topics : []),
      partitions: new Set(
        offers('Fetch')
          ? data.partitions.filter(({ log }) => log.acknowledgedRecords.length + log.displaced.length > 0)
          : [],
      ),
      groups: new Set(offers('OffsetFetch') ? data.groups : []),
    };
  }

  get isDone(): boolean {
    return Object.values(this.open).every(({ size }) => size === 0);
  }

  /** Whether the cluster has returned some of the undecided data before. */
  get lacksServedData(): boolean {
    const { topics, partitions, groups } = this.open;
    const isLacking = (record: RequiredRecord): boolean =>
      record.readAtMs !== undefined && !this.#wasRead(record);
    return (
      [...topics].some(({ wasDescribed }) => wasDescribed) ||
      [...partitions].some(
        (scope) => this.unreadIn(scope).some(isLacking) || scope.log.displaced.length > 0,
      ) ||
      [...groups].some(({ offsets }) => offsets.some(({ wasReturned }) => wasReturned))
    );
  }

  /** Whether it has read each record that the case has not deleted itself. */
  get hasReadAll(): boolean {
    return this.#data.partitions.every(
      ({ log }) =>
        log.lost === 0 &&
        log.acknowledgedRecords.every((each) => each.offset < log.deletedBelow || this.#wasRead(each)),
    );
  }

  /** The errors with which the leaders of undecided partitions have answered Fetch more than once. */
  get refusals(): RepeatedFetch[] {
    return [...this.#failedFetches.values()].filter(
      (each) => this.open.partitions.has(each.scope) && isRefusal(each) && each.lastMs > each.firstMs,
    );
  }

  /** Names the undecided data, with the reason for the first partition. */
  get openText(): string {
    const { topics, partitions, groups } = this.open;
    const withReason = (scope: PartitionScope): string => {
      const failed = this.#failedFetches.get(scope);
      if (failed) return `${scope.name} (${failedFetchText(failed)})`;
      return this.#leaderOf(scope) === undefined ? `${scope.name} (no node names a leader)` : scope.name;
    };

    const [first, ...others] = [
      ...[...partitions].map(withReason),
      ...[...topics].map(({ name }) => `topic ${name}`),
      ...[...groups].map(({ group }) => group.name),
    ];
    return others.length === 0 ? first! : `${first} and ${others.length} more`;
  }

  /**
   * Goes on reading for up to `recoveryMs` after the errors of an election, which may have begun only just
   * before this read.
   */
  async outlastElections(recoveryMs: number): Promise<void> {
    const elections = this.refusals.filter(mayBeElection);
    if (elections.length > 0)
      await this.until(Math.min(...elections.map(({ firstMs }) => firstMs)) + recoveryMs);
  }

  /**
   * After the deadline, returns a partition that has stayed without a leader, or whose leader has kept
   * refusing Fetch although that works otherwise. The errors of an election must have lasted for
   * `recoveryMs`.
   */
  async findUnreadable(recoveryMs: number): Promise<Unreadable | undefined> {
    const lasting = this.refusals.find(
      (each) => each.lastMs - each.firstMs >= (mayBeElection(each) ? recoveryMs : this.#settleMs),
    );
    if (lasting && (await this.#servesFetch(lasting.node)))
      return { ...lasting, why: failedFetchText(lasting) };
    // The read has lasted until the end of the granted time, but may have begun after its start.
    return this.#leaderless.findStalled(this.open.partitions, recoveryMs / 2);
  }

  /**
   * Reads in passes until all data is found or shown to be lost, the deadline passes, or `afterPass` returns
   * `false`. Even with a deadline in the past there is time for a control. If the deadline `isEarly`, the
   * cluster may still recover, so what is only wrong until then stays undecided.
   */
  async until(deadlineMs: number, { isEarly = false } = {}): Promise<void> {
    let mayRecover = true;
    const endMs = (): number => Math.max(mayRecover ? deadlineMs : 0, this.beganMs + 2 * this.#settleMs);

    await this.#repeatPasses(endMs, async (isLastPass) => {
      const isLast = isLastPass && !isEarly;
      const { topics, partitions, groups } = this.open;
      for (const topic of topics) if (await this.#decideTopic(topic, isLast)) topics.delete(topic);
      for (const scope of partitions) if (await this.#decideRecords(scope, isLast)) partitions.delete(scope);
      for (const group of groups) if (await this.#decideCommits(group, isLast)) groups.delete(group);
      if (!this.isDone) mayRecover = await this.afterPass();
    });
  }

  /**
   * Reads until the cluster has served all data, for at most the settling time. It takes nothing for lost,
   * because it runs before a fault.
   */
  async untilServed(): Promise<void> {
    const endMs = (): number => this.beganMs + this.#settleMs;
    await this.#repeatPasses(endMs, async () => {
      const { topics, partitions, groups } = this.open;
      for (const topic of topics) if (this.#isKnownToHalf(topic)) topics.delete(topic);
      for (const scope of partitions) if (await this.#isServed(scope)) partitions.delete(scope);
      for (const group of groups)
        if ((await this.#fetchCommits(group)).wrong?.length === 0) groups.delete(group);
    });
  }

  /**
   * Writes a record to each partition that is not marked as unreadable, and commits a further offset for each
   * group. It retries a refused write once, and reports no failure.
   */
  async writeEverywhere(value: string): Promise<void> {
    const { topics } = this.#journal.scopes();
    if (this.#passes === 0) await this.#describeTopics();

    const all = this.#data.topics.flatMap(({ name }) => topics.partitionsOf(name));
    const refused = await this.#writeTo(
      all.filter(({ isUnreadable }) => !isUnreadable),
      value,
    );
    // Without a new record, a loss of the latest writes would not show.
    if (refused.length > 0) await this.#describeTopics();
    await this.#writeTo(refused, value);

    for (const { group, offsets } of this.#data.groups) {
      const first = offsets[0]!;
      if (Number.isSafeInteger(first.offset)) await this.#reader.commit(group.id, first, first.offset! + 1);
    }
  }

  /**
   * Returns the required records that this read has not fetched, or that the last stable offset holds back.
   */
  unreadIn({ log }: PartitionScope): RequiredRecord[] {
    this.#journal.scopes();
    return log.requiredAt(this.wallMs).filter((record) => !this.#wasRead(record) || log.isHeldBack(record));
  }

  /** How long a wrong state must last before it counts. */
  get #settleMs(): number {
    return Math.max(thresholds.settleMs, this.#reader.session.deadlines.scaled(thresholds.settleMs));
  }

  /**
   * Refreshes the metadata and calls `pass`, with growing pauses, until all data is decided. The first pass
   * that begins after `endMs` is the last.
   */
  async #repeatPasses(endMs: () => number, pass: (isLast: boolean) => Promise<void>): Promise<void> {
    for (let pauseMs = firstPauseMs; !this.isDone; pauseMs = Math.min(2 * pauseMs, longestPauseMs)) {
      this.#passBeganMs = this.#journal.nowMs();
      const isLast = this.#passBeganMs >= endMs();
      await this.#describeTopics();
      await pass(isLast);
      if (isLast || this.isDone) return;
      await this.#reader.client.sleep(pauseMs);
    }
  }

  /** Writes the value to each partition, and returns those that have not acknowledged it. */
  async #writeTo(scopes: readonly PartitionScope[], value: string): Promise<PartitionScope[]> {
    const refused: PartitionScope[] = [];
    for (const scope of scopes) {
      const leader = this.#leaderOf(scope);
      if (leader === undefined || (await this.#reader.write(leader, scope, value)) === undefined)
        refused.push(scope);
    }
    return refused;
  }

  /** Whether a Fetch has returned the record since this read began. */
  #wasRead({ readAtMs = 0 }: RequiredRecord): boolean {
    return readAtMs > this.beganMs;
  }

  #leaderOf({ topic, index }: PartitionScope): number | undefined {
    return this.#leaders.get(`${topic.name} ${index}`);
  }

  /** Whether the settling time has passed since the first call for this topic, partition or group. */
  #hasLasted(suspect: object): boolean {
    const nowMs = this.#journal.nowMs();
    if (!this.#suspectSinceMs.has(suspect)) this.#suspectSinceMs.set(suspect, nowMs);
    return nowMs - this.#suspectSinceMs.get(suspect)! >= this.#settleMs;
  }

  /**
   * Asks every running broker for the topics, and notes their leaders and the wall clock. If brokers name
   * different leaders, each is believed in turn.
   */
  async #describeTopics(): Promise<void> {
    const { running, client } = this.#reader;
    const names = this.#data.topics.map(({ name }) => name);
    const turn = this.#passes++ % running.length;
    this.wallMs = (await client.now()).wallMs;

    const beganMs = this.#journal.nowMs();
    const responses = [];
    for (const node of [...running.slice(turn), ...running.slice(0, turn)])
      responses.push(await this.#reader.describe(node, names));
    this.#leaderless.note(this.open.partitions, responses, this.#journal.nowMs() - beganMs);

    for (const { name, partitions } of responses.flatMap((response) => response?.topics ?? []))
      for (const { partitionIndex, leaderId } of partitions.filter((row) => running.includes(row.leaderId)))
        this.#leaders.set(`${name} ${partitionIndex}`, leaderId);
    this.#journal.scopes();
  }

  /**
   * Divides the brokers that have answered in this pass by whether they describe all acknowledged partitions.
   */
  #viewsOf({ views, acknowledged }: TopicState): Record<'having' | 'lacking', [number, PartitionCount][]> {
    const fresh = [...views].filter(([, { event }]) => event.atMs > this.#passBeganMs);
    const having = fresh.filter(([, { count }]) => count >= (acknowledged?.count ?? 0));
    return { having, lacking: fresh.filter((view) => !having.includes(view)) };
  }

  /**
   * Whether at least half of the running brokers have described the whole topic in this pass. A single broker
   * that lacks a topic has another bug than a loss.
   */
  #isKnownToHalf(topic: TopicState): boolean {
    return 2 * this.#viewsOf(topic).having.length >= this.#reader.running.length;
  }

  /**
   * Returns whether the topic is decided, and records a violation if most brokers lack it. It is lost with
   * its records if no broker describes it, and disputed if only a minority does in the last pass.
   */
  async #decideTopic(topic: TopicState, isLast: boolean): Promise<boolean> {
    const { acknowledged } = topic;
    if (acknowledged === undefined || this.#isKnownToHalf(topic)) return true;

    const { having, lacking } = this.#viewsOf(topic);
    if (2 * lacking.length <= this.#reader.running.length) return false;

    const [node, { count, event }] = lacking[0]!;
    const isLost = having.length === 0;
    // Without a fault, a topic that brokers have yet to describe violates a rule about its creation.
    if (this.#journal.calls.length === 0 && !(isLost && topic.wasDescribed)) return false;
    const isDecided = isLost
      ? this.#hasLasted(topic) && (await this.#knowsNewerTopic(node, this.#passBeganMs))
      : isLast;
    if (!isDecided) return false;

    const { topics } = this.#journal.scopes();
    const scope = topics.partition(topic.name, count);
    const violates = isLost ? 'topic' : 'disputed';
    const contradiction = {
      event,
      earlier: acknowledged.event,
      text: event.text,
      about: 'data',
      violates,
    } as const;
    scope.contradict(contradiction);
    if (!isLost) return true;

    for (const { log } of topics.partitionsOf(topic.name).filter(({ index }) => index >= count)) {
      log.displace(log.requiredAt(this.wallMs), Object.assign(contradiction, { isLoss: true }));
      log.findDisplaced(Infinity);
    }
    topic.acknowledged = count === 0 ? undefined : { count, event };
    return true;
  }

  /**
   * Returns whether the node has described the control topic before this time. If it has not described the
   * topic at all, nor answered since then, this asks the node for it, and then creates it if necessary. Only
   * a later call sees the result.
   */
  async #knowsNewerTopic(node: number, beforeMs: number): Promise<boolean> {
    const view = this.#journal.scopes().topics.states.get(this.#controlName)?.views.get(node);
    if (view && (view.count > 0 || view.event.atMs > beforeMs)) return view.event.atMs < beforeMs;
    const metadata = await this.#reader.describe(node, [this.#controlName]);
    const controller = this.#reader.running.find((id) => id === metadata?.controllerId) ?? node;
    if (!this.#journal.scopes().topics.states.get(this.#controlName)?.acknowledged)
      await this.#reader.createTopic(controller, this.#controlName);
    return false;
  }

  /**
   * Whether the cluster has served a Fetch of the case. If not, it creates the control topic, and returns
   * whether any broker serves that within the settling time.
   */
  async #servesFetch(node: number): Promise<boolean> {
    if (this.#data.partitions.some(({ lastRead }) => lastRead)) return true;

    const servesControl = async (): Promise<boolean> => {
      await this.#knowsNewerTopic(node, this.#journal.nowMs());
      const control = this.#journal.scopes().topics.partition(this.#controlName, 0);
      for (const each of this.#reader.running) if (await this.#reader.scan(each, control, 0)) return true;
      return false;
    };
    return await this.#reader.client.within(this.#settleMs, servesControl, Boolean, { intervalMs: 1_000 });
  }

  /** Fetches the partition, and returns whether all required records were served below the high watermark. */
  async #isServed(scope: PartitionScope): Promise<boolean> {
    const leader = this.#leaderOf(scope);
    if (leader !== undefined) await this.#scan(leader, scope);
    return this.unreadIn(scope).length === 0 && !this.#mayBeCut(scope);
  }

  /**
   * Whether a required record lies at or above the high watermark. A batch may be served whole although the
   * log ends within it. The next write then replaces its last records.
   */
  #mayBeCut({ log }: PartitionScope): boolean {
    return log.requiredAt(this.wallMs).some(({ offset }) => offset >= log.highWatermark);
  }

  /**
   * Fetches the partition, and returns whether its records are decided as found, moved or lost. If some are
   * absent, it writes a control record, by which a later pass decides.
   */
  async #decideRecords(scope: PartitionScope, isLast: boolean): Promise<boolean> {
    const { log, topic, index } = scope;
    if (topic.acknowledged === undefined || (index >= topic.acknowledged.count && log.lost > 0)) return true;

    const leader = this.#leaderOf(scope);
    if (leader === undefined || !(await this.#scan(leader, scope)))
      return log.requiredAt(this.wallMs).length + log.displaced.length === 0;

    const unread = this.unreadIn(scope);
    const isComplete = log.displaced.length === 0 && unread.every((record) => this.#wasRead(record));
    const control = this.#controls.get(scope);
    if (control)
      return isComplete ? unread.length === 0 : await this.#decideByControl(leader, scope, control, isLast);
    if (isComplete && !this.#mayBeCut(scope)) return unread.length === 0;

    const value = `new record ${Math.round(this.#journal.nowMs())}`;
    const offset = await this.#reader.write(leader, scope, value);
    if (offset !== undefined) this.#controls.set(scope, { offset, value });
    // A partition that takes no record, as below min.insync.replicas, has still served all that it must.
    if (offset !== undefined || unread.length > 0) return false;
    log.findDisplaced(this.#passBeganMs);
    return true;
  }

  /**
   * Reports the absent records as missing once the leader serves the newer control record. Returns whether
   * the partition is decided, which it also is if it serves no written record at all. It is then marked as
   * unreadable.
   */
  async #decideByControl(
    leader: number,
    scope: PartitionScope,
    control: Control,
    isLast: boolean,
  ): Promise<boolean> {
    const { log, lastRead } = scope;
    if (log.servedWith(control.value, this.#passBeganMs)) log.releaseExpired(this.#passBeganMs, this.wallMs);
    const absent = this.unreadIn(scope).filter(
      (record) => !this.#wasRead(record) && record.sentMs < this.beganMs,
    );

    if (!log.servedWith(control.value, this.#passBeganMs)) {
      if (!isLast && !this.#hasLasted(scope)) return false;
      // The scan has stopped before the control record. That may pass, as with a slow remote tier.
      await this.#reader.scan(leader, scope, control.offset);
      this.#journal.scopes();
      const isServed = log.servedWith(control.value, this.#passBeganMs) !== undefined;
      scope.isUnreadable ||= !isServed && !log.wasReadBack;
      if (!isServed || !isLast) return scope.isUnreadable;
    }

    log.missing(absent, lastRead!);
    log.findDisplaced(this.#passBeganMs);
    return true;
  }

  /**
   * Fetches the log from its leader, a second time with read_committed if it has transactions. Returns
   * whether the leader has served it.
   */
  async #scan(leader: number, scope: PartitionScope): Promise<boolean> {
    const records = scope.log.acknowledgedRecords;
    const from = scope.log.isWhole ? 0 : (records[0]?.offset ?? 0);
    const hasTransactions = records.some(({ transaction }) => transaction !== undefined);
    const isServed =
      (await this.#reader.scan(leader, scope, from)) &&
      (!hasTransactions || (await this.#reader.scan(leader, scope, from, 1)));

    this.#noteScan(scope);
    return isServed;
  }

  /** Remembers the error of the last scan and since when it repeats, or forgets it after a success. */
  #noteScan(scope: PartitionScope): void {
    const { failedFetch } = this.#reader;
    const before = this.#failedFetches.get(scope);
    this.#failedFetches.delete(scope);
    if (failedFetch === undefined) return;

    const lastMs = this.#journal.nowMs();
    const isRepeated = before !== undefined && before.errorCode === failedFetch.errorCode;
    this.#failedFetches.set(scope, { ...failedFetch, firstMs: isRepeated ? before.firstMs : lastMs, lastMs });
  }

  /**
   * Fetches the offsets of a group, and returns those that contradict its commits. `wrong` is absent if no
   * response could be compared; `isStable` says whether the request had RequireStable.
   */
  async #fetchCommits({ group, offsets }: Group): Promise<{ isStable: boolean; wrong?: CommittedOffset[] }> {
    const sinceMs = this.#journal.nowMs();
    const isStable = await this.#reader.fetchOffsets(group.id, offsets);
    const { states } = this.#journal.scopes().topics;
    // The offsets of a lost topic are no loss of their own.
    if (offsets.some(({ topic }) => this.open.topics.has(states.get(topic)!))) return { isStable };
    const due = offsets.filter(({ topic }) => states.get(topic)!.acknowledged);
    if (due.some(({ fetched }) => (fetched?.sentMs ?? 0) < sinceMs)) return { isStable };
    return { isStable, wrong: due.filter(({ fetched }) => fetched!.contradiction) };
  }

  /**
   * Fetches the offsets of a group, and returns whether they are decided. An offset that stays wrong is
   * recorded as a violation, and is no longer required. If the broker ignores a new commit too, the group is
   * marked as unreadable instead.
   */
  async #decideCommits({ group, offsets }: Group, isLast: boolean): Promise<boolean> {
    const { isStable, wrong } = await this.#fetchCommits({ group, offsets });
    if (wrong === undefined) return false;
    if (wrong.length === 0) return true;
    if (!isLast && !this.#hasLasted(group)) return false;

    group.isUnreadable =
      !offsets.some(({ wasReturned }) => wasReturned) && (await this.#ignoresCommit(wrong[0]!));
    // Without RequireStable a new coordinator may answer from a high watermark that lags (AMB-GOF-2).
    if (!group.isUnreadable && !isStable && !isLast) return false;

    if (!group.isUnreadable) group.contradict({ violates: 'commit', ...wrong[0]!.fetched!.contradiction! });
    for (const each of wrong) each.forget();
    return true;
  }

  /**
   * Commits an offset for the control group, and returns whether the broker acknowledges it but then returns
   * another one.
   */
  async #ignoresCommit(like: CommittedOffset): Promise<boolean> {
    if (!(await this.#reader.commit(this.#controlName, like, 1))) return false;
    const control = this.#journal
      .scopes()
      .coordinated.find(({ id }) => id === this.#controlName)!
      .offsetOf(like.topic, like.partition);
    await this.#reader.fetchOffsets(this.#controlName, [control]);
    this.#journal.scopes();
    control.forget();
    return control.fetched?.contradiction !== undefined;
  }
}
