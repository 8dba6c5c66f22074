/**
 * One node in the simulator: a core, a disk that outlives it, and the read buffer that the core must not
 * trust for longer than a delivery.
 *
 * Shape   `SimNode` gives the core its turns and its bytes; `SimCluster` decides whose move it is.
 * Units   milliseconds of the virtual clock.
 * Errors  whatever a turn throws ends the node, as it would end a process; `exit` says why. So does work
 *         without an end, which would stop the virtual clock.
 */
import { MetadataError } from '../../cluster/metadata/record-framing.ts';
import type { Actor, Now } from '../../core/base/actor.ts';
import { InvariantBroken } from '../../core/base/assert.ts';
import type { NodeAddress, PeerListener } from '../../core/ports/network.ts';
import type { Lifecycle, NodePorts } from '../../node/broker/node.ts';
import type { SimDisk } from './sim-disk.ts';
import type { SimLine } from './sim-line.ts';
import type { RemoteAnswer } from './sim-remote-store.ts';

export type { NodePorts } from '../../node/broker/node.ts';

/** A core that runs. One without a state serves from the beginning and stops within `close`. */
export interface RunningNode extends Partial<Lifecycle> {
  readonly actors: readonly Actor[];
  readonly listener: PeerListener & { readonly connectionCount: number };
  /** The controller's listener, in a broker that is a controller too. */
  readonly controllerListener?: PeerListener | undefined;
  /** Stops cleanly: flushes, writes checkpoints and the marker. */
  close(now: Now): void;
}

/** Makes the core of one node; a refusal to start is a sentence. */
export type NodeMaker = (
  node: number,
  ports: NodePorts,
  config: Readonly<Record<string, string>>,
  now: Now,
) => RunningNode | { readonly refused: string };

/** A node that only opens connections, as clients do. */
interface ClientNode extends Omit<RunningNode, 'listener'> {
  readonly listener?: undefined;
}

/** Makes the core of a broker, a controller or a node of clients. */
export type AnyNodeMaker = (
  ...node: Parameters<NodeMaker>
) => RunningNode | ClientNode | { readonly refused: string };

/** The address of all simulated nodes. */
export const SIM_HOST = '127.0.0.1';
const FIRST_PORT = 9092;
/** From the port of a node to that of the controller beside its broker. */
const CONTROLLER_PORTS = 1_000;

/** The port of a simulated node. */
export const simPort = (node: number): number => FIRST_PORT + node - 1;
/** The second port of a node that is broker and controller. */
export const simControllerPort = (node: number): number => simPort(node) + CONTROLLER_PORTS;
export const isControllerPort = (port: number): boolean => port >= FIRST_PORT + CONTROLLER_PORTS;
/** The node that listens at the address. */
export const nodeAt = ({ port }: NodeAddress): number =>
  port - FIRST_PORT + 1 - (isControllerPort(port) ? CONTROLLER_PORTS : 0);

const READ_BUFFER_BYTES = 256 * 1024;
/** This byte overwrites the read buffer after a delivery, so that a late read is noticed. */
const SCRIBBLE = 0xee;
/** So many turns in a row, at one time and without news of any connection, are work without an end. */
const MOST_TURNS = 20_000;

export class SimNode {
  readonly id: number;
  readonly disk: SimDisk;
  #core: RunningNode | ClientNode | undefined;
  /** Why the node is not running, when it ended by itself. */
  exit: string | undefined;
  /** The same if it ended while it started, because of what it found. */
  refusal: string | undefined;
  /** The settings of its last start. */
  config: Readonly<Record<string, string>> = {};
  /** The process is paused: it takes no turns and hears nothing. */
  paused = false;
  readonly #readBuffer = new Uint8Array(READ_BUFFER_BYTES);
  /** The actors with something to do, while nothing happens to the node and the clock is before `#nextMs`. */
  #ready: readonly Actor[] | undefined;
  #nextMs = 0;
  /** The turns in a row, and their time. */
  #turns = 0;
  #turnsAtMs = 0;

  constructor(id: number, disk: SimDisk) {
    this.id = id;
    this.disk = disk;
  }

  get alive(): boolean {
    return this.#core !== undefined;
  }

