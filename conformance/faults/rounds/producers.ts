/**
 * The plain and idempotent producers of the rounds. They only write: the runner sees every response, and
 * checks that the acknowledged records stay.
 *
 * Each idempotent producer writes one batch to a partition, and then only sends that batch again. So its
 * state grows old, and each new leader must still recognize the retry.
 *
 * The *first partition* is the one at whose leader the faults aim. The *states* are further partitions with
 * special settings (`log-states.ts`). A *burst* is enough writes to cause a snapshot and a new segment.
 */

import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { thresholds } from '../../driver/thresholds.ts';
import {
  burstBackoffMs,
  burstConnections,
  burstOf,
  mostRefusedBursts,
  wholeBurstMs,
} from '../workload/burst.ts';
import type { SentBatch } from '../workload/known-log.ts';
import { type ByLog, type Logs, logsWhere } from '../workload/requests.ts';
import { type BatchOptions, nameOf, Writer } from '../workload/writers.ts';
import type { LogStates } from './log-states.ts';
import type { RoundSession } from './session.ts';

/** No burst begins beyond these limits, because the runner keeps every record in memory. */
const mostRecords = 100_000;
const mostBursts = 16;
/** The batches for each state in a round, and their size. Together they fill a small segment. */
const [batchesPerState, recordsPerBatch] = [3, 8];
/** The two oldest and the three newest idempotent producers send their batches again in each round. */
const retryingProducers = [0, 1, -3, -2, -1];

/** The offsets that a burst has written. */
export interface Burst {
  readonly start: number;
  readonly end: number;
}

export class Producers {
  readonly bursts: Burst[] = [];
  readonly #session: RoundSession;
  readonly #states: LogStates;
  readonly #plain: Writer;
  /** The batches of each idempotent producer. */
  readonly #batches: ByLog<SentBatch>[] = [];
  /** By node, the error of its last response to Produce. */
  readonly #writeErrors = new Map<number, number>();
  /** The number of bursts so far. One that has ended early counts as a fraction. */
  #writtenBursts = 0;

  constructor(session: RoundSession, states: LogStates) {
    this.#session = session;
    this.#states = states;
    this.#plain = new Writer(session.brokers);
  }

  /** Says how the nodes have answered their last writes, if any has refused one. */
  get refusedWrites(): string | undefined {
    const errors = [...this.#writeErrors]
      .filter(([, code]) => code !== NONE)
      .map(([node, code]) => `${nameOf(code)} at node ${node}`);
    return errors.length > 0
      ? `Produce to ${this.#session.partition.topic}-0: ${errors.join(', ')}`
      : undefined;
  }

  /** Returns whether the node acknowledges a new record of the first partition. */
  async write(node: number, { paddingBytes = 0, timeoutMs = 5_000 } = {}): Promise<boolean> {
    const { log } = this.#session;
    const batches = await this.#plain.nextAll([log], 1, { paddingBytes });
    const errorCode = (await this.#plain.send(node, batches, timeoutMs)).get(log);
    if (errorCode !== undefined) this.#writeErrors.set(node, errorCode);
    return errorCode === NONE;
  }

  /** Whether the runner has room for another burst. */
  get mayBurst(): boolean {
    return this.#writtenBursts < mostBursts && this.#session.log.sent.size <= mostRecords;
  }

  /**
   * Puts a node under the load of a burst, which ends early after an error or when it is no longer wanted.
   */
  async burst(node: number, isWanted: () => boolean): Promise<void> {
    if (this.mayBurst) await this.#writeMany(node, burstOf(this.#session.context).count, isWanted);
  }

  /**
   * Writes enough for a snapshot and a new segment, and returns whether all of it was acknowledged. It begins
   * at the first node, and tries the next one after a refusal. It makes further attempts only while
   * `mayGoOn`.
   */
  async wholeBurst(nodes: readonly number[], mayGoOn: () => boolean): Promise<boolean> {
    const session = this.#session;
    const endMs = (await session.nowMs()) + wholeBurstMs;
    let left = burstOf(session.context).count;

    for (let at = 0, refusals = 0; refusals < mostRefusedBursts;) {
      const written = await this.#writeMany(nodes[at % nodes.length]!, left);
      left -= written;
      if (left <= 0) return true;
      if (!mayGoOn() || (await session.nowMs()) >= endMs) break;

      refusals = written > 0 ? 0 : refusals + 1;
      if (written === 0) at++;
      await session.sleep(burstBackoffMs);
    }
    return false;
  }

  /** Sends these writes over several connections, and returns how many were acknowledged in one attempt. */
  async #writeMany(node: number, wanted: number, isWanted = (): boolean => true): Promise<number> {
    const session = this.#session;
    const { count, paddingBytes, timeoutMs } = burstOf(session.context);
    const start = Number(session.log.end);
    let written = 0;
    let isOver = false;

    const goesOn = (): boolean => written < wanted && !isOver && isWanted();
    const writers = Array.from({ length: burstConnections }, () =>
      session.spawn(async () => {
        while (goesOn() && (await this.write(node, { paddingBytes }))) written++;
      }),
    );
    await session.within(timeoutMs, () => writers.every((hasEnded) => hasEnded()));
    isOver = true;

    this.#writtenBursts += written / count;
    this.bursts.push({ start, end: Number(session.log.end) });
    return written;
  }

  /** Writes to the partitions of the states that the node accepts, and repeats their idempotent batches. */
  async writeToStates(node: number): Promise<void> {
    const { logs } = this.#states;
    await this.#writeBatches(node, logs);
    await this.sendAgain(node, retryingProducers, logs);
  }

  /** Gives a node that is left out records of each state, which it cannot replicate. */
  async writeUnreplicated(node: number): Promise<void> {
    const { logs } = this.#states;
    const weak = logs.filter(({ state }) => !state.hasOnlyFullAcks);
    await this.#writeBatches(node, weak, { acks: 1, isLate: true });
    await this.#writeBatches(node, logs);
  }

  /** Adds an idempotent producer with an id from this node, and returns whether the node has issued one. */
  async addIdempotent(node: number): Promise<boolean> {
    const session = this.#session;
    const identity = await session.newProducer(node);
    if (!identity) return false;

    const logs = [session.log, ...this.#states.logs.filter(({ state }) => state.producers === 'idempotent')];
    this.#batches.push(await new Writer(session.brokers, identity).nextAll(logs, 1));
    return true;
  }

  /**
   * Repeats the batches that these idempotent producers have written to `logs`, by default to the first
   * partition. `producers` are indexes as for `Array.at`: 0 is the oldest, and −1 the newest.
   */
  async sendAgain(
    node: number,
    producers: readonly number[] = retryingProducers,
    logs: Logs = [this.#session.log],
  ): Promise<void> {
    const selected = new Set(producers.flatMap((at) => this.#batches.at(at) ?? []));
    const forLogs = (all: ByLog<SentBatch>): ByLog<SentBatch> =>
      new Map([...all].filter(([log]) => logs.includes(log)));
    await Promise.all([...selected].map((batches) => this.#plain.send(node, forLogs(batches))));
  }

  /** Sends a few batches to the node, each to the partitions that have accepted the one before. */
  async #writeBatches(node: number, all: Logs, options: BatchOptions = {}): Promise<void> {
    let logs = all;
    for (let count = 0; count < batchesPerState && logs.length > 0; count++) {
      const batches = await this.#plain.nextAll(logs, recordsPerBatch, options);
      const errors = await this.#plain.send(node, batches, thresholds.stallMs);
      logs = logsWhere(errors, (errorCode) => errorCode === NONE);
    }
  }
}
