/**
 * Which records of a remote segment belong to a log. After an unclean election the remote tier can hold
 * records that the log has lost.
 *
 * Shape   pure functions. Two logs with the same leader epoch at one offset have the same records up to that
 *         offset.
 * Units   ends are exclusive.
 * Source  KIP-405;
 *         kafka@3.9:core/src/main/java/kafka/log/remote/RemoteLogManager.java#isRemoteSegmentWithinLeaderEpochs
 */
import { type LeaderEpoch, type Offset, offset } from '../../core/base/ids.ts';
import type { EpochEntry } from '../log/leader-epoch-cache.ts';
import type { RemoteSegment } from './remote-segment.ts';

/** The leader epochs of a log or of a remote segment, and the end of the last one. */
export interface Lineage {
  readonly leaderEpochs: readonly EpochEntry[];
  readonly endOffset: Offset;
}

/** The epoch in which the record at this offset was written. */
export function epochAt({ leaderEpochs, endOffset }: Lineage, at: Offset): LeaderEpoch | undefined {
  return at < endOffset ? leaderEpochs.findLast(({ startOffset }) => startOffset <= at)?.epoch : undefined;
}

/**
 * Below this offset the segment has the records of the log. It is the start of the segment if they have no
 * record in common.
 */
export function agreedEndOffset(segment: RemoteSegment, log: Lineage): Offset {
  for (let own = segment.leaderEpochs.length - 1; own >= 0; own -= 1) {
    const { epoch, startOffset } = segment.leaderEpochs[own]!;
    const inLog = log.leaderEpochs.findLastIndex((entry) => entry.epoch === epoch);
    if (inLog === -1) continue;
    const start = Math.max(startOffset, log.leaderEpochs[inLog]!.startOffset);
    const end = Math.min(endOfEntry(segment, own), endOfEntry(log, inLog));
    if (start < end) return offset(end);
  }
  return segment.startOffset;
}

const endOfEntry = ({ leaderEpochs, endOffset }: Lineage, position: number): Offset =>
  leaderEpochs[position + 1]?.startOffset ?? endOffset;
