/** All clients of the rounds: what they send during a fault, while the nodes recover, and once a node serves them. */
import { thresholds } from '../../driver/thresholds.ts';
import { preparation } from '../../driver/waits.ts';
import {
  createTopic,
  durability,
  type PartitionView,
  partitionView,
} from '../../testkit/cluster/durable-topics.ts';
import { topicNamed } from '../../testkit/cluster/metadata.ts';
import { Group } from './commits.ts';
import { Records } from './records.ts';
import type { Shared } from './shared.ts';
import { oldSetting, Topics } from './topics.ts';
import { Transactions } from './transactions.ts';

/** More records in the metadata log than an election and the next changes add. */
const manyPartitions = 40;

export class Clients {
  readonly records: Records;
  readonly topics: Topics;
  groups: { readonly busy: Group; readonly idle: Group } | undefined;
  /** The node that has acknowledged a write in this phase, and the partition as each node has described it. */
  writer: number | undefined;
  views = new Map<number, PartitionView>();
  highestEpoch = -1;
  /** The groups that a node which is not left out has served in this phase. */
  served = new Set<Group>();
  readonly #shared: Shared;
  #transactions: Transactions | undefined;
  #hasProducers = false;

  constructor(shared: Shared) {
    this.#shared = shared;
    this.records = new Records(shared);
    this.topics = new Topics(shared);
  }

  /** Makes the state that grows old, with the features that work without a fault. */
  async begin(): Promise<void> {
    const shared = this.#shared;
    const { partition, judge } = shared;
    const { brokers, topic: name } = partition;
    const replicationFactor = Math.min(3, judge.cluster.nodes.length);
    const optionalConfigs = { ...(replicationFactor === 3 && durability), ...oldSetting };
    await createTopic(brokers, { name, partitions: 1, replicationFactor, optionalConfigs });
    const leader = await brokers.waitFor(preparation('the first acknowledged record'), () =>
      partition.atLeader(async (node) => ((await this.records.write(node)) ? node : undefined)),
    );
    const works = async (attempt: () => Promise<boolean>): Promise<boolean> =>
      (await brokers.within(thresholds.settleMs, async () => (await attempt()) || undefined)) === true;
    const groups = { busy: new Group(shared, 'busy'), idle: new Group(shared, 'idle') };
    const hasGroupApis = shared.offers({ FindCoordinator: 3, OffsetCommit: 8, OffsetFetch: 7 });
    if (hasGroupApis && (await groups.idle.works()) && (await groups.busy.works())) this.groups = groups;
    else judge.leaveOut('commits, which the subject did not serve before the first fault');
    this.#hasProducers =
      shared.offers({ InitProducerId: 4 }) && (await works(() => this.records.addProducer(leader)));
    if (!this.#hasProducers) judge.leaveOut('idempotent producers, which got no id before the first fault');
    await this.records.sendBatches(leader, [0]);
    const transactions = new Transactions(shared, this.records);
    const hasTransactionApis =
      shared.offers({ FindCoordinator: 3, AddPartitionsToTxn: 3, EndTxn: 3, Produce: 9 }) &&
      judge.client.version('FindCoordinator') > 0;
    const mayTransact =
      this.#hasProducers && hasTransactionApis && (await works(() => transactions.advance(leader)));
    if (mayTransact && (await transactions.advance(leader))) this.#transactions = transactions;
    else judge.leaveOut('transactions, which the subject did not complete before the first fault');
    await this.work(leader, judge.cluster.nodes);
    for (const node of judge.cluster.nodes) await works(async () => !(await this.topics.differenceAt(node)));
  }

  /** Begins a phase: asks each of the nodes all the time, and writes to those that should serve until one does. */
  watch(nodes: readonly number[], serving: readonly number[]): void {
    const { records, topics, groups } = this;
    const shared = this.#shared;
    const phase = ++shared.phase;
    const [views, served] = [new Map<number, PartitionView>(), new Set<Group>()];
    Object.assign(this, { writer: undefined, views, served });
    for (const node of nodes) {
      const mayServe = (): boolean => shared.phase === phase && serving.includes(node);
      shared.repeat(() => records.read(node));
      shared.repeat(() => records.listLatest(node));
      shared.repeat(async () => {
        const response = await topics.describe(node);
        const row = response && topicNamed(response, shared.partition.topic)?.partitions[0];
        if (row) views.set(node, partitionView(row));
        this.highestEpoch = Math.max(this.highestEpoch, row?.leaderEpoch ?? -1);
      });
      shared.repeat(async () => {
        if (!mayServe() || this.writer !== undefined) return true;
        if ((await records.write(node)) && mayServe()) this.writer ??= node;
        return false;
      });
      if (!groups) continue;
      shared.repeat(async () => {
        const { busy, idle } = groups;
        const isDue = (await busy.fetch(node)) !== undefined && mayServe() && !served.has(busy);
        if (isDue && (await busy.commit(node))) served.add(busy);
        if (shared.phase === phase && (await idle.expectUnchanged(node)) && mayServe()) served.add(idle);
      });
    }
  }

  /** Sends writes without waiting. Their responses count whenever they arrive. */
  send(node: number, writes: number, isController = false): void {
    const shared = this.#shared;
    for (let count = 0; count < writes; count++)
      shared.spawn(() => this.records.write(node, { timeoutMs: 15_000 }));
    if (writes < 2) return;
    shared.spawn(async () => this.groups?.busy.commit(node));
    shared.spawn(() => this.records.sendBatches(node, [-1]));
    if (isController) shared.spawn(() => this.topics.create([node], Math.min(writes, manyPartitions)));
  }

  /** Keeps the nodes at work until the next phase, and returns after so many responses. No later commit covers those of its group. */
  async keepBusy(leader: number, responses: number): Promise<void> {
    const shared = this.#shared;
    const { phase, judge } = shared;
    const group = this.groups && new Group(shared, `${phase}`);
    let count = 0;
    const keep = (send: () => Promise<unknown>): void =>
      void shared.spawn(async () => {
        while (shared.phase === phase && count < 10 * responses && (await send())) count++;
      });
    keep(() => this.records.write(leader));
    for (const node of judge.cluster.nodes) keep(async () => group?.commit(node));
    shared.spawn(async () => this.#transactions?.advanceIntoFault(leader));
    shared.spawn(() => this.topics.create([leader]));
    await shared.within(500, () => count >= responses);
  }

  /** Asks for the old state, and makes new state. The nodes reach each other. */
  async work(leader: number, nodes: readonly number[]): Promise<void> {
    const { records, topics } = this;
    const shared = this.#shared;
    const tasks = [
      async () => {
        await records.sendBatches(leader, [0, 1, -3, -2, -1]);
        await records.read(leader);
        await records.listLatest(leader);
        if (this.#hasProducers) await records.addProducer(nodes[shared.phase % nodes.length]!);
      },
      async () => await this.#transactions?.work(leader),
    ].map((task) => shared.spawn(task));
    const hasChanged = shared.spawn(async () => (await topics.create(nodes)) && topics.deleteOne(leader));
    await shared.within(thresholds.probeMs, () => tasks.every((isDone) => isDone()));
    await shared.within(
      1_000,
      () => hasChanged() && (shared.phase === 0 || !this.groups || this.served.size === 2),
    );
  }
}
