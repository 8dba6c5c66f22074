/**
 * A transactional producer of a model. It adds its partitions itself and keeps its epoch, as clients do up to the versions in `classic`.
 *
 * Errors  a coordinator that refuses a transaction which was open during a restart violates TXN-011. One that never completes a
 *         transaction violates TXN-005. Other refusals make the case inconclusive.
 */

import { produceBody, readProduce } from '../../driver/data-requests.ts';
import { isRetriable, transactionErrors } from '../../driver/retriable-errors.ts';
import { mustSucceed, onlyRow } from '../../testkit/cluster/brokers.ts';
import { classic, type Identity } from '../../testkit/producers/transactions.ts';
import { batch } from '../../testkit/records/batches.ts';
import type { RecordSpec } from '../../wire/batch.ts';
import type { Tree } from '../../wire/tree.ts';
import type { Request } from '../scenarios/concurrent-requests.ts';
import { between } from '../scenarios/fields.ts';
import type { Stage } from '../scenarios/model.ts';

export const produceVersion = between(3, classic.Produce);
export const endVersion = between(0, classic.EndTxn);

/** Longer than any restart. */
const transactionTimeoutMs = 600_000;
export const concurrentTransactions = 51;

export interface Transaction {
  result: 'open' | 'committed' | 'aborted';
  /** The partitions of the topic that were added. */
  readonly partitions: Set<number>;
  hasSeenRestart?: boolean;
}

type ErrorOf = (answer: Tree) => unknown;

export const errorOfAdd: ErrorOf = (answer) =>
  onlyRow(answer.resultsByTopicV3AndBelow, 'resultsByPartition')?.partitionErrorCode;
const errorOfProduce: ErrorOf = (answer) => readProduce(answer).errorCode;

export class TransactionalWriter {
  readonly transactionalId: string;
  identity: Identity = { producerId: -1n, producerEpoch: -1 };
  /** The last transaction of this instance, open or not. */
  last: Transaction | undefined;
  readonly #stage: Stage;
  readonly #topic: string;
  readonly #sequences = new Map<number, number>();

  private constructor(stage: Stage, topic: string, transactionalId: string) {
    this.#stage = stage;
    this.#topic = topic;
    this.transactionalId = transactionalId;
  }

  /** A new instance, which fences the earlier ones of its name. */
  static async open(stage: Stage, topic: string, name: string, wanted = 4): Promise<TransactionalWriter> {
    const writer = new TransactionalWriter(stage, topic, stage.topicName(name));
    const body = { transactionalId: writer.transactionalId, transactionTimeoutMs };
    const answer = await writer.#succeed(['InitProducerId', stage.version('InitProducerId', wanted), body]);
    writer.identity = {
      producerId: answer.producerId as bigint,
      producerEpoch: answer.producerEpoch as number,
    };
    return writer;
  }

  get open(): Transaction | undefined {
    return this.last?.result === 'open' ? this.last : undefined;
  }

  /** The open transaction, or a new one. */
  begin(): Transaction {
    this.last = this.open ?? { result: 'open', partitions: new Set() };
    return this.last;
  }

