/**
 * Transactions without a coordinator: transactional batches by Produce, and markers by WriteTxnMarkers. The
 * broker is configured not to verify transactions with a coordinator.
 *
 * Shape   `Txn.init` creates a transactional producer; `send` and `end` write its batches and markers.
 *         `writeMarkers` sends any markers.
 * Units   offsets are bigint.
 * Source  KIP-98; KIP-890: up to Produce v11, a broker without verification accepts the batch.
 */

import { errorText } from '../../../spec/protocol/errors.ts';
import type { CaseContext } from '../../case.ts';
import type { Connection, ProduceResult } from '../../driver/client/client.ts';
import type { Tree } from '../../wire/tree.ts';
import { type BatchOptions, IdempotentProducer } from './idempotent-producer.ts';

/** Disables the verification of transactions with the coordinator. */
export const verificationOff = { 'transaction.partition.verification.enable': 'false' };
/** The lowest version of WriteTxnMarkers that the cases of this suite need. */
export const markersApi = { WriteTxnMarkers: 0, InitProducerId: 0 };
/** The last version of Produce in which clients add partitions to transactions themselves. */
export const lastVersionWithAddPartitions = 11;

export interface Marker {
  readonly producerId: bigint;
  readonly producerEpoch: number;
  readonly committed: boolean;
  readonly coordinatorEpoch?: number;
  readonly transactionVersion?: number;
  readonly partitions: readonly (readonly [topic: string, partition: number])[];
}

/**
 * Sends the markers in one request; returns the error codes by `"<producer id> <topic>-<partition>"`.
 */
export async function writeMarkers(
  { client }: CaseContext,
  markers: readonly Marker[],
  version = client.version('WriteTxnMarkers', 1),
): Promise<Record<string, number>> {
  const body = await client.call('WriteTxnMarkers', version, {
    markers: markers.map((marker) => ({
      producerId: marker.producerId,
      producerEpoch: marker.producerEpoch,
      transactionResult: marker.committed,
      topics: topicsOf(marker.partitions),
      coordinatorEpoch: marker.coordinatorEpoch ?? 0,
      ...(version >= 2 ? { transactionVersion: marker.transactionVersion ?? 0 } : {}),
    })),
  });
  const codes: Record<string, number> = {};
  for (const marker of body.markers) {
    for (const topic of marker.topics) {
      for (const { partitionIndex, errorCode } of topic.partitions) {
        const place = `${marker.producerId} ${topic.name}-${partitionIndex}`;
        // A partition that the response lists twice gets a second key.
        codes[place in codes ? `${place} again` : place] = errorCode as number;
      }
    }
  }
  return codes;
}

/** Groups the partitions of a marker by topic. */
function topicsOf(partitions: Marker['partitions']): Tree[] {
  const names = [...new Set(partitions.map(([topic]) => topic))];
  return names.map((name) => ({
    name,
    partitionIndexes: partitions.filter(([topic]) => topic === name).map(([, partition]) => partition),
  }));
}

export interface Ended {
  readonly epoch?: number;
  readonly coordinatorEpoch?: number;
  readonly partition?: number;
  readonly transactionVersion?: number;
  readonly version?: number;
}

/** A transaction on one topic, whose markers the case writes in place of a coordinator. */
export class Txn {
  readonly id: bigint;
  readonly #context: CaseContext;
  readonly #topic: string;
  readonly #producer: IdempotentProducer;
  #next = 0;

  private constructor(context: CaseContext, topic: string, producer: IdempotentProducer) {
    this.#context = context;
    this.#topic = topic;
    this.#producer = producer;
    this.id = producer.producerId;
  }

  /** Creates a producer with a new producer id. */
  static async init(context: CaseContext, topic: string): Promise<Txn> {
    return new Txn(context, topic, await IdempotentProducer.openManual(context.client, topic));
  }

  /** The producer's epoch plus `above`. */
  epoch(above = 0): number {
    return this.#producer.epoch(above);
  }

