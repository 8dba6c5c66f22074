/**
 * The simulator: nodes on virtual time, disks in memory, a network whose order and cuts are drawn from a
 * seed. The same code that runs on real sockets runs here, and one seed gives one story.
 *
 *     const cluster = new SimCluster({ seed, make, ports });
 *     cluster.startNode(1, {});
 *     const line = cluster.open(1);
 *     cluster.send(line, bytes);
 *     cluster.receive(line, 30_000);
 *     cluster.advance(500);
 *     cluster.stopNode(1, 'kill');
 *
 * Shape   at each step one of the things that can happen is drawn; when nothing can, the clock jumps to the
 *         next deadline. Nothing runs between two calls.
 * Units   milliseconds of the virtual clock.
 * Errors  a core that throws has ended (`alive` says why); the simulator itself throws only for its own
 *         broken invariants.
 */
import type { Now } from '../../core/base/actor.ts';
import { assert } from '../../core/base/assert.ts';
import { monotonicMs, wallMs } from '../../core/base/ids.ts';
import type { Compression, Digest } from '../../core/ports/codecs.ts';
import { nodeExpressions } from '../node/ports/expressions.ts';
import { type Fault, type Order, ordersOf } from './faults.ts';
import { SimDisk } from './sim-disk.ts';
import type { SimLine } from './sim-line.ts';
import { type LinkState, SimLinks } from './sim-links.ts';
import { type AnyNodeMaker, SimNode } from './sim-node.ts';
import { ownedBy, SimRandom } from './sim-random.ts';
import { type RemoteAnswer, SimRemoteStore } from './sim-remote-store.ts';
import { type SentBytes, SimWires } from './sim-wires.ts';
import { Trace } from './trace.ts';

export interface SimClusterOptions {
  readonly seed: number;
  readonly make: AnyNodeMaker;
  readonly compression: Compression;
  readonly digest: Digest;
  readonly faults?: readonly Fault[];
  /** Called after each thing that has happened. */
  readonly watch?: () => void;
  /** Called for all bytes that a node sends to another. */
  readonly sent?: (sent: SentBytes) => void;
}

export type Received =
  { readonly frame: Uint8Array } | { readonly closed: true } | { readonly timedOut: true };

/** 2025-01-01T00:00:00Z: the simulated clock starts in a fixed year. */
const WALL_START_MS = 1_735_689_600_000;
/** One delivery in so many is cut somewhere. */
const CUT_ONE_IN = 8;
/** A broker that finds no controller tries for ever. */
const START_LIMIT_MS = 900_000;

export class SimCluster {
  readonly trace = new Trace();
  /** The remote tier of all nodes. */
  readonly remote: SimRemoteStore;
  readonly #options: SimClusterOptions;
  readonly #random: SimRandom;
  readonly #nodes = new Map<number, SimNode>();
  /** The values of `#nodes`. Each step iterates over them twice, which is faster with an array. */
  #allNodes: readonly SimNode[] = [];
  readonly #links: SimLinks;
  /** What the faults still do to nodes, the earliest first. */
  readonly #orders: Order[];
  readonly #wires: SimWires;
  /** The connections of which a node can hear something now. */
  #due: SimLine[] = [];
  /** The same for results of the remote tier. */
  #dueAnswers: RemoteAnswer[] = [];
  #nowMs = 0;
  #events = 0;
  /** True while a fault begins or ends: what follows from it happens in the steps after it. */
  #obeying = false;

  constructor(options: SimClusterOptions) {
    this.#options = options;
    this.#random = new SimRandom(options.seed);
    this.remote = new SimRemoteStore(ownedBy(this.#random, 'remote'), () => this.#nowMs);
    this.#links = new SimLinks(this.#random, options.faults ?? []);
    this.#orders = ordersOf(options.faults ?? []);
    this.#wires = new SimWires({
      links: this.#links,
      trace: this.trace,
      sent: options.sent,
      nowMs: () => this.#nowMs,
      hasNode: (id) => this.#nodes.has(id),
    });
  }

