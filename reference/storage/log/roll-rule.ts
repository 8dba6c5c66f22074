/**
 * Decides whether the active segment must roll before a batch is appended.
 *
 * Shape   one pure decision over what is known of the active segment and the batch.
 * Units   sizes are bytes; timestamps are wall milliseconds; offsets count records.
 * Source  kafka@1eb7644:storage/src/main/java/org/apache/kafka/storage/internals/log/LogSegment.java#shouldRoll
 */
import type { LogConfig } from '../../core/config/topic-config.ts';
import { LARGEST_RELATIVE_OFFSET } from '../index/offset-index.ts';

/** The input of the rule. */
export interface RollView {
  readonly baseOffset: number;
  readonly sizeBytes: number;
  /** Largest timestamp of the segment's first batch; −1 when it has none. */
  readonly firstBatchTimestampMs: number;
  readonly createdAtMs: number;
  readonly rollJitterMs: number;
  readonly indexesAreFull: boolean;
  readonly incoming: {
    readonly sizeBytes: number;
    readonly lastOffset: number;
    readonly maxTimestampMs: number;
  };
}

/**
 * Whether the segment must roll before this batch. An empty one rolls only if the relative offset would
 * overflow: any other roll would create the same file again.
 */
export function mustRoll(view: RollView, config: LogConfig, nowMs: number): boolean {
  const { incoming } = view;
  if (incoming.lastOffset - view.baseOffset > LARGEST_RELATIVE_OFFSET) return true; // LOG-006
  if (view.sizeBytes === 0) return false;
  if (view.sizeBytes > config.segmentBytes - incoming.sizeBytes) return true; // LOG-004
  if (segmentAgeMs(view, nowMs) > effectiveSegmentMs(config) - view.rollJitterMs) return true; // LOG-005
  return view.indexesAreFull; // LOG-013, LOG-018
}

/** The age of the segment, by the timestamps of its records if they have any. */
function segmentAgeMs({ firstBatchTimestampMs, incoming, createdAtMs }: RollView, nowMs: number): number {
  // LOG-005
  // LOG-020
  return firstBatchTimestampMs >= 0 ? incoming.maxTimestampMs - firstBatchTimestampMs : nowMs - createdAtMs;
}

/**
 * Returns segment.ms, which for a compacted topic is capped at max.compaction.lag.ms, so that its oldest
 * record is cleaned in time.
 */
function effectiveSegmentMs(config: LogConfig): number {
  return config.compact ? Math.min(config.maxCompactionLagMs, config.segmentMs) : config.segmentMs;
}
