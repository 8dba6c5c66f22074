/**
 * Runs a cluster of Apache Kafka in ZooKeeper mode: brokers with the ids 1 to N, and a ZooKeeper server with
 * the id N + 1.
 *
 * Shape   proxies (common/links.ts) stand before ZooKeeper, one for each broker, and between several brokers.
 *         Clients use the brokers' own ports.
 * Source  observed on 2.8.2: a broker that was killed is refused its id until ZooKeeper ends its session; and
 *         before the controller knows a broker, CreateTopics answers INVALID_REPLICATION_FACTOR although
 *         ApiVersions is answered.
 */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeAddress } from '../../conformance/driver/subject/operations.ts';
import { decodeResponse, encodeRequest } from '../../conformance/wire/request.ts';
import { Links } from '../common/links.ts';
import { freePorts } from '../common/processes.ts';
import { Refused } from '../common/subject.ts';
import { ApacheBroker } from './broker.ts';
import type { ClusterParts, Config, KafkaCluster, RunningNode } from './cluster.ts';
import { ask, isFrame } from './raw-request.ts';
import { until } from './until.ts';
import { ZooKeeperServer } from './zookeeper.ts';

const host = '127.0.0.1';
/** The first Metadata that names the controller. */
const metadataVersion = 1;

/** The ZooKeeper server and the proxies that the brokers of a cluster share. */
export interface Surroundings {
  readonly zookeeper: ZooKeeperServer;
  readonly links: Links;
  readonly isAlone: boolean;
}

/** A broker of the cluster, of whatever product. */
export interface ZkMember extends RunningNode {
  readonly id: number;
  readonly dataDirectory: string;
  directories(config: Config): string[];
  /** Prepares fresh directories and chooses ports. */
  format(config: Config): Promise<void>;
  start(config: Config): Promise<void>;
  discard(): Promise<void>;
  diagnostics(): string;
}

export type MakeMember = (id: number, around: Surroundings, parts: ClusterParts) => ZkMember;

export class ZkBroker extends ApacheBroker {
  override readonly id: number;
  readonly #around: Surroundings;
  /** The ports of the proxies before this broker and before its ZooKeeper. */
  #advertisedPort = 0;
  #zookeeperPort = 0;

  constructor(id: number, around: Surroundings, { home, release, toolchain, jvms }: ClusterParts) {
    super(join(home, `node-${id}`), release, toolchain, [], jvms);
    this.id = id;
    this.#around = around;
  }

  /** Makes fresh directories; a broker of this mode writes `meta.properties` itself. */
  override async format(config: Config): Promise<void> {
    const { links, zookeeper, isAlone } = this.#around;
    this.ports = await freePorts(2);
    for (const directory of this.directories(config)) mkdirSync(directory, { recursive: true });
    if (!isAlone) this.#advertisedPort = await links.before(this.id, this.ports[1]!);
    this.#zookeeperPort = await links.before(zookeeper.id, zookeeper.address.port, this.id);
  }

  override async start(config: Config): Promise<void> {
    await this.#untilForgotten();
    await super.start(config);
    await until('the controller knows it', async () => !this.running || (await this.#isKnown()));
  }

  /** Waits until ZooKeeper has ended the session that a killed or failed process has left behind. */
  async #untilForgotten(): Promise<void> {
    const { zookeeper } = this.#around;
    if (!this.hasLeftSession || !zookeeper.running) return;
    const znode = `/brokers/ids/${this.id}`;
    const session = await zookeeper.ownerOf(znode);
    if (session === undefined) return;
    await until('its former session has ended', async () => (await zookeeper.ownerOf(znode)) !== session);
  }

  /** Whether its own Metadata lists it and names a controller. */
  async #isKnown(): Promise<boolean> {
    const header = { correlationId: 1, clientId: 'ktck' };
    const payload = Buffer.from(encodeRequest('Metadata', metadataVersion, { topics: [] }, header));
    const length = Buffer.alloc(4);
    length.writeInt32BE(payload.byteLength);
    const answer = await ask(this.address.port, Buffer.concat([length, payload]), isFrame);
    if (answer === undefined) return false;
    const { body } = decodeResponse('Metadata', metadataVersion, answer.subarray(4));
    const brokers = body.brokers as readonly { readonly nodeId: number }[];
    return brokers.some(({ nodeId }) => nodeId === this.id) && body.controllerId !== -1;
  }

