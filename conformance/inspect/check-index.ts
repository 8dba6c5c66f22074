/**
 * Compares offset and time indexes with the batches during the pass over the log.
 *
 * Shape   each index is read entry by entry, so neither the index nor the segment is in memory as a whole.
 * Units   positions are bytes of the `.log`, spans bytes of the index.
 * Source  spec/text/13-index.md. OURS: an entry whose offset is not the end of an append, or whose timestamp
 *         is not the largest so far, is a warning, because lookups still work but Kafka never writes it.
 */

import type { RequirementId } from '../../spec/requirements/index.ts';
import { limits } from '../driver/limits.ts';
import { lastOffset } from '../wire/batch.ts';
import {
  type OffsetEntry,
  offsetEntry,
  offsetEntryBytes,
  type TimeEntry,
  timeEntry,
  timeEntryBytes,
  usedEntries,
} from './index-entries.ts';
import type { LogVisitor, Segment } from './log-visitor.ts';
import type { Partition } from './partition.ts';
import { addRepairable } from './repairable.ts';
import type { ScannedBatch } from './segment-scan.ts';
import type { ByteSource } from './source.ts';
import { Window } from './source.ts';

/** One index file, read by a cursor. */
abstract class IndexCheck<Entry> implements LogVisitor {
  protected readonly partition: Partition;
  protected readonly window: Window;
  protected readonly file: string;
  protected readonly used: number;
  readonly #entryBytes: number;
  readonly #requirement: RequirementId;
  #wrongEntries = 0;
  protected at = 0;
  protected end: bigint | undefined;

  constructor(
    partition: Partition,
    source: ByteSource,
    file: string,
    entryBytes: number,
    requirement: RequirementId,
  ) {
    this.partition = partition;
    this.window = new Window(source);
    this.file = file;
    this.#entryBytes = entryBytes;
    this.#requirement = requirement;
    this.used = usedEntries(this.window, entryBytes);
  }

  protected abstract read(bytes: Uint8Array): Entry;

