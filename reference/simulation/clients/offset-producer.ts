/**
 * A transactional producer that commits nothing but offsets.
 *
 * Shape   each request is sent once, to one coordinator. A method answers false if the result is not certain;
 *         the producer is not used after that, since a copy of the request may still be on its way.
 * Units   virtual milliseconds.
 * Errors  `Violation` if it is fenced under transaction version 2, where only another producer of its id can
 *         do that (KIP-890).
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Int64 } from '../../core/protocol/int64.ts';
import { Violation } from '../violation.ts';
import { LASTING_TOPIC } from './client.ts';
import type { Script, ScriptedClient } from './scripted-client.ts';

const TRANSACTION_TIMEOUT_MS = 1_000;
const MOST_TRIES = 30;
const RETRY_MS = 20;
const POLL_MS = 200;

export class OffsetProducer {
  readonly #client: ScriptedClient;
  /** Transaction version 2: the broker adds partitions, and each transaction has an epoch of its own. */
  readonly #raisesEpoch: boolean;
  readonly #identity: { readonly transactionalId: string; producerId: Int64; producerEpoch: number };
  #coordinator = -1;

  constructor(client: ScriptedClient, transactionalId: string, raisesEpoch: boolean) {
    this.#client = client;
    this.#raisesEpoch = raisesEpoch;
    this.#identity = { transactionalId, producerId: -1, producerEpoch: -1 };
  }

  /** Gets a producer id, or the next epoch. */
  *init(): Script<boolean> {
    const { transactionalId } = this.#identity;
    this.#coordinator = yield* this.#client.coordinatorOf('transaction', transactionalId);
    const body = { transactionalId, transactionTimeoutMs: TRANSACTION_TIMEOUT_MS };
    const answer = yield* this.#client.call(this.#coordinator, 'InitProducerId', 4, body);
    if (answer?.errorCode !== errorCodes.NONE) return false;
    this.#identity.producerId = answer.producerId;
    this.#identity.producerEpoch = answer.producerEpoch;
    return true;
  }

  *commitOffset(groupCoordinator: number, groupId: string, committedOffset: number): Script<boolean> {
    const named = { ...this.#identity, groupId };
    if (!this.#raisesEpoch && (yield* this.#repeated(() => this.#addOffsets(groupId))) !== errorCodes.NONE)
      return false;
    const topics = [{ name: LASTING_TOPIC, partitions: [{ partitionIndex: 0, committedOffset }] }];
    const version = this.#raisesEpoch ? 5 : 3;
    const client = this.#client;
    const code = yield* this.#repeated(function* () {
      const answer = yield* client.call(groupCoordinator, 'TxnOffsetCommit', version, { ...named, topics });
      return answer?.topics[0]?.partitions[0]?.errorCode;
    });
    return code === errorCodes.NONE;
  }

  *end(committed: boolean): Script<boolean> {
    return (yield* this.#repeated(() => this.#endTxn(committed))) === errorCodes.NONE;
  }

  /** Waits until the coordinator has aborted the transaction, and goes on as the Java producer does. */
  *timeOut(triesCommit: boolean): Script<boolean> {
    const transactionalIds = [this.#identity.transactionalId];
    for (let state = 'Ongoing', tries = 0; state !== 'CompleteAbort'; tries++) {
      yield* this.#client.pause(POLL_MS);
      const answer = yield* this.#client.call(this.#coordinator, 'DescribeTransactions', 0, {
        transactionalIds,
      });
      const [described] = answer?.transactionStates ?? [];
      if (described?.errorCode !== errorCodes.NONE || tries === MOST_TRIES) return false;
      state = described.transactionState;
    }
    if (triesCommit && (yield* this.end(true)))
      throw new Violation(`${transactionalIds[0]} commits a transaction that was aborted after its timeout`);
    return yield* this.#raisesEpoch ? this.end(false) : this.init();
  }

  *#addOffsets(groupId: string): Script<number | undefined> {
    const body = { ...this.#identity, groupId };
    return (yield* this.#client.call(this.#coordinator, 'AddOffsetsToTxn', 3, body))?.errorCode;
  }

  *#endTxn(committed: boolean): Script<number | undefined> {
    const body = { ...this.#identity, committed };
    const answer = yield* this.#client.call(this.#coordinator, 'EndTxn', this.#raisesEpoch ? 5 : 3, body);
    if (!this.#raisesEpoch || answer === undefined) return answer?.errorCode;
    if (answer.errorCode === errorCodes.PRODUCER_FENCED)
      throw new Violation(`${body.transactionalId} is fenced, although no other producer has its id`);
    if (answer.errorCode === errorCodes.NONE) {
      this.#identity.producerId = answer.producerId;
      this.#identity.producerEpoch = answer.producerEpoch;
    }
    return answer.errorCode;
  }

  /** CONCURRENT_TRANSACTIONS is certain to have changed nothing. */
  *#repeated(send: () => Script<number | undefined>): Script<number | undefined> {
    for (let tries = 0; tries < MOST_TRIES; tries++) {
      const code = yield* send();
      if (code !== errorCodes.CONCURRENT_TRANSACTIONS) return code;
      yield* this.#client.pause(RETRY_MS);
    }
    return undefined;
  }
}
