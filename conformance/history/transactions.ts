/** How transactions ended, and what they have read of each other. */
import type { Report } from './anomalies.ts';
import type { End } from './operations.ts';

export class Transactions {
  readonly #report: Report;
  readonly #ends = new Map<string, End['result']>();
  /** Reader → the transactions whose records it has read, with the line. */
  readonly #sources = new Map<string, Map<string, number>>();

  constructor(report: Report) {
    this.#report = report;
  }

  ended({ transaction, result }: End): void {
    this.#ends.set(transaction, result);
  }

  readonly endOf = (transaction: string): End['result'] => this.#ends.get(transaction) ?? 'unknown';

  read(reader: string, writer: string, line: number): void {
    const sources = this.#sources.get(reader) ?? new Map<string, number>();
    this.#sources.set(reader, sources);
    if (!sources.has(writer)) sources.set(writer, line);
  }

  /** Removes each transaction that has read from none of the others, until only circles are left. */
  end(): void {
    const readers = new Map<string, string[]>();
    const open = new Map<string, number>();
    for (const [reader, sources] of this.#sources) {
      open.set(reader, sources.size);
      for (const writer of sources.keys()) {
        if (!readers.has(writer)) readers.set(writer, []);
        readers.get(writer)!.push(reader);
      }
    }
    const done = [...readers.keys()].filter((writer) => !open.has(writer));
    for (let writer = done.pop(); writer !== undefined; writer = done.pop())
      for (const reader of readers.get(writer) ?? []) {
        const left = open.get(reader)! - 1;
        open.set(reader, left);
        if (left === 0) done.push(reader);
      }
    const inCircle = new Set([...open].filter(([, left]) => left > 0).map(([name]) => name));
    for (const first of inCircle) if (inCircle.has(first)) this.#reportCircle(first, inCircle);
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
