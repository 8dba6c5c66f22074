/**
 * One node of a cluster on real sockets and files: a broker or a controller.
 *
 *     const member = await startMember({ nodeId: 4, controllers: [{ id: 4, host, port: 9095 }], … });   // the controller itself
 *     const broker = await startMember({ nodeId: 1, controllers: [{ id: 4, host, port: 9095 }], … });   // resolves when it serves
 *
 * Shape   a node whose id is among the controllers is one of them, and with `isCombined` a broker, too. With
 *         `controller.quorum.bootstrap.servers` the voters are in the log, and `controllers` has only this node.
 * Errors  `StartRefused` with a sentence; a later failure is in `failed`.
 * Source  kafka@1eb7644:core/src/main/scala/kafka/server/KafkaRaftServer.scala
 */
import { resolve } from 'node:path';
import type { ReleaseName } from '../../../spec/protocol/api-keys.ts';
import { BOOTSTRAP_SERVERS } from '../../cluster/quorum/bootstrap-servers.ts';
import type { Disk } from '../../core/ports/disk.ts';
import { ClusterBroker } from '../../node/server/cluster-broker.ts';
import { ControllerServer } from '../../node/server/controller-server.ts';
import { storedClusterId } from '../../node/server/identity.ts';
import type { BrokerServerOptions, ClusterNodeOptions, ControllerAddress } from '../../node/server/node.ts';
import { connectZooKeeper, localServers } from './connect-zookeeper.ts';
import { HostClock } from './host-clock.ts';
import { nodeDisk } from './node-disk.ts';
import { prepareMember } from './prepare-member.ts';
import { bind, refusalOf, sentence } from './prepare-node.ts';
import { type Serving, serveNode } from './serve-node.ts';
import { NodeNetwork } from './sockets.ts';
import { StartRefused } from './start-refused.ts';

export interface MemberOptions {
  readonly nodeId: number;
  readonly controllers: readonly ControllerAddress[];
  /** Several are several log directories. */
  readonly dataDirectory: string | readonly string[];
  readonly host?: string;
  /** 0 takes a free one for a broker, and that of its address for a controller. */
  readonly port?: number;
  /** A controller is a broker, too: `port` is for clients, and its address for other nodes. */
  readonly isCombined?: boolean;
  /** An empty directory begins a quorum with this controller as its only voter; others can be added. */
  readonly isNewQuorum?: boolean;
  /** Where other brokers reach this one, if not at `port`. */
  readonly peerPort?: number;
  readonly clusterId?: string;
  /** `host:port/chroot`, of a controller that takes the cluster over from ZooKeeper. */
  readonly zookeeper?: string | undefined;
  /** Receives the states of this migration. */
  readonly migrationEntered?: ClusterNodeOptions['migrationEntered'];
  readonly config?: Readonly<Record<string, string>>;
  readonly release?: ReleaseName;
  /** Handles requests before the node does; for faults on demand. */
  readonly intercept?: BrokerServerOptions['intercept'];
  readonly clock?: HostClock;
  /** By default that of the machine. */
  readonly disk?: Disk | undefined;
  /** Gives up a start that waits for other nodes. */
  readonly signal?: AbortSignal | undefined;
}

/** The node does not know to which cluster its quorum belongs. */
const hasNoClusterId = ({ config, clusterId, dataDirectory }: MemberOptions): boolean =>
  Boolean(config?.[BOOTSTRAP_SERVERS]) &&
  clusterId === undefined &&
  storedClusterId(nodeDisk('/'), resolve([dataDirectory].flat()[0]!)) === undefined;

export interface Member extends Serving {
  readonly nodeId: number;
  readonly port: number;
  readonly dataDirectory: string;
  readonly clusterId: string;
  /** The broker; `undefined` for a node that is only a controller. */
  readonly broker: ClusterBroker | undefined;
}

export async function startMember(options: MemberOptions): Promise<Member> {
  const { nodeId, controllers, dataDirectory, port = 0, isCombined = false, isNewQuorum, ...place } = options;
  if (!isNewQuorum && hasNoClusterId(options))
    throw new StartRefused('config', 'A new node needs the cluster id of the quorum that it joins.');
  const { migrationEntered, signal } = options;
  const address = controllers.find(({ id }) => id === nodeId);
  const own = isCombined ? undefined : address;
  const servers = options.zookeeper === undefined ? undefined : localServers(options.zookeeper);
  const { core, network } = await prepareMember({
    ...place,
    nodeId,
    directories: [dataDirectory].flat(),
    host: own?.host ?? options.host ?? '127.0.0.1',
    port: port === 0 ? (own?.port ?? 0) : port,
  });
  const clock = options.clock ?? new HostClock();
  const controllerNetwork = isCombined && address !== undefined ? new NodeNetwork() : undefined;
  try {
    if (controllerNetwork !== undefined) await bind(controllerNetwork, address!.host, address!.port);
    const start = own === undefined ? ClusterBroker.start : ControllerServer.start;
    const beside = controllerNetwork === undefined ? {} : { controllerNetwork };
    const before = servers === undefined ? {} : { zookeeper: connectZooKeeper(servers, core) };
    const node = start(
      { ...core, controllers, isNewQuorum, migrationEntered, ...beside, ...before },
      clock.now(),
    );
    if ('refused' in node)
      throw new StartRefused(node.unavailable === true ? 'unavailable' : 'data', sentence(node.refused));
    const broker = node instanceof ClusterBroker ? node : undefined;
    const { port: boundPort, directories } = core;
    const started = { nodeId, port: boundPort, dataDirectory: directories[0]!, clusterId: node.clusterId };
    return { ...started, broker, ...(await serveNode(node, network, clock, { controllerNetwork, signal })) };
  } catch (error) {
    await network.shutdown();
    await controllerNetwork?.shutdown();
    throw refusalOf(error);
  }
}
