/**
 * The things that ktck may be able to do with a broker. It can kill a process that it has started, but not a
 * broker in a cloud. So each subject lists its capabilities, and each case those that it needs. A capability
 * that a subject file can turn on has the name of its key there.
 */

export const capabilities = [
  /** Connections to the brokers. Every subject has it. */
  'wire',
  /** ktck starts the cluster, and can stop and start its nodes. */
  'restart',
  /** `cluster.start` and `node.start` take broker configurations. */
  'config',
  /** `disk.*`: the files in the log directories of a node. */
  'dataDir',
  /** `time.now` and `time.advance`. */
  'time',
  /** `node.stop` can kill a node. */
  'kill',
  /** `node.stop` takes `powerLoss`. */
  'powerLoss',
  /** Clusters of several brokers. */
  'nodes',
  /** `cluster.start` takes `controllers`. */
  'controllers',
  /** `node.pause` and `node.resume`. */
  'pause',
  /** `node.wipe`. */
  'wipe',
  /** `node.isolate`. A subject with `partition` does not need it. */
  'isolate',
  /** `link.set`: a network partition between two nodes. */
  'partition',
  /** ZooKeeper mode: `cluster.start` names ZooKeeper. */
  'zookeeper',
  /** ZooKeeper mode: `cluster.start` takes `controllers`, and a node can be started in KRaft mode. */
  'migration',
  /** `wire.listen` and `wire.accept`. */
  'listen',
  /** `account.take`, and `wire.open` with an account. */
  'accounts',
  /** Accounts, and an authorizer that refuses what no ACL allows. */
  'acls',
  /** Accounts, and `wire.open` on a SASL listener without a login. */
  'sasl',
  /** `wire.open` on a TLS listener. */
  'tls',
  /**
   * A remote tier for topics. Unless the subject describes it in `remoteTier`, `cluster.start` gets
   * `remote.log.storage.system.enable=true`, and supplies an empty one.
   */
  'remote',
  /** `remote.*`: the objects of the remote tier. */
  'objects',
] as const;
/**
 * Something that an adapter can do with its broker, such as a restart. A case runs only if the subject has
 * those that it needs.
 */
export type Capability = (typeof capabilities)[number];

/** A case that needs one of these runs on a secured cluster. */
export const securityCapabilities: readonly Capability[] = ['accounts', 'acls', 'sasl', 'tls'];

/** The names that earlier releases had for four capabilities. */
const formerNames: ReadonlyMap<string, Capability> = new Map([
  ['lifecycle', 'restart'],
  ['crash', 'kill'],
  ['links', 'partition'],
  ['disk', 'dataDir'],
]);

/** Returns today's name of a capability that a stored report, or a user's adapter or case, names. */
export const currentNameOf = <Name extends string>(name: Name): Name | Capability =>
  formerNames.get(name) ?? name;
