/**
 * Lets clients ask a node often just after it has changed, and seldom while it stays the same. Most wrong
 * answers come in the first moments after a start or an election.
 *
 * One client asks each node for Metadata all the time, and tells the others when they are needed.
 */
import type { ConcurrentClient } from '../../testkit/cluster/concurrent-client.ts';

interface Session extends Pick<ConcurrentClient, 'spawn' | 'sleep' | 'intervalMs'> {
  /** The number of the current phase. Each fault and each repair begins a new one. */
  readonly phase: number;
}

/** The longest pause, in the intervals of the session. */
const mostIntervals = 50;

export class NodeChanges {
  readonly #session: Session;
  /** By node, the promise of its next change. */
  readonly #next = new Map<number, PromiseWithResolvers<true>>();
  /** By node, the phase of its last response. */
  readonly #answeredIn = new Map<number, number>();

  constructor(session: Session) {
    this.#session = session;
  }

  /** Ends the pauses of the clients that follow this node. */
  note(node: number): void {
    this.#next.get(node)?.resolve(true);
    this.#next.delete(node);
  }

  /**
   * Counts the first response of a node in each phase as a change, because the node may just have started.
   */
  noteResponse(node: number): void {
    const { phase } = this.#session;
    if (this.#answeredIn.get(node) !== phase) this.note(node);
    this.#answeredIn.set(node, phase);
  }

  /** Repeats the question until the phase ends: at once after a change, and then with doubling pauses. */
  follow(node: number, ask: () => Promise<unknown>): void {
    const session = this.#session;
    const { phase, intervalMs } = session;
    session.spawn(async () => {
      for (let intervals = 1; session.phase === phase;) {
        const change = this.#next.getOrInsertComputed(node, () => Promise.withResolvers()).promise;
        await ask();
        const hasChanged = await Promise.race([change, session.sleep(intervals * intervalMs)]);
        intervals = hasChanged ? 1 : Math.min(2 * intervals, mostIntervals);
      }
    });
  }
}
