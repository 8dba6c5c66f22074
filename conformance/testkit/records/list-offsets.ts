/**
 * Sends ListOffsets and OffsetForLeaderEpoch requests, and builds batches with given timestamps.
 *
 * Units   offsets and timestamps are bigint; timestamps are milliseconds since 1970.
 */

import { errorText } from '../../../spec/protocol/errors.ts';
import { NONE, UNKNOWN_TOPIC_OR_PARTITION } from '../../../spec/protocol/generated/error-codes.ts';
import type {
  ListOffsetsResponse,
  MetadataResponse,
} from '../../../spec/protocol/generated/message-types.ts';
import type { Client } from '../../driver/client/client.ts';
import { leaderErrors } from '../../driver/client/retriable-errors.ts';
import { unexpected, untestable } from '../../driver/endings.ts';
import type { BatchSpec } from '../../wire/batch.ts';
import type { Tree } from '../../wire/tree.ts';
import { metadataRequest, metadataUntil, topicNamed } from '../cluster/metadata.ts';
import { mustSucceed } from '../cluster/retries.ts';
import { batch } from './batches.ts';

/**
 * The negative timestamps with which ListOffsets asks for an offset such as the latest or the earliest one.
 *
 * @example
 * ```ts
 * const { offset } = await client.listOffset(topic, 0, offsetSpec.earliest);
 * ```
 */
export const offsetSpec = {
  latest: -1n,
  earliest: -2n,
  largest: -3n,
  earliestLocal: -4n,
  latestTiered: -5n,
  earliestPendingUpload: -6n,
};

/**
 * Returns the earliest or the latest offset, for a case that goes on with it. An error ends the case at this
 * request, so that its −1 causes no other failure.
 */
export async function offsetAt(
  client: Client,
  topic: string,
  partition: number,
  end: 'earliest' | 'latest',
): Promise<bigint> {
  const { errorCode, offset } = await client.listOffset(topic, partition, offsetSpec[end]);
  if (leaderErrors.has(errorCode)) mustSucceed('ListOffsets', errorCode);
  if (errorCode !== NONE) unexpected('error-answer', `ListOffsets returned ${errorText(errorCode)}`, 'error');
  return offset;
}

/** One partition in a ListOffsets request. */
export interface Wanted {
  readonly topic: string;
  readonly partition: number;
  readonly timestamp: bigint;
}

/**
 * Sends one request for all partitions and returns their results in the same order, or `undefined` for a
 * partition that the response lacks.
 */
export async function listOffsetsOfPartitions(
  client: Client,
  version: number,
  wanted: readonly Wanted[],
): Promise<(ListOffsetsResponse.ListOffsetsPartitionResponse | undefined)[]> {
  const names = [...new Set(wanted.map(({ topic }) => topic))];
  const topics = names.map((name) => ({
    name,
    partitions: wanted
      .filter(({ topic }) => topic === name)
      .map(({ partition, timestamp }) => ({
        partitionIndex: partition,
        timestamp,
        ...(version >= 4 ? { currentLeaderEpoch: -1 } : {}),
      })),
  }));
  const body = await client.call('ListOffsets', version, {
    replicaId: -1,
    ...(version >= 2 ? { isolationLevel: 0 } : {}),
    topics,
    ...(version >= 10 ? { timeoutMs: 15_000 } : {}),
  });
  return wanted.map(({ topic, partition }) => {
    const found = body.topics.find(({ name }) => name === topic);
    return found?.partitions.find((one) => one.partitionIndex === partition);
  });
}

/** The result of OffsetForLeaderEpoch for one partition. */
export async function endOfEpoch(
  client: Client,
  version: number,
  asked: { topic: string; partition?: number; leaderEpoch: number; currentLeaderEpoch?: number },
): Promise<{ errorCode: number; epoch: number; endOffset: bigint }> {
  const { topic, partition = 0, leaderEpoch, currentLeaderEpoch = -1 } = asked;
  const one = { partition, leaderEpoch, ...(version >= 2 ? { currentLeaderEpoch } : {}) };
  const topics = [{ topic, partitions: [one] }];
  const body = await client.call('OffsetForLeaderEpoch', version, {
    ...(version >= 3 ? { replicaId: -1 } : {}),
    topics,
  });
  const [row] = body.topics[0]?.partitions ?? [];
  return {
    errorCode: row?.errorCode ?? -1,
    epoch: row?.leaderEpoch ?? -1,
    endOffset: row?.endOffset ?? -1n,
  };
}

/** The leader epoch of partition 0 from Metadata; waits until there is a leader. */
export async function leaderEpochOf(client: Client, topic: string): Promise<number> {
  const version = client.version('Metadata', 12);
  const partitionOf = (answer: MetadataResponse): Tree | undefined =>
    (topicNamed(answer, topic)?.partitions as readonly Tree[] | undefined)?.[0];
  const isLed = (answer: MetadataResponse): boolean => ((partitionOf(answer)?.leaderId ?? -1) as number) >= 0;
  const answer = await metadataUntil(client, version, metadataRequest(version, [topic]), isLed);
  return (partitionOf(answer)?.leaderEpoch ?? -1) as number;
}

/** Like `leaderEpochOf`, for a case that compares epochs. It ends the case if the subject has none. */
export async function knownLeaderEpochOf(client: Client, topic: string): Promise<number> {
  const epoch = await leaderEpochOf(client, topic);
  if (epoch < 0) untestable('declined', 'the case compares leader epochs, and Metadata names none');
  return epoch;
}

/** A batch with one record for each of these timestamps, in this order. */
export const batchWithTimestamps = (timestamps: readonly bigint[], spec: BatchSpec = {}): Uint8Array =>
  batch(
    timestamps.map((timestamp, index) => ({ key: 'k', value: `t${index}`, timestamp })),
    spec,
  );

/** The result that LOF-003 requires: the first record whose timestamp is at or after the target. */
export function firstAtOrAfter(
  timestamps: readonly bigint[],
  target: bigint,
): { offset: bigint; timestamp: bigint } {
  const place = timestamps.findIndex((timestamp) => timestamp >= target);
  return place < 0
    ? { offset: -1n, timestamp: -1n }
    : { offset: BigInt(place), timestamp: timestamps[place]! };
}

/**
 * Whether Metadata has the topic without an error. In ZooKeeper mode a broker can lead a partition before it
 * has the metadata, without which it refuses Produce.
 */
async function isKnown(client: Client, topic: string): Promise<boolean> {
  const version = client.version('Metadata', 12);
  const metadata = await client.call('Metadata', version, metadataRequest(version, [topic]));
  return topicNamed(metadata, topic)?.errorCode === NONE;
}

/**
 * Waits until the partition answers ListOffsets and Metadata knows its topic, for example after a restart. A
 * timeout fails the requirement that the case is about to check.
 */
export async function untilServed(client: Client, topic: string, partition = 0): Promise<void> {
  let errorCode: number = NONE;
  const isServed = async (): Promise<boolean> => {
    ({ errorCode } = await client.listOffset(topic, partition, offsetSpec.latest));
    return errorCode === NONE && (await isKnown(client, topic));
  };
  if (await client.eventually(isServed, Boolean)) return;
  const consequence = errorCode === UNKNOWN_TOPIC_OR_PARTITION ? 'lost' : undefined;
  unexpected('timed-out', `timed out waiting for ${topic}-${partition} to be served`, consequence);
}
