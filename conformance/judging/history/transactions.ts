/**
 * Finds reads that read_committed forbids in a *history*, the list of what clients have done and seen: reads
 * of open transactions, and transactions that have read each other's records. A *line* is the position of an
 * operation in the history.
 */
import type { Report } from './anomalies.ts';
import { type End, type Poll, placeOf } from './operations.ts';

/** `visible`: the end is unknown, but a record was read with read_committed, which proves the commit. */
export type EndOf = (transaction: string) => End['result'] | 'visible';

/** The read of one record with read_committed. */
interface Read {
  readonly value: string;
  readonly poll: Poll;
  readonly line: number;
}

export class Transactions {
  readonly #report: Report;
  readonly #ends = new Map<string, End['result']>();
  /** The line of the last acknowledged send or poll of each transaction. Its commit began after that. */
  readonly #openUntil = new Map<string, number>();
  /** Writer → the first read of its records from outside. */
  readonly #firstReads = new Map<string, Read>();
  /** Reader → the transactions whose records it has read, with the line. */
  readonly #sources = new Map<string, Map<string, number>>();

  constructor(report: Report) {
    this.#report = report;
  }

  ended({ transaction, result }: End): void {
    this.#ends.set(transaction, result);
  }

  /** Notes that the transaction was still open at this line. An earlier read of its records was too early. */
  noteOpenAt(transaction: string | undefined, line: number): void {
    if (transaction !== undefined) this.#openUntil.set(transaction, line);
  }

  readonly endOf: EndOf = (transaction) => {
    const end = this.#ends.get(transaction) ?? 'unknown';
    return end === 'unknown' && this.#firstReads.has(transaction) ? 'visible' : end;
  };

  read(writer: string, read: Read): void {
    const { value, poll, line } = read;
    const reader = poll.transaction;
    if (reader === writer) {
      const message = `transaction ${writer} reads "${value}" of ${placeOf(poll)}, which it has written itself`;
      this.#report('own-uncommitted-read', line, message);
      return;
    }
    if (!this.#firstReads.has(writer)) this.#firstReads.set(writer, read);
    if (reader === undefined) return;
    this.#sources.getOrInsert(reader, new Map()).getOrInsert(writer, line);
  }

  end(): void {
    const inCircle = this.#inCircles();
    for (const [writer, { value, poll, line }] of this.#firstReads) {
      const openUntil = this.#openUntil.get(writer) ?? 0;
      // A circle and an aborted read are reported as such.
      if (line < openUntil && !inCircle.has(writer) && this.endOf(writer) !== 'aborted')
        this.#report(
          'uncommitted-read',
          line,
          `${poll.process} reads "${value}" of ${placeOf(poll)}, but transaction ${writer} is still open in line ${openUntil}`,
        );
    }
    for (const first of inCircle) if (inCircle.has(first)) this.#reportCircle(first, inCircle);
  }

  /**
   * Returns the transactions that are in a circle of reads, or have read from one. It removes each
   * transaction that has read from none of the remaining ones.
   */
  #inCircles(): Set<string> {
    const readers = new Map<string, string[]>();
    const open = new Map<string, number>();
    for (const [reader, sources] of this.#sources) {
      open.set(reader, sources.size);
      for (const writer of sources.keys()) readers.getOrInsert(writer, []).push(reader);
    }
    const done = [...readers.keys()].filter((writer) => !open.has(writer));
    for (let writer = done.pop(); writer !== undefined; writer = done.pop())
      for (const reader of readers.get(writer) ?? []) {
        const left = open.get(reader)! - 1;
        open.set(reader, left);
        if (left === 0) done.push(reader);
      }
    return new Set([...open].filter(([, left]) => left > 0).map(([name]) => name));
  }

  /** Follows the sources until a transaction comes again. */
  #reportCircle(first: string, inCircle: Set<string>): void {
    const path = new Set<string>();
    let [at, line] = [first, 0];
    while (inCircle.delete(at)) {
      path.add(at);
      const next = [...this.#sources.get(at)!].find(([writer]) => inCircle.has(writer) || path.has(writer));
      if (next === undefined) return; // It leads into a circle that was reported.
      [at, line] = [next[0], Math.max(line, next[1])];
    }
    const names = [...path];
    const circle = names.slice(names.indexOf(at));
    this.#report(
      'circular-read',
      line,
      `transactions ${circle.join(', ')} have read records from each other`,
    );
  }
}
