/**
 * The interface of checks that take part in the one pass over a log: indexes, epochs, producers,
 * transactions.
 *
 * Shape   a visitor gets the start and end of each segment, and each valid batch.
 * Units   offsets are bigint, ends exclusive.
 */
import type { ScannedBatch } from './segment-scan.ts';

/** One `.log` file. */
export interface Segment {
  readonly base: bigint;
  readonly file: string;
  readonly sizeBytes: number;
  /** The base of the next segment; `undefined` for the last. */
  readonly end: bigint | undefined;
}

export interface LogVisitor {
  segment?(segment: Segment): void;
  batch?(scanned: ScannedBatch, segment: Segment): void;
  /** Called at the end of a segment, with the offset after its last batch. */
  segmentEnd?(segment: Segment, nextOffset: bigint): void;
  logEnd?(end: bigint): void;
}
