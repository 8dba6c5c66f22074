/**
 * The topic of a client case. The runner writes, reads and moves it directly, without the proxy that the
 * client under test uses. At first one broker leads all partitions.
 */

import { CaseEnded } from '../../driver/endings.ts';
import type { ClientEvent } from '../../driver/subject/client-adapter.ts';
import { type PartitionState, partitionState, sortedIds } from '../../testkit/cluster/replicas.ts';
import { textBatch } from '../../testkit/records/batches.ts';
import { committedIn } from '../../testkit/records/read-committed.ts';
import type { BatchSpec, ParsedBatch } from '../../wire/batch.ts';
import type { ClientContext } from './client-case.ts';
import { errorsIn, textOf } from './proxy/answers.ts';

export type TopicRecord = Omit<Extract<ClientEvent, { event: 'record' }>, 'event'>;
export type RecordContent = Pick<TopicRecord, 'value' | 'key' | 'headers' | 'timestamp'>;

const EARLIEST = -2n;

/** Makes the ending of a case that has not reached its situation. */
const notReached = (reason: string): CaseEnded =>
  new CaseEnded({ kind: 'inconclusive', cause: 'not-reached', reason });

export class Topic {
  readonly name: string;
  /** The first leader of all partitions, and the other brokers. The client starts with the last one. */
  readonly brokers: readonly [leader: number, second: number, bootstrap: number];
  /** What the runner has written, and a consumer has to deliver. */
  records: TopicRecord[] = [];
  /** The records that only a former leader had. */
  readonly truncated: TopicRecord[] = [];
  id = '';
  partitions: number;
  readonly #context: ClientContext;
  /** By partition: the replicas of those that have moved, the leader first. */
  readonly #replicas = new Map<number, readonly number[]>();
  #values = 0;

  private constructor(context: ClientContext, partitions: number) {
    this.#context = context;
    this.name = context.topicName();
    this.brokers = context.proxy.nodes.map(({ id }) => id) as [number, number, number];
    this.partitions = partitions;
  }

  /** Creates an empty topic whose partitions have their only replica on the first broker. */
  static async create(
    context: ClientContext,
    partitions = 1,
    configs: Readonly<Record<string, string>> = {},
  ): Promise<Topic> {
    const topic = new Topic(context, partitions);
    await context.client.createTopic(topic.name, { partitions, replicas: [topic.brokers[0]], configs });
    topic.id = await context.client.topicId(topic.name);
    return topic;
  }

  /**
   * Creates a topic with a history. Each partition has two replicas, a deleted head, and three records from
   * an earlier leader epoch.
   */
  static async used(context: ClientContext, partitions = 1): Promise<Topic> {
    const topic = new Topic(context, partitions);
    const [leader, second] = topic.brokers;
    await context.client.createTopic(topic.name, { partitions, replicas: [second, leader] });
    topic.id = await context.client.topicId(topic.name);
    for (const partition of topic.indexes) {
      await topic.write(2, partition);
      await topic.write(3, partition);
    }
    await topic.deleteBefore(2);
    await topic.assign([leader, second]);
    return topic;
  }

  /** The numbers of all partitions. */
  get indexes(): number[] {
    return Array.from({ length: this.partitions }, (_, partition) => partition);
  }

  /** Deletes the records below this offset in all partitions, with DeleteRecords. */
  async deleteBefore(offset: number): Promise<void> {
    const partitions = this.indexes.map((partitionIndex) => ({ partitionIndex, offset: BigInt(offset) }));
    const body = { topics: [{ name: this.name, partitions }], timeoutMs: 30_000 };
    const [error] = errorsIn(await this.#context.client.call('DeleteRecords', 1, body));
    if (error !== undefined) throw notReached(`DeleteRecords returned ${error}`);
    this.records = this.records.filter((record) => record.offset >= offset);
  }

  /** The records of one partition that a consumer has to deliver. */
  recordsIn(partition: number): TopicRecord[] {
    return this.records.filter((record) => record.partition === partition);
  }

  /** Deletes the topic, waits for `meanwhile`, and creates it again on its first leader. */
  async recreate(meanwhile: () => Promise<unknown>): Promise<void> {
    const { client } = this.#context;
    await client.deleteTopic(this.name);
    await meanwhile();
    await client.createTopic(this.name, { partitions: this.partitions, replicas: [this.brokers[0]] });
    this.records = [];
    this.#replicas.clear();
  }

  /** Values that this topic has not had yet. */
  newValues(count: number): string[] {
    return Array.from({ length: count }, () => `v${this.#values++}`);
  }

  /** Stores one batch of so many new values, or of these. */
  async write(
    content: number | readonly (string | null | RecordContent)[],
    partition = 0,
    spec: BatchSpec = {},
  ): Promise<void> {
    const records = (typeof content === 'number' ? this.newValues(content) : content).map(
      (each): RecordContent => (each === null || typeof each === 'string' ? { value: each } : each),
    );
    const bytes = textBatch(
      records.map(({ timestamp = Date.now(), ...rest }) => ({
        key: 'k',
        ...rest,
        timestamp: BigInt(timestamp),
      })),
      spec,
    );
    const { baseOffset } = await this.#context.client.store(this.name, partition, bytes);
    const values = records.map(({ value }) => value);
    const copies =
      typeof content === 'number' ? await this.#copiesBefore(baseOffset, partition, values[0]!) : [];
    for (const offset of [...copies, baseOffset]) this.note(values, offset, partition);
  }

  /**
   * The offsets of earlier copies of a batch. A write is repeated after NOT_LEADER_OR_FOLLOWER, although the
   * next leader may have the batch. Only this batch has `firstValue`.
   */
  async #copiesBefore(baseOffset: bigint, partition: number, firstValue: string | null): Promise<bigint[]> {
    const lastOffset = this.recordsIn(partition).at(-1)?.offset ?? -1;
    if (Number(baseOffset) <= lastOffset + 1) return [];
    return (await this.batches(partition))
      .filter((each) => each.baseOffset < baseOffset && recordsOf(each, partition)[0]?.value === firstValue)
      .map((each) => each.baseOffset);
  }

