/** Remote segments for tests. */
import { leaderEpoch, offset } from '../core/base/ids.ts';
import type { EpochEntry } from '../storage/log/leader-epoch-cache.ts';
import type { RemotePartition, RemoteSegment } from '../storage/tiered/remote-segment.ts';

export const SOME_PARTITION: RemotePartition = { topic: 't', topicId: 'a1'.repeat(16), partition: 0 };

/** From pairs of epoch and start offset. */
export const epochsOf = (pairs: readonly (readonly [number, number])[]): EpochEntry[] =>
  pairs.map(([epoch, start]) => ({ epoch: leaderEpoch(epoch), startOffset: offset(start) }));

/** The event with which a copy begins. The number becomes the id. */
export const newSegment = (
  number: number,
  start: number,
  end: number,
  more: Partial<RemoteSegment> = {},
): RemoteSegment & { readonly state: 'copy-started' } => ({
  ...SOME_PARTITION,
  id: number.toString(16).padStart(32, '0'),
  brokerId: 1,
  startOffset: offset(start),
  endOffset: offset(end),
  maxTimestampMs: end,
  sizeBytes: 100,
  leaderEpochs: epochsOf([[0, start]]),
  hasTransactionIndex: false,
  ...more,
  state: 'copy-started',
});
