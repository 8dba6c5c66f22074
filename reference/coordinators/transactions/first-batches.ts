/**
 * The lowest sequence that a producer has offered to a partition that has no batch of it yet. Such a
 * partition accepts any sequence. If the first batch is refused for a moment and the second is stored, the
 * first can never be stored.
 *
 * Shape   `offered` before the coordinator is asked, `inOrder` after its answer.
 * Errors  OUT_OF_ORDER_SEQUENCE_NUMBER for a batch whose predecessor is not stored yet. OURS: only the latest
 *         `MOST_ENTRIES` producers and partitions are kept; Apache Kafka expires them after
 *         `producer.id.expiration.ms`.
 * Source  Apache Kafka 4.3.1, org.apache.kafka.storage.internals.log.VerificationStateEntry
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Admission, Refusals } from '../../partitions/produce/transactional.ts';
import { nameOf } from './transaction.ts';

const MOST_ENTRIES = 10_000;

const keyOf = ({ producerId, producerEpoch }: Admission, partition: string): string =>
  `${producerId} ${producerEpoch} ${partition}`;

/** @requirement TXN-022 */
export class FirstBatches {
  readonly #lowest = new Map<string, number>();

  offered(asked: Admission): void {
    for (const partition of asked.partitions) {
      const { firstSequence } = partition;
      if (firstSequence === undefined || firstSequence < 0) continue;
      const key = keyOf(asked, nameOf(partition));
      this.#lowest.set(key, Math.min(firstSequence, this.#lowest.get(key) ?? firstSequence));
      if (this.#lowest.size > MOST_ENTRIES) this.#lowest.delete(this.#lowest.keys().next().value!);
    }
  }

  /** The refusals of the coordinator, and those of batches that have to wait for an earlier one. */
  inOrder(asked: Admission, refusals: Refusals): Refusals {
    const all = new Map(refusals);
    for (const partition of asked.partitions) {
      const name = nameOf(partition);
      const lowest = this.#lowest.get(keyOf(asked, name));
      if (lowest === undefined || refusals.has(name)) continue;
      if ((partition.firstSequence ?? lowest) > lowest)
        all.set(name, errorCodes.OUT_OF_ORDER_SEQUENCE_NUMBER);
      else this.#lowest.delete(keyOf(asked, name));
    }
    return all;
  }
}
