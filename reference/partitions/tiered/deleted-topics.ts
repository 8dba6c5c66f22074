/**
 * Removes the remote segments of deleted topics.
 *
 * Shape   the last leader of a partition begins at once. Its other replicas take over when the segments do
 *         not become fewer, and so does a broker that finds its own segments of a topic that was deleted
 *         while it was down.
 * Units   monotonic milliseconds.
 * Errors  a deletion that has failed is repeated in the next pass.
 * Source  kafka 3.9: core/src/main/java/kafka/log/remote/RemoteLogManager.java#deleteRemoteLogPartition.
 *         OURS: in Kafka only the leader tries, and only once.
 */
import type { Now } from '../../core/base/actor.ts';
import { later, type MonotonicMs } from '../../core/base/ids.ts';
import type { RemoteMetadata } from '../../storage/tiered/remote-metadata.ts';
import type { RemotePartition, RemoteSegment } from '../../storage/tiered/remote-segment.ts';
import type { JobPool, Steps } from './job-pool.ts';
import type { SegmentWriter } from './segment-writer.ts';

interface DeletedTopicsOptions {
  readonly nodeId: number;
  readonly metadata: RemoteMetadata;
  readonly writer: SegmentWriter;
  readonly pool: JobPool;
  /** True only if the broker knows all topics, and none has this id. */
  readonly isUnknownTopic: (topicId: string) => boolean;
}

interface Deletion {
  readonly partition: RemotePartition;
  readonly wasLeader: boolean;
  isRunning: boolean;
  /** How many segments there were, and until when another broker may leave it at that. */
  progress?: { readonly count: number; readonly patientUntil: MonotonicMs };
}

const PATIENCE_MS = 5_000;

const keyOf = ({ topicId, partition }: RemotePartition): string => `${topicId}-${partition}`;

export class DeletedTopics {
  readonly #options: DeletedTopicsOptions;
  readonly #deletions = new Map<string, Deletion>();

  constructor(options: DeletedTopicsOptions) {
    this.#options = options;
  }

  /** Registers a partition whose topic was deleted. Its last leader begins to delete the segments at once. */
  add(partition: RemotePartition, wasLeader: boolean): void {
    if (this.#deletions.has(keyOf(partition))) return;
    const deletion = { partition, wasLeader, isRunning: false };
    this.#deletions.set(keyOf(partition), deletion);
    if (wasLeader) this.#queueDeletion(deletion);
  }

  /**
   * Finds deleted topics with segments of this broker, and begins the deletions that are its own or have
   * stalled.
   */
  pass(now: Now): void {
    const { nodeId, metadata, isUnknownTopic } = this.#options;
    for (const segments of metadata.partitions()) {
      const { partition } = segments;
      if (!isUnknownTopic(partition.topicId) || this.#deletions.has(keyOf(partition))) continue;
      // A topic that this broker has never led may be newer than its metadata.
      if ([...segments.all()].some(({ brokerId }) => brokerId === nodeId)) this.add(partition, false);
    }
    for (const deletion of this.#deletions.values())
      if (!deletion.isRunning && (deletion.wasLeader || this.#isStalled(deletion, now)))
        this.#queueDeletion(deletion);
  }

  /**
   * Records the number of remaining segments, and returns whether it has stayed the same for `PATIENCE_MS`.
   */
  #isStalled(deletion: Deletion, now: Now): boolean {
    const count = this.#options.metadata.segmentsOf(deletion.partition)?.count;
    if (count === undefined) return false;
    if (deletion.progress?.count !== count)
      deletion.progress = { count, patientUntil: later(now.monotonicMs, PATIENCE_MS) };
    return deletion.progress.patientUntil <= now.monotonicMs;
  }

  #queueDeletion(deletion: Deletion): void {
    deletion.isRunning = true;
    this.#options.pool.add(() => this.#deleteOne(deletion));
  }

  /**
   * Deletes one segment and queues the next, or ends the deletion if none is left. Each segment has its own
   * job, so that a large topic does not hold up the retention of others. After a failure, or while all
   * remaining segments are being copied, it leaves the rest to a later pass.
   */
  *#deleteOne(deletion: Deletion): Steps {
    const { metadata, writer } = this.#options;
    const segments = metadata.segmentsOf(deletion.partition);
    const segment = this.#firstIdle(segments?.all() ?? []);
    const hasGone =
      // TIR-015
      segment !== undefined && (yield* writer.delete(segment, { kind: 'topic-deleted' })) === undefined;
    deletion.isRunning = false;
    if (hasGone) this.#queueDeletion(deletion);
    else if (segments?.count === 0) this.#deletions.delete(keyOf(deletion.partition));
  }

  /** The first segment that this broker is not copying. A copy that is under way ends by itself. */
  #firstIdle(segments: Iterable<RemoteSegment>): RemoteSegment | undefined {
    for (const segment of segments) if (!this.#options.writer.isCopying(segment)) return segment;
    return undefined;
  }
}
