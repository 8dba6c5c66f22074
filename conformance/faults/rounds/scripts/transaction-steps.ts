/**
 * The script of a transactional producer: one transaction in a new epoch, with one record and one offset.
 * Each of its requests is a step, so a fault comes between any two of them. After each step come its
 * *questions*: requests whose right answer it knows (`script.ts`).
 *
 * Each producer has its own partition, so that the last stable offset shows its markers. A failover may abort
 * an open transaction (GUA-035), and a restart may not. The checker of acknowledged data compares the
 * outcomes in each Fetch.
 */
import {
  CONCURRENT_TRANSACTIONS,
  INVALID_PRODUCER_EPOCH,
  INVALID_TXN_STATE,
  NONE,
  PRODUCER_FENCED,
} from '../../../../spec/protocol/generated/error-codes.ts';
import { type Partition, producedPartition } from '../../../testkit/cluster/partition-requests.ts';
import { fetchedOffset, offsetFetchRequest, topicsToCommit } from '../../../testkit/groups/commits.ts';
import { TransactionalProducer } from '../../../testkit/producers/transactional-producer.ts';
import type { Request } from '../../../wire/messages.ts';
import type { RoundSession } from '../session.ts';
import {
  acceptance,
  outcome,
  type Question,
  question,
  type Role,
  type Script,
  type ScriptKind,
  type ScriptStep,
} from './script.ts';

const versions = { InitProducerId: 4, Produce: 9, TxnOffsetCommit: 3, EndTxn: 3 };
const offsetApis = { AddOffsetsToTxn: 3, TxnOffsetCommit: 3, OffsetFetch: 7 };
/** The offsets of so many transactions are compared, because a snapshot may be loaded many rounds later. */
const keptOffsets = 3;
const timeoutMs = 60_000;
const errorsAfterAbort: readonly unknown[] = [INVALID_PRODUCER_EPOCH, INVALID_TXN_STATE, PRODUCER_FENCED];

class TransactionSteps {
  readonly #session: RoundSession;
  readonly #partition: Partition;
  readonly #producer: TransactionalProducer;
  readonly #coordinator: Role;
  /** Each transaction has its own group. This is the question about its offset, unless that is unknown. */
  readonly #offsets = new Map<string, Question>();
  #fenced: TransactionalProducer | undefined;
  /** When it has got its epoch. */
  #initializedMs = 0;
  /** The offset after its last record, and after the last one whose transaction has ended. */
  #writtenEnd = 0n;
  #stableEnd = 0n;
  #count = 0;
  /** An InitProducerId has failed, and may still take effect. */
  #mayBeFenced = false;

  constructor(session: RoundSession, key: string) {
    this.#session = session;
    this.#partition = session.newPartition();
    this.#producer = new TransactionalProducer(session.context.client, key, { versions, timeoutMs });
    this.#coordinator = { keyType: 'transaction', key };
  }

