/**
 * Serves the metadata log to the voters and brokers that fetch it.
 *
 * Shape   an actor with the requests that wait at the end of the log. Each is completed by new records, by a
 *         higher high watermark than its sender knows, by the end of the leadership, or by its timeout.
 * Units   offsets count records; waits are monotonic milliseconds.
 * Errors  INCONSISTENT_CLUSTER_ID for another cluster, INVALID_REQUEST for anything but the metadata log,
 *         FENCED_LEADER_EPOCH and UNKNOWN_LEADER_EPOCH for another epoch of the quorum,
 *         NOT_LEADER_OR_FOLLOWER if this node does not lead. Each names the leader.
 * Source  KIP-595, KIP-1166;
 *         kafka@4.3.1:raft/src/main/java/org/apache/kafka/raft/KafkaRaftClient.java#handleFetchRequest,
 *         #tryCompleteFetchRequest; answers as Apache Kafka 4.3.1 gives them
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Actor, Now } from '../../core/base/actor.ts';
import { later, type MonotonicMs, type Offset, offset, type QuorumEpoch } from '../../core/base/ids.ts';
import type { NodeAddress } from '../../core/ports/network.ts';
import type { Draft, Messages } from '../../core/protocol/codec.ts';
import type { ApiHandler } from '../../network/requests/define-api.ts';
import { CLUSTER_METADATA_TOPIC_ID } from '../metadata/topic-name.ts';
import type { MetadataLog } from './metadata-log.ts';
import type { SnapshotId } from './quorum.ts';
import type { KnownLeader } from './roles.ts';
import type { ReplicaKey } from './voter-set.ts';

/** The state of the quorum that a Fetch needs. */
export interface ServedQuorum {
  readonly log: MetadataLog;
  readonly epoch: QuorumEpoch;
  readonly leader: KnownLeader | undefined;
  /** This node is the leader of the epoch. */
  readonly isLeader: boolean;
  /** `undefined` until this leader has committed something. */
  readonly highWatermark: Offset | undefined;
  readonly latestSnapshot?: SnapshotId | undefined;
  /** The replica has everything below the offset. */
  fetched?(replica: ReplicaKey, endOffset: Offset, now: Now): void;
}

export interface MetadataFetchesOptions {
  readonly voter: ServedQuorum;
  readonly nodeId: number;
  readonly clusterId: string;
  readonly address: NodeAddress;
  /** Called when a broker has applied all committed records below the offset. */
  readonly fetches: (broker: number, offset: number) => void;
}

type Request = Messages['FetchRequest'];
type PartitionRequest = Request['topics'][number]['partitions'][number];
type Answer = Draft<Messages['FetchResponse']>;
type PartitionAnswer = NonNullable<NonNullable<Answer['responses']>[number]['partitions']>[number];

interface Waiting {
  readonly fetchOffset: number;
  readonly epoch: QuorumEpoch;
  readonly knownHighWatermark: number;
  readonly endsAt: MonotonicMs;
  readonly answer: () => void;
}

const MAX_WAIT_MS = 30_000;
const FIRST_WITH_ENDPOINTS = 16;

export class MetadataFetches implements Actor {
  readonly name = 'metadata-fetches';
  readonly #options: MetadataFetchesOptions;
  /** The high watermark that was last sent to each replica. */
  readonly #sentHighWatermarks = new Map<number, number>();
  #waiting: Waiting[] = [];

  constructor(options: MetadataFetchesOptions) {
    this.#options = options;
  }

  /**
   * Handles a Fetch of the metadata log: validates it, records the replica's progress, and responds at once,
   * or lets it wait if there are no records.
   */
  readonly handler: ApiHandler<'Fetch'> = ({ body, apiVersion }, respond, now) => {
    const { voter, clusterId, fetches } = this.#options;
    const partition = partitionOf(body);
    const errorCode = isForOtherCluster(body, clusterId)
      ? errorCodes.INCONSISTENT_CLUSTER_ID
      : errorCodes.NONE; // REG-010
    if (errorCode !== errorCodes.NONE || partition === undefined) {
      respond.answer({ errorCode: errorCode || errorCodes.INVALID_REQUEST });
      return;
    }

    const refusal = this.#refusal(body, partition);
    if (refusal !== undefined) {
      respond.answer(this.#buildResponse(refusal, apiVersion));
      return;
    }

    const { replicaId } = body.replicaState;
    const fetchOffset = Number(partition.fetchOffset);
    if (replicaId >= 0)
      voter.fetched?.({ id: replicaId, directoryId: partition.replicaDirectoryId }, offset(fetchOffset), now);

    const maxBytes = Math.max(0, body.maxBytes);
    const answer = (): void => {
      if (!voter.isLeader)
        respond.answer(this.#buildResponse({ errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER }, apiVersion));
      else {
        const records = voter.log.regionFrom(offset(fetchOffset), maxBytes) ?? new Uint8Array(0);
        respond.answer(this.#buildResponse({ errorCode: errorCodes.NONE, records }, apiVersion));
        this.#sentHighWatermarks.set(replicaId, voter.highWatermark ?? -1);
      }
    };

    const waitMs = Math.min(MAX_WAIT_MS, Math.max(0, body.maxWaitMs));
    const knownHighWatermark = this.#knownTo(replicaId, partition); // QUO-085
    fetches(replicaId, Math.min(fetchOffset, knownHighWatermark));
    const waiting = { fetchOffset, epoch: voter.epoch, knownHighWatermark, answer };
    if (fetchOffset < voter.log.logEndOffset || waitMs === 0) answer();
    else this.#waiting.push({ ...waiting, endsAt: later(now.monotonicMs, waitMs) }); // REG-011
  };

  hasMail(): boolean {
    return this.#waiting.some((one) => this.#hasNews(one));
  }

  nextDeadline(): MonotonicMs | undefined {
    return this.#waiting.reduce<MonotonicMs | undefined>(
      (nearest, { endsAt }) => (nearest === undefined || endsAt < nearest ? endsAt : nearest),
      undefined,
    );
  }

  /** Responds to the waiting requests that have news or have timed out. */
  turn(now: Now): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const one of waiting) {
      if (this.#hasNews(one) || one.endsAt <= now.monotonicMs) one.answer();
      else this.#waiting.push(one);
    }
  }

  /**
   * Whether a waiting request can be answered: there are new records or a higher high watermark, or the
   * leadership has ended.
   */
  #hasNews({ fetchOffset, epoch, knownHighWatermark }: Waiting): boolean {
    const { voter } = this.#options;
    if (!voter.isLeader || voter.epoch !== epoch) return true;
    return fetchOffset < voter.log.logEndOffset || knownHighWatermark < (voter.highWatermark ?? -1);
  }

