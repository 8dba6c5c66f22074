/**
 * The latest leader epoch of each partition that one controller has sent in one broker epoch. It is kept
 * after the replica is deleted.
 *
 * Shape   a controller that gets no response retries on a new connection, and the first copy of its request
 *         can arrive much later. If the replica was deleted in between, that copy must not create it again: a
 *         new topic of the same name would be rejected permanently.
 * Source  OURS. Apache Kafka forgets the leader epoch with the replica.
 */
import { NO_LEADER_EPOCH, ZERO_UUID } from '../../core/base/ids.ts';

/** Above this number the least recently named partitions are evicted. */
const MOST_PARTITIONS = 100_000;

export class ObeyedEpochs {
  readonly #epochs = new Map<string, number>();

  /** The latest leader epoch that the controller has sent for the partition, or −1. */
  of(topicId: string, partition: number): number {
    return this.#epochs.get(`${topicId}-${partition}`) ?? NO_LEADER_EPOCH; // CTL-012
  }

  /** Remembers the leader epoch of a partition, if its topic has an id. */
  add(topicId: string, partition: number, leaderEpoch: number): void {
    // Without an id the next topic of a name cannot be told from the deleted one.
    if (topicId === ZERO_UUID) return;
    const key = `${topicId}-${partition}`;
    this.#epochs.delete(key);
    this.#epochs.set(key, leaderEpoch);
    if (this.#epochs.size > MOST_PARTITIONS) this.#epochs.delete(this.#epochs.keys().next().value!);
  }

  clear(): void {
    this.#epochs.clear();
  }
}
