/**
 * Starts and stops the processes of one reference cluster: one broker, or brokers with the ids 1 to N and
 * their controllers from N + 1 on. In ZooKeeper mode node N + 1 is ZooKeeper, also with one broker.
 *
 * Shape   between several nodes stand proxies (common/links.ts). Brokers advertise the ports of their proxies
 *         to each other, and each has a proxy of its own before ZooKeeper.
 * Units   timeouts are real milliseconds.
 * Errors  see reference-process-adapter.ts.
 */

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeAddress } from '../../conformance/driver/subject/operations.ts';
import { knownRelease } from '../../conformance/driver/subject/ranges.ts';
import type { NodeOutput } from '../../conformance/driver/subject/subject.ts';
import { SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import { clusterLayout } from '../../reference/hosts/cluster-layout.ts';
import { isSecret, settingsFileArgs } from '../../reference/hosts/node/launch/settings-file.ts';
import { NO_CONTROLLER_YET } from '../../reference/hosts/node/launch/until-asked.ts';
import { directoryNames } from '../common/files.ts';
import { freshId } from '../common/fresh-id.ts';
import { Links } from '../common/links.ts';
import { OutputLog } from '../common/output-log.ts';
import { ownCommand } from '../common/own-command.ts';
import { freePorts, ManagedProcess } from '../common/processes.ts';
import { type ListenerPorts, portsFor, withListeners } from '../common/secured-cluster.ts';
import { Refused } from '../common/subject.ts';

type Config = Readonly<Record<string, string>>;

const readyTimeoutMs = 120_000;
const graceMs = 20_000;
const host = '127.0.0.1';
/**
 * A killed node is missed after this time, and gets its id back. The default is 9 s; much less would fence
 * nodes on a busy machine.
 */
const sessionTimeoutMs = 6_000;
const sessionLookMs = 500;

interface NodeParts {
  readonly address: NodeAddress;
  readonly home: string;
  readonly config: Config;
  /**
   * The arguments that say which node it is; those of one that can change its mode depend on its
   * configuration.
   */
  readonly identity: readonly string[] | ((config: Config) => readonly string[]);
}

/** One node with its own directory. */
export class ReferenceProcess {
  readonly address: NodeAddress;
  readonly home: string;
  readonly log = new OutputLog();
  readonly #identity: (config: Config) => readonly string[];
  config: Config;
  /** The ports of the listeners that a broker of a secured cluster has beside its first one. */
  securedPorts: ListenerPorts = {};
  #process: ManagedProcess | undefined;
  #wasKilled = false;

  constructor({ address, home, config, identity }: NodeParts) {
    this.address = address;
    this.home = home;
    this.config = config;
    this.#identity = typeof identity === 'function' ? identity : () => identity;
  }

  get exit(): string | undefined {
    return this.#process ? this.#process.exit : 'it was not started';
  }

  async start(more: Config = {}): Promise<void> {
    for (;;) {
      try {
        return await this.#launch(more);
      } catch (error) {
        const isRegistered = (error as Error).message.includes('process is registered as broker');
        if (!this.#wasKilled || !isRegistered) throw error;
        // In ZooKeeper mode the id is free when the session of the killed process has ended.
        await sleep(sessionLookMs);
      }
    }
  }

  get #listeners(): Config {
    if (Object.keys(this.securedPorts).length === 0) return {};
    // `--port` and `--peer-port` are about the first listener that is not the one between brokers.
    const usual = {
      listeners: `PLAINTEXT://${host}:${this.address.port},BROKERS://${host}:0`,
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,BROKERS:PLAINTEXT',
      'inter.broker.listener.name': 'BROKERS',
    };
    return withListeners(usual, this.securedPorts);
  }

  async #launch(more: Config): Promise<void> {
    this.config = { ...this.config, ...more };
    mkdirSync(this.home, { recursive: true });
    const {
      'log.dirs': _,
      'process.roles': __,
      'metadata.log.dir': metadata,
      ...plain
    } = { ...this.config, ...this.#listeners };
    const secrets = Object.entries(plain).filter(([key]) => isSecret(key));
    const settings = Object.entries(plain).flatMap(([key, value]) =>
      isSecret(key) ? [] : ['--config', `${key}=${value}`],
    );
    if (secrets.length > 0) settings.push(...settingsFileArgs(this.home, Object.fromEntries(secrets)));
    if (metadata !== undefined) settings.push('--config', `metadata.log.dir=${join(this.home, metadata)}`);
    const data = directoryNames(this.config).flatMap((name) => ['--data', join(this.home, name)]);
    const port = ['--port', String(this.address.port)];
    const args = [ownCommand, 'reference', ...port, ...this.#identity(this.config), ...data, ...settings];
    const started = new ManagedProcess(process.execPath, args, { cwd: this.home });
    this.#process = started;
    this.log.follow(started.child);
    try {
      // A case may have paused the controller, or replaced it with a fake one.
      await Promise.race([started.firstLine(readyTimeoutMs), started.hasSaid(NO_CONTROLLER_YET)]);
      this.#wasKilled = false;
    } catch (error) {
      const ended = started.exit !== undefined;
      await started.stop('kill', 1_000);
      const message = `The reference did not start: ${(error as Error).message}`;
      throw ended ? new Refused('START_REFUSED', message) : new SubjectUnavailable(message);
    }
  }

  async stop(how: 'clean' | 'kill'): Promise<{ bySignal: boolean }> {
    const stopped = (await this.#process?.stop(how, graceMs)) ?? { bySignal: false };
    this.#wasKilled = stopped.bySignal;
    return stopped;
  }

  async pause(): Promise<void> {
    await this.#process?.pause();
  }

  resume(): void {
    this.#process?.resume();
  }

  takeOutput(): string {
    return this.#process?.takeOutput() ?? '';
  }
}

/** Where a broker in ZooKeeper mode finds ZooKeeper, and whether there are other brokers. */
export interface ZkSurroundings {
  readonly links: Links;
  readonly zookeeper: NodeAddress;
  readonly isAlone: boolean;
  /** The KRaft controllers, if the cluster can migrate to them. */
  readonly kraft?: KRaftSide;
}

export interface KRaftSide {
  /** The id of the cluster. It is absent if the first broker chooses it. */
  readonly clusterId?: string;
  /** `id@host:port` of each KRaft controller. */
  readonly voters: () => readonly string[];
}

/** The arguments by which nodes find the KRaft controllers. */
const quorumArgs = ({ voters }: KRaftSide): string[] => voters().flatMap((voter) => ['--controller', voter]);

const migrates = (config: Config): boolean => config['zookeeper.metadata.migration.enable'] === 'true';

/** A broker in ZooKeeper mode that was not started yet, with proxies before ZooKeeper and before itself. */
export async function zkBrokerProcess(
  { id, home, config }: { readonly id: number; readonly home: string; readonly config: Config },
  { links, zookeeper, isAlone, kraft }: ZkSurroundings,
): Promise<ReferenceProcess> {
  const [port] = await freePorts(1);
  const server = await links.before(zookeeper.id, zookeeper.port, id);
  const peerPort = isAlone ? [] : ['--peer-port', String(await links.before(id, port!))];
  return new ReferenceProcess({
    address: { id, host, port: port! },
    home,
    config: { 'zookeeper.session.timeout.ms': String(sessionTimeoutMs), ...config },
    identity: (current) => {
      const common = ['--node-id', String(id), ...peerPort];
      const inZooKeeperMode = ['--mode', 'zk', '--zookeeper', `${host}:${server}`, ...common];
      if (kraft === undefined) return inZooKeeperMode;
      const inCluster = kraft.clusterId === undefined ? [] : ['--cluster-id', kraft.clusterId];
      if (current['process.roles'] !== undefined)
        return ['--release', '3.9', ...common, ...quorumArgs(kraft), ...inCluster];
      return [...inZooKeeperMode, ...inCluster, ...(migrates(current) ? quorumArgs(kraft) : [])];
    },
  });
}

/** A KRaft controller for a cluster in ZooKeeper mode. */
export const waitingController = (
  address: NodeAddress,
  home: string,
  zookeeper: NodeAddress,
  kraft: KRaftSide & { readonly clusterId: string },
): ReferenceProcess =>
  new ReferenceProcess({
    address,
    home,
    config: {},
    identity: (current) => [
      ...['--release', '3.9', '--node-id', String(address.id), '--cluster-id', kraft.clusterId],
      ...quorumArgs(kraft),
      ...(migrates(current) ? ['--zookeeper', `${host}:${zookeeper.port}`] : []),
    ],
  });

interface ClusterParts {
  readonly home: string;
  readonly brokers: number;
  /** Nodes that are only controllers; by default one if there are several brokers. */
  readonly controllers: number | undefined;
  readonly config: Config;
  readonly release: string | undefined;
  readonly isZk: boolean;
}

/** The nodes and proxies that a cluster has besides its brokers. */
interface Others {
  readonly controllers?: readonly number[];
  readonly zookeeper?: number;
  readonly links?: Links;
}

export class ReferenceProcesses {
  readonly home: string;
  readonly controllers: readonly number[];
  readonly links: Links | undefined;
  readonly #zookeeper: number | undefined;
  readonly #nodes: ReadonlyMap<number, ReferenceProcess>;

  private constructor(home: string, nodes: readonly ReferenceProcess[], others: Others = {}) {
    this.home = home;
    this.#nodes = new Map(nodes.map((node) => [node.address.id, node]));
    this.controllers = others.controllers ?? [];
    this.#zookeeper = others.zookeeper;
    this.links = others.links;
  }

  static async start(parts: ClusterParts): Promise<ReferenceProcesses> {
    const make = parts.isZk
      ? ReferenceProcesses.#withZooKeeper
      : parts.brokers === 1 && parts.controllers === undefined
        ? ReferenceProcesses.#ofOne
        : ReferenceProcesses.#ofSeveral;
    const cluster = await make(parts);
    for (const { id } of cluster.addresses) cluster.node(id).securedPorts = await portsFor(parts.config);
    try {
      const others = [...cluster.#nodes.values()].filter(
        ({ address }) => !parts.isZk || !cluster.controllers.includes(address.id),
      );
      if (parts.isZk) await others.pop()!.start(); // Brokers need ZooKeeper to start.
      await Promise.all(others.map(async (node) => await node.start()));
      return cluster;
    } catch (error) {
      await cluster.stop();
      throw error;
    }
  }

  static async #ofOne({ home, config, release }: ClusterParts): Promise<ReferenceProcesses> {
    const [port] = await freePorts(1);
    const address = { id: 1, host, port: port! };
    const identity = ['--mode', 'kraft', '--brokers', '1', ...releaseArgs(release)];
    return new ReferenceProcesses(home, [new ReferenceProcess({ address, home, config, identity })]);
  }

  static async #ofSeveral(parts: ClusterParts): Promise<ReferenceProcesses> {
    const { home, brokers, controllers: count = 1, config, release } = parts;
    const links = new Links();
    const { controllers, servers } = clusterLayout({ brokers, controllers: count });
    const ports = await freePorts(servers.length);
    const proxies = await Promise.all(ports.map(async (port, at) => await links.before(at + 1, port)));

    const voters = controllers.flatMap((id) => ['--controller', `${id}@${host}:${proxies[id - 1]}`]);
    const clusterId = freshId();
    const nodes = ports.map((port, at) => {
      const id = at + 1;
      const identity = [
        ...['--mode', 'kraft', '--node-id', String(id), '--cluster-id', clusterId, ...voters],
        ...(controllers.includes(id) ? [] : ['--peer-port', String(proxies[at])]),
        ...releaseArgs(release),
      ];
      return new ReferenceProcess({
        address: { id, host, port },
        home: join(home, `node-${id}`),
        config: { 'broker.session.timeout.ms': String(sessionTimeoutMs), ...config },
        identity,
      });
    });
    return new ReferenceProcesses(home, nodes, { controllers, links });
  }

  static async #withZooKeeper(parts: ClusterParts): Promise<ReferenceProcesses> {
    const { home, brokers, controllers: count = 0, config } = parts;
    const links = new Links();
    const layout = clusterLayout({ brokers, controllers: count, hasZooKeeper: true });
    const id = layout.zookeeper!;
    const [port, ...controllerPorts] = await freePorts(1 + count);
    const server = new ReferenceProcess({
      address: { id, host, port: port! },
      home: join(home, `node-${id}`),
      config: {},
      identity: ['--mode', 'zk', '--brokers', '0'],
    });
    const addresses = layout.controllers.map((own, at) => ({ id: own, host, port: controllerPorts[at]! }));
    const voters = addresses.map((one) => `${one.id}@${host}:${one.port}`);
    const kraft = { clusterId: freshId(), voters: () => voters };
    const controllers = addresses.map((address) =>
      waitingController(address, join(home, `node-${address.id}`), server.address, kraft),
    );
    const isAlone = brokers === 1;
    const around = { links, zookeeper: server.address, isAlone, ...(count === 0 ? {} : { kraft }) };
    const nodes = layout.brokers.map(async (broker) => {
      const place = { id: broker, home: join(home, `node-${broker}`), config };
      return await zkBrokerProcess(place, around);
    });
    return new ReferenceProcesses(home, [...(await Promise.all(nodes)), server, ...controllers], {
      zookeeper: id,
      links,
      controllers: layout.controllers,
    });
  }

  /** The addresses of the brokers. */
  get addresses(): NodeAddress[] {
    const all = [...this.#nodes.values()].map(({ address }) => address);
    return all.filter(({ id }) => !this.controllers.includes(id) && id !== this.#zookeeper);
  }

  get zookeeper(): NodeAddress | undefined {
    return this.#zookeeper === undefined ? undefined : this.node(this.#zookeeper).address;
  }

  node(id: number): ReferenceProcess {
    const found = this.#nodes.get(id);
    if (!found) throw new Refused('NO_SUCH_NODE', `there is no node ${id}`);
    return found;
  }

  outputs(sinceMs: number): NodeOutput[] {
    return [...this.#nodes].map(([node, { log }]) => ({ node, lines: log.linesSince(sinceMs) }));
  }

  takeOutput(): string {
    return [...this.#nodes.values()].map((node) => node.takeOutput()).join('');
  }

  async stop(): Promise<void> {
    await Promise.all([...this.#nodes.values()].map(async (node) => await node.stop('kill')));
    this.links?.close();
  }
}
const releaseArgs = (release: string | undefined): string[] =>
  release === undefined ? [] : ['--release', knownRelease(release)];
