/**
 * The start offset of each leader epoch of a partition, with which replicas find the point where their logs
 * diverge.
 *
 * Shape   entries strictly increasing in epoch and in offset; each mutator returns whether it changed
 *         anything. `LeaderEpochStore` writes the file.
 * Units   start offsets are inclusive, end offsets exclusive.
 * Errors  none: an unknown epoch is answered with (−1, −1).
 * Source
 *         kafka@4.3.1:storage/src/main/java/org/apache/kafka/storage/internals/epoch/LeaderEpochFileCache.java;
 *         KIP-101, KIP-279
 */
import { assert } from '../../core/base/assert.ts';
import { type LeaderEpoch, leaderEpoch, NO_LEADER_EPOCH, type Offset, offset } from '../../core/base/ids.ts';
import type { Disk } from '../../core/ports/disk.ts';
import { isInt32, isSafeInteger, readRows, writeRows } from './checkpoint-file.ts';
import type { EpochEndOffset } from './log-results.ts';

export const LEADER_EPOCHS = 'leader-epoch-checkpoint';
const NO_OFFSET = -1 as Offset;

export interface EpochEntry {
  readonly epoch: LeaderEpoch;
  readonly startOffset: Offset;
}

/** The epochs of one log and where each began, both increasing. */
export class LeaderEpochCache {
  #entries: EpochEntry[];

  constructor(entries: readonly EpochEntry[] = []) {
    this.#entries = [...entries];
  }

  get entries(): readonly EpochEntry[] {
    return this.#entries;
  }

  get latest(): EpochEntry | undefined {
    return this.#entries.at(-1);
  }

  get earliest(): EpochEntry | undefined {
    return this.#entries[0];
  }

  /** The epoch in which the record at this offset was appended; `undefined` below the first entry. */
  epochAt(at: number): LeaderEpoch | undefined {
    return this.#entries.findLast((entry) => entry.startOffset <= at)?.epoch;
  }

  /**
   * Begins an epoch, and returns whether the cache has changed. It removes the entries whose epoch or start
   * offset is not below the new one. It does nothing if the epoch is the latest already and began no later.
   */
  assign(epoch: LeaderEpoch, startOffset: Offset): boolean {
    assert(epoch >= 0 && startOffset >= 0, 'an epoch that begins has a number and an offset');
    const { latest } = this;
    if (latest !== undefined && epoch === latest.epoch && startOffset >= latest.startOffset) return false;
    this.#entries = this.#entries.filter((entry) => entry.epoch < epoch && entry.startOffset < startOffset);
    this.#entries.push({ epoch, startOffset });
    return true;
  }

  /**
   * Removes the epochs that begin at or above the new log end offset. Returns whether the cache has changed.
   */
  truncateFromEnd(endOffset: Offset): boolean {
    const kept = this.#entries.filter((entry) => entry.startOffset < endOffset); // LEC-002
    return this.#keepOnly(kept);
  }

  /**
   * Removes the epochs below the new log start offset. The last one that began at or before it now begins
   * there. Returns whether the cache has changed.
   */
  truncateFromStart(startOffset: Offset): boolean {
    const straddling = this.#entries.findLast((entry) => entry.startOffset <= startOffset);
    if (straddling === undefined || straddling.startOffset === startOffset) {
      return this.#keepOnly(this.#entries.filter((entry) => entry.startOffset >= startOffset));
    }
    const later = this.#entries.filter((entry) => entry.startOffset > startOffset);
    this.#entries = [{ epoch: straddling.epoch, startOffset }, ...later];
    return true;
  }

  /**
   * Returns the largest known epoch up to the requested one, and the offset at which it ends. The latest
   * epoch ends at the log end offset. An epoch above it, or −1, gives (−1, −1). An epoch below all known ones
   * is returned itself, with the start of the first entry.
   */
  endOffsetFor(requested: LeaderEpoch, logEndOffset: Offset): EpochEndOffset {
    if (requested === this.latest?.epoch && requested >= 0) {
      return { leaderEpoch: requested, endOffset: logEndOffset }; // OLE-003
    }
    const next = this.#entries.find((entry) => entry.epoch > requested);
    if (requested === NO_LEADER_EPOCH || next === undefined) {
      return { leaderEpoch: NO_LEADER_EPOCH, endOffset: NO_OFFSET }; // OLE-004, OLE-008
    }
    const known = this.#entries.findLast((entry) => entry.epoch <= requested);
    // OLE-001, OLE-002, OLE-005, OLE-008
    return { leaderEpoch: known?.epoch ?? requested, endOffset: next.startOffset };
  }

