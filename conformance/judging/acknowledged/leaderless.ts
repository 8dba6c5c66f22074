/**
 * Notices a partition that stays without a leader while its records are read back. That is a stall, and no
 * delay of a busy machine, if every broker has promptly named no leader for the whole time.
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

  /** Returns one of these partitions that has had no leader for longer than `leastMs`. */
  findStalled(scopes: ReadonlySet<PartitionScope>, leastMs: number): Unreadable | undefined {
    for (const [scope, sinceMs] of this.#sinceMs) {
      const lastedMs = this.#lastMs - sinceMs;
      const why = `every node has named no leader for ${Math.round(lastedMs / 1000)} s`;
      if (scopes.has(scope) && lastedMs > leastMs) return { scope, why, after: [] };
    }
    return undefined;
  }
}
