/**
 * Remembers the leaders and in-sync replicas of one partition over time, and the writes that may have reached
 * only a leader. This helps to explain a failure, and decides none. The oldest entries are dropped.
 */
import type { DecodedExchange, Request } from './scope.ts';

/** A partition as one node has described it from this time on. */
export interface View {
  readonly atMs: number;
  readonly askedNode: number;
  /** The leader and its epoch. Both are −1 if there is none. */
  readonly leader: number;
  readonly epoch: number;
  readonly isr: readonly number[];
}

/** A Produce request to a leader that was not acknowledged with acks=-1. */
export interface UnconfirmedWrite {
  readonly node: number;
  readonly sentMs: number;
  readonly values: readonly string[];
  /** It was sent with acks=-1. */
  readonly isDurable: boolean;
  /** If it is a retry, the first request with the same batch of an idempotent producer. */
  readonly firstAttempt: UnconfirmedWrite | undefined;
}

/** A Fetch that a case has sent in place of a follower, and that the leader has served. */
interface FollowerFetch {
  readonly follower: number;
  readonly atMs: number;
  readonly offset: number;
  /** An earlier leader has acknowledged this offset or a later one, with whatever `acks`. */
  readonly isBehindEarlierLeader: boolean;
}

const mostViews = 2_000;
const mostWrites = 1_000;
const mostFetches = 1_000;

function setBounded<Key>(writes: Map<Key, UnconfirmedWrite>, key: Key, write: UnconfirmedWrite): void {
  writes.set(key, write);
  if (writes.size > mostWrites) writes.delete(writes.keys().next().value!);
}

export class PartitionRoles {
  /** Each change in the description of any node, oldest first. */
  readonly views: View[] = [];
  /** When a node has last described the partition. */
  describedMs = 0;
  /** When the first DeleteRecords request was sent. */
  firstDeletionMs = Infinity;
  /** The nodes that have led, and have not refused that role since. */
  readonly #presumedLeaders = new Set<number>();
  /** The unconfirmed writes, by the time of their request. */
  readonly #unconfirmed = new Map<number, UnconfirmedWrite>();
  /** The first attempts of writes, by the sequence and the values of their batch. */
  readonly #firstAttempts = new Map<string, UnconfirmedWrite>();
  /** The first attempts of acknowledged retries, by the time of that acknowledgement. */
  readonly #retried = new Map<number, UnconfirmedWrite>();
  /** The highest offset that each node has acknowledged. */
  readonly #highestAcknowledged = new Map<number, number>();
  /** The fetches that were sent in place of a follower, oldest first. */
  readonly #followerFetches: FollowerFetch[] = [];

  described(view: View): void {
    const { askedNode, leader, epoch, isr } = view;
    this.describedMs = view.atMs;
    this.#presumedLeaders.add(leader);

    const last = this.views.findLast((each) => each.askedNode === askedNode);
    if (last?.leader === leader && last.epoch === epoch && last.isr.join() === isr.join()) return;
    if (this.views.push(view) > mostViews) this.views.shift();
  }

  /** `sequence` is that of the batch of an idempotent producer. */
  sending({ node, sentMs, request }: Request, values: readonly string[], sequence: string | undefined): void {
    if (!this.#presumedLeaders.has(node)) return;
    const key = sequence && `${sequence} ${values.join()}`;
    const firstAttempt = key ? this.#firstAttempts.get(key) : undefined;
    const write = { node, sentMs, values, isDurable: request.acks === -1, firstAttempt };
    setBounded(this.#unconfirmed, sentMs, write);
    if (key && !firstAttempt) setBounded(this.#firstAttempts, key, write);
  }

  acknowledged({ node, sentMs, atMs, request }: DecodedExchange, lastOffset: number): void {
    this.#highestAcknowledged.set(node, Math.max(lastOffset, this.#highestAcknowledged.get(node) ?? 0));
    this.#presumedLeaders.add(node);
    const firstAttempt = this.#unconfirmed.get(sentMs)?.firstAttempt;
    if (firstAttempt) setBounded(this.#retried, atMs, firstAttempt);
    if (request.acks === -1) this.#unconfirmed.delete(sentMs);
  }

  /** If the write that was acknowledged at this time was a retry, returns its first attempt. */
  firstAttemptOf(acknowledgedMs: number): UnconfirmedWrite | undefined {
    return this.#retried.get(acknowledgedMs);
  }

  isUnconfirmed({ sentMs }: UnconfirmedWrite): boolean {
    return this.#unconfirmed.has(sentMs);
  }

  servedFollower({ node, atMs }: DecodedExchange, follower: number, offset: number): void {
    const isBehindEarlierLeader = [...this.#highestAcknowledged].some(
      ([leader, highest]) => leader !== node && highest >= offset,
    );
    const fetch = { follower, atMs, offset, isBehindEarlierLeader };
    if (this.#followerFetches.push(fetch) > mostFetches) this.#followerFetches.shift();
  }

  lastFetchOf(follower: number, ms: number): FollowerFetch | undefined {
    return this.#followerFetches.findLast((each) => each.follower === follower && each.atMs <= ms);
  }

  refusedRole({ node }: Request): void {
    this.#presumedLeaders.delete(node);
  }

  unconfirmedWritesTo(node: number | string): UnconfirmedWrite[] {
    return [...this.#unconfirmed.values()].filter((write) => write.node === node);
  }

  /** Returns the newest view with the highest epoch, among the last ones of each node up to this time. */
  viewAt(ms: number): View | undefined {
    const last = new Map(this.views.filter(({ atMs }) => atMs <= ms).map((view) => [view.askedNode, view]));
    return [...last.values()].sort((a, b) => b.epoch - a.epoch || b.atMs - a.atMs)[0];
  }
}
