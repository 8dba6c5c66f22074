/**
 * A load for a case: producers with acks=all, readers, committers of offsets and a transactional producer,
 * which know nothing of the faults. Clients whose APIs the subject lacks are left out.
 *
 *     await underLoad(context, { name: 'load' }, async (load) => await load.outage('kill', 1));
 *
 * A cluster that accepts no records for 200 seconds makes the case inconclusive.
 */

import { NONE } from '../../spec/protocol/generated/error-codes.ts';
import type { CaseContext } from '../case.ts';
import { RoundBrokers } from '../faults/rounds/round-brokers.ts';
import { KnownLog } from '../faults/workload/known-log.ts';
import type { Logs } from '../faults/workload/requests.ts';
import type { State } from '../faults/workload/state.ts';
import type { Operation } from '../judging/history/operations.ts';
import type { Loss } from '../testkit/cluster/away-nodes.ts';
import { Brokers } from '../testkit/cluster/brokers.ts';
import { ConcurrentClient } from '../testkit/cluster/concurrent-client.ts';
import { ofMetadataLog } from '../testkit/cluster/controllers.ts';
import { createTopic, durableTopicSettings, untilTopicInSync } from '../testkit/cluster/durable-topics.ts';
import { Partition } from '../testkit/cluster/partition-requests.ts';
import type { ProducerId } from '../testkit/producers/idempotent-producer.ts';
import { producerIdRequest } from '../testkit/producers/producer-ids.ts';
import { History } from './history.ts';
import { type LoadParts, Target, until } from './load-target.ts';
import { commitUntil, ignore, produce, transactUntil } from './load-writers.ts';
import { PartitionReader } from './partition-reader.ts';

export interface LoadOptions {
  /** The suffix of the names of its topics. */
  readonly name: string;
  /** The number of replicas: by default three, or all brokers if there are fewer. */
  readonly replicationFactor?: number;
  /** No offsets are committed, and no transactions written. */
  readonly hasOnlyRecords?: boolean;
  /** Takes what its clients did and saw. */
  readonly record?: ((operation: Operation) => void) | undefined;
}

/** Three replicas, of which two must acknowledge, survive the loss of one. */
export const fewestForFailover = 3;

/** Broker configurations with which faults take effect soon. */
export const loadConfig = {
  // Followers that are cut off leave the ISR soon, so that writes go on without them.
  'replica.lag.time.max.ms': '4000',
  // Leaders return to their own broker after a restart, which adds elections.
  'leader.imbalance.check.interval.seconds': '10',
};

/** How long a node stays away if no other one can take over. */
const awayMs = 500;
const commitApis = ['FindCoordinator', 'OffsetCommit', 'OffsetFetch'];
const transactionApis = ['FindCoordinator', 'AddPartitionsToTxn', 'EndTxn'];

const loadState: State = {
  name: 'load',
  replicas: 3,
  minimum: 2,
  producers: 'transactional',
  cleanup: 'nothing',
  hasNumberedRecords: true,
};

export type Outage = Exclude<Loss, 'power'>;

/** Starts a load, lets `disturb` inject faults, and then reads everything again and checks the history. */
export async function underLoad(
  context: CaseContext,
  options: LoadOptions,
  disturb: (load: Load) => Promise<void>,
): Promise<History> {
  const load = new Load(context, options);
  try {
    await load.start();
    await disturb(load);
    await load.finish();
  } finally {
    await load.close();
  }
  return load.history;
}

export class Load {
  /** The client of the faults, which knows the nodes that are away. */
  readonly brokers: Brokers;
  readonly history: History;
  readonly topic: string;
  readonly #context: CaseContext;
  readonly #options: LoadOptions;
  readonly #parts: LoadParts;
  #logs: Logs = [];
  #transactionalLogs: Logs = [];
  /** For each client, whether it has ended. */
  readonly #clients: (() => boolean)[] = [];
  /** The records that each partition gets without a pause. */
  #due = 0;
  #isOver = false;
  #isReadAgain = false;

  constructor(context: CaseContext, options: LoadOptions) {
    this.#context = context;
    this.#options = options;
    this.brokers = new Brokers(context);
    this.history = new History(context, options.record);
    this.topic = context.topicName(options.name);

    // The runner and the history checker check the load, so the clients make no checks of their own.
    const unchecked = { ...context, check: ignore, advise: ignore, eventually: context.client.eventually };
    this.#parts = { context: unchecked, tasks: new ConcurrentClient(context.client), history: this.history };
  }

  /** Creates the topics, starts the clients, and waits for their first records. */
  async start(): Promise<void> {
    const { client, random } = this.#context;
    const { hasOnlyRecords } = this.#options;
    const offers = (apis: readonly string[]): boolean =>
      !hasOnlyRecords && apis.every((api) => client.versions(api));
    const isOver = (): boolean => this.#isOver || this.history.mayHaveLoss;

    this.#logs = await this.#newLogs(this.topic);
    const producers = await this.#producerIds();
    if (producers.length > 0 && offers(transactionApis))
      this.#transactionalLogs = await this.#newLogs(`${this.topic}-transactions`);

    for (const [index, log] of this.#logs.entries()) {
      const missing = (): number => this.#due - this.history.acknowledged[index]!;
      this.#spawn(log, (target) => produce(target, producers[index], missing, isOver));
      this.#spawn(log, (target) => new PartitionReader(target, 'reader').follow(isOver));
      if (offers(commitApis)) this.#spawn(log, (target) => commitUntil(target, isOver));
    }
    for (const [index, log] of this.#transactionalLogs.entries()) {
      if (index === 0)
        this.#spawn(log, (target) => transactUntil(target, this.#transactionalLogs, random, isOver));
      this.#spawn(log, (target) => new PartitionReader(target, 'reader', 'read_committed').follow(isOver));
    }
    await this.untilWritten();
  }

