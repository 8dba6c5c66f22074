/**
 * Writes transactions during a soak: each has one record in every partition, and about every second is
 * aborted.
 *
 * Shape   a request without a response may take effect much later, in another transaction. So after each
 *         failure the producer takes a new epoch, which also aborts an open transaction. It adds its
 *         partitions itself, as producers before KIP-890 do.
 */

import { errorCodes } from '../../spec/protocol/errors.ts';
import { readProduce } from '../driver/client/data-requests.ts';
import { TransactionalProducer } from '../testkit/producers/transactional-producer.ts';
import { wallClock } from '../testkit/records/appends.ts';
import type { Api, Request } from '../wire/messages.ts';
import { PartitionReader, type Target } from './partition-reader.ts';

const pauseMs = 5;
const versions = { InitProducerId: 4, Produce: 9, EndTxn: 3 };
const process = 'transactor';

interface TransactorParts extends Omit<Target, 'partition'> {
  readonly random: (bound: number) => number;
}

export class Transactor {
  /** For each partition the offset after the last acknowledged record. */
  readonly #endOffsets = new Map<number, bigint>();
  readonly #parts: TransactorParts;
  readonly #producer: TransactionalProducer;
  #hasWritten = false;

  constructor(parts: TransactorParts) {
    this.#parts = parts;
    this.#producer = new TransactionalProducer(parts.client.client, parts.topic, { versions });
  }

  /** Leaves no transaction open. */
  async writeUntil(isOver: () => boolean): Promise<void> {
    const { client } = this.#parts;
    while (!isOver()) {
      const hasEpoch = await this.#newEpoch();
      for (let sequence = 0; hasEpoch && !isOver() && (await this.#transact(sequence)); sequence++)
        await client.pause(pauseMs);
      await client.pause();
    }
    if (this.#hasWritten)
      await client.until(
        'the last transaction does not end',
        async () => (await this.#newEpoch()) || undefined,
      );
  }

  /** After all faults: reads the transactions of one partition. */
  async readAgain(target: Target, haveEnded: boolean): Promise<void> {
    const reader = new PartitionReader(target, 'last-committed-reader', 'read_committed');
    await reader.readToEnd(this.#endOffsets.get(target.partition) ?? 0n, haveEnded);
  }

  async #ask<Name extends Api>(request: Request<Name>) {
    return await this.#parts.client.askCoordinator('transaction', this.#producer.transactionalId, request);
  }

  async #newEpoch(): Promise<boolean> {
    const { response, errorCode } = await this.#ask(this.#producer.initRequest());
    if (errorCode === 0) this.#producer.take(response!);
    return errorCode === 0;
  }

  /** Returns whether every request succeeded. */
  async #transact(sequence: number): Promise<boolean> {
    const { history, random } = this.#parts;
    const partitions = [...history.acknowledged.keys()];
    for (const partition of partitions) if (!(await this.#add(partition))) return false;
    const transaction = `t${history.begunTransactions++}`;
    this.#hasWritten = true;
    let isWritten = true;
    for (const partition of partitions) isWritten &&= await this.#write(sequence, partition, transaction);
    const committed = isWritten && random(2) > 0;
    const hasEnded = isWritten && (await this.#ask(this.#producer.endRequest(committed))).errorCode === 0;
    if (hasEnded) history.transactions++;
    history.record({
      op: 'end',
      transaction,
      result: committed ? (hasEnded ? 'committed' : 'unknown') : 'aborted',
    });
    return hasEnded;
  }

  /** The coordinator refuses it until the markers of the last transaction are written. */
  async #add(partition: number): Promise<boolean> {
    const { client, topic } = this.#parts;
    return await client.until('the markers of a transaction are not written', async () => {
      const { errorCode } = await this.#ask(this.#producer.addRequest([[topic, partition]]));
      return errorCode === errorCodes.CONCURRENT_TRANSACTIONS ? undefined : errorCode === 0;
    });
  }

  async #write(sequence: number, partition: number, transaction: string): Promise<boolean> {
    const { client, history, topic } = this.#parts;
    const record = { value: transaction, timestamp: await wallClock(client.client) };
    const request = this.#producer.produceRequest(topic, [record], { partition, sequence, timeoutMs: 5_000 });
    const result = await client.askLeader({ topic, partition }, request, readProduce);
    const sent = {
      op: 'send',
      process,
      topic,
      partition,
      values: [transaction],
      idempotent: true,
      transaction,
    } as const;
    if (result?.errorCode !== 0) {
      history.record({ ...sent, result: 'unknown' });
      return false;
    }
    history.record({ ...sent, result: 'ok', offset: Number(result.baseOffset) });
    this.#endOffsets.set(partition, result.baseOffset + 1n);
    return true;
  }
}

export async function consumeCommitted(target: Target, isOver: () => boolean): Promise<void> {
  const reader = new PartitionReader(target, 'committed-reader', 'read_committed');
  while (!isOver()) {
    const { errorCode } = await reader.poll();
    // The next Fetch should wait at the broker when a transaction begins.
    await target.client.pause(errorCode === 0 ? 1 : undefined);
  }
}