  protected override role(): Record<string, string> {
    const [port, otherPort] = this.ports;
    const common = { 'broker.id': String(this.id), 'zookeeper.connect': `${host}:${this.#zookeeperPort}` };
    if (this.#around.isAlone) return { ...common, listeners: `PLAINTEXT://${host}:${port}` };
    return {
      ...common,
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,BROKERS:PLAINTEXT',
      'inter.broker.listener.name': 'BROKERS',
      listeners: `PLAINTEXT://${host}:${port},BROKERS://${host}:${otherPort}`,
      'advertised.listeners': `PLAINTEXT://${host}:${port},BROKERS://${host}:${this.#advertisedPort}`,
    };
  }

  /**
   * Shortens the ZooKeeper session, because a killed broker can return only after it. A much shorter one
   * would expire on a busy machine.
   */
  protected override settings(): Record<string, string> {
    return this.#around.isAlone ? {} : { 'zookeeper.session.timeout.ms': '6000' };
  }
}

/** A running cluster. */
export class ZkCluster implements KafkaCluster {
  readonly #brokers: readonly ZkMember[];
  readonly #server: ZooKeeperServer;
  readonly #configs = new Map<number, Config>();
  readonly controllers: readonly number[] = [];
  readonly links = new Links();

  constructor(
    brokers: number,
    parts: ClusterParts,
    makeMember: MakeMember = (id, around, own) => new ZkBroker(id, around, own),
  ) {
    const { home, release, toolchain } = parts;
    this.#server = new ZooKeeperServer(brokers + 1, join(home, 'zookeeper'), release, toolchain);
    const around = { zookeeper: this.#server, links: this.links, isAlone: brokers === 1 };
    this.#brokers = Array.from({ length: brokers }, (_, at) => makeMember(at + 1, around, parts));
  }

  get addresses(): NodeAddress[] {
    return this.#brokers.map(({ address }) => address);
  }

  get zookeeper(): NodeAddress {
    return this.#server.address;
  }

  node(id: number): ZkMember | ZooKeeperServer {
    const found = [...this.#brokers, this.#server].find((node) => node.id === id);
    if (!found) throw new Refused('NO_SUCH_NODE', `there is no node ${id}`);
    return found;
  }

  directory(id: number, index: number): string {
    const node = this.node(id);
    if (node instanceof ZooKeeperServer) throw new Refused('NO_LOG_DIRECTORY', 'ZooKeeper has no log.dirs');
    return node.directories(this.#configs.get(id) ?? {})[index] ?? node.dataDirectory;
  }

  async start(config: Config): Promise<void> {
    await this.#server.start();
    for (const broker of this.#brokers) await broker.format(config);
    await Promise.all(this.#brokers.map(async ({ id }) => await this.startNode(id, config)));
  }

  async startNode(id: number, more: Config = {}): Promise<void> {
    const config = { ...this.#configs.get(id), ...more };
    this.#configs.set(id, config);
    await this.node(id).start(config);
  }

  diagnostics(): string {
    return this.#brokers.map((broker) => broker.diagnostics()).join('');
  }

  /** Kills all nodes: brokers that stop together would wait for a controller that is gone. */
  async discard(): Promise<void> {
    await Promise.all(this.#brokers.map(async (broker) => await broker.stop('kill')));
    await Promise.all([...this.#brokers, this.#server].map(async (node) => await node.discard()));
    this.links.close();
  }
}