  addRequest(partition: number, wanted: number): Request {
    return [
      'AddPartitionsToTxn',
      this.#stage.version('AddPartitionsToTxn', Math.min(wanted, classic.AddPartitionsToTxn)),
      {
        v3AndBelowTransactionalId: this.transactionalId,
        v3AndBelowProducerId: this.identity.producerId,
        v3AndBelowProducerEpoch: this.identity.producerEpoch,
        v3AndBelowTopics: [{ name: this.#topic, partitions: [partition] }],
      },
    ];
  }

  async add(partition: number): Promise<void> {
    if (this.open?.partitions.has(partition)) return;
    await this.#succeed(this.addRequest(partition, classic.AddPartitionsToTxn), errorOfAdd);
    this.begin().partitions.add(partition);
  }

  /** A Produce request with the next sequence of the partition. */
  produceRequest(partition: number, records: readonly RecordSpec[], wanted: number): Request {
    const version = this.#stage.version('Produce', wanted);
    const baseSequence = this.#sequences.get(partition) ?? 0;
    const bytes = batch(records, { ...this.identity, baseSequence, transactional: true });
    const asked = { topic: this.#topic, id: '', partition, transactionalId: this.transactionalId };
    return ['Produce', version, produceBody(version, { ...asked, records: bytes })];
  }

  /** Returns the base offset. */
  async write(partition: number, records: readonly RecordSpec[], version: number): Promise<bigint> {
    await this.add(partition);
    const answer = await this.#succeed(this.produceRequest(partition, records, version), errorOfProduce);
    this.#sequences.set(partition, (this.#sequences.get(partition) ?? 0) + records.length);
    return readProduce(answer).baseOffset;
  }

  /** Makes offsets of the group a part of the transaction. */
  async sendOffsets(groupId: string, topics: readonly Tree[], wanted: number): Promise<void> {
    const { version } = this.#stage;
    const named = { transactionalId: this.transactionalId, ...this.identity, groupId };
    await this.#succeed(['AddOffsetsToTxn', version('AddOffsetsToTxn', wanted), named]);
    this.begin();
    const errorOf: ErrorOf = (answer) => onlyRow(answer.topics)?.errorCode;
    await this.#succeed(
      ['TxnOffsetCommit', version('TxnOffsetCommit', wanted), { ...named, topics }],
      errorOf,
    );
  }

  endRequest(committed: boolean, wanted: number): Request {
    const body = { transactionalId: this.transactionalId, ...this.identity, committed };
    return ['EndTxn', this.#stage.version('EndTxn', wanted), body];
  }

  /** Ends the open transaction, if there is one. Its markers may still be on their way afterwards. */
  async end(committed: boolean, version: number = classic.EndTxn): Promise<void> {
    const { open } = this;
    if (open === undefined) return;
    await this.#succeed(this.endRequest(committed, version));
    open.result = committed ? 'committed' : 'aborted';
    if (this.#stage.avoidsRaces) await this.untilCompleted();
  }

  /** Repeats the last EndTxn until its markers are written. */
  async untilCompleted(): Promise<void> {
    if (this.last === undefined || this.open) return;
    const { errorCode } = await this.ask(this.endRequest(this.last.result === 'committed', classic.EndTxn));
    this.#stage.check('TXN-006', 'the error code of a repeated EndTxn', errorCode, 0);
  }

  /** Repeats the request after errors that pass. */
  async ask(request: Request, errorOf: ErrorOf = ({ errorCode }) => errorCode): Promise<Tree> {
    const { client, eventually } = this.#stage;
    const isFinal = (answer: Tree): boolean =>
      !transactionErrors.has(errorOf(answer)) && !isRetriable(Number(errorOf(answer)));
    return await eventually(async () => await client.request(...request), isFinal);
  }

  async #succeed(request: Request, errorOf: ErrorOf = ({ errorCode }) => errorCode): Promise<Tree> {
    const answer = await this.ask(request, errorOf);
    const [what, errorCode] = [`the error code of ${request[0]}`, errorOf(answer)];
    if (this.open?.hasSeenRestart) this.#stage.check('TXN-011', what, errorCode, 0);
    else if (errorCode === concurrentTransactions) this.#stage.check('TXN-005', what, errorCode, 0);
    mustSucceed(request[0], errorCode);
    return answer;
  }
}

/** Before a restart no marker may be on its way, because Apache Kafka can lose it then (AMB-TXN-1). */
export async function prepareRestart(writers: readonly TransactionalWriter[]): Promise<void> {
  for (const writer of writers) {
    await writer.untilCompleted();
    if (writer.open) writer.open.hasSeenRestart = true;
  }
}
