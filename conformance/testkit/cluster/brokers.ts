/**
 * Kills and pauses the brokers of a cluster, and knows which recovery the requirements promise afterwards.
 *
 *     const brokers = new Brokers(context);
 *     await brokers.kill(2);
 *     const metadata = await brokers.eventually(async () => await brokers.askAny('Metadata', 4, body));
 */

import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseContext } from '../../case.ts';
import type { Connection } from '../../driver/client/client.ts';
import { asList } from '../../driver/client/destinations.ts';
import { FailoverClient } from '../../driver/client/failover-client.ts';
import { grantedMsOf } from '../../driver/stall-rule.ts';
import type { Cluster } from '../../driver/subject/cluster.ts';
import type { PowerLoss } from '../../driver/subject/operations.ts';
import { oldestApiVersions } from '../../driver/subject/session.ts';
import { thresholds } from '../../driver/thresholds.ts';
import { type Awaited, preparation, promised } from '../../driver/waits.ts';
import type { Tree } from '../../wire/tree.ts';
import { AwayNodes, type Loss } from './away-nodes.ts';

/** The method that ends each loss. */
const repairs = { pause: 'resume', isolate: 'rejoin', kill: 'start', power: 'start', stop: 'start' } as const;

/**
 * Kills, pauses and restarts the brokers of a case, and sends requests that may get no response.
 *
 * @example
 * ```ts
 * const brokers = new Brokers(context);
 * await createDurableTopic(brokers, topic);
 * await brokers.kill(await client.leaderOf(topic));
 * ```
 */
export class Brokers extends FailoverClient {
  /** The internal topics whose replicas were seen in sync since the last broker returned. */
  readonly replicatedTopics = new Set<string>();
  /**
   * The topics for which the cluster has accepted three replicas. Metadata may list fewer, as on shared
   * storage.
   */
  readonly durableTopics = new Set<string>();
  /**
   * Metadata has not shown all replicas in sync, and the case has gone on. No failover is promised then, but
   * no record may be lost.
   */
  hasIncompleteIsr = false;
  /** Whether one replica is as durable as three, once the subject has stated or shown that. */
  hasSharedStorage: boolean | undefined;
  /** @internal The nodes that this object has taken away. */
  readonly away = new AwayNodes();
  readonly #cluster: Cluster;
  /** The *holder* of each role, such as the leader of a partition or a coordinator, when all brokers ran. */
  readonly #holders = new Map<string, number | undefined>();
  #lastReturn: 'start' | 'resume' | undefined;

  readonly avoidsKnownBug: Cluster['avoidsKnownBug'] = (id, part) => this.#cluster.avoidsKnownBug(id, part);

  constructor({ client, cluster }: Pick<CaseContext, 'client' | 'cluster'>) {
    super(client, {
      responseTimeoutMs: 6_000,
      recoveryTimeoutMs: grantedMsOf(cluster.waits),
      intervalMs: 200,
    });
    this.#cluster = cluster;
    this.hasSharedStorage = cluster.design.hasSharedStorage;
  }

  /** Whether the subject file allows only topics with one replica. */
  get isLimitedToOneReplica(): boolean {
    return this.#cluster.design.replicationFactor === 1;
  }

