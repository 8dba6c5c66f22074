/**
 * Builds Produce, Fetch and ListOffsets requests for one partition in every version, and reads their
 * responses.
 *
 * Units   offsets and timestamps are bigint.
 * Errors  a response without the requested partition ends the case.
 * Source  spec/protocol/messages/{Produce,Fetch,ListOffsets}*.json
 */
import { type ParsedBatch, parseBatches } from '../../wire/batch.ts';
import type { RequestOf } from '../../wire/messages.ts';
import type { Tree } from '../../wire/tree.ts';
import { unexpected } from '../endings.ts';
import type { FetchResult, ProduceResult } from './client.ts';

/** Fields of a Produce request for one partition. */
export interface ProduceAsked {
  readonly topic: string;
  readonly id: string;
  readonly partition: number;
  readonly records: Uint8Array | null;
  readonly acks?: number;
  readonly timeoutMs?: number;
  readonly transactionalId?: string | null;
}

export function produceBody(version: number, asked: ProduceAsked): RequestOf<'Produce'> {
  const partitionData = [{ index: asked.partition, records: asked.records }];
  return {
    ...(version >= 3 ? { transactionalId: asked.transactionalId ?? null } : {}),
    acks: asked.acks ?? -1,
    timeoutMs: asked.timeoutMs ?? 15_000,
    topicData: [version >= 13 ? { topicId: asked.id, partitionData } : { name: asked.topic, partitionData }],
  };
}

/** Extracts the result of the only partition from a Produce response. */
export function readProduce(body: Tree): ProduceResult {
  const partition = onlyPartition(body.responses, 'partitionResponses', 'Produce');
  return {
    errorCode: partition.errorCode as number,
    baseOffset: partition.baseOffset as bigint,
    logAppendTimeMs: (partition.logAppendTimeMs ?? -1n) as bigint,
    logStartOffset: (partition.logStartOffset ?? -1n) as bigint,
    partition,
  };
}

/** Fields of a Fetch request for one partition. */
export interface FetchAsked {
  readonly topic: string;
  readonly id: string;
  readonly partition: number;
  readonly offset: bigint;
  readonly maxWaitMs?: number;
  readonly minBytes?: number;
  readonly maxBytes?: number;
  readonly partitionMaxBytes?: number;
  readonly isolationLevel?: number;
  readonly currentLeaderEpoch?: number;
  readonly rackId?: string;
  /** From version 12 on: the leader epoch of the record before `offset`. */
  readonly lastFetchedEpoch?: number;
  /** From version 5 on: where the log of a follower begins. */
  readonly logStartOffset?: bigint;
}

export function fetchBody(version: number, asked: FetchAsked): RequestOf<'Fetch'> {
  const partition = {
    partition: asked.partition,
    fetchOffset: asked.offset,
    partitionMaxBytes: asked.partitionMaxBytes ?? 1_048_576,
    ...(asked.logStartOffset === undefined ? {} : { logStartOffset: asked.logStartOffset }),
    ...(version >= 9 ? { currentLeaderEpoch: asked.currentLeaderEpoch ?? -1 } : {}),
    ...(version >= 12 ? { lastFetchedEpoch: asked.lastFetchedEpoch ?? -1 } : {}),
  };
  const partitions = [partition];

  return {
    ...(version <= 14 ? { replicaId: -1 } : {}),
    maxWaitMs: asked.maxWaitMs ?? 500,
    minBytes: asked.minBytes ?? 1,
    ...(version >= 3 ? { maxBytes: asked.maxBytes ?? 52_428_800 } : {}),
    ...(version >= 4 ? { isolationLevel: asked.isolationLevel ?? 0 } : {}),
    // Epoch −1 requests no fetch session (KIP-227).
    ...(version >= 7 ? { sessionId: 0, sessionEpoch: -1, forgottenTopicsData: [] } : {}),
    topics: [version >= 13 ? { topicId: asked.id, partitions } : { topic: asked.topic, partitions }],
    ...(version >= 11 ? { rackId: asked.rackId ?? '' } : {}),
  };
}

/**
 * Extracts the result of the only partition from a Fetch response, and parses its batches. A missing
 * partition or unreadable records end the case, unless the response has a top-level error.
 */
export function readFetch(body: Tree): FetchResult {
  const topLevel = (body.errorCode ?? 0) as number;
  if (topLevel !== 0) return emptyFetch(topLevel, body);
  const partition = onlyPartition(body.responses, 'partitions', 'Fetch');
  const records = (partition.records ?? new Uint8Array(0)) as Uint8Array;
  return {
    errorCode: partition.errorCode as number,
    highWatermark: partition.highWatermark as bigint,
    lastStableOffset: (partition.lastStableOffset ?? -1n) as bigint,
    logStartOffset: (partition.logStartOffset ?? -1n) as bigint,
    records,
    // The last batch may be incomplete because of the byte limit; clients ignore it.
    batches: parseBatchesOrEndCase(records),
    partition,
    response: body,
  };
}

function parseBatchesOrEndCase(records: Uint8Array): readonly ParsedBatch[] {
  try {
    return parseBatches(records, { tolerant: true });
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    return unexpected('undecodable-records', `the fetched records cannot be read: ${why}`);
  }
}

/** The result of a response with a top-level error, which contains no partitions. */
function emptyFetch(errorCode: number, body: Tree): FetchResult {
  const unknown = { highWatermark: -1n, lastStableOffset: -1n, logStartOffset: -1n };
  return { errorCode, ...unknown, records: new Uint8Array(0), batches: [], partition: {}, response: body };
}

/** Fields of a ListOffsets request for one partition. */
export interface OffsetAsked {
  readonly topic: string;
  readonly partition: number;
  readonly timestamp: bigint;
  readonly isolationLevel?: number;
  readonly currentLeaderEpoch?: number;
}

export function listOffsetsBody(version: number, asked: OffsetAsked): RequestOf<'ListOffsets'> {
  const partition = {
    partitionIndex: asked.partition,
    timestamp: asked.timestamp,
    ...(version >= 4 ? { currentLeaderEpoch: asked.currentLeaderEpoch ?? -1 } : {}),
  };
  return {
    replicaId: -1,
    ...(version >= 2 ? { isolationLevel: asked.isolationLevel ?? 0 } : {}),
    topics: [{ name: asked.topic, partitions: [partition] }],
    ...(version >= 10 ? { timeoutMs: 15_000 } : {}),
  };
}

/** Extracts the result of the only partition from a ListOffsets response. */
export function readListOffset(
  body: Tree,
  version: number,
): { errorCode: number; offset: bigint; timestamp: bigint; leaderEpoch: number; partition: Tree } {
  const partition = onlyPartition(body.topics, 'partitions', 'ListOffsets');
  const oldStyle = version === 0 ? (partition.oldStyleOffsets as readonly bigint[])[0] : undefined;
  return {
    errorCode: partition.errorCode as number,
    offset: oldStyle ?? ((partition.offset ?? -1n) as bigint),
    timestamp: (partition.timestamp ?? -1n) as bigint,
    leaderEpoch: (partition.leaderEpoch ?? -1) as number,
    partition,
  };
}

/** Returns the first partition of the first topic of a response, and ends the case if there is none. */
function onlyPartition(topics: Tree[string] | undefined, partitionsField: string, api: string): Tree {
  const [topic] = (topics ?? []) as readonly Tree[];
  const [partition] = (topic?.[partitionsField] ?? []) as readonly Tree[];
  return partition ?? unexpected('missing-partition', `the ${api} response lacks the requested partition`);
}
