/**
 * Knows which nodes a failing disk or service excuses. Such a node may answer with any error, and after the
 * failure of a service it may exit.
 */
export type Storage = 'disk' | 'service';

export class StorageFailures {
  /** When the last failure has ended. */
  repairedMs = -Infinity;
  #failing: Storage | undefined;
  /** The nodes that have acknowledged no write since a service has returned. */
  #recovering = new Set<number>();

  get excusesAnyNode(): boolean {
    return this.#failing !== undefined || this.#recovering.size > 0;
  }

  begin(storage: Storage): void {
    this.#failing = storage;
  }

  /**
   * Ends the failure. After that of a service each of the nodes stays excused until it acknowledges a write,
   * or the returned function is called.
   */
  end(nodes: readonly number[]): () => void {
    const recovering = new Set(nodes);
    if (this.#failing === 'service') this.#recovering = recovering;
    this.#failing = undefined;
    return () => recovering.clear();
  }

  noteWrite(node: number): void {
    this.#recovering.delete(node);
  }

  excusesError(node: number): boolean {
    return this.#failing !== undefined || this.#recovering.has(node);
  }

  excusesExit(node: number): boolean {
    return this.#failing === 'service' || this.#recovering.has(node);
  }
}
