/**
 * A transactional producer. The caller says where its requests go and how they are retried.
 *
 *     const producer = new TransactionalProducer(client, transactionalId);
 *     await producer.init();                                  // InitProducerId
 *     await producer.add(topic);                              // AddPartitionsToTxn
 *     await producer.write(topic, 'a');                       // Produce
 *     await producer.end(true);                               // EndTxn
 *
 * Shape   `…Request` builds a request, `try…` sends it and returns its error code, and the other methods
 *         retry until it succeeds.
 */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { Client, Connection, ProduceResult } from '../../driver/client/client.ts';
import { produceBody, readProduce } from '../../driver/client/data-requests.ts';
import { errorCodeOf } from '../../driver/client/response-errors.ts';
import type { RecordSpec } from '../../wire/batch.ts';
import type { Api, Request, RequestOf, ResponseOf } from '../../wire/messages.ts';
import { untilSucceeded } from '../cluster/retries.ts';
import { wallClock } from '../records/appends.ts';
import { batchFor, records } from '../records/batches.ts';
import type { ProducerId } from './idempotent-producer.ts';

/**
 * The last versions in which clients add partitions to a transaction themselves and keep their epoch
 * (KIP-890).
 */
export const versionsBeforeKip890 = {
  InitProducerId: 5,
  AddPartitionsToTxn: 3,
  Produce: 11,
  AddOffsetsToTxn: 3,
  TxnOffsetCommit: 4,
  EndTxn: 4,
} as const;

type TransactionApi = keyof typeof versionsBeforeKip890;
type Partitions = readonly (readonly [topic: string, partition: number])[];
type Offsets = NonNullable<RequestOf<'TxnOffsetCommit'>['topics']>;

/** The settings of a `TransactionalProducer`. */
export interface TransactionOptions {
  /** transaction.timeout.ms, by default one minute. */
  readonly timeoutMs?: number;
  /** The highest versions to use, by default those of `versionsBeforeKip890`. */
  readonly versions?: Readonly<Partial<Record<TransactionApi, number>>>;
  /** Takes the requests for the transaction coordinator. Without it the client finds the coordinator. */
  readonly connection?: Connection;
  /** Sends each request, in place of `connection` and the client. */
  readonly send?: <Name extends Api>(request: Request<Name>) => Promise<ResponseOf<Name>>;
  /** Returns the result of a successful attempt, or throws. By default `untilSucceeded`. */
  readonly retry?: <Result extends { readonly errorCode: number }>(
    api: TransactionApi,
    attempt: () => Promise<Result>,
  ) => Promise<Result>;
}

export interface Initialized extends ProducerId {
  readonly errorCode: number;
}

export interface WriteOptions {
  readonly partition?: number;
  readonly version?: number;
  /** The base sequence of the batch, by default the next one. */
  readonly sequence?: number;
  readonly epoch?: number;
  readonly transactional?: boolean;
}

/** A producer with a transactional id, which tracks its producer id, epoch and sequence numbers. */
export class TransactionalProducer implements ProducerId {
  readonly transactionalId: string;
  producerId = -1n;
  producerEpoch = -1;
  readonly #client: Client;
  #options: TransactionOptions;
  /** The next sequence, by `topic-partition`. */
  readonly #sequences = new Map<string, number>();

  constructor(client: Client, transactionalId: string, options: TransactionOptions = {}) {
    this.#client = client;
    this.transactionalId = transactionalId;
    this.#options = options;
  }

