/**
 * The producers of the mixed workload. They follow leaders and coordinators through any fault, and note in the logs what they are told.
 *
 * Shape   an idempotent producer has one unacknowledged batch at most in each partition, and repeats it before it sends the next one.
 * Units   milliseconds.
 */
import { errorCodes, errorName } from '../../../../spec/protocol/errors.ts';
import type { RequirementId } from '../../../../spec/requirements/index.ts';
import { produceBody } from '../../../driver/data-requests.ts';
import { errorCodeOf } from '../../../driver/response-errors.ts';
import { coordinatorFailoverErrors, partitionErrors } from '../../../driver/retriable-errors.ts';
import type { Brokers } from '../../../testkit/cluster/brokers.ts';
import { Coordinator } from '../../../testkit/cluster/coordinator.ts';
import { producedRow, produceTimeoutMs } from '../../../testkit/cluster/partition-requests.ts';
import { offsetsOf } from '../../../testkit/groups/commits.ts';
import type { ProducerId } from '../../../testkit/producers/idempotent-producer.ts';
import { TransactionalProducer } from '../../../testkit/producers/transactional-producer.ts';
import { wallClock } from '../../../testkit/records/appends.ts';
import { batch } from '../../../testkit/records/batches.ts';
import type { Api, Request, ResponseOf } from '../../../wire/messages.ts';
import type { Tree } from '../../../wire/tree.ts';
import type { Stage } from '../../scenarios/model.ts';
import type { KnownLog, SentBatch, Transaction } from './known-log.ts';
import { undisturbed } from './rules.ts';

/** Timestamps are later than those of markers, which would otherwise be the answer to most lookups by time. */
const aheadMs = 600_000n;
const keys = 5;

const isRetriable = (errorCode: number): boolean =>
  partitionErrors.has(errorCode) || coordinatorFailoverErrors.has(errorCode);

export const nameOf = (errorCode: number): string => errorName(errorCode) ?? `error ${errorCode}`;

/** A producer without idempotence, or with an identity an idempotent one. */
export class Writer {
  protected identity: (ProducerId & { readonly transactionalId?: string }) | undefined;
  protected transaction: Transaction | undefined;
  /** A request got no response, so it may still take effect. */
  protected hasLostRequest = false;
  protected readonly brokers: Brokers;
  protected readonly check: Stage['check'];
  /** The last five batches in each partition. */
  protected readonly batches = new Map<KnownLog, SentBatch[]>();

  constructor(brokers: Brokers, check: Stage['check'], identity?: ProducerId) {
    this.brokers = brokers;
    this.check = check;
    this.identity = identity;
  }

  /** The next batch, for a caller that sends it. Its timestamps are out of order, and its keys repeat. */
  async next(log: KnownLog, size: number, acks = -1): Promise<SentBatch> {
    const now = (await wallClock(this.brokers.client)) + aheadMs;
    const records = Array.from({ length: size }, (_, at) => {
      const number = log.sent.size + at;
      const key = number % 4 === 0 ? `once-${number}` : `k${number % keys}`;
      const timestamp = now + BigInt(number * 20 + ((number * 7919) % 500));
      return { key, value: `${log.cleanup}-${number}`, timestamp };
    });
    const { identity, transaction } = this;
    const own = this.batches.get(log) ?? [];
    const last = own.at(-1);
    const baseSequence = last?.producer ? last.producer.baseSequence + last.records.length : 0;
    const producer = identity && { ...identity, baseSequence };
    const codec = log.sent.size % 7 === 3 ? 'gzip' : 'none';
    const bytes = batch(records, { ...producer, codec, transactional: transaction !== undefined });
    const made = { records, bytes, acks, ...(producer && { producer }), ...(transaction && { transaction }) };
    for (const { value } of records) log.sent.set(value, made);
    if (producer) this.batches.set(log, [...own.slice(-4), made]);
    return made;
  }

  /** Writes until the leader acknowledges. Without idempotence each attempt has new records. */
  async write(log: KnownLog, size: number, acks = -1): Promise<void> {
    if (this.identity === undefined)
      return await this.#deliver(log, async () => await this.next(log, size, acks), log.rules.acceptsBatch);
    await this.settle(log);
    const next = await this.next(log, size);
    await this.#deliver(log, async () => next, log.rules.continuesSequence);
  }

