/** The topic of a case, as the runner writes, reads and moves it behind the proxy. Each partition has one replica, at first on one broker. */
import type { ClientEvent } from '../driver/client-adapter.ts';
import { CaseEnded } from '../driver/endings.ts';
import { partitionState } from '../testkit/cluster/replicas.ts';
import { batch } from '../testkit/records/batches.ts';
import { committedIn } from '../testkit/records/read-committed.ts';
import type { BatchSpec, ParsedBatch } from '../wire/batch.ts';
import type { ClientContext } from './client-case.ts';
import { textOf } from './proxy/answers.ts';

export type TopicRecord = Omit<Extract<ClientEvent, { event: 'record' }>, 'event'>;
export type RecordContent = Pick<TopicRecord, 'value' | 'key' | 'headers' | 'timestamp'>;

const EARLIEST = -2n;

export class Topic {
  readonly name: string;
  /** The first leader of all partitions, and the other brokers. The client starts with the last one. */
  readonly brokers: readonly [leader: number, second: number, bootstrap: number];
  /** What the runner has written, and a consumer has to deliver. */
  records: TopicRecord[] = [];
  partitions: number;
  readonly #context: ClientContext;
  /** By partition: the leaders of those that have moved. */
  readonly #leaders = new Map<number, number>();
  #values = 0;

  private constructor(context: ClientContext, partitions: number) {
    this.#context = context;
    this.name = context.topicName();
    this.brokers = context.proxy.nodes.map(({ id }) => id) as [number, number, number];
    this.partitions = partitions;
  }

  static async create(
    context: ClientContext,
    partitions = 1,
    configs: Readonly<Record<string, string>> = {},
  ): Promise<Topic> {
    const topic = new Topic(context, partitions);
    await context.client.createTopic(topic.name, { partitions, replicas: [topic.brokers[0]], configs });
    return topic;
  }

  /** Deletes the topic, waits for `meanwhile`, and creates it again on its first leader. */
  async recreate(meanwhile: () => Promise<unknown>): Promise<void> {
    const { client } = this.#context;
    await client.deleteTopic(this.name);
    await meanwhile();
    await client.createTopic(this.name, { partitions: this.partitions, replicas: [this.brokers[0]] });
    this.records = [];
    this.#leaders.clear();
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
    const bytes = batch(
      records.map(({ timestamp = Date.now(), ...rest }) => ({
        key: 'k',
        ...rest,
        timestamp: BigInt(timestamp),
      })),
      spec,
    );
    const { baseOffset } = await this.#context.client.store(this.name, partition, bytes);
    this.note(
      records.map(({ value }) => value),
      baseOffset,
      partition,
    );
  }

  /** A consumer has to deliver these records. */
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
      const committed =
        isolation === 'read_committed' ? await committedIn(client, this.name, partition) : all;
      const offsets = new Set(committed.map(({ offset }) => Number(offset)));
      found.push(...all.filter(({ offset }) => offsets.has(offset)));
    }
    return found;
  }

  async batches(partition = 0): Promise<ParsedBatch[]> {
    const { client } = this.#context;
    const { offset } = await client.listOffset(this.name, partition, EARLIEST);
    return await client.fetchAll(this.name, partition, offset);
  }

  /** Moves the partition to this broker, and waits until all brokers say so. */
  async moveTo(broker: number, partition = 0): Promise<void> {
    const { client } = this.#context;
    const topics = [{ name: this.name, partitions: [{ partitionIndex: partition, replicas: [broker] }] }];
    await client.call('AlterPartitionReassignments', 0, { timeoutMs: 30_000, topics });
    await this.#untilLed(broker, partition);
    this.#leaders.set(partition, broker);
  }

  leaderOf(partition: number): number {
    return this.#leaders.get(partition) ?? this.brokers[0];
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
    await this.#untilLed(leader, this.partitions - 1);
  }

  async #untilLed(broker: number, partition: number): Promise<void> {
    const { client } = this.#context;
    for (const node of this.brokers) {
      const connection = await client.connect(node);
      const { replicas } = await client.eventually(
        async () => await partitionState(client, this.name, { partition, connection }),
        (state) => state.leader === broker && state.replicas.length === 1,
      );
      await connection.close();
      if (replicas.join() !== `${broker}`)
        throw new CaseEnded({
          kind: 'inconclusive',
          cause: 'not-reached',
          reason: `partition ${partition} did not get to broker ${broker}`,
        });
    }
  }
}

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
