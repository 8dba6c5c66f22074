/**
 * Compares `.txnindex` with the markers in the log: it must have one entry for each aborted transaction.
 *
 * Shape   the entries of a segment (34 bytes each, up to a limit) are held in memory during the pass over the
 *         log.
 * Units   offsets are bigint.
 * Source  kafka@1eb7644:storage/…/internals/log/TransactionIndex.java#sanityCheck,
 *         ProducerStateManager.java#lastStableOffset; KAFKA-5415 for what a cleaner keeps.
 */

import { limits } from '../driver/limits.ts';
import { controlTypeOf } from '../wire/batch.ts';
import { type AbortedEntry, abortedEntry, abortedEntryBytes } from './index-entries.ts';
import type { LogVisitor, Segment } from './log-visitor.ts';
import type { Partition } from './partition.ts';
import type { EndedTransaction, ProducerTable } from './producers.ts';
import { addRepairable } from './repairable.ts';
import { ruleOf } from './rules.ts';
import type { ScannedBatch } from './segment-scan.ts';
import { withFile } from './source.ts';

/** Passes each batch to the producer table, and compares aborted transactions with the index. */
export class TransactionCheck implements LogVisitor {
  readonly #partition: Partition;
  readonly #producers: ProducerTable;
  /** The base offsets of the segments that have a transaction index. */
  readonly #indexed: ReadonlySet<bigint>;
  /** The entries of the current segment, as they are in the file. */
  #entries: Uint8Array = new Uint8Array(0);
  /** For each entry, 1 once its marker was found. */
  #isMatched = new Uint8Array(0);
  /** The numbers of the entries, by the offsets of their markers. */
  readonly #byMarker = new Map<bigint, number>();
  /** Whether the file has further entries, beyond the limit. */
  #isCut = false;
  #file = '';
  #end: bigint | undefined;
  /** Whether the log is complete from its first offset on, without compaction. */
  #isComplete = true;
  #next: bigint | undefined;

  constructor(partition: Partition, producers: ProducerTable, indexed: ReadonlySet<bigint>) {
    this.#partition = partition;
    this.#producers = producers;
    this.#indexed = indexed;
  }

