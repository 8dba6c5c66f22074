/**
 * How far a broker has read one partition of `__remote_log_metadata`, and who waits until it has read more.
 *
 * Shape   one class for each partition; `MetadataConsumer` sends the requests.
 * Units   offsets are exclusive ends; deadlines are monotonic milliseconds.
 * Errors  a waiter whose time is over is told so.
 * Source  kafka@3.9:storage/src/main/java/org/apache/kafka/server/log/remote/metadata/storage/ConsumerManager.java
 */
import type { Now } from '../../core/base/actor.ts';
import { earliest, type MonotonicMs } from '../../core/base/ids.ts';

export interface Waiter {
  /** `undefined`: the end of the partition, which the leader has not told yet. */
  endOffset: number | undefined;
  readonly deadline: MonotonicMs | undefined;
  readonly done: (isRead: boolean, now: Now) => void;
}

export class ReadPosition {
  readonly partition: number;
  /** The offset of the next record. */
  offset = 0;
  /** The leader epoch of the batch before `offset`, so that the leader can tell if its log differs. */
  lastEpoch = -1;
  /** False while the start of the log has to be asked for. */
  isValid = true;
  /** The broker that has the latest request about this partition. A former leader may never answer. */
  readonly askedAt: { Fetch?: number | undefined; ListOffsets?: number | undefined } = {};
  /** After an error no request is sent until then. */
  retryAt: MonotonicMs | undefined;
  #waiters: Waiter[] = [];

  constructor(partition: number) {
    this.partition = partition;
  }

  get nextDeadline(): MonotonicMs | undefined {
    return this.#waiters.reduce((next, { deadline }) => earliest(next, deadline), this.retryAt);
  }

  /** The waiters that still need an end offset, which the leader must give from now on. */
  get withoutEnd(): Waiter[] {
    return this.#waiters.filter(({ endOffset }) => endOffset === undefined);
  }

  add(waiter: Waiter): void {
    this.#waiters.push(waiter);
  }

  /**
   * Continues at `offset`, after the log has lost records or its start has passed the position. Known end
   * offsets may never be reached, so waiters with a deadline fail, and the others need a new end offset.
   */
  restart(offset: number, now: Now): void {
    this.offset = offset;
    this.lastEpoch = -1;
    this.isValid = true;
    const limited = this.#waiters.filter(({ deadline }) => deadline !== undefined);
    this.#waiters = this.#waiters.filter(({ deadline }) => deadline === undefined);
    for (const waiter of this.#waiters) waiter.endOffset = undefined;
    for (const { done } of limited) done(false, now);
  }

  /** Removes and notifies the waiters whose end offset is read, or whose time is over. */
  settle(now: Now): void {
    if (this.#waiters.length === 0) return;
    const isRead = ({ endOffset }: Waiter): boolean => endOffset !== undefined && endOffset <= this.offset;
    const isOver = (waiter: Waiter): boolean =>
      isRead(waiter) || (waiter.deadline !== undefined && waiter.deadline <= now.monotonicMs);
    const over = this.#waiters.filter(isOver);
    this.#waiters = this.#waiters.filter((waiter) => !isOver(waiter));
    for (const waiter of over) waiter.done(isRead(waiter), now);
  }
}
