/**
 * An idempotent producer with acks=all.
 *
 *     const producer = await IdempotentProducer.open(client, topic);
 *     await producer.write(3, 'a');                  // the next sequences; retried, and stored once
 *
 *     const manual = await IdempotentProducer.openManual(client, topic);
 *     await manual.send(7, { epoch: 1 });            // one request with this sequence and epoch
 */
import { errorName } from '../../../spec/protocol/errors.ts';
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { Client, ProduceResult } from '../../driver/client/client.ts';
import { isRetriable } from '../../driver/client/retriable-errors.ts';
import { unexpected, untestable } from '../../driver/endings.ts';
import type { RecordSpec } from '../../wire/batch.ts';
import { wallClock } from '../records/appends.ts';
import { batchFor, contents, records } from '../records/batches.ts';

export interface ProducerId {
  readonly producerId: bigint;
  readonly producerEpoch: number;
}

export const noProducerId: ProducerId = { producerId: -1n, producerEpoch: -1 };

export interface BatchOptions {
  readonly count?: number;
  readonly valueBytes?: number;
  readonly epoch?: number;
  readonly transactional?: boolean;
  readonly partition?: number;
  readonly version?: number;
}

/**
 * A producer for cases, which numbers its batches and retries them as clients do.
 *
 * @example
 * ```ts
 * const producer = await IdempotentProducer.open(client, topic);
 * const { baseOffset } = await producer.write(3, 'order'); // three records in partition 0
 * ```
 */
export class IdempotentProducer implements ProducerId {
  readonly producerId: bigint;
  readonly producerEpoch: number;
  /** The values of all records that `write` has stored, in order. */
  readonly acknowledged: string[] = [];
  readonly #client: Client;
  readonly #topic: string;
  #sequence = 0;
  #fixedTimestamp: bigint | undefined;

  constructor(client: Client, topic: string, { producerId, producerEpoch }: ProducerId) {
    this.#client = client;
    this.#topic = topic;
    this.producerId = producerId;
    this.producerEpoch = producerEpoch;
  }

  /** Opens a producer with a new producer id. Without InitProducerId it writes plain batches. */
  static async open(client: Client, topic: string): Promise<IdempotentProducer> {
    return new IdempotentProducer(
      client,
      topic,
      client.versions('InitProducerId') ? await client.initProducerId() : noProducerId,
    );
  }

  /**
   * Opens a producer with a new producer id, for a case that chooses sequences and epochs with `bytes` and
   * `send`.
   */
  static async openManual(client: Client, topic: string): Promise<IdempotentProducer> {
    const producer = new IdempotentProducer(client, topic, await client.initProducerId());
    producer.#fixedTimestamp = await wallClock(client);
    return producer;
  }

  /** Whether the producer has no producer id. */
  get #isPlain(): boolean {
    return this.producerId === noProducerId.producerId;
  }

  /** The timestamp of the newest record in every batch of `bytes`. */
  get newest(): bigint {
    if (this.#fixedTimestamp === undefined) throw new Error('open this producer with openManual');
    return this.#fixedTimestamp;
  }

  /** The producer's epoch plus `above`. */
  epoch(above = 0): number {
    return this.producerEpoch + above;
  }

  /** Builds the next batch and advances the sequence, for a caller that sends the batch itself. */
  nextBatch(content: readonly RecordSpec[]): Uint8Array {
    const { producerId, producerEpoch } = this;
    if (this.#isPlain) return batchFor(this.#client, content);
    const bytes = batchFor(this.#client, content, {
      producerId,
      producerEpoch,
      baseSequence: this.#sequence,
    });
    this.#sequence += content.length;
    return bytes;
  }

  /**
   * Stores the next batch in partition 0, and retries as clients do. The case fails if the batch is not
   * acknowledged.
   */
  async write(count: number, prefix: string): Promise<ProduceResult> {
    const content = records(count, await wallClock(this.#client), prefix);
    const bytes = this.nextBatch(content);
    let attempts = 0;
    const result = await this.#client.eventually(
      async () => {
        attempts++;
        return await this.#client.produce(this.#topic, 0, bytes);
      },
      ({ errorCode }) => !isRetriable(errorCode),
    );
    if (result.errorCode !== NONE)
      unexpected('not-acknowledged', `Produce with acks=all failed with ${errorName(result.errorCode)}`);
    if (this.#isPlain && attempts > 1) await this.#requireStoredOnce(content, result.baseOffset);
    this.acknowledged.push(...content.map(({ value }) => String(value)));
    return result;
  }

  /**
   * Ends the case as untestable if the log has a copy of the batch before it. An attempt that got an error
   * may have been stored too.
   */
  async #requireStoredOnce(content: readonly RecordSpec[], baseOffset: bigint): Promise<void> {
    if (baseOffset <= 0n) return;
    const { batches } = await this.#client.fetch(this.#topic, 0, baseOffset - 1n);
    if (contents(batches).some(({ offset, value }) => offset < baseOffset && value === content.at(-1)?.value))
      untestable('declined', 'a retried batch was stored twice, which only InitProducerId can prevent');
  }

  /** Builds a batch with any base sequence. The same arguments give the same bytes. */
  bytes(baseSequence: number, options: BatchOptions = {}): Uint8Array {
    const {
      count = 1,
      valueBytes = 1,
      epoch: producerEpoch = this.producerEpoch,
      transactional = false,
    } = options;
    const content = records(count, this.newest, `s${baseSequence}-`.padEnd(valueBytes, 'x'));
    return batchFor(this.#client, content, {
      producerId: this.producerId,
      producerEpoch,
      baseSequence,
      transactional,
    });
  }

  /** Sends the batch of `bytes` once, and returns the result for the case to check. */
  async send(baseSequence: number, options: BatchOptions = {}): Promise<ProduceResult> {
    const { partition = 0, version, transactional } = options;
    return await this.#client.produce(this.#topic, partition, this.bytes(baseSequence, options), {
      ...(version === undefined ? {} : { version }),
      transactionalId: transactional ? `txn-${this.producerId}` : null,
    });
  }
}
