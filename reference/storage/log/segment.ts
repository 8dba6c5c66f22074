/**
 * One segment of a log: a file of batches and its two indexes.
 *
 * Shape   the log owns its segments; a segment does not know the others. A response that still sends from a
 *         segment pins it: the file stays open until the last pin is released, even if it is deleted.
 * Units   offsets count records; positions and sizes are bytes; timestamps are wall milliseconds.
 * Errors  `DiskFault` from the disk, and for a file that is larger than any segment.
 * Source  kafka@1eb7644:storage/src/main/java/org/apache/kafka/storage/internals/log/LogSegment.java
 */
import { assert } from '../../core/base/assert.ts';
import { type Offset, offset, type WallMs } from '../../core/base/ids.ts';
import type { LogConfig } from '../../core/config/topic-config.ts';
import { type Disk, DiskFault, type DiskFile } from '../../core/ports/disk.ts';
import type { FileRegion } from '../../core/ports/network.ts';
import { LARGEST_RELATIVE_OFFSET, LARGEST_SEGMENT_BYTES, OffsetIndex } from '../index/offset-index.ts';
import { TimeIndex } from '../index/time-index.ts';
import { TransactionIndex } from '../markers/transaction-index.ts';
import { batchScanner } from './batch-scanner.ts';
import { type BatchPosition, findBatch } from './find-batch.ts';
import type { SegmentStage, SegmentSuffix } from './names.ts';
import { mustRoll } from './roll-rule.ts';
import { SegmentFiles, type SegmentOptions } from './segment-files.ts';

/** The fields of an appended batch, so that its header is read once. */
export interface AppendedBatch {
  readonly bytes: Uint8Array;
  readonly lastOffset: Offset;
  readonly maxTimestampMs: number;
}

export class LogSegment {
  readonly baseOffset: Offset;
  readonly file: DiskFile;
  readonly offsetIndex: OffsetIndex;
  readonly timeIndex: TimeIndex;
  readonly txnIndex: TransactionIndex;
  readonly createdAtMs: number;
  /** An earlier process has written its files. */
  readonly wasLoaded: boolean;
  readonly rollJitterMs: number;
  /** The number of bytes between two index entries. */
  indexIntervalBytes: number;
  readonly #files: SegmentFiles;
  #sizeBytes: number;
  /** `undefined` while only the time index has it. */
  #maxTimestampMs: number | undefined;
  #offsetOfMaxTimestamp: Offset;
  #bytesSinceLastEntry = 0;
  #indexesChecked: boolean;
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
    this.#files = new SegmentFiles(disk, directory, base, made.stage ?? '');
    this.baseOffset = base;
    this.#offsetOfMaxTimestamp = base;
    this.#maxTimestampMs = fresh ? -1 : undefined;
    this.#indexesChecked = fresh;
    this.createdAtMs = nowMs;
    this.wasLoaded = !fresh;
    this.rollJitterMs = made.rollJitterMs;
    this.indexIntervalBytes = config.indexIntervalBytes;

    this.file = disk.open(this.path('log'), fresh ? 'create' : 'write');
    this.#sizeBytes = this.file.size();
    if (this.#sizeBytes > LARGEST_SEGMENT_BYTES) {
      this.file.close();
      throw new DiskFault('EFBIG', this.path('log'), 'segment is too large'); // OURS: Kafka does not start.
    }

