/**
 * Recovers leader epochs that are missing from the checkpoint, from the batches.
 *
 * Shape   `learnMissingEpochs` is called after recovery, on what is left of the checkpoint.
 * Units   offsets count records.
 * Errors  `DiskFault` from the disk.
 * Source  OURS: a log start offset that advanced and was lost in the crash has already truncated the
 *         checkpoint. Kafka recovers only the epochs after the newest entry, and knows no epoch for the
 *         records below the first one.
 */
import { leaderEpoch, type Offset, offset } from '../../core/base/ids.ts';
import { batchScanner } from './batch-scanner.ts';
import { LeaderEpochCache } from './leader-epoch-cache.ts';
import type { LogSegment } from './segment.ts';

/**
 * Returns a cache with the known epochs and the earlier ones, which it reads from the batches between the log
 * start offset and the first known entry.
 * @requirement CKP-003
 */
export function learnMissingEpochs(
  known: LeaderEpochCache,
  segments: readonly LogSegment[],
  logStartOffset: Offset,
): LeaderEpochCache {
  const first = known.earliest?.startOffset ?? Number.POSITIVE_INFINITY;
  const learnt = new LeaderEpochCache();

  for (const segment of segments) {
    if (segment.baseOffset >= first) break;
    batchScanner.open(segment.file, 0, segment.sizeBytes);
    while (batchScanner.next() && batchScanner.baseOffset < first) {
      const { baseOffset, lastOffset, leaderEpoch: epoch } = batchScanner;
      const isNewer = epoch > (learnt.latest?.epoch ?? -1);
      if (isNewer && lastOffset >= logStartOffset) learnt.assign(leaderEpoch(epoch), offset(baseOffset));
    }
  }

  if (learnt.latest === undefined) return known;
  for (const { epoch, startOffset } of known.entries) {
    if (epoch > learnt.latest.epoch) learnt.assign(epoch, startOffset);
  }
  return learnt;
}
