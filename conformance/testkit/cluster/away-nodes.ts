/**
 * Remembers which nodes a test has taken away, and how.
 *
 * A client must not wait for a node that is away, a check must not expect it in an ISR, and the repair must
 * know whether to start, resume or reconnect it. They all ask this class.
 *
 *     running ──add──▶ away ──beginReturn──▶ returning ──remove──▶ running
 *
 * A start can take long, or fail. So a returning node does not count as running yet, but it is not brought
 * back a second time.
 */

/** The ways to take a node away. `power` is a kill that also loses the data that was not synced. */
export type Loss = 'kill' | 'power' | 'stop' | 'pause' | 'isolate';

export class AwayNodes {
  readonly #states = new Map<number, Loss | 'returning'>();

  /** The number of nodes that are away or returning. */
  get size(): number {
    return this.#states.size;
  }

  /** The nodes that still have to be brought back, in the order of their loss. */
  get nodes(): number[] {
    return [...this.#states.keys()].filter((node) => this.lossOf(node) !== undefined);
  }

  /** Whether the node is away or returning. */
  has(node: number): boolean {
    return this.#states.has(node);
  }

  /** Returns how the node was taken away, if it still has to be brought back. */
  lossOf(node: number): Loss | undefined {
    const state = this.#states.get(node);
    return state === 'returning' ? undefined : state;
  }

  /** Returns the running ones among these nodes. */
  runningAmong(nodes: readonly number[]): number[] {
    return nodes.filter((node) => !this.has(node));
  }

  add(node: number, how: Loss): void {
    this.#states.set(node, how);
  }

  beginReturn(node: number): void {
    if (this.has(node)) this.#states.set(node, 'returning');
  }

  remove(node: number): void {
    this.#states.delete(node);
  }
}
