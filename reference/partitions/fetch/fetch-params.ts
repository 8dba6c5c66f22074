/**
 * The validated parameters of a Fetch: numbers are in range, and each partition occurs once.
 *
 * Shape   plain records and the functions that make them.
 * Units   offsets count records; limits are bytes; waits are milliseconds.
 * Errors  an isolation level that does not exist is the value `undefined`, an error of the whole request.
 * Source  kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/requests/FetchRequest.java#fetchData
 */
import { NO_LEADER_EPOCH } from '../../core/base/ids.ts';
import type { FetchRequest } from '../../core/protocol/generated/FetchRequest.ts';
import type { Int64 } from '../../core/protocol/int64.ts';

/** The isolation level, which limits the visible records. */
export type Isolation = 'read_uncommitted' | 'read_committed';

/** −1 for a consumer; −2 is a debugger, which is served like one. */
const CONSUMER_REPLICA_ID = -1;

const NO_BROKER_EPOCH = -1;

/** From this version on the replica id is in the field `replicaState`. */
const REPLICA_STATE_SINCE_VERSION = 15;
/** From this version on topics are named by id. */
export const TOPIC_IDS_SINCE_VERSION = 13;

export interface FetchParams {
  readonly version: number;
  readonly isolation: Isolation;
  readonly replicaId: number;
  /** The broker epoch of a follower; −1 if it names none. */
  readonly replicaEpoch: number;
  readonly maxWaitMs: number;
  /** Never more than the answer may hold. */
  readonly minBytes: number;
  readonly maxBytes: number;
  /** Set for consumers that may be sent to a closer replica; empty if the consumer named no rack. */
  readonly clientRack?: string | undefined;
}

/** One partition of the request. `topic` is `undefined` when no topic has the topic id. */
export interface AskedPartition {
  /** Topic name or id, and partition: unique within a request and a fetch session. */
  readonly key: string;
  readonly topic: string | undefined;
  readonly topicId: string;
  readonly partition: number;
  /** `Partition.key` */
  readonly watchKey: string;
  readonly currentLeaderEpoch: number;
  /** Out of every log's range when it does not fit a safe integer. */
  readonly fetchOffset: number;
  readonly lastFetchedEpoch: number;
  /** Where the log of a follower begins. */
  readonly logStartOffset: number;
  readonly maxBytes: number;
}

/** A requested partition whose topic name is known. */
export interface FetchTarget extends AskedPartition {
  readonly topic: string;
  /** The follower gets no records in this response, because it is throttled. */
  readonly isHeldBack?: boolean;
}

export const hasTopic = (asked: AskedPartition): asked is FetchTarget => asked.topic !== undefined;

const ISOLATIONS: readonly (Isolation | undefined)[] = ['read_uncommitted', 'read_committed'];

/** The broker settings that affect Fetch. */
export interface FetchSettings {
  readonly fetchMaxBytes: number;
  /** `replica.selector.class` sends consumers to the closest replica. */
  readonly selectsByRack: boolean;
}

/**
 * Extracts the parameters of a request, within the broker's size limit. Returns `undefined` if the isolation
 * level does not exist.
 */
export function paramsOf(
  request: FetchRequest,
  version: number,
  { fetchMaxBytes, selectsByRack }: FetchSettings,
): FetchParams | undefined {
  const isolation = ISOLATIONS[request.isolationLevel];
  if (isolation === undefined) return undefined; // FET-020

  const maxBytes = Math.min(request.maxBytes, fetchMaxBytes);
  const hasState = version >= REPLICA_STATE_SINCE_VERSION;
  const replicaId = hasState ? request.replicaState.replicaId : request.replicaId;
  const { maxWaitMs } = request;
  return {
    version,
    isolation,
    replicaId,
    replicaEpoch: hasState ? Number(request.replicaState.replicaEpoch) : NO_BROKER_EPOCH,
    maxWaitMs,
    minBytes: Math.min(request.minBytes, maxBytes), // FET-049
    maxBytes,
    clientRack:
      selectsByRack && replicaId < 0 && version >= FOLLOWERS_SERVE_SINCE_VERSION ? request.rackId : undefined,
  };
}

/** True if the request has the replica id of a broker. */
export const isFollower = (params: FetchParams): boolean => params.replicaId > CONSUMER_REPLICA_ID;

/** From this version on consumers may read from a follower (KIP-392). */
const FOLLOWERS_SERVE_SINCE_VERSION = 11;

/** True if a replica that does not lead may answer. @requirement FET-033 */
export const mayReadFollower = (params: FetchParams): boolean =>
  !isFollower(params) && params.version >= FOLLOWERS_SERVE_SINCE_VERSION;

/**
 * The partitions in the order of the request; of two entries for one partition the later replaces the
 * earlier, in its place. Every negative leader epoch means that the client did not name one.
 */
export function targetsOf(
  request: FetchRequest,
  version: number,
  topicName: (topicId: string) => string | undefined,
): AskedPartition[] {
  const targets: AskedPartition[] = [];
  const places = new Map<string, number>();
  for (const topic of request.topics) {
    const name = version >= TOPIC_IDS_SINCE_VERSION ? topicName(topic.topicId) : topic.topic;
    for (const entry of topic.partitions) {
      const key = partitionKey(topic, entry.partition);
      const place = places.get(key) ?? targets.length;
      places.set(key, place);
      targets[place] = {
        key,
        topic: name,
        topicId: topic.topicId,
        partition: entry.partition,
        watchKey: `${name}-${entry.partition}`,
        currentLeaderEpoch: Math.max(NO_LEADER_EPOCH, entry.currentLeaderEpoch), // LOF-014
        fetchOffset: narrowOffset(entry.fetchOffset),
        lastFetchedEpoch: entry.lastFetchedEpoch,
        logStartOffset: narrowOffset(entry.logStartOffset),
        maxBytes: entry.partitionMaxBytes,
      };
    }
  }
  return targets;
}

/** The key of a partition; the version of the request leaves either the name or the id empty. */
export const partitionKey = (topic: { topic: string; topicId: string }, partition: number): string =>
  `${topic.topicId} ${topic.topic} ${partition}`;

/** Replaces an offset beyond the safe integers by −1. No log reaches that far, so both are out of range. */
const narrowOffset = (value: Int64): number => (typeof value === 'number' ? value : -1);
