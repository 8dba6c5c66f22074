/**
 * Transactional producers for cases: each has a connection of its own to its coordinator.
 *
 *     const producer = await openProducer(context);
 *     await producer.add(topic);                              // AddPartitionsToTxn
 *     await producer.write(topic, 'a');                       // Produce
 *     await producer.finish(true);                            // EndTxn, and waits until the transaction is completed
 *
 * Shape   `try…` send one request and return its error code. The others repeat what the case needs while the coordinator asks for patience; the
 *         case is inconclusive if that does not end. Up to `classic` a producer adds partitions itself, and its epoch stays.
 * Errors  a broker without transactions ends the case as inapplicable or untestable.
 */

import { errorName } from '../../../spec/protocol/errors.ts';
import type { CaseContext } from '../../case.ts';
import type { Client, Connection, ProduceResult } from '../../driver/client.ts';
import { CaseEnded } from '../../driver/endings.ts';
import { transactionErrors } from '../../driver/retriable-errors.ts';
import type { Tree } from '../../wire/tree.ts';
import { wallClock } from '../records/appends.ts';
import { batch, records } from '../records/batches.ts';

export const transactionApis = { FindCoordinator: 1, InitProducerId: 0, AddPartitionsToTxn: 0, EndTxn: 0 };

/** The last versions in which clients add partitions to a transaction themselves and keep their epoch (KIP-890). */
export const classic = { Produce: 11, AddPartitionsToTxn: 3, EndTxn: 4, TxnOffsetCommit: 4 } as const;

/** The state of transactions has one replica, so that their coordinator stays the same broker. */
export const fixedCoordinator = {
  'transaction.state.log.replication.factor': '1',
  'transaction.state.log.min.isr': '1',
};

const mostAttempts = 600;
const betweenMs = 50;

/** Repeats a request that the case needs until it is answered with 0. */
export async function untilDone<Answer extends { readonly errorCode: number }>(
  client: Pick<Client, 'sleep'>,
  what: string,
  ask: () => Promise<Answer>,
): Promise<Answer> {
  for (let attempt = 0; ; attempt++) {
    const answer = await ask();
    if (answer.errorCode === 0) return answer;
    if (attempt === mostAttempts || !transactionErrors.has(answer.errorCode)) {
      const error = errorName(answer.errorCode) ?? answer.errorCode;
      throw new CaseEnded({ kind: 'inconclusive', reason: `${what} was answered with ${error}` });
    }
    await client.sleep(betweenMs);
  }
}

/** The first answer whose error does not pass, for cases that check it. */
export const settled = async <Answer extends { readonly errorCode: number }>(
  client: Client,
  ask: () => Promise<Answer>,
): Promise<Answer> => await client.eventually(ask, ({ errorCode }) => !transactionErrors.has(errorCode));

/** The coordinator of a transactional id, once there is one. */
export async function findCoordinator(client: Client, transactionalId: string): Promise<number> {
  const version = client.version('FindCoordinator', 3);
  const found = await untilDone(client, 'FindCoordinator for a transactional id', async () => {
    const { errorCode, nodeId } = await client.call('FindCoordinator', version, {
      key: transactionalId,
      keyType: 1,
    });
    return { errorCode: errorCode!, nodeId: nodeId! };
  });
  return found.nodeId;
}

export interface Identity {
  readonly producerId: bigint;
  readonly producerEpoch: number;
}

export interface Initialized extends Identity {
  readonly errorCode: number;
}

interface Sent {
  readonly partition?: number;
  readonly version?: number;
  readonly sequence?: number;
}

export class Producer implements Identity {
  readonly transactionalId: string;
  readonly connection: Connection;
  producerId = -1n;
  producerEpoch = -1;
  readonly #client: Client;
  readonly #timeoutMs: number;
  /** The next sequence of each partition. */
  readonly #sequences = new Map<string, number>();

  constructor(client: Client, connection: Connection, transactionalId: string, timeoutMs: number) {
    this.#client = client;
    this.connection = connection;
    this.transactionalId = transactionalId;
    this.#timeoutMs = timeoutMs;
  }

  /** One InitProducerId; the producer takes nothing over. `known` is what it has had before, from version 3 on. */
  async tryInit(version = this.#client.version('InitProducerId', 5), known?: Identity): Promise<Initialized> {
    const body = {
      transactionalId: this.transactionalId,
      transactionTimeoutMs: this.#timeoutMs,
      ...(known ? { producerId: known.producerId, producerEpoch: known.producerEpoch } : {}),
    };
    const answer = await this.connection.call('InitProducerId', version, body);
    return {
      errorCode: answer.errorCode,
      producerId: answer.producerId,
      producerEpoch: answer.producerEpoch,
    };
  }

