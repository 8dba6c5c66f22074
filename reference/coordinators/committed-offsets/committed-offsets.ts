/**
 * The offsets that one group has committed, and those that wait for the end of a transaction.
 *
 * Shape   maps by topic and partition. `endTransaction` moves what a transaction committed to the others.
 * Units   offsets and times as the client or the log has them; −1 is "none".
 * Source  kafka@4.3.1:group-coordinator/src/main/java/org/apache/kafka/coordinator/group/OffsetMetadataManager.java
 */
import type { Int64 } from '../../core/protocol/int64.ts';

export interface CommittedOffset {
  readonly offset: Int64;
  readonly leaderEpoch: number;
  readonly metadata: string;
  readonly committedAtMs: number;
  /** Set by clients of old versions only; −1 leaves it to the broker's retention. */
  readonly expiresAtMs: number;
  /** Where the record lies in the log: of two commits the later one counts. */
  readonly recordOffset: number;
}

/** One value for each partition. */
export class ByPartition<Value> {
  readonly #topics = new Map<string, Map<number, Value>>();

  get size(): number {
    return this.#topics.size;
  }

  get(topic: string, partition: number): Value | undefined {
    return this.#topics.get(topic)?.get(partition);
  }

  set(topic: string, partition: number, value: Value): void {
    const partitions = this.#topics.get(topic);
    if (partitions === undefined) this.#topics.set(topic, new Map([[partition, value]]));
    else partitions.set(partition, value);
  }

  delete(topic: string, partition: number): void {
    const partitions = this.#topics.get(topic);
    partitions?.delete(partition);
    if (partitions?.size === 0) this.#topics.delete(topic);
  }

  topics(): Iterable<readonly [string, ReadonlyMap<number, Value>]> {
    return this.#topics;
  }

  *entries(): Iterable<readonly [string, number, Value]> {
    for (const [topic, partitions] of this.#topics)
      for (const [partition, value] of partitions) yield [topic, partition, value];
  }
}

export class CommittedOffsets extends ByPartition<CommittedOffset> {
  /** By the producer of the transaction. */
  readonly #open = new Map<Int64, ByPartition<CommittedOffset>>();

  get hasOpenTransactions(): boolean {
    return this.#open.size > 0;
  }

  get isEmpty(): boolean {
    return this.size === 0 && !this.hasOpenTransactions;
  }

  isPending(topic: string, partition: number): boolean {
    for (const offsets of this.#open.values()) if (offsets.get(topic, partition) !== undefined) return true;
    return false;
  }

  /** The partitions with an offset, committed or in an open transaction. */
  partitions(): (readonly [string, number])[] {
    const all = new ByPartition<true>();
    for (const offsets of [this, ...this.#open.values()])
      for (const [topic, partition] of offsets.entries()) all.set(topic, partition, true);
    return [...all.entries()].map(([topic, partition]) => [topic, partition]);
  }

  setPending(producerId: Int64, topic: string, partition: number, value: CommittedOffset): void {
    const offsets = this.#open.get(producerId) ?? new ByPartition<CommittedOffset>();
    offsets.set(topic, partition, value);
    this.#open.set(producerId, offsets);
  }

  /** The partition's offset is deleted, that of open transactions too. */
  override delete(topic: string, partition: number): void {
    super.delete(topic, partition);
    for (const [producerId, offsets] of this.#open) {
      offsets.delete(topic, partition);
      if (offsets.size === 0) this.#open.delete(producerId);
    }
  }

  /**
   * Applies or drops the offsets of a transaction. The later of two commits counts, whatever compaction has
   * left between them.
   */
  endTransaction(producerId: Int64, committed: boolean): void {
    const offsets = this.#open.get(producerId);
    this.#open.delete(producerId);
    if (offsets === undefined || !committed) return;
    for (const [topic, partition, value] of offsets.entries()) {
      const known = this.get(topic, partition);
      if (known === undefined || known.recordOffset < value.recordOffset) this.set(topic, partition, value);
    }
  }
}
