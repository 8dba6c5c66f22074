/**
 * Runs a cluster of Apache Kafka in KRaft mode: one broker that is its own controller, or brokers and nodes
 * that are only controllers.
 *
 * Shape   brokers have the ids 1 to N, controllers the following ones. Between several nodes stand proxies
 *         (common/links.ts): they advertise the proxies' ports to each other, and their own ports to clients.
 */

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeAddress } from '../../conformance/driver/subject/operations.ts';
import { freshId } from '../common/fresh-id.ts';
import { Links } from '../common/links.ts';
import type { OutputLog } from '../common/output-log.ts';
import type { ListenerPorts } from '../common/secured-cluster.ts';
import { Refused } from '../common/subject.ts';
import { ApacheBroker } from './broker.ts';
import type { BrokerJvms } from './broker-jvm.ts';
import type { Toolchain } from './toolchain.ts';

export type Config = Readonly<Record<string, string>>;

const host = '127.0.0.1';

/** The sessions of the brokers of a cluster. Much shorter times would fence brokers on a busy machine. */
export const sessionSettings: Config = {
  // A killed node is missed after this time, and gets its id back. The default is 9 s.
  'broker.session.timeout.ms': '6000',
  // A broker also gives up on a heartbeat or a registration after this time.
  'broker.heartbeat.interval.ms': '1000',
};

/** The directory, the release and the JVMs that all nodes of a cluster share. */
export interface ClusterParts {
  readonly home: string;
  readonly release: string;
  readonly toolchain: Toolchain;
  readonly jvms: BrokerJvms;
}

/** One process of a cluster. */
export interface RunningNode {
  readonly address: NodeAddress;
  readonly securedPorts?: ListenerPorts;
  readonly log?: OutputLog | undefined;
  readonly running: boolean;
  readonly pid?: number | undefined;
  /** How it ended, if it did. */
  readonly exit: string | undefined;
  pause(): Promise<void>;
  resume(): void;
  stop(how: 'clean' | 'kill'): Promise<{ bySignal: boolean }>;
}

/** A cluster of Apache Kafka in either mode, as the operations of the adapter use it. */
export interface KafkaCluster {
  /** The addresses of the brokers. */
  readonly addresses: NodeAddress[];
  /** The nodes that are only controllers. */
  readonly controllers: readonly number[];
  readonly zookeeper?: NodeAddress;
  readonly links: Links | undefined;
  node(id: number): RunningNode;
  /** A log directory of a node. */
  directory(id: number, index: number): string;
  /** Formats and starts all nodes. */
  start(config: Config): Promise<void>;
  /** Starts a stopped node, with additional configurations. */
  startNode(id: number, more?: Config): Promise<void>;
  diagnostics(): string;
  /** Ends all nodes and removes their files. */
  discard(how: 'clean' | 'kill'): Promise<void>;
}

/** The proxies and the addresses through which the nodes reach each other. */
export interface ClusterWiring {
  readonly links: Links;
  readonly controllers: readonly number[];
  /** The port of each controller's proxy. */
  readonly controllerPorts: Map<number, number>;
}

/** One node of several. */
export class ClusterNode extends ApacheBroker {
  override readonly id: number;
  readonly #wiring: ClusterWiring;
  #advertisedPort = 0;

  constructor(id: number, wiring: ClusterWiring, { home, release, toolchain, jvms }: ClusterParts) {
    super(join(home, `node-${id}`), release, toolchain, [], jvms);
    this.id = id;
    this.#wiring = wiring;
  }