  /** New connections are accepted: a controller is asked, or a broker serves. */
  get accepts(): boolean {
    if (this.#core === undefined) return false;
    return this.#core.accepts ?? (this.#core.state ?? 'running') === 'running';
  }

  /** The same for the listener that a connection is for. */
  acceptsLine({ isForController }: SimLine): boolean {
    return isForController ? this.#core?.controllerListener !== undefined : this.accepts;
  }

  /** Begins an orderly stop; true when the core can be ended. */
  stops(now: Now): boolean {
    const core = this.#core;
    if (core?.stop === undefined || core.state === 'stopped') return true;
    if (core.state !== 'stopping') this.#guard(() => core.stop?.(now));
    return !this.alive;
  }

  get actors(): readonly Actor[] {
    return this.#core?.actors ?? [];
  }

  /**
   * The actors that have mail or a deadline that has come. They are only asked again when that can have
   * changed.
   */
  ready(nowMs: number): readonly Actor[] {
    if (this.#ready === undefined || nowMs >= this.#nextMs) this.#look(nowMs);
    return this.#ready!;
  }

  /** The next deadline of an actor that has nothing to do now. */
  nextMs(nowMs: number): number {
    this.ready(nowMs);
    return this.#nextMs;
  }

  /** Something outside may have spoken to the core: its actors are asked again. */
  lookAgain(): void {
    this.#ready = undefined;
  }

  #look(nowMs: number): void {
    const ready: Actor[] = [];
    this.#nextMs = Number.POSITIVE_INFINITY;
    for (const actor of this.actors) {
      const deadline = actor.hasMail() ? nowMs : (actor.nextDeadline() ?? Number.POSITIVE_INFINITY);
      if (deadline <= nowMs) ready.push(actor);
      else this.#nextMs = Math.min(this.#nextMs, deadline);
    }
    this.#ready = ready;
  }

  /** Runs a new core on the node's disk. Answers why it refused. */
  start(make: () => ReturnType<AnyNodeMaker>): string | undefined {
    this.exit = undefined;
    this.refusal = undefined;
    this.#turns = 0;
    this.lookAgain();
    try {
      const made = make();
      if ('refused' in made) return made.refused;
      this.#core = made;
      return undefined;
    } catch (error) {
      if (!(error instanceof MetadataError)) throw error;
      this.disk.kill(); // It may have opened files.
      return error.message;
    }
  }

  /** Ends the core, after a clean stop when `now` is given. */
  end(now?: Now): void {
    const core = this.#core;
    if (now !== undefined) this.#guard(() => core?.close(now));
    this.#core = undefined;
    this.lookAgain();
    this.disk.kill();
  }

  turn(actor: Actor, now: Now): void {
    if (now.monotonicMs !== this.#turnsAtMs) this.#turns = 0;
    this.#turnsAtMs = now.monotonicMs;
    this.#guard(() => {
      if (++this.#turns > MOST_TURNS)
        throw new InvariantBroken(`virtual time has stalled: the actor "${actor.name}" always has work`);
      actor.turn(now);
    });
  }

  opened(line: SimLine): void {
    this.#turns = 0;
    this.#guard(() => this.#listenerOf(line)?.opened(line.id, SIM_HOST, line.listenerName));
  }

  sent(line: SimLine): void {
    this.#turns = 0;
    this.#guard(() => this.#listenerOf(line)?.sent(line.id));
  }

  closed(line: SimLine): void {
    this.#turns = 0;
    this.#guard(() => this.#listenerOf(line)?.closed(line.id));
  }

  hear(answer: RemoteAnswer): void {
    this.#turns = 0;
    this.#guard(() => answer.deliver());
  }

  /** How many bytes one delivery may have. */
  roomFor(line: SimLine): number {
    return this.#listenerOf(line)?.readInto(line.id)?.length ?? READ_BUFFER_BYTES;
  }

  /**
   * Delivers bytes as the host on real sockets does: where the core wants them, or in the shared buffer.
   * `meanwhile` is what runs before the buffer is used again; then it is scribbled over.
   */
  receive(line: SimLine, bytes: Uint8Array, meanwhile: () => void): void {
    this.#turns = 0;
    this.#guard(() => {
      const listener = this.#listenerOf(line);
      const buffer = listener?.readInto(line.id) ?? this.#readBuffer;
      const view = buffer.subarray(0, bytes.length);
      view.set(bytes);
      listener?.received(line.id, view);
      meanwhile();
      listener?.expire();
      if (buffer === this.#readBuffer) view.fill(SCRIBBLE);
    });
  }

  /** The channel that opened the connection, or the server that accepted it. */
  #listenerOf(line: SimLine): PeerListener | undefined {
    const { listener, controllerListener } = this.#core ?? {};
    return line.listener ?? (line.isForController ? controllerListener : listener);
  }

  #guard(move: () => void): void {
    this.lookAgain();
    try {
      move();
    } catch (error) {
      if (error instanceof MetadataError && this.#core?.state === 'starting') this.refusal = error.message;
      this.exit = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
      this.#core = undefined;
      this.disk.kill();
    } finally {
      this.lookAgain();
    }
  }
}
