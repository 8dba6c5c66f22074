/**
 * Decides when a partition that stays without a leader in a final read has stalled. As in the rounds of
 * faults, that takes ten times the longest failover, during which all nodes answer promptly.
 *
 * Units   milliseconds of the journal.
 */
import { thresholds } from '../../driver/thresholds.ts';
import type { ResponseOf } from '../../wire/messages.ts';
import type { Journal } from './state/journal.ts';
import type { PartitionScope } from './state/partition-scope.ts';
import type { Unreadable } from './unreadable.ts';

export class Leaderless {
  readonly #journal: Journal;
  readonly #sinceMs = new Map<PartitionScope, number>();
  #lastMs = 0;

  constructor(journal: Journal) {
    this.#journal = journal;
  }

  /**
   * Tracks since when every broker names no leader for each partition, from the Metadata of one pass. Any
   * other response, or a slow pass, resets that time.
   */
  note(
    scopes: Iterable<PartitionScope>,
    responses: readonly (ResponseOf<'Metadata'> | undefined)[],
    tookMs: number,
  ): void {
    this.#lastMs = this.#journal.nowMs();
    for (const scope of scopes) {
      const namesNoLeader = responses.every((response) => {
        const rows = response?.topics.find(({ name }) => name === scope.topic.name)?.partitions;
        return rows?.some(({ partitionIndex, leaderId }) => partitionIndex === scope.index && leaderId < 0);
      });
      if (!namesNoLeader || tookMs > thresholds.stallMs) this.#sinceMs.delete(scope);
      else if (!this.#sinceMs.has(scope)) this.#sinceMs.set(scope, this.#lastMs);
    }
  }

  /**
   * Returns one of these partitions that has had no leader for longer than both `leastMs` and
   * `failoversPerStall` times its longest failover.
   */
  findStalled(scopes: ReadonlySet<PartitionScope>, leastMs: number): Unreadable | undefined {
    for (const [scope, sinceMs] of this.#sinceMs) {
      const lastedMs = this.#lastMs - sinceMs;
      const limitMs = Math.max(leastMs, thresholds.failoversPerStall * this.#longestFailoverMs(scope));
      const why = `every node has named no leader for ${Math.round(lastedMs / 1000)} s`;
      if (scopes.has(scope) && lastedMs > limitMs) return { scope, why, after: [] };
    }
    return undefined;
  }

  /**
   * Returns the longest time from a fault or repair to the first write after it, or 0. Only writes before the
   * next fault or repair count.
   */
  #longestFailoverMs({ events }: PartitionScope): number {
    const { calls } = this.#journal;
    const writesMs = events
      .filter(({ kind }) => kind === 'write')
      .map(({ atMs, sinceMs }) => sinceMs ?? atMs);
    const failovers = calls.flatMap(({ atMs, doneMs = atMs }, at) => {
      const firstMs = writesMs.find((ms) => doneMs < ms && ms < (calls[at + 1]?.atMs ?? Infinity));
      return firstMs === undefined ? [] : firstMs - doneMs;
    });
    return Math.max(0, ...failovers);
  }
}
