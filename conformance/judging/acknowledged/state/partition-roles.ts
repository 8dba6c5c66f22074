/**
 * The leaders and in-sync replicas of one partition over time, and the writes that may have reached only a
 * leader.
 *
 * Shape   bounded: the oldest entries are dropped. It explains failures, and decides none.
 */
import type { Request } from './scope.ts';

/** A partition as one node has described it from this time on. */
export interface View {
  readonly atMs: number;
  readonly askedNode: number;
  /** Both are −1 if there is none. */
  readonly leader: number;
  readonly epoch: number;
  readonly isr: readonly number[];
}

/** A Produce request to a leader that was not acknowledged with acks=-1. */
export interface UnconfirmedWrite {
  readonly node: number;
  readonly sentMs: number;
  readonly values: readonly string[];
}

const mostViews = 2_000;
const mostWrites = 1_000;

export class PartitionRoles {
  /** Each change in the description of any node, oldest first. */
  readonly views: View[] = [];
  /** When a node has last described the partition. */
  describedMs = 0;
  /** The nodes that have led, and have not refused that role since. */
  readonly #presumedLeaders = new Set<number>();
  /** By the time of the request. */
  readonly #unconfirmed = new Map<number, UnconfirmedWrite>();

  described(view: View): void {
    const { askedNode, leader, epoch, isr } = view;
    this.describedMs = view.atMs;
    this.#presumedLeaders.add(leader);

    const last = this.views.findLast((each) => each.askedNode === askedNode);
    if (last?.leader === leader && last.epoch === epoch && last.isr.join() === isr.join()) return;
    if (this.views.push(view) > mostViews) this.views.shift();
  }

  sending({ node, sentMs }: Request, values: readonly string[]): void {
    if (this.#presumedLeaders.has(node)) this.#unconfirmed.set(sentMs, { node, sentMs, values });
    if (this.#unconfirmed.size > mostWrites) this.#unconfirmed.delete(this.#unconfirmed.keys().next().value!);
  }

  acknowledged({ node, sentMs, request }: Request): void {
    this.#presumedLeaders.add(node);
    if (request.acks === -1) this.#unconfirmed.delete(sentMs);
  }

  refusedRole({ node }: Request): void {
    this.#presumedLeaders.delete(node);
  }

  unconfirmedWritesTo(node: number | string): UnconfirmedWrite[] {
    return [...this.#unconfirmed.values()].filter((write) => write.node === node);
  }

  /** Of the last descriptions of each node up to this time, returns the newest with the highest epoch. */
  viewAt(ms: number): View | undefined {
    const last = new Map(this.views.filter(({ atMs }) => atMs <= ms).map((view) => [view.askedNode, view]));
    return [...last.values()].sort((a, b) => b.epoch - a.epoch || b.atMs - a.atMs)[0];
  }
}
