/**
 * The transactional producers of the fault tests. They keep transactions open during faults, and note each
 * outcome, so that a later read knows which records a consumer may get.
 */

import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import { groupIdFor } from '../../driver/client/ids.ts';
import { errorCodeOf } from '../../driver/client/response-errors.ts';
import { coordinatorFailoverErrors } from '../../driver/client/retriable-errors.ts';
import { CaseEnded } from '../../driver/endings.ts';
import type { Brokers } from '../../testkit/cluster/brokers.ts';
import { Coordinator } from '../../testkit/cluster/coordinator.ts';
import { topicsToCommit } from '../../testkit/groups/commits.ts';
import { TransactionalProducer } from '../../testkit/producers/transactional-producer.ts';
import type { Api, Request, ResponseOf } from '../../wire/messages.ts';
import type { Check } from './context.ts';
import type { Transaction } from './known-log.ts';
import { type Logs, partitionIndexesOf } from './requests.ts';
import type { Rules } from './rules.ts';
import { type BatchOptions, nameOf, Writer } from './writers.ts';

/** The transaction timeout. It outlasts a scenario, so that no transaction ends by itself. */
const timeoutMs = 600_000;

/** A lost request of this producer has taken effect late, and has ended its transaction or its epoch. */
class Overtaken extends Error {}

/** Ends the work after a failed check, and leaves the outcome of the transaction as it is. */
function giveUp(): never {
  throw new CaseEnded({ kind: 'stopped' });
}

/**
 * A transactional producer. It adds its partitions itself and keeps its epoch, as producers before KIP-890
 * do.
 */
export class TransactionalWriter extends Writer {
  readonly coordinator: Coordinator;
  /** The coordinator of the group whose offset its transactions commit. */
  readonly group: Coordinator;
  /** The offsets that this group may have. */
  offsets: readonly bigint[] = [-1n];
  readonly #producer: TransactionalProducer;
  readonly #check: Check;
  readonly #rules: () => Rules;
  /** The broker that has last served a request as each coordinator. */
  readonly #serving = new Map<Coordinator, number>();
  #needsEpoch = true;
  #pendingOffset: bigint | undefined;
  #lastOffset = 0n;
  #beganMs = 0;

