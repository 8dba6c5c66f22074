/**
 * The producer of the example client: one request at a time, in the order of the calls. An id such as
 * `CLT-077` names the requirement for clients that its line meets.
 */

import { asList } from '../../../driver/client/destinations.ts';
import type { ClientArgs, ClientEvent, NewRecord } from '../../../driver/subject/client-adapter.ts';
import { buildBatch, type RecordSpec } from '../../../wire/batch.ts';
import type { Tree } from '../../../wire/tree.ts';
import { Cluster } from './cluster.ts';
import { throwIfError } from './errors.ts';
import { ProducerIdentity } from './producer-identity.ts';

/** Converts a record of the application into the form in which it is encoded. */
const forLog = ({ key = null, value, headers = [], timestamp = Date.now() }: NewRecord): RecordSpec => ({
  key, // CLT-077
  value, // CLT-078
  headers, // CLT-079
  timestamp: BigInt(timestamp), // CLT-080
});

const maxBatchBytes = 1_000_000;
/** More than the lengths and deltas of a record take. */
const recordOverheadBytes = 32;

/** Estimates the encoded size of a record in bytes. */
function sizeOf({ key, value, headers = [] }: NewRecord): number {
  const texts = [key, value, ...headers.flatMap((header) => [header.key, header.value])]; // CLT-109
  return recordOverheadBytes + Buffer.byteLength(texts.join(''));
}

/** Divides the records into parts that each fit into one batch. */
function fitting(records: readonly NewRecord[]): NewRecord[][] {
  const parts: NewRecord[][] = [];
  let freeBytes = 0;
  for (const record of records) {
    if (sizeOf(record) > freeBytes) {
      parts.push([]);
      freeBytes = maxBatchBytes;
    }
    parts.at(-1)!.push(record);
    freeBytes -= sizeOf(record);
  }
  return parts;
}

export class ExampleProducer {
  readonly #settings: ClientArgs<'producer.open'>;
  readonly #emit: (event: ClientEvent) => void;
  readonly #cluster: Cluster;
  readonly #identity: ProducerIdentity;
  #work: Promise<void> = Promise.resolve();

  constructor(settings: ClientArgs<'producer.open'>, emit: (event: ClientEvent) => void) {
    this.#settings = settings;
    this.#emit = emit;
    this.#cluster = new Cluster(settings);
    this.#identity = new ProducerIdentity(this.#cluster, settings);
  }

  /** Queues the records for delivery, in parts that fit into a request. */
  send({ topic, records }: ClientArgs<'producer.send'>): void {
    for (const part of fitting(records)) this.#enqueue({ topic, records: part });
  }

  /** Delivers the records after all earlier work. */
  #enqueue(sent: ClientArgs<'producer.send'>): void {
    this.#work = this.#work.then(() => this.#deliver(sent)); // CLT-033
  }

  /** Begins, commits or aborts a transaction after all earlier work, and reports the result. */
  transaction({ action }: ClientArgs<'producer.transaction'>): void {
    const step = (): Promise<void> =>
      action === 'begin' ? this.#identity.obtain() : this.#identity.endTransaction(action === 'commit');
    this.#work = this.#work
      .then(() => this.#cluster.retrying(step))
      .then(
        () => this.#emit({ event: 'done' }),
        ({ message }: Error) => this.#emit({ event: 'error', message }),
      );
  }

  /** Sends the records until they are stored or the delivery timeout ends, and reports those that failed. */
  async #deliver({ topic, records }: ClientArgs<'producer.send'>): Promise<void> {
    const open = new Map<number, NewRecord[]>();
    for (const { partition = 0, ...each } of records)
      open.set(partition, [...(open.get(partition) ?? []), each]);
    try {
      const deadlineMs = performance.now() + this.#settings.deliveryTimeoutMs;
      while (open.size > 0) await this.#cluster.retrying(() => this.#attempt(topic, open), deadlineMs);
    } catch (error) {
      this.#identity.batchFailed();
      for (const { value } of [...open.values()].flat())
        this.#emit({ event: 'failed', value, message: (error as Error).message });
    }
  }

  /** Sends the batches of one leader, and removes those that are stored. */
  async #attempt(topic: string, open: Map<number, readonly NewRecord[]>): Promise<void> {
    await this.#cluster.renew(topic);
    await this.#identity.obtain(); // CLT-036
    const leaderOf = (partition: number): number => this.#cluster.leaders.get(partition)?.id ?? -1;
    const leader = leaderOf([...open.keys()][0]!);
    const partitions = [...open.keys()].filter((partition) => leaderOf(partition) === leader);
    const broker = await this.#cluster.broker(leader);
    await this.#identity.addPartitions(topic, partitions);
    const partitionData = partitions.map((index) => {
      const records = open.get(index)!.map(forLog);
      const codec = this.#settings.compression ?? 'none'; // CLT-081
      return { index, records: buildBatch({ ...this.#identity.headerFor(index), codec, records }) };
    });
    const { transactionalId, requestTimeoutMs: timeoutMs } = this.#settings;
    const answer = await broker.ask('Produce', {
      transactionalId,
      acks: -1,
      timeoutMs,
      topicData: [{ name: topic, partitionData }],
    });
    const rows = asList(asList(answer.responses)[0]!.partitionResponses);
    const stored = rows.filter(({ errorCode }) => errorCode === 0); // CLT-024, CLT-028, CLT-100
    for (const row of stored) this.#stored(row, open);
    for (const row of rows) if (open.has(row.index as number)) throwIfError(row.errorCode); // CLT-035
  }

  /** Reports the records of an acknowledged partition as sent, and advances its sequence. */
  #stored({ index, baseOffset, logAppendTimeMs }: Tree, open: Map<number, readonly NewRecord[]>): void {
    const values = open.get(index as number)!;
    open.delete(index as number);
    this.#identity.advance(index as number, values.length); // CLT-032
    const timestamp = Number(logAppendTimeMs); // CLT-082
    for (const [at, { value }] of values.entries())
      this.#emit({ event: 'sent', value, offset: Number(baseOffset) + at, timestamp }); // CLT-031
  }
}
