/**
 * Checks the batches of a log: their order, lengths and checksums, and the order of the segments.
 *
 * Shape   `scanLog` reads all segments once and passes each batch to visitors, which check indexes, epochs,
 *         producers, transactions and records.
 * Units   positions are bytes of a file, offsets bigint; the end of the log is exclusive.
 * Source  chapters 04 and 12 of the specification.
 */

import { limits } from '../driver/limits.ts';
import { lastOffset } from '../wire/batch.ts';
import type { ParsedBatch } from '../wire/parsed.ts';
import type { Span } from './finding.ts';
import type { LogVisitor, Segment } from './log-visitor.ts';
import { type CleanerTraces, isRecovered, mayLackOffsets } from './ordinary-states.ts';
import type { Partition } from './partition.ts';
import { checkRecords } from './records.ts';
import { type Damage, type ScannedBatch, scanBatches } from './segment-scan.ts';
import { Window, withFile } from './source.ts';

export interface LogSummary {
  readonly start: bigint | undefined;
  readonly end: bigint;
  /** Whether offsets are missing between batches, by compaction or by loss. */
  readonly hasGaps: boolean;
  readonly isDamaged: boolean;
  /** Whether the records of a batch were beyond a limit, so that the visitors have not seen them. */
  readonly hasUnreadRecords: boolean;
}

const int32 = 0x7fff_ffffn;
/** The number of gaps in a log that are reported separately. */
const mostGaps = 1_000;

/** Reads the segments in ascending order. */
export function scanLog(
  partition: Partition,
  segments: readonly Segment[],
  visitors: readonly LogVisitor[],
): LogSummary {
  const scan = new LogScan(partition, visitors);
  for (const segment of segments) scan.segment(segment);
  const summary = scan.summary(segments);
  for (const visitor of visitors) visitor.logEnd?.(summary.end);
  return summary;
}

class LogScan {
  readonly #partition: Partition;
  readonly #visitors: readonly LogVisitor[];
  /** The lowest valid offset of the next batch. */
  #next = 0n;
  #epoch = -1;
  #isFirst = true;
  #hasGaps = false;
  #isDamaged = false;
  #hasUnreadRecords = false;
  readonly #traces: CleanerTraces = { hasHoles: false, hasKeyless: false };
  /** Gaps are reported at the end, when it is known whether the log was compacted. */
  readonly #gaps: Gap[] = [];

  constructor(partition: Partition, visitors: readonly LogVisitor[]) {
    this.#partition = partition;
    this.#visitors = visitors;
  }

  summary(segments: readonly Segment[]): LogSummary {
    this.#reportGaps();
    const last = segments.at(-1)?.base ?? 0n;
    const end = this.#next > last ? this.#next : last;
    return {
      start: segments[0]?.base,
      end,
      hasGaps: this.#hasGaps,
      isDamaged: this.#isDamaged,
      hasUnreadRecords: this.#hasUnreadRecords,
    };
  }

