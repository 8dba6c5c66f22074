/** An idempotent producer of one partition that keeps its batches, so that it can send each of them again. */

import { errorCodes } from '../../../spec/protocol/errors.ts';
import { isRetriable } from '../../driver/retriable-errors.ts';
import type { Partition } from '../../testkit/cluster/partition-requests.ts';
import type { ProducerId } from '../../testkit/producers/idempotent-producer.ts';

export class IdempotentProducer {
  /** The batch with sequence n has one record, `values[n]`. */
  readonly values: string[] = [];
  readonly #batches: Uint8Array[] = [];
  readonly #partition: Partition;
  readonly #id: ProducerId;

  constructor(partition: Partition, id: ProducerId) {
    this.#partition = partition;
    this.#id = id;
  }

  async nextBatch(): Promise<Uint8Array> {
    const baseSequence = this.values.length;
    this.values.push(`sequence-${baseSequence}`);
    this.#batches.push(await this.#partition.batchOf(this.values.at(-1)!, { ...this.#id, baseSequence }));
    return this.#batches.at(-1)!;
  }

  /** The last batches, the oldest first. */
  last(count: number): Uint8Array[] {
    return this.#batches.slice(-count);
  }

  /** Sends the batch to the leader, again after errors that clients retry. Returns the error code; 0 also for a duplicate. */
  async deliver(batch: Uint8Array): Promise<number> {
    const partition = this.#partition;
    return await partition.brokers.needed('an answer to a batch of an idempotent producer', async () => {
      const row = await partition.atLeader(async (leader) => await partition.produce(leader, batch));
      const errorCode = row?.errorCode as number | undefined;
      if (errorCode === undefined || isRetriable(errorCode)) return undefined;
      return errorCode === errorCodes.DUPLICATE_SEQUENCE_NUMBER ? errorCodes.NONE : errorCode;
    });
  }
}
