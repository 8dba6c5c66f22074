/** What a cluster is started with, and what is known of it then. */
import type { ReleaseName } from '../../../../spec/protocol/api-keys.ts';
import type { ClusterFaults } from '../../embedded/cluster-faults.ts';
import type { ClientSettings, PasswordMechanism } from './secured/client-settings.ts';
import type { SecurityOptions } from './secured/security-options.ts';

/** A topic that `startCluster` creates. */
export interface TopicOption {
  readonly name: string;
  /** By default the broker's `num.partitions`. */
  readonly partitions?: number;
  /** By default the broker's `default.replication.factor`. */
  readonly replicationFactor?: number;
  /** Settings of the topic, such as `cleanup.policy`. */
  readonly config?: Readonly<Record<string, string | number | bigint | boolean>>;
}

/** The options of `startCluster`. */
export interface ClusterOptions extends SecurityOptions {
  /** Topics to create at the start. One that `dataDirectory` has already stays as it is. */
  readonly topics?: readonly (string | TopicOption)[];
  /**
   * The log directory, or several of them, in Kafka's own layout; made when missing. Without this option the
   * cluster has a temporary directory and removes it when it stops.
   */
  readonly dataDirectory?: string | readonly string[];
  /**
   * Turns tiered storage on, with this remote tier for all brokers: a directory, `s3://bucket/prefix` or
   * `webhdfs://host:port/path`. Topics use it with `remote.storage.enable=true`. `stop` removes nothing from
   * it.
   */
  readonly remote?: string;
  /** The port for clients. 0, the default, takes a free one. */
  readonly port?: number;
  readonly host?: string;
  readonly nodeId?: number;
  /**
   * The number of brokers, by default 1. With more there is also a controller of its own. The brokers take
   * the ids from 1 and, if `port` is given, the ports from there on.
   */
  readonly brokers?: number;
  /** With several brokers: the number of controllers, by default 1. One of three can fail. */
  readonly controllers?: number;
  /** The cluster id for a fresh directory; 22 characters of base64url. */
  readonly clusterId?: string;
  /**
   * Broker settings, with Kafka's names and values, as in server.properties. Unlike in Kafka,
   * `group.initial.rebalance.delay.ms` is 0 by default.
   */
  readonly config?: Readonly<Record<string, string | number | bigint | boolean>>;
  /** The release of Apache Kafka whose APIs and versions are served; by default 4.3. */
  readonly release?: '4.3' | '3.9' | ReleaseName;
}

/** One node of a started cluster. */
export interface StartedNode {
  readonly id: number;
  readonly port: number;
  /** The id of this process, which all nodes share: use `killBroker` to end one broker. */
  readonly pid: number;
  /** The first log directory. */
  readonly dataDir: string;
  /** `host:port` by the name of the listener, if the broker has several. */
  readonly listeners?: Readonly<Record<string, string>>;
}

/**
 * Stops and starts single brokers, and moves leaders. A broker keeps its port and its data. A call for a
 * broker that is in the wanted state already does nothing.
 */
export interface BrokerControls {
  /** Stops the broker cleanly, after other replicas have taken over the partitions that it leads. */
  stopBroker(id: number): Promise<void>;
  /**
   * Ends the broker at once, as SIGKILL does. The controller notices it after `broker.session.timeout.ms`.
   */
  killBroker(id: number): Promise<void>;
  /**
   * Starts a stopped broker, and resolves when all running brokers know each other. After a kill the old
   * session must end first.
   */
  startBroker(id: number): Promise<void>;
  /** `stopBroker`, then `startBroker`. */
  restartBroker(id: number): Promise<void>;
  /**
   * Makes a broker the leader of a partition, by default any other one, and returns its id when all running
   * brokers show it. A broker without a replica gets that of the old leader.
   */
  moveLeader(topic: string, partition: number, to?: number): Promise<number>;
}

/** A running cluster: its addresses and nodes, and the functions that disturb and stop it. */
export interface StartedCluster extends BrokerControls {
  /** `host:port` of each broker. The list is not `readonly`, since the types of clients would refuse it. */
  readonly bootstrap: string[];
  readonly clusterId: string;
  /** The brokers. */
  readonly nodes: readonly StartedNode[];
  /** The first controller, if it is a node of its own. */
  readonly controller?: StartedNode;
  /** All controllers that are nodes of their own. */
  readonly controllers?: readonly StartedNode[];
  /**
   * What a client needs to connect, with the options `users` and `tls` also its login and the certificate to
   * trust. Without a user it is a super user. The mechanism is PLAIN unless another one is named.
   */
  clientSettings(user?: string, mechanism?: PasswordMechanism): ClientSettings;
  /** Makes requests fail and time pass, for tests of clients. */
  readonly faults: ClusterFaults;
  /** Resolves when the cluster has failed by itself; never when it is stopped. */
  readonly failed: Promise<Error>;
  /** Stops all nodes cleanly, and removes a temporary directory. A second call waits for the first. */
  stop(): Promise<void>;
  /** `stop`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}
