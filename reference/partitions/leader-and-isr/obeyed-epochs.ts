/**
 * The latest leader epoch of each partition that one controller has sent to one life of this broker, also after the replica was deleted.
 *
 * Shape   a controller that gets no response sends its request again on a new connection, and the first copy can arrive much later. If the
 *         replica was deleted in between, that copy must not create it again: the next topic of its name would be refused for good.
 * Source  OURS. Apache Kafka forgets the leader epoch with the replica.
 */
import { NO_LEADER_EPOCH, ZERO_UUID } from '../../core/base/ids.ts';

/** Above this number the partitions that were named longest ago are forgotten. */
const MOST_PARTITIONS = 100_000;

export class ObeyedEpochs {
  readonly #epochs = new Map<string, number>();

  /** −1 if none was sent. */
  of(topicId: string, partition: number): number {
    return this.#epochs.get(`${topicId}-${partition}`) ?? NO_LEADER_EPOCH;
  }

  add(topicId: string, partition: number, leaderEpoch: number): void {
    if (topicId === ZERO_UUID) return; // Without an id the next topic of a name cannot be told from the deleted one.
    const key = `${topicId}-${partition}`;
    this.#epochs.delete(key);
    this.#epochs.set(key, leaderEpoch);
    if (this.#epochs.size > MOST_PARTITIONS) this.#epochs.delete(this.#epochs.keys().next().value!);
  }

  clear(): void {
    this.#epochs.clear();
  }
}
