/**
 * Opens the snapshots of a metadata log, and aligns the start of the log with them.
 *
 * Shape   one function, called at the start before anything is read from the log.
 * Errors  a log whose beginning is in no snapshot is refused with an error message. `DiskFault` and
 *         `MetadataError` propagate.
 * Source  kafka@4.3.1:raft/src/main/java/org/apache/kafka/raft/internals/KafkaRaftLog.java#truncateToLatestSnapshot
 */
import type { Now } from '../../core/base/actor.ts';
import type { MetadataLog } from './metadata-log.ts';
import type { Refusal } from './quorum-state.ts';
import { Snapshots } from './snapshots.ts';
import type { SnapshotPlace } from './write-snapshot.ts';

/**
 * Opens the snapshots of a metadata log. If the latest one is ahead of the log, the log is emptied and
 * restarts at its end. It removes unusable snapshot files, and refuses a log whose beginning is in no
 * snapshot.
 */
export function openSnapshots(log: MetadataLog, place: SnapshotPlace, now: Now): Snapshots | Refusal {
  const snapshots = Snapshots.open(place, log.logStartOffset);
  if ('refused' in snapshots) return snapshots;

  const { latest } = snapshots;
  const first = snapshots.ids.find(({ endOffset }) => endOffset === log.logStartOffset);
  if (first !== undefined) log.startsAfter(first);
  if (latest === undefined) return snapshots;

  const isAhead =
    latest.epoch > log.lastEpoch || (latest.epoch === log.lastEpoch && latest.endOffset > log.logEndOffset);
  if (!isAhead) {
    snapshots.logReaches(log.logEndOffset);
    return snapshots;
  }

  snapshots.open(latest); // The log is deleted only for a snapshot that can be read.
  log.restartAfter(latest, now); // SNP-008
  return snapshots;
}
