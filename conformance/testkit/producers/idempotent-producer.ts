/** An idempotent producer whose sequences and epochs the case chooses. */
import type { Client, ProduceResult } from '../../driver/client.ts';
import { wallClock } from '../records/appends.ts';
import { batch, records } from '../records/batches.ts';

export interface Said {
  readonly count?: number;
  readonly epoch?: number;
  readonly partition?: number;
  readonly version?: number;
}

export class Producer {
  readonly producerId: bigint;
  readonly #client: Client;
  readonly #topic: string;
  readonly #epoch: number;
  readonly #newest: bigint;

  private constructor(
    client: Client,
    topic: string,
    id: { producerId: bigint; producerEpoch: number },
    newest: bigint,
  ) {
    this.#client = client;
    this.#topic = topic;
    this.producerId = id.producerId;
    this.#epoch = id.producerEpoch;
    this.#newest = newest;
  }

  /** Creates a producer with a new producer id. */
  static async init(client: Client, topic: string): Promise<Producer> {
    return new Producer(client, topic, await client.initProducerId(), await wallClock(client));
  }

  /** A batch of `count` records with the base sequence `sequence`. The same arguments give the same bytes. */
  bytes(sequence: number, { count = 1, epoch = this.#epoch }: Said = {}): Uint8Array {
    const content = records(count, this.#newest, `s${sequence}-`);
    return batch(content, { producerId: this.producerId, producerEpoch: epoch, baseSequence: sequence });
  }

  /** The producer's epoch plus `above`. */
  epoch(above: number): number {
    return this.#epoch + above;
  }

  /** The timestamp of the newest record of every batch. */
  get newest(): bigint {
    return this.#newest;
  }

  async send(sequence: number, said: Said = {}): Promise<ProduceResult> {
    const { partition = 0, version } = said;
    return await this.#client.produce(
      this.#topic,
      partition,
      this.bytes(sequence, said),
      version === undefined ? {} : { version },
    );
  }
}
