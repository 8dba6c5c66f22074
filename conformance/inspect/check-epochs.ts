/**
 * Compares `leader-epoch-checkpoint` with the leader epochs in the batches.
 *
 * Shape   the file has one entry for each epoch, with the offset of its first batch. The first entry can have
 *         the log start offset instead.
 * Source  kafka@1eb7644:storage/…/internals/epoch/LeaderEpochFileCache.java; KIP-101, KIP-279.
 */

import { addFlaws, type Span } from './finding.ts';
import { spanOf } from './java-text.ts';
import type { LogVisitor, Segment } from './log-visitor.ts';
import { epochsNeededFrom } from './ordinary-states.ts';
import type { Partition } from './partition.ts';
import { addRepairable } from './repairable.ts';
import type { ScannedBatch } from './segment-scan.ts';
import { type CheckpointRow, readCheckpoint } from './text-files.ts';

interface EpochEntry extends Span {
  readonly epoch: number;
  readonly start: number;
  readonly startOffset: bigint;
}

export class EpochCheck implements LogVisitor {
  readonly #partition: Partition;
  readonly #file: string;
  readonly #entries: readonly EpochEntry[];
  readonly #isReadable: boolean;
  /** The leader epoch of the last batch, and the offset after that batch. */
  #seen = -1;
  #next: bigint | undefined;
  /** The end offset of the current segment. */
  #end: bigint | undefined;
  /** The entry of the next epoch, which must not begin inside the batches of this one. */
  #following: EpochEntry | undefined;
  /** Index of the first entry whose epoch is not below the one of the latest batch. */
  #at = 0;
  #isForgottenTold = false;

  constructor(partition: Partition, file: string, bytes: Uint8Array) {
    this.#partition = partition;
    this.#file = file;
    const { rows, flaws } = readCheckpoint(bytes, 2);
    addFlaws(partition.findings, file, flaws);
    this.#isReadable = flaws.length === 0;
    this.#entries = rows.map(entryOf);
    this.#ascend();
  }

  #ascend(): void {
    for (const [at, entry] of this.#entries.entries()) {
      const before = this.#entries[at - 1];
      if (entry.epoch < 0 || entry.startOffset < 0n) this.#wrong('An entry is negative', entry);
      if (before && entry.epoch <= before.epoch)
        this.#wrong('The epoch is not greater than the previous one', entry);
      if (before && entry.startOffset <= before.startOffset)
        this.#wrong('The start offset is not greater than the previous one', entry);
    }
  }

  #wrong(message: string, span: Span | undefined, compared = {}): void {
    const place = { file: this.#file, ...(this.#end !== undefined && { segmentEnd: this.#end }) };
    addRepairable(this.#partition, 'CKP-006', place, message, span && spanOf(span), compared);
  }

  segment(segment: Segment): void {
    this.#end = segment.end;
  }

  batch({ batch }: ScannedBatch): void {
    const epoch = batch.partitionLeaderEpoch;
    if (!this.#isReadable || batch.magic < 2 || epoch < 0) return;
    const end = batch.baseOffset + BigInt(batch.lastOffsetDelta) + 1n;
    if (end <= epochsNeededFrom(this.#partition)) return;
    const [first] = this.#entries;
    if (first && end <= first.startOffset) {
      this.#forgottenStart(first, batch.baseOffset);
      return;
    }
    if (epoch !== this.#seen) {
      const entry = this.#entryOf(epoch);
      this.#following = this.#entries[entry === undefined ? this.#at : this.#at + 1];
      this.#firstOf(epoch, batch.baseOffset, entry);
    }
    this.#seen = epoch;
    this.#next = end;
    const following = this.#following;
    if (following && end > following.startOffset)
      this.#wrong(`Epoch ${following.epoch} begins inside the batches of epoch ${epoch}`, following, {
        expected: `${end} or more`,
        actual: following.startOffset,
      });
  }

  /** Finds the entry of an epoch by binary search, and sets the index `#at`. */
  #entryOf(epoch: number): EpochEntry | undefined {
    let [low, high] = [0, this.#entries.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#entries[middle]!.epoch < epoch) low = middle + 1;
      else high = middle;
    }
    this.#at = low;
    const found = this.#entries[this.#at];
    return found?.epoch === epoch ? found : undefined;
  }

  /**
   * Checks the first remaining batch of an epoch. Its entry has the same offset, or a lower one whose records
   * were deleted or cleaned.
   */
  #firstOf(epoch: number, base: bigint, entry: EpochEntry | undefined): void {
    if (entry === undefined) {
      this.#wrong(`Epoch ${epoch} has batches from offset ${base} on and no entry`, undefined);
      return;
    }
    const cut = epochsNeededFrom(this.#partition);
    const latest = base > cut ? base : cut;
    if (this.#seen < 0 && entry.startOffset > latest) {
      this.#forgottenStart(entry, latest);
      return;
    }
    const earliest = this.#seen < 0 ? 0n : (this.#next ?? 0n);
    if (entry.startOffset > latest || entry.startOffset < earliest)
      this.#wrong(`Epoch ${epoch} begins at a different offset in the log`, entry, {
        expected: earliest === latest ? latest : `${earliest} to ${latest}`,
        actual: entry.startOffset,
      });
  }

  /**
   * When the log start offset moves, the epochs are truncated at once, but the offset is written to its
   * checkpoint later. After a kill in between, the old log start offset returns without its epochs.
   */
  #forgottenStart(entry: EpochEntry, expected: bigint): void {
    // Only after a clean stop is the log start offset certain.
    if (this.#partition.stop !== 'clean' || this.#isForgottenTold) return;
    this.#isForgottenTold = true;
    const message = `Batches precede the first entry, of epoch ${entry.epoch}: a crash lost the log start that DeleteRecords had set`;
    this.#partition.findings.add('CKP-006', 'note', this.#file, message, spanOf(entry), {
      expected,
      actual: entry.startOffset,
    });
  }

  logEnd(end: bigint): void {
    const first = this.#entries[0];
    const cut = this.#partition.logStart;
    if (first && cut && this.#partition.stop === 'clean' && first.startOffset < cut.offset)
      this.#wrong(`The first epoch begins before the start of the log`, first, {
        expected: cut.offset,
        actual: first.startOffset,
      });
    for (const entry of this.#entries.filter(({ startOffset }) => startOffset > end))
      this.#wrong(`Epoch ${entry.epoch} begins after the end of the log`, entry, {
        expected: `${end} or less`,
        actual: entry.startOffset,
      });
  }
}

function entryOf({ words, start, end }: CheckpointRow): EpochEntry {
  return { epoch: Number(words[0]), startOffset: BigInt(words[1] ?? 0), start, end };
}