  segment(segment: Segment): void {
    const { findings, tree } = this.#partition;
    const whole = { start: 0, end: segment.sizeBytes };
    if (!this.#isFirst && segment.base < this.#next) {
      findings.add('LOG-001', 'error', segment.file, 'The segment overlaps the previous one', whole, {
        expected: `${this.#next} or more`,
        actual: segment.base,
      });
    }
    if (segment.sizeBytes > Number(int32))
      findings.add(
        'LOG-006',
        'error',
        segment.file,
        'The file is longer than the positions in an index allow',
        whole,
      );
    if (segment.sizeBytes > limits.fileBytes.most) findings.addLimit('LOG-002', segment.file, 'fileBytes');
    for (const visitor of this.#visitors) visitor.segment?.(segment);
    let isFirstHere = true;
    withFile(tree, segment.file, (source) => {
      for (const step of scanBatches(new Window(source))) {
        if (step.kind === 'damage') this.#damage(step, segment);
        else {
          this.#batch(step, segment, isFirstHere);
          isFirstHere = false;
        }
      }
    });
    for (const visitor of this.#visitors) visitor.segmentEnd?.(segment, this.#next);
  }

  /** Reports bytes that are no batch. In the last segment they can come from a crash. */
  #damage(damage: Damage, segment: Segment): void {
    // The next start truncates a torn end of the last segment. That is only a note, unless it removes offsets
    // below the high watermark.
    const isCut = damage.isTail && isRecovered(this.#partition, segment.end) && segment.end === undefined;
    // Zeros may be preallocated, so they do not show that records were there.
    const loss = isCut && !damage.isZeros ? this.#lossByTruncation(segment) : undefined;
    const isCrash = isCut && loss === undefined;
    const requirement = damage.isTail ? (damage.isZeros ? 'RCV-006' : 'RCV-002') : 'LOG-002';
    const what = damage.isTail
      ? damage.isZeros
        ? 'Zeros follow the last batch'
        : 'The tail is torn'
      : 'There is no batch here';
    const mend = isCut ? `; the next start truncates it${loss ?? ''}` : '';
    this.#isDamaged = true;
    const { findings, path } = this.#partition;
    if (!isCrash) findings.addCause(path, segment.file);
    findings.add(requirement, isCrash ? 'note' : 'error', segment.file, `${what}: ${damage.why}${mend}`, {
      start: damage.position,
      end: damage.end,
    });
    if (damage.limit) findings.addLimit('LOG-002', segment.file, damage.limit);
  }

  /** Names the offsets below the stored high watermark that are lost if the log is truncated here, if any. */
  #lossByTruncation({ base }: Segment): string | undefined {
    const end = this.#next > base ? this.#next : base;
    const highWatermark = this.#partition.highWatermark?.offset ?? 0n;
    if (highWatermark <= end) return undefined;
    return `, and loses the offsets ${end} to ${highWatermark - 1n}, which are below the high watermark`;
  }

  #batch(scanned: ScannedBatch, segment: Segment, isFirstHere: boolean): void {
    const { batch } = scanned;
    const { findings, path, isMarked } = this.#partition;
    const span = { start: scanned.position, end: scanned.end };
    if (!batch.crcValid) {
      this.#isDamaged = true;
      const isCut =
        scanned.end >= segment.sizeBytes &&
        segment.end === undefined &&
        isRecovered(this.#partition, undefined) &&
        !isMarked; // Then the batch was complete when the node stopped.
      const loss = isCut ? this.#lossByTruncation(segment) : undefined;
      const isCrash = isCut && loss === undefined;
      if (!isCrash) findings.addCause(path, segment.file);
      const mend = isCut ? `; the next start truncates it${loss ?? ''}` : '';
      const message = `The checksum of the batch at offset ${batch.baseOffset} is wrong${mend}`;
      findings.add(isCrash ? 'RCV-003' : 'LOG-002', isCrash ? 'note' : 'error', segment.file, message, span, {
        actual: hex32(batch.crc),
      });
    }
    this.#order(scanned, segment, isFirstHere);
    if (batch.crcValid) {
      this.#traces.hasHoles ||= batch.recordsCount <= batch.lastOffsetDelta;
      this.#traces.hasKeyless ||= batch.records.some(({ key }) => key === null);
      this.#hasUnreadRecords ||= scanned.isHuge;
      checkRecords(this.#partition, scanned, segment);
      for (const visitor of this.#visitors) visitor.batch?.(scanned, segment);
    }
    const last = lastOffset(batch);
    if (batch.crcValid || last < this.#next + int32)
      this.#next = last + 1n > this.#next ? last + 1n : this.#next;
    this.#isFirst = false;
  }

  /** Compares offsets and epochs with those of the previous batch. */
  #order(scanned: ScannedBatch, segment: Segment, isFirstHere: boolean): void {
    const { batch } = scanned;
    const { findings } = this.#partition;
    const span = { start: scanned.position, end: scanned.position + 8 };
    const wrong = (
      id: 'LOG-001' | 'LOG-002' | 'LOG-006',
      message: string,
      expected: string,
      actual: bigint | number,
    ) => findings.add(id, 'error', segment.file, message, span, { expected, actual });
    if (isFirstHere && batch.baseOffset < segment.base)
      wrong(
        'LOG-001',
        'The first batch begins before the offset in the name',
        `${segment.base} or more`,
        batch.baseOffset,
      );
    else if (!this.#isFirst && batch.baseOffset < this.#next)
      wrong('LOG-002', 'The batch overlaps the previous one', `${this.#next} or more`, batch.baseOffset);
    if (batch.lastOffsetDelta < 0)
      wrong('LOG-002', 'The last offset is lower than the base offset', '0 or more', batch.lastOffsetDelta);
    if (lastOffset(batch) - segment.base > int32)
      wrong(
        'LOG-006',
        'The batch is farther from the base offset than an index allows',
        `${int32}`,
        lastOffset(batch) - segment.base,
      );
    this.#gap(batch, segment, span);
    if (batch.magic < 2) return;
    const epochSpan = { start: scanned.position + 12, end: scanned.position + 16 };
    if (batch.partitionLeaderEpoch < this.#epoch) {
      const message = `The leader epoch of the batch at offset ${batch.baseOffset} is lower than the previous one`;
      const compared = { expected: `${this.#epoch} or more`, actual: batch.partitionLeaderEpoch };
      findings.add('LOG-002', 'error', segment.file, message, epochSpan, compared);
    } else if (batch.crcValid) this.#epoch = batch.partitionLeaderEpoch;
  }

  /** Records missing offsets. */
  #gap(batch: ParsedBatch, segment: Segment, span: Span): void {
    const expected = this.#isFirst ? segment.base : this.#next;
    if (batch.baseOffset <= expected) return;
    this.#hasGaps = true;
    if (!this.#isDamaged && this.#gaps.length < mostGaps)
      this.#gaps.push({ file: segment.file, span, expected, actual: batch.baseOffset });
  }

  /** Reports missing offsets, which are normal only in compacted logs. */
  #reportGaps(): void {
    const mayLack = this.#gaps.length > 0 && mayLackOffsets(this.#partition, this.#traces);
    if (mayLack === true) return;
    const [severity, why] =
      mayLack === 'unknown'
        ? (['note', 'as in a copy of a compacted log'] as const)
        : (['warning', 'and the topic is not compacted'] as const);
    for (const { file, span, expected, actual } of this.#gaps) {
      const message = `Offsets ${expected} to ${actual - 1n} are missing, ${why}`;
      this.#partition.findings.add('LOG-001', severity, file, message, span, { expected, actual });
    }
  }
}

interface Gap {
  readonly file: string;
  readonly span: Span;
  readonly expected: bigint;
  readonly actual: bigint;
}

const hex32 = (value: number): string => value.toString(16).padStart(8, '0');