  segment(segment: Segment): void {
    this.end = segment.end;
    const { sizeBytes } = this.window;
    if (sizeBytes > limits.fileBytes.most)
      this.partition.findings.addLimit(this.#requirement, this.file, 'fileBytes');
    const mustBeTrimmed = segment.end !== undefined || this.partition.stop === 'clean';
    if (sizeBytes % this.#entryBytes !== 0) {
      const start = sizeBytes - (sizeBytes % this.#entryBytes);
      this.wrong('LOG-007', `The file ends inside an entry of ${this.#entryBytes} bytes`, {
        start,
        end: sizeBytes,
      });
    } else if (mustBeTrimmed && this.used * this.#entryBytes < sizeBytes) {
      const why = segment.end === undefined ? 'after a clean stop' : 'of a closed segment';
      const span = { start: this.used * this.#entryBytes, end: sizeBytes };
      this.wrong('LOG-007', `An index ${why} ends in empty entries`, span);
    }
  }

  /** The entry at the cursor, or `undefined` after the last one. */
  protected current(): Entry | undefined {
    if (this.at >= this.used) return undefined;
    return this.read(this.window.bytes(this.at * this.#entryBytes, this.#entryBytes));
  }

  protected wrong(requirement: RequirementId, message: string, span: { start: number; end: number }): void {
    addRepairable(
      this.partition,
      requirement,
      { file: this.file, ...(this.end !== undefined && { segmentEnd: this.end }) },
      message,
      span,
    );
  }

  /**
   * Reports the entry at the cursor. `part` is the byte range of the wrong field within the entry. After too
   * many wrong entries the rest of the index is skipped.
   */
  protected wrongEntry(message: string, part: readonly [number, number] = [0, this.#entryBytes]): void {
    const start = this.at * this.#entryBytes;
    const span = { start: start + part[0], end: start + part[1] };
    this.wrong(this.#requirement, `Entry ${this.at}: ${message}`, span);
    this.#wrongEntries += 1;
    if (this.#wrongEntries <= limits.wrongIndexEntries.most || this.at >= this.used - 1) return;
    const rest = { start: start + this.#entryBytes, end: this.used * this.#entryBytes };
    this.partition.findings.addLimit(this.#requirement, this.file, 'wrongIndexEntries', rest);
    this.at = this.used;
  }

  /** Warns of an entry with which lookups still work, but which Kafka never writes. */
  protected oddEntry(message: string): void {
    const start = this.at * this.#entryBytes;
    const span = { start, end: start + this.#entryBytes };
    this.partition.findings.add(
      this.#requirement,
      'warning',
      this.file,
      `Entry ${this.at}: ${message}`,
      span,
    );
  }
}

/** Checks `.index`: each entry must point to the start of a batch. */
export class OffsetIndexCheck extends IndexCheck<OffsetEntry> {
  #before: OffsetEntry | undefined;
  /**
   * The entry of the current append, with its number. One of the batches in this append must end at its
   * offset; `endsOne` says that one has.
   */
  #open: { at: number; relative: number; endsOne: boolean } | undefined;

  constructor(partition: Partition, source: ByteSource, file: string) {
    super(partition, source, file, offsetEntryBytes, 'IDX-001');
  }

  protected override read(bytes: Uint8Array): OffsetEntry {
    return offsetEntry(bytes);
  }

  batch(scanned: ScannedBatch, segment: Segment): void {
    for (let entry = this.current(); entry && entry.position <= scanned.position; entry = this.current()) {
      this.#closeEntry();
      if (entry.position === scanned.position) this.#begin(entry, scanned, segment);
      else this.wrongEntry(`no batch begins at position ${entry.position}`, [4, 8]);
      this.#ascends(entry);
      this.at += 1;
    }
    const open = this.#open;
    if (open === undefined || open.endsOne) return;
    const offset = segment.base + BigInt(open.relative);
    const { batch } = scanned;
    // After cleaning, the entry has the offset of the last remaining record.
    const kept =
      batch.recordsCount <= batch.lastOffsetDelta && batch.records.some((one) => one.offset === offset);
    open.endsOne = lastOffset(batch) === offset || kept || scanned.isHuge;
  }

  #begin(entry: OffsetEntry, { batch }: ScannedBatch, segment: Segment): void {
    const offset = segment.base + BigInt(entry.relative);
    if (batch.baseOffset > offset)
      this.wrongEntry(`offset ${offset} is before the batch it points to, at ${batch.baseOffset}`, [0, 4]);
    else this.#open = { at: this.at, relative: entry.relative, endsOne: false };
  }

  #ascends(entry: OffsetEntry): void {
    const before = this.#before;
    if (before && entry.relative <= before.relative)
      this.wrongEntry('its offset is not greater than that of the previous entry', [0, 4]);
    if (before && entry.position <= before.position)
      this.wrongEntry('its position is not greater than that of the previous entry', [4, 8]);
    this.#before = entry;
  }

  /** Checks at the end of an append whether one of its batches ended at the entry's offset. */
  #closeEntry(): void {
    const open = this.#open;
    this.#open = undefined;
    if (open === undefined || open.endsOne) return;
    const now = this.at;
    this.at = open.at;
    this.oddEntry(
      `no batch between its position and the next entry ends at its offset (base + ${open.relative})`,
    );
    this.at = now;
  }

  segmentEnd(segment: Segment, nextOffset: bigint): void {
    const last = this.#open;
    if (last && segment.base + BigInt(last.relative) >= nextOffset) {
      this.at -= 1;
      this.wrongEntry(
        `offset ${segment.base + BigInt(last.relative)} is beyond the segment, which ends at ${nextOffset}`,
        [0, 4],
      );
      this.at += 1;
    } else this.#closeEntry();
    for (; this.current() !== undefined; this.at += 1)
      this.wrongEntry('no batch begins at its position', [4, 8]);
  }
}

/** Checks `.timeindex`: no record up to the offset of an entry may have a later timestamp. */
export class TimeIndexCheck extends IndexCheck<TimeEntry> {
  #before: TimeEntry | undefined;
  #largest = -1n;
  /** The largest timestamp before the current batch. */
  #largestBefore = -1n;
  #last = -1n;
  #sawBatches = false;

  constructor(partition: Partition, source: ByteSource, file: string) {
    super(partition, source, file, timeEntryBytes, 'IDX-003');
  }

  protected override read(bytes: Uint8Array): TimeEntry {
    return timeEntry(bytes);
  }

  batch({ batch }: ScannedBatch, segment: Segment): void {
    this.#sawBatches = true;
    const last = lastOffset(batch);
    // Entries with offsets before this batch can be checked now.
    while (this.#decide(segment, batch.baseOffset - 1n));
    this.#largestBefore = this.#largest;
    this.#last = last;
    if (batch.maxTimestamp > this.#largest) this.#largest = batch.maxTimestamp;
    while (this.#decide(segment, last));
    this.#largestBefore = this.#largest;
  }

  /** Checks the entry at the cursor if its offset is at most `upTo`. */
  #decide(segment: Segment, upTo: bigint): boolean {
    const entry = this.current();
    if (entry === undefined || segment.base + BigInt(entry.relative) > upTo) return false;
    const { timestamp, relative } = entry;
    this.#ascends(entry);
    // A batch that ends after the offset may have a later timestamp, because older releases index the record,
    // not the batch.
    const bound = segment.base + BigInt(relative) < this.#last ? this.#largestBefore : this.#largest;
    if (timestamp < bound)
      this.wrongEntry(`time ${timestamp} is earlier than ${bound}, which is at or before its offset`, [0, 8]);
    else if (timestamp !== this.#largest)
      this.oddEntry(`nothing up to its offset has the time ${timestamp}; the largest is ${this.#largest}`);
    this.#before = entry;
    this.at += 1;
    return true;
  }

  #ascends({ timestamp, relative }: TimeEntry): void {
    if (relative < 0) this.wrongEntry('its offset is before the segment', [8, 12]);
    if (this.#before && timestamp <= this.#before.timestamp)
      this.wrongEntry('it is not later than the previous entry', [0, 8]);
    if (this.#before && relative < this.#before.relative)
      this.wrongEntry('its offset is lower than that of the previous entry', [8, 12]);
  }

  segmentEnd(segment: Segment, nextOffset: bigint): void {
    while (this.#decide(segment, nextOffset - 1n));
    for (; this.current() !== undefined; this.at += 1) {
      this.wrongEntry(`its offset is beyond the segment, which ends at ${nextOffset}`, [8, 12]);
    }
    const isOver = segment.end !== undefined || this.partition.stop === 'clean';
    const last = this.#before?.timestamp ?? -1n;
    if (!isOver || !this.#sawBatches || last >= this.#largest) return;
    if (this.window.sizeBytes === 0) {
      const message =
        'It is empty: a lost time index is recreated empty at startup, and lookups scan the segment';
      this.partition.findings.add('IDX-003', 'note', this.file, message);
      return;
    }
    const span = { start: Math.max(0, this.used - 1) * timeEntryBytes, end: this.window.sizeBytes };
    this.wrong('IDX-003', `The last entry holds the time ${last}, the segment has ${this.#largest}`, span);
  }
}
