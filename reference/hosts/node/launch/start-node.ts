/**
 * Starts one node on real sockets and files: a broker of either mode, a controller, or both.
 *
 *     // The whole cluster:
 *     await startNode({ nodeId: 1, directories: ['/data'] });
 *     // A broker, or with node id 4 the controller:
 *     await startNode({ nodeId: 1, directories, controllers: [{ id: 4, host, port: 9095 }] });
 *     // A broker in ZooKeeper mode:
 *     await startNode({ nodeId: 1, directories, isZk: true, zookeeper: '127.0.0.1:2181/kafka' });
 *
 * Shape   the ports are bound first, so that a free one is known when the broker registers. It resolves when
 *         the node serves.
 * Errors  `StartRefused` with a sentence; a later failure is in `failed`.
 * Source  kafka@4.3.1:core/src/main/scala/kafka/Kafka.scala,
 *         core/src/main/scala/kafka/server/KafkaRaftServer.scala; kafka@3.9:server/KafkaServer.scala
 */
import { resolve } from 'node:path';
import type { ReleaseName } from '../../../../spec/protocol/api-keys.ts';
import { BOOTSTRAP_SERVERS } from '../../../cluster/quorum/bootstrap-servers.ts';
import { CONTROLLER_LISTENER } from '../../../cluster/quorum/voter-set.ts';
import type { GroupCoordinator } from '../../../coordinators/groups/group-coordinator.ts';
import type { Now } from '../../../core/base/actor.ts';
import type { BrokerConfig } from '../../../core/config/broker-config.ts';
import { controllerListener, type Listener } from '../../../core/config/listeners.ts';
import type { Disk } from '../../../core/ports/disk.ts';
import type { NodeAddress } from '../../../core/ports/network.ts';
import { storedClusterId } from '../../../node/broker/identity.ts';
import type { KRaftNodeOptions, NodePorts } from '../../../node/broker/node.ts';
import { ControllerServer } from '../../../node/kraft/controller-server.ts';
import { KRaftBroker } from '../../../node/kraft/kraft-broker.ts';
import type { Refused } from '../../../storage/directories/claimed-directories.ts';
import { nodeCompression } from '../ports/compression.ts';
import { nodeDigest } from '../ports/digest.ts';
import { nodeExpressions } from '../ports/expressions.ts';
import { HostClock } from '../ports/host-clock.ts';
import { LoadedKeySets } from '../ports/key-sets.ts';
import { nodeDisk } from '../ports/node-disk.ts';
import { nodeRandom } from '../ports/node-random.ts';
import { NodeNetwork } from '../ports/sockets.ts';
import type { HostedRemoteStore } from '../remote/hosted-remote-store.ts';
import { storePrefix, storeSettings, TIERED_STORAGE } from '../remote/remote-settings.ts';
import type { AskedNode } from './ask-node.ts';
import { type BoundListeners, bind, bindListeners, type ListenerPlan, planListeners } from './listeners.ts';
import { makeUsable } from './node-directory.ts';
import { checkRemoteDirectory } from './remote-directory.ts';
import { type SecuredNode, secureNode } from './secure-node.ts';
import { type ServedNode, type Serving, serveNode } from './serve-node.ts';
import { parseConfig, warnOnce } from './settings.ts';
import { refusalOf, StartRefused, sentence } from './start-refused.ts';

type Passed = 'nodeId' | 'clusterId' | 'controllers' | 'isNewQuorum' | 'migrationEntered' | 'intercept';

export interface HostedNodeOptions extends Pick<KRaftNodeOptions, Passed> {
  readonly directories: readonly string[];
  /** By default 127.0.0.1. */
  readonly host?: string | undefined;
  /** 0 takes a free one for a broker, and that of its address for a controller. */
  readonly port?: number | undefined;
  /** Where other brokers reach this one through a proxy. */
  readonly peerPort?: number | undefined;
  /** A controller is a broker, too: `port` is for clients, and its address for other nodes. */
  readonly isCombined?: boolean | undefined;
  /** A broker in ZooKeeper mode. With `controllers` it migrates to KRaft. */
  readonly isZk?: boolean | undefined;
  /** `host:port/chroot`, of such a broker or of a controller that takes the cluster over. */
  readonly zookeeper?: string | undefined;
  readonly config?: Readonly<Record<string, string>> | undefined;
  readonly release?: ReleaseName | undefined;
  readonly clock?: HostClock | undefined;
  /** By default that of the machine. */
  readonly disk?: Disk | undefined;
  /** The host sends requests to the broker, and logs in as other brokers would, also where there are none. */
  readonly isAsked?: boolean | undefined;
  /** Gives up a start that waits for other nodes. */
  readonly signal?: AbortSignal | undefined;
}

