/**
 * The brokers of a cluster inside this process. A test can stop, kill and start each of them.
 *
 * Shape   the calls for one broker are carried out one after another. A broker keeps its port and its
 *         directory.
 * Errors  `RangeError` for an id that is no broker; `StartRefused` if a broker does not start again.
 */
import { ClusterFaults } from '../../embedded/cluster-faults.ts';
import { HostClock } from '../ports/host-clock.ts';
import { awaitReady } from './await-ready.ts';
import { moveLeader, type RunningBroker } from './move-leader.ts';
import type { HostedNode } from './start-node.ts';
import type { BrokerControls } from './started-cluster.ts';

/** Starts a broker again. */
type Start = (signal: AbortSignal) => Promise<HostedNode>;

interface Place {
  readonly start: Start;
  broker: HostedNode | undefined;
  /** Ends when all calls so far have ended. */
  idle: Promise<unknown>;
}

export class EmbeddedBrokers {
  /**
   * Controllers of their own have another clock: they would end the sessions of all brokers when the time
   * advances.
   */
  readonly clock = new HostClock();
  readonly faults = new ClusterFaults({
    advance: (ms) => this.#advance(ms),
    rebalance: (groupId) => this.#rebalance(groupId),
  });
  readonly failed: Promise<Error>;
  readonly #places = new Map<number, Place>();
  readonly #ending = new AbortController();
  #fail: (error: Error) => void = () => undefined;

  constructor() {
    this.failed = new Promise((fail) => {
      this.#fail = fail;
    });
  }

  readonly controls: BrokerControls = {
    stopBroker: (id) => this.#inTurn(id, (place) => this.#end(place, 'stop')),
    killBroker: (id) => this.#inTurn(id, (place) => this.#end(place, 'kill')),
    startBroker: (id) => this.#inTurn(id, (place) => this.#start(place)),
    restartBroker: (id) =>
      this.#inTurn(id, async (place) => {
        await this.#end(place, 'stop');
        await this.#start(place);
      }),
    moveLeader: (topic, partition, to) => moveLeader(this.#addresses(), { topic, partition }, to),
  };

  add(broker: HostedNode, start: Start): void {
    this.#places.set(broker.nodeId, { broker, start, idle: Promise.resolve() });
    void broker.failed.then(this.#fail);
  }

  /** Waits until every running broker is in the Metadata of all others. */
  async ready(): Promise<void> {
    if (this.#places.size === 1) return; // A broker that serves knows itself.
    await awaitReady(this.#running(), { signal: this.#ending.signal });
  }

  async stopAll(): Promise<void> {
    this.#ending.abort(new Error('The cluster has been stopped'));
    for (const id of this.#places.keys()) await this.controls.stopBroker(id);
  }

  async #inTurn(id: number, call: (place: Place) => Promise<void>): Promise<void> {
    const place = this.#places.get(id);
    if (place === undefined)
      throw new RangeError(`There is no broker ${id}; the ids are ${[...this.#places.keys()].join(', ')}`);
    const done = place.idle.then(() => call(place));
    place.idle = done.catch(() => undefined);
    await done;
  }

  async #end(place: Place, how: 'stop' | 'kill'): Promise<void> {
    const { broker } = place;
    place.broker = undefined;
    await broker?.[how]();
  }

  async #start(place: Place): Promise<void> {
    this.#ending.signal.throwIfAborted();
    if (place.broker !== undefined) return;
    place.broker = await place.start(this.#ending.signal);
    void place.broker.failed.then(this.#fail);
    await this.ready();
  }

  #running(): HostedNode[] {
    return [...this.#places.values()].flatMap(({ broker }) => broker ?? []);
  }

  #addresses(): RunningBroker[] {
    return this.#running().map(({ nodeId, peer }) => ({ id: nodeId, ...peer.bound }));
  }

  #advance(ms: number): void {
    this.clock.advance(ms);
    for (const { loop } of this.#running()) loop.clockAdvanced();
  }

  #rebalance(groupId: string): boolean {
    const hasBegun = this.#running().some(({ groups }) => groups()?.rebalance(groupId, this.clock.now()));
    for (const { loop } of this.#running()) loop.run();
    return hasBegun;
  }
}
