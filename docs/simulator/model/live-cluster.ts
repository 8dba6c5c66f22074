/**
 * A cluster of the reference in the simulator, which the reader disturbs and watches.
 *
 * Shape   time passes in ticks, and actions happen between two ticks. The same actions at the same times
 *         therefore give the same run, however the reader has played it.
 * Units   virtual milliseconds; those in a view count from the moment at which the cluster was ready.
 * Errors  an action that does not fit the state of its node does nothing.
 */

import { assert } from '../../../reference/core/base/assert.ts';
import { SimCluster } from '../../../reference/hosts/sim/sim-cluster.ts';
import { SIM_LOG_DIRECTORY } from '../../../reference/hosts/sim/start-simulated.ts';
import { apiKeys } from '../../../spec/protocol/api-keys.ts';
import type { Action } from './actions.ts';
import { changesOf } from './changes.ts';
import { Client } from './client.ts';
import { Group } from './group.ts';
import { Messages } from './messages.ts';
import { Nodes } from './nodes.ts';
import { type Keep, observed } from './probes.ts';
import { codecs } from './records.ts';
import { Requests } from './requests.ts';
import { LATENCY_MS, type Setup, settingsOf, TOPIC } from './setup.ts';
import type { ClusterView, EventView, Findings, NodeView } from './view.ts';

export const TICK_MS = 10;
const SEED = 1;
const SETUP_LIMIT_MS = 60_000;
const MOST_EVENTS = 300;

export class LiveCluster {
  readonly #setup: Setup;
  readonly #nodes: Nodes;
  readonly #messages: Messages;
  readonly #cluster: SimCluster;
  readonly #client: Client;
  readonly #group: Group;
  readonly #started = new Set<number>();
  readonly #stopping = new Set<number>();
  readonly #isolated = new Set<number>();
  /** As `from→to`. */
  readonly #cutLinks = new Set<string>();
  #events: readonly EventView[] = [];
  #findings: Findings = {};
  #look: Pick<ClusterView, 'nodes' | 'metadata'>;
  #readyMs = 0;

