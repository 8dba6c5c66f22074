/**
 * The remote segments of all partitions whose records are in one partition of `__remote_log_metadata`.
 *
 * Shape   a map from topic id and partition to `RemoteSegments`.
 * Source  kafka@3.9:storage/src/main/java/org/apache/kafka/server/log/remote/metadata/storage/RemotePartitionMetadataStore.java
 */
import type { RemotePartition } from '../../storage/tiered/remote-segment.ts';
import { RemoteSegments } from '../../storage/tiered/remote-segments.ts';

export class KnownSegments {
  /** All records that were stored when this broker started have been read. */
  isComplete = false;
  readonly #byPartition = new Map<string, RemoteSegments>();

  /** The remote segments of the partition, which begin empty on first use. */
  of(partition: RemotePartition): RemoteSegments {
    const key = `${partition.topicId}-${partition.partition}`;
    const known = this.#byPartition.get(key);
    if (known !== undefined) return known;
    const segments = new RemoteSegments(partition);
    this.#byPartition.set(key, segments);
    return segments;
  }

  all(): Iterable<RemoteSegments> {
    return this.#byPartition.values();
  }

  /** Forgets a partition without segments if its topic is gone. */
  tidy(
    { partition: { topicId, partition }, count }: RemoteSegments,
    topicIds: Pick<Set<string>, 'has'>,
  ): void {
    if (count === 0 && !topicIds.has(topicId)) this.#byPartition.delete(`${topicId}-${partition}`);
  }
}
