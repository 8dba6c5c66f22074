/** The numbers of the nodes in a simulation: from 1 the brokers, then ZooKeeper, the controllers, and the node of all clients. */

/** `quorum`: controllers without brokers. `migration`: from ZooKeeper to KRaft. */
export const modes = ['kraft', 'zk', 'quorum', 'migration'] as const;
export type Mode = (typeof modes)[number];

export interface Size {
  readonly mode: Mode;
  readonly brokers: number;
  /** Nodes that are only controllers, by default 1. ZooKeeper mode has none. */
  readonly controllers?: number;
}

export interface Layout {
  readonly brokers: readonly number[];
  readonly zookeeper: number | undefined;
  readonly controllers: readonly number[];
  /** All of these. */
  readonly servers: readonly number[];
  readonly clients: number | undefined;
  readonly nodes: readonly number[];
}

const numbersFrom = (first: number, length: number): number[] =>
  Array.from({ length }, (_, at) => first + at);

export function layoutOf({ mode, brokers, controllers = 1 }: Size): Layout {
  const zookeeper = mode === 'zk' || mode === 'migration' ? brokers + 1 : undefined;
  const beforeControllers = zookeeper ?? brokers;
  const servers = beforeControllers + (mode === 'zk' ? 0 : controllers);
  const clients = mode === 'quorum' ? undefined : servers + 1;
  return {
    brokers: numbersFrom(1, brokers),
    zookeeper,
    controllers: numbersFrom(beforeControllers + 1, servers - beforeControllers),
    servers: numbersFrom(1, servers),
    clients,
    nodes: numbersFrom(1, clients ?? servers),
  };
}
