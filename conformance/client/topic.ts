/** The topic of a case, as the runner writes, reads and moves it behind the proxy. Each partition has one replica, at first on one broker. */
import { CaseEnded } from '../driver/endings.ts';
import { partitionState } from '../testkit/cluster/replicas.ts';
import { batch } from '../testkit/records/batches.ts';
import { committedIn } from '../testkit/records/read-committed.ts';
import type { BatchSpec } from '../wire/batch.ts';
import type { ClientContext } from './client-case.ts';
import { textOf } from './proxy/answers.ts';

export interface TopicRecord {
  readonly partition: number;
  readonly offset: number;
  readonly value: string | null;
}

export class Topic {
  readonly name: string;
  /** The first leader of all partitions, and the other brokers. The client starts with the last one. */
  readonly brokers: readonly [leader: number, second: number, bootstrap: number];
  /** What the runner has written, and a consumer has to deliver. */
  records: TopicRecord[] = [];
  partitions: number;
  readonly #context: ClientContext;
  #values = 0;

  private constructor(context: ClientContext, partitions: number) {
    this.#context = context;
    this.name = context.topicName();
    this.brokers = context.proxy.nodes.map(({ id }) => id) as [number, number, number];
    this.partitions = partitions;
  }

  static async create(context: ClientContext, partitions = 1): Promise<Topic> {
    const topic = new Topic(context, partitions);
    await context.client.createTopic(topic.name, { partitions, replicas: [topic.brokers[0]] });
    return topic;
  }

  /** Values that this topic has not had yet. */
  newValues(count: number): string[] {
    return Array.from({ length: count }, () => `v${this.#values++}`);
  }

  /** Stores one batch of so many new values, or of these. */
  async write(
    content: number | readonly (string | null)[],
    partition = 0,
    spec: BatchSpec = {},
  ): Promise<void> {
    const values = typeof content === 'number' ? this.newValues(content) : content;
    const timestamp = BigInt(Date.now());
    const bytes = batch(
      values.map((value) => ({ key: 'k', value, timestamp })),
      spec,
    );
    const { baseOffset } = await this.#context.client.store(this.name, partition, bytes);
    this.note(values, baseOffset, partition);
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
      const batches = (await client.fetchAll(this.name, partition)).filter(({ control }) => !control);
      const all = batches.flatMap(({ records }) => records);
      const committed =
        isolation === 'read_committed' ? await committedIn(client, this.name, partition) : all;
      for (const { offset, value } of all)
        if (committed.some((one) => one.offset === offset))
          found.push({ partition, offset: Number(offset), value: textOf(value) });
    }
    return found;
  }

  /** Moves the partition to this broker, and waits until all brokers say so. */
  async moveTo(broker: number, partition = 0): Promise<void> {
    const { client } = this.#context;
    const topics = [{ name: this.name, partitions: [{ partitionIndex: partition, replicas: [broker] }] }];
    await client.call('AlterPartitionReassignments', 0, { timeoutMs: 30_000, topics });
    await this.#untilLed(broker, partition);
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
          reason: `partition ${partition} did not get to broker ${broker}`,
        });
    }
  }
}
