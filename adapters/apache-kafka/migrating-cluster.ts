/**
 * Runs a cluster of Apache Kafka that can migrate from ZooKeeper to KRaft. Its brokers can start in either
 * mode, and its KRaft controllers start when a case begins the migration.
 *
 * Shape   brokers have the ids 1 to N, ZooKeeper N + 1, the controllers the following ones. In a mixed
 *         cluster nodes with even ids are the reference. `startNode` starts the controllers. The
 *         configuration of a start has Kafka's settings `process.roles` and
 *         `zookeeper.metadata.migration.enable`, which say the mode.
 * Source  kafka@3.9:docs/ops.html, "ZooKeeper to KRaft Migration"
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ApacheBroker } from './broker.ts';
import type { ClusterParts, Config } from './cluster.ts';
import { referenceBroker, referenceController } from './reference-member.ts';
import { type Surroundings, ZkBroker, ZkCluster, type ZkMember } from './zk-cluster.ts';
import type { ZooKeeperServer } from './zookeeper.ts';

const host = '127.0.0.1';
const migrates = (config: Config): boolean => config['zookeeper.metadata.migration.enable'] === 'true';

/** Returns the entries of `controller.quorum.voters`, once the controllers have their ports. */
type Voters = () => readonly string[];

const quorum = (voters: Voters): Record<string, string> => ({
  'controller.quorum.voters': voters().join(),
  'controller.listener.names': 'CONTROLLER',
  'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,BROKERS:PLAINTEXT,CONTROLLER:PLAINTEXT',
});

class MigratingBroker extends ZkBroker {
  readonly #voters: Voters;
  #config: Config = {};

  constructor(id: number, around: Surroundings, parts: ClusterParts, voters: Voters) {
    super(id, around, parts);
    this.#voters = voters;
  }

  override async start(config: Config): Promise<void> {
    this.#config = config;
    await super.start(config);
  }

  protected override role(): Record<string, string> {
    const inZooKeeperMode = super.role();
    const roles = this.#config['process.roles'];
    if (roles === undefined)
      return migrates(this.#config) ? { ...inZooKeeperMode, ...quorum(this.#voters) } : inZooKeeperMode;
    const { 'broker.id': id, 'zookeeper.connect': _, ...common } = inZooKeeperMode;
    return { ...common, ...quorum(this.#voters), 'process.roles': roles, 'node.id': id! };
  }
}

interface Surrounded {
  readonly zookeeper: ZooKeeperServer;
  readonly isAlone: boolean;
  readonly voters: Voters;
}

class MigratingController extends ApacheBroker {
  override readonly id: number;
  readonly #around: Surrounded;
  #config: Config = {};

  constructor(id: number, around: Surrounded, { home, release, toolchain, jvms }: ClusterParts) {
    super(join(home, `node-${id}`), release, toolchain, [], jvms);
    this.id = id;
    this.#around = around;
  }

  override async start(config: Config): Promise<void> {
    this.#config = config;
    await super.start(config);
  }

  protected override role(): Record<string, string> {
    const { zookeeper, isAlone, voters } = this.#around;
    const listener = `CONTROLLER://${host}:${this.address.port}`;
    return {
      ...quorum(voters),
      ...(migrates(this.#config) ? { 'zookeeper.connect': `${host}:${zookeeper.address.port}` } : {}),
      'process.roles': 'controller',
      'node.id': String(this.id),
      'inter.broker.listener.name': isAlone ? 'PLAINTEXT' : 'BROKERS',
      listeners: listener,
      'advertised.listeners': listener,
    };
  }
}

/** A controller of either product. */
interface AnyController extends ZkMember {
  format(config: Config, clusterId?: string): Promise<void>;
}

export class MigratingCluster extends ZkCluster {
  override readonly controllers: readonly number[];
  readonly #controllers: readonly AnyController[];

  constructor(brokers: number, controllers: number, isMixed: boolean, parts: ClusterParts) {
    const made: AnyController[] = [];
    const voters = (): string[] => made.map(({ id, address }) => `${id}@${host}:${address.port}`);
    const isReference = (id: number): boolean => isMixed && id % 2 === 0;
    const homeOf = (id: number): string => join(parts.home, `node-${id}`);
    super(brokers, parts, (id, around, own) =>
      isReference(id)
        ? referenceBroker(id, around, homeOf(id), { voters })
        : new MigratingBroker(id, around, own, voters),
    );
    const zookeeper = super.node(brokers + 1) as ZooKeeperServer;
    const around = { zookeeper, isAlone: brokers === 1, voters };
    for (let id = zookeeper.id + 1; id <= zookeeper.id + controllers; id++)
      made.push(
        isReference(id)
          ? referenceController(id, around, homeOf(id))
          : new MigratingController(id, around, parts),
      );
    this.#controllers = made;
    this.controllers = made.map(({ id }) => id);
  }

  override node(id: number): ZkMember | ZooKeeperServer {
    return this.#controllers.find((controller) => controller.id === id) ?? super.node(id);
  }

  /**
   * Starts ZooKeeper and the brokers, and formats the controllers with the cluster id that the first broker
   * has chosen.
   */
  override async start(config: Config): Promise<void> {
    await super.start(config);
    const properties = readFileSync(join(this.directory(1, 0), 'meta.properties'), 'utf8');
    const clusterId = /^cluster\.id=(.*)$/m.exec(properties)![1];
    for (const controller of this.#controllers) await controller.format({}, clusterId);
  }

  override diagnostics(): string {
    return [...this.#controllers.map((controller) => controller.diagnostics()), super.diagnostics()].join('');
  }

  override async discard(): Promise<void> {
    await Promise.all(this.#controllers.map(async (controller) => await controller.stop('kill')));
    await Promise.all(this.#controllers.map(async (controller) => await controller.discard()));
    await super.discard();
  }
}
