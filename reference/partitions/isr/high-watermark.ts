/**
 * The high watermark: the offset below which every in-sync replica has every record.
 *
 * Shape   one pure function of a leader's view of one partition; `partition-leader.ts` keeps the state.
 * Units   offsets count records and every "end" is exclusive.
 * Errors  a view that breaks an invariant asserts.
 * Source  kafka@1eb7644:core/src/main/scala/kafka/cluster/Partition.scala#maybeIncrementLeaderHW; KAFKA-15583
 */
import { assert } from '../../core/base/assert.ts';
import type { Offset } from '../../core/base/ids.ts';

/** What the leader knows when it decides. */
export interface LeaderView {
  readonly highWatermark: Offset;
  readonly logEndOffset: Offset;
  readonly isrSize: number;
  /** min.insync.replicas, already capped by the number of replicas. */
  readonly effectiveMinIsr: number;
  /** Log end offsets of the other in-sync replicas, as far as the leader knows. */
  readonly followerEndOffsets: readonly Offset[];
}

/** The high watermark this leader may move to now, or `undefined` to stay where it is. */
export function nextHighWatermark(leader: LeaderView): Offset | undefined {
  assert(leader.highWatermark <= leader.logEndOffset, 'a leader exposes only what it holds');
  // KAFKA-15583: otherwise records with too few copies would count as committed.
  if (leader.isrSize < leader.effectiveMinIsr) return undefined; // ISR-005
  let candidate = leader.logEndOffset;
  for (const end of leader.followerEndOffsets) if (end < candidate) candidate = end; // ISR-004
  return candidate > leader.highWatermark ? candidate : undefined;
}

/** min.insync.replicas, capped by the number of replicas. */
export const effectiveMinIsr = (minInsyncReplicas: number, replicas: number): number =>
  Math.min(minInsyncReplicas, replicas); // PRD-006
