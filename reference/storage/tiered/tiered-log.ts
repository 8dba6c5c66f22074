/**
 * A log together with its remote segments: what every read from the remote tier works on.
 *
 * Shape   `spanAt` finds the segment that agrees with the leader epochs of the log furthest beyond an offset.
 *         The epoch of the offset alone does not do: in a gap of a compacted log, replicas differ in it.
 * Units   ends are exclusive.
 * Errors  `RemoteError` with the retriable REPLICA_NOT_AVAILABLE for an offset without a segment: its
 *         metadata has not arrived yet, or the log start offset is about to pass it.
 * Source  kafka@3.9:core/src/main/java/kafka/log/remote/RemoteLogManager.java#read, #findNextSegmentMetadata
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Offset } from '../../core/base/ids.ts';
import type { Compression, Digest } from '../../core/ports/codecs.ts';
import type { PartitionLog } from '../log/partition-log.ts';
import type { IndexCache } from './index-cache.ts';
import { agreedEndOffset } from './lineage.ts';
import type { ReadMemory } from './read-memory.ts';
import type { RemoteSegment } from './remote-segment.ts';
import type { RemoteSegments } from './remote-segments.ts';
import { RemoteError } from './remote-work.ts';

export interface TieredLog {
  readonly log: PartitionLog;
  readonly segments: RemoteSegments;
  readonly cache: IndexCache;
  readonly memory: ReadMemory;
  readonly digest: Digest;
  readonly compression: Compression;
}

/** The part of a remote segment that has the records of this log. */
export interface Span {
  readonly segment: RemoteSegment;
  readonly endOffset: Offset;
}

export function spanOf({ log }: TieredLog, segment: RemoteSegment): Span {
  const lineage = { leaderEpochs: log.epochs, endOffset: log.logEndOffset };
  return { segment, endOffset: agreedEndOffset(segment, lineage) }; // TIR-047
}

export function spanAt(tiered: TieredLog, at: Offset): Span {
  const { log, segments } = tiered;
  let found: Span | undefined;
  for (const segment of segments.finished(at)) {
    if (segment.startOffset > at) break;
    const span = spanOf(tiered, segment);
    if (span.endOffset > (found?.endOffset ?? at)) found = span;
  }
  if (found !== undefined) return found;
  throw new RemoteError(
    `no remote segment of ${log.topic}-${log.partition} is known for offset ${at}`,
    errorCodes.REPLICA_NOT_AVAILABLE, // TIR-040
  );
}
