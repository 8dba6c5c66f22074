/**
 * What the clients of the workload know about one partition: the batches that they have sent, and the offsets
 * that they were told. Each later response is compared with that, which shows lost, changed and repeated
 * records.
 *
 * Each record has a value of its own. Only idempotent producers send a batch again, so no value may be stored
 * twice.
 */

import { isDeepStrictEqual } from 'node:util';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import { type Compared, type Meaning, meaningOf } from '../../driver/checks/meaning.ts';
import { batchesOf, type FetchedRow, type Partition } from '../../testkit/cluster/partition-requests.ts';
import type { ProducerId } from '../../testkit/producers/idempotent-producer.ts';
import { type Content, contents } from '../../testkit/records/batches.ts';
import { isCommitted } from '../../testkit/records/read-committed.ts';
import type { ParsedBatch } from '../../wire/batch.ts';
import { withComparisons } from './comparisons.ts';
import type { Check, WorkloadContext } from './context.ts';
import { afterMove, isAfterLoss, type Rules, undisturbed } from './rules.ts';
import { isDurable, isTombstone, type State } from './state.ts';

export interface Transaction {
  /** The outcome is `unknown` from the first EndTxn with a commit until its answer. */
  outcome: 'open' | 'committed' | 'aborted' | 'unknown';
  /** For each of its partitions the end of the known records when it was added. */
  readonly addedAt: Map<KnownLog, bigint>;
}

export interface SentBatch {
  readonly records: readonly { readonly key: string; readonly value: string; readonly timestamp: bigint }[];
  readonly bytes: Uint8Array;
  readonly acks: number;
  readonly producer?: ProducerId & { readonly baseSequence: number; readonly transactionalId?: string };
  readonly transaction?: Transaction;
  isAcknowledged?: boolean;
  /** The requirement by which a broker has refused it, and must not have stored it. */
  refusedBy?: RequirementId;
  /** The former leader that has appended it without its followers. */
  truncatedBy?: number;
  /** Its base offset, if an acknowledgement has named one. */
  offset?: bigint;
}

/**
 * A record that must stay at its offset. Its loss violates `requirement`, or without one the requirement that
 * applies after the last fault.
 */
interface Promised {
  readonly value: string;
  readonly requirement: RequirementId | undefined;
}

/** Returns the records of the batches as text. A tombstone gets the value that its header has. */
export const recordsIn = (batches: readonly ParsedBatch[]): Content[] =>
  contents(batches).map((record) => ({ ...record, value: record.value ?? record.headers[0]?.value ?? null }));

export class KnownLog {
  readonly partition: Partition;
  readonly state: State;
  replicas: readonly number[];
  /**
   * The highest version of Produce that its producers use. Up to this one, transactional producers add their
   * partitions themselves.
   */
  produceVersion = 11;
  wasReassigned = false;
  /** A move of one of its replicas to another log directory was cancelled. */
  hasCancelledMove = false;
  /**
   * Whether the partition is newer than the metadata of some broker, which may still have a deleted topic of
   * this name.
   */
  mayBeUnknown = false;
  /** From this offset on, a replica that is away may have other records than the leader. */
  divergesAt: bigint | undefined;
  /** The brokers that have lost power since the partition was created. */
  readonly lostPower = new Set<number>();
  hasLoweredLimit = false;
  /** Whether a leader has been seen without a record that compaction or retention may remove. */
  wasCleaned = false;
  /**
   * Whether the partition gets no further requests, because a check of its records has failed, or it is gone.
   */
  isRetired = false;
  hasLostRecords = false;
  /** Whether the partition has accepted no record since the last fault, and is only read for now. */
  isStalled = false;
  /** The timestamps that leaders have given the records, by offset and value. */
  readonly appendTimes = new Map<string, bigint>();
  /** Whether `lastLeader` has answered the questions since the last fault. */
  wasAsked = false;
  lastLeader: { readonly leader: number; readonly leaderEpoch: number } | undefined;
  /** The batches that were sent, by the values of their records. */
  readonly sent = new Map<string, SentBatch>();
  /** The records that were acknowledged or read, and so must stay, by their offsets. */
  readonly promised = new Map<bigint, Promised>();
  /** The offset after the last promised record. */
  end = 0n;
  /** The largest timestamp that was sent. */
  newest = 0n;
  /** The log start offset is between these two. Retention can move it beyond the second. */
  startAtLeast = 0n;
  startAtMost = 0n;
  /** The requirements that apply after the last fault. */
  rules: Rules = undisturbed;
  readonly #context: WorkloadContext;

