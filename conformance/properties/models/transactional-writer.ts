/**
 * A transactional producer of a model. It adds its partitions itself and keeps its epoch, as clients did
 * before KIP-890. `versionsBeforeKip890` has the highest version of each API for that, and `wanted` is a
 * drawn version.
 *
 * A coordinator that refuses a transaction which was open during a restart violates TXN-011. One that never
 * completes a transaction violates TXN-005. Other refusals make the case inconclusive.
 */

import { CONCURRENT_TRANSACTIONS } from '../../../spec/protocol/generated/error-codes.ts';
import { errorCodeOf } from '../../driver/client/response-errors.ts';
import { isRetriable, transactionErrors } from '../../driver/client/retriable-errors.ts';
import { mustSucceed } from '../../testkit/cluster/retries.ts';
import type { CommittedTopics } from '../../testkit/groups/commits.ts';
import {
  TransactionalProducer,
  versionsBeforeKip890,
} from '../../testkit/producers/transactional-producer.ts';
import type { RecordSpec } from '../../wire/batch.ts';
import type { Api, Request, ResponseOf } from '../../wire/messages.ts';
import { between } from '../scenarios/fields.ts';
import type { ScenarioContext } from '../scenarios/model.ts';

export const produceVersion = between(3, versionsBeforeKip890.Produce);
export const endVersion = between(0, versionsBeforeKip890.EndTxn);

/** The transaction timeout, which outlasts any restart. */
const transactionTimeoutMs = 600_000;

export interface Transaction {
  result: 'open' | 'committed' | 'aborted';
  /** The partitions of the topic that were added. */
  readonly partitions: Set<number>;
  hasSeenRestart?: boolean;
}

export class TransactionalWriter {
  readonly producer: TransactionalProducer;
  /** The last transaction of this instance, open or not. */
  last: Transaction | undefined;
  readonly #context: ScenarioContext;
  readonly #topic: string;

  private constructor(context: ScenarioContext, topic: string, transactionalId: string) {
    this.#context = context;
    this.#topic = topic;
    this.producer = new TransactionalProducer(context.client, transactionalId, {
      timeoutMs: transactionTimeoutMs,
      send: async (request) => await this.ask(request),
      retry: async (api, attempt) => this.#checked(api, await attempt()),
    });
  }

  /** Creates a writer, and gets its producer id. */
  static async open(
    context: ScenarioContext,
    topic: string,
    name: string,
    wanted = 4,
  ): Promise<TransactionalWriter> {
    const writer = new TransactionalWriter(context, topic, context.topicName(name));
    await writer.producer.init(context.version('InitProducerId', wanted));
    return writer;
  }

  /** The open transaction, if there is one. */
  get open(): Transaction | undefined {
    return this.last?.result === 'open' ? this.last : undefined;
  }

  /** Returns the open transaction, or begins a new one. */
  begin(): Transaction {
    this.last = this.open ?? { result: 'open', partitions: new Set() };
    return this.last;
  }

  addRequest(partition: number, wanted: number): Request<'AddPartitionsToTxn'> {
    const version = this.#context.version(
      'AddPartitionsToTxn',
      Math.min(wanted, versionsBeforeKip890.AddPartitionsToTxn),
    );
    return this.producer.addRequest([[this.#topic, partition]], version);
  }

  /** Adds a partition to the open transaction or a new one, unless it is in it already. */
  async add(partition: number): Promise<void> {
    if (this.open?.partitions.has(partition)) return;
    await this.producer.add(this.#topic, partition);
    this.begin().partitions.add(partition);
  }

  /** Builds a Produce request with the next sequence of the partition. */
  produceRequest(partition: number, records: readonly RecordSpec[], wanted: number): Request<'Produce'> {
    const version = this.#context.version('Produce', wanted);
    return this.producer.produceRequest(this.#topic, records, { partition, version });
  }

  /** Writes the records in the transaction, and returns their base offset. */
  async write(partition: number, records: readonly RecordSpec[], wanted: number): Promise<bigint> {
    await this.add(partition);
    const version = this.#context.version('Produce', wanted);
    return (await this.producer.write(this.#topic, records, { partition, version })).baseOffset;
  }

  /** Makes offsets of the group a part of the transaction. */
  async sendOffsets(groupId: string, topics: CommittedTopics, wanted: number): Promise<void> {
    const { version } = this.#context;
    await this.producer.addOffsets(groupId, version('AddOffsetsToTxn', wanted));
    this.begin();
    await this.producer.commitOffsets(groupId, topics, version('TxnOffsetCommit', wanted));
  }

  endRequest(committed: boolean, wanted: number): Request<'EndTxn'> {
    return this.producer.endRequest(committed, this.#context.version('EndTxn', wanted));
  }

  /** Ends the open transaction, if there is one. Its markers may still be on their way afterwards. */
  async end(committed: boolean, version: number = versionsBeforeKip890.EndTxn): Promise<void> {
    const { open } = this;
    if (open === undefined) return;
    await this.producer.end(committed, this.#context.version('EndTxn', version));
    open.result = committed ? 'committed' : 'aborted';
  }

  /** Repeats the last EndTxn until its markers are written. */
  async untilCompleted(): Promise<void> {
    if (this.last === undefined || this.open) return;
    const { errorCode } = await this.ask(
      this.endRequest(this.last.result === 'committed', versionsBeforeKip890.EndTxn),
    );
    this.#context.check.errorCode('TXN-006.1', 'a repeated EndTxn', errorCode);
  }

  /** Waits for the markers of the last transaction, on a release that can lose them in a restart. */
  async avoidLostMarker(): Promise<void> {
    if (
      this.#context.cluster.avoidsKnownBug(
        'FAULT-14',
        'restarts while the marker of a transaction is pending',
      )
    )
      await this.untilCompleted();
  }

  /** Repeats the request after retriable errors. */
  async ask<Name extends Api>(request: Request<Name>): Promise<ResponseOf<Name>> {
    const { client, eventually } = this.#context;
    const isFinal = (response: ResponseOf<Name>): boolean => {
      const errorCode = errorCodeOf(request[0], response);
      return !transactionErrors.has(errorCode) && !isRetriable(errorCode);
    };
    return await eventually(async () => await client.call(...request), isFinal);
  }

  /**
   * Returns the result if it has no error. An error fails the requirement that it contradicts, or else ends
   * the case.
   */
  #checked<Result extends { readonly errorCode: number }>(api: string, result: Result): Result {
    const { errorCode } = result;
    if (this.open?.hasSeenRestart) this.#context.check.errorCode('TXN-011', api, errorCode);
    else if (errorCode === CONCURRENT_TRANSACTIONS)
      this.#context.check.errorCode('TXN-005.1', api, errorCode);
    mustSucceed(api, errorCode);
    return result;
  }
}

/** Notes that the open transactions will see a restart. */
export async function prepareRestart(writers: readonly TransactionalWriter[]): Promise<void> {
  for (const writer of writers) {
    await writer.avoidLostMarker();
    if (writer.open) writer.open.hasSeenRestart = true;
  }
}
