/**
 * Which local segment is copied next, and what its copy consists of.
 *
 * Shape   functions that change no record. The records are a region of their file, so their size costs no
 *         memory.
 * Units   ends are exclusive.
 * Errors  KAFKA_STORAGE_ERROR as a value when the log directory fails.
 * Source  kafka 3.9: core/src/main/java/kafka/log/remote/RemoteLogManager.java#candidateLogSegments,
 *         #copyLogSegment
 */
import { type Offset, offset } from '../../core/base/ids.ts';
import type { FileRegion } from '../../core/ports/network.ts';
import { readWholeFile } from '../../core/ports/whole-file.ts';
import { rowsText } from '../log/checkpoint-file.ts';
import type { EpochEntry } from '../log/leader-epoch-cache.ts';
import { isLogError, type LogError } from '../log/log-results.ts';
import type { PartitionLog } from '../log/partition-log.ts';
import type { LogSegment } from '../log/segment.ts';
import type { ObjectKind, RemoteSegment } from './remote-segment.ts';

export interface ClosedSegment {
  readonly segment: LogSegment;
  /** The base offset of the next segment. */
  readonly endOffset: Offset;
}

/** All objects of a segment but its records. */
export type SmallObjects = Readonly<Record<Exclude<ObjectKind, 'log' | 'txnindex'>, Uint8Array>> & {
  readonly txnindex?: Uint8Array;
};

export interface SegmentCopy {
  readonly metadata: Pick<
    RemoteSegment,
    'startOffset' | 'endOffset' | 'maxTimestampMs' | 'sizeBytes' | 'leaderEpochs' | 'hasTransactionIndex'
  >;
  /** It keeps the file open until it is released. */
  readonly records: FileRegion;
  readonly objects: SmallObjects;
}

/** The first offset of the log that is not in the remote tier. */
export const firstUncopiedOffset = (log: PartitionLog): Offset =>
  offset(Math.max(log.highestCopiedOffset + 1, log.localLogStartOffset));

/**
 * A replica that was added after a compaction has its first leader epoch from the first batch that was left.
 * The offsets before it have no records, and get the same epoch here. Offsets with records and without an
 * epoch are those of an old format.
 */
export function extendFirstEpoch(log: PartitionLog, { segment }: ClosedSegment): void {
  const from = firstUncopiedOffset(log);
  const [first] = log.epochs;
  if (first === undefined || first.startOffset <= from) return;
  const batch = log.logDir.guard(() => segment.find(from));
  if (batch === undefined || (!isLogError(batch) && batch.baseOffset >= first.startOffset))
    log.restoreEpochs([{ epoch: first.epoch, startOffset: from }]);
}

/** The segment with the first offset that is not in the remote tier, if it can be copied now. */
export function nextToCopy(log: PartitionLog): ClosedSegment | undefined {
  const from = firstUncopiedOffset(log); // TIR-046
  const at = log.segments.findLastIndex(({ baseOffset }) => baseOffset <= from);
  const next = log.segments[at + 1];
  if (next === undefined) return undefined; // TIR-006
  if (next.baseOffset > log.lastStableOffset) return undefined; // TIR-007
  return { segment: log.segments[at]!, endOffset: next.baseOffset };
}

/** @requirement TIR-050 */
export function readSegmentCopy(
  log: PartitionLog,
  { segment, endOffset }: ClosedSegment,
): SegmentCopy | LogError {
  const snapshot = log.producerSnapshotAt(endOffset);
  if (isLogError(snapshot)) return snapshot;
  const { disk } = log.logDir;
  const epochs = log.epochs.filter(({ startOffset }) => startOffset < endOffset);
  const epochRows = epochs.map(({ epoch, startOffset }) => [epoch, startOffset]);
  return log.logDir.guard(() => {
    // OURS: a local read gets past a damaged index by a scan, a remote read does not.
    if (segment.wasLoaded) segment.rebuildIndexes();
    segment.becomeInactive(); // An index that was rebuilt is written now.
    const hasTransactionIndex = segment.txnIndex.entries.length > 0;
    const objects = {
      index: readWholeFile(disk, segment.path('index')),
      timeindex: readWholeFile(disk, segment.path('timeindex')),
      ...(hasTransactionIndex ? { txnindex: readWholeFile(disk, segment.path('txnindex')) } : {}),
      snapshot,
      leader_epoch_checkpoint: new TextEncoder().encode(rowsText(epochRows)),
    };
    const { baseOffset: startOffset, sizeBytes, largestTimestampMs } = segment;
    const metadata = {
      startOffset,
      endOffset,
      maxTimestampMs: Math.floor(largestTimestampMs),
      sizeBytes,
      leaderEpochs: epochsFrom(epochs, startOffset),
      hasTransactionIndex,
    };
    return { metadata, objects, records: segment.region(0, sizeBytes) };
  });
}

function epochsFrom(epochs: readonly EpochEntry[], from: Offset): EpochEntry[] {
  const first = epochs.findLast(({ startOffset }) => startOffset <= from);
  const later = epochs.filter(({ startOffset }) => startOffset > from);
  return first === undefined ? later : [{ epoch: first.epoch, startOffset: from }, ...later];
}