  /** The brokers that this object has not stopped, paused or isolated, or has brought back. */
  get running(): number[] {
    return this.away.runningAmong(this.#cluster.nodes);
  }

  /** Whether no node is stopped, paused or isolated. */
  get isWhole(): boolean {
    return this.away.size === 0;
  }

  /** How the last lost broker came back, if all brokers run again. */
  get lastReturn(): 'start' | 'resume' | undefined {
    return this.isWhole ? this.#lastReturn : undefined;
  }

  /** How long to wait for a failover that does not have to happen. */
  get failoverMs(): number {
    return this.#cluster.waits.failoverMs ?? thresholds.failoverMs;
  }

  /** The running brokers except this one. */
  others(node: number): number[] {
    return this.running.filter((other) => other !== node);
  }

  /** Ends the nodes at once, without a clean shutdown. */
  async kill(...nodes: readonly number[]): Promise<void> {
    await this.#lose('kill', nodes, (node) => this.#cluster.stop(node, 'kill'));
  }

  /** Kills the nodes, which also lose the data that they have not synced. */
  async cutPower(how: PowerLoss, ...nodes: readonly number[]): Promise<void> {
    await this.#lose('power', nodes, (node) => this.#cluster.stop(node, 'kill', how));
  }

  /** Shuts the nodes down cleanly. */
  async stop(...nodes: readonly number[]): Promise<void> {
    await this.#lose('stop', nodes, (node) => this.#cluster.stop(node, 'clean'));
  }

  /** Cuts the brokers off from the other nodes. Only `ask` still reaches them. */
  async isolate(...nodes: readonly number[]): Promise<void> {
    await this.#lose('isolate', nodes, (node) => this.#cluster.isolate(node));
  }

  /** Freezes the nodes until `resume`. */
  async pause(...nodes: readonly number[]): Promise<void> {
    await this.#lose('pause', nodes, (node) => this.#cluster.pause(node));
  }

  /**
   * Starts stopped nodes, all at once: where brokers are also controllers, none of them serves before a
   * majority runs.
   */
  async start(...nodes: readonly number[]): Promise<void> {
    await this.#regain(nodes, async (node) => await this.#cluster.start(node));
    this.#lastReturn = 'start';
  }

  /** Lets paused nodes continue. */
  async resume(...nodes: readonly number[]): Promise<void> {
    await this.#regain(nodes, async (node) => await this.#cluster.resume(node));
    this.#lastReturn = 'resume';
  }

  /** Reconnects isolated nodes to the others. */
  async rejoin(...nodes: readonly number[]): Promise<void> {
    await this.#regain(nodes, async (node) => await this.#cluster.rejoin(node));
    this.#lastReturn = 'resume';
  }

  /**
   * @internal Resumes, reconnects or starts those of the nodes that are away, by default all. Starts come
   * last, because a broker may need the others to start.
   */
  async bringBack(nodes: readonly number[] = this.away.nodes): Promise<void> {
    for (const repair of ['resume', 'rejoin', 'start'] as const) {
      const due = nodes.filter((node) => repairs[this.away.lossOf(node)!] === repair);
      if (due.length > 0) await this[repair](...due);
    }
  }

  /**
   * Waits for replicas in sync. If they never are, it reports that once, and from then on waits only until
   * `hasAllLeaders`.
   */
  async waitForIsr<Value>(
    awaited: Awaited,
    read: () => Promise<Value | undefined>,
    isInSync: (value: Value) => boolean,
    isLed: (value: Value) => boolean,
  ): Promise<Value> {
    if (this.hasIncompleteIsr)
      return await this.waitFor(preparation('a leader of each partition'), read, isLed);
    const [next, limits] = this.polling(read);
    const meaning = {
      compares: 'cluster-state',
      consequence: 'state',
      trigger: this.lastReturn ? 'node-loss' : 'ordinary',
    } as const;
    const value = await this.client.waitOrReport(awaited, next, isInSync, {
      ...limits,
      isEnough: isLed,
      meaning,
    });
    this.hasIncompleteIsr = !isInSync(value);
    return value;
  }

  /**
   * Repeats `read` until it has a value, like `eventually`, for a check of a failover. If the replicas were
   * not in sync, no failover is promised, and the wait is only a preparation.
   */
  async afterFailover<Value>(read: () => Promise<Value | undefined>): Promise<Value | undefined> {
    return await (this.hasIncompleteIsr
      ? this.waitFor(preparation('a failover'), read)
      : this.eventually(read));
  }

  /** Remembers the leader or coordinator that has a role; `undefined` while its replicas are not in sync. */
  noteHolder(role: string, node: number | undefined): void {
    if (this.isWhole) this.#holders.set(role, this.hasIncompleteIsr ? undefined : node);
  }

  /**
   * Describes the wait for a failover of this role. A timeout of a *promised* wait violates a requirement,
   * while that of a *preparation* makes the case inconclusive. The requirement promises it if the holder is
   * the only lost broker, and its replicas were in sync. Otherwise the wait is a preparation.
   */
  failoverOf(role: string, requirement: RequirementId, what: string): Awaited {
    const holder = this.#holders.get(role);
    const isPromised = holder !== undefined && this.away.size === 1 && this.away.has(holder);
    return isPromised
      ? promised(requirement, `${what} after the loss of broker ${holder}`)
      : preparation(what);
  }

  /**
   * Whether the holder of a role must keep serving: its replicas were in sync, and exactly one other broker
   * is lost.
   */
  survives(role: string): boolean {
    const holder = this.#holders.get(role);
    return holder !== undefined && this.away.size === 1 && !this.away.has(holder);
  }

  /**
   * Describes the wait for a change of topics. GUA-061 promises it while one of three or more brokers, or
   * controllers, is lost. Otherwise the wait is a preparation.
   */
  topicChange(what: string): Awaited {
    const { nodes, controllers } = this.#cluster;
    const peers = this.running.length < nodes.length ? nodes : controllers;
    const isPromised = this.away.size === 1 && peers.length >= 3;
    return isPromised ? promised('GUA-061', `${what} while one node is lost`) : preparation(what);
  }

  /**
   * Opens connections and completes a request on each, so that the broker finds their next requests at once
   * after a pause.
   */
  async acceptedConnections(node: number, count: number): Promise<Connection[]> {
    const connections: Connection[] = [];
    while (connections.length < count) {
      const connection = await this.client.connect(node);
      await connection.request(...oldestApiVersions(this.client.versions('ApiVersions')));
      connections.push(connection);
    }
    return connections;
  }

  /** Marks the nodes as lost, and applies the fault to all at once. */
  async #lose(how: Loss, nodes: readonly number[], fault: (node: number) => Promise<unknown>): Promise<void> {
    for (const node of nodes) this.away.add(node, how);
    await Promise.all(nodes.map(fault));
  }

  /**
   * Repairs the nodes, marks them as running, and forgets their connections and what was known to be in sync.
   */
  async #regain(nodes: readonly number[], repair: (node: number) => Promise<void>): Promise<void> {
    for (const node of nodes) this.away.beginReturn(node);
    await Promise.all(nodes.map(repair));

    this.#holders.clear();
    this.replicatedTopics.clear();
    for (const node of nodes) {
      this.away.remove(node);
      await this.disconnect([node]);
    }
  }
}

/** The first element of the inner list of the first element: the only partition of the only topic. */
export const onlyPartition = (topics: unknown, partitions = 'partitions'): Tree | undefined =>
  asList(asList(topics)[0]?.[partitions])[0];