  /**
   * The high watermark that the replica knows: from the request since version 18, otherwise the one that was
   * last sent.
   */
  #knownTo(replicaId: number, { highWatermark }: PartitionRequest): number {
    return typeof highWatermark === 'number'
      ? highWatermark
      : (this.#sentHighWatermarks.get(replicaId) ?? -1);
  }

  /**
   * Returns the response for a request that gets no records: an error, the id of a snapshot, or a diverging
   * epoch. Returns `undefined` if the log can be read.
   */
  #refusal(body: Request, partition: PartitionRequest): PartitionAnswer | undefined {
    const { voter } = this.#options;
    const errorCode = checkFetch(body.maxWaitMs, partition, voter.epoch);
    if (errorCode !== errorCodes.NONE) return { errorCode };
    if (!voter.isLeader) return { errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER }; // QUO-058

    const fetchOffset = Number(partition.fetchOffset);
    const { latestSnapshot, log } = voter;
    const isBehind = fetchOffset === 0 || log.needsSnapshot(partition.lastFetchedEpoch, fetchOffset);
    if (latestSnapshot !== undefined && isBehind) return { errorCode, snapshotId: latestSnapshot }; // QUO-060
    const divergingEpoch = log.divergence(partition.lastFetchedEpoch, fetchOffset); // QUO-057
    return divergingEpoch === undefined ? undefined : { errorCode, divergingEpoch };
  }

  /**
   * Builds the whole response around the result for the partition, with the log's offsets and the current
   * leader.
   */
  #buildResponse(partition: PartitionAnswer, apiVersion: number): Answer {
    const { voter, nodeId, address } = this.#options;
    const { leader } = voter;
    const isRead = partition.errorCode === errorCodes.NONE;
    const full = {
      partitionIndex: 0,
      highWatermark: isRead ? (voter.highWatermark ?? -1) : -1,
      logStartOffset: isRead ? voter.log.logStartOffset : -1,
      abortedTransactions: [],
      preferredReadReplica: -1,
      currentLeader: { leaderId: leader?.id ?? -1, leaderEpoch: voter.epoch },
      ...partition,
    };

    const leaderAddress = leader?.id === nodeId ? address : leader?.address;
    const namesLeader =
      leader !== undefined && leaderAddress !== undefined && apiVersion >= FIRST_WITH_ENDPOINTS;
    return {
      errorCode: errorCodes.NONE,
      responses: [{ topicId: CLUSTER_METADATA_TOPIC_ID, partitions: [full] }],
      nodeEndpoints: namesLeader
        ? [{ nodeId: leader.id, host: leaderAddress.host, port: leaderAddress.port, rack: null }]
        : [],
    };
  }
}

const isForOtherCluster = ({ clusterId }: Request, own: string): boolean =>
  clusterId !== null && clusterId !== own;

/** The one partition of the metadata log; `undefined` if the request is about anything else. */
function partitionOf({ topics }: Request): PartitionRequest | undefined {
  const [topic] = topics;
  const isLog = topics.length === 1 && topic?.topicId === CLUSTER_METADATA_TOPIC_ID;
  if (!isLog || topic.partitions.length !== 1) return undefined;
  return topic.partitions.find(({ partition }) => partition === 0);
}

/** The error code for a Fetch with invalid numbers or another epoch than the quorum's, or NONE. */
function checkFetch(maxWaitMs: number, partition: PartitionRequest, epoch: number): number {
  const { currentLeaderEpoch, lastFetchedEpoch, fetchOffset } = partition;
  const isSound =
    maxWaitMs >= 0 && fetchOffset >= 0 && lastFetchedEpoch >= 0 && lastFetchedEpoch <= currentLeaderEpoch;
  if (!isSound) return errorCodes.INVALID_REQUEST; // QUO-076
  if (currentLeaderEpoch === epoch) return errorCodes.NONE;
  // REG-010
  return currentLeaderEpoch < epoch ? errorCodes.FENCED_LEADER_EPOCH : errorCodes.UNKNOWN_LEADER_EPOCH;
}
