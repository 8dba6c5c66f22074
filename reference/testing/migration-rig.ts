/**
 * An operator who takes a simulated cluster from ZooKeeper to KRaft, step by step, and back.
 *
 *     const rig = new MigrationRig({ seed: 1 });      // three brokers in ZooKeeper mode
 *     rig.startControllers(); rig.restart(MIGRATES); rig.await('DUAL_WRITE');
 *     rig.restart(IN_KRAFT_MODE); rig.finish();
 *
 * Shape   each step returns when it is done.
 * Units   virtual milliseconds.
 * Errors  a step that does not come to its end within `LONGEST_MS` is a broken invariant.
 */
import { assert } from '../core/base/assert.ts';
import { nodeCompression } from '../hosts/node/ports/compression.ts';
import { nodeDigest } from '../hosts/node/ports/digest.ts';
import { SimCluster } from '../hosts/sim/sim-cluster.ts';
import { MIGRATES, nodeMaker } from '../hosts/sim/start-simulated.ts';
import { ControllerServer } from '../node/kraft/controller-server.ts';
import { ANY_VERSION } from '../zookeeper/api/zookeeper.ts';
import { ZooKeeperServer } from '../zookeeper/server/zookeeper-server.ts';

type Settings = Readonly<Record<string, string>>;
type MigrationState = NonNullable<ControllerServer['migration']>['state'];

export const BROKERS = [1, 2, 3] as const;
const ZOOKEEPER = 4;
export const CONTROLLERS = [5, 6, 7] as const;

const LONGEST_MS = 120_000;
const STEP_MS = 100;

export class MigrationRig {
  readonly cluster: SimCluster;
  readonly #controllers = new Map<number, ControllerServer>();
  #zookeeper: ZooKeeperServer | undefined;

  constructor({ seed }: { readonly seed: number }) {
    const make = nodeMaker(
      { brokers: BROKERS.length, controllers: CONTROLLERS.length, hasZooKeeper: true },
      { tickMs: 500 },
    );
    this.cluster = new SimCluster({
      seed,
      make: (node, ...rest) => {
        const core = make(node, ...rest);
        if (core instanceof ControllerServer) this.#controllers.set(node, core);
        else if ('listener' in core && core.listener instanceof ZooKeeperServer)
          this.#zookeeper = core.listener;
        return core;
      },
      compression: nodeCompression(),
      digest: nodeDigest(),
    });
    this.#start(ZOOKEEPER, {});
    for (const id of BROKERS) this.#start(id, {});
    for (const id of BROKERS) this.cluster.awaitRunning(id);
    this.cluster.advance(1_000);
  }

  /** The controller that is active, if there is one. */
  get active(): { readonly id: number; readonly server: ControllerServer } | undefined {
    for (const [id, server] of this.#controllers)
      if (this.cluster.alive(id).alive && server.isActive) return { id, server };
    return undefined;
  }

  get state(): MigrationState | undefined {
    return this.active?.server.migration?.state;
  }

  /** A znode as text. */
  znode(path: string): string | undefined {
    const data = this.#zookeeper!.database.znodes.get(path)?.data;
    return data ? new TextDecoder().decode(data) : undefined;
  }

  get znodes(): ZooKeeperServer['database'] {
    return this.#zookeeper!.database;
  }

  /** Deletes a znode, as an operator does with a tool. */
  remove(path: string): void {
    const { wallMs } = this.cluster.now();
    const session = this.znodes.openSession(10_000, new Uint8Array(16), wallMs);
    this.znodes.write({ op: 'delete', path, version: ANY_VERSION }, session.id, wallMs);
    this.znodes.closeSession(session.id, wallMs);
  }

  startControllers(settings: Settings = MIGRATES): void {
    for (const id of CONTROLLERS) this.#start(id, settings);
  }

  /** Stops each broker in good order and starts it with other settings. */
  restart(settings: Settings, ids: readonly number[] = BROKERS): void {
    for (const id of ids) {
      this.cluster.stopNode(id, 'clean');
      this.#start(id, settings);
      this.until(() => this.keepAlive(id), `broker ${id} runs`);
      this.pass(2_000);
    }
  }

  /** Starts the node again if it has ended: a broker is refused while its last session lasts. */
  keepAlive(id: number): boolean {
    const { cluster } = this;
    if (!cluster.alive(id).alive) this.#start(id, cluster.node(id).config);
    cluster.awaitRunning(id);
    return cluster.alive(id).alive;
  }

  /** The controllers go on without ZooKeeper. */
  finish(): void {
    for (const id of CONTROLLERS) {
      this.cluster.stopNode(id, 'clean');
      this.#start(id, {});
      this.until(() => this.active !== undefined, 'a controller is active');
    }
  }

  await(state: MigrationState): void {
    this.until(() => this.state === state, `the driver reaches ${state}`);
  }

  until(isTrue: () => boolean, what: string): void {
    const latest = this.cluster.now().monotonicMs + LONGEST_MS;
    while (!isTrue()) {
      const isLate = this.cluster.now().monotonicMs > latest;
      assert(!isLate, `${what} (the driver is in ${this.state}; ${this.#ends()})`);
      this.pass(STEP_MS);
    }
  }

  pass(ms: number): void {
    this.cluster.advance(ms);
  }

  #start(id: number, settings: Settings): void {
    const refused = this.cluster.startNode(id, settings);
    assert(refused === undefined, `node ${id} starts: ${refused}`);
  }

  #ends(): string {
    const nodes = [...BROKERS, ...CONTROLLERS, ZOOKEEPER].filter((id) => !this.#isUnused(id));
    return nodes.map((id) => `${id}: ${this.cluster.alive(id).exit ?? 'runs'}`).join(', ');
  }

  #isUnused(id: number): boolean {
    return id > ZOOKEEPER && !this.#controllers.has(id);
  }
}
