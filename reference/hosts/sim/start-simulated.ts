/**
 * Starts the nodes of a layout in the simulator. They are the same that run on real sockets and files.
 *
 *     // Brokers 1 to 3 serve, and nodes 4 to 6 are controllers.
 *     const cluster = startSimulated({ brokers: 3, controllers: 3 }, { seed: 1 });
 *     cluster.stopNode(1, 'kill');
 *     cluster.startNode(1, { 'num.partitions': '3' }); // undefined, or why it is refused
 *
 * Shape   beside ZooKeeper the settings of a broker choose its mode, as in Kafka: see `MIGRATES` and
 *         `IN_KRAFT_MODE`.
 * Errors  settings that do not parse are a refusal to start, in Kafka's words.
 */
import type { ReleaseName } from '../../../spec/protocol/api-keys.ts';
import { assert } from '../../core/base/assert.ts';
import { type BrokerConfig, parseBrokerConfig } from '../../core/config/broker-config.ts';
import { isConfigError } from '../../core/config/config-value.ts';
import {
  controllerListener,
  defaultListener,
  interBrokerListener,
  type Listener,
  parseListeners,
} from '../../core/config/listeners.ts';
import type { NodeOptions } from '../../node/broker/node.ts';
import { ControllerServer } from '../../node/kraft/controller-server.ts';
import { KRaftBroker } from '../../node/kraft/kraft-broker.ts';
import { ZkBroker } from '../../node/zookeeper/zk-broker.ts';
import { nodeSecurity } from '../../security/authentication/settings/node-security.ts';
import { ZooKeeperClient } from '../../zookeeper/client/zookeeper-client.ts';
import { type ClusterSize, clusterLayout } from '../cluster-layout.ts';
import { nodeCompression } from '../node/ports/compression.ts';
import { nodeCryptography } from '../node/ports/cryptography.ts';
import { nodeDigest } from '../node/ports/digest.ts';
import type { Fault } from './faults.ts';
import { SimCluster } from './sim-cluster.ts';
import { type NodeMaker, SIM_HOST, simControllerPort, simPort } from './sim-node.ts';
import { zooKeeperMakerWith } from './sim-zookeeper.ts';

/** Where each node keeps its logs, on a disk of its own, unless its log.dirs says more. */
export const SIM_LOG_DIRECTORY = 'data';
/**
 * The setting of controllers, and of brokers in ZooKeeper mode, from the beginning of a migration to its end.
 */
export const MIGRATES = { 'zookeeper.metadata.migration.enable': 'true' } as const;
/** Kafka reads the mode of a broker from this setting. */
export const IN_KRAFT_MODE = { 'process.roles': 'broker' } as const;

const SIM_CLUSTER_ID = 'c2ltdWxhdGVkLWNsdXN0ZQ';

export interface SimNodeOptions {
  /** With ZooKeeper always 3.9.2. */
  readonly release?: ReleaseName | undefined;
  /** ZooKeeper's `tickTime`. */
  readonly tickMs?: number | undefined;
}

/** Makes each node in the role that its id has. */
export function nodeMaker(size: ClusterSize, { release, tickMs }: SimNodeOptions = {}): NodeMaker {
  const { brokers, zookeeper, controllers: ids } = clusterLayout(size);
  const portOf = (id: number): number => (brokers.includes(id) ? simControllerPort(id) : simPort(id));
  const controllers =
    ids.length === 0 ? undefined : ids.map((id) => ({ id, host: SIM_HOST, port: portOf(id) }));
  const makeZooKeeper = zooKeeperMakerWith(tickMs === undefined ? {} : { tickMs });
  return (nodeId, ports, { 'process.roles': role, ...settings }, now) => {
    if (nodeId === zookeeper) return makeZooKeeper(nodeId, ports, settings, now);
    const config = parseBrokerConfig(settings, zookeeper === undefined ? release : '3.9.2');
    if (isConfigError(config)) return { refused: config.message };
    const listeners = listenersOf(config, nodeId);
    const isBroker = !ids.includes(nodeId) || brokers.includes(nodeId);
    const roles = {
      listeners: isBroker ? listeners.map(({ name }) => name) : [],
      isController: ids.includes(nodeId),
      reachesBrokers: zookeeper !== undefined || (isBroker && controllers !== undefined),
      reachesControllers: controllers !== undefined,
    };
    const security = nodeSecurity(config, roles, { cryptography: nodeCryptography, random: ports.random });
    if ('refused' in security) return security;
    const options: NodeOptions = {
      nodeId,
      ports,
      config,
      security,
      listeners,
      clusterId: controllers && SIM_CLUSTER_ID,
      directories: (settings['log.dirs'] ?? SIM_LOG_DIRECTORY).split(','),
    };
    const migrates = zookeeper !== undefined && config.boolean('zookeeper.metadata.migration.enable');
    if (!isBroker) {
      const client = migrates ? zooKeeperClient(options, zookeeper) : undefined;
      return ControllerServer.start({ ...options, controllers, zookeeper: client }, now);
    }
    if (zookeeper !== undefined && role === undefined) {
      const kraftControllers = migrates ? controllers : undefined;
      return ZkBroker.start({ ...options, zookeeper: zooKeeperClient(options, zookeeper), kraftControllers });
    }
    const controllerNetwork = ids.includes(nodeId) ? ports.network : undefined;
    return KRaftBroker.start({ ...options, controllers, controllerNetwork }, now);
  };
}

/**
 * All have the one address of the node, and no TLS: a connection names its listener. That between brokers is
 * the first.
 */
function listenersOf(config: BrokerConfig, nodeId: number): NodeOptions['listeners'] {
  const listed = parseListeners('listeners', config.layers.file.get('listeners') ?? '');
  const all = 'refused' in listed ? [] : listed.map(({ name }) => name);
  const names = all.filter((name) => name !== controllerListener(config));
  const first =
    names.find((name) => name === interBrokerListener(config)) ?? names[0] ?? defaultListener(config);
  const named = (name: string): Listener => ({ name, host: SIM_HOST, port: simPort(nodeId) });
  return [named(first), ...names.filter((name) => name !== first).map(named)];
}

const zooKeeperClient = ({ ports, config }: NodeOptions, server: number): ZooKeeperClient =>
  new ZooKeeperClient({
    name: 'zookeeper',
    network: ports.network,
    random: ports.random,
    servers: [{ host: SIM_HOST, port: simPort(server) }],
    chroot: '',
    sessionTimeoutMs: config.number('zookeeper.session.timeout.ms'),
  });

export interface SimOptions extends SimNodeOptions {
  readonly seed: number;
  readonly faults?: readonly Fault[];
  readonly config?: Readonly<Record<string, string>>;
}

/** A cluster whose nodes are still to be started. */
export function simulated(size: ClusterSize, { seed, faults = [], ...options }: SimOptions): SimCluster {
  const make = nodeMaker(size, options);
  return new SimCluster({ seed, faults, make, compression: nodeCompression(), digest: nodeDigest() });
}

/** A cluster whose brokers all serve. */
export function startSimulated(size: ClusterSize, options: SimOptions): SimCluster {
  const cluster = simulated(size, options);
  const { brokers, servers } = clusterLayout(size);
  for (const id of servers.toReversed()) {
    const refused = cluster.startNode(id, options.config ?? {});
    assert(refused === undefined, `node ${id} starts: ${refused}`);
  }
  for (const id of brokers) cluster.awaitRunning(id);
  return cluster;
}
