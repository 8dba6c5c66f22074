/**
 * The one decision whether a remote segment may be deleted.
 *
 * Shape   a pure function. Each reason is a fact that was stored because of retention, of a request or of a
 *         finished copy. That a replica lacks something, such as leader epochs or local records, is never
 *         one.
 * Units   ends are exclusive.
 * Errors  none: without a reason the segment stays.
 * Source  OURS. Apache Kafka also deletes the segments of leader epochs that the leader does not know.
 */
import { type Offset, offset } from '../../core/base/ids.ts';
import type { PartitionLog } from '../log/partition-log.ts';
import { lastEpochOf, lineageOf } from './remote-extent.ts';
import type { RemoteSegment } from './remote-segment.ts';
import type { RemoteSegments } from './remote-segments.ts';

export type DeletionReason =
  | 'topic-deleted'
  | 'copy-given-up'
  | 'deletion-begun'
  | 'tiering-turned-off'
  | 'copy-replaced'
  | 'below-log-start'
  | 'cut-off';

/** A partition as its leader knows it, after it has read what earlier leaders wrote. */
export interface LeaderView {
  readonly kind: 'leader';
  readonly log: PartitionLog;
  readonly segments: RemoteSegments;
  readonly leaderEpoch: number;
  /** Where the log began when this broker opened it. */
  readonly openedStartOffset: Offset;
  /**
   * The segment whose deletion this leader has asked for last. The request can take effect even if it has
   * failed.
   */
  readonly doomedId: string;
  /**
   * The segments that there were when it heard that tiering is turned off. Later ones are of a leader that
   * has turned it on again.
   */
  readonly givenUpIds: ReadonlySet<string> | undefined;
}

/**
 * Who asks: a broker that has read the deletion of the topic, the broker that has begun the copy, or the
 * leader.
 */
export type DeletionEvidence = { readonly kind: 'topic-deleted' | 'own-copy' } | LeaderView;

/** @requirement TIR-015 TIR-058 */
export function deletionReason(
  segment: RemoteSegment,
  evidence: DeletionEvidence,
): DeletionReason | undefined {
  if (evidence.kind === 'topic-deleted') return 'topic-deleted';
  if (evidence.kind !== 'leader') return segment.state === 'copy-started' ? 'copy-given-up' : undefined;
  const { log, leaderEpoch, doomedId, givenUpIds } = evidence;
  if (segment.state === 'delete-started' || segment.id === doomedId) return 'deletion-begun';
  if (!log.config.tiered)
    // TIR-018
    return log.config.remoteDeleteOnDisable && givenUpIds?.has(segment.id) ? 'tiering-turned-off' : undefined;
  // A leader that was replaced and does not know it leaves the segments of later epochs alone.
  if (lastEpochOf(segment) > leaderEpoch) return undefined;
  const isBelowStart = segment.endOffset <= log.logStartOffset;
  if (isBelowStart) return 'below-log-start';
  if (segment.state === 'copy-started' && isReplaced(segment, evidence)) return 'copy-replaced';
  return isCutOff(segment, evidence) ? 'cut-off' : undefined;
}

/**
 * A copy that another attempt began goes only when finished segments have its offsets: a former leader may
 * just be finishing it, and its followers would then delete their local records.
 */
function isReplaced({ startOffset, endOffset }: RemoteSegment, { log, segments }: LeaderView): boolean {
  const from = offset(Math.max(startOffset, log.logStartOffset));
  return segments.copiedEndOffset(lineageOf(log), from) >= endOffset;
}

/**
 * Records that an unclean election has cut off stay until the log start passes their epoch: the next election
 * may bring them back. A log that has lost its files also begins with a later epoch, but its start has not
 * moved.
 * @requirement TIR-055
 */
function isCutOff(segment: RemoteSegment, { log, openedStartOffset }: LeaderView): boolean {
  const firstEpoch = log.epochAt(log.logStartOffset) ?? -1;
  return log.logStartOffset > openedStartOffset && lastEpochOf(segment) < firstEpoch;
}