  constructor(brokers: Brokers, check: Check, id: string, rules: () => Rules) {
    super(brokers);
    this.#check = check;
    this.#rules = rules;
    this.coordinator = new Coordinator(brokers, 'transaction', id);
    this.group = new Coordinator(brokers, 'group', groupIdFor(id));
    this.#producer = new TransactionalProducer(brokers.client, id, {
      timeoutMs,
      versions: { InitProducerId: 4, TxnOffsetCommit: 3, EndTxn: 3 },
    });
  }

  /** The transaction that has not ended, if there is one. */
  get open(): Transaction | undefined {
    return this.transaction;
  }

  /**
   * Marks the outcome of an open transaction as unknown once half of its timeout has passed. A soak on a slow
   * cluster can take so long that the coordinator aborts the transaction during the next step.
   */
  async allowExpiry(): Promise<void> {
    if (this.transaction?.outcome !== 'open') return;
    if ((await this.brokers.client.now()).monotonicMs - this.#beganMs < timeoutMs / 2) return;
    this.transaction.outcome = 'unknown';
    this.hasLostRequest = true;
  }

  /** Takes a new epoch, which aborts the open transaction. */
  async fence(): Promise<void> {
    this.abandon();
    const { identity: before, coordinator } = this;
    this.hasLostRequest = false;
    const request = this.#producer.initRequest();
    const { errorCode, producerId, producerEpoch } = await this.#ask(coordinator, request);
    this.#check('TXN-002.1', 'the error of InitProducerId', nameOf(errorCode), 'NONE');
    if (errorCode !== errorCodes.NONE) giveUp();

    this.#needsEpoch = false;
    const isNew = before?.producerId !== producerId || producerEpoch > before.producerEpoch;
    this.#check('TXN-002.2', 'whether InitProducerId returns a new epoch', isNew, true);
    this.#producer.take({ producerId, producerEpoch });
    this.identity = { producerId, producerEpoch, transactionalId: coordinator.key };
    this.batches.clear();
  }

  /** Gives up the open transaction without a request. The next epoch aborts it, unless it has committed. */
  abandon(): void {
    this.#recordOutcome(this.transaction?.outcome === 'unknown' ? 'unknown' : 'aborted');
    this.dropEpoch();
  }

  /** Makes the next transaction take a new epoch, so that no partition has to know the earlier batches. */
  dropEpoch(): void {
    this.#needsEpoch = true;
    this.batches.clear();
  }

  /** Adds the logs to the open transaction, which it begins if necessary, and writes one batch to each. */
  override async writeAll(logs: Logs, size: number, options: BatchOptions = {}): Promise<void> {
    if (this.transaction?.outcome === 'aborted') await this.end(false);
    if (logs.length === 0) return;
    await this.#unlessOvertaken(async () => {
      if (this.transaction === undefined && (this.#needsEpoch || this.hasLostRequest)) await this.fence();
      if (this.transaction === undefined) this.#beganMs = (await this.brokers.client.now()).monotonicMs;
      this.transaction ??= { outcome: 'open', addedAt: new Map() };

      const { addedAt } = this.transaction;
      const added = logs.filter((log) => !addedAt.has(log));
      for (const log of added) addedAt.set(log, log.end);
      if (added.length > 0) {
        const partitions = added.map(({ partition }): [string, number] => [partition.topic, partition.index]);
        await this.#requireSuccess(this.coordinator, this.#producer.addRequest(partitions));
        this.coordinator.hasOpenTransaction = true;
      }
      await super.writeAll(logs, size, options);
    });
  }

  /**
   * Builds the request with which an operator aborts the open transaction at a leader (KIP-664), and marks
   * the transaction as aborted.
   */
  abortRequest(logs: Logs, coordinatorEpoch: number): Request<'WriteTxnMarkers'> {
    const { producerId, producerEpoch } = this.identity!;
    this.transaction!.outcome = 'aborted';
    const topics = partitionIndexesOf(logs);
    const markers = [{ producerId, producerEpoch, transactionResult: false, topics, coordinatorEpoch }];
    return ['WriteTxnMarkers', this.brokers.client.version('WriteTxnMarkers', 1), { markers }];
  }

  /**
   * Adds an offset for partition 0 of this topic to the open transaction. It does nothing if no transaction
   * is open, or if it already has an offset.
   */
  async commitOffset(topic: string): Promise<void> {
    if (this.transaction === undefined || this.#pendingOffset !== undefined) return;
    await this.#unlessOvertaken(async () => {
      const groupId = this.group.key;
      await this.#requireSuccess(this.coordinator, this.#producer.addOffsetsRequest(groupId));
      this.#pendingOffset = ++this.#lastOffset;
      const topics = topicsToCommit(topic, 0, this.#pendingOffset);
      await this.#requireSuccess(this.group, this.#producer.commitOffsetsRequest({ groupId, topics }));
    });
  }

  /**
   * Commits or aborts the open transaction, after repeating its unacknowledged batches. A transaction that an
   * operator has aborted is never committed. If a lost request explains an error, it takes a new epoch
   * instead.
   */
  async end(wantsCommit: boolean): Promise<void> {
    const { transaction } = this;
    if (transaction === undefined) return;
    await this.#unlessOvertaken(async () => {
      const committed = wantsCommit && transaction.outcome !== 'aborted';
      for (const log of transaction.addedAt.keys()) await this.settle(log);
      transaction.outcome = committed ? 'unknown' : 'aborted';
      await this.#requireSuccess(this.coordinator, this.#producer.endRequest(committed));
      this.#recordOutcome(committed ? 'committed' : 'aborted');
    });
  }

  /**
   * Reports an error that no client retries, and ends the work. If a lost request may explain the error, it
   * throws `Overtaken` instead.
   */
  protected override refused(
    check: Check,
    requirement: RequirementId,
    what: string,
    errorCode: number,
  ): void {
    if (this.hasLostRequest) throw new Overtaken();
    super.refused(check, requirement, what, errorCode);
    giveUp();
  }

  /** Runs the work, and takes a new epoch if a lost request has overtaken it. */
  async #unlessOvertaken(work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      if (!(error instanceof Overtaken)) throw error;
      await this.fence();
    }
  }

  /** Records the outcome of the transaction and of its offset, and forgets the transaction. */
  #recordOutcome(outcome: Transaction['outcome']): void {
    const offset = this.#pendingOffset;
    if (this.transaction) this.transaction.outcome = outcome;
    if (offset !== undefined && outcome !== 'aborted')
      this.offsets = outcome === 'committed' ? [offset] : [...this.offsets, offset];
    this.transaction = undefined;
    this.#pendingOffset = undefined;
    this.coordinator.hasOpenTransaction = false;
  }

  /** Sends a request to the coordinator, and passes any final error to `refused`. */
  async #requireSuccess<Name extends Api>(coordinator: Coordinator, request: Request<Name>): Promise<void> {
    const errorCode = errorCodeOf(request[0], await this.#ask(coordinator, request));
    const requirement = this.#rules().continuesTransaction;
    const what = `the error of ${request[0]}`;
    if (errorCode !== errorCodes.NONE) this.refused(this.#check, requirement, what, errorCode);
  }

  /**
   * Sends a request to the coordinator until a response has no error of a failover, and returns it. It keeps
   * the coordinator while all brokers run, and until that refuses a request.
   */
  async #ask<Name extends Api>(coordinator: Coordinator, request: Request<Name>): Promise<ResponseOf<Name>> {
    const attempt = async (): Promise<ResponseOf<Name> | undefined> => {
      const kept = this.brokers.isWhole ? this.#serving.get(coordinator) : undefined;
      this.#serving.delete(coordinator);
      const node = kept ?? (await coordinator.find());
      if (node === undefined) return undefined;

      const response = await this.brokers.ask(node, ...request);
      this.hasLostRequest ||= response === undefined;
      if (response && errorCodeOf(request[0], response) === errorCodes.NONE)
        this.#serving.set(coordinator, node);
      return response;
    };
    return await this.brokers.waitFor(
      coordinator.awaited(`a coordinator that answers ${request[0]}`),
      attempt,
      (response) => !coordinatorFailoverErrors.has(errorCodeOf(request[0], response)),
    );
  }
}
