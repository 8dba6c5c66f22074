/**
 * Reads back what the cluster has acknowledged to one case, once its faults have ended.
 *
 * Shape   what is absent may only be late, or the broker may never return such data. So it counts as lost only after a
 *         control: a new record, commit or topic that the same node does return. A topic or an offset that is still wrong at the
 *         deadline is lost too. Whatever else remains could not be read.
 * Units   milliseconds of the journal.
 */
import type { AcknowledgedData } from '../../../timeline/acknowledged-data.ts';
import type { CommittedOffset } from '../../../timeline/committed-offset.ts';
import type { Journal } from '../../../timeline/journal.ts';
import type { RequiredRecord } from '../../../timeline/partition-log.ts';
import type { PartitionScope } from '../../../timeline/partition-scope.ts';
import type { TopicState } from '../../../timeline/topic-state.ts';
import type { Reader } from './reader.ts';

/** A record that the leader has acknowledged during the read. */
interface Control {
  readonly offset: number;
  readonly value: string;
}

type Group = AcknowledgedData['groups'][number];

/** For so long a wrong response must last before a control decides. */
const graceMs = 5_000;
const [firstPauseMs, longestPauseMs] = [50, 2_000];

export class FinalRead {
  /** What is not decided yet. */
  readonly open: { topics: Set<TopicState>; partitions: Set<PartitionScope>; groups: Set<Group> };
  readonly beganMs: number;
  wallMs = 0;
  readonly #reader: Reader;
  readonly #journal: Journal;
  readonly #data: AcknowledgedData;
  /** Of the control topic and of the control group. */
  readonly #controlName: string;
  readonly #controls = new Map<PartitionScope, Control>();
  readonly #suspectSinceMs = new Map<object, number>();
  readonly #leaders = new Map<string, number>();
  #passes = 0;
  #passBeganMs = 0;

  constructor(reader: Reader, journal: Journal, data: AcknowledgedData, controlName: string) {
    this.#reader = reader;
    this.#journal = journal;
    this.#data = data;
    this.#controlName = controlName;
    this.beganMs = journal.nowMs();
    const offers = (api: string): boolean => reader.client.versions(api) !== undefined;
    this.open = {
      topics: new Set(offers('Metadata') ? data.topics : []),
      partitions: new Set(
        offers('Fetch') ? data.partitions.filter(({ log }) => log.acknowledgedRecords.length > 0) : [],
      ),
      groups: new Set(offers('OffsetFetch') ? data.groups : []),
    };
  }

  get isDone(): boolean {
    return Object.values(this.open).every(({ size }) => size === 0);
  }

