/**
 * The producers of the mixed workload. They follow leaders and coordinators through any fault, and note in the logs what they are told.
 *
 * Shape   an idempotent producer has one unacknowledged batch at most in each partition, and repeats it before it sends the next one.
 * Units   milliseconds.
 */
import { errorCodes, errorName } from '../../../../spec/protocol/errors.ts';
import type { RequirementId } from '../../../../spec/requirements/index.ts';
import { produceBody } from '../../../driver/data-requests.ts';
import { coordinatorFailoverErrors, partitionErrors } from '../../../driver/retriable-errors.ts';
import { promised } from '../../../driver/waits.ts';
import type { Brokers } from '../../../testkit/cluster/brokers.ts';
import { producedRow, produceTimeoutMs } from '../../../testkit/cluster/partition-requests.ts';
import type { ProducerId } from '../../../testkit/producers/idempotent-producer.ts';
import { wallClock } from '../../../testkit/records/appends.ts';
import { batch } from '../../../testkit/records/batches.ts';
import type { RecordSpec } from '../../../wire/batch.ts';
import type { Request } from '../../../wire/messages.ts';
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

type Row = SentBatch['records'][number];

/** Most keys repeat. Timestamps are out of order, and several records have the largest one. */
function recordOf(log: KnownLog, number: number, now: bigint): Row {
  if (number % 7 === 0) log.newest = 100n + (log.newest > now + aheadMs ? log.newest : now + aheadMs);
  const timestamp = log.newest - (number % 3 === 1 ? BigInt((number * 7_919) % 500) : 0n);
  const key = number % 4 === 0 ? `once-${number}` : `k${number % keys}`;
  return { key, value: `${log.cleanup}-${number}`, timestamp };
}

const withTombstones = ({ cleanup }: KnownLog, record: Row): RecordSpec =>
  cleanup === 'compaction' && record.value.endsWith('3')
    ? { ...record, value: null, headers: [{ key: 'value', value: record.value }] }
    : record;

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

  /** The next batch, for a caller that sends it. */
  async next(log: KnownLog, size: number, acks = -1): Promise<SentBatch> {
    const now = await wallClock(this.brokers.client);
    const records = Array.from({ length: size }, (_, at) => recordOf(log, log.sent.size + at, now));
    const { identity, transaction } = this;
    const own = this.batches.get(log) ?? [];
    const last = own.at(-1);
    const baseSequence = last?.producer ? last.producer.baseSequence + last.records.length : 0;
    const producer = identity && { ...identity, baseSequence };
    const codec = log.sent.size % 7 === 3 ? 'gzip' : 'none';
    const bytes = batch(
      records.map((record) => withTombstones(log, record)),
      { ...producer, codec, transactional: transaction !== undefined },
    );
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

  lastOffsetIn(log: KnownLog): bigint | undefined {
    return this.batches.get(log)?.at(-1)?.offset;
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
    const awaited = `a leader of ${log.name} that accepts a batch`;
    const errorCode = await this.brokers.waitFor(
      this.brokers.isWhole ? promised(log.rules.acceptsBatch, awaited) : partition.awaited(awaited),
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
