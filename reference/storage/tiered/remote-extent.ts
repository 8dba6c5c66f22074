/**
 * Which part of a log the remote tier has: where it begins, where it ends, and its leader epochs.
 *
 * Shape   pure functions of a log and its remote segments. Only segments that exist now count, and only as
 *         far as they have the records of this log.
 * Units   ends are exclusive; the highest copied offset is inclusive.
 * Source  kafka 3.9: core/src/main/java/kafka/log/remote/RemoteLogManager.java#findLogStartOffset,
 *         #findHighestRemoteOffset. OURS: Kafka also counts deleted segments as copied.
 */
import { type Offset, offset } from '../../core/base/ids.ts';
import type { EpochEntry } from '../log/leader-epoch-cache.ts';
import { NOTHING_COPIED } from '../log/log-state.ts';
import type { PartitionLog } from '../log/partition-log.ts';
import { agreedEndOffset, epochAt, type Lineage } from './lineage.ts';
import type { RemoteSegment } from './remote-segment.ts';
import type { RemoteSegments } from './remote-segments.ts';

export const lineageOf = (log: PartitionLog): Lineage => ({
  leaderEpochs: log.epochs,
  endOffset: log.logEndOffset,
});

/** The last offset up to which no local record is missing in the remote tier, or −1. */
export function highestCopiedOffset(log: PartitionLog, segments: RemoteSegments): number {
  const { logStartOffset, localLogStartOffset } = log;
  // TIR-019, TIR-046, TIR-047
  const endOffset = segments.copiedEndOffset(lineageOf(log), localLogStartOffset);
  if (endOffset > logStartOffset) return endOffset - 1;
  // TIR-029: an offset stays the highest after its segment has expired. Below the log start it protects no
  // record.
  const ofFirstEpoch = log.epochs[0] && segments.highestOffset(log.epochs[0].epoch);
  const earlier = Math.max(log.highestCopiedOffset, ofFirstEpoch ?? NOTHING_COPIED);
  return earlier < logStartOffset ? earlier : NOTHING_COPIED;
}

/**
 * The log start without the records that are known to be deleted. After a crash, or on a new leader, it can
 * still be below them. OURS: Kafka also passes offsets of which the metadata says nothing. If that is lost,
 * consumers get errors here, and skip no records.
 */
export function undeletedStartOffset(log: PartitionLog, segments: RemoteSegments): Offset {
  const { logStartOffset, localLogStartOffset } = log;
  // The checkpoint of epochs follows the log start, too.
  const ofEpochs = Math.min(log.epochs[0]?.startOffset ?? localLogStartOffset, localLogStartOffset);
  // It also begins later after its loss, or after a compaction, so an offset that a segment still has is not
  // passed.
  const deletedEnd = Math.max(logStartOffset, ofEpochs, segments.deletedEndOffset);
  return offset(Math.min(firstStoredOffset(log, segments, logStartOffset), deletedEnd));
}

/**
 * The first offset from this one on that either tier has. A remote segment counts unless the log knows it to
 * be of another lineage.
 */
function firstStoredOffset(log: PartitionLog, segments: RemoteSegments, from: Offset): Offset {
  let first = log.localLogStartOffset;
  for (const segment of segments.finished(from)) {
    if (Math.max(from, segment.startOffset) >= first) break;
    // A segment that was copied after DeleteRecords has no epochs for its deleted records.
    const start = offset(Math.max(from, segment.leaderEpochs[0]!.startOffset));
    const isOwn = log.epochAt(start) === undefined || agreedEndOffset(segment, lineageOf(log)) > start;
    if (isOwn && start < first) first = start;
  }
  return first;
}

/**
 * The epochs from the log start to the first one of the log. A log that has lost its checkpoint of epochs
 * knows only those of the batches that were local at that time. OURS: Kafka then serves no remote record.
 * @requirement TIR-062
 */
export function forgottenEpochs(log: PartitionLog, segments: RemoteSegments): EpochEntry[] {
  let [earliest] = log.epochs;
  const found: EpochEntry[] = [];
  while (earliest !== undefined && earliest.startOffset > log.logStartOffset) {
    earliest = epochBefore(earliest, segments);
    if (earliest === undefined) break;
    if (found.at(-1)?.epoch === earliest.epoch) found.pop();
    found.push(earliest);
  }
  return found.reverse();
}

/**
 * The epoch before this entry in a segment that has the entry, too. Without such a segment, the latest one
 * that can precede it.
 */
function epochBefore(next: EpochEntry, segments: RemoteSegments): EpochEntry | undefined {
  const at = offset(next.startOffset - 1);
  let latest: EpochEntry | undefined;
  for (const segment of segments.finished(at)) {
    if (segment.startOffset > at) break;
    const entry = segment.leaderEpochs.find(({ epoch }) => epoch === epochAt(segment, at));
    if (entry === undefined || entry.epoch > next.epoch) continue;
    if (epochAt(segment, next.startOffset) === next.epoch) return entry;
    if (entry.epoch > (latest?.epoch ?? -1)) latest = entry;
  }
  return latest;
}

export const lastEpochOf = ({ leaderEpochs }: RemoteSegment): number => leaderEpochs.at(-1)?.epoch ?? -1;
