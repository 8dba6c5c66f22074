/**
 * Writes transactions during a soak: each has one record in every partition, and about every second is aborted.
 *
 * Shape   a request without a response may take effect much later, in another transaction. So after each failure the producer takes a new
 *         epoch, which also aborts an open transaction. It adds its partitions itself, as producers before KIP-890 do.
 */

import { errorCodes } from '../../../spec/protocol/errors.ts';
import { readProduce } from '../../driver/client/data-requests.ts';
import { TransactionalProducer } from '../../testkit/producers/transactional-producer.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import type { Api, Request } from '../../wire/messages.ts';
import type { EnduringClient } from './enduring-client.ts';
import type { History } from './history.ts';

const pauseMs = 5;
const versions = { InitProducerId: 4, Produce: 9, EndTxn: 3 };
const process = 'transactor';

export interface TransactorParts {
  readonly client: EnduringClient;
  readonly history: History;
  readonly topic: string;
  readonly partitions: readonly number[];
  readonly random: (bound: number) => number;
}

export class Transactor {
  /** For each partition the offset after the last acknowledged record. */
  readonly endOffsets = new Map<number, bigint>();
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
    const { history, partitions, random } = this.#parts;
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
    const leader = await (sequence === 0
      ? client.findLeader(topic, partition)
      : client.leader(topic, partition));
    const result = await client.askFor(leader, request, readProduce);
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
    this.endOffsets.set(partition, result.baseOffset + 1n);
    return true;
  }
}