  now(): Now {
    const wall = WALL_START_MS + this.#nowMs;
    return { monotonicMs: monotonicMs(this.#nowMs), wallMs: wallMs(wall) };
  }

  /** How much has happened: turns of actors, and news of connections. */
  get events(): number {
    return this.#events;
  }

  /** A node that will start on a disk from elsewhere. */
  addNode(id: number, disk: SimDisk): void {
    this.#register(new SimNode(id, disk));
  }

  /** Starts a node, on the disk it had when it ran before. Answers why it refused to start. */
  startNode(id: number, config: Readonly<Record<string, string>>): string | undefined {
    const node = this.#nodes.get(id) ?? new SimNode(id, this.#newDisk(id));
    assert(!node.alive, 'a node that runs is not started');
    this.#register(node);
    node.config = config;
    const { compression, digest } = this.#options;
    const random = ownedBy(this.#random, `node ${id}`);
    const network = this.#wires.networkOf(id);
    this.remote.hangUp(id); // A start that was refused may have left calls.
    const ports = {
      disk: node.disk,
      network,
      random,
      compression,
      digest,
      expressions: nodeExpressions,
      remoteStore: this.remote.portOf(id),
    };
    const refused = node.start(() => this.#options.make(id, ports, config, this.now()));
    if (this.#obeying) return refused;
    this.#settle();
    return refused ?? node.refusal;
  }

  /**
   * `kill` ends the process and keeps every byte it wrote; `crash` cuts the power, which loses what was not
   * synced.
   */
  stopNode(id: number, how: 'clean' | 'kill' | 'crash'): void {
    const node = this.node(id);
    if (how === 'clean') while (!node.stops(this.now())) this.#stepOrJump();
    node.end(how === 'clean' ? this.now() : undefined);
    if (how === 'crash') node.disk.crash();
    this.#hangUp(id);
  }

  /**
   * Sets one direction between two nodes from now on. What a cut held back arrives when the link is open
   * again.
   */
  setLink(from: number, to: number, state: LinkState): void {
    this.#links.set(from, to, state);
    if (!state.isCut) this.#wires.release(from, to);
  }

  /**
   * Delivers the requests of one node to another, and closes the connection in place of the response to those
   * that `isLost` chooses. It gets each request without its length. `undefined` ends that.
   */
  loseResponses(from: number, to: number, isLost: ((request: Uint8Array) => boolean) | undefined): void {
    if (isLost === undefined) this.#wires.lostResponses.delete(`${from}→${to}`);
    else this.#wires.lostResponses.set(`${from}→${to}`, isLost);
  }

  alive(id: number): { readonly alive: boolean; readonly exit?: string } {
    const { alive, exit } = this.node(id);
    return exit === undefined ? { alive } : { alive, exit };
  }

  disk(id: number): SimDisk {
    return this.node(id).disk;
  }

  node(id: number): SimNode {
    const node = this.#nodes.get(id);
    if (node === undefined) assert(false, `node ${id} was started`);
    return node;
  }

  /** Connects to a node that runs; by default to its listener between brokers. */
  open(id: number, listenerName?: string): number {
    assert(this.node(id).alive, 'a connection is opened to a node that runs');
    const line = this.#wires.newLine(id);
    line.listenerName = listenerName;
    return line.id;
  }

  send(connection: number, bytes: Uint8Array): void {
    const line = this.#wires.line(connection);
    if (line === undefined || line.state === 'half' || line.state === 'closed' || bytes.length === 0) return;
    line.send(new Uint8Array(bytes), this.#nowMs);
  }

  /**
   * Lets the cluster work until a whole frame has come, the connection has closed, or `timeoutMs` of virtual
   * time are over.
   */
  receive(connection: number, timeoutMs: number): Received {
    const line = this.#wires.line(connection);
    assert(line !== undefined, 'a frame is received from a connection that was opened');
    this.#lookAgain();
    const until = this.#nowMs + timeoutMs;
    for (;;) {
      const frame = line.takeFrame();
      if (frame !== undefined) return { frame };
      if (line.state === 'closed') return { closed: true };
      if (!this.#step() && !this.#jump(until)) return { timedOut: true };
    }
  }

  /** Opens a port of the client, to which nodes can connect, and returns its number. */
  listen(): number {
    return this.#wires.listen();
  }

  /**
   * Lets the cluster work until a node has connected to the port; `undefined` if none does within `timeoutMs`
   * of virtual time.
   */
  accept(port: number, timeoutMs: number): number | undefined {
    const waiting = this.#wires.waitingAt(port);
    this.#lookAgain();
    const until = this.#nowMs + timeoutMs;
    while (waiting.length === 0) if (!this.#step() && !this.#jump(until)) return undefined;
    return waiting.shift();
  }

  /** The client closes its side. What it sent before still arrives. */
  close(connection: number): void {
    this.#wires.line(connection)?.end(this.#nowMs);
  }

  /** Lets virtual time pass, with everything that falls due in it. */
  advance(ms: number): void {
    const until = this.#nowMs + ms;
    this.#lookAgain();
    do this.#settle();
    while (this.#jump(until));
  }

  /**
   * Lets the cluster work until the node serves or has ended. False if it has done neither within
   * `START_LIMIT_MS`.
   */
  awaitRunning(id: number): boolean {
    const node = this.node(id);
    const until = this.#nowMs + START_LIMIT_MS;
    this.#lookAgain();
    while (node.alive && !node.accepts) if (!this.#step() && !this.#jump(until)) return false;
    return true;
  }

  #register(node: SimNode): void {
    this.#nodes.set(node.id, node);
    this.#allNodes = [...this.#nodes.values()];
  }

  /** The caller may have spoken to cores since the last call. */
  #lookAgain(): void {
    for (const node of this.#allNodes) node.lookAgain();
  }

  #hangUp(id: number): void {
    this.#wires.hangUp(id);
    this.remote.hangUp(id);
  }

  #stepOrJump(): void {
    assert(
      this.#step() || this.#jump(Number.MAX_SAFE_INTEGER),
      'a node that starts or stops has something to do',
    );
  }

  /** Works until nothing can happen at this moment. */
  #settle(): void {
    while (this.#step());
  }

  /** One thing that can happen now, drawn among all of them. False when there is none. */
  #step(): boolean {
    while (this.#orders[0] !== undefined && this.#orders[0].atMs <= this.#nowMs)
      this.#obey(this.#orders.shift()!);
    const moves = this.#countMoves();
    if (moves === 0) return false;
    const drawn = this.#random.draw('scheduler', moves);
    this.#events += 1;
    this.trace.number(drawn);
    this.trace.number(this.#nowMs);
    const node = this.#move(drawn);
    if (!node.alive) this.#hangUp(node.id);
    this.#options.watch?.();
    return true;
  }

  /** A fault begins or ends. One that meets a node in another state than planned changes nothing. */
  #obey({ node: id, what }: Order): void {
    const node = this.#nodes.get(id);
    if (node === undefined) return;
    this.#obeying = true;
    if (what === 'pause') node.paused = true;
    else if (what === 'resume') node.paused = false;
    else if (what === 'start') {
      if (!node.alive) this.startNode(id, node.config);
    } else if (node.alive) this.stopNode(id, what);
    this.#obeying = false;
  }

  /** How many actors have something to do; the connections with news for a node are in `#due` afterwards. */
  #countMoves(): number {
    let actors = 0;
    for (const node of this.#allNodes) if (!node.paused) actors += node.ready(this.#nowMs).length;
    this.#due = [];
    for (const line of this.#wires.awaited)
      if (line.dueMs <= this.#nowMs && !this.node(line.node).paused) this.#due.push(line);
    this.#dueAnswers = [];
    for (const answer of this.remote.answers)
      if (answer.dueMs <= this.#nowMs && !this.node(answer.node).paused) this.#dueAnswers.push(answer);
    return actors + this.#due.length + this.#dueAnswers.length;
  }

  /** Carries out one of those that were counted, and returns its node. */
  #move(drawn: number): SimNode {
    let rest = drawn;
    for (const node of this.#allNodes) {
      const ready = node.paused ? [] : node.ready(this.#nowMs);
      if (rest < ready.length) {
        node.turn(ready[rest]!, this.now());
        return node;
      }
      rest -= ready.length;
    }
    if (rest >= this.#due.length) {
      const answer = this.#dueAnswers[rest - this.#due.length]!;
      const asking = this.node(answer.node);
      asking.hear(answer);
      return asking;
    }
    const line = this.#due[rest]!;
    const node = this.node(line.node);
    this.#deliver(node, line);
    return node;
  }

  /**
   * Moves the clock to the next deadline, but not past `until`. False when `until` has been reached and
   * nothing is due.
   */
  #jump(until: number): boolean {
    let next = this.#orders[0]?.atMs ?? Number.POSITIVE_INFINITY;
    for (const node of this.#allNodes) {
      if (node.paused) continue;
      next = Math.min(next, node.nextMs(this.#nowMs));
    }
    for (const line of this.#wires.awaited)
      if (line.dueMs < next && !this.node(line.node).paused) next = line.dueMs;
    for (const answer of this.remote.answers)
      if (answer.dueMs < next && !this.node(answer.node).paused) next = answer.dueMs;
    const reached = next <= until;
    this.#nowMs = Math.max(this.#nowMs, Math.min(next, until));
    return reached;
  }

  /** Tells the node the next thing about a connection. */
  #deliver(node: SimNode, line: SimLine): void {
    if (line.state === 'opening') this.#open(node, line);
    else if (line.sentDue) {
      line.sentDue = false;
      node.sent(line);
    } else if (line.nextBytes !== undefined) this.#deliverBytes(node, line);
    else {
      line.state = 'closed';
      node.closed(line);
    }
  }

  /** A connection arrives at its node, and the node that asked for it hears the outcome. */
  #open(node: SimNode, line: SimLine): void {
    const { peer } = line;
    const asked = peer !== undefined && line.listener === undefined;
    const heardMs = asked ? this.#links.arrival(line.node, peer.node, this.#nowMs) : 0;
    if (!node.acceptsLine(line) && line.listener === undefined) {
      line.state = 'closed';
      peer?.end(heardMs);
      return;
    }
    line.state = 'open';
    if (asked) peer.nextStateMs = heardMs;
    node.opened(line);
  }

  #deliverBytes(node: SimNode, line: SimLine): void {
    const whole = Math.min(node.roomFor(line), line.nextBytes!);
    const { owner } = line;
    const cut = this.#random.draw(owner, CUT_ONE_IN) === 0;
    const bytes = line.takeToNode(cut ? 1 + this.#random.draw(owner, whole) : whole);
    this.trace.bytes(bytes);
    const busy = this.#random.draw(owner, 2) === 0;
    node.receive(line, bytes, () => {
      // The request is handled while its bytes are in place, as on a real host; or else it is copied.
      if (busy) this.#work(node);
    });
  }

  /** Gives turns to one node until none of its actors is ready. */
  #work(node: SimNode): void {
    for (;;) {
      const ready = node.ready(this.#nowMs);
      if (ready.length === 0) return;
      const drawn = this.#random.draw('scheduler', ready.length);
      this.#events += 1;
      this.trace.number(drawn);
      node.turn(ready[drawn]!, this.now());
    }
  }

  #newDisk(id: number): SimDisk {
    return new SimDisk({
      random: ownedBy(this.#random, `disk ${id}`),
      clock: () => this.now().wallMs,
    });
  }
}
