/**
 * Writes transactions during a soak: each has one record in every partition, and about every third is aborted.
 *
 * Shape   a request without a response may take effect much later, in another transaction. So after each failure the producer takes a new
 *         epoch, which also aborts an open transaction. It adds its partitions itself, as producers before KIP-890 do.
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { produceBody, readProduce } from '../../driver/data-requests.ts';
import { buildBatch } from '../../wire/batch.ts';
import type { Tree } from '../../wire/tree.ts';
import { CoordinatorClient, firstPartition } from './coordinator-client.ts';
import type { EnduringClient } from './enduring-client.ts';
import type { History } from './history.ts';

export const transactorApis = ['FindCoordinator', 'InitProducerId', 'AddPartitionsToTxn', 'EndTxn'];

const pauseMs = 20;
const transactionTimeoutMs = 60_000;
const process = 'transactor';

interface Producer {
  readonly producerId: bigint;
  readonly producerEpoch: number;
}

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
  /** Transactions whose commit was sent and not acknowledged. A transaction's records have its name as their value. */
  readonly inDoubt = new Set<string>();
  readonly #parts: TransactorParts;
  readonly #coordinator: CoordinatorClient;
  #count = 0;

  constructor(parts: TransactorParts) {
    this.#parts = parts;
    this.#coordinator = new CoordinatorClient(parts.client, 'transaction', parts.topic);
  }

  /** Leaves no transaction open. */
  async writeUntil(isOver: () => boolean): Promise<void> {
    const { client } = this.#parts;
    while (!isOver()) {
      const producer = await this.#newEpoch();
      for (let sequence = 0; producer && !isOver() && (await this.#transact(producer, sequence)); sequence++)
        await client.pause(pauseMs);
      await client.pause();
    }
    if (this.#count > 0)
      await client.until('the last transaction does not end', async () => await this.#newEpoch());
  }

  async #newEpoch(): Promise<Producer | undefined> {
    const body = { transactionalId: this.#coordinator.key, transactionTimeoutMs };
    const { answer, errorCode } = await this.#coordinator.ask('InitProducerId', 4, body);
    if (errorCode !== 0) return undefined;
    return { producerId: answer!.producerId as bigint, producerEpoch: answer!.producerEpoch as number };
  }

  /** Returns whether every request succeeded. */
  async #transact(producer: Producer, sequence: number): Promise<boolean> {
    const { history, partitions, random } = this.#parts;
    for (const partition of partitions) if (!(await this.#add(producer, partition))) return false;
    const transaction = `t${this.#count++}`;
    let isWritten = true;
    for (const partition of partitions)
      isWritten &&= await this.#write(producer, sequence, partition, transaction);
    const committed = isWritten && random(3) > 0;
    const body = { transactionalId: this.#coordinator.key, ...producer, committed };
    const hasEnded = isWritten && (await this.#coordinator.ask('EndTxn', 3, body)).errorCode === 0;
    if (hasEnded) history.transactions++;
    else if (committed) this.inDoubt.add(transaction);
    history.record({
      op: 'end',
      transaction,
      result: committed ? (hasEnded ? 'committed' : 'unknown') : 'aborted',
    });
    return hasEnded;
  }

  /** The coordinator refuses it until the markers of the last transaction are written. */
  async #add({ producerId, producerEpoch }: Producer, partition: number): Promise<boolean> {
    const { client, topic } = this.#parts;
    const body = {
      v3AndBelowTransactionalId: this.#coordinator.key,
      v3AndBelowProducerId: producerId,
      v3AndBelowProducerEpoch: producerEpoch,
      v3AndBelowTopics: [{ name: topic, partitions: [partition] }],
    };
    const errorOf = (answer: Tree): unknown =>
      firstPartition(answer.resultsByTopicV3AndBelow, 'resultsByPartition')?.partitionErrorCode;
    return await client.until('the markers of a transaction are not written', async () => {
      const { errorCode } = await this.#coordinator.ask('AddPartitionsToTxn', 3, body, errorOf);
      return errorCode === errorCodes.CONCURRENT_TRANSACTIONS ? undefined : errorCode === 0;
    });
  }

  async #write(
    producer: Producer,
    baseSequence: number,
    partition: number,
    transaction: string,
  ): Promise<boolean> {
    const { client, history, topic } = this.#parts;
    const record = { value: transaction, timestamp: BigInt(Date.now()) };
    const records = buildBatch({ records: [record], ...producer, baseSequence, transactional: true });
    const version = client.version('Produce', 9);
    const transactionalId = this.#coordinator.key;
    const body = produceBody(version, {
      topic,
      id: '',
      partition,
      records,
      timeoutMs: 5_000,
      transactionalId,
    });
    const leader = await (baseSequence === 0
      ? client.findLeader(topic, partition)
      : client.leader(topic, partition));
    const answer = await client.ask(leader, 'Produce', version, body);
    const result = answer && readProduce(answer);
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
