/**
 * The producers of the fault tests. They follow leaders and coordinators through any fault, and note each
 * acknowledgement in the *log* of its partition (`KnownLog`). A log's `state` says how its topic is
 * configured, and its `rules` which requirement a failed check violates.
 *
 * An idempotent producer has one unacknowledged batch at most in each partition, and repeats it before it
 * sends the next one.
 */

import { errorCodes, errorName } from '../../../spec/protocol/errors.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import { coordinatorFailoverErrors, partitionErrors } from '../../driver/client/retriable-errors.ts';
import { promised } from '../../driver/waits.ts';
import type { Brokers } from '../../testkit/cluster/brokers.ts';
import { Partition } from '../../testkit/cluster/partition-requests.ts';
import type { ProducerId } from '../../testkit/producers/idempotent-producer.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch } from '../../testkit/records/batches.ts';
import type { RecordSpec } from '../../wire/batch.ts';
import type { Tree } from '../../wire/tree.ts';
import type { Check } from './context.ts';
import type { KnownLog, SentBatch, Transaction } from './known-log.ts';
import {
  type ByLog,
  describe,
  type Logs,
  logsWhere,
  mapped,
  produceAllRequest,
  producedRows,
} from './requests.ts';
import { undisturbed } from './rules.ts';
import { isTombstone } from './state.ts';

/**
 * Records get timestamps so far in the future. Otherwise the transaction markers, which have the broker's
 * time, would be the answer to most lookups by time.
 */
const aheadMs = 600_000n;
/** The age of old records: longer than tombstones are kept, and shorter than the state of a producer. */
const ageMs = 28_800_000n;
const keys = 5;

const isRetriable = (errorCode: number): boolean =>
  partitionErrors.has(errorCode) || coordinatorFailoverErrors.has(errorCode);

export const nameOf = (errorCode: number): string => errorName(errorCode) ?? `error ${errorCode}`;

export const noResponse = 'no response';

/** The name of the error for each log that was asked about. */
export const errorsOf = (logs: Logs, rows: ByLog<number | { readonly errorCode: number }>): ByLog<string> => {
  const names = mapped(rows, (row) => nameOf(typeof row === 'number' ? row : row.errorCode));
  return new Map(logs.map((log) => [log, names.get(log) ?? noResponse]));
};

/** Whether a client asks again after this result of `errorsOf`. */
export const isUnanswered = (error: unknown): boolean =>
  error === noResponse || partitionErrors.has(errorCodes[error as keyof typeof errorCodes]);

type Row = SentBatch['records'][number];

export interface BatchOptions {
  readonly acks?: number;
  /** The size of a header of each record. */
  readonly paddingBytes?: number;
  /**
   * The batch will probably be truncated. Its timestamps are above those of later batches, and it updates old
   * keys, so that a replica shows whether it has forgotten both.
   */
  readonly isLate?: boolean;
  /** The batch breaks the sequence of its producer, which goes on as if it had not been made. */
  readonly flaw?: 'gap' | 'old-epoch';
}

/**
 * Generates the log's record with this number. Most keys repeat. Timestamps are out of order, and several
 * records have the largest one.
 */
function recordOf(log: KnownLog, number: number, now: bigint, isLate = false): Row {
  const { state, partition } = log;
  if (state.hasNumberedRecords) return { key: String(number), value: String(number), timestamp: now };

  const least = state.timestamps === 'old' ? now - ageMs : now + aheadMs;
  if (number % 7 === 0) log.newest = 100n + (log.newest > least ? log.newest : least);
  const earlierMs = number % 3 === 1 ? BigInt((number * 7_919) % 500) : 0n;
  // A late record, which will be truncated, reuses an old key. A cleaner that still trusts it then removes
  // the only committed value of that key.
  const keyNumber = isLate ? 4 * Math.floor(number / 12) : number;
  const key = number % 4 === 0 || state.hasUniqueKeys ? `once-${keyNumber}` : `k${number % keys}`;
  const value = `${state.name}-${partition.index}-${number}`;
  // A segment that begins with a late timestamp would not roll by time.
  const laterMs = isLate && state.cleanup !== 'compaction' ? aheadMs : 0n;
  return { key, value, timestamp: log.newest - earlierMs + laterMs };
}

