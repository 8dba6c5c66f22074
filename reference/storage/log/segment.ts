/**
 * One segment of a log: its files, from their creation to their removal. `indexed-segment.ts` has the rules
 * of its indexes.
 *
 * Shape   the log owns its segments; a segment does not know the others. A response that still sends from a
 *         segment pins it: the file stays open until the last pin is released, even if it is deleted.
 * Units   offsets count records; positions and sizes are bytes; timestamps are wall milliseconds.
 * Errors  `DiskFault` from the disk, and for a file that is larger than any segment.
 * Source  kafka@4.3.1:storage/src/main/java/org/apache/kafka/storage/internals/log/LogSegment.java
 */
import { assert } from '../../core/base/assert.ts';
import type { Offset, WallMs } from '../../core/base/ids.ts';
import type { LogConfig } from '../../core/config/topic-config.ts';
import { type Disk, DiskFault } from '../../core/ports/disk.ts';
import type { FileRegion } from '../../core/ports/network.ts';
import { LARGEST_RELATIVE_OFFSET, LARGEST_SEGMENT_BYTES, OffsetIndex } from '../index/offset-index.ts';
import { TimeIndex } from '../index/time-index.ts';
import { TransactionIndex } from '../markers/transaction-index.ts';
import { batchScanner } from './batch-scanner.ts';
import { IndexedSegment } from './indexed-segment.ts';
import type { SegmentStage, SegmentSuffix } from './names.ts';
import { SegmentFiles, type SegmentOptions } from './segment-files.ts';

/** The fields of an appended batch, so that its header is read once. */
export interface AppendedBatch {
  readonly bytes: Uint8Array;
  readonly lastOffset: Offset;
  readonly maxTimestampMs: number;
}

export class LogSegment extends IndexedSegment {
  readonly txnIndex: TransactionIndex;
  readonly createdAtMs: number;
  /** An earlier process has written its files. */
  readonly wasLoaded: boolean;
  readonly rollJitterMs: number;
  readonly #files: SegmentFiles;
  #firstBatchTimestampMs: number | undefined;
  #preallocated = false;
  /** The number of regions that are not released yet. The log file stays open while it is above 0. */
  #pins = 0;
  #closing = false;

  private constructor(
    disk: Disk,
    directory: string,
    base: Offset,
    made: SegmentOptions & { readonly fresh: boolean },
  ) {
    const { config, fresh, nowMs } = made;
    const files = new SegmentFiles(disk, directory, base, made.stage ?? '');
    const file = disk.open(files.path('log'), fresh ? 'create' : 'write');
    const sizeBytes = file.size();
    if (sizeBytes > LARGEST_SEGMENT_BYTES) {
      file.close();
      throw new DiskFault('EFBIG', files.path('log'), 'segment is too large'); // OURS: Kafka does not start.
    }

    const { segmentIndexBytes, indexIntervalBytes } = config;
    const offsetIndex = new OffsetIndex(disk, files.path('index'), base, segmentIndexBytes, fresh);
    const timeIndex = new TimeIndex(disk, files.path('timeindex'), base, segmentIndexBytes, fresh);
    super({ baseOffset: base, file, sizeBytes, offsetIndex, timeIndex, indexIntervalBytes }, fresh);
    this.#files = files;
    this.createdAtMs = nowMs;
    this.wasLoaded = !fresh;
    this.rollJitterMs = made.rollJitterMs;
    this.txnIndex = new TransactionIndex(disk, this.path('txnindex'), base, fresh);
  }

  /**
   * Creates an empty segment with its files. It discards the contents of existing files with the same names.
   */
  static create(disk: Disk, directory: string, base: Offset, made: SegmentOptions): LogSegment {
    // The transaction index of an earlier segment with this name does not apply to this one.
    const txnIndex = new SegmentFiles(disk, directory, base, made.stage ?? '').path('txnindex');
    if (disk.exists(txnIndex)) disk.remove(txnIndex);
    const segment = new LogSegment(disk, directory, base, { ...made, fresh: true });
    try {
      segment.#initializeFiles(made.config);
    } catch (error) {
      segment.close(); // Otherwise its file handle would leak.
      throw error;
    }
    return segment;
  }