  /** Sends a batch with this base sequence; the case checks the response. */
  async send(sequence: number, options: BatchOptions = {}): Promise<ProduceResult> {
    const { version = this.#context.client.version('Produce', lastVersionWithAddPartitions) } = options;
    return await this.#producer.send(sequence, { transactional: true, ...options, version });
  }

  /**
   * Sends the next records of the transaction. If the subject rejects them, the case ends as untestable.
   */
  async add(count = 1, options: BatchOptions = {}): Promise<bigint> {
    const { errorCode, baseOffset } = await this.send(this.#next, { ...options, count });
    if (errorCode !== 0) {
      this.#context.untestable(
        `the subject rejects a transactional batch without a coordinator, with ${errorText(errorCode)}`,
      );
    }
    this.#next += count;
    return baseOffset;
  }

  /** Writes a marker; returns its error code. */
  async end(committed: boolean, options: Ended = {}): Promise<number> {
    const { epoch = this.epoch(), partition = 0, version, ...rest } = options;
    const marker: Marker = {
      producerId: this.id,
      producerEpoch: epoch,
      committed,
      partitions: [[this.#topic, partition]],
      ...rest,
    };
    const codes = await writeMarkers(this.#context, [marker], version);
    return codes[`${this.id} ${this.#topic}-${partition}`] ?? -1;
  }
}

/** High watermark and last stable offset, from ListOffsets and from Fetch. */
export interface Ends {
  readonly latest: bigint;
  readonly latestCommitted: bigint;
  readonly highWatermark: bigint;
  readonly lastStableOffset: bigint;
}

/** Reads the latest offsets, the high watermark and the last stable offset of partition 0. */
export async function readEndOffsets(
  { client, canCheck }: CaseContext,
  topic: string,
  version?: number,
): Promise<Ends> {
  const latest = await client.listOffset(topic, 0, -1n);
  const committed = canCheck({ ListOffsets: 2 })
    ? await client.listOffset(topic, 0, -1n, { isolationLevel: 1 })
    : undefined;
  const { highWatermark, lastStableOffset } = await client.fetch(topic, 0, latest.offset, {
    maxWaitMs: 0,
    ...(version === undefined ? {} : { version }),
  });
  return {
    latest: latest.offset,
    latestCommitted: committed?.offset ?? lastStableOffset,
    highWatermark,
    lastStableOffset,
  };
}

/**
 * The offsets that a consumer gets from `from` on. The broker decides how many batches a response has, so it
 * fetches until one has none.
 */
export async function offsetsRead(
  { client }: CaseContext,
  topic: string,
  from: bigint,
  options: { version?: number; isolationLevel: number },
): Promise<bigint[]> {
  const offsets: bigint[] = [];
  for (let next = from; ;) {
    const { batches } = await client.fetch(topic, 0, next, { ...options, maxWaitMs: 0 });
    offsets.push(...batches.flatMap(({ records }) => records.map(({ offset }) => offset)));
    const last = offsets.at(-1) ?? -1n;
    if (last < next) return offsets;
    next = last + 1n;
  }
}

/** The result of a Fetch with read_committed from an offset on. */
export async function readCommitted(
  { client }: CaseContext,
  topic: string,
  offset: bigint,
  options: { version?: number; partitionMaxBytes?: number; connection?: Connection } = {},
) {
  const result = await client.fetch(topic, 0, offset, { ...options, isolationLevel: 1, maxWaitMs: 0 });
  const listed = (result.partition.abortedTransactions ?? []) as readonly Tree[];
  const aborted = listed.map(({ producerId, firstOffset }) => `${producerId}@${firstOffset}`).sort();
  return {
    ...result,
    aborted,
    /**
     * Whether a consumer skips the transaction: it is listed, or the broker has left out the records of its
     * producer.
     */
    hides: (producerId: bigint, firstOffset: bigint): boolean =>
      aborted.includes(`${producerId}@${firstOffset}`) ||
      (result.batches.length > 0 &&
        !result.batches.some(
          (one) => one.producerId === producerId && !one.control && one.records.length > 0,
        )),
    offsets: result.batches.flatMap((one) => one.records.map(({ offset: at }) => at)),
  };
}