/**
 * Prepares a record for encoding: with a header as padding, as a tombstone, or as it is. Some tombstones have
 * a key that no later record has.
 */
function specOf({ state }: KnownLog, record: Row, paddingBytes = 0): RecordSpec {
  if (paddingBytes > 0) return { ...record, headers: [{ key: 'padding', value: 'x'.repeat(paddingBytes) }] };
  return isTombstone(state, record.value)
    ? { ...record, value: null, headers: [{ key: 'value', value: record.value }] }
    : record;
}

/** A plain producer, or an idempotent one if it has an `identity`. */
export class Writer {
  protected identity: (ProducerId & { readonly transactionalId?: string }) | undefined;
  protected transaction: Transaction | undefined;
  /** A request got no response, so it may still take effect. */
  protected hasLostRequest = false;
  protected readonly brokers: Brokers;
  /** The last five batches in each partition. */
  protected readonly batches = new Map<KnownLog, SentBatch[]>();
  #hasRaisedEpoch = false;

  constructor(brokers: Brokers, identity?: ProducerId) {
    this.brokers = brokers;
    this.identity = identity;
  }

  /**
   * Builds the next batch of each log for a caller that sends them. They count as sent from now on, and
   * advance the sequence unless they have a flaw.
   */
  async nextAll(logs: Logs, size: number, options: BatchOptions = {}): Promise<ByLog<SentBatch>> {
    const now = await wallClock(this.brokers.client);
    return new Map(logs.map((log) => [log, this.#nextBatch(log, size, now, options)]));
  }

  /**
   * Writes one batch of `size` records to each log that is neither retired nor stalled: with one request to
   * each leader, and then with single retries. A log that stalls or refuses its batch is left without an
   * acknowledgement.
   */
  async writeAll(all: Logs, size: number, options: BatchOptions = {}): Promise<void> {
    const logs = all.filter(({ isRetired, isStalled }) => !isRetired && !isStalled);
    for (const log of logs) await this.settle(log);
    const batches = await this.nextAll(logs, size, options);
    const stored = await this.#sendToLeaders(batches);
    for (const log of logs) {
      const rule = this.identity ? log.rules.continuesSequence : log.rules.acceptsBatch;
      // Without idempotence each attempt has new records.
      const next = async (): Promise<SentBatch> =>
        (this.identity ? batches : await this.nextAll([log], size, options)).get(log)!;
      if (stored.includes(log)) log.check(rule, `the error of a Produce to ${log.name}`, 'NONE', 'NONE');
      else await this.#deliver(log, next, this.#beginsRaisedEpoch(batches.get(log)!) ? 'IDM-004' : rule);
    }
  }

  /** Tries once to write a record to each log, and returns the logs that have not stored it. */
  async tryWriteAll(logs: Logs, timeoutMs: number): Promise<KnownLog[]> {
    const stored = await this.#sendToLeaders(await this.nextAll(logs, 1), timeoutMs);
    return logs.filter((log) => !stored.includes(log));
  }

  async write(log: KnownLog, size: number, acks = -1): Promise<void> {
    await this.writeAll([log], size, { acks });
  }

  /**
   * Sends the batches of any one producer to the node in one Produce, and returns their error codes.
   * `requirement` is the one that keeps the acknowledged records.
   */
  async send(
    node: number,
    batches: ByLog<SentBatch>,
    timeoutMs?: number,
    requirement?: RequirementId,
  ): Promise<ByLog<number>> {
    if (batches.size === 0) return new Map();
    const response = await this.brokers.ask(node, ...produceAllRequest(batches, timeoutMs));
    return noteProduced(batches, response, requirement);
  }

  get producerId(): bigint | undefined {
    return this.identity?.producerId;
  }

  /**
   * Raises the producer epoch locally and restarts the sequences, as a producer does after a batch has
   * expired (KIP-360).
   */
  raiseEpoch(): void {
    this.identity &&= { ...this.identity, producerEpoch: this.identity.producerEpoch + 1 };
    this.batches.clear();
    this.#hasRaisedEpoch = true;
  }

  /** Whether it may send a new batch without repeating an earlier one. */
  isSettledIn(log: KnownLog): boolean {
    return this.batches.get(log)?.every(({ isAcknowledged }) => isAcknowledged) ?? true;
  }

  /** Returns the base offset of its last batch in the log, if an acknowledgement has named one. */
  lastOffsetIn(log: KnownLog): bigint | undefined {
    return this.batches.get(log)?.at(-1)?.offset;
  }

  /** Repeats the last batch if it is not acknowledged. */
  async settle(log: KnownLog): Promise<void> {
    const last = this.batches.get(log)?.at(-1);
    if (last && !last.isAcknowledged) await this.#deliver(log, async () => last, log.rules.knowsRetry);
  }

  /** Sends the last batch of each log again. */
  async retryAll(logs: Logs): Promise<void> {
    for (const log of logs) await this.settle(log);
    const known = logs.filter((log) => !log.isRetired && (this.lastOffsetIn(log) ?? -1n) >= log.startAtMost);
    const stored = await this.#sendToLeaders(
      new Map(known.map((log) => [log, this.batches.get(log)!.at(-1)!])),
    );
    for (const log of known) if (!stored.includes(log)) await this.retry(log, 1);
  }

  /**
   * Sends the batch again that is `back` from the end of the last five; 1 is the last. It skips a batch whose
   * offset is unknown or may be deleted. With `knowsOnlyLast` or compaction, the broker may refuse all but
   * the last.
   */
  async retry(log: KnownLog, back: number, knowsOnlyLast = log.rules !== undisturbed): Promise<void> {
    await this.settle(log);
    const own = this.batches.get(log) ?? [];
    const earlier = own.at(-back) ?? own[0];
    if (earlier?.offset === undefined || earlier.offset < log.startAtMost) return;
    const mayBeForgotten = earlier !== own.at(-1) && (knowsOnlyLast || log.state.cleanup === 'compaction');
    await this.#deliver(log, async () => earlier, log.rules.knowsRetry, mayBeForgotten);
  }

  /** Reports an error that no client retries as a failed check. */
  protected refused(check: Check, requirement: RequirementId, what: string, errorCode: number): void {
    check(requirement, what, nameOf(errorCode), 'NONE');
  }

  #beginsRaisedEpoch({ producer }: SentBatch): boolean {
    return this.#hasRaisedEpoch && producer?.baseSequence === 0;
  }

  /** Builds the producer's next batch for the log, and registers it as sent. */
  #nextBatch(log: KnownLog, size: number, now: bigint, options: BatchOptions): SentBatch {
    const { acks = -1, paddingBytes, isLate, flaw } = options;
    const records = Array.from({ length: size }, (_, at) => recordOf(log, log.sent.size + at, now, isLate));

    const { identity, transaction } = this;
    const own = this.batches.get(log) ?? [];
    const last = own.at(-1);
    const sequence = last?.producer ? last.producer.baseSequence + last.records.length : 0;
    const producer = identity && {
      ...identity,
      producerEpoch: identity.producerEpoch - Number(flaw === 'old-epoch'),
      baseSequence: sequence + Number(flaw === 'gap'),
    };

    const codec = log.sent.size % 7 === 3 ? (log.state.codec ?? 'none') : 'none';
    const bytes = batch(
      records.map((record) => specOf(log, record, paddingBytes)),
      { ...producer, codec, transactional: transaction !== undefined },
    );

    const made = { records, bytes, acks, ...(producer && { producer }), ...(transaction && { transaction }) };
    for (const { value } of records) log.sent.set(value, made);
    if (producer && !flaw) this.batches.set(log, [...own.slice(-4), made]);
    return made;
  }

