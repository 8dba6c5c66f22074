/** The part of a subject file that says how the runner starts and disturbs nodes. */

/**
 * `restart` and `kill`: a node keeps its data then. `pause`: it can be frozen. `wipe`: it can return without
 * data. `partition`: the nodes reach each other through the runner's proxies. `dataDir`: a node stores its
 * log directory in KTCK_DATA_DIR. `config`: it applies the broker configurations in KTCK_CONFIG. `remoteDir`:
 * when a configuration asks for tiered storage, it keeps the objects in KTCK_REMOTE_DIR. `powerLoss`: a kill
 * may take the unsynced data in KTCK_DATA_DIR.
 */
export type Control =
  'kill' | 'restart' | 'pause' | 'wipe' | 'powerLoss' | 'partition' | 'dataDir' | 'config' | 'remoteDir';

/** The faults that a launched node gets unless the subject file lists others. */
export const defaultControl: readonly Control[] = ['kill', 'restart', 'pause'];

/** The largest cluster that the runner starts. */
export const mostNodes = 32;

export type Config = Readonly<Record<string, string>>;

/** For each broker configuration of Kafka the subject's own name, or why it has none. */
export type ConfigNames = Readonly<
  Record<string, string | { readonly unsupported: string; readonly issue?: string }>
>;

/** The settings that `launch` and `commands` have in common. */
export interface NodeSettings {
  readonly cwd: string;
  /** A shell command that runs once, before the first cluster. Services have none. */
  readonly build?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** `host:port` of each broker, or of the service, if the runner does not choose them. */
  readonly addresses?: readonly string[];
  /** The names of further ports that each node gets. */
  readonly ports?: readonly string[];
  readonly readyTimeoutMs?: number;
  readonly stopTimeoutMs?: number;
}

/** A program that is one node, and stays in the foreground. */
export interface LaunchCommand extends NodeSettings {
  readonly argv: readonly string[];
}

/** Shell commands that act on one node and return; `reset` acts on all. */
export interface NodeCommands extends NodeSettings {
  readonly start: string;
  readonly stop?: string;
  readonly kill?: string;
  readonly pause?: string;
  readonly resume?: string;
  readonly wipe?: string;
  /** Succeeds if the stopped node has data. */
  readonly hasData?: string;
  /** Prints the output of the started node for as long as it runs. */
  readonly logs?: string;
  /** Returns when the started node has ended, and prints its exit code. */
  readonly wait?: string;
  readonly isolate?: string;
  readonly rejoin?: string;
  readonly reset?: string;
}

/** The id, name and addresses that the subject file fixes for a node. ktck chooses the rest. */
export interface StatedNode {
  readonly id?: number;
  readonly name?: string;
  readonly address?: string;
  /** The address in Metadata, if the runner reaches the broker at another one. */
  readonly advertised?: string;
}

/** The nodes of the largest cluster. A smaller one has the first of them. */
export type StatedMembers = Readonly<Partial<Record<'brokers' | 'controllers', readonly StatedNode[]>>>;

/** How a node or a service is started. */
export type Starter = { readonly launch: LaunchCommand } | { readonly commands: NodeCommands };

/** `control` says whether the runner may `pause` and `kill` the service. */
export type Service = Starter & { readonly control?: readonly Control[] };

export type LaunchOptions = Starter & {
  readonly control: readonly Control[];
  /** The numbers of nodes that a cluster can have; by default only 1. */
  readonly sizes?: readonly number[];
  /**
   * The numbers of nodes that are only controllers which a cluster can have. With 0, a single broker is its
   * own controller.
   */
  readonly controllers?: readonly number[];
  readonly members?: StatedMembers;
  /** The controllers serve the APIs of KRaft, and the nodes send each other Kafka's requests. */
  readonly kraft?: boolean;
  /** ZooKeeper mode. `controllers` are then those of a migration. */
  readonly zookeeper?: Starter;
  /** The services that start before the nodes of each cluster, in this order, and stop after them. */
  readonly services?: Readonly<Record<string, Service>>;
  /** A healthy cluster serves the next cases too. */
  readonly reuse?: boolean;
  /** No node keeps the metadata of the cluster. */
  readonly externalMetadata?: boolean;
  /** The Metadata of all nodes names one and the same broker. */
  readonly oneAddress?: boolean;
  readonly configNames?: ConfigNames;
  /** The nodes are a proxy in front of this cluster: `reference` or `apache-kafka@<release>`. */
  readonly upstream?: string;
};

export type ProxyOptions = LaunchOptions & { readonly launch: LaunchCommand; readonly upstream: string };

export const isProxy = (options: LaunchOptions): options is ProxyOptions =>
  'launch' in options && options.upstream !== undefined;

export const settingsOf = (options: Starter): NodeSettings =>
  'launch' in options ? options.launch : options.commands;

export const statedNodes = ({ brokers = [], controllers = [] }: StatedMembers = {}): StatedNode[] => [
  ...brokers,
  ...controllers,
];

/** The addresses that the file states for members, ZooKeeper and services. */
export function statedAddresses({ members, zookeeper, services = {} }: LaunchOptions): string[] {
  const starters = [...Object.values(services), ...(zookeeper ? [zookeeper] : [])];
  return [
    ...statedNodes(members).flatMap(({ address }) => address ?? []),
    ...starters.flatMap((starter) => settingsOf(starter).addresses ?? []),
  ];
}

/** Whether the nodes send each other Kafka's requests, so that a case can join them with a fake node. */
export const hasKafkaPeers = ({ kraft, zookeeper }: LaunchOptions): boolean =>
  kraft === true || zookeeper !== undefined;

/** The numbers of controllers that a case can ask for. */
export const controllerCounts = ({ controllers = [] }: LaunchOptions): number[] =>
  controllers.filter((count) => count > 0);

/**
 * Returns how many nodes are only controllers in a cluster of so many brokers, if no case asks for a number.
 */
export function usualControllers(options: LaunchOptions, brokers: number): number {
  const counts = controllerCounts(options);
  const isCombined = counts.length === 0 || (brokers === 1 && options.controllers!.includes(0));
  return isCombined || options.zookeeper ? 0 : Math.min(...counts);
}

/** Returns the smallest size with at least so many nodes, or else the largest size. */
export function sizeFor(wanted: number, sizes: readonly number[]): number {
  const enough = sizes.filter((size) => size >= wanted);
  return enough.length > 0 ? Math.min(...enough) : Math.max(...sizes);
}
