/**
 * Finds lost, skipped, changed and duplicate records of one partition, in what all clients of a history have
 * sent and read. It takes every operation once, and finds at the end what needs the whole history.
 *
 * A *process* is one client, and a *line* the position of an operation in the history (`operations.ts`).
 */
import type { Report, Unread } from './anomalies.ts';
import { coverageOf, type OffsetRange } from './offset-ranges.ts';
import { isDurable, isIdempotent, type Poll, type Send } from './operations.ts';
import type { Progress } from './process-positions.ts';
import { type Acknowledged, checkSends, type KnownLog } from './process-sends.ts';
import type { EndOf } from './transactions.ts';

/** One value. A line of 0 means never. */
interface KnownRecord {
  readonly value: string;
  /** The lowest, if the value is at several. */
  offset: number | undefined;
  send: Send | undefined;
  readLine: number;
  committedReadLine: number;
  sendLine: number;
  isMissing: boolean;
}

/** Offsets that a process has read past. */
interface PassedRange extends OffsetRange {
  readonly line: number;
}

/** Whether readers with read_committed get the records of the send, if they were written. */
const isForAllReaders = ({ transaction }: Send, endOf: EndOf): boolean =>
  transaction === undefined || ['committed', 'visible'].includes(endOf(transaction));

export class PartitionRecords {
  readonly #name: string;
  readonly #report: Report;
  readonly #byValue = new Map<string, KnownRecord>();
  readonly #byOffset = new Map<number, KnownRecord>();
  readonly #passed = { read_committed: [] as PassedRange[], read_uncommitted: [] as PassedRange[] };
  readonly #covered: OffsetRange[] = [];
  readonly #sendsByProcess = new Map<string, Acknowledged[]>();
  /** The values at several offsets. Whether that is allowed depends on a send that may complete later. */
  readonly #copies = new Map<KnownRecord, { readonly offsets: string; readonly line: number }>();
  #deletedBefore = 0;
  #finalLine = 0;

  constructor(name: string, report: Report) {
    this.#name = name;
    this.#report = report;
  }

  sent(send: Send, line: number): void {
    send.values.forEach((value, at) => {
      const known = this.#of(value);
      known.send = send;
      known.sendLine = line;
      if (isDurable(send) && send.offset !== undefined) this.#isAt(known, send.offset + at, line);
    });
    if (send.result !== 'ok') return;
    this.#sendsByProcess.getOrInsert(send.process, []).push({ send, line });
  }

  read({ records, isolation = 'read_uncommitted' }: Poll, { covered, passed }: Progress, line: number): void {
    for (const [offset, value] of records) {
      const known = this.#of(value);
      known.readLine ||= line;
      if (isolation === 'read_committed') known.committedReadLine ||= line;
      this.#isAt(known, offset, line);
    }
    for (const { from, to } of passed) this.#passed[isolation].push({ from, to, line });
    if (covered !== undefined) this.#covered.push(covered);
    if (covered?.to === Number.POSITIVE_INFINITY) this.#finalLine = line;
  }