  readonly nextScript = (): Script => {
    const session = this.#session;
    const producer = this.#producer;
    const at = this.#coordinator;
    const { topic, index } = this.#partition;
    const key = `${producer.transactionalId}-${++this.#count}`;
    // Two commits alternate with two aborts, so that each outcome comes after both a commit and an abort.
    const isCommit = (index + this.#count) % 4 < 2;
    let hasEnded = false;

    const end = async (node: number): Promise<boolean> => {
      hasEnded = await this.#end(node, key, isCommit);
      return hasEnded;
    };
    const steps: ScriptStep[] = [
      { at, send: (node) => this.#raiseEpoch(node) },
      { at, send: (node) => session.succeed(node, producer.addRequest([[topic, index]])) },
      { at: this.#partition, send: (node) => this.#write(node) },
      { at, send: (node) => this.#continue(node, producer.addOffsetsRequest(key)), apis: offsetApis },
      { at: { keyType: 'group', key }, send: (node) => this.#commitOffset(node, key), apis: offsetApis },
      { at, send: end, growsOld: true },
    ];
    const questions = (): Question[] => [
      this.#lastStableOffset(),
      ...[...this.#offsets.values()].slice(-keptOffsets),
      ...(this.#fenced ? [this.#fencing(this.#fenced)] : []),
      ...(hasEnded && !this.#mayBeFenced ? [this.#repeatedEnd(isCommit)] : []),
    ];
    return { steps, questions };
  };

  /**
   * Takes a new epoch, checks that it is new, and keeps the former one for the question about fencing.
   * Returns whether that has succeeded.
   */
  async #raiseEpoch(node: number): Promise<boolean> {
    const session = this.#session;
    const producer = this.#producer;
    let identity = await session.ask(node, producer.initRequest());
    if (identity?.errorCode === CONCURRENT_TRANSACTIONS) {
      await session.sleep(5 * session.intervalMs);
      identity = await session.ask(node, producer.initRequest());
    }
    this.#mayBeFenced ||= identity?.errorCode !== NONE;
    if (identity?.errorCode !== NONE) return false;

    if (producer.producerId >= 0n) {
      const isHigher = identity.producerEpoch > producer.producerEpoch;
      const actual = identity.producerId !== producer.producerId || isHigher;
      const what = 'whether a transactional id gets a new producer id or epoch';
      if (session.keepsCoordinatedState)
        session.compare('GUA-036', {
          node,
          api: 'InitProducerId',
          what,
          actual,
          expected: true,
          withoutFault: 'TXN-002',
        });
      this.#fenced = actual ? producer.claiming({}) : undefined;
    }

    producer.take(identity);
    this.#stableEnd = this.#writtenEnd;
    this.#initializedMs = await session.nowMs();
    return true;
  }

  /**
   * Sends a request of the open transaction, checks that this is not aborted, and returns whether it
   * succeeds.
   */
  async #continue(node: number, request: Request<'AddOffsetsToTxn' | 'EndTxn'>): Promise<boolean> {
    const session = this.#session;
    const response = await session.ask(node, request);
    if (!response) return false;

    const mayHaveExpired = (await session.nowMs()) - this.#initializedMs > timeoutMs / 2;
    const hasMetFailure = session.storage.excusesAnyNode || session.storage.repairedMs >= this.#initializedMs;
    if (!mayHaveExpired && !hasMetFailure && !this.#mayBeFenced) {
      const what = `the transaction of ${this.#producer.transactionalId} before its timeout`;
      const actual = errorsAfterAbort.includes(response.errorCode) ? outcome(response) : 'open';
      // The response is not attached. The runner would take its error for a transaction that has timed out on
      // a slow machine, and let a retry of the test clear the failure.
      session.compare('TXN-011', { node, api: request[0], what, actual, expected: 'open', after: [] });
    }
    return response.errorCode === NONE;
  }

  async #write(node: number): Promise<boolean> {
    const { topic, index: partition } = this.#partition;
    const request = this.#producer.produceRequest(topic, [await this.#session.newRecord()], { partition });
    const row = producedPartition(await this.#session.succeed(node, request));
    if (row) this.#writtenEnd = row.baseOffset + 1n;
    return row !== undefined;
  }

  /** Adds an offset to the transaction, and expects it to stay invisible until the commit. */
  #commitOffset(node: number, groupId: string): Promise<unknown> {
    const topics = topicsToCommit(this.#partition.topic, 0, 1n);
    this.#expectOffset(groupId, -1n);
    return this.#session.succeed(node, this.#producer.commitOffsetsRequest({ groupId, topics }));
  }

  /**
   * Sends EndTxn, and returns whether it has succeeded. Its record must then become stable, and a committed
   * offset visible.
   */
  async #end(node: number, groupId: string, isCommit: boolean): Promise<boolean> {
    const commitsOffset = isCommit && this.#offsets.delete(groupId);
    if (!(await this.#continue(node, this.#producer.endRequest(isCommit)))) return false;

    if (commitsOffset) this.#expectOffset(groupId, 1n);
    this.#stableEnd = this.#writtenEnd;
    return true;
  }

  /** Expects from now on that the group has this offset, or with −1 none. */
  #expectOffset(key: string, expected: bigint): void {
    const isCommitted = expected >= 0n;
    const asked = question({
      requirement: 'GUA-037',
      withoutFault: 'TXN-012',
      what: `the offset of ${isCommitted ? 'a committed' : 'an open or aborted'} transaction`,
      at: { keyType: 'group', key },
      ...(isCommitted && { mayLag: true }),
      request: offsetFetchRequest(this.#session.context, key, this.#partition.topic, [0], {
        isStable: false,
      }),
      read: (response) => fetchedOffset(response, 0),
      expected,
    });
    this.#offsets.set(key, asked);
  }

  /** Asks that the last stable offset has passed all ended transactions. */
  #lastStableOffset(): Question {
    const expected = `at least ${this.#stableEnd}`;
    return question({
      requirement: 'GUA-035',
      withoutFault: 'TXN-005',
      what: 'the last stable offset after the end of a transaction',
      at: this.#partition,
      mayLag: true,
      request: this.#partition.fetchRequest(0n, { isolationLevel: 1 }),
      read: ({ responses }) => {
        const found = responses[0]?.partitions[0]?.lastStableOffset ?? -1n;
        return found >= this.#stableEnd ? expected : found;
      },
      expected,
    });
  }

  /** Asks that AddPartitionsToTxn of the fenced producer is refused. */
  #fencing(fenced: TransactionalProducer): Question {
    return question({
      requirement: 'GUA-036',
      withoutFault: 'TXN-003',
      what: 'AddPartitionsToTxn of a fenced producer',
      at: this.#coordinator,
      request: fenced.addRequest([[this.#partition.topic, this.#partition.index]]),
      read: acceptance,
      expected: 'refused',
    });
  }

  /** Asks that a repeated EndTxn is accepted. */
  #repeatedEnd(isCommit: boolean): Question {
    return question({
      requirement: 'TXN-006',
      what: 'a repeated EndTxn',
      at: this.#coordinator,
      request: this.#producer.endRequest(isCommit),
      read: outcome,
      expected: 'accepted',
    });
  }
}

export const transactionSteps: ScriptKind = {
  name: 'single steps of transactions',
  needs: 'transactions',
  // Apache Kafka loses the marker of a transaction that ends or times out while the partition has no leader,
  // which can happen to any of these.
  knownBug: 'FAULT-14',
  newClient: (session, newName) => new TransactionSteps(session, newName()).nextScript,
};