  /** Repeats the last batch if it is not acknowledged. */
  async settle(log: KnownLog): Promise<void> {
    const last = this.batches.get(log)?.at(-1);
    if (last && !last.isAcknowledged) await this.#deliver(log, async () => last, log.rules.knowsRetry);
  }

  /** Sends one of the last five batches again. A broker need not know a batch whose records are deleted. */
  async retry(log: KnownLog, back: number): Promise<void> {
    await this.settle(log);
    const own = this.batches.get(log) ?? [];
    const earlier = own.at(-back) ?? own[0];
    if (earlier?.offset === undefined || earlier.offset < log.startAtMost) return;
    const mayBeForgotten =
      earlier !== own.at(-1) && (log.rules !== undisturbed || log.cleanup === 'compaction');
    await this.#deliver(log, async () => earlier, log.rules.knowsRetry, mayBeForgotten);
  }

  /** Called for an error that no client retries. */
  protected refused(requirement: RequirementId, what: string, errorCode: number): void {
    this.check(requirement, what, nameOf(errorCode), 'NONE');
  }

  async #deliver(
    log: KnownLog,
    next: () => Promise<SentBatch>,
    requirement: RequirementId,
    mayBeForgotten = false,
  ): Promise<void> {
    const { partition } = log;
    const attempt = async (leader: number): Promise<number | undefined> => {
      const sent = await next();
      const response = await this.brokers.ask(leader, ...produceRequest(log, sent));
      this.hasLostRequest ||= response === undefined;
      return noteProduced(log, sent, response);
    };
    const errorCode = await this.brokers.waitFor(
      partition.awaited(`a leader of ${log.name} that accepts a batch`),
      async () => await partition.atLeader(attempt),
      (code) => !isRetriable(code),
    );
    const what = `the error of a Produce to ${log.name}`;
    if (errorCode === errorCodes.NONE) this.check(requirement, what, 'NONE', 'NONE');
    else if (!mayBeForgotten || errorCode !== errorCodes.OUT_OF_ORDER_SEQUENCE_NUMBER)
      this.refused(requirement, what, errorCode);
  }
}

export function produceRequest(
  { partition: { brokers, topic, index } }: KnownLog,
  { bytes: records, acks, producer }: SentBatch,
  timeoutMs = produceTimeoutMs,
): Request<'Produce'> {
  const version = brokers.client.version('Produce', 11);
  const transactionalId = producer?.transactionalId ?? null;
  const asked = { topic, id: '', partition: index, records, acks, timeoutMs, transactionalId };
  return ['Produce', version, produceBody(version, asked)];
}

/** Returns the error code, and NONE for an acknowledged duplicate. */
export function noteProduced(
  log: KnownLog,
  sent: SentBatch,
  response: Tree | undefined,
  requirement?: RequirementId,
): number | undefined {
  const row = producedRow(response);
  const isDuplicate = row?.errorCode === errorCodes.DUPLICATE_SEQUENCE_NUMBER && sent.producer !== undefined;
  if (row?.errorCode !== errorCodes.NONE && !isDuplicate) return row?.errorCode;
  log.acknowledge(sent, isDuplicate ? -1n : row!.baseOffset, requirement);
  return errorCodes.NONE;
}

/** A lost request of this producer has taken effect late, and has ended its transaction or its epoch. */
class Overtaken extends Error {}

/** It adds its partitions itself and keeps its epoch, as producers before KIP-890 do. */
export class TransactionalWriter extends Writer {
  readonly coordinator: Coordinator;
  /** The coordinator of the group whose offset its transactions commit. */
  readonly group: Coordinator;
  /** The offsets that this group may have. */
  offsets: readonly bigint[] = [-1n];
  readonly #producer: TransactionalProducer;
  #pendingOffset: bigint | undefined;
  #lastOffset = 0n;