  /** Adds records to those that a consumer has to deliver, without writing them. */
  note(values: readonly (string | null)[], baseOffset: bigint, partition = 0): void {
    this.records.push(...values.map((value, at) => ({ partition, offset: Number(baseOffset) + at, value })));
  }

  /** The records of all partitions, without markers; with `read_committed` only the committed ones. */
  async stored(isolation: 'read_committed' | 'read_uncommitted'): Promise<TopicRecord[]> {
    const { client } = this.#context;
    const found: TopicRecord[] = [];
    for (let partition = 0; partition < this.partitions; partition++) {
      const batches = (await this.batches(partition)).filter(({ control }) => !control);
      const all = batches.flatMap((each) => recordsOf(each, partition));
      const from = batches[0]?.baseOffset ?? 0n;
      const committed =
        isolation === 'read_committed' ? await committedIn(client, this.name, partition, { from }) : all;
      const offsets = new Set(committed.map(({ offset }) => Number(offset)));
      found.push(...all.filter(({ offset }) => offsets.has(offset)));
    }
    return found;
  }

  /** Fetches all batches of a partition, from its log start offset. */
  async batches(partition = 0): Promise<ParsedBatch[]> {
    const { client } = this.#context;
    const { offset } = await client.listOffset(this.name, partition, EARLIEST);
    return await client.fetchAll(this.name, partition, offset);
  }

  /** Moves the partition to this broker, and waits until all brokers say so. */
  async moveTo(broker: number, partition = 0): Promise<void> {
    await this.assign([broker], [partition]);
  }

  /** Elects a follower, or moves the only replica. */
  async moveLeader(partition = 0): Promise<void> {
    const replicas = this.replicasOf(partition);
    await this.assign(replicas.length > 1 ? replicas.toReversed() : [this.brokerWithout(partition)], [
      partition,
    ]);
  }

  /**
   * Reassigns the partitions to these replicas, and waits until all brokers name the first one as the leader.
   */
  async assign(replicas: readonly number[], indexes: readonly number[] = this.indexes): Promise<void> {
    const { client, proxy } = this.#context;
    proxy.note(
      `partition ${indexes.join(' and ')}: new leader ${replicas[0]}, replicas [${replicas.join(', ')}]`,
    );
    const partitions = indexes.map((partitionIndex) => ({ partitionIndex, replicas }));
    const topics = [{ name: this.name, partitions }];
    await client.call('AlterPartitionReassignments', 0, { timeoutMs: 30_000, topics });
    if (replicas.length > 1) {
      const topicPartitions = [{ topic: this.name, partitions: indexes }];
      await client.eventually(
        async () => errorsIn(await client.call('ElectLeaders', 1, { topicPartitions, timeoutMs: 30_000 })),
        (errors) => errors.every((error) => error === 'ELECTION_NOT_NEEDED'),
      );
    }
    for (const partition of indexes) {
      await this.#untilLed(replicas, partition);
      this.#replicas.set(partition, replicas);
    }
  }

  /** The replicas that the case has given the partition, the leader first. */
  replicasOf(partition: number): readonly number[] {
    return this.#replicas.get(partition) ?? [this.brokers[0]];
  }

  /** A broker that has no replica of the partition. */
  brokerWithout(partition: number): number {
    return this.brokers.find((id) => !this.replicasOf(partition).includes(id))!;
  }

  /** Adds a partition on the first leader. */
  async addPartition(): Promise<void> {
    const [leader] = this.brokers;
    const topics = [{ name: this.name, count: ++this.partitions, assignments: [{ brokerIds: [leader] }] }];
    await this.#context.client.call('CreatePartitions', 1, {
      topics,
      timeoutMs: 30_000,
      validateOnly: false,
    });
    await this.#untilLed([leader], this.partitions - 1);
  }

  /** Waits until each broker shows these replicas, led by the first. Otherwise the case is inconclusive. */
  async #untilLed(replicas: readonly number[], partition: number): Promise<void> {
    const { client } = this.#context;
    const isThere = (state: PartitionState): boolean =>
      state.leader === replicas[0] && sortedIds(state.replicas).join() === sortedIds(replicas).join();
    for (const node of this.brokers) {
      const connection = await client.connect(node);
      const state = await client.eventually(
        async () => await partitionState(client, this.name, { partition, connection }),
        isThere,
      );
      await connection.close();
      if (!isThere(state)) throw notReached(`partition ${partition} did not get to broker ${replicas[0]}`);
    }
  }
}

/** Converts the records of a batch into the form in which clients report them. */
export const recordsOf = ({ records, timestampType }: ParsedBatch, partition: number): TopicRecord[] =>
  records.map(({ offset, key, value, headers, timestamp }) => ({
    partition,
    offset: Number(offset),
    key: textOf(key),
    value: textOf(value),
    headers: headers.map((header) => ({ key: header.key, value: textOf(header.value) })),
    timestamp: Number(timestamp),
    timestampType,
  }));