export interface HostedNode extends Serving {
  readonly nodeId: number;
  readonly clusterId: string;
  readonly isBroker: boolean;
  /**
   * The port of the first listener for clients, or of the only listener of a node that is only a controller.
   */
  readonly port: number;
  /** What the node advertises for this listener, and for all of them. */
  readonly address: NodeAddress;
  readonly listeners: readonly Listener[];
  /** Where the listener between brokers is bound, and what the node advertises for it. */
  readonly peer: { readonly bound: AskedNode; readonly address: NodeAddress };
  readonly dataDirectory: string;
  readonly groups: () => GroupCoordinator | undefined;
}

interface Core extends ServedNode {
  readonly clusterId: string | undefined;
  readonly brokerId?: number | undefined;
  readonly groups?: GroupCoordinator | undefined;
}

const HOST = '127.0.0.1';
/** The name under which a broker advertises `peerPort`. */
const PEER_LISTENER = 'BROKERS';

export async function startNode(options: HostedNodeOptions): Promise<HostedNode> {
  const { controllers, isCombined, isZk, clock = new HostClock(), signal } = options;
  const { nodeId, config } = settingsOf(options);
  const directories = options.directories.map((path) => resolve(path));
  const isController = !isZk && controllers?.some(({ id }) => id === nodeId) === true;
  const isBroker = !isController || isCombined === true;
  const network = new NodeNetwork();
  const controllerNetwork = isController && isBroker ? new NodeNetwork() : undefined;
  checkRemoteDirectory(config, directories);
  const remoteStore = isBroker ? await remoteStoreOf(options, config) : undefined;
  const keySets = new LoadedKeySets(warnOnce);
  try {
    checkClusterId(options, config);
    const plan = planListeners(config, { host: options.host ?? HOST, port: options.port ?? 0 });
    const roles = {
      listeners: isBroker ? plan.bound.map(({ name }) => name) : [],
      isController,
      reachesBrokers:
        options.zookeeper !== undefined ||
        (isBroker && (controllers !== undefined || options.isAsked === true)),
      reachesControllers: controllers !== undefined,
    };
    const secured = await secureNode(config, roles, keySets);
    for (const one of [network, controllerNetwork]) one?.secure(secured.tls);
    const listeners = await listen(
      options,
      { ...plan, controllerName: controllerListener(config) },
      isBroker ? network : undefined,
      controllerNetwork ?? (isController ? network : undefined),
    );
    const { first, advertised } = listeners;
    makeUsable(directories);
    const ports = { ...portsOf(network, options.disk ?? nodeDisk('/')), remoteStore };
    const place = { nodeId, config, ports, directories, listeners: advertised, controllerNetwork };
    const core = await openCore(
      {
        ...options,
        ...place,
        controllers: advertisedVoters(options, plan),
        security: secured.security,
        zookeeper: undefined,
      },
      options,
      isBroker,
      clock.now(),
    );
    if ('refused' in core)
      throw new StartRefused(core.unavailable ? 'unavailable' : 'data', sentence(core.refused));
    return {
      ...(await serveNode(core, network, clock, { controllerNetwork, remoteStore, keySets, signal })),
      nodeId: core.brokerId ?? nodeId,
      clusterId: core.clusterId!,
      isBroker,
      port: first.port,
      listeners: advertised,
      peer: peerOf(listeners, secured),
      address: advertised.find(({ name }) => name === first.name) ?? first,
      dataDirectory: directories[0]!,
      groups: () => core.groups,
    };
  } catch (error) {
    await network.shutdown();
    await controllerNetwork?.shutdown();
    await remoteStore?.close();
    keySets.close();
    throw refusalOf(error);
  }
}

function peerOf({ first, bound, advertised }: BoundListeners, secured: SecuredNode): HostedNode['peer'] {
  const { name, host, port } = bound.find((one) => one.name === secured.security.peerListener) ?? first;
  return {
    bound: { host, port, secured },
    address: advertised.find((one) => one.name === name) ?? { host, port },
  };
}

