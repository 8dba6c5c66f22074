/** The part of a subject file that says how the runner starts and disturbs nodes. */

/**
 * `restart` and `kill`: a node keeps its data then. `pause`: it can be frozen. `wipe`: it can return without data. `partition`: the nodes
 * reach each other through the runner's proxies. `dataDir`: a node stores its log directory in KTCK_DATA_DIR. `config`: it applies the
 * broker configurations in KTCK_CONFIG.
 */
export type Control = 'kill' | 'restart' | 'pause' | 'wipe' | 'partition' | 'dataDir' | 'config';

/** What a process that the runner starts supports, unless the file says it. */
export const defaultControl: readonly Control[] = ['kill', 'restart', 'pause'];

/** The largest cluster that the runner starts. */
export const mostNodes = 32;

export type Config = Readonly<Record<string, string>>;

/** For each broker configuration of Kafka the subject's own name, or why it has none. */
export type ConfigNames = Readonly<
  Record<string, string | { readonly unsupported: string; readonly issue?: string }>
>;

/** What `launch` and `commands` have in common. */
export interface NodeSettings {
  readonly cwd: string;
  readonly env?: Readonly<Record<string, string>>;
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
  /** `host:port` of each node, if the runner does not choose them. */
  readonly addresses?: readonly string[];
  readonly start: string;
  readonly stop?: string;
  readonly kill?: string;
  readonly pause?: string;
  readonly resume?: string;
  readonly wipe?: string;
  readonly isolate?: string;
  readonly rejoin?: string;
  readonly reset?: string;
}

export type LaunchOptions = ({ readonly launch: LaunchCommand } | { readonly commands: NodeCommands }) & {
  readonly control: readonly Control[];
  /** The numbers of nodes that a cluster can have; by default only 1. */
  readonly sizes?: readonly number[];
  /** A healthy cluster serves the next cases too. */
  readonly reuse?: boolean;
  /** No node keeps the metadata of the cluster. */
  readonly externalMetadata?: boolean;
  readonly configNames?: ConfigNames;
};

export const settingsOf = (options: LaunchOptions): NodeSettings =>
  'launch' in options ? options.launch : options.commands;

/** The smallest cluster with so many nodes, or the largest if there is none. */
export function sizeFor(wanted: number, sizes: readonly number[]): number {
  const enough = sizes.filter((size) => size >= wanted);
  return enough.length > 0 ? Math.min(...enough) : Math.max(...sizes);
}
