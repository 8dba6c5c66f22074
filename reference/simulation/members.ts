/**
 * The brokers, the controllers and ZooKeeper of a simulated cluster, as the simulation looks into them.
 *
 * Shape   the metadata are what ZooKeeper has, until they have been migrated; otherwise what the controllers
 *         have committed. Brokers of ZooKeeper mode open their logs some time after their start.
 */
import type { MetadataImage } from '../cluster/metadata/image.ts';
import { migrationStateOf, migrationStates } from '../cluster/metadata/migration-state.ts';
import type { AnyNodeMaker } from '../hosts/sim/sim-node.ts';
import { nodeMaker } from '../hosts/sim/start-simulated.ts';
import { ControllerServer } from '../node/kraft/controller-server.ts';
import { KRaftBroker } from '../node/kraft/kraft-broker.ts';
import { ZkBroker } from '../node/zookeeper/zk-broker.ts';
import type { ReplicaManager } from '../partitions/replication/replica-manager.ts';
import { ZooKeeperServer } from '../zookeeper/server/zookeeper-server.ts';
import type { ZkDatabase } from '../zookeeper/tree/zk-database.ts';
import type { TieredBroker } from './checks/tier-checks.ts';
import { ZnodeImage } from './checks/znode-image.ts';
import { clusterSizeOf, type Size } from './layout.ts';

export interface MembersOptions {
  readonly size: Size;
  readonly isAlive: (node: number) => boolean;
  /** A process of a broker has opened its logs. */
  readonly opened: (node: number, replicas: ReplicaManager) => void;
}

/** Sessions of ZooKeeper last two ticks or longer. */
const TICK_MS = 500;

export class Members {
  readonly make: AnyNodeMaker;
  readonly #options: MembersOptions;
  readonly #brokers = new Map<number, KRaftBroker | ZkBroker>();
  /** The replicas of the latest process of each broker that has opened its logs. */
  readonly #replicas = new Map<number, ReplicaManager>();
  readonly #controllers = new Map<number, ControllerServer>();
  readonly #znodeImage = new ZnodeImage();
  #zookeeper: ZooKeeperServer | undefined;
  #isInZooKeeper: boolean;
  #nextOffset = 0;

  constructor(options: MembersOptions) {
    const make = nodeMaker(clusterSizeOf(options.size), { tickMs: TICK_MS });
    this.#options = options;
    this.#isInZooKeeper = options.size.mode !== 'kraft';
    this.make = (node, ...rest) => {
      const core = make(node, ...rest);
      this.#replicas.delete(node);
      if (core instanceof ControllerServer) this.#controllers.set(node, core);
      else if (core instanceof KRaftBroker || core instanceof ZkBroker) this.#brokers.set(node, core);
      else if ('listener' in core && core.listener instanceof ZooKeeperServer)
        this.#zookeeper = core.listener;
      this.#noteOpened();
      return core;
    };
  }

  get isInZooKeeper(): boolean {
    return this.#isInZooKeeper;
  }

  get znodes(): ZkDatabase | undefined {
    return this.#zookeeper?.database;
  }

  get activeController(): { readonly node: number; readonly server: ControllerServer } | undefined {
    for (const [node, server] of this.#controllers)
      if (server.isActive && this.#options.isAlive(node)) return { node, server };
    return undefined;
  }

  /** The replicas of the brokers that run and have opened their logs. */
  get replicas(): ReadonlyMap<number, ReplicaManager> {
    const running = new Map<number, ReplicaManager>();
    for (const [node, replicas] of this.#replicas)
      if (this.#options.isAlive(node)) running.set(node, replicas);
    return running;
  }

  /** The running brokers that have a remote tier. */
  get tieredBrokers(): readonly TieredBroker[] {
    return [...this.replicas].flatMap(([node, replicas]) => {
      const metadata = this.#brokers.get(node)?.remoteMetadata;
      return metadata === undefined ? [] : { node, replicas, metadata };
    });
  }

  /** Looks at the nodes after each step. Returns the metadata if they have changed. */
  changed(): MetadataImage | undefined {
    const { size, isAlive } = this.#options;
    this.#noteOpened();
    const committed = this.#newlyCommitted();
    if (committed !== undefined && migrationStateOf(committed) === migrationStates.migration)
      this.#isInZooKeeper = false;
    if (!this.#isInZooKeeper) return committed;
    // A server that could not write a change to its disk has ended, and nobody has seen the change.
    if (this.#zookeeper === undefined || !isAlive(size.brokers + 1)) return undefined;
    return this.#znodeImage.changed(this.#zookeeper.database);
  }

  #noteOpened(): void {
    for (const [node, { replicas }] of this.#brokers) {
      if (replicas === undefined || replicas === this.#replicas.get(node)) continue;
      this.#replicas.set(node, replicas);
      this.#options.opened(node, replicas);
    }
  }

  /** A controller that was elected, or has started again, has other objects with the same contents. */
  #newlyCommitted(): MetadataImage | undefined {
    let newest: MetadataImage | undefined;
    for (const [node, { image }] of this.#controllers) {
      if (image.nextOffset <= this.#nextOffset || !this.#options.isAlive(node)) continue;
      this.#nextOffset = image.nextOffset;
      newest = image;
    }
    return newest;
  }
}
