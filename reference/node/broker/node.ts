/** What a node needs from its host, and its refusal to start. */
import { MetadataError } from '../../cluster/metadata/record-framing.ts';
import type { DriverState } from '../../cluster/migration/driver-states.ts';
import type { Now } from '../../core/base/actor.ts';
import type { BrokerConfig } from '../../core/config/broker-config.ts';
import type { Listener } from '../../core/config/listeners.ts';
import type { Compression, Digest } from '../../core/ports/codecs.ts';
import type { Disk } from '../../core/ports/disk.ts';
import type { Expressions } from '../../core/ports/expressions.ts';
import type { NodeAddress, PeerNetwork } from '../../core/ports/network.ts';
import type { Random } from '../../core/ports/random.ts';
import type { RemoteStore } from '../../core/ports/remote-store.ts';
import type { Api } from '../../network/requests/api-registry.ts';
import type { Handler } from '../../network/requests/handler.ts';
import type { NodeSecurity } from '../../security/authentication/settings/node-security.ts';
import type { Refused } from '../../storage/directories/claimed-directories.ts';
import type { ZkConnection } from '../../zookeeper/api/zookeeper.ts';

export interface NodePorts {
  readonly disk: Disk;
  readonly network: PeerNetwork;
  readonly random: Random;
  readonly compression: Compression;
  readonly digest: Digest;
  readonly expressions: Expressions;
  /** The remote tier. Every simulated node has one, a real node if its settings ask for tiered storage. */
  readonly remoteStore?: RemoteStore | undefined;
}

/** A node that has begun to start cannot have what it needs now: its id, its address or ZooKeeper. */
export class NodeUnavailable extends Error {
  override readonly name = 'NodeUnavailable';
}

/** A refusal in a turn ends the node. */
export const failureOf = ({ refused, unavailable = false }: Refused): Error =>
  unavailable ? new NodeUnavailable(refused) : new MetadataError(refused);

/** The lifecycle of a node that starts and stops in several turns. */
export interface Lifecycle {
  readonly state: 'starting' | 'running' | 'stopping' | 'stopped';
  /** Whether new connections are accepted; without it only while the state is `running`. */
  readonly accepts?: boolean;
  /** Begins an orderly stop; at `stopped` the node can be closed. */
  stop(now: Now): void;
}

/** A node of the controller quorum, as the others reach it. */
export interface ControllerAddress extends NodeAddress {
  readonly id: number;
}

export interface NodeOptions {
  readonly nodeId: number;
  readonly ports: NodePorts;
  readonly config: BrokerConfig;
  readonly security: NodeSecurity;
  /**
   * `advertised.listeners`: where clients and other brokers connect; of a node that is only a controller, its
   * one listener.
   */
  readonly listeners: readonly [Listener, ...Listener[]];
  /** `log.dirs`, as paths below the root of the disk. */
  readonly directories: readonly string[];
  /** For new directories; others have one in `meta.properties`. */
  readonly clusterId?: string | undefined;
  /** Replaces the handler of each API, for tests of clients. */
  readonly intercept?: ((api: Api, topicNameOf: (id: string) => string | undefined) => Handler) | undefined;
  /** Receives the reason when this node closes a connection; for logs only. */
  readonly explain?: ((connection: number, reason: string) => void) | undefined;
}

export interface KRaftNodeOptions extends NodeOptions {
  /**
   * `controller.quorum.voters`. With `controller.quorum.bootstrap.servers` the voters are in the log: only
   * this node, if it is a controller. Absent in a node that is the whole cluster: it is the only voter, and
   * its controller has no listener.
   */
  readonly controllers?: readonly ControllerAddress[] | undefined;
  /** An empty directory begins a quorum with this controller as its only voter; others can be added. */
  readonly isNewQuorum?: boolean | undefined;
  /**
   * The ZooKeeper connection of a controller that takes the cluster over from ZooKeeper
   * (`zookeeper.metadata.migration.enable`).
   */
  readonly zookeeper?: ZkConnection | undefined;
  /** Receives the states of its migration. */
  readonly migrationEntered?: ((state: DriverState) => void) | undefined;
  /**
   * The network of the controller's listener, in a broker that is a controller too. It has the port of the
   * controller's address.
   */
  readonly controllerNetwork?: PeerNetwork | undefined;
}
