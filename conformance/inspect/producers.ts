/**
 * Computes the producer state from a log: the last batch of each producer, and open transactions.
 *
 * Shape   `ProducerTable` gets the batches of a log in order.
 * Units   offsets and times are bigint; a sequence wraps from 2³¹ − 1 to 0.
 * Source  kafka@1eb7644:storage/…/internals/log/ProducerAppendInfo.java#append, ProducerStateEntry.java;
 *         KIP-98, KIP-890.
 */
import { limits } from '../driver/limits.ts';
import { controlTypeOf, lastOffset } from '../wire/batch.ts';
import type { ParsedBatch } from '../wire/parsed.ts';
import { OpenTransactions } from './open-transactions.ts';
import { coordinatorEpochOf } from './stored-records.ts';

/** The state of one producer, as in a snapshot entry. */
export interface ProducerState {
  epoch: number;
  lastSequence: number;
  lastOffset: bigint;
  offsetDelta: number;
  timestamp: bigint;
  coordinatorEpoch: number;
  /** −1 if no transaction is open. */
  firstOffsetOfTransaction: bigint;
}

/** The state from the log, and reasons why a broker's state may differ; see `ordinary-states.ts`. */
export interface TrackedProducer extends ProducerState {
  /** Whether its latest batch is a marker. */
  endsWithMarker: boolean;
  /** Whether no transaction was open before its latest marker, so that the earlier state may have expired. */
  wasIdleBeforeMarker: boolean;
  /**
   * Whether compaction removed records from its latest batch, possibly the one with the largest timestamp.
   */
  hasLostRecords: boolean;
  /** Whether compaction emptied one of its markers. */
  hasEmptiedMarker: boolean;
}

/** A transaction that a marker ended. */
export interface EndedTransaction {
  readonly producerId: bigint;
  readonly firstOffset: bigint;
  readonly lastOffset: bigint;
  readonly lastStableOffset: bigint;
  readonly isAborted: boolean;
}

const sequenceAfter = (base: number, delta: number): number =>
  base > 0x7fff_ffff - delta ? delta - (0x7fff_ffff - base) - 1 : base + delta;

const fresh = (epoch: number): TrackedProducer => ({
  epoch,
  lastSequence: -1,
  lastOffset: -1n,
  offsetDelta: 0,
  timestamp: -1n,
  coordinatorEpoch: -1,
  firstOffsetOfTransaction: -1n,
  endsWithMarker: false,
  wasIdleBeforeMarker: false,
  hasLostRecords: false,
  hasEmptiedMarker: false,
});

export class ProducerTable {
  readonly states = new Map<bigint, TrackedProducer>();
  /** Whether there are more producers than the table keeps; then they are no longer checked. */
  isFull = false;
  readonly #open = new OpenTransactions();

  /** Adds one batch; returns the transaction that it ended, if any. */
  add(batch: ParsedBatch): EndedTransaction | undefined {
    if (batch.producerId < 0n || batch.magic < 2) return undefined;
    const state = this.#stateOf(batch);
    if (state === undefined) return undefined;
    if (batch.control) return this.#marker(batch, state);
    if (state.epoch !== batch.producerEpoch) forgetBatches(state, batch.producerEpoch);
    state.lastSequence = sequenceAfter(batch.baseSequence, batch.lastOffsetDelta);
    state.lastOffset = lastOffset(batch);
    state.offsetDelta = batch.lastOffsetDelta;
    state.timestamp = batch.maxTimestamp;
    state.endsWithMarker = false;
    state.wasIdleBeforeMarker = false;
    state.hasLostRecords = batch.recordsCount <= batch.lastOffsetDelta;
    if (batch.transactional && batch.baseOffset >= 0n && state.firstOffsetOfTransaction < 0n) {
      state.firstOffsetOfTransaction = batch.baseOffset;
      this.#open.begin(batch.producerId, batch.baseOffset);
    }
    return undefined;
  }

  #stateOf(batch: ParsedBatch): TrackedProducer | undefined {
    const known = this.states.get(batch.producerId);
    if (known !== undefined) return known;
    if (this.states.size >= limits.producers.most) {
      this.isFull = true;
      return undefined;
    }
    const state = fresh(batch.producerEpoch);
    this.states.set(batch.producerId, state);
    return state;
  }

  #marker(batch: ParsedBatch, state: TrackedProducer): EndedTransaction | undefined {
    const [record] = batch.records;
    const type = record && controlTypeOf(record);
    if (batch.recordsCount === 0) state.hasEmptiedMarker = true;
    if (record === undefined || (type !== 'ABORT' && type !== 'COMMIT')) return undefined;
    if (state.epoch !== batch.producerEpoch) forgetBatches(state, batch.producerEpoch);
    const firstOffset = state.firstOffsetOfTransaction;
    state.endsWithMarker = true;
    if (firstOffset < 0n) state.wasIdleBeforeMarker = true;
    state.coordinatorEpoch = coordinatorEpochOf(record) ?? -1;
    state.timestamp = record.timestamp;
    state.firstOffsetOfTransaction = -1n;
    if (firstOffset < 0n) return undefined;
    this.#open.end(batch.producerId);
    const lastStableOffset = this.#open.firstOffset ?? batch.baseOffset + 1n;
    const isAborted = type === 'ABORT';
    return {
      producerId: batch.producerId,
      firstOffset,
      lastOffset: batch.baseOffset,
      lastStableOffset,
      isAborted,
    };
  }
}

/** A new epoch begins without batches. */
function forgetBatches(state: ProducerState, epoch: number): void {
  state.epoch = epoch;
  state.lastSequence = -1;
  state.lastOffset = -1n;
  state.offsetDelta = 0;
}