  /** The number of different values or offsets, whichever is higher. */
  get size(): number {
    return Math.max(this.#byValue.size, this.#byOffset.size);
  }

  transactionOf(value: string): string | undefined {
    return this.#byValue.get(value)?.send?.transaction;
  }

  deleted(before: number): void {
    this.#deletedBefore = Math.max(this.#deletedBefore, before);
  }

  end(endOf: EndOf): void {
    for (const known of this.#byValue.values()) this.#checkAborted(known, endOf);
    for (const [{ value, send }, { offsets, line }] of this.#copies)
      if (send !== undefined && isIdempotent(send))
        this.#report('duplicate-record', line, `${this.#name} has "${value}" at offsets ${offsets}`);
    this.#checkSends(endOf);
    const sorted = [...this.#byOffset.keys()].sort((one, other) => one - other);
    const missing = new Set<number>();
    for (const isolation of ['read_uncommitted', 'read_committed'] as const)
      this.#checkPassed(sorted, isolation, missing, endOf);
  }

  /** Whether a process has read the partition to its end after all faults. */
  get hasFinalRead(): boolean {
    return this.#finalLine > 0;
  }

  /** After `end`, lists the records that must be in the log, and were neither read nor found missing. */
  unread(endOf: EndOf): Unread[] {
    // A deletion may have taken a record whose offset nobody knows, if a final read has not found it.
    const mayBeDeleted = ({ offset, sendLine }: KnownRecord): boolean =>
      offset === undefined
        ? this.#deletedBefore > 0 && sendLine < this.#finalLine
        : offset < this.#deletedBefore;
    const open = [...this.#byValue.values()].filter(
      (known) =>
        known.send !== undefined &&
        isDurable(known.send) &&
        isForAllReaders(known.send, endOf) &&
        known.readLine === 0 &&
        !known.isMissing &&
        !mayBeDeleted(known),
    );
    return open[0] ? [{ partition: this.#name, records: open.length, line: open[0].sendLine }] : [];
  }

  #of(value: string): KnownRecord {
    return this.#byValue.getOrInsertComputed(value, () => ({
      value,
      offset: undefined,
      send: undefined,
      readLine: 0,
      committedReadLine: 0,
      sendLine: 0,
      isMissing: false,
    }));
  }

  #isAt(known: KnownRecord, offset: number, line: number): void {
    const there = this.#byOffset.get(offset);
    const { value } = known;
    if (there === undefined) this.#byOffset.set(offset, known);
    else if (there !== known)
      this.#report(
        'changed-record',
        line,
        `${this.#name} has "${there.value}" and "${value}" at offset ${offset}`,
      );
    known.offset ??= offset;
    if (known.offset !== offset && !this.#copies.has(known))
      this.#copies.set(known, { offsets: `${known.offset} and ${offset}`, line });
    known.offset = Math.min(known.offset, offset);
  }

  #checkSends(endOf: EndOf): void {
    const covers = coverageOf(this.#covered);
    const log: KnownLog = {
      offsetOf: (value) => this.#of(value).offset,
      wasRead: (from, to) => from >= this.#deletedBefore && covers(from, to),
      finalLine: this.#finalLine,
    };
    for (const sends of this.#sendsByProcess.values())
      for (const { value, send, line } of checkSends(sends, log, this.#report))
        if (isForAllReaders(send, endOf)) this.#reportMissing(this.#of(value), `"${value}"`, line, endOf);
  }

  #reportMissing(known: KnownRecord, name: string, line: number, endOf: EndOf): void {
    const { send, readLine, committedReadLine } = known;
    known.isMissing = true;
    const missing = `${name} of ${this.#name} is missing`;
    const transaction = send?.transaction;
    if (transaction !== undefined && endOf(transaction) === 'visible' && committedReadLine === 0)
      this.#report(
        'torn-transaction',
        line,
        `${missing}: another record of transaction ${transaction} was read with read_committed`,
      );
    else if (readLine > 0) this.#report('skipped-record', line, `${missing}: others have read it`);
    else this.#report('lost-record', line, `${missing}: it was acknowledged, and nobody has read it`);
  }

  #checkAborted({ value, send, readLine, committedReadLine }: KnownRecord, endOf: EndOf): void {
    if (send === undefined) return;
    if (send.result === 'failed' && readLine > 0)
      this.#report('aborted-read', readLine, `"${value}" of ${this.#name} was read, but its send failed`);
    else if (committedReadLine > 0 && send.transaction !== undefined && endOf(send.transaction) === 'aborted')
      this.#report(
        'aborted-read',
        committedReadLine,
        `"${value}" of ${this.#name} was read, but transaction ${send.transaction} was aborted`,
      );
  }

  /**
   * Reports the records at offsets that a reader has passed without getting them. The ranges and the offsets
   * are both sorted, so each record is looked at once.
   */
  #checkPassed(
    sorted: readonly number[],
    isolation: 'read_committed' | 'read_uncommitted',
    missing: Set<number>,
    endOf: EndOf,
  ): void {
    let at = 0;
    for (const { from, to, line } of this.#passed[isolation].sort((one, other) => one.from - other.from)) {
      while (at < sorted.length && sorted[at]! < from) at++;
      for (; at < sorted.length && sorted[at]! < to; at++) {
        const offset = sorted[at]!;
        const known = this.#byOffset.get(offset)!;
        if (offset < this.#deletedBefore || missing.has(offset)) continue;
        if (!this.#mustBeSeen(known, isolation === 'read_committed', endOf)) continue;
        missing.add(offset);
        this.#reportMissing(known, `"${known.value}" at offset ${offset}`, line, endOf);
      }
    }
  }

  /** Whether a reader that passes the offset of this record must get it. */
  #mustBeSeen(
    { send, readLine, committedReadLine }: KnownRecord,
    isCommitted: boolean,
    endOf: EndOf,
  ): boolean {
    if (isCommitted) {
      if (committedReadLine > 0) return true;
      if (send === undefined) return false; // It may belong to an aborted transaction.
      if (!isForAllReaders(send, endOf)) return false;
    }
    return readLine > 0 || (send !== undefined && isDurable(send));
  }
}
