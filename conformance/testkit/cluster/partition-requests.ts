/**
 * Single requests about one partition, to a broker that the case chooses.
 *
 * Shape   each method returns the partition's row of the response, or `undefined` if there is no response or
 *         no such row.
 */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import {
  type FetchAsked,
  fetchBody,
  listOffsetsBody,
  produceBody,
} from '../../driver/client/data-requests.ts';
import { errorCodeOf } from '../../driver/client/response-errors.ts';
import { partitionErrors, type RetriableErrors } from '../../driver/client/retriable-errors.ts';
import { type Awaited, promised } from '../../driver/waits.ts';
import { type ParsedBatch, parseBatches, type RecordSpec } from '../../wire/batch.ts';
import type { Request, ResponseOf } from '../../wire/messages.ts';
import type { Tree } from '../../wire/tree.ts';
import { wallClock } from '../records/appends.ts';
import { batch } from '../records/batches.ts';
import { type Brokers, onlyPartition } from './brokers.ts';
import { type PartitionView, readTopicView, topicApis } from './durable-topics.ts';

export const partitionApis = { ...topicApis, Produce: 3, Fetch: 4, ListOffsets: 1 };

/** The last version in which transactional producers add their partitions themselves. */
const lastProduceVersion = 11;

export const produceTimeoutMs = 5_000;

export type ProducedRow = ResponseOf<'Produce'>['responses'][number]['partitionResponses'][number];
export type FetchedRow = ResponseOf<'Fetch'>['responses'][number]['partitions'][number];
export type ListedRow = ResponseOf<'ListOffsets'>['topics'][number]['partitions'][number];
type EpochEndRow = ResponseOf<'OffsetForLeaderEpoch'>['topics'][number]['partitions'][number];

export interface WriteOptions {
  readonly acks?: number;
  readonly timeoutMs?: number;
}

