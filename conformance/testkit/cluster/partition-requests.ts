/**
 * Single requests about one partition, to a broker that the case chooses.
 *
 * Shape   each method returns the partition's row of the response, or `undefined` if there is no response or no such row.
 */
import { fetchBody, listOffsetsBody, produceBody } from '../../driver/data-requests.ts';
import { type BatchSpec, type ParsedBatch, parseBatches } from '../../wire/batch.ts';
import type { Tree } from '../../wire/tree.ts';
import { wallClock } from '../records/appends.ts';
import { batch } from '../records/batches.ts';
import { type Brokers, onlyRow } from './brokers.ts';
import { type PartitionView, topicApis, viewOf } from './durable-topics.ts';

export const partitionApis = { ...topicApis, Produce: 3, Fetch: 4, ListOffsets: 1 };

/** The last version in which transactional producers add their partitions themselves. */
const lastProduceVersion = 11;

export type Request = readonly [api: string, version: number, body: Tree];

export interface WriteOptions {
  readonly acks?: number;
  readonly timeoutMs?: number;
  readonly transactionalId?: string;
}

export interface ReadOptions {
  readonly isolationLevel?: number;
  readonly currentLeaderEpoch?: number;
}

export class Partition {
  readonly brokers: Brokers;
  readonly topic: string;
  readonly index: number;

  constructor(brokers: Brokers, topic: string, index = 0) {
    this.brokers = brokers;
    this.topic = topic;
    this.index = index;
  }

  /** The partition in the Metadata of this broker or of any, if it names a leader that runs. */
  async led(node?: number): Promise<PartitionView | undefined> {
    const view = await viewOf(this.brokers, this.topic, node);
    const found = view?.partitions.find(({ partition }) => partition === this.index);
    return found && this.brokers.running.includes(found.leader) ? found : undefined;
  }

  /** Asks the broker that Metadata names, if there is one. */
  async atLeader<Value>(ask: (leader: number) => Promise<Value | undefined>): Promise<Value | undefined> {
    const found = await this.led();
    return found && (await ask(found.leader));
  }

  /** A batch with one record. Its key is its value, so that compaction keeps it. */
  async batchOf(value: string, spec: BatchSpec = {}): Promise<Uint8Array> {
    return batch([{ key: value, value, timestamp: await wallClock(this.brokers.client) }], spec);
  }

  produceRequest(records: Uint8Array, options: WriteOptions = {}): Request {
    const version = this.brokers.client.version('Produce', lastProduceVersion);
    const asked = { ...this.#place, records, timeoutMs: 5_000, ...options };
    return ['Produce', version, produceBody(version, asked)];
  }

  async produce(node: number, records: Uint8Array, options: WriteOptions = {}): Promise<Tree | undefined> {
    return producedRow(await this.brokers.ask(node, ...this.produceRequest(records, options)));
  }

  async fetch(node: number, offset: bigint, options: ReadOptions = {}): Promise<Tree | undefined> {
    const version = this.brokers.client.version('Fetch', 12);
    const body = fetchBody(version, { ...this.#place, offset, maxWaitMs: 0, ...options });
    return onlyRow((await this.brokers.ask(node, 'Fetch', version, body))?.responses);
  }

  async listLatest(node: number, options: ReadOptions = {}): Promise<Tree | undefined> {
    const version = this.brokers.client.version('ListOffsets', 7);
    const body = listOffsetsBody(version, { ...this.#place, timestamp: -1n, ...options });
    return onlyRow((await this.brokers.ask(node, 'ListOffsets', version, body))?.topics);
  }

  async endOfEpoch(node: number, leaderEpoch: number, currentLeaderEpoch: number): Promise<Tree | undefined> {
    const version = this.brokers.client.version('OffsetForLeaderEpoch', 4);
    const partitions = [{ partition: this.index, leaderEpoch, currentLeaderEpoch }];
    const body = { ...(version >= 3 ? { replicaId: -1 } : {}), topics: [{ topic: this.topic, partitions }] };
    return onlyRow((await this.brokers.ask(node, 'OffsetForLeaderEpoch', version, body))?.topics);
  }

  get #place(): { topic: string; id: string; partition: number } {
    return { topic: this.topic, id: '', partition: this.index };
  }
}

export const producedRow = (answer: Tree | undefined): Tree | undefined =>
  onlyRow(answer?.responses, 'partitionResponses');

/** The row if it has no error. */
export const succeeded = (row: Tree | undefined): Tree | undefined =>
  row?.errorCode === 0 ? row : undefined;

/** The whole batches in a row of a Fetch response. */
export const batchesOf = (row: Tree | undefined): readonly ParsedBatch[] =>
  row?.errorCode === 0 && row.records ? parseBatches(row.records as Uint8Array, { tolerant: true }) : [];
