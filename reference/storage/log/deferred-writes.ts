/**
 * Small files of logs that wait to be written: partition.metadata and leader-epoch-checkpoint.
 *
 * Shape   one queue per log directory. Each file costs a sync, so the manager writes those of one log in a
 *         turn, and requests and heartbeats come in between.
 * Errors  the writes run inside the directory's guard.
 */
export class DeferredWrites {
  readonly #waiting = new Map<object, () => void>();

  get isEmpty(): boolean {
    return this.#waiting.size === 0;
  }

  /** Queues a write, which replaces the pending write of the same owner. */
  add(owner: object, write: () => void): void {
    this.#waiting.set(owner, write);
  }

  /**
   * Drops the pending write of an owner whose directory is gone or renamed, or whose files were all written.
   */
  forget(owner: object): void {
    this.#waiting.delete(owner);
  }

  /** Runs the oldest pending write, if there is one. */
  next(): void {
    for (const [owner, write] of this.#waiting) {
      this.#waiting.delete(owner);
      write();
      return;
    }
  }
}