export type ReadOptions = Omit<FetchAsked, 'topic' | 'id' | 'partition' | 'offset'>;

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
    const view = await readTopicView(this.brokers, this.topic, node);
    const found = view?.partitions.find(({ partition }) => partition === this.index);
    return found && this.brokers.running.includes(found.leader) ? found : undefined;
  }

  /** Describes a wait for the leader, with the requirement that its timeout violates now. */
  awaited(what: string): Awaited {
    if (this.brokers.lastReturn) return promised('GUA-003', `${what} after all brokers have returned`);
    const role = `${this.topic}-${this.index}`;
    if (this.brokers.survives(role)) return promised('GUA-062', `${what} while one follower is lost`);
    return this.brokers.failoverOf(role, 'GUA-013', what);
  }

  /** Waits until Metadata names a leader that runs. */
  async untilLed(): Promise<PartitionView> {
    return await this.brokers.waitFor(this.awaited('a leader'), async () => await this.led());
  }

  /** Sends the request to the leader, again after a retriable error or without a response. */
  async deliver(
    request: Request<'Produce'>,
    retriableErrors: RetriableErrors = partitionErrors,
  ): Promise<ResponseOf<'Produce'>> {
    return await this.brokers.waitFor(
      this.awaited('a leader that accepts the batch'),
      async () => await this.atLeader(async (leader) => await this.brokers.ask(leader, ...request)),
      (response) => !retriableErrors.has(errorCodeOf('Produce', response)),
    );
  }

  /** Asks the broker that Metadata names, if there is one. */
  async atLeader<Value>(ask: (leader: number) => Promise<Value | undefined>): Promise<Value | undefined> {
    const found = await this.led();
    return found && (await ask(found.leader));
  }

  /** Builds a record with the current time. Its key is its value, so that compaction keeps it. */
  async recordOf(value: string): Promise<RecordSpec> {
    return { key: value, value, timestamp: await wallClock(this.brokers.client) };
  }

  /** Builds a batch with one record of this value. */
  async batchOf(value: string): Promise<Uint8Array> {
    return batch([await this.recordOf(value)]);
  }

  produceRequest(records: Uint8Array, options: WriteOptions = {}): Request<'Produce'> {
    const version = this.brokers.client.version('Produce', lastProduceVersion);
    const asked = { ...this.#place, records, timeoutMs: produceTimeoutMs, ...options };
    return ['Produce', version, produceBody(version, asked)];
  }

  /** Sends Produce to this broker, and returns the partition's row of the response, if any. */
  async produce(
    node: number,
    records: Uint8Array,
    options: WriteOptions = {},
  ): Promise<ProducedRow | undefined> {
    return producedPartition(await this.brokers.ask(node, ...this.produceRequest(records, options)));
  }

  /** Sends Fetch to this broker, and returns the partition's row of the response, if any. */
  async fetch(
    node: number,
    offset: bigint,
    options: ReadOptions = {},
    atMostVersion = 12,
  ): Promise<FetchedRow | undefined> {
    const request = this.fetchRequest(offset, options, atMostVersion);
    return (await this.brokers.ask(node, ...request))?.responses[0]?.partitions[0];
  }

  fetchRequest(offset: bigint, options: ReadOptions, atMostVersion = 12): Request<'Fetch'> {
    const version = this.brokers.client.version('Fetch', atMostVersion);
    return ['Fetch', version, fetchBody(version, { ...this.#place, offset, maxWaitMs: 0, ...options })];
  }

  /** Asks this broker for the latest offset. */
  async listLatest(node: number, options: ReadOptions = {}): Promise<ListedRow | undefined> {
    return await this.listOffset(node, -1n, options);
  }

  /** Asks this broker for the earliest offset. */
  async listEarliest(node: number): Promise<ListedRow | undefined> {
    return await this.listOffset(node, -2n);
  }

  /** Sends OffsetForLeaderEpoch to this broker, and returns the partition's row of the response, if any. */
  async endOfEpoch(
    node: number,
    leaderEpoch: number,
    currentLeaderEpoch: number,
  ): Promise<EpochEndRow | undefined> {
    const version = this.brokers.client.version('OffsetForLeaderEpoch', 4);
    const partitions = [{ partition: this.index, leaderEpoch, currentLeaderEpoch }];
    const body = { ...(version >= 3 ? { replicaId: -1 } : {}), topics: [{ topic: this.topic, partitions }] };
    return (await this.brokers.ask(node, 'OffsetForLeaderEpoch', version, body))?.topics[0]?.partitions[0];
  }

  /** Sends ListOffsets to this broker, and returns the partition's row of the response, if any. */
  async listOffset(
    node: number,
    timestamp: bigint,
    options: ReadOptions = {},
  ): Promise<ListedRow | undefined> {
    return (await this.brokers.ask(node, ...this.listRequest(timestamp, options)))?.topics[0]?.partitions[0];
  }

  /** Builds a ListOffsets request for the partition. */
  listRequest(timestamp: bigint, options: ReadOptions = {}): Request<'ListOffsets'> {
    const version = this.brokers.client.version('ListOffsets', 7);
    return ['ListOffsets', version, listOffsetsBody(version, { ...this.#place, timestamp, ...options })];
  }

  /** The fields that name the partition in a request. */
  get #place(): { topic: string; id: string; partition: number } {
    return { topic: this.topic, id: '', partition: this.index };
  }
}

/** The only partition of a Produce response. */
export const producedPartition = (answer: Tree | undefined): ProducedRow | undefined =>
  onlyPartition(answer?.responses, 'partitionResponses') as ProducedRow | undefined;

/** The row if it has no error. */
export const withoutError = <Row extends { readonly errorCode: number }>(
  row: Row | undefined,
): Row | undefined => (row?.errorCode === NONE ? row : undefined);

/** The whole batches in a row of a Fetch response. */
export const batchesOf = (row: FetchedRow | undefined): readonly ParsedBatch[] =>
  row?.errorCode === NONE && row.records ? parseBatches(row.records, { tolerant: true }) : [];