  constructor(setup: Setup) {
    this.#setup = setup;
    this.#nodes = new Nodes(setup);
    this.#messages = new Messages(setup.mode === 'zk' ? setup.brokers + 1 : undefined);
    const sent = this.#messages.add.bind(this.#messages);
    this.#cluster = new SimCluster({ seed: SEED, make: this.#nodes.make, ...codecs, sent });
    const requests = new Requests(this.#cluster, this.#messages);
    this.#client = new Client(requests, this.#note);
    this.#group = new Group(requests, setup.partitions ?? 1, this.#note);
    this.#look = this.#lookAt([]);
    this.#begin();
  }

  get nowMs(): number {
    return this.#cluster.now().monotonicMs - this.#readyMs;
  }

  /** A digest of everything that has happened. It is the same in every JavaScript engine. */
  get traceHash(): string {
    return this.#cluster.trace.hash;
  }

  get view(): ClusterView {
    const messages = this.#messages.views.map(({ sentMs, arrivesMs, ...message }) => ({
      ...message,
      sentMs: sentMs - this.#readyMs,
      arrivesMs: arrivesMs === undefined ? undefined : arrivesMs - this.#readyMs,
    }));
    return {
      ...this.#look,
      nowMs: this.nowMs,
      client: this.#client.view,
      members: this.#group.view,
      findings: this.#findings,
      messages,
      events: this.#events,
    };
  }

  fieldsOf(message: number): string | undefined {
    return this.#messages.fieldsOf(message);
  }

  tick(): void {
    observed(this.#setup, this.#note, this.#keep, () => {
      this.#client.poll();
      this.#group.poll();
      this.#cluster.advance(TICK_MS);
    });
    for (const id of this.#stopping) {
      if (this.#cluster.node(id).stops(this.#cluster.now())) this.#end(id, 'clean');
    }
    this.#lookAgain();
  }

  perform([verb, id = 0, number = 0]: Action): void {
    if (!this.#nodes.ids.includes(id)) return;
    const isAlive = this.#isAlive(id);
    if (verb === 'start' && !isAlive) this.#start(id);
    else if (verb === 'kill' && isAlive) this.#end(id, 'kill');
    else if (verb === 'unplug' && isAlive) this.#unplug(id);
    else if (verb === 'wipe' && !isAlive && this.#started.has(id)) this.#wipe(id);
    else if (verb === 'stop' && isAlive) this.#stopping.add(id);
    else if ((verb === 'pause' || verb === 'resume') && isAlive)
      this.#cluster.node(id).paused = verb === 'pause';
    else if (verb === 'isolate' || verb === 'rejoin') this.#isolate(id, verb === 'isolate');
    else if (verb === 'cut' || verb === 'mend') this.#setLink(id, number, verb === 'cut');
    else if (verb === 'hold') this.#holdFetches(id, number);
    else if (this.#nodes.kindOf(id) === 'broker' && this.#started.has(id)) this.#ask([verb, id, number]);
    this.#lookAgain();
  }

  #ask([verb, broker = 0, number = 0]: Action): void {
    const client = this.#client;
    if (verb === 'write') client.run(client.write(broker));
    else if (verb === 'minimum') client.run(client.setMinimum(broker, number));
    else if (verb === 'put') client.run(client.write(broker, `k${number}`));
    else if (verb === 'read') client.run(client.read(broker, number, 'read_committed'));
    else if (verb === 'consume') client.run(client.read(broker, 0, 'read_uncommitted'));
    else if (verb === 'metadata') client.run(client.askMetadata(broker));
    else if (verb === 'begin') client.run(client.begin(broker, number));
    else if (verb === 'abort') client.run(client.abort());
    else if (verb === 'join') this.#group.start(broker, number);
    else if (verb === 'crash') this.#group.crash(number);
  }

  /**
   * Starts the nodes and creates the topic. Broker 1 starts before the others, so that it is the controller
   * in ZooKeeper mode.
   */
  #begin(): void {
    const { brokers, absent = [], replicas } = this.#setup;
    const { ids } = this.#nodes;
    for (const id of ids.filter((each) => each > brokers)) this.#start(id);
    for (const id of ids.filter((each) => each <= brokers && !absent.includes(each))) {
      this.#start(id);
      this.#cluster.awaitRunning(id);
      this.#tickUntil(({ metadata }) => metadata.controller !== undefined);
    }
    this.#tickUntil(
      ({ metadata }) =>
        metadata.brokers.filter(({ isFenced }) => !isFenced).length === brokers - absent.length,
    );
    this.#cluster.advance(500);
    this.#client.run(this.#client.createTopic(1, this.#setup));
    this.#tickUntil(
      ({ nodes, client }) => !client.isWaiting && replicas.every((id) => nodes[id - 1]!.replica),
    );
    for (const from of ids) for (const to of ids) this.#setLink(from, to, false);
    this.#cluster.advance(1_000);
    this.#lookAgain();
    this.#readyMs = this.#cluster.now().monotonicMs;
    this.#messages.clear();
    this.#events = [];
  }

  #tickUntil(isReady: (view: ClusterView) => boolean): void {
    do {
      this.tick();
      assert(this.nowMs < SETUP_LIMIT_MS, 'the cluster of the page becomes ready');
    } while (!isReady(this.view));
  }

  #isAlive(id: number): boolean {
    return this.#started.has(id) && this.#cluster.node(id).alive;
  }

  #start(id: number): void {
    this.#started.add(id);
    const refused = this.#cluster.startNode(id, settingsOf(this.#setup));
    if (refused !== undefined) this.#note(`Node ${id} does not start: ${refused}`);
  }

  #end(id: number, how: 'clean' | 'kill'): void {
    this.#cluster.node(id).paused = false;
    this.#stopping.delete(id);
    this.#cluster.stopNode(id, how);
  }

  #unplug(id: number): void {
    this.#end(id, 'kill');
    this.#cluster.disk(id).loseUnsynced(false);
  }

  #wipe(id: number): void {
    const disk = this.#cluster.disk(id);
    const directory = `${SIM_LOG_DIRECTORY}/${TOPIC}-0`;
    if (disk.exists(directory)) disk.removeTree(directory);
  }

  #isolate(id: number, isCutOff: boolean): void {
    if (isCutOff) this.#isolated.add(id);
    else this.#isolated.delete(id);
    for (const other of this.#nodes.ids.filter((each) => each !== id && !this.#isolated.has(each))) {
      this.#setLink(id, other, isCutOff);
      this.#setLink(other, id, isCutOff);
    }
  }

  #holdFetches(from: number, to: number): void {
    const holds = [{ api: apiKeys.Fetch, isSingle: false, connections: new Set<number>() }];
    this.#cluster.setLink(from, to, {
      isCut: this.#cutLinks.has(`${from}→${to}`),
      delayMs: LATENCY_MS,
      holds,
    });
  }

  #setLink(from: number, to: number, isCut: boolean): void {
    this.#cluster.setLink(from, to, { isCut, delayMs: from === to ? 0 : LATENCY_MS });
    if (isCut) this.#cutLinks.add(`${from}→${to}`);
    else this.#cutLinks.delete(`${from}→${to}`);
    if (!isCut) this.#messages.release(from, to, this.#cluster.now().monotonicMs);
  }

  readonly #note = (text: string, requirement?: string): void => {
    this.#events = [...this.#events.slice(1 - MOST_EVENTS), { atMs: this.nowMs, text, requirement }];
  };

  readonly #keep: Keep = (change) => {
    this.#findings = change(this.#findings);
  };

  #lookAgain(): void {
    const before = this.#look;
    this.#look = this.#lookAt(before.nodes);
    for (const [text, requirement] of changesOf(before, this.#look, this.#setup.mode === 'zk'))
      this.#note(text, requirement);
  }

  #lookAt(before: readonly NodeView[]): Pick<ClusterView, 'nodes' | 'metadata'> {
    const metadata = this.#nodes.metadata();
    const nodes = this.#nodes.ids.map((id): NodeView => {
      const isAlive = this.#isAlive(id);
      const { replica, voter, controllerEpoch } = before[id - 1] ?? {};
      const brokerEpoch = metadata.brokers.find((broker) => broker.id === id)?.epoch ?? -1;
      const state = isAlive && this.#cluster.node(id).paused ? 'paused' : this.#nodes.lifecycleOf(id);
      return {
        id,
        kind: this.#nodes.kindOf(id),
        state: isAlive ? state : 'down',
        isCutOff: this.#isolated.has(id),
        cutLinks: this.#nodes.ids.filter((to) => this.#cutLinks.has(`${id}→${to}`)),
        isActiveController: isAlive && this.#nodes.isActiveController(id),
        controllerEpoch: isAlive
          ? (this.#findings.epochChecks?.[brokerEpoch]?.knownEpoch ?? controllerEpoch)
          : undefined,
        replica: isAlive
          ? this.#nodes.replicaOf(id, replica)
          : replica && { ...replica, isLeader: false, waitingProduces: 0 },
        voter: isAlive ? this.#nodes.voterOf(id) : voter,
      };
    });
    return { nodes, metadata };
  }
}