  get #isController(): boolean {
    return this.#wiring.controllers.includes(this.id);
  }

  override async format(config: Config, clusterId?: string): Promise<void> {
    mkdirSync(this.home, { recursive: true });
    await super.format(config, clusterId);
    const [first, second] = this.ports;
    this.#advertisedPort = await this.#wiring.links.before(this.id, this.#isController ? first! : second!);
    if (this.#isController) this.#wiring.controllerPorts.set(this.id, this.#advertisedPort);
  }

  protected override role(): Record<string, string> {
    const [port, otherPort] = this.ports;
    const voters = [...this.#wiring.controllerPorts].map(([id, proxy]) => `${id}@${host}:${proxy}`);
    const common = {
      'node.id': String(this.id),
      'controller.quorum.voters': voters.join(),
      'controller.listener.names': 'CONTROLLER',
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,BROKERS:PLAINTEXT,CONTROLLER:PLAINTEXT',
    };
    if (this.#isController) {
      return {
        ...common,
        'process.roles': 'controller',
        listeners: `CONTROLLER://${host}:${port}`,
        'advertised.listeners': `CONTROLLER://${host}:${this.#advertisedPort}`,
      };
    }
    return {
      ...common,
      'process.roles': 'broker',
      'inter.broker.listener.name': 'BROKERS',
      listeners: `PLAINTEXT://${host}:${port},BROKERS://${host}:${otherPort}`,
      'advertised.listeners': `PLAINTEXT://${host}:${port},BROKERS://${host}:${this.#advertisedPort}`,
    };
  }

  protected override settings(): Record<string, string> {
    return sessionSettings;
  }
}

/** A running cluster. */
export class ApacheCluster implements KafkaCluster {
  readonly #nodes: ReadonlyMap<number, ApacheBroker>;
  /** The configuration of each node; a restart can change that of one. */
  readonly #configs = new Map<number, Config>();
  readonly controllers: readonly number[];
  readonly links: Links | undefined;

  private constructor(nodes: readonly ApacheBroker[], wiring?: ClusterWiring) {
    this.#nodes = new Map(nodes.map((node) => [node.id, node]));
    this.controllers = wiring?.controllers ?? [];
    this.links = wiring?.links;
  }

  static ofOne(broker: ApacheBroker): ApacheCluster {
    return new ApacheCluster([broker]);
  }

  /**
   * Creates a cluster of brokers and controllers. For a mixed cluster, `makeNode` may return nodes of other
   * products.
   */
  static ofSeveral(
    brokers: number,
    controllers: number,
    parts: ClusterParts,
    makeNode = (id: number, wiring: ClusterWiring): ClusterNode => new ClusterNode(id, wiring, parts),
  ): ApacheCluster {
    const ids = Array.from({ length: brokers + controllers }, (_, at) => at + 1);
    const controllerPorts = new Map<number, number>();
    const wiring: ClusterWiring = { links: new Links(), controllers: ids.slice(brokers), controllerPorts };
    const nodes = ids.map((id) => makeNode(id, wiring));
    return new ApacheCluster(nodes, wiring);
  }

  get addresses(): NodeAddress[] {
    return this.#brokers.map(({ address }) => address);
  }

  get #brokers(): ApacheBroker[] {
    return [...this.#nodes.values()].filter(({ id }) => !this.controllers.includes(id));
  }

  get #controllerNodes(): ApacheBroker[] {
    return this.controllers.map((id) => this.node(id));
  }

  node(id: number): ApacheBroker {
    const found = this.#nodes.get(id);
    if (!found) throw new Refused('NO_SUCH_NODE', `there is no node ${id}`);
    return found;
  }

  directory(id: number, index: number): string {
    const node = this.node(id);
    return node.directories(this.#configs.get(id) ?? {})[index] ?? node.dataDirectory;
  }

  /** Formats and starts all nodes. The controllers start first, because the brokers wait for them. */
  async start(config: Config): Promise<void> {
    const clusterId = freshId();
    for (const node of this.#nodes.values()) {
      this.#configs.set(node.id, config);
      await node.format(config, clusterId);
    }
    await Promise.all(this.#controllerNodes.map(async (controller) => await controller.start(config)));
    await Promise.all(this.#brokers.map(async (broker) => await broker.start(config)));
  }

  async startNode(id: number, more: Config = {}): Promise<void> {
    const config = { ...this.#configs.get(id), ...more };
    this.#configs.set(id, config);
    await this.node(id).start(config);
  }

  diagnostics(): string {
    return [...this.#nodes.values()].map((node) => node.diagnostics()).join('');
  }

  /**
   * Ends all nodes and removes their files. The controllers end last, because a broker needs them for its
   * controlled shutdown.
   */
  async discard(how: 'clean' | 'kill'): Promise<void> {
    if (how === 'kill')
      await Promise.all([...this.#nodes.values()].map(async (node) => await node.stop('kill')));
    for (const node of this.#nodes.values()) node.resume();
    this.links?.open();
    await Promise.all(this.#brokers.map(async (broker) => await broker.discard()));
    await Promise.all(this.#controllerNodes.map(async (controller) => await controller.discard()));
    this.links?.close();
  }
}
