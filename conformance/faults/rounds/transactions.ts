/**
 * The transactions of the rounds. One producer keeps each transaction open during some faults, and another
 * one makes short ones in between. The runner checks their outcomes in each Fetch.
 *
 * A transaction spans the main partition and the transactional *states*: partitions with special settings
 * (`log-states.ts`).
 *
 * Two known bugs of Apache Kafka are avoided. With FAULT-9 a replica that has caught up exposes aborted
 * records of two producers, so there is only one. With FAULT-14 a partition without a leader never gets its
 * marker, so the rounds wait for each marker, and the states get no transactions.
 */
import type { Logs } from '../workload/requests.ts';
import type { Consumers } from './consumers.ts';
import type { LogStates } from './log-states.ts';
import type { RoundSession } from './session.ts';
import { Transactor } from './transactor.ts';

/** Two transactions take four steps, and a step may fail. */
const shortSteps = 4;
const shortAttempts = 6;
/** So many of the last short transactions are fetched one by one. */
const singleReads = 4;
/**
 * The size of a record. It exceeds the usual interval of a sparse index, which limits the search for aborted
 * transactions.
 */
const paddingBytes = 4_200;
const recordsPerState = 4;
const markerMs = 10_000;

/** A transactional producer that commits one of every few transactions. */
class RoundTransactor extends Transactor {
  /** The offsets of its records in the first partition. */
  readonly written: bigint[] = [];
  readonly #commitsEvery: number;

  constructor({ brokers, partition }: RoundSession, name: string, commitsEvery: number) {
    super(brokers, `${partition.topic}-${name}`);
    this.#commitsEvery = commitsEvery;
  }

  get commitsNext(): boolean {
    return this.open !== undefined && this.written.length % this.#commitsEvery === 0;
  }
}

export class Transactions {
  /** Whether a transaction may have written to the states. */
  reachesStates = false;
  readonly #session: RoundSession;
  readonly #consumers: Consumers;
  readonly #states: LogStates;
  readonly #mayLoseMarker: boolean;
  readonly #long: RoundTransactor;
  readonly #short: RoundTransactor | undefined;
  /** The number of calls of `abortAll`. */
  #aborts = 0;

  constructor(session: RoundSession, consumers: Consumers, states: LogStates) {
    const { avoidsKnownBug } = session.context.cluster;
    this.#session = session;
    this.#consumers = consumers;
    this.#states = states;
    this.#mayLoseMarker = avoidsKnownBug('FAULT-14', 'faults while the marker of a transaction is pending');
    this.#long = new RoundTransactor(session, 'long', 2);
    // Behind the open transaction of another producer, the last stable offset does not show a marker.
    const mustBeAlone = avoidsKnownBug('FAULT-9', 'a second transactional producer') || this.#mayLoseMarker;
    this.#short = mustBeAlone ? undefined : new RoundTransactor(session, 'short', 5);
  }

  /** Ends the long transaction, or begins one. Returns whether that has succeeded. */
  async advance(leader: number): Promise<boolean> {
    return await this.#advance(this.#long, leader);
  }

  /**
   * Ends or begins the long transaction just before a fault, unless FAULT-14 could then lose a marker, which
   * would hide a committed record.
   */
  async advanceIntoFault(leader: number): Promise<void> {
    const isSafe = this.#session.context.cluster.nodes.length === 1 && !this.#long.commitsNext;
    if (isSafe || !this.#mayLoseMarker) await this.advance(leader);
  }

  /**
   * Reads the earlier outcomes, and advances both producers. It may outlast its round, so it takes no step
   * after `abortAll`.
   */
  async work(leader: number): Promise<void> {
    const aborts = this.#aborts;
    const mayGoOn = (): boolean => this.#aborts === aborts;
    await this.#consumers.read(leader, 1);
    if (this.#short) await this.#workBriefly(this.#short, leader, mayGoOn);
    if (mayGoOn()) await this.advance(leader);
  }

  /** Tries once to abort the open transactions, and returns whether none is left. */
  async abortAll(): Promise<boolean> {
    this.#aborts++;
    for (const writer of [this.#long, this.#short ?? []].flat())
      if (!(await writer.attempt(() => writer.fence().then(() => true)))) return false;
    return true;
  }

  /** The partitions of the states that its transactions write to. */
  get #stateLogs(): Logs {
    return this.#states.logs.filter(
      ({ state }) => state.producers === 'transactional' && !this.#mayLoseMarker,
    );
  }

  /** Fetches the last short transactions one by one, and then tries to complete two more. */
  async #workBriefly(short: RoundTransactor, leader: number, mayGoOn: () => boolean): Promise<void> {
    const session = this.#session;

    // A Fetch of one batch needs a precise search among the aborted transactions.
    const oneBatch = { isolationLevel: 1, partitionMaxBytes: 1 };
    for (const offset of short.written.slice(-singleReads))
      await session.ask(leader, session.partition.fetchRequest(offset, oneBatch));

    let steps = short.open ? 1 : 0;
    for (let attempt = 0; attempt < shortAttempts && steps < shortSteps && mayGoOn(); attempt++) {
      if (await this.#advance(short, leader)) steps++;
      else await session.sleep(session.intervalMs);
    }
  }

  #advance(writer: RoundTransactor, leader: number): Promise<boolean> {
    return writer.attempt(() => (writer.open ? this.#end(writer, leader) : this.#begin(writer, leader)));
  }

  /** Takes a new epoch, and opens a transaction. Returns whether that has succeeded. */
  async #begin(writer: RoundTransactor, leader: number): Promise<boolean> {
    const { log } = this.#session;
    await writer.fence();
    // Without its marker, the last transaction would get the outcome of this one.
    if (this.#mayLoseMarker && !(await this.#hasMarker(writer, leader))) return false;

    await writer.writeAll([log], 1, { paddingBytes });
    const offset = writer.lastOffsetIn(log);
    if (offset !== undefined) writer.written.push(offset);

    const logs = this.#stateLogs;
    this.reachesStates ||= logs.length > 0;
    await writer.writeAll(logs, recordsPerState);
    return true;
  }

  /**
   * Commits or aborts the transaction, and waits for its marker where that is needed. Returns whether that
   * has succeeded.
   */
  async #end(writer: RoundTransactor, leader: number): Promise<boolean> {
    const session = this.#session;
    await writer.end(writer.commitsNext);

    // The very first marker shows that the subject completes transactions.
    const isFirst = session.phase === 0 && writer.written.length === 1;
    if (!this.#mayLoseMarker && !isFirst) return true;
    const hasMarker = session.repeat(() => this.#hasMarker(writer, leader));
    return await session.within(markerMs, hasMarker);
  }

  /** Reads with read_committed, and returns whether the last stable offset has passed the last record. */
  async #hasMarker({ written }: RoundTransactor, leader: number): Promise<boolean> {
    await this.#consumers.read(leader, 1);
    return this.#consumers.lastStableOffset > (written.at(-1) ?? -1n);
  }
}
