/**
 * Carries out the requests of the controller one after the other, and a large one in several turns. Between
 * them the broker serves its clients and keeps its session with ZooKeeper.
 *
 * Shape   an actor. Work is a generator that pauses between slices. It begins at once if no other work is
 *         left.
 * Source  OURS: Kafka holds a lock in one of its handler threads, while others serve clients.
 */
import { PARTITIONS_PER_TURN } from '../../cluster/metadata/delta.ts';
import type { Actor, Now } from '../../core/base/actor.ts';
import { later, type MonotonicMs } from '../../core/base/ids.ts';

export type Sliced = Generator<void, void, Now>;

/**
 * Calls `apply` for each slice of the partitions, and pauses between slices. It calls `apply` at least once.
 */
export function* inSlices<Partition>(
  partitions: readonly Partition[],
  now: Now,
  apply: (slice: readonly Partition[], now: Now) => void,
): Sliced {
  apply(partitions.slice(0, PARTITIONS_PER_TURN), now);
  for (let at = PARTITIONS_PER_TURN; at < partitions.length; at += PARTITIONS_PER_TURN)
    apply(partitions.slice(at, at + PARTITIONS_PER_TURN), yield);
}

type Work = (now: Now) => Sliced | undefined;

export class ControlQueue implements Actor {
  readonly name = 'control-queue';
  readonly #waiting: Work[] = [];
  #paused: Sliced | undefined;
  /** A deadline, not mail: the host reads its sockets only when no actor has mail. */
  #wakeAt: MonotonicMs | undefined;

  /** Queues the work, and begins it at once unless earlier work is paused. */
  run(work: Work, now: Now): void {
    this.#waiting.push(work);
    if (this.#paused === undefined) this.#continue(now);
  }

  hasMail(): boolean {
    return false;
  }

  nextDeadline(): MonotonicMs | undefined {
    return this.#wakeAt;
  }

  turn(now: Now): void {
    if (this.#wakeAt !== undefined && now.monotonicMs >= this.#wakeAt) this.#continue(now);
  }

  /** Runs the paused and the queued work in order. Work that pauses continues a millisecond later. */
  #continue(now: Now): void {
    while (this.#paused !== undefined || this.#waiting.length > 0) {
      const work = this.#paused ?? this.#waiting.shift()!(now);
      this.#paused = work && work.next(now).done !== true ? work : undefined;
      if (this.#paused !== undefined) break;
    }
    this.#wakeAt = this.#paused && later(now.monotonicMs, 1);
  }
}
