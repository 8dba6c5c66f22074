/**
 * What must hold for tiered storage: a record leaves a disk only after its copy is complete, no replica
 * forgets an aborted transaction, and in the end everything is copied and nothing is left half done.
 *
 * Shape   looks at a replica when its local start has risen, and then reads the remote objects themselves.
 * Units   offsets count records; ends are exclusive.
 * Errors  `Violation`, or a sentence about what is still to come.
 */
import type { MetadataImage } from '../../cluster/metadata/image.ts';
import { offset } from '../../core/base/ids.ts';
import { batchesIn } from '../../core/records/batch-cursor.ts';
import type { SimRemoteStore } from '../../hosts/sim/sim-remote-store.ts';
import type { Partition } from '../../partitions/replication/partition.ts';
import type { ReplicaManager } from '../../partitions/replication/replica-manager.ts';
import type { PartitionLog } from '../../storage/log/partition-log.ts';
import { abortedBetween } from '../../storage/markers/transaction-index.ts';
import type { RemoteMetadata } from '../../storage/tiered/remote-metadata.ts';
import { OBJECT_KINDS, objectKey, type RemoteSegment } from '../../storage/tiered/remote-segment.ts';
import type { RemoteSegments } from '../../storage/tiered/remote-segments.ts';
import type { Counts } from '../counts.ts';
import { Violation } from '../violation.ts';
import type { Histories } from './histories.ts';
import type { PartitionHistory } from './partition-history.ts';

export interface TieredBroker {
  readonly node: number;
  readonly replicas: ReplicaManager;
  readonly metadata: RemoteMetadata;
}

/** A replica at its last check. */
interface Seen {
  readonly localStart: number;
  readonly endOffset: number;
  readonly lacksProducers: boolean;
}

export class TierChecks {
  readonly #store: SimRemoteStore;
  readonly #histories: Histories;
  readonly #counts: Counts;
  readonly #seen = new WeakMap<PartitionLog, Seen>();

  constructor(store: SimRemoteStore, histories: Histories, counts: Counts) {
    this.#store = store;
    this.#histories = histories;
    this.#counts = counts;
  }

  /**
   * The remote segments of a deleted topic go, also while a broker that has not heard of it has its replica.
   */
  check({ node, replicas, metadata }: TieredBroker, { topicsById }: MetadataImage): void {
    for (const partition of replicas.partitions()) {
      const { log, topicId } = partition;
      if (!log.config.tiered || log.offline || !topicsById.has(topicId)) continue;
      const { localLogStartOffset: localStart, logEndOffset: endOffset, lacksProducers } = log;
      const seen = this.#seen.get(log);
      const hasRisen = seen !== undefined && localStart > seen.localStart;
      if (hasRisen) this.#checkCopied(node, partition, metadata.segmentsOf(partition), seen);
      if (!lacksProducers && (hasRisen || seen?.lacksProducers !== false))
        this.#checkAborted(node, partition);
      this.#seen.set(log, { localStart, endOffset, lacksProducers });
    }
  }

  /** After the last fault. */
  unfinished({ node, replicas, metadata }: TieredBroker, { topicsById }: MetadataImage): string | undefined {
    for (const partition of replicas.partitions()) {
      const { log, key } = partition;
      if (!log.config.tiered || !topicsById.has(partition.topicId)) continue;
      const segments = metadata.segmentsOf(partition);
      if (segments === undefined) return `broker ${node} does not know the remote segments of ${key}`;
      if (log.lacksProducers) return `broker ${node} has not restored the producers of ${key}`;
      // An interrupted copy stays until finished ones have its offsets, which the log may not have reached
      // after an unclean election.
      const closedEnd = partition.isLeader ? log.segments.at(-1)!.baseOffset : 0;
      const halfDone = [...segments.unfinished()].find(
        ({ state, endOffset }) => state !== 'copy-started' || endOffset <= closedEnd,
      );
      if (halfDone !== undefined) return `${key} has a remote segment in the state ${halfDone.state}`;
      const lineage = { leaderEpochs: log.epochs, endOffset: log.logEndOffset };
      // A log start that was lost may be below records that were deleted before their copy.
      const { deletableEnd } = this.#histories.of(partition.topicId, partition.partition, partition.topic);
      const copiedEnd = segments.copiedEndOffset(lineage, offset(Math.max(log.logStartOffset, deletableEnd)));
      if (partition.isLeader && copiedEnd < log.segments.at(-1)!.baseOffset)
        return `${key} has closed segments that are not copied (from ${copiedEnd})`;
    }
    for (const { partition } of metadata.partitions())
      if (!topicsById.has(partition.topicId))
        return `${partition.topic}-${partition.partition} is deleted, and has remote segments`;
    return undefined;
  }

  /** The transactions whose markers are local, also if their records are not. @requirement TIR-060 */
  #checkAborted(node: number, { log, topicId, topic, partition }: Partition): void {
    const { name, aborted, deletableEnd } = this.#histories.of(topicId, partition, topic);
    const indexes = log.segments.map(({ txnIndex }) => txnIndex);
    for (const { producerId, recordOffset: at, markerOffset } of aborted) {
      if (at < deletableEnd || markerOffset < log.localLogStartOffset || markerOffset >= log.highWatermark)
        continue;
      const listed = log.logDir.guard(() => abortedBetween(indexes, at, at + 1));
      if (Array.isArray(listed) && !listed.some((one) => one.producerId === producerId))
        throw new Violation(`broker ${node} would serve an aborted record of ${name} (offset ${at})`);
    }
  }

  #checkCopied(node: number, partition: Partition, segments: RemoteSegments | undefined, before: Seen): void {
    const { log, topicId, topic } = partition;
    const history = this.#histories.of(topicId, partition.partition, topic);
    const from = Math.max(before.localStart, history.deletableEnd);
    if (from >= log.localLogStartOffset) return;
    let next = from;
    for (const segment of segments?.finished(offset(from)) ?? [])
      if (next < log.localLogStartOffset) next = this.#endOfCopy(segment, next, log, history);
    if (next < log.localLogStartOffset)
      throw new Violation(
        `${history.name} has a record that is neither on broker ${node} nor in the remote tier (offset ${next}; local start ${log.localLogStartOffset})`,
      );
    if (log.localLogStartOffset > before.endOffset) this.#counts.remoteStarts++;
    else this.#counts.localDeletions++;
  }

  /** Up to where a segment with all of its objects continues the log from an offset on. */
  #endOfCopy(segment: RemoteSegment, from: number, log: PartitionLog, history: PartitionHistory): number {
    const kinds = OBJECT_KINDS.filter((kind) => kind !== 'txnindex' || segment.hasTransactionIndex);
    if (kinds.some((kind) => this.#store.object(objectKey(segment, kind)) === undefined)) return from;
    const bytes = this.#store.object(objectKey(segment, 'log'))!;
    let next = from;
    for (const position of batchesIn(bytes).positions) {
      const { baseOffset, endOffset, epoch } = history.written(bytes, position, 'the remote tier');
      if (baseOffset <= next && next < endOffset && epoch === log.epochAt(next)) next = endOffset;
    }
    return next;
  }
}