  /** Gets an id and an epoch, and begins with sequence 0. */
  async init(): Promise<void> {
    const got = await untilDone(this.#client, 'InitProducerId', async () => await this.tryInit());
    this.take(got);
  }

  take({ producerId, producerEpoch }: Identity): void {
    this.producerId = producerId;
    this.producerEpoch = producerEpoch;
    this.#sequences.clear();
  }

  /** Takes over the identity and the sequences of the same producer on another connection. */
  goOnAs(before: Producer): void {
    this.take(before);
    for (const [place, sequence] of before.#sequences) this.#sequences.set(place, sequence);
  }

  /** The error code of each partition, by `topic-partition`. */
  async tryAdd(
    partitions: readonly (readonly [topic: string, partition: number])[],
    version = this.#client.version('AddPartitionsToTxn', classic.AddPartitionsToTxn),
    changes: Tree = {},
  ): Promise<Record<string, number>> {
    const names = [...new Set(partitions.map(([topic]) => topic))];
    const topics = names.map((name) => ({
      name,
      partitions: partitions.filter(([topic]) => topic === name).map(([, partition]) => partition),
    }));
    const answer = await this.connection.call('AddPartitionsToTxn', version, {
      v3AndBelowTransactionalId: this.transactionalId,
      v3AndBelowProducerId: this.producerId,
      v3AndBelowProducerEpoch: this.producerEpoch,
      v3AndBelowTopics: topics,
      ...changes,
    });
    return codesOf(answer.resultsByTopicV3AndBelow!);
  }

  /** The error code of AddPartitionsToTxn for one partition. */
  async tryAddOne(topic: string, partition = 0): Promise<number> {
    return Object.values(await this.tryAdd([[topic, partition]]))[0] ?? -1;
  }

  /** Adds partitions of one topic, by default its first. */
  async add(topic: string, ...partitions: readonly number[]): Promise<void> {
    const asked = (partitions.length === 0 ? [0] : partitions).map((each) => [topic, each] as const);
    await untilDone(this.#client, 'AddPartitionsToTxn', async () => ({
      errorCode: Object.values(await this.tryAdd(asked)).find((code) => code !== 0) ?? 0,
    }));
  }

  /** The error code of one AddOffsetsToTxn. */
  async tryAddOffsets(groupId: string): Promise<number> {
    const { transactionalId, producerId, producerEpoch } = this;
    const body = { transactionalId, producerId, producerEpoch, groupId };
    const version = this.#client.version('AddOffsetsToTxn', 3);
    return (await this.connection.call('AddOffsetsToTxn', version, body)).errorCode;
  }

  /** A producer with this transactional id and connection that has another producer id or epoch. */
  claiming(identity: Partial<Identity>): Producer {
    const other = new Producer(this.#client, this.connection, this.transactionalId, this.#timeoutMs);
    other.take({ producerId: this.producerId, producerEpoch: this.producerEpoch, ...identity });
    return other;
  }

  /** One Produce with one record. */
  async tryWrite(topic: string, value: string, sent: Sent = {}): Promise<ProduceResult> {
    const { partition = 0, version = this.#client.version('Produce', classic.Produce) } = sent;
    const place = `${topic}-${partition}`;
    const baseSequence = sent.sequence ?? this.#sequences.get(place) ?? 0;
    const { producerId, producerEpoch, transactionalId } = this;
    const spec = { producerId, producerEpoch, baseSequence, transactional: true };
    const bytes = batch(records(1, await wallClock(this.#client), value), spec);
    const answer = await this.#client.produce(topic, partition, bytes, { version, transactionalId });
    if (answer.errorCode === 0) this.#sequences.set(place, baseSequence + 1);
    return answer;
  }

  /** Stores one record that the case needs. */
  async write(topic: string, value: string, sent: Sent = {}): Promise<ProduceResult> {
    return await untilDone(
      this.#client,
      'a transactional Produce',
      async () => await this.tryWrite(topic, value, sent),
    );
  }

  /** One EndTxn; from version 5 on the answer has a new identity. */
  async tryEnd(
    committed: boolean,
    version = this.#client.version('EndTxn', classic.EndTxn),
  ): Promise<Initialized> {
    const { transactionalId, producerId, producerEpoch } = this;
    const body = { transactionalId, producerId, producerEpoch, committed };
    const answer = await this.connection.call('EndTxn', version, body);
    return {
      errorCode: answer.errorCode,
      producerId: answer.producerId ?? -1n,
      producerEpoch: answer.producerEpoch ?? -1,
    };
  }

  /** The error code of EndTxn once it is none that passes, for cases in which a transaction that never ends is the violation. */
  async endedWith(committed: boolean): Promise<number> {
    return (await settled(this.#client, async () => await this.tryEnd(committed))).errorCode;
  }

  /** Ends the transaction, and repeats that until it is completed. */
  async finish(committed: boolean): Promise<void> {
    await untilDone(this.#client, 'the first EndTxn', async () => await this.tryEnd(committed));
    await untilDone(this.#client, 'EndTxn', async () => await this.tryEnd(committed));
  }
}

const codesOf = (topics: readonly Tree[]): Record<string, number> =>
  Object.fromEntries(
    topics.flatMap(({ name, resultsByPartition }) =>
      (resultsByPartition as readonly Tree[]).map((one) => [
        `${name}-${one.partitionIndex}`,
        one.partitionErrorCode as number,
      ]),
    ),
  );

/** A producer without an id, at the coordinator of its new transactional id. */
export async function newProducer(
  { client, topicName }: Pick<CaseContext, 'client' | 'topicName'>,
  { name = 'producer', timeoutMs = 60_000 } = {},
): Promise<Producer> {
  const transactionalId = topicName(name);
  const connection = await client.connect(await findCoordinator(client, transactionalId));
  return new Producer(client, connection, transactionalId, timeoutMs);
}

/** A producer that can begin its first transaction. */
export async function openProducer(...asked: Parameters<typeof newProducer>): Promise<Producer> {
  const producer = await newProducer(...asked);
  await producer.init();
  return producer;
}
