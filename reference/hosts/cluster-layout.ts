/**
 * The nodes of a cluster as data. The simulator, `startCluster` and `ktck reference` all start what a layout
 * says.
 *
 * Shape   node ids count from 1: the brokers, then ZooKeeper, then the controllers. A broker without
 *         controllers and without ZooKeeper is the whole cluster.
 */
export interface ClusterSize {
  readonly brokers: number;
  /** KRaft controllers, by default none. Beside ZooKeeper they wait for a migration. */
  readonly controllers?: number | undefined;
  /** The first brokers are the controllers, too. */
  readonly isCombined?: boolean | undefined;
  readonly hasZooKeeper?: boolean | undefined;
}

export interface ClusterLayout {
  readonly brokers: readonly number[];
  readonly zookeeper: number | undefined;
  readonly controllers: readonly number[];
  /** All of these, each once. */
  readonly servers: readonly number[];
}

const idsAfter = (last: number, length: number): number[] => Array.from({ length }, (_, at) => last + 1 + at);

export function clusterLayout({
  brokers,
  controllers = 0,
  isCombined,
  hasZooKeeper,
}: ClusterSize): ClusterLayout {
  const zookeeper = hasZooKeeper ? brokers + 1 : undefined;
  const beforeControllers = isCombined ? 0 : (zookeeper ?? brokers);
  return {
    brokers: idsAfter(0, brokers),
    zookeeper,
    controllers: idsAfter(beforeControllers, controllers),
    servers: idsAfter(0, Math.max(brokers, beforeControllers + controllers)),
  };
}
