/**
 * The consumer of the example client: one loop that joins, fetches from each leader, delivers and commits. An
 * id such as `CLT-098` names the requirement for clients that its line meets.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { asList } from '../../../driver/client/destinations.ts';
import type { ClientArgs, ClientEvent } from '../../../driver/subject/client-adapter.ts';
import type { Tree } from '../../../wire/tree.ts';
import { Cluster } from './cluster.ts';
import { Fatal, nameOf, throwIfError } from './errors.ts';
import { type Position, takeRecords } from './fetched-records.ts';
import { Membership } from './membership.ts';

const timestampOf = { earliest: -2n, latest: -1n };
const maxWaitMs = 100;
const newSession = { sessionId: 0, sessionEpoch: 0 };

export class ExampleConsumer {
  readonly #settings: ClientArgs<'consumer.open'>;
  readonly #emit: (event: ClientEvent) => void;
  readonly #cluster: Cluster;
  readonly #group: Membership;
  readonly #positions = new Map<number, Position>();
  /** By broker. */
  readonly #sessions = new Map<number, typeof newSession>();
  /** The calls of the application wait until no request is in flight. */
  readonly #calls: (() => unknown)[] = [];
  #isPaused = false;

  constructor(settings: ClientArgs<'consumer.open'>, emit: (event: ClientEvent) => void) {
    this.#settings = settings;
    this.#emit = emit;
    this.#cluster = new Cluster(settings);
    this.#group = new Membership(this.#cluster, settings);
  }

  /** Ends only with an error. */
  async run(): Promise<never> {
    for (;;) await this.#cluster.retrying(() => this.#poll());
  }

  /** Queues a change of the positions for the next poll. */
  seek({ offsets }: ClientArgs<'consumer.seek'>): void {
    const move = (): void => {
      for (const { partition, offset } of offsets) {
        if (!this.#group.assigned?.includes(partition)) throw new Fatal('the partition is not assigned');
        this.#positions.set(partition, { offset: BigInt(offset), epoch: -1 });
      }
    };
    this.#calls.push(move); // CLT-098
  }

  /** Queues a pause or its end for the next poll. */
  setPaused(isPaused: boolean): void {
    this.#calls.push(() => {
      this.#isPaused = isPaused;
    });
  }

  /** Queues a commit of all positions for the next poll. */
  commit(): void {
    this.#calls.push(async () => {
      for (const [partition, { offset }] of this.#positions) await this.#group.commit(partition, offset);
    });
  }

  /** Performs the queued calls of the application, and reports each result. */
  async #serveCalls(): Promise<void> {
    for (const call of this.#calls.splice(0)) {
      try {
        await call();
        this.#emit({ event: 'done' });
      } catch (error) {
        this.#emit({ event: 'refused', message: (error as Error).message });
      }
    }
  }

  /**
   * Does one round of work: joins if necessary, serves calls, fetches from each leader, and sends a
   * heartbeat.
   */
  async #poll(): Promise<void> {
    await this.#cluster.renew(this.#settings.topic);
    if (this.#group.assigned === undefined) {
      await this.#group.join();
      this.#positions.clear(); // CLT-064
      this.#sessions.clear();
    }
    await this.#serveCalls(); // CLT-099
    // CLT-009, CLT-008
    const led = this.#group.assigned!.filter((partition) => this.#leaderOf(partition) >= 0);
    for (const partition of led) if (!this.#positions.has(partition)) await this.#begin(partition); // CLT-084
    const partitions = this.#isPaused ? [] : [...this.#positions.keys()];
    if (partitions.length === 0) await sleep(maxWaitMs);
    for (const leader of new Set(partitions.map((partition) => this.#leaderOf(partition))))
      await this.#fetch(
        leader,
        partitions.filter((partition) => this.#leaderOf(partition) === leader),
      );
    await this.#group.heartbeat(); // CLT-107
  }

  #leaderOf(partition: number): number {
    return this.#cluster.leaders.get(partition)?.id ?? -1;
  }

  /** Sets the first position of a partition: the committed offset, or else that of the reset policy. */
  async #begin(partition: number): Promise<void> {
    const committed = await this.#group.committed(partition);
    const offset = committed >= 0n ? committed : await this.#reset(partition); // CLT-060, CLT-097
    this.#positions.set(partition, { offset, epoch: -1 });
  }

  /** Looks up the offset that the reset policy demands. */
  async #reset(partitionIndex: number): Promise<bigint> {
    const { reset } = this.#settings;
    if (reset === 'none') throw new Fatal('the partition has no position'); // CLT-055
    const leader = await this.#cluster.broker(this.#leaderOf(partitionIndex));
    const topics = [
      { name: this.#settings.topic, partitions: [{ partitionIndex, timestamp: timestampOf[reset] }] },
    ]; // CLT-083
    const answer = await leader.ask('ListOffsets', { replicaId: -1, topics });
    const [row] = asList(asList(answer.topics)[0]!.partitions);
    throwIfError(row!.errorCode); // CLT-020
    return row!.offset as bigint;
  }

  /** Fetches these partitions from their leader, and delivers their records. */
  async #fetch(leader: number, numbers: readonly number[]): Promise<void> {
    const broker = await this.#cluster.broker(leader);
    const partitions = numbers.map((partition) => ({
      partition,
      currentLeaderEpoch: this.#cluster.leaders.get(partition)!.epoch, // CLT-102
      fetchOffset: this.#positions.get(partition)!.offset,
      lastFetchedEpoch: broker.version('Fetch') >= 12 ? this.#positions.get(partition)!.epoch : -1,
      partitionMaxBytes: Number(this.#settings.settings?.partitionMaxBytes ?? 1_000_000),
    }));
    const session = this.#sessions.get(leader) ?? newSession;
    this.#sessions.delete(leader); // CLT-058
    const isolationLevel = this.#settings.isolation === 'read_committed' ? 1 : 0; // CLT-103
    const answer = await broker.ask('Fetch', {
      ...session,
      maxWaitMs,
      minBytes: 1,
      isolationLevel,
      topics: [{ topic: this.#settings.topic, partitions }],
    });
    throwIfError(answer.errorCode);
    const sessionId = answer.sessionId as number;
    // CLT-057
    if (sessionId !== 0) this.#sessions.set(leader, { sessionId, sessionEpoch: session.sessionEpoch + 1 });
    const rows = asList(answer.responses).flatMap((topic) => asList(topic.partitions));
    for (const row of rows) await this.#take(row); // CLT-059, CLT-068
  }

  /**
   * Delivers the records of one fetched partition and commits its position, or resets it if it is out of
   * range.
   */
  async #take(row: Tree): Promise<void> {
    const partition = row.partitionIndex as number;
    const position = this.#positions.get(partition)!;
    if (nameOf(row.errorCode) === 'OFFSET_OUT_OF_RANGE') {
      this.#positions.set(partition, { offset: await this.#reset(partition), epoch: -1 }); // CLT-054, CLT-085
      return;
    }
    throwIfError(row.errorCode); // CLT-019, CLT-017
    const { epoch = -1, endOffset } = (row.divergingEpoch ?? {}) as Tree;
    if ((epoch as number) >= 0) position.offset = endOffset as bigint; // CLT-056, CLT-108
    const before = position.offset;
    const records = takeRecords(row, position);
    for (const record of records) this.#emit({ event: 'record', partition, ...record });
    if (position.offset > before) await this.#group.commit(partition, position.offset); // CLT-063, CLT-101
  }
}
