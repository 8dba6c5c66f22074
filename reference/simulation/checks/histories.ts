/** The histories of all partitions, by topic id and partition. */
import type { Compression } from '../../core/ports/codecs.ts';
import { PartitionHistory } from './partition-history.ts';

/**
 * Producers with this prefix send again until they have an answer; the broker removes what it has already.
 */
export const IDEMPOTENT = 'idempotent';

export class Histories {
  readonly #compression: Compression;
  readonly #byTopicId = new Map<string, Map<number, PartitionHistory>>();

  constructor(compression: Compression) {
    this.#compression = compression;
  }

  of(topicId: string, partition: number, topic: string): PartitionHistory {
    let partitions = this.#byTopicId.get(topicId);
    if (partitions === undefined) {
      partitions = new Map();
      this.#byTopicId.set(topicId, partitions);
    }
    let history = partitions.get(partition);
    if (history === undefined) {
      const isOrdered = (producer: string): boolean => producer.startsWith(IDEMPOTENT);
      history = new PartitionHistory(`${topic}-${partition}`, this.#compression, isOrdered);
      partitions.set(partition, history);
    }
    return history;
  }

  /** Deleted topics need no memory. */
  keepOnly(topicIds: ReadonlySet<string>): void {
    for (const id of this.#byTopicId.keys()) if (!topicIds.has(id)) this.#byTopicId.delete(id);
  }
}
