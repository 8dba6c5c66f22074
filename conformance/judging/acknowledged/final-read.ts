/**
 * One read of everything that the cluster has acknowledged to a test. It tracks which topics, partitions and
 * groups are still undecided, and asks for them in passes with growing pauses. `check-data.ts` says how long
 * it goes on, and when absent records count as lost.
 *
 * Units   milliseconds of the journal.
 */
import type { AcknowledgedData } from './acknowledged-data.ts';
import { CommitRead, type Group } from './commit-read.ts';
import { Leaderless } from './leaderless.ts';
import { ReadPass } from './read-pass.ts';
import type { Reader } from './reader.ts';
import { RecordRead } from './record-read.ts';
import type { Journal } from './state/journal.ts';
import type { RequiredRecord } from './state/partition-log.ts';
import type { PartitionScope } from './state/partition-scope.ts';
import type { TopicState } from './state/topic-state.ts';
import { TopicRead } from './topic-read.ts';
import {
  failedFetchText,
  isRefusal,
  mayBeElection,
  type RepeatedFetch,
  type Unreadable,
} from './unreadable.ts';

const firstPauseMs = 50;
const longestPauseMs = 2_000;

export class FinalRead {
  /** The data that is not decided yet. These sets only shrink. */
  readonly open: { topics: Set<TopicState>; partitions: Set<PartitionScope>; groups: Set<Group> };
  readonly #data: AcknowledgedData;
  readonly pass: ReadPass;
  readonly topics: TopicRead;
  readonly records: RecordRead;
  readonly commits: CommitRead;
  readonly #leaderless: Leaderless;

  /**
   * Begins with all acknowledged data undecided, except data whose API for reading the broker does not offer.
   */
  constructor(reader: Reader, journal: Journal, data: AcknowledgedData, controlName: string) {
    this.#data = data;
    this.pass = new ReadPass(reader, journal, controlName);
    this.#leaderless = new Leaderless(journal);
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
    this.topics = new TopicRead(this.pass);
    this.records = new RecordRead(this.pass);
    this.commits = new CommitRead(this.pass, this.open.topics);
  }

  get beganMs(): number {
    return this.pass.readBeganMs;
  }

  /** The subject's wall clock at the start of the last pass, by which records expire. */
  get wallMs(): number {
    return this.pass.wallMs;
  }

  get isDone(): boolean {
    return Object.values(this.open).every(({ size }) => size === 0);
  }

