/**
 * Retention: how a log deletes its oldest records, so that it does not fill the disk.
 *
 * Reading removes nothing, and cutting records from the front of a file would mean rewriting it. So a log
 * deletes whole segments, oldest first. Each replica does that by itself, every five minutes by default.
 *
 *     00.log         20.log         40.log         60.log (active)
 *     [too old]      [too old]      [one new record]  [new records]
 *     deleted        deleted        ↑ kept whole             ↑
 *                              log start offset        high watermark
 *
 * The *log start offset* is the first offset that can be read. A Fetch below it gets OFFSET_OUT_OF_RANGE.
 * The invariant: the log has no hole, and never starts above the high watermark. The offset moves before any
 * file is deleted, so a reader never finds a valid offset whose segment is gone.
 *
 * A log with tiered storage applies the same choice to its local segments (`local-start.ts`). The rules are
 * in `spec/text/15-retention.md`. `OURS` marks a difference from Apache Kafka.
 *
 * Errors  a `DiskFault` takes the log directory offline.
 * Source  kafka@4.3.1:storage/src/main/java/org/apache/kafka/storage/internals/log/UnifiedLog.java#deleteOldSegments,
 *         #deletableSegments, #deleteSegments, #maybeIncrementLogStartOffset
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Now } from '../../core/base/actor.ts';
import { assert } from '../../core/base/assert.ts';
import type { Offset } from '../../core/base/ids.ts';
import { flushAll, roll } from './log.ts';
import { type LogError, logError } from './log-results.ts';
import type { LogState } from './log-state.ts';
import { removeSnapshots, retire } from './segment-replacement.ts';

/**
 * Deletes the segments that exceed retention, and returns their number.
 * @requirement LOG-010
 */
export function applyRetention(state: LogState, now: Now): number {
  const { config, segments } = state;

  // Count the oldest segments that have expired (1).
  const limits = {
    hasDeletePolicy: config.delete,
    retentionMs: config.retentionMs,
    retentionBytes: config.retentionBytes,
  };
  const count = expiredSegments(state, limits, now.wallMs);
  if (count === 0) return 0;

  // If even the active segment has expired, begin an empty one, whose name keeps the log end offset.
  if (count === segments.length) {
    roll(state, state.logEndOffset, now); // RET-006
    // OURS: the new segment is durable before the old ones are deleted. A directory without segments would
    // restart at offset 0.
    flushAll(state, now.wallMs); // RET-017
  }

  // Move the log start offset to the first segment that stays (2). No new read reaches the others then.
  const refused = raiseLogStart(state, segments[count]!.baseOffset); // RET-016
  assert(refused === undefined, 'retention ends at the high watermark');
  // After a crash only the leader epochs show that these offsets are not in the remote tier.
  if (config.tiered) state.epochs.write();

  // Rename their files to `.deleted` now, and remove them after file.delete.delay.ms. A response that is
  // being sent from one of them keeps it open. The producer snapshots at their base offsets go too.
  const expired = segments.splice(0, count);
  retire(state, expired, now);
  removeSnapshots(state, expired);
  return count;
}

// ── 1. Choose the segments ──

/** The properties of a segment that retention uses. */
export interface SegmentView {
  readonly baseOffset: number;
  readonly sizeBytes: number;
  /** The largest timestamp of its records, or the time of its last write if they have none. */
  readonly largestTimestampMs: number;
}

/** The properties of a log that retention uses. Segments ascend, and the last one is the active segment. */
export interface RetentionView {
  readonly segments: readonly SegmentView[];
  readonly logStartOffset: number;
  readonly highWatermark: number;
  readonly logEndOffset: number;
}

/** The retention settings of the topic. A negative limit means no limit. */
export interface RetentionLimits {
  /** Whether the two limits apply, which they do if cleanup.policy contains `delete`. */
  readonly hasDeletePolicy: boolean;
  readonly retentionMs: number;
  readonly retentionBytes: number;
}

/** Whether a segment has expired. */
type Rule = (segment: SegmentView, next: SegmentView | undefined) => boolean;

/**
 * Returns how many of the oldest segments have expired. Three rules apply in order, each to the segments that
 * the previous one has left: the log start offset, the size of the log, and the age of the records.
 */
export function expiredSegments(view: RetentionView, limits: RetentionLimits, nowMs: number): number {
  // RET-010: DeleteRecords only moves the log start offset, so this rule applies under every policy.
  let count = firstKept(view, 0, (_, next) => next !== undefined && next.baseOffset <= view.logStartOffset);
  if (!limits.hasDeletePolicy) return count; // RET-011

  count = firstKept(view, count, sizeRule(view.segments.slice(count), limits.retentionBytes));
  return firstKept(view, count, ageRule(limits.retentionMs, nowMs));
}

/** Returns the index of the first segment from `from` on that must stay. All later ones stay with it. */
function firstKept(view: RetentionView, from: number, hasExpired: Rule): number {
  const { segments, highWatermark, logEndOffset } = view;
  let at = from;
  for (; at < segments.length; at++) {
    const segment = segments[at]!;
    const next = segments[at + 1];
    const endOffset = next?.baseOffset ?? logEndOffset;
    // RET-003: a follower in the ISR may still need the records that are not committed.
    if (endOffset > highWatermark) break;
    // RET-006: an empty active segment would only be created again.
    if (next === undefined && segment.sizeBytes === 0) break;
    // RET-004: deleting a later segment would leave a hole, even if that one has expired.
    if (!hasExpired(segment, next)) break;
  }
  return at;
}

/** Returns a rule that deletes segments as long as the log keeps at least `retentionBytes`. */
function sizeRule(segments: readonly SegmentView[], retentionBytes: number): Rule {
  if (retentionBytes < 0) return () => false; // RET-005
  let surplusBytes = segments.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0) - retentionBytes;
  return ({ sizeBytes }) => {
    if (surplusBytes < sizeBytes) return false; // RET-002
    surplusBytes -= sizeBytes;
    return true;
  };
}

/**
 * Returns a rule that deletes a segment when even its newest record is older than `retentionMs`. It goes by
 * the timestamps of the records, because a replica that has just copied old records has new files.
 */
function ageRule(retentionMs: number, nowMs: number): Rule {
  if (retentionMs < 0) return () => false; // RET-005
  return ({ largestTimestampMs }) => nowMs - largestTimestampMs > retentionMs; // RET-001
}

// ── 2. Move the log start offset ──
//
// DeleteRecords moves it too, to any committed offset, and so does a follower that learns its leader's. The
// log may then start inside a segment, and the next check deletes the segments before that one.

/**
 * Advances the log start offset to `to`, unless it is higher already. Returns OFFSET_OUT_OF_RANGE above the
 * high watermark. Earlier leader epochs are dropped; the segments and the producer state are kept. The offset
 * is checkpointed at the next interval or at a clean shutdown, and for a tiered log at once.
 * @requirement DRC-001 DRC-006 TIR-014
 */
export function raiseLogStart(state: LogState, to: Offset): LogError | undefined {
  if (to > state.highWatermark) {
    const reason = `the start of ${state.topicPartition} cannot exceed its high watermark, ${state.highWatermark}`;
    return logError(errorCodes.OFFSET_OUT_OF_RANGE, reason); // DRC-004
  }
  if (to <= state.logStartOffset) return undefined; // RET-007, DRC-003

  state.logStartOffset = to;
  state.logDir.changes += 1;
  if (state.config.tiered) state.logDir.hasMovedLogStart = true; // TIR-059
  state.durability.raiseRecoveryPoint(to);
  state.epochs.truncateFromStart(to);
  return undefined;
}