  /** Reads until all is decided. */
  async until(deadlineMs: number): Promise<void> {
    const endMs = Math.max(deadlineMs, this.beganMs + this.#graceMs);
    for (let pauseMs = firstPauseMs; !this.isDone; pauseMs = Math.min(2 * pauseMs, longestPauseMs)) {
      const isLast = this.#journal.nowMs() >= endMs;
      await this.once(isLast);
      if (isLast || this.isDone) return;
      await this.#reader.client.sleep(pauseMs);
    }
  }

  async once(isLast = false): Promise<void> {
    const { topics, partitions, groups } = this.open;
    this.#passBeganMs = this.#journal.nowMs();
    await this.#describeTopics();
    for (const topic of topics) if (await this.#decideTopic(topic, isLast)) topics.delete(topic);
    for (const scope of partitions) if (await this.#decideRecords(scope, isLast)) partitions.delete(scope);
    for (const group of groups) if (await this.#decideCommits(group, isLast)) groups.delete(group);
  }

  /** Writes a record to each partition, and commits a further offset for each group. */
  async writeEverywhere(value: string): Promise<void> {
    if (this.#passes === 0) await this.#describeTopics();
    for (const scope of this.#data.topics.flatMap(({ name }) =>
      this.#journal.scopes().topics.partitionsOf(name),
    )) {
      const leader = this.#leaderOf(scope);
      if (leader !== undefined && !scope.isUnreadable) await this.#reader.write(leader, scope, value);
    }
    for (const {
      group,
      offsets: [first],
    } of this.#data.groups)
      if (Number.isSafeInteger(first!.offset))
        await this.#reader.commit(group.id, first!, first!.offset! + 1);
  }

  unreadIn({ log }: PartitionScope): RequiredRecord[] {
    this.#journal.scopes();
    return log.requiredAt(this.wallMs).filter((record) => !this.#wasRead(record) || log.isHeldBack(record));
  }

  get #graceMs(): number {
    return Math.max(graceMs, this.#reader.session.deadlines.scaled(graceMs));
  }

  #wasRead({ readAtMs = 0 }: RequiredRecord): boolean {
    return readAtMs > this.beganMs;
  }

  #leaderOf({ topic, index }: PartitionScope): number | undefined {
    return this.#leaders.get(`${topic.name} ${index}`);
  }

  #hasLasted(suspect: object): boolean {
    const nowMs = this.#journal.nowMs();
    if (!this.#suspectSinceMs.has(suspect)) this.#suspectSinceMs.set(suspect, nowMs);
    return nowMs - this.#suspectSinceMs.get(suspect)! >= this.#graceMs;
  }

  /** Asks every broker. If they name different leaders, each is believed in turn. */
  async #describeTopics(): Promise<void> {
    const { running, client } = this.#reader;
    const names = this.#data.topics.map(({ name }) => name);
    const turn = this.#passes++ % running.length;
    this.wallMs = (await client.now()).wallMs;
    for (const node of [...running.slice(turn), ...running.slice(0, turn)])
      for (const { name, partitions } of (await this.#reader.describe(node, names))?.topics ?? [])
        for (const { partitionIndex, leaderId } of partitions.filter((row) => running.includes(row.leaderId)))
          this.#leaders.set(`${name} ${partitionIndex}`, leaderId);
    this.#journal.scopes();
  }

  /** A single broker that lacks a topic has another bug than a loss. */
  async #decideTopic(topic: TopicState, isLast: boolean): Promise<boolean> {
    const { acknowledged } = topic;
    if (acknowledged === undefined) return true;
    const views = [...topic.views].filter(([, { event }]) => event.atMs > this.#passBeganMs);
    const lacking = views.filter(([, { count }]) => count < acknowledged.count);
    const { length: brokers } = this.#reader.running;
    if (2 * lacking.length <= brokers)
      return 2 * (views.length - lacking.length) >= brokers && views.length > 0;
    const [node, { count, event }] = lacking[0]!;
    if (!isLast && !(this.#hasLasted(topic) && (await this.#knowsNewerTopic(node, this.#passBeganMs))))
      return false;
    const { topics } = this.#journal.scopes();
    const scope = topics.partition(topic.name, count);
    scope.contradict({
      event,
      earlier: acknowledged.event,
      text: event.text,
      about: 'data',
      violates: 'topic',
    });
    for (const { log, index } of topics.partitionsOf(topic.name))
      if (index >= count) log.lose(log.requiredAt(this.wallMs));
    topic.acknowledged = count === 0 ? undefined : { count, event };
    return true;
  }

  /** Whether the node knew the control topic before this time. Otherwise it creates the topic, and asks the node for it. */
  async #knowsNewerTopic(node: number, beforeMs: number): Promise<boolean> {
    const view = this.#journal.scopes().topics.states.get(this.#controlName)?.views.get(node);
    if (view && (view.count > 0 || view.event.atMs > beforeMs)) return view.event.atMs < beforeMs;
    const metadata = await this.#reader.describe(node, [this.#controlName]);
    const controller = this.#reader.running.find((id) => id === metadata?.controllerId) ?? node;
    if (!this.#journal.scopes().topics.states.get(this.#controlName)?.acknowledged)
      await this.#reader.createTopic(controller, this.#controlName);
    return false;
  }

  async #decideRecords(scope: PartitionScope, isLast: boolean): Promise<boolean> {
    const { log, topic, index } = scope;
    if (topic.acknowledged === undefined || (index >= topic.acknowledged.count && log.lost > 0)) return true;
    const leader = this.#leaderOf(scope);
    if (leader === undefined || !(await this.#scan(leader, scope)))
      return log.requiredAt(this.wallMs).length === 0;
    const unread = this.unreadIn(scope);
    const isComplete = log.lost === 0 && unread.every((record) => this.#wasRead(record));
    const control = this.#controls.get(scope);
    if (control)
      return isComplete ? unread.length === 0 : await this.#decideByControl(leader, scope, control, isLast);
    // A batch may be served whole although the log ends within it. The next write then replaces its last records.
    const mayBeCut = log.requiredAt(this.wallMs).some(({ offset }) => offset >= log.highWatermark);
    if (isComplete && !mayBeCut) return unread.length === 0;
    const value = `new record ${Math.round(this.#journal.nowMs())}`;
    const offset = await this.#reader.write(leader, scope, value);
    if (offset !== undefined) this.#controls.set(scope, { offset, value });
    // A partition that takes no record, as below min.insync.replicas, has still served all that it must.
    return offset === undefined && unread.length === 0;
  }

  async #decideByControl(
    leader: number,
    scope: PartitionScope,
    control: Control,
    isLast: boolean,
  ): Promise<boolean> {
    const { log, lastRead } = scope;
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
    // If Produce names wrong offsets, only a record that was served before can be missing.
    scope.isUnreadable ||= log.servedWith(control.value, this.#passBeganMs)!.offset !== control.offset;
    log.missing(
      absent.filter(({ readAtMs }) => !scope.isUnreadable || readAtMs !== undefined),
      lastRead!,
    );
    return true;
  }

  async #scan(leader: number, scope: PartitionScope): Promise<boolean> {
    const records = scope.log.acknowledgedRecords;
    const from = scope.log.isWhole ? 0 : (records[0]?.offset ?? 0);
    if (!(await this.#reader.scan(leader, scope, from))) return false;
    const hasTransactions = records.some(({ transaction }) => transaction !== undefined);
    return !hasTransactions || (await this.#reader.scan(leader, scope, from, 1));
  }

  async #decideCommits({ group, offsets }: Group, isLast: boolean): Promise<boolean> {
    const sinceMs = this.#journal.nowMs();
    const isStable = await this.#reader.fetchOffsets(group.id, offsets);
    const { states } = this.#journal.scopes().topics;
    // The offsets of a lost topic are no loss of their own.
    if (offsets.some(({ topic }) => this.open.topics.has(states.get(topic)!))) return false;
    const due = offsets.filter(({ topic }) => states.get(topic)!.acknowledged);
    if (due.some(({ fetched }) => (fetched?.sentMs ?? 0) < sinceMs)) return false;
    const wrong = due.filter(({ fetched }) => fetched!.contradiction);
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

  /** Whether the broker acknowledges a commit of a new group, and returns another offset at once. */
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