  constructor(partition: Partition, state: State, replicas: readonly number[], context: WorkloadContext) {
    this.partition = partition;
    this.state = state;
    this.replicas = replicas;
    this.#context = context;
  }

  /**
   * Reports a check of this log, and retires the log after a difference, because later ones would follow from
   * it. It does nothing for a log that is already retired.
   */
  readonly check = withComparisons((requirement, what, actual, expected, meaning) => {
    if (this.isRetired) return;
    this.isRetired = !isDeepStrictEqual(actual, expected);
    this.hasLostRecords = this.isRetired && meaningOf(meaning).compares === 'lost-records';
    // The key lets a known bug tell this failure from others of the same requirement.
    const key = requirement === 'GUA-019' && isAfterLoss(this.rules) && { key: 'read-at-returned-leader' };
    this.#context.check(requirement, what, actual, expected, {
      ...this.#meaningWithPartition(meaning),
      ...key,
    });
  });

  /** Reports a check after whose failure the log is still used. It does nothing for a retired log. */
  readonly advise: Check = (requirement, what, actual, expected, meaning) => {
    if (!this.isRetired)
      this.#context.advise(requirement, what, actual, expected, this.#meaningWithPartition(meaning));
  };

  /**
   * Takes over what the clients of an earlier test knew about the same partition. Its records have survived
   * the faults of that step, so a later loss counts under the next fault.
   */
  continueFrom(earlier: KnownLog): void {
    const { end, newest, startAtLeast, startAtMost, lastLeader } = earlier;
    const { wasCleaned, wasReassigned, hasCancelledMove } = earlier;
    Object.assign(this, { end, newest, startAtLeast, startAtMost, lastLeader });
    Object.assign(this, { wasCleaned, wasReassigned, hasCancelledMove });

    for (const node of earlier.lostPower) this.lostPower.add(node);
    for (const [record, time] of earlier.appendTimes) this.appendTimes.set(record, time);
    for (const [value, batch] of earlier.sent) this.sent.set(value, batch);
    for (const [offset, { value }] of earlier.promised) {
      const wasOnlyRead = this.state.replicas === 3 && !this.sent.get(value)?.isAcknowledged;
      this.promised.set(offset, { value, requirement: wasOnlyRead ? afterMove.keepsRead : undefined });
    }
  }

  /** Returns the last requests, for a check that is made only after further ones. */
  readonly recentExchanges: WorkloadContext['recentExchanges'] = () => this.#context.recentExchanges();

  /** An offset from which a Fetch gets the last few records. */
  get nearEnd(): bigint {
    const offset = this.end - (this.state.largeBatchBytes ? 1n : 12n);
    return offset > this.startAtMost ? offset : this.startAtMost;
  }

  /** Names the partition for messages, without the part of the topic's name that differs in each run. */
  get name(): string {
    return `partition ${this.partition.index} of the topic *-${this.state.name}`;
  }

  /**
   * Notes that a batch with acks=−1 must stay at this offset, and checks that a retry has got the same one. A
   * duplicate may be acknowledged without its offset.
   */
  acknowledge(batch: SentBatch, baseOffset: bigint, ofDurableTopics?: RequirementId): void {
    const requirement = isDurable(this.state) ? ofDurableTopics : undefined;
    if (batch.acks !== -1) return;
    batch.isAcknowledged = true;
    if (baseOffset < 0n) return;

    if (batch.offset !== undefined) {
      const keptBy = this.promised.get(batch.offset)?.requirement;
      // A wrong offset violates the requirement that keeps the acknowledged batch. If the batch was only
      // read, or has no such requirement, it violates the one about retries.
      const isOfRead = keptBy === this.rules.keepsRead || keptBy === undisturbed.keepsRead;
      const rule = requirement ?? (isOfRead ? undefined : keptBy) ?? this.rules.knowsRetry;
      const what = `the offset of a batch that is sent again to ${this.name}`;
      const isAppended = baseOffset >= this.end;
      this.check(rule, what, baseOffset, batch.offset, isAppended ? { consequence: 'records' } : {});
    }

    batch.offset = baseOffset;
    for (const [at, { value }] of batch.records.entries())
      this.#promise(baseOffset + BigInt(at), value, requirement);
  }

  /**
   * Checks and notes the records of a Fetch response, and returns those that a consumer with this isolation
   * level hands on.
   */
  observe(row: FetchedRow | undefined, isolationLevel: number, requirement?: RequirementId): Content[] {
    const batches = batchesOf(row);
    const all = recordsIn(batches.filter(({ control }) => !control));
    for (const { offset, value } of all) this.#checkFetched(offset, value ?? '', requirement);
    if (isolationLevel === 0) return all;

    const visible = recordsIn(batches.filter(isCommitted(row?.abortedTransactions ?? [])));
    for (const [outcome, rule] of [
      ['open', 'MARK-003'],
      ['aborted', 'MARK-007'],
    ] as const) {
      const hasOutcome = ({ value }: Content): boolean => this.outcomeOf(value) === outcome;
      const shown = visible.filter(hasOutcome);
      const isLaterAbort =
        outcome === 'aborted' && this.wasReassigned && shown.every(({ value }) => this.#followsAbort(value));
      const what = `the offsets of ${outcome} transactions that read_committed shows in ${this.name}`;
      const offsets = shown.map(({ offset }) => offset);
      this.check(rule, what, offsets, [], {
        compares: 'records',
        isVacuous: !all.some(hasOutcome),
        ...(isLaterAbort && shown.length > 0 && { key: 'later-abort-after-reassignment' }),
      });
    }
    return visible;
  }

  /**
   * Returns the outcome of the transaction of the record with this value. A record outside of a transaction
   * counts as committed.
   */
  outcomeOf(value: string | null): Transaction['outcome'] {
    return this.sent.get(value ?? '')?.transaction?.outcome ?? 'committed';
  }

  /** Whether the producer of this record has aborted an earlier transaction in this partition. */
  #followsAbort(value: string | null): boolean {
    const batches = [...this.sent.values()];
    const own = this.sent.get(value ?? '')!;
    return batches
      .slice(0, batches.indexOf(own))
      .some(
        ({ transaction, producer }) =>
          transaction !== own.transaction &&
          transaction?.outcome === 'aborted' &&
          producer?.producerId === own.producer?.producerId,
      );
  }

  #meaningWithPartition(meaning: Meaning | Compared | undefined): Meaning {
    return { ...meaningOf(meaning), partition: `${this.partition.topic}-${this.partition.index}` };
  }

  /**
   * Checks that an offset still has the promised value. Any other counts as a lost record, unless a former
   * leader has served one of the two: the partition may then still have the right one.
   */
  #checkKept(earlier: Promised, what: string, value: string, requirement = earlier.requirement): void {
    this.check(requirement ?? this.rules.keepsAcknowledged, what, value, earlier.value, {
      compares: 'lost-records',
      ...(requirement === 'GUA-019' && { consequence: 'records' }),
    });
  }

  /**
   * Checks that a fetched record was sent, was not refused and replaces no other. With acks=−1 it must then
   * stay.
   */
  #checkFetched(offset: bigint, value: string, requirement: RequirementId | undefined): void {
    const earlier = this.promised.get(offset);
    if (earlier?.value === value) return;
    const what = `the record at offset ${offset} of ${this.name}`;
    // A tombstone that is served without its header is changed, not lost.
    const isSameTombstone = value === '' && earlier && isTombstone(this.state, earlier.value);
    if (earlier && !isSameTombstone) this.#checkKept(earlier, what, value, requirement);
    const batch = this.sent.get(value);
    if (batch === undefined) this.check('FET-015', what, value, 'a record that was sent to this partition');
    else if (batch.refusedBy)
      this.check(batch.refusedBy, what, value, 'no record of a refused batch', 'records');
    else if (batch.acks === -1) this.#promise(offset, value, requirement ?? this.rules.keepsRead);
  }

  /** Notes that the value must stay at this offset, and reports a loss if another one was promised there. */
  #promise(offset: bigint, value: string, requirement: RequirementId | undefined): void {
    const earlier = this.promised.get(offset);
    if (earlier === undefined) this.promised.set(offset, { value, requirement });
    else if (earlier.value !== value) {
      const what = `the record that is acknowledged at offset ${offset} of ${this.name}`;
      this.#checkKept(earlier, what, value, requirement);
    }
    if (offset >= this.end) this.end = offset + 1n;
  }
}
