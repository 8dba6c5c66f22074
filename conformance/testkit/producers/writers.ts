/**
 * Producers that write partition 0 of one topic with the requests of ordinary clients: InitProducerId,
 * AddPartitionsToTxn, Produce and EndTxn.
 *
 * Shape   `TxnWriter.add` begins or continues a transaction; `end` returns its marker once the coordinator
 *         has written it. Cases take offsets from these results, because a broker may store control batches
 *         of its own between the records.
 * Errors  the case is inconclusive if a batch that it needs is refused.
 */

import type { CaseContext } from '../../case.ts';
import type { ProduceResult } from '../../driver/client/client.ts';
import { promised } from '../../driver/waits.ts';
import type { ParsedBatch, RecordSpec } from '../../wire/batch.ts';
import { readEndOffset, wallClock } from '../records/appends.ts';
import { batch, records } from '../records/batches.ts';
import { type Ends, readEndOffsets } from './markers.ts';
import type { TransactionalProducer } from './transactional-producer.ts';
import { openProducer } from './transactions.ts';

/** Longer than any case, so that the coordinator aborts no transaction. */
const timeoutMs = 600_000;
const stableWithinMs = 5_000;

interface Sent {
  readonly count?: number;
  readonly valueBytes?: number;
  readonly epoch?: number;
  readonly transactional?: boolean;
}

/** Builds the records of a batch, whose values name its sequence. */
const contentOf = (sequence: number, now: bigint, { count = 1, valueBytes = 1 }: Sent): RecordSpec[] =>
  records(count, now, `s${sequence}-`.padEnd(valueBytes, 'x'));

export class TxnWriter {
  readonly #context: CaseContext;
  readonly #topic: string;
  readonly #producer: TransactionalProducer;
  #sequence = 0;
  #isOpen = false;

  private constructor(context: CaseContext, topic: string, producer: TransactionalProducer) {
    this.#context = context;
    this.#topic = topic;
    this.#producer = producer;
  }

  /**
   * Opens a transactional writer for the topic. A second writer of the same name has the same transactional
   * id, and fences the first.
   */
  static async open(context: CaseContext, topic: string, name: string): Promise<TxnWriter> {
    return new TxnWriter(context, topic, await openProducer(context, { name, timeoutMs }));
  }

  get id(): bigint {
    return this.#producer.producerId;
  }

  get epoch(): number {
    return this.#producer.producerEpoch;
  }

  /** Makes the writer look up its coordinator from now on, for the steps after a restart. */
  followCoordinator(): void {
    this.#producer.followCoordinator();
  }

  /** Adds the partition to the transaction, unless it is in it already. */
  async begin(): Promise<void> {
    if (!this.#isOpen) await this.#producer.add(this.#topic);
    this.#isOpen = true;
  }

  /** Sends one batch with this base sequence; the case checks the response. */
  async send(sequence: number, sent: Sent = {}): Promise<ProduceResult> {
    const content = contentOf(sequence, await wallClock(this.#context.client), sent);
    return await this.#producer.tryWrite(this.#topic, content, { ...sent, sequence });
  }

  /** Stores the next records of the transaction, and returns the offset of the first. */
  async add(count = 1, valueBytes = 1): Promise<bigint> {
    const now = await wallClock(this.#context.client);
    return await this.addRecords(contentOf(this.#sequence, now, { count, valueBytes }));
  }

  /** Writes records in the open transaction or a new one, and returns their base offset. */
  async addRecords(content: readonly RecordSpec[]): Promise<bigint> {
    await this.begin();
    const { baseOffset } = await this.#producer.write(this.#topic, content, { sequence: this.#sequence });
    this.#sequence += content.length;
    return baseOffset;
  }

  /** Sends EndTxn. The coordinator may answer before it has written the marker. */
  async askToEnd(committed: boolean): Promise<void> {
    await this.#producer.end(committed);
    this.#isOpen = false;
  }

  /**
   * Ends the transaction, and returns the place of its marker. If Fetch returns none, that is reported, and
   * the last offset counts.
   */
  async end(
    committed: boolean,
  ): Promise<{ readonly baseOffset: bigint; readonly marker: ParsedBatch | undefined }> {
    const { client } = this.#context;
    const from = await readEndOffset(client, this.#topic);
    await this.askToEnd(committed);
    const isMarker = ({ control, producerId }: ParsedBatch): boolean => control && producerId === this.id;
    const [marker] = await client.waitOrReport(
      promised('MARK-001', 'the marker after EndTxn'),
      async () => (await client.fetch(this.#topic, 0, from, { maxWaitMs: 100 })).batches.filter(isMarker),
      ({ length }) => length > 0,
      { meaning: { consequence: 'stall' } },
    );
    return { baseOffset: marker?.baseOffset ?? (await readEndOffset(client, this.#topic)) - 1n, marker };
  }
}

/** Stores records outside any transaction, and returns the offset of the first. */
export async function storePlain({ client }: CaseContext, topic: string, count: number): Promise<bigint> {
  return (await client.store(topic, 0, batch(records(count, await wallClock(client))))).baseOffset;
}

/**
 * The ends of the log once the last stable offset has reached `stable`: a marker can be read a moment before
 * it counts.
 */
export async function endsOnceStable(
  context: CaseContext,
  topic: string,
  stable: bigint,
  version?: number,
): Promise<Ends> {
  return await context.client.within(
    stableWithinMs,
    async () => await readEndOffsets(context, topic, version),
    (ends) => ends.lastStableOffset >= stable && ends.latestCommitted >= stable,
    { intervalMs: 50 },
  );
}