  /**
   * Empties the log file, writes empty indexes, and preallocates the file of a live segment if the topic asks
   * for it.
   */
  #initializeFiles(config: LogConfig): void {
    if (this.sizeBytes > 0) this.truncateFile(0);
    this.offsetIndex.reset();
    this.timeIndex.reset();
    this.writeIndexes();
    if (config.preallocate && this.stage === '') this.#preallocate(config.segmentBytes);
  }

  /**
   * A new segment that takes the place of old ones when it is complete: its files are named `.cleaned` until
   * `PartitionLog.replaceSegments` swaps them in.
   * @requirement RCV-004
   */
  static createCleaned(disk: Disk, directory: string, base: Offset, made: SegmentOptions): LogSegment {
    return LogSegment.create(disk, directory, base, { ...made, stage: 'cleaned' });
  }

  /** Opens an existing segment. Throws a `DiskFault` if its log file is too large for a segment. */
  static open(disk: Disk, directory: string, base: Offset, made: SegmentOptions): LogSegment {
    return new LogSegment(disk, directory, base, { ...made, fresh: false });
  }

  /** The last extension of the file names, such as `cleaned`; '' for a live segment. */
  get stage(): SegmentStage {
    return this.#files.stage;
  }

  /** Where a file of the segment is now, whether it exists or not. */
  path(suffix: SegmentSuffix): string {
    return this.#files.path(suffix);
  }

  /** When the log file was last written, as the disk says. */
  get modifiedAtMs(): number {
    return this.#files.disk.modifiedAt(this.path('log'));
  }

  set modifiedAtMs(at: number) {
    for (const suffix of ['log', 'index', 'timeindex'] as const) {
      this.#files.disk.setModifiedAt(this.path(suffix), at as WallMs);
    }
  }

  /**
   * The time that retention compares: the greatest timestamp, or the file's modification time if no record
   * has one.
   */
  get largestTimestampMs(): number {
    return this.maxTimestampMs >= 0 ? this.maxTimestampMs : this.modifiedAtMs; // RET-014
  }

  /** Greatest timestamp of the first batch; −1 for an empty segment. */
  get firstTimestampMs(): number {
    if (this.sizeBytes > 0) this.#firstBatchTimestampMs ??= this.#readFirstTimestamp();
    return this.#firstBatchTimestampMs ?? -1;
  }

  /** Writes one batch at the end of the file, and updates the indexes. */
  append({ bytes, lastOffset, maxTimestampMs }: AppendedBatch): void {
    const position = this.sizeBytes;
    this.file.write(position, [bytes]);
    this.sizeBytes += bytes.length;
    if (position === 0) this.#firstBatchTimestampMs = maxTimestampMs;
    this.noteBatch(position, bytes.length, lastOffset, maxTimestampMs);
  }

  /** A region of the file, pinned until it is released. */
  region(position: number, length: number): FileRegion {
    assert(position + length <= this.sizeBytes, 'a region lies inside its segment');
    this.#pins++;
    let held = true;
    return {
      file: this.file,
      position,
      length,
      release: () => {
        if (!held) return;
        held = false;
        this.#pins--;
        this.#closeIfUnpinned();
      },
    };
  }

  /** Whether the batch at this position overflows the relative offsets of the segment. */
  isOverflowedAt(position: number): boolean {
    batchScanner.open(this.file, position, this.sizeBytes);
    return batchScanner.next() && batchScanner.lastOffset - this.baseOffset > LARGEST_RELATIVE_OFFSET;
  }

  /** Also forgets the timestamp of the first batch. The transaction index stays. */
  override forget(): void {
    super.forget();
    this.#firstBatchTimestampMs = undefined;
  }

  /** Cuts the log file to this size, without updating the indexes. */
  truncateFile(sizeBytes: number): void {
    this.file.truncate(sizeBytes);
    this.sizeBytes = sizeBytes;
  }

  /**
   * Finishes a segment that stops growing: adds its largest timestamp to the time index, writes the indexes,
   * and trims a preallocated file.
   */
  becomeInactive(): void {
    if (this.maxTimestampMs >= 0) this.timeIndex.maybeAppend(this.maxTimestampMs, this.offsetOfMaxTimestamp);
    this.writeIndexes(); // LOG-007
    if (this.#preallocated) this.truncateFile(this.sizeBytes); // LOG-014
    this.#preallocated = false;
  }

  /** Extends the file to the segment size. The zeros after the records are not part of the segment. */
  #preallocate(segmentBytes: number): void {
    this.file.truncate(segmentBytes); // LOG-014
    this.#preallocated = true;
  }

  writeIndexes(): void {
    this.offsetIndex.write();
    this.timeIndex.write();
  }

  flush(): void {
    this.writeIndexes();
    this.file.sync();
    this.offsetIndex.file.sync();
    this.timeIndex.file.sync();
    this.txnIndex.file.sync();
  }

  /** Closes the file when no response sends from it. */
  close(): void {
    this.#closing = true;
    this.#closeIfUnpinned();
  }

  /** Renames all files, without effect on open readers. @requirement LOG-010 RCV-004 */
  moveTo(stage: SegmentStage): void {
    this.#files.moveTo(stage);
    this.offsetIndex.file.moved(this.path('index'));
    this.timeIndex.file.moved(this.path('timeindex'));
    this.txnIndex.file.moved(this.path('txnindex'));
  }

  /** Closes the segment, and removes its files from the disk. */
  remove(): void {
    this.close();
    this.#files.remove();
  }

  /** Closes the log file if `close` was called and no region is pinned. */
  #closeIfUnpinned(): void {
    if (this.#closing && this.#pins === 0) this.file.close(); // RET-008
  }

  #readFirstTimestamp(): number {
    batchScanner.open(this.file, 0, this.sizeBytes);
    return batchScanner.next() ? batchScanner.maxTimestampMs : -1;
  }
}