  /** Waits until each partition has acknowledged another record, and all have so many or `end` is aborted. */
  async untilWritten(records = 0, end?: AbortSignal): Promise<void> {
    const { acknowledged } = this.history;
    const before = [...acknowledged];
    this.#due = Math.ceil(records / acknowledged.length);
    await this.#until('records in every partition of the load', () =>
      acknowledged.every((count, at) => count > before[at]! && (count >= this.#due || end?.aborted)),
    );
  }

  /** Lets the load go on for this time. */
  async rest(ms: number): Promise<void> {
    this.#context.renewTimeLimit();
    await this.#parts.tasks.sleep(ms);
  }

  /** Takes a node away until the others have taken over, brings it back, and waits for the recovery. */
  async outage(how: Outage, node: number): Promise<void> {
    const { brokers } = this;
    const hasFailover = this.#context.cluster.nodes.length >= fewestForFailover && !brokers.hasIncompleteIsr;
    await brokers[how](node);
    await (hasFailover ? this.untilWritten() : this.rest(awayMs));
    await brokers.bringBack([node]);
    await this.recover();
  }

  /** Waits until all replicas are in sync, and every partition accepts records. */
  async recover(): Promise<void> {
    if (this.history.mayHaveLoss) return;
    this.#context.renewTimeLimit();
    for (const topic of this.#topics) await untilTopicInSync(this.brokers, topic);
    await this.untilWritten();
  }

  /** Returns the leader of a drawn partition. */
  async someLeader(): Promise<number> {
    const index = this.#context.random(this.#logs.length);
    return (await new Partition(this.brokers, this.topic, index).untilLed()).leader;
  }

  /** Returns the active controller, if one is known and another node can take its place. */
  async activeController(): Promise<number | undefined> {
    const { cluster, offers } = this.#context;
    if (cluster.zookeeper !== undefined) {
      const metadata = await this.brokers.call(undefined, 'Metadata', { topics: [] }, 12);
      return cluster.nodes.find((node) => node === metadata?.controllerId);
    }

    const hasStandby = offers('controllers') && cluster.controllers.length > 1;
    for (const node of hasStandby ? cluster.controllers : []) {
      const response = await this.brokers.ask(node, 'DescribeQuorum', 0, ofMetadataLog);
      const quorum = response?.topics[0]?.partitions[0];
      if (quorum?.errorCode === NONE) return quorum.leaderId;
    }
    return undefined;
  }

  /** Ends the clients, and reads every partition from its start, so that the history is complete. */
  async finish(): Promise<void> {
    const { history } = this;
    const { evidence, noteGap } = this.#context;
    this.#isOver = true;
    await this.#until('the end of the load', () => this.#clients.every((hasEnded) => hasEnded()));

    for (const log of this.#logs) await new PartitionReader(this.#target(log), 'last-reader').readToEnd();
    for (const log of history.transactions > 0 ? this.#transactionalLogs : [])
      await new PartitionReader(this.#target(log), 'last-reader', 'read_committed').readToEnd();

    this.#isReadAgain = true;
    evidence('records', history.total);
    if (this.#options.hasOnlyRecords) return;
    if (history.commits === 0) noteGap('not-offered', 'commits of offsets, because none succeeded', []);
    if (history.transactions === 0) noteGap('not-offered', 'transactions, because none succeeded', []);
  }

  /** Stops the clients, and checks their history, however the load has ended. */
  async close(): Promise<void> {
    await this.#parts.tasks.close();
    this.history.check(this.#isReadAgain);
  }

  get #topics(): string[] {
    return [this.#logs, this.#transactionalLogs].flatMap(([first]) => first?.partition.topic ?? []);
  }

  /** Waits for a condition, or for a sign of a loss. */
  async #until(what: string, holds: () => boolean): Promise<void> {
    await until(this.#parts, what, async () => {
      this.#context.renewTimeLimit();
      return holds() || this.history.mayHaveLoss || undefined;
    });
  }

  #target(log: KnownLog): Target {
    return new Target(this.#parts, log);
  }

  #spawn(log: KnownLog, work: (target: Target) => Promise<void>): void {
    this.#clients.push(this.#parts.tasks.spawn(() => work(this.#target(log))));
  }

  /** Creates a topic with as many partitions as there are brokers, so that each broker leads one. */
  async #newLogs(name: string): Promise<Logs> {
    const { context, tasks } = this.#parts;
    const { nodes } = context.cluster;
    const { replicationFactor = Math.min(fewestForFailover, nodes.length) } = this.#options;
    const optionalConfigs = {
      ...(replicationFactor > 1 && durableTopicSettings),
      'segment.bytes': '1048576',
    };
    await createTopic(this.brokers, { name, partitions: nodes.length, replicationFactor, optionalConfigs });
    await untilTopicInSync(this.brokers, name);

    const brokers = new RoundBrokers(context, tasks);
    return nodes.map((_, index) => new KnownLog(new Partition(brokers, name, index), loadState, [], context));
  }

  /** Gets a producer id for each partition, or none if the subject does not serve InitProducerId. */
  async #producerIds(): Promise<ProducerId[]> {
    const { brokers } = this;
    const ids: ProducerId[] = [];
    while (brokers.client.versions('InitProducerId') && ids.length < this.#logs.length) {
      const response = await brokers.firstUse(async () => {
        const response = await brokers.askAny(...producerIdRequest(brokers.client));
        return response?.errorCode === NONE ? response : undefined;
      });
      if (response === undefined) break;
      ids.push({ producerId: response.producerId, producerEpoch: response.producerEpoch });
    }
    return ids;
  }
}