  /** The connection from the options. It throws if there is none. */
  get connection(): Connection {
    if (this.#options.connection === undefined) throw new Error('this producer has no connection of its own');
    return this.#options.connection;
  }

  /** The producer id and the epoch as a text for messages. */
  get identity(): string {
    return `producer id ${this.producerId}, epoch ${this.producerEpoch}`;
  }

  /**
   * Lets the client route and repeat the requests from now on, for the steps after a restart, when the
   * coordinator can move at any time.
   */
  followCoordinator(): this {
    const { connection: _, ...options } = this.#options;
    this.#options = options;
    return this;
  }

  /** Continues with this producer id and epoch, from sequence 0. */
  take({ producerId, producerEpoch }: ProducerId): void {
    this.producerId = producerId;
    this.producerEpoch = producerEpoch;
    this.#sequences.clear();
  }

  /** Takes over the identity and the sequences of the same producer on another connection. */
  goOnAs(before: TransactionalProducer): void {
    this.take(before);
    for (const [place, sequence] of before.#sequences) this.#sequences.set(place, sequence);
  }

  /** A producer with this transactional id and connection that has another producer id or epoch. */
  claiming(identity: Partial<ProducerId>): TransactionalProducer {
    const other = new TransactionalProducer(this.#client, this.transactionalId, this.#options);
    other.take({ producerId: this.producerId, producerEpoch: this.producerEpoch, ...identity });
    return other;
  }

  /**
   * Builds an InitProducerId request. `known` is the identity that the producer had before, from version 3
   * on.
   */
  initRequest(version = this.#version('InitProducerId'), known?: ProducerId): Request<'InitProducerId'> {
    const body = {
      transactionalId: this.transactionalId,
      transactionTimeoutMs: this.#options.timeoutMs ?? 60_000,
      ...(known ? { producerId: known.producerId, producerEpoch: known.producerEpoch } : {}),
    };
    return ['InitProducerId', version, body];
  }

  /** Sends InitProducerId once and returns the result, without adopting the new identity. */
  async tryInit(version?: number, known?: ProducerId): Promise<Initialized> {
    const { errorCode, producerId, producerEpoch } = await this.#send(this.initRequest(version, known));
    return { errorCode, producerId, producerEpoch };
  }

  /** Gets a producer id and an epoch, which fences the earlier producers with this transactional id. */
  async init(version?: number): Promise<void> {
    this.take(await this.#retry('InitProducerId', async () => await this.tryInit(version)));
  }

  /** Builds an AddPartitionsToTxn request. */
  addRequest(
    partitions: Partitions,
    version = this.#version('AddPartitionsToTxn'),
  ): Request<'AddPartitionsToTxn'> {
    const topics = [...new Set(partitions.map(([topic]) => topic))].map((name) => ({
      name,
      partitions: partitions.filter(([topic]) => topic === name).map(([, partition]) => partition),
    }));
    const body = {
      v3AndBelowTransactionalId: this.transactionalId,
      v3AndBelowProducerId: this.producerId,
      v3AndBelowProducerEpoch: this.producerEpoch,
      v3AndBelowTopics: topics,
    };
    return ['AddPartitionsToTxn', version, body];
  }

  /** Sends AddPartitionsToTxn once, and returns the error code of each partition, by `topic-partition`. */
  async tryAdd(partitions: Partitions, version?: number): Promise<Record<string, number>> {
    const { resultsByTopicV3AndBelow: topics = [] } = await this.#send(this.addRequest(partitions, version));
    return Object.fromEntries(
      topics.flatMap(({ name, resultsByPartition }) =>
        resultsByPartition.map((row) => [`${name}-${row.partitionIndex}`, row.partitionErrorCode]),
      ),
    );
  }

  /** Sends AddPartitionsToTxn once for one partition, and returns its error code. */
  async tryAddOne(topic: string, partition = 0): Promise<number> {
    return await this.#errorCode(this.addRequest([[topic, partition]]));
  }

  /** Adds partitions of one topic to the transaction, by default its first, with retries. */
  async add(topic: string, ...partitions: readonly number[]): Promise<void> {
    const added = (partitions.length === 0 ? [0] : partitions).map((each) => [topic, each] as const);
    await this.#succeed(this.addRequest(added));
  }

  /**
   * Builds a Produce request with one batch, without advancing the sequence. From version 13 on it needs
   * `topicId`.
   */
  produceRequest(
    topic: string,
    content: readonly RecordSpec[],
    options: WriteOptions & { readonly topicId?: string; readonly timeoutMs?: number } = {},
  ): Request<'Produce'> {
    const { partition = 0, version = this.#version('Produce'), transactional = true } = options;
    const { epoch: producerEpoch = this.producerEpoch, topicId: id = '', timeoutMs = 15_000 } = options;
    const baseSequence = this.#sequenceOf(topic, options);
    const bytes = batchFor(this.#client, content, {
      producerId: this.producerId,
      producerEpoch,
      baseSequence,
      transactional,
    });
    const transactionalId = transactional ? this.transactionalId : null;
    const body = produceBody(version, { topic, id, partition, records: bytes, timeoutMs, transactionalId });
    return ['Produce', version, body];
  }

  /**
   * Sends one batch once, and advances the sequence after a success. A text is the prefix of the value of its
   * only record.
   */
  async tryWrite(
    topic: string,
    content: string | readonly RecordSpec[],
    options: WriteOptions = {},
  ): Promise<ProduceResult> {
    const { partition = 0, version = this.#version('Produce') } = options;
    const written =
      typeof content === 'string' ? records(1, await wallClock(this.#client), content) : content;
    const topicId = version >= 13 ? await this.#client.topicId(topic) : '';
    const nextSequence = this.#sequenceOf(topic, options) + written.length;
    const result = readProduce(
      await this.#send(this.produceRequest(topic, written, { ...options, topicId })),
    );
    if (result.errorCode === NONE) this.#sequences.set(`${topic}-${partition}`, nextSequence);
    return result;
  }

  /** Writes one batch as `tryWrite` does, with retries. */
  async write(...written: Parameters<TransactionalProducer['tryWrite']>): Promise<ProduceResult> {
    return await this.#retry('Produce', async () => await this.tryWrite(...written));
  }

  /** Builds an AddOffsetsToTxn request. */
  addOffsetsRequest(groupId: string, version = this.#version('AddOffsetsToTxn')): Request<'AddOffsetsToTxn'> {
    return ['AddOffsetsToTxn', version, { ...this.#name, groupId }];
  }

  /** Sends AddOffsetsToTxn once, and returns its error code. */
  async tryAddOffsets(groupId: string): Promise<number> {
    return await this.#errorCode(this.addOffsetsRequest(groupId));
  }

  /** Adds the offsets of a group to the transaction, with retries. */
  async addOffsets(groupId: string, version?: number): Promise<void> {
    await this.#succeed(this.addOffsetsRequest(groupId, version));
  }

  /** Builds a TxnOffsetCommit request. */
  commitOffsetsRequest(
    fields: RequestOf<'TxnOffsetCommit'>,
    version = this.#version('TxnOffsetCommit'),
  ): Request<'TxnOffsetCommit'> {
    return ['TxnOffsetCommit', version, { ...this.#name, ...fields }];
  }

  /** Commits offsets of a group that `addOffsets` has added to the transaction. */
  async commitOffsets(groupId: string, topics: Offsets, version?: number): Promise<void> {
    await this.#succeed(this.commitOffsetsRequest({ groupId, topics }, version));
  }

  /** Builds an EndTxn request that commits or aborts. */
  endRequest(committed: boolean, version = this.#version('EndTxn')): Request<'EndTxn'> {
    return ['EndTxn', version, { ...this.#name, committed }];
  }

  /**
   * Sends EndTxn once, and returns the result. From version 5 on it has a new identity, which is not adopted.
   */
  async tryEnd(committed: boolean, version?: number): Promise<Initialized> {
    const response = await this.#send(this.endRequest(committed, version));
    const { errorCode, producerId = -1n, producerEpoch = -1 } = response;
    return { errorCode, producerId, producerEpoch };
  }

  /** Commits or aborts. The coordinator may respond before it has written the markers. */
  async end(committed: boolean, version = this.#version('EndTxn')): Promise<void> {
    const result = await this.#retry('EndTxn', async () => await this.tryEnd(committed, version));
    if (version > versionsBeforeKip890.EndTxn) this.take(result);
  }

  /**
   * Commits or aborts, and waits for the markers: until then a repeated EndTxn of a `versionsBeforeKip890`
   * version gets CONCURRENT_TRANSACTIONS.
   */
  async finish(committed: boolean): Promise<void> {
    await this.end(committed);
    await this.end(committed);
  }

  /** The fields that name the producer in a request. */
  get #name(): ProducerId & { readonly transactionalId: string } {
    const { transactionalId, producerId, producerEpoch } = this;
    return { transactionalId, producerId, producerEpoch };
  }

  /** Returns the given sequence, or else the next one of the partition. */
  #sequenceOf(topic: string, { sequence, partition = 0 }: WriteOptions): number {
    return sequence ?? this.#sequences.get(`${topic}-${partition}`) ?? 0;
  }

  /** Returns the version in which this producer sends the API. */
  #version(api: TransactionApi): number {
    return this.#client.version(api, this.#options.versions?.[api] ?? versionsBeforeKip890[api]);
  }

  /** Sends a request with `options.send`, or else on the coordinator's connection or through the client. */
  async #send<Name extends TransactionApi>(request: Request<Name>): Promise<ResponseOf<Name>> {
    const { send, connection = this.#client } = this.#options;
    if (send) return await send(request);
    const isForCoordinator = request[0] !== 'Produce' && request[0] !== 'TxnOffsetCommit';
    return await (isForCoordinator ? connection : this.#client).call(...request);
  }

  /** Sends a request once, and returns its error code. */
  async #errorCode<Name extends TransactionApi>(request: Request<Name>): Promise<number> {
    return errorCodeOf(request[0], await this.#send(request));
  }

  /** Repeats a request until it succeeds. */
  async #succeed<Name extends TransactionApi>(request: Request<Name>): Promise<void> {
    await this.#retry(request[0], async () => ({ errorCode: await this.#errorCode(request) }));
  }

  readonly #retry: NonNullable<TransactionOptions['retry']> = async (api, attempt) =>
    await (this.#options.retry?.(api, attempt) ?? untilSucceeded(this.#client, api, attempt));
}