  constructor(brokers: Brokers, check: Stage['check'], id: string) {
    super(brokers, check);
    this.coordinator = new Coordinator(brokers, 'transaction', id);
    this.group = new Coordinator(brokers, 'group', id);
    this.#producer = new TransactionalProducer(brokers.client, id, {
      timeoutMs: 600_000, // Longer than a scenario, so that no transaction ends by itself.
      versions: { InitProducerId: 4, TxnOffsetCommit: 3, EndTxn: 3 },
    });
  }

  get open(): Transaction | undefined {
    return this.transaction;
  }

  /** Takes a new epoch, which aborts the open transaction. */
  async fence(): Promise<void> {
    this.#close(this.transaction?.outcome === 'unknown' ? 'unknown' : 'aborted');
    const { identity: before, coordinator } = this;
    this.hasLostRequest = false;
    const request = this.#producer.initRequest();
    const { errorCode, producerId, producerEpoch } = await this.#ask(coordinator, request);
    this.check('TXN-002', 'the error of InitProducerId', nameOf(errorCode), 'NONE');
    const isNew = before?.producerId !== producerId || producerEpoch > before.producerEpoch;
    this.check('TXN-002', 'whether InitProducerId returns a new epoch', isNew, true);
    this.#producer.take({ producerId, producerEpoch });
    this.identity = { producerId, producerEpoch, transactionalId: coordinator.key };
    this.batches.clear();
  }

  /** Begins a transaction if none is open. */
  override async write(log: KnownLog, size: number): Promise<void> {
    await this.#unlessOvertaken(async () => {
      if (this.transaction === undefined && (this.identity === undefined || this.hasLostRequest))
        await this.fence();
      this.transaction ??= { outcome: 'open', addedAt: new Map() };
      const { addedAt } = this.transaction;
      if (!addedAt.has(log)) {
        addedAt.set(log, log.end);
        const { topic, index } = log.partition;
        await this.#succeed(this.coordinator, this.#producer.addRequest([[topic, index]]));
        this.coordinator.hasOpenTransaction = true;
      }
      await super.write(log, size);
    });
  }

  /** Adds an offset for partition 0 of this topic to the open transaction. */
  async commitOffset(topic: string): Promise<void> {
    if (this.transaction === undefined || this.#pendingOffset !== undefined) return;
    await this.#unlessOvertaken(async () => {
      const groupId = this.group.key;
      await this.#succeed(this.coordinator, this.#producer.addOffsetsRequest(groupId));
      this.#pendingOffset = ++this.#lastOffset;
      const topics = offsetsOf(topic, 0, this.#pendingOffset);
      await this.#succeed(this.group, this.#producer.commitOffsetsRequest({ groupId, topics }));
    });
  }

  async end(committed: boolean): Promise<void> {
    const { transaction } = this;
    if (transaction === undefined) return;
    await this.#unlessOvertaken(async () => {
      transaction.outcome = committed ? 'unknown' : 'aborted';
      await this.#succeed(this.coordinator, this.#producer.endRequest(committed));
      this.#close(committed ? 'committed' : 'aborted');
    });
  }

  protected override refused(requirement: RequirementId, what: string, errorCode: number): void {
    if (this.hasLostRequest) throw new Overtaken();
    super.refused(requirement, what, errorCode);
  }

  async #unlessOvertaken(work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      if (!(error instanceof Overtaken)) throw error;
      await this.fence();
    }
  }

  #close(outcome: Transaction['outcome']): void {
    const offset = this.#pendingOffset;
    if (this.transaction) this.transaction.outcome = outcome;
    if (offset !== undefined && outcome !== 'aborted')
      this.offsets = outcome === 'committed' ? [offset] : [...this.offsets, offset];
    this.transaction = undefined;
    this.#pendingOffset = undefined;
    this.coordinator.hasOpenTransaction = false;
  }

  async #succeed<Name extends Api>(coordinator: Coordinator, request: Request<Name>): Promise<void> {
    const errorCode = errorCodeOf(request[0], await this.#ask(coordinator, request));
    if (errorCode !== errorCodes.NONE) this.refused('TXN-042', `the error of ${request[0]}`, errorCode);
  }

  async #ask<Name extends Api>(coordinator: Coordinator, request: Request<Name>): Promise<ResponseOf<Name>> {
    const attempt = async (): Promise<ResponseOf<Name> | undefined> => {
      const node = await coordinator.find();
      if (node === undefined) return undefined;
      const response = await this.brokers.ask(node, ...request);
      this.hasLostRequest ||= response === undefined;
      return response;
    };
    return await this.brokers.waitFor(
      coordinator.awaited(`a coordinator that answers ${request[0]}`),
      attempt,
      (response) => !coordinatorFailoverErrors.has(errorCodeOf(request[0], response)),
    );
  }
}