  /**
   * Sends one Produce to each leader, and returns the logs that have stored their batch. Once all lost
   * brokers are back, and outside a transaction, it marks each log as stalled or not by whether its write
   * timed out or got no response.
   */
  async #sendToLeaders(batches: ByLog<SentBatch>, timeoutMs?: number): Promise<KnownLog[]> {
    const views = await describe(this.brokers, [...batches.keys()]);
    const stored: KnownLog[] = [];
    for (const node of this.brokers.running) {
      const own = new Map([...batches].filter(([log]) => views.get(log)?.leader === node));
      const errors = await this.send(node, own, timeoutMs);
      this.hasLostRequest ||= errors.size < own.size;
      // Once all brokers are back, no failover explains a timeout. The partition is marked as stalled, and
      // `awaitStalled` waits for it later.
      for (const log of this.brokers.lastReturn && !this.transaction ? own.keys() : [])
        log.isStalled = (errors.get(log) ?? errorCodes.REQUEST_TIMED_OUT) === errorCodes.REQUEST_TIMED_OUT;
      stored.push(...logsWhere(errors, (errorCode) => errorCode === errorCodes.NONE));
    }
    return stored;
  }

  /**
   * Sends a batch to the current leader until its result is not retriable, and checks that it was accepted.
   * `mayBeForgotten` also allows OUT_OF_ORDER_SEQUENCE_NUMBER. It sends nothing to a retired or stalled log.
   */
  async #deliver(
    log: KnownLog,
    next: () => Promise<SentBatch>,
    requirement: RequirementId,
    mayBeForgotten = false,
  ): Promise<void> {
    if (log.isRetired || log.isStalled) return;
    const partition = new Partition(this.brokers, log.partition.topic, log.partition.index);

    const attempt = async (leader: number): Promise<number | undefined> => {
      const sent = await next();
      const keptBy = sent.truncatedBy === leader ? 'REP-018' : undefined;
      const errors = await this.send(leader, new Map([[log, sent]]), undefined, keptBy);
      this.hasLostRequest ||= errors.size === 0;
      return errors.get(log);
    };
    const awaited = `a leader of ${log.name} that accepts a batch`;
    const errorCode = await this.brokers.waitFor(
      this.brokers.isWhole ? promised(log.rules.acceptsBatch, awaited) : partition.awaited(awaited),
      async () => await partition.atLeader(attempt),
      (code) => !isRetriable(code),
    );

    const what = `the error of a Produce to ${log.name}`;
    if (errorCode === errorCodes.NONE) log.check(requirement, what, 'NONE', 'NONE');
    else if (!mayBeForgotten || errorCode !== errorCodes.OUT_OF_ORDER_SEQUENCE_NUMBER)
      this.refused(log.check, requirement, what, errorCode);
  }
}

/**
 * Notes the acknowledged batches of a Produce response in their logs. Returns the error codes, with NONE for
 * an acknowledged duplicate.
 */
export const noteProduced = (
  batches: ByLog<SentBatch>,
  response: Tree | undefined,
  requirement?: RequirementId,
): ByLog<number> =>
  mapped(producedRows([...batches.keys()], response), ({ errorCode, baseOffset }, log) => {
    const sent = batches.get(log)!;
    const isDuplicate = errorCode === errorCodes.DUPLICATE_SEQUENCE_NUMBER && sent.producer !== undefined;
    if (errorCode !== errorCodes.NONE && !isDuplicate) return errorCode;
    log.acknowledge(sent, isDuplicate ? -1n : baseOffset, requirement);
    return errorCodes.NONE;
  });
