/**
 * A producer with acks=−1 and a consumer of one partition, which remember what the cluster has told them.
 *
 *     const traffic = await Traffic.begin(partition);
 *     await traffic.killLeader();
 *     const log = await traffic.finalLog();
 *     expect('GUA-014', log, 'acknowledged records').containsRecords(traffic.acknowledged);
 *
 * Shape   every record has a value of its own and is sent once, so a record that got an error or no answer
 *         may or may not be in the log.
 */

import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Log, StoredRecord } from '../../driver/checks/expect.ts';
import type { Connection } from '../../driver/client/client.ts';
import { untilNamed } from '../../driver/client/kept-leaders.ts';
import { preparation } from '../../driver/waits.ts';
import { lastOffset } from '../../wire/batch.ts';
import type { Brokers } from '../cluster/brokers.ts';
import {
  batchesOf,
  type FetchedRow,
  type Partition,
  type ProducedRow,
  producedPartition,
  type WriteOptions,
  withoutError,
} from '../cluster/partition-requests.ts';
import { contents } from './batches.ts';

export type { Log, StoredRecord };

const firstRecords = 3;
const inFlight = 3;
const betweenWritesMs = 20;

export class Traffic {
  readonly acknowledged: StoredRecord[] = [];
  readonly read: StoredRecord[] = [];
  /** The broker that has acknowledged the last record of `write`. */
  leader = -1;
  readonly #partition: Partition;
  readonly #brokers: Brokers;
  #unanswered: { readonly connection: Connection; readonly value: string }[] = [];
  #sent = 0;
  #position = 0n;

  constructor(partition: Partition) {
    this.#partition = partition;
    this.#brokers = partition.brokers;
  }

  /** Writes and reads some records. */
  static async begin(partition: Partition): Promise<Traffic> {
    const traffic = new Traffic(partition);
    await traffic.write(firstRecords);
    await partition.brokers.waitFor(preparation('the first records in a Fetch'), async () => {
      await traffic.readAt(traffic.leader);
      return traffic.read[0];
    });
    return traffic;
  }

  /** Writes one record to this broker, and returns it if it is acknowledged. */
  async writeAt(node: number, options: WriteOptions = {}): Promise<StoredRecord | undefined> {
    const value = this.#nextValue();
    return this.#note(
      value,
      await this.#partition.produce(node, await this.#partition.batchOf(value), options),
    );
  }

  /**
   * One Produce to the leader, if Metadata names one that runs. Of several leaders it prefers the last one.
   */
  readonly tryWrite = async (): Promise<StoredRecord | undefined> => {
    const led = await untilNamed(
      async () => await this.#partition.led(),
      (found) => !found || found.leader === this.leader || !this.#brokers.running.includes(this.leader),
    );
    if (!led) return undefined;

    const record = await this.writeAt(led.leader);
    if (record) this.leader = led.leader;
    return record;
  };

  /** Writes until this many more records are acknowledged, and returns the last. */
  async write(count = 1): Promise<StoredRecord> {
    for (let left = count; ; left--) {
      const record = await this.#brokers.waitFor(
        this.#partition.awaited('a leader that acknowledges a record'),
        this.tryWrite,
      );
      if (left <= 1) return record;
    }
  }

  /** Sends one record on each connection, and leaves the answers to `collect`. */
  async send(connections: readonly Connection[], options: WriteOptions = {}): Promise<void> {
    for (const connection of connections) {
      const value = this.#nextValue();
      await connection.send(...this.#partition.produceRequest(await this.#partition.batchOf(value), options));
      this.#unanswered.push({ connection, value });
    }
  }

  /** Takes the answers to `send`, and closes its connections. */
  async collect(timeoutMs?: number): Promise<void> {
    for (const { connection, value } of this.#unanswered.splice(0)) {
      this.#note(value, producedPartition(await this.#brokers.answerOn(connection, timeoutMs)));
      await connection.close();
    }
  }

  /** Fetches once from this broker behind what was read before, and adds the records to `read`. */
  async readAt(node: number): Promise<void> {
    const records = recordsOf(await this.#partition.fetch(node, this.#position));
    this.read.push(...records.filter(({ offset }) => offset >= this.#position));
    this.#position = (this.read.at(-1)?.offset ?? -1n) + 1n;
  }

  /** Finds the leader with a write, and kills it as `killWhileWriting` does. Returns its id. */
  async killLeader(): Promise<number> {
    await this.write();
    const { leader } = this;
    await this.killWhileWriting(leader);
    return leader;
  }

  /** Kills a broker while records are on their way to it, and writes and reads there until it has ended. */
  async killWhileWriting(leader: number): Promise<void> {
    const connections = await this.#brokers.acceptedConnections(leader, inFlight);
    await this.send(connections);
    await this.readAt(leader);
    // Followers learn only with their next request that this record is committed.
    await this.writeAt(leader);
    let isOver = false;
    const writing = async (): Promise<void> => {
      while (!isOver && (await this.writeAt(leader))) {
        await this.readAt(leader);
        await this.#brokers.client.sleep(betweenWritesMs);
      }
    };
    const killing = this.#brokers.kill(leader).finally(() => {
      isOver = true;
    });
    await Promise.all([killing, writing()]);
    await this.collect();
  }

  /**
   * Writes one more record, and reads the log of the leader up to it: a record that is missing then is lost,
   * not late.
   */
  async finalLog(): Promise<Log> {
    const { offset: end } = await this.write();
    const log = new Map<bigint, string | null>();
    let next = 0n;
    const { topic, index } = this.#partition;
    const what = `the records up to the acknowledged offset ${end}`;
    await this.#brokers.waitFor(this.#brokers.failoverOf(`${topic}-${index}`, 'GUA-014', what), async () => {
      while (next <= end) {
        const row = await this.#partition.atLeader(
          async (leader) => await this.#partition.fetch(leader, next),
        );
        const after = offsetAfter(row);
        if (after === undefined || after <= next) return undefined;
        for (const { offset, value } of recordsOf(row)) log.set(offset, value);
        next = after;
      }
      return log;
    });
    return log;
  }

  #nextValue(): string {
    return `r${this.#sent++}`;
  }

  /** Records a write as acknowledged if its response has no error, and returns the record. */
  #note(value: string, row: ProducedRow | undefined): StoredRecord | undefined {
    if (!withoutError(row)) return undefined;
    const record = { offset: row!.baseOffset, value };
    this.acknowledged.push(record);
    return record;
  }
}

/** Where to go on after a Fetch: behind its batches, or at the start of a log that has lost its beginning. */
function offsetAfter(row: FetchedRow | undefined): bigint | undefined {
  if (row?.errorCode === errorCodes.OFFSET_OUT_OF_RANGE) return row.logStartOffset;
  const last = batchesOf(row).at(-1);
  return last && lastOffset(last) + 1n;
}

/** The records in a row of a Fetch response. */
export const recordsOf = (row: FetchedRow | undefined): StoredRecord[] =>
  contents(batchesOf(row).filter(({ control }) => !control));