function settingsOf(options: HostedNodeOptions): { readonly nodeId: number; readonly config: BrokerConfig } {
  const { isZk, peerPort, release } = options;
  const texts = {
    ...(peerPort !== undefined && { 'inter.broker.listener.name': PEER_LISTENER }),
    ...options.config,
  };
  // With a negative broker.id the log directory or ZooKeeper gives one.
  const { 'broker.id': brokerId = '', ...others }: Record<string, string> = texts;
  if (isZk && /^-\d+$/.test(brokerId)) return { nodeId: -1, config: parseConfig(others, '3.9.2') };
  return { nodeId: options.nodeId, config: parseConfig(texts, isZk ? '3.9.2' : release) };
}

function checkClusterId(options: HostedNodeOptions, config: BrokerConfig): void {
  const { controllers, isNewQuorum, clusterId, directories } = options;
  if (controllers === undefined || isNewQuorum || !config.text(BOOTSTRAP_SERVERS)) return;
  if ((clusterId ?? storedClusterId(nodeDisk('/'), resolve(directories[0]!))) === undefined)
    throw new StartRefused('config', 'A new node needs the cluster id of the quorum that it joins.');
}

/** A controller tells other nodes the address in its own entry. */
const advertisedVoters = (
  { controllers, nodeId }: HostedNodeOptions,
  { advertisedController: own }: ListenerPlan,
): HostedNodeOptions['controllers'] =>
  controllers?.map((voter) =>
    voter.id === nodeId && own ? { ...voter, host: own.host, port: own.port || voter.port } : voter,
  );

/** Opens the listeners of each role that the node has a network for. */
async function listen(
  { nodeId, controllers, host = HOST, port = 0, peerPort }: HostedNodeOptions,
  plan: ListenerPlan & { readonly controllerName: string },
  ofBroker: NodeNetwork | undefined,
  ofController: NodeNetwork | undefined,
): Promise<BoundListeners> {
  if (ofController !== undefined) {
    const { host: ownHost, port: ownPort } = plan.controller ?? controllers!.find(({ id }) => id === nodeId)!;
    const asked = {
      name: CONTROLLER_LISTENER,
      host: ownHost,
      port: (ofBroker === undefined && port) || ownPort,
    };
    const own = { ...asked, port: await bind(ofController, { ...asked, name: plan.controllerName }) };
    if (ofBroker === undefined) return { first: own, bound: [own], advertised: [own] };
  }
  const { first, bound, advertised } = await bindListeners(ofBroker!, plan);
  const peer = peerPort === undefined ? [] : [{ name: PEER_LISTENER, host, port: peerPort }];
  return { first, bound, advertised: [...advertised, ...peer] };
}

const portsOf = (network: NodeNetwork, disk: Disk): NodePorts => ({
  disk,
  network,
  random: nodeRandom(),
  compression: nodeCompression(),
  digest: nodeDigest(),
  expressions: nodeExpressions,
});

/** The code of remote tiers is loaded only for a broker that has one. */
async function remoteStoreOf(
  { config: texts = {}, signal, directories }: HostedNodeOptions,
  config: BrokerConfig,
): Promise<HostedRemoteStore | undefined> {
  if (config.boolean(TIERED_STORAGE))
    return await (await import('../remote/open-remote-store.ts')).openRemoteStore(texts, signal, directories);
  if (storeSettings(texts).size > 0)
    warnOnce(`The settings ${storePrefix(texts)}* have no effect without ${TIERED_STORAGE}=true`);
  return undefined;
}

/** The code of ZooKeeper mode is loaded only for a node that needs it. */
async function openCore(
  options: KRaftNodeOptions,
  { isZk, zookeeper: address }: HostedNodeOptions,
  isBroker: boolean,
  now: Now,
): Promise<Core | Refused> {
  const start = isBroker ? KRaftBroker.start : ControllerServer.start;
  if (address === undefined) return start(options, now);
  const { connectZooKeeper } = await import('./connect-zookeeper.ts');
  const zookeeper = connectZooKeeper(address, options);
  if (!isZk) return start({ ...options, zookeeper }, now);
  const { ZkBroker } = await import('../../../node/zookeeper/zk-broker.ts');
  return ZkBroker.start({ ...options, zookeeper, kraftControllers: options.controllers });
}
