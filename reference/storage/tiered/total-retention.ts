/**
 * retention.ms and retention.bytes of a tiered log: how far its log start moves into the remote segments.
 *
 * Shape   one object for each leadership. It keeps the remote segments of the log in a queue with the sum of
 *         their sizes, so that a check looks only at those that were copied or have expired since the last
 *         one.
 * Units   ends are exclusive; sizes are bytes; timestamps are wall milliseconds.
 * Source  kafka 3.9:
 *         core/src/main/java/kafka/log/remote/RemoteLogManager.java#cleanupExpiredRemoteLogSegments;
 *         KAFKA-15352, KAFKA-15479
 */
import { type Offset, offset } from '../../core/base/ids.ts';
import type { PartitionLog } from '../log/partition-log.ts';
import { agreedEndOffset } from './lineage.ts';
import { lineageOf } from './remote-extent.ts';
import type { RemoteSegments } from './remote-segments.ts';

/** The part of a remote segment that has records of the log which no earlier segment has. */
interface Stretch {
  readonly endOffset: Offset;
  readonly sizeBytes: number;
  readonly maxTimestampMs: number;
}

export class TotalRetention {
  #stretches: Stretch[] = [];
  /** The stretches before it are below the log start. */
  #first = 0;
  #sizeBytes = 0;

  /** The log start after retention. A segment expires only after it was copied. */
  retainedStartOffset(log: PartitionLog, segments: RemoteSegments, nowMs: number): Offset {
    const { retentionMs, retentionBytes } = log.config;
    if (!log.config.delete || (retentionMs < 0 && retentionBytes < 0)) return log.logStartOffset;
    this.#dropBelow(log.logStartOffset);
    const remoteEndOffset = this.#addCopied(log, segments);
    const localOnly = log.segments.filter(({ baseOffset }) => baseOffset >= remoteEndOffset); // TIR-012
    let totalBytes = localOnly.reduce((sum, { sizeBytes }) => sum + sizeBytes, this.#sizeBytes);
    let start = log.logStartOffset;
    for (let at = this.#first; at < this.#stretches.length; at++) {
      const { endOffset, sizeBytes, maxTimestampMs } = this.#stretches[at]!;
      const isTooOld = retentionMs >= 0 && nowMs - maxTimestampMs > retentionMs; // TIR-013
      const isSurplus = retentionBytes >= 0 && totalBytes - sizeBytes >= retentionBytes; // TIR-012
      if (endOffset > log.highWatermark || !(isTooOld || isSurplus)) break;
      totalBytes -= sizeBytes;
      start = endOffset;
    }
    return start;
  }

  #dropBelow(logStartOffset: Offset): void {
    const stretches = this.#stretches;
    for (; (stretches[this.#first]?.endOffset ?? Infinity) <= logStartOffset; this.#first++)
      this.#sizeBytes -= stretches[this.#first]!.sizeBytes;
    if (this.#first * 2 < stretches.length) return;
    this.#stretches = stretches.slice(this.#first);
    this.#first = 0;
  }

  /** Answers where the last stretch ends. */
  #addCopied(log: PartitionLog, segments: RemoteSegments): Offset {
    const lineage = lineageOf(log);
    let end = this.#stretches.at(-1)?.endOffset ?? log.logStartOffset;
    for (const segment of segments.finished(end)) {
      const { startOffset, maxTimestampMs } = segment;
      // The records before it are still to be copied.
      if (startOffset > Math.max(end, log.localLogStartOffset)) break;
      const from = offset(Math.max(end, startOffset));
      const endOffset = agreedEndOffset(segment, lineage);
      if (endOffset <= from) continue;
      // Replicas roll at different offsets, so segments of two leaders overlap.
      const share = (endOffset - from) / (segment.endOffset - startOffset);
      const sizeBytes = Math.floor(segment.sizeBytes * share);
      this.#stretches.push({ endOffset, sizeBytes, maxTimestampMs });
      this.#sizeBytes += sizeBytes;
      end = endOffset;
    }
    return end;
  }
}
