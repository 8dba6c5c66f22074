/**
 * The transactions of the rounds. One producer keeps each open during some faults, and another one makes
 * short ones in between. The checker of acknowledged data compares the outcomes.
 *
 * Shape   each has a new epoch, so that a late request cannot end the next one. On releases of Apache Kafka
 *         with FAULT-9 there is no second producer, and with FAULT-14 the rounds wait for each marker.
 */
import { producedRow } from '../../testkit/cluster/partition-requests.ts';
import { TransactionalProducer } from '../../testkit/producers/transactional-producer.ts';
import type { Records } from './records.ts';
import type { RoundSession } from './session.ts';

/** Two transactions take four steps, and a coordinator refuses a step while it writes a marker. */
const shortSteps = 4;
const shortAttempts = 6;
/** So many of the last short transactions are fetched one by one. */
const singleReads = 4;
/** Above the usual interval of a sparse index, which limits the search for aborted transactions. */
const recordBytes = 4_200;

export class Transactions {
  readonly #session: RoundSession;
  readonly #records: Records;
  readonly #long: Transactor;
  readonly #short: Transactor | undefined;

  constructor(session: RoundSession, records: Records) {
    this.#session = session;
    this.#records = records;
    this.#long = new Transactor(session, records, 'long', 2);
    // Behind the open transaction of another producer, the last stable offset does not show a marker.
    const mustBeAlone = session.judge.cluster.hasKnownBug('FAULT-9') || this.#long.mayLoseMarker;
    this.#short = mustBeAlone ? undefined : new Transactor(session, records, 'short', 5);
  }

  /** Ends the long transaction, or begins one. Returns whether that has succeeded. */
  async advance(leader: number): Promise<boolean> {
    return await this.#long.advance(leader);
  }

  /** Takes that step just before a fault. A marker that FAULT-14 loses would hide a committed record. */
  async advanceIntoFault(leader: number): Promise<void> {
    const isSafe = this.#session.judge.cluster.nodes.length === 1 && !this.#long.commitsNext;
    if (isSafe || !this.#long.mayLoseMarker) await this.advance(leader);
  }

  /** Reads the earlier outcomes, and advances both producers. */
  async work(leader: number): Promise<void> {
    await this.#records.read(leader, 1);
    if (this.#short) await this.#workBriefly(this.#short, leader);
    await this.advance(leader);
  }

  /** Fetches the last short transactions one by one, and then tries to complete two more. */
  async #workBriefly(short: Transactor, leader: number): Promise<void> {
    const session = this.#session;

    // A Fetch of one batch needs a precise search among the aborted transactions.
    const oneBatch = { isolationLevel: 1, partitionMaxBytes: 1 };
    for (const offset of short.offsets.slice(-singleReads))
      await session.ask(leader, session.partition.fetchRequest(BigInt(offset), oneBatch));

    let steps = short.isOpen ? 1 : 0;
    for (let attempt = 0; attempt < shortAttempts && steps < shortSteps; attempt++) {
      if (await short.advance(leader)) steps++;
      else await session.sleep(session.intervalMs);
    }
  }
}

/** One transactional producer, whose transactions have one record each. */
class Transactor {
  /** The offsets of its records. */
  readonly offsets: number[] = [];
  readonly mayLoseMarker: boolean;
  isOpen = false;
  readonly #session: RoundSession;
  readonly #records: Records;
  readonly #producer: TransactionalProducer;
  readonly #name: string;
  readonly #commitsEvery: number;
  #count = 0;
  #isBusy = false;

  constructor(session: RoundSession, records: Records, name: string, commitsEvery: number) {
    this.#session = session;
    this.#records = records;
    this.#name = name;
    this.#commitsEvery = commitsEvery;
    this.mayLoseMarker = session.judge.cluster.hasKnownBug('FAULT-14');
    this.#producer = new TransactionalProducer(session.judge.client, `${session.partition.topic}-${name}`, {
      versions: { InitProducerId: 4, Produce: 9, EndTxn: 3 },
    });
  }

  get commitsNext(): boolean {
    return this.isOpen && this.#count % this.#commitsEvery === 0;
  }

  /** Ends the open transaction, or begins one. Returns whether that has succeeded. */
  async advance(leader: number): Promise<boolean> {
    if (this.#isBusy) return false;
    this.#isBusy = true;

    const version = this.#session.judge.client.version('FindCoordinator', 3);
    const body = { key: this.#producer.transactionalId, keyType: 1 };
    const found = await this.#session.succeed(leader, ['FindCoordinator', version, body]);
    const node = this.#session.judge.cluster.nodes.find((id) => id === found?.nodeId);

    const isDone =
      node !== undefined && (await (this.isOpen ? this.#end(node, leader) : this.#begin(node, leader)));
    this.#isBusy = false;
    return isDone;
  }

  /** Takes a new epoch, and opens a transaction with one record. Returns whether that has succeeded. */
  async #begin(coordinator: number, leader: number): Promise<boolean> {
    const session = this.#session;
    const producer = this.#producer;
    const { topic } = session.partition;
    const identity = await session.succeed(coordinator, producer.initRequest());
    if (!identity) return false;
    producer.take(identity);

    // Without its marker, the last transaction would get the outcome of this one.
    if (this.mayLoseMarker && !(await this.#hasMarker(leader))) return false;

    if (!(await session.succeed(coordinator, producer.addRequest([[topic, 0]])))) return false;
    const label = `${this.#name} txn ${++this.#count}`;
    const record = { ...(await session.partition.recordOf(label)), value: label.padEnd(recordBytes, '.') };
    const row = producedRow(await session.succeed(leader, producer.produceRequest(topic, [record])));
    if (row) this.offsets.push(Number(row.baseOffset));
    this.isOpen = row !== undefined;
    return this.isOpen;
  }

  /**
   * Commits or aborts the transaction, and waits for its marker where that is needed. Returns whether that
   * has succeeded.
   */
  async #end(coordinator: number, leader: number): Promise<boolean> {
    const request = this.#producer.endRequest(this.commitsNext);
    this.isOpen = false;
    if (!(await this.#session.succeed(coordinator, request))) return false;

    // The very first marker shows that the subject completes transactions.
    const isFirst = this.#session.phase === 0 && this.#count === 1;
    if (!this.mayLoseMarker && !isFirst) return true;
    const hasMarker = this.#session.repeat(() => this.#hasMarker(leader));
    return await this.#session.within(10_000, hasMarker);
  }

  /** Reads with read_committed, and returns whether the last stable offset has passed its last record. */
  async #hasMarker(leader: number): Promise<boolean> {
    await this.#records.read(leader, 1);
    return this.#records.lastStableOffset > (this.offsets.at(-1) ?? -1);
  }
}