  segment(segment: Segment): void {
    this.#file = segment.file.replace(/log$/, 'txnindex');
    this.#end = segment.end;
    this.#isMatched = new Uint8Array(0);
    this.#byMarker.clear();
    this.#isCut = false;
    if (segment.base > (this.#next ?? 0n)) this.#isComplete = false;
    this.#next ??= segment.base;
    if (this.#indexed.has(segment.base)) this.#read(segment);
  }

  #read(segment: Segment): void {
    const { tree, findings } = this.#partition;
    withFile(tree, this.#file, (source) => {
      const count = Math.floor(source.sizeBytes / abortedEntryBytes);
      const { most } = limits.abortedTransactions;
      this.#isCut = count > most;
      if (this.#isCut) findings.addLimit(ruleOf.transactionIndex, this.#file, 'abortedTransactions');
      this.#entries = source.read(0, Math.min(count, most) * abortedEntryBytes);
      this.#isMatched = new Uint8Array(Math.floor(this.#entries.length / abortedEntryBytes));

      let before: AbortedEntry | undefined;
      for (const at of this.#isMatched.keys()) {
        const entry = this.#entryAt(at);
        this.#byMarker.set(entry.lastOffset, at);
        this.#sanity(entry, at, before, segment);
        before = entry;
      }
      if (source.sizeBytes % abortedEntryBytes !== 0) {
        const span = { start: count * abortedEntryBytes, end: source.sizeBytes };
        this.#wrong('The file ends inside an entry of 34 bytes', span);
      }
    });
  }

  #entryAt(at: number): AbortedEntry {
    return abortedEntry(this.#entries.subarray(at * abortedEntryBytes, (at + 1) * abortedEntryBytes));
  }

  #wrong(message: string, span: { start: number; end: number } | undefined, compared = {}): void {
    const place = { file: this.#file, ...(this.#end !== undefined && { segmentEnd: this.#end }) };
    addRepairable(this.#partition, ruleOf.transactionIndex, place, message, span, compared);
  }

  /** Reports a wrong field of entry `at`. `part` is the byte range of that field within the entry. */
  #wrongEntry(at: number, message: string, part: readonly [number, number], compared = {}): void {
    const start = at * abortedEntryBytes;
    this.#wrong(`Entry ${at}: ${message}`, { start: start + part[0], end: start + part[1] }, compared);
  }

  /** Checks what an entry must satisfy whatever the log contains. */
  #sanity(entry: AbortedEntry, at: number, before: AbortedEntry | undefined, segment: Segment): void {
    if (entry.version !== 0)
      this.#wrongEntry(at, 'its version is unknown', [0, 2], { expected: 0, actual: entry.version });
    if (entry.producerId < 0n) this.#wrongEntry(at, 'its producer id is negative', [2, 10]);
    if (entry.firstOffset < 0n || entry.firstOffset > entry.lastOffset)
      this.#wrongEntry(at, 'its first offset is negative or after its last offset', [10, 18], {
        expected: `0 to ${entry.lastOffset}`,
        actual: entry.firstOffset,
      });
    if (entry.lastOffset < segment.base)
      this.#wrongEntry(at, 'its last offset is before the segment', [18, 26]);
    if (entry.lastStableOffset < 0n || entry.lastStableOffset > entry.lastOffset + 1n)
      this.#wrongEntry(at, 'its last stable offset is beyond its last offset', [26, 34], {
        expected: `${entry.lastOffset + 1n} or less`,
        actual: entry.lastStableOffset,
      });
    if (before && entry.lastOffset <= before.lastOffset)
      this.#wrongEntry(at, 'its last offset is not greater than that of the previous entry', [18, 26]);
  }

  batch({ batch, position, end }: ScannedBatch, segment: Segment): void {
    if (this.#next !== undefined && batch.baseOffset > this.#next) this.#isComplete = false;
    if (batch.recordsCount <= batch.lastOffsetDelta) this.#isComplete = false;
    this.#next = batch.baseOffset + BigInt(batch.lastOffsetDelta) + 1n;

    const wasFull = this.#producers.isFull;
    const ended = this.#producers.add(batch);
    if (this.#producers.isFull && !wasFull)
      this.#partition.findings.addLimit('IDM-007', segment.file, 'producers', { start: position, end });

    if (!batch.control || batch.producerId < 0n || batch.records[0] === undefined) return;
    const at = this.#byMarker.get(batch.baseOffset);
    if (at !== undefined && controlTypeOf(batch.records[0]) === 'ABORT')
      this.#match(at, batch.producerId, ended);
    else if (ended?.isAborted && !this.#isCut)
      this.#wrong(
        `The transaction of producer ${ended.producerId} from ${ended.firstOffset} on, aborted at ${ended.lastOffset}, has no entry`,
        undefined,
      );
  }

  /**
   * Compares entry `at` with the transaction that its marker has ended. Where records are missing from the
   * log, the transaction may have begun earlier than the log shows.
   */
  #match(at: number, producerId: bigint, ended: EndedTransaction | undefined): void {
    const entry = this.#entryAt(at);
    this.#isMatched[at] = 1;
    const compare = (
      what: string,
      part: readonly [number, number],
      expected: bigint,
      actual: bigint,
    ): void => {
      if (expected !== actual)
        this.#wrongEntry(at, `its ${what} does not match the log`, part, { expected, actual });
    };
    compare('producer id', [2, 10], producerId, entry.producerId);
    if (ended === undefined || this.#producers.isFull) return;
    if (this.#isComplete) {
      compare('first offset', [10, 18], ended.firstOffset, entry.firstOffset);
      compare('last stable offset', [26, 34], ended.lastStableOffset, entry.lastStableOffset);
    } else if (entry.firstOffset > ended.firstOffset)
      compare('first offset', [10, 18], ended.firstOffset, entry.firstOffset);
  }

  segmentEnd(): void {
    for (const at of this.#isMatched.keys()) {
      if (this.#isMatched[at] === 1) continue;
      const { lastOffset } = this.#entryAt(at);
      this.#wrongEntry(at, `there is no ABORT marker at its last offset, ${lastOffset}`, [18, 26]);
    }
  }
}
