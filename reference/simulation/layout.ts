/** The nodes of a simulation: those of its cluster, then the node of all clients. */
import { type ClusterLayout, type ClusterSize, clusterLayout } from '../hosts/cluster-layout.ts';

/** `quorum`: controllers without brokers. `migration`: from ZooKeeper to KRaft. */
export const modes = ['kraft', 'zk', 'quorum', 'migration'] as const;
export type Mode = (typeof modes)[number];

export interface Size {
  readonly mode: Mode;
  readonly brokers: number;
  /** Nodes that are only controllers, by default 1. ZooKeeper mode has none. */
  readonly controllers?: number;
}

export interface Layout extends ClusterLayout {
  readonly clients: number | undefined;
  readonly nodes: readonly number[];
}

export const clusterSizeOf = ({ mode, brokers, controllers = 1 }: Size): ClusterSize => ({
  brokers,
  controllers: mode === 'zk' ? 0 : controllers,
  hasZooKeeper: mode === 'zk' || mode === 'migration',
});

export function layoutOf(size: Size): Layout {
  const layout = clusterLayout(clusterSizeOf(size));
  const clients = size.mode === 'quorum' ? undefined : layout.servers.length + 1;
  return { ...layout, clients, nodes: layout.servers.concat(clients ?? []) };
}