    const { segmentIndexBytes } = config;
    this.offsetIndex = new OffsetIndex(disk, this.path('index'), base, segmentIndexBytes, fresh);
    this.timeIndex = new TimeIndex(disk, this.path('timeindex'), base, segmentIndexBytes, fresh);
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
    } catch (fault) {
      segment.close(); // Otherwise its file handle would leak.
      throw fault;
    }
    return segment;
  }

  /**
   * Empties the log file, writes empty indexes, and preallocates the file of a live segment if the topic asks
   * for it.
   */
  #initializeFiles(config: LogConfig): void {
    if (this.#sizeBytes > 0) this.truncateFile(0);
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

  get sizeBytes(): number {
    return this.#sizeBytes;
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
    if (this.#sizeBytes > 0) this.#firstBatchTimestampMs ??= this.#readFirstTimestamp();
    return this.#firstBatchTimestampMs ?? -1;
  }

  /**
   * Greatest timestamp of any batch; −1 for an empty segment. A closed segment's last time index entry holds
   * it.
   */
  get maxTimestampMs(): number {
    if (this.#maxTimestampMs === undefined) this.checkIndexes(); // A rebuild sets it.
    if (this.#maxTimestampMs === undefined) {
      const { timestampMs, offset: upTo } = this.timeIndex.last;
      this.#maxTimestampMs = timestampMs;
      this.#offsetOfMaxTimestamp = upTo;
    }
    return this.#maxTimestampMs;
  }

  /** Last offset of the first batch that carries the greatest timestamp. */
  get offsetOfMaxTimestamp(): Offset {
    return this.maxTimestampMs < 0 ? this.baseOffset : this.#offsetOfMaxTimestamp;
  }

  /**
   * Loads the indexes at their first use, and rebuilds them from the log file if they are invalid. OURS:
   * Apache Kafka trusts them; here an invalid index must not change the result (IDX-005).
   */
  checkIndexes(): void {
    if (this.#indexesChecked) return;
    this.#indexesChecked = true;
    const endOfPossible = offset(this.baseOffset + LARGEST_RELATIVE_OFFSET + 1);
    const isSane = this.offsetIndex.isSane(this.#sizeBytes) && this.timeIndex.isSane(endOfPossible);
    if (!isSane || (this.timeIndex.count === 0 && this.#sizeBytes > 0)) this.rebuildIndexes(); // RCV-033
  }

  /**
   * Rebuilds the indexes from the batch headers, without checking CRCs. It stops at an invalid header: below
   * the recovery point this is the first code that reads it.
   * @requirement IDX-004
   */
  rebuildIndexes(): void {
    this.forget();
    let next: number = this.baseOffset;
    batchScanner.open(this.file, 0, this.#sizeBytes);
    while (batchScanner.next() && this.canFollow(next, batchScanner)) {
      const { position, sizeBytes, lastOffset, maxTimestampMs } = batchScanner;
      this.noteBatch(position, sizeBytes, offset(lastOffset), maxTimestampMs);
      next = lastOffset + 1;
    }
  }

  /** Whether a batch with these offsets may follow the offsets below `next` in this segment. */
  canFollow(next: number, { baseOffset, lastOffset }: Offsets): boolean {
    const isInOrder = baseOffset >= next && lastOffset >= baseOffset;
    return isInOrder && lastOffset - this.baseOffset <= LARGEST_RELATIVE_OFFSET;
  }

  /** Whether the segment must be closed before this batch may enter. */
  shouldRoll(config: LogConfig, batch: AppendedBatch, nowMs: number): boolean {
    const view = {
      baseOffset: this.baseOffset,
      sizeBytes: this.#sizeBytes,
      firstBatchTimestampMs: this.firstTimestampMs,
      createdAtMs: this.createdAtMs,
      rollJitterMs: this.rollJitterMs,
      indexesAreFull: this.offsetIndex.isFull || this.timeIndex.isFull,
      incoming: {
        sizeBytes: batch.bytes.length,
        lastOffset: batch.lastOffset,
        maxTimestampMs: batch.maxTimestampMs,
      },
    };
    return mustRoll(view, config, nowMs);
  }

  /** Writes one batch at the end of the file, and updates the indexes. */
  append({ bytes, lastOffset, maxTimestampMs }: AppendedBatch): void {
    const position = this.#sizeBytes;
    this.file.write(position, [bytes]);
    this.#sizeBytes += bytes.length;
    if (position === 0) this.#firstBatchTimestampMs = maxTimestampMs;
    this.noteBatch(position, bytes.length, lastOffset, maxTimestampMs);
  }

  /**
   * Updates the greatest timestamp for a batch that is in the file, and adds index entries if the index
   * interval has passed. Recovery calls it for each batch, too.
   */
  noteBatch(position: number, sizeBytes: number, last: Offset, maxTimestampMs: number): void {
    if (maxTimestampMs > this.maxTimestampMs) {
      this.#maxTimestampMs = maxTimestampMs;
      this.#offsetOfMaxTimestamp = last;
    }
    // The entries are added before the batch is counted, and name the position at which the batch begins.
    if (this.#bytesSinceLastEntry > this.indexIntervalBytes) {
      this.offsetIndex.append(last, position); // IDX-001, IDX-002, IDX-007
      this.timeIndex.maybeAppend(this.maxTimestampMs, this.#offsetOfMaxTimestamp); // IDX-003
      this.#bytesSinceLastEntry = 0;
    }
    this.#bytesSinceLastEntry += sizeBytes;
  }

  /**
   * The first batch whose last offset is at or after the target; `undefined` when the segment ends before.
   */
  find(target: Offset): BatchPosition | undefined {
    this.checkIndexes();
    return findBatch(this, target, this.offsetIndex.lookupPosition(target));
  }

  /** A region of the file, pinned until it is released. */
  region(position: number, length: number): FileRegion {
    assert(position + length <= this.#sizeBytes, 'a region lies inside its segment');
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

  /**
   * After loading: walks the batches after the last index entry, so that appends can resume. Returns where
   * the records end and where the last whole batch ends. It rebuilds indexes that do not match the batches.
   */
  resume(): { readonly endOffset: Offset; readonly endPosition: number } {
    this.checkIndexes();
    const walked = this.#scanTail();
    if (walked !== undefined && this.#indexesEndBefore(walked.endOffset)) return walked;
    this.rebuildIndexes(); // The last entry pointed at no batch, or not at the one it names.
    return this.#scanTail() ?? { endOffset: this.baseOffset, endPosition: 0 };
  }

  /**
   * Whether all entries of both indexes are below `endOffset`. An index entry beyond the last record would
   * conflict with the next append.
   */
  #indexesEndBefore(endOffset: Offset): boolean {
    const { offsetIndex, timeIndex } = this;
    const offsets = offsetIndex.count === 0 || offsetIndex.entry(offsetIndex.count - 1).offset < endOffset;
    return offsets && (timeIndex.count === 0 || timeIndex.last.offset < endOffset);
  }

  /**
   * Scans the batches from the last index entry on, and returns where they end, or `undefined` if no batch is
   * there. It updates the greatest timestamp and the bytes since that entry.
   */
  #scanTail(): { endOffset: Offset; endPosition: number } | undefined {
    const { count } = this.offsetIndex;
    const start = count === 0 ? 0 : this.offsetIndex.entry(count - 1).position;
    let end: number = this.baseOffset;
    let upTo: number | undefined;
    this.#bytesSinceLastEntry = 0;

    batchScanner.open(this.file, start, this.#sizeBytes);
    while (batchScanner.next() && this.canFollow(end, batchScanner)) {
      end = batchScanner.lastOffset + 1;
      upTo = batchScanner.position + batchScanner.sizeBytes;
      this.#bytesSinceLastEntry += batchScanner.sizeBytes;
      if (batchScanner.maxTimestampMs > this.maxTimestampMs) {
        this.#maxTimestampMs = batchScanner.maxTimestampMs;
        this.#offsetOfMaxTimestamp = offset(batchScanner.lastOffset);
      }
    }

    if (upTo === undefined) return undefined;
    return { endOffset: offset(end), endPosition: upTo };
  }

  /** Whether the batch at this position overflows the relative offsets of the segment. */
  isOverflowedAt(position: number): boolean {
    batchScanner.open(this.file, position, this.#sizeBytes);
    return batchScanner.next() && batchScanner.lastOffset - this.baseOffset > LARGEST_RELATIVE_OFFSET;
  }

  /**
   * Clears the offset index, the time index and the cached timestamps before a rebuild. The transaction index
   * stays.
   */
  forget(): void {
    this.offsetIndex.reset();
    this.timeIndex.reset();
    this.#indexesChecked = true;
    this.#maxTimestampMs = -1;
    this.#offsetOfMaxTimestamp = this.baseOffset;
    this.#bytesSinceLastEntry = 0;
    this.#firstBatchTimestampMs = undefined;
  }

  /** Cuts the log file to this size, without updating the indexes. */
  truncateFile(sizeBytes: number): void {
    this.file.truncate(sizeBytes);
    this.#sizeBytes = sizeBytes;
  }

  /**
   * Finishes a segment that stops growing: adds its largest timestamp to the time index, writes the indexes,
   * and trims a preallocated file.
   */
  becomeInactive(): void {
    if (this.maxTimestampMs >= 0) this.timeIndex.maybeAppend(this.maxTimestampMs, this.#offsetOfMaxTimestamp);
    this.writeIndexes(); // LOG-007
    if (this.#preallocated) this.truncateFile(this.#sizeBytes); // LOG-014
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
    batchScanner.open(this.file, 0, this.#sizeBytes);
    return batchScanner.next() ? batchScanner.maxTimestampMs : -1;
  }
}

interface Offsets {
  readonly baseOffset: number;
  readonly lastOffset: number;
}
