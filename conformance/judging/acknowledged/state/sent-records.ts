/**
 * Remembers what was sent to one partition, with or without a response, to tell a duplicate from a value that
 * was sent twice. Beyond its limit it knows nothing and permits everything, and the test is undecided.
 */
import type { ParsedBatch } from '../../../wire/batch.ts';
import { valueText } from './records.ts';

/**
 * Returns a key that a batch of an idempotent producer shares with its retries, or `undefined` for other
 * batches.
 */
export const sequenceOf = ({ producerId, producerEpoch, baseSequence }: ParsedBatch): string | undefined =>
  producerId < 0n || baseSequence < 0 ? undefined : `${producerId} ${producerEpoch} ${baseSequence}`;

export class SentRecords {
  bytes = 0;
  /** More was sent than it can remember. */
  isFull = false;
  /** By value: how often it was sent, and how often without the retries of idempotent producers. */
  readonly #counts = new Map<string, { all: number; first: number }>();
  readonly #lastSentMs = new Map<string, number>();
  /** The values of the batch with each sequence number; `undefined` if it was used for different ones. */
  readonly #batches = new Map<string, string | undefined>();
  readonly #mostEntries: number;

  constructor(mostEntries: number) {
    this.#mostEntries = mostEntries;
  }

  /**
   * Records the size, keys and values of a sent batch. Beyond `mostEntries` it records only the size. Returns
   * the values that it has recorded.
   */
  add(batch: ParsedBatch, sentMs: number): string[] {
    this.bytes += batch.bytes.length;
    this.isFull ||=
      Math.max(this.#counts.size, this.#lastSentMs.size, this.#batches.size) > this.#mostEntries;
    if (this.isFull) return [];
    const values = batch.records.map(({ value }) => valueText(value));
    const isRetry = this.#isRetry(sequenceOf(batch), values);
    for (const { key } of batch.records) this.#lastSentMs.set(valueText(key), sentMs);
    for (const value of values) {
      const { all = 0, first = 0 } = this.#counts.get(value) ?? {};
      this.#counts.set(value, { all: all + 1, first: first + Number(!isRetry) });
    }
    return values;
  }

  /**
   * Whether the batch's sequence number was used for different records, or is not remembered. A broker takes
   * such a batch for a retry, and acknowledges it without storing it.
   */
  isAmbiguous(batch: ParsedBatch): boolean {
    const sequence = sequenceOf(batch);
    return sequence !== undefined && this.#batches.get(sequence) === undefined;
  }

  /** Whether this value may have been sent. */
  hasValue(value: string): boolean {
    return this.isFull || this.#counts.has(value);
  }

  /**
   * Returns how often the log may hold a value: as often as it was sent, with `knowsRetries` not counting
   * idempotent retries. An unknown value has no limit.
   */
  mostCopiesOf(value: string, knowsRetries: boolean): number {
    const counts = this.isFull ? undefined : this.#counts.get(value);
    return (knowsRetries ? counts?.first : counts?.all) ?? Infinity;
  }

  /** Whether a record with this key may have been sent after this time. */
  hasKeyAfter(key: string, ms: number): boolean {
    return this.isFull || (this.#lastSentMs.get(key) ?? 0) > ms;
  }

  /** Remembers the values of a sequence number, and returns whether it was sent with the same ones before. */
  #isRetry(sequence: string | undefined, values: readonly string[]): boolean {
    if (sequence === undefined) return false;
    const content = values.join();
    const isRetry = this.#batches.get(sequence) === content;
    if (!isRetry) this.#batches.set(sequence, this.#batches.has(sequence) ? undefined : content);
    return isRetry;
  }
}