  /** Replaces the entries with a subset of them, and returns whether any was removed. */
  #keepOnly(entries: EpochEntry[]): boolean {
    if (entries.length === this.#entries.length) return false;
    this.#entries = entries;
    return true;
  }
}

/**
 * Reads `leader-epoch-checkpoint`; entries that are not numbers make the file count as absent. Throws a
 * `DiskFault` if the file is malformed in another way.
 */
export function readLeaderEpochs(disk: Disk, directory: string): LeaderEpochCache {
  const rows = readRows(disk, `${directory}/${LEADER_EPOCHS}`, 2);
  const cache = new LeaderEpochCache();
  const isNumeric = rows.every(([epoch, start]) => isInt32(epoch!) && isSafeInteger(start!));
  if (!isNumeric) return cache; // CKP-003: rebuilt from batches.
  for (const [epoch, start] of rows) cache.assign(leaderEpoch(Number(epoch)), offset(Number(start)));
  return cache;
}

export function writeLeaderEpochs(disk: Disk, directory: string, cache: LeaderEpochCache): void {
  const rows = cache.entries.map(({ epoch, startOffset }) => [epoch, startOffset]);
  writeRows(disk, directory, LEADER_EPOCHS, rows);
}

/**
 * The cache of one log and its file. A change is written when the log is flushed, or by the manager's ticks
 * before that: a leader of a thousand partitions must not wait for a thousand syncs. After a crash, recovery
 * finds the epochs of all batches that were not flushed. Source: OURS. Kafka writes a new epoch at once, on a
 * thread that sends no heartbeats, and what was truncated later (KAFKA-15046).
 */
export class LeaderEpochStore {
  readonly cache: LeaderEpochCache;
  readonly #disk: Disk;
  readonly #directory: string;
  #written: readonly EpochEntry[];
  /** Called after each change of the cache. */
  changed: () => void = () => undefined;

  /** `written` is what the file contains. */
  constructor(disk: Disk, directory: string, cache: LeaderEpochCache, written: readonly EpochEntry[]) {
    this.#disk = disk;
    this.#directory = directory;
    this.cache = cache;
    this.#written = written;
  }

  /** Whether the file has the same entries as the cache. */
  get isWritten(): boolean {
    return areEntriesEqual(this.cache.entries, this.#written);
  }

  /** Writes the file, unless it is up to date. */
  write(): undefined {
    if (this.isWritten) return;
    writeLeaderEpochs(this.#disk, this.#directory, this.cache); // CKP-006
    this.#written = this.cache.entries;
  }

  /** Records that an epoch begins at `start`, as `LeaderEpochCache.assign` does. */
  begin(epoch: LeaderEpoch, start: Offset): undefined {
    if (this.cache.assign(epoch, start)) this.changed(); // LEC-001
  }

  /** Puts entries before the first one; the last of them may be the same epoch with an earlier start. */
  prepend(earlier: readonly EpochEntry[]): undefined {
    for (const { epoch, startOffset } of [...earlier, ...this.cache.entries])
      this.cache.assign(epoch, startOffset);
    this.changed();
  }

  /** Called after a truncation: removes the epochs that begin at or above the new end. */
  truncateFromEnd(end: Offset): undefined {
    if (this.cache.truncateFromEnd(end)) this.changed();
  }

  /**
   * Removes the epochs that end at or below a new log start offset, and moves the start of the next one
   * there.
   */
  truncateFromStart(start: Offset): undefined {
    if (this.cache.truncateFromStart(start)) this.changed();
  }
}

const areEntriesEqual = (some: readonly EpochEntry[], others: readonly EpochEntry[]): boolean =>
  some === others ||
  (some.length === others.length &&
    some.every(({ epoch, startOffset }, at) => {
      const other = others[at]!;
      return epoch === other.epoch && startOffset === other.startOffset;
    }));
