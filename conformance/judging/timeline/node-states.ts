/**
 * Says for any time of a case which nodes ran and which could reach each other.
 *
 * Units   milliseconds since the case began.
 */
import type { ControlCall } from '../acknowledged/state/cluster-watch.ts';
import { lastingFaults } from '../acknowledged/state/faults.ts';
import { type FaultEvent, faultEvents } from './fault-events.ts';

type Node = FaultEvent['node'];

export class NodeStates {
  readonly #calls: readonly ControlCall[];
  readonly #faults: readonly FaultEvent[];
  readonly #exits: readonly FaultEvent[];
  readonly #brokers: readonly number[];
  readonly #sessionKeepers: readonly number[];

  /**
   * `exits` are the events of processes that have ended by themselves. `sessionKeepers` are the nodes besides
   * the brokers at which a broker has its session: dedicated controllers, or ZooKeeper.
   */
  constructor(
    calls: readonly ControlCall[],
    exits: readonly FaultEvent[],
    brokers: readonly number[],
    sessionKeepers: readonly number[],
  ) {
    this.#calls = calls;
    this.#faults = faultEvents(calls).filter(({ kind }) => kind === 'fault');
    this.#exits = exits.filter(({ endsProcess }) => endsProcess);
    this.#brokers = brokers;
    this.#sessionKeepers = sessionKeepers;
  }

  lastFault(ms: number): FaultEvent | undefined {
    return this.#faults.findLast(({ atMs }) => atMs <= ms);
  }

  nextFaultMs(ms: number): number {
    return this.#faults.find(({ atMs }) => atMs > ms)?.atMs ?? Infinity;
  }

  /** Returns the time of the last fault or repair up to this time, or 0. */
  lastChangeMs(ms: number): number {
    return this.#calls.findLast(({ atMs }) => atMs <= ms)?.atMs ?? 0;
  }

  /** Returns the time of the first fault or repair after this time. */
  nextChangeMs(ms: number): number {
    return this.#calls.find(({ atMs }) => atMs > ms)?.atMs ?? Infinity;
  }

  /** Returns the exit of a process that has ended by itself, and was not started again by this time. */
  lastingExit(ms: number): FaultEvent | undefined {
    return this.#exits.find(({ atMs, untilMs }) => atMs <= ms && ms < untilMs!);
  }

  /** Returns the exit of the node that follows this time, if it comes before any fault or repair. */
  nextExit(node: Node, ms: number): FaultEvent | undefined {
    return this.#exits.find(
      (each) => each.node === node && each.atMs > ms && this.lastChangeMs(each.atMs) <= ms,
    );
  }

  /** Whether the node had no process at some time in this period. */
  wasStopped(node: Node, fromMs: number, toMs: number): boolean {
    return [...this.#faults, ...this.#exits].some(
      (each) => each.node === node && each.endsProcess && each.atMs <= toMs && fromMs < each.untilMs!,
    );
  }

  isStopped(node: Node, ms: number): boolean {
    return this.wasStopped(node, ms, ms);
  }

  /** Whether the node is stopped, paused, or cut off from all other brokers. */
  isAway(node: Node, ms: number): boolean {
    const others = this.#brokers.filter((other) => other !== node);
    return (
      this.#isDown(node, ms) || (others.length > 0 && others.every((other) => this.#isCut(node, other, ms)))
    );
  }

  /**
   * Whether the broker cannot keep its session: it is stopped, paused, or cut off from all nodes that keep
   * sessions. A broker that has lost only its links to other brokers may stay a member and a leader.
   */
  isLost(node: Node, ms: number): boolean {
    if (this.#sessionKeepers.length === 0) return this.isAway(node, ms);
    return this.#isDown(node, ms) || this.#sessionKeepers.every((keeper) => this.#isCut(node, keeper, ms));
  }

  /** Whether the node was away at some time in this period. */
  wasAway(node: Node, fromMs: number, toMs: number): boolean {
    const changes = [...this.#calls, ...this.#exits].filter(({ atMs }) => fromMs < atMs && atMs <= toMs);
    return [{ atMs: fromMs }, ...changes].some(({ atMs }) => this.isAway(node, atMs));
  }

  /** Whether `node` cannot replicate to `other`. */
  areApart(node: Node, other: Node, ms: number): boolean {
    return this.#isDown(other, ms) || this.#isCut(node, other, ms);
  }

  /** Whether the node was wiped or has lost power in this period. */
  hasLostData(node: Node, fromMs: number, toMs: number): boolean {
    return this.#calls.some(
      ({ operation, args, atMs }) =>
        args.node === node && (operation === 'node.wipe' || args.powerLoss) && fromMs < atMs && atMs < toMs,
    );
  }

  #isDown(node: Node, ms: number): boolean {
    const isPause = ({ operation, args }: ControlCall): boolean =>
      operation === 'node.pause' && args.node === node;
    return this.isStopped(node, ms) || this.#lastingAt(ms).some(isPause);
  }

  #isCut(one: Node, other: Node, ms: number): boolean {
    const isEnd = (node: number | undefined): boolean => node === one || node === other;
    return this.#lastingAt(ms).some(
      ({ args: { isCut, apiKey, node, from, to } }) =>
        isCut && apiKey === undefined && (isEnd(node) || (isEnd(from) && isEnd(to))),
    );
  }

  #lastingAt(ms: number): ControlCall[] {
    return lastingFaults(this.#calls.filter(({ atMs }) => atMs <= ms));
  }
}