  /** Whether the cluster has returned some of the undecided data before. */
  get lacksServedData(): boolean {
    const { topics, partitions, groups } = this.open;
    const isLacking = (record: RequiredRecord): boolean =>
      record.readAtMs !== undefined && !this.records.wasRead(record);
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
        log.acknowledgedRecords.every((each) => each.offset < log.deletedBelow || this.records.wasRead(each)),
    );
  }

  /** The errors with which the leaders of undecided partitions have answered Fetch more than once. */
  get refusals(): RepeatedFetch[] {
    return [...this.records.failedFetches.values()].filter(
      (each) => this.open.partitions.has(each.scope) && isRefusal(each) && each.lastMs > each.firstMs,
    );
  }

  /** Names the undecided data, with the reason for the first partition. */
  get openText(): string {
    const { topics, partitions, groups } = this.open;
    const withReason = (scope: PartitionScope): string => {
      const failed = this.records.failedFetches.get(scope);
      if (failed) return `${scope.name} (${failedFetchText(failed)})`;
      return this.pass.leaderOf(scope) === undefined ? `${scope.name} (no node names a leader)` : scope.name;
    };

    const [first, ...others] = [
      ...[...partitions].map(withReason),
      ...[...topics].map(({ name }) => `topic ${name}`),
      ...[...groups].map(({ group }) => group.name),
    ];
    return others.length === 0 ? first! : `${first} and ${others.length} more`;
  }

  /**
   * After the deadline, returns a partition that has stayed without a leader, or whose leader has kept
   * refusing Fetch although that works otherwise. The errors of an election must have lasted for
   * `recoveryMs`.
   */
  async findUnreadable(recoveryMs: number): Promise<Unreadable | undefined> {
    const lasting = this.refusals.find(
      (each) => each.lastMs - each.firstMs >= (mayBeElection(each) ? recoveryMs : this.pass.settleMs),
    );
    if (lasting && (await this.#servesFetch(lasting.node)))
      return { ...lasting, why: failedFetchText(lasting) };
    // The read has lasted until the end of the granted time, but may have begun after its start.
    return this.#leaderless.findStalled(this.open.partitions, recoveryMs / 2);
  }

  /**
   * Reads until the cluster has served all data, for at most the settling time. It takes nothing for lost,
   * because it runs before a fault.
   */
  async untilServed(): Promise<void> {
    const endMs = (): number => this.beganMs + this.pass.settleMs;
    await this.repeatPasses(endMs, async () => {
      const { topics, partitions, groups } = this.open;
      for (const topic of topics) if (this.topics.isKnownToHalf(topic)) topics.delete(topic);
      for (const scope of partitions) if (await this.records.isServed(scope)) partitions.delete(scope);
      for (const group of groups)
        if ((await this.commits.fetch(group)).wrong?.length === 0) groups.delete(group);
    });
  }

  /**
   * Writes a record to each partition that is not marked as unreadable, and commits a further offset for each
   * group. It retries a refused write once, and reports no failure.
   */
  async writeEverywhere(value: string): Promise<void> {
    const { topics } = this.pass.journal.scopes();
    if (this.pass.reader.leaders.size === 0) await this.#describeTopics();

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
      if (Number.isSafeInteger(first.offset))
        await this.pass.reader.commit(group.id, first, first.offset! + 1);
    }
  }

  /**
   * Returns the required records that this read has not fetched, or that the last stable offset holds back.
   */
  unreadIn(scope: PartitionScope): RequiredRecord[] {
    return this.records.unreadIn(scope);
  }

  /**
   * Refreshes the metadata and calls `pass`, with growing pauses, until all data is decided. The first pass
   * that begins after `endMs` is the last.
   */
  async repeatPasses(endMs: () => number, pass: (isLast: boolean) => Promise<void>): Promise<void> {
    for (let pauseMs = firstPauseMs; !this.isDone; pauseMs = Math.min(2 * pauseMs, longestPauseMs)) {
      this.pass.beganMs = this.pass.journal.nowMs();
      const isLast = this.pass.beganMs >= endMs();
      await this.#describeTopics();
      await pass(isLast);
      if (isLast || this.isDone) return;
      await this.pass.reader.client.sleep(pauseMs);
    }
  }

  /** Writes the value to each partition, and returns those that have not acknowledged it. */
  async #writeTo(scopes: readonly PartitionScope[], value: string): Promise<PartitionScope[]> {
    const refused: PartitionScope[] = [];
    for (const scope of scopes) {
      const leader = this.pass.leaderOf(scope);
      if (leader === undefined || (await this.pass.reader.write(leader, scope, value)) === undefined)
        refused.push(scope);
    }
    return refused;
  }

  /** Asks the brokers for the topics, and notes which undecided partitions have no leader. */
  async #describeTopics(): Promise<void> {
    const { responses, tookMs } = await this.pass.describe(this.#data.topics.map(({ name }) => name));
    this.#leaderless.note(this.open.partitions, responses, tookMs);
  }

  /**
   * Whether Fetch works at all: whether the cluster has served one to the case. If not, it creates a new
   * topic, and returns whether any broker serves that within a few seconds.
   */
  async #servesFetch(node: number): Promise<boolean> {
    if (this.#data.partitions.some(({ lastRead }) => lastRead)) return true;

    const servesControl = async (): Promise<boolean> => {
      await this.topics.knowsNewerTopic(node, this.pass.journal.nowMs());
      const control = this.pass.journal.scopes().topics.partition(this.pass.controlName, 0);
      for (const each of this.pass.reader.running)
        if (await this.pass.reader.scan(each, control, 0)) return true;
      return false;
    };
    return await this.pass.reader.client.within(this.pass.settleMs, servesControl, Boolean, {
      intervalMs: 1_000,
    });
  }
}
