/**
 * Copies the metadata log from its leader, and finds the leader when it is not known.
 *
 * Shape   one Fetch at a time. The leader delays a Fetch until it has new records; it pushes nothing. While
 *         the leader does not respond, every second Fetch goes to another voter, whose error response names
 *         the leader.
 * Units   offsets count records, ends are exclusive; monotonic milliseconds.
 * Errors  a log that has committed records that differ from the leader's is a `MetadataError`.
 * Source  KIP-595;
 *         kafka@4.3.1:raft/src/main/java/org/apache/kafka/raft/KafkaRaftClient.java#handleFetchResponse,
 *         #pollFollower
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Now } from '../../core/base/actor.ts';
import {
  later,
  type MonotonicMs,
  monotonicMs,
  type Offset,
  offset,
  quorumEpoch,
} from '../../core/base/ids.ts';
import type { NodeAddress } from '../../core/ports/network.ts';
import type { Messages } from '../../core/protocol/codec.ts';
import type { Channel } from '../../network/channels/channel.ts';
import type { Channels } from '../../network/channels/channels.ts';
import { type Disconnected, isDisconnected } from '../../network/channels/disconnected.ts';
import { MetadataError } from '../metadata/record-framing.ts';
import { CLUSTER_METADATA_TOPIC_ID } from '../metadata/topic-name.ts';
import type { Election, QuorumTimeouts } from './election.ts';
import type { MetadataLog } from './metadata-log.ts';
import type { SnapshotId } from './quorum.ts';
import type { Role } from './roles.ts';
import type { ReplicaKey } from './voter-set.ts';

export interface LogFetcherParts {
  readonly self: ReplicaKey;
  readonly clusterId: string;
  readonly log: MetadataLog;
  readonly election: Election;
  readonly channels: Channels;
  readonly timeouts: QuorumTimeouts;
  readonly draw: (bound: number) => number;
  /** Where nodes may be asked for the leader. */
  readonly others: () => readonly NodeAddress[];
  readonly addressOf: (node: number) => NodeAddress | undefined;
  /** The epoch of this broker's registration; −1 for a controller. */
  readonly replicaEpoch: () => number;
  readonly foreignCluster?: (() => void) | undefined;
  readonly highWatermark: () => Offset | undefined;
  /** From 18 on a Fetch names the high watermark that this node knows. */
  readonly fetchVersion: number;
  /** Records were appended from the offset on, or removed from there on. */
  readonly changed: (from: Offset, now: Now) => void;
  /** Called with the leader's high watermark. */
  readonly copied: (highWatermark: Offset, now: Now) => void;
  /** The leader has no records for this log, but a snapshot. Nothing is fetched until `restart`. */
  readonly needsSnapshot: (id: SnapshotId, leader: NodeAddress) => void;
}

type Reply = Messages['FetchResponse'];
type PartitionReply = Reply['responses'][number]['partitions'][number];

const MAX_WAIT_MS = 500;
const MAX_BYTES = 1024 * 1024;
const FETCHING: readonly Role['name'][] = ['Follower', 'Observer', 'Unattached'];

export class LogFetcher {
  readonly #parts: LogFetcherParts;
  readonly #channel: Channel;
  #target: NodeAddress | undefined;
  /** Whether a Fetch is in flight or a snapshot is being loaded. No Fetch is sent meanwhile. */
  #isWaiting = false;
  #askAt = monotonicMs(0);
  /** The leader did not answer last time. */
  #asksOtherVoter = false;

  constructor(parts: LogFetcherParts) {
    this.#parts = parts;
    const { channels, self, timeouts } = parts;
    this.#channel = channels.open({
      clientId: `raft-client-${self.id}-fetch`,
      address: () => this.#target,
      isToController: true,
      requestTimeoutMs: timeouts.requestMs,
      backoffMs: { first: 1, most: 1 }, // The fetcher has its own backoff.
    });
  }

  /**
   * Drops the request in flight, and makes the next Fetch due at once. It is called when the role or the
   * leader changes.
   */
  restart(now: Now): void {
    this.#channel.close();
    this.#isWaiting = false;
    this.#askAt = now.monotonicMs;
    this.#asksOtherVoter = false;
  }

  nextDeadline(): MonotonicMs | undefined {
    return this.#isWaiting || !this.#isFetchingRole() ? undefined : this.#askAt;
  }

  /** Sends the next Fetch if this role fetches, none is in flight, and the backoff is over. */
  turn(now: Now): void {
    if (this.#isWaiting || !this.#isFetchingRole() || now.monotonicMs < this.#askAt) return;
    const target = this.#nextTarget();
    if (target === undefined) {
      this.#backOff(now);
      return;
    }
    if (!isSameAddress(target, this.#target)) this.#channel.close();
    this.#target = target;
    this.#sendFetch();
  }

  #isFetchingRole(): boolean {
    return FETCHING.includes(this.#parts.election.role.name);
  }

  /**
   * The address for the next Fetch: the leader's, or that of a random other node if the leader is unknown or
   * has just failed.
   */
  #nextTarget(): NodeAddress | undefined {
    const { election, others, draw } = this.#parts;
    const leader = election.leader?.address;
    if (leader !== undefined && !this.#asksOtherVoter) return leader; // QUO-086
    const known = others();
    return known[draw(Math.max(1, known.length))] ?? leader;
  }

  /** Sends a Fetch from the log end offset to the current target. */
  #sendFetch(): void {
    const { self, clusterId, log, election, replicaEpoch, highWatermark, fetchVersion } = this.#parts;
    this.#isWaiting = true;

    const { role } = election;
    const partition = {
      partition: 0,
      currentLeaderEpoch: election.epoch,
      fetchOffset: log.logEndOffset,
      lastFetchedEpoch: log.lastEpoch,
      logStartOffset: -1,
      partitionMaxBytes: 0,
      replicaDirectoryId: self.directoryId,
      highWatermark: highWatermark() ?? -1,
    };
    const body = {
      clusterId,
      replicaState: { replicaId: self.id, replicaEpoch: replicaEpoch() },
      maxWaitMs: MAX_WAIT_MS,
      minBytes: 0,
      maxBytes: MAX_BYTES,
      sessionEpoch: -1,
      topics: [{ topicId: CLUSTER_METADATA_TOPIC_ID, partitions: [partition] }],
    };

    this.#channel.send('Fetch', fetchVersion, body, (reply, now) => this.#handleReply(reply, role, now));
  }

  /**
   * Handles the outcome of a Fetch: learns the leader that it names, applies a successful response of that
   * leader, and backs off after a failure. It also reports a response from another cluster, and a leader that
   * has refused or closed the connection.
   */
  #handleReply(reply: Reply | Disconnected, role: Role, now: Now): void {
    this.#isWaiting = false;
    if (!isDisconnected(reply) && reply.errorCode === errorCodes.INCONSISTENT_CLUSTER_ID)
      this.#parts.foreignCluster?.();

    const partition = isDisconnected(reply) ? undefined : reply.responses[0]?.partitions[0];
    if (isDisconnected(reply) || partition === undefined) {
      const isGone = isDisconnected(reply) && (reply.reason === 'refused' || reply.reason === 'closed');
      if (isGone && isSameAddress(this.#target, this.#parts.election.leader?.address))
        this.#parts.election.leaderIsGone(now);
      this.#backOff(now);
      return;
    }

    const { election, addressOf } = this.#parts;
    const { leaderId, leaderEpoch } = partition.currentLeader;
    const named = reply.nodeEndpoints.find(({ nodeId }) => nodeId === leaderId);
    const leader = leaderId < 0 ? undefined : { id: leaderId, address: named ?? addressOf(leaderId) };
    if (leaderEpoch >= 0) election.learn(quorumEpoch(leaderEpoch), leader, now);
    if (election.role !== role) return; // `restart` was called.

    const isFromLeader = leaderId === election.leader?.id && leaderEpoch === election.epoch;
    if (partition.errorCode !== errorCodes.NONE || !isFromLeader) this.#backOff(now);
    else this.#applyResponse(partition, now);
  }

  /** Delays the next Fetch after a failure, and alternates its target between the leader and another node. */
  #backOff(now: Now): void {
    this.#asksOtherVoter = !this.#asksOtherVoter;
    this.#askAt = later(now.monotonicMs, Math.max(1, this.#parts.timeouts.retryMs));
  }

  /**
   * Applies a successful response of the leader: truncates a diverging log, starts to load a snapshot, or
   * appends the records and reports the high watermark. Each response restarts the fetch timeout.
   */
  #applyResponse(partition: PartitionReply, now: Now): void {
    const { election, log, changed, copied, needsSnapshot } = this.#parts;
    const { divergingEpoch, snapshotId, records } = partition;
    election.onFetchResponse(now);
    this.#asksOtherVoter = false;
    this.#askAt = now.monotonicMs;

    if (divergingEpoch.endOffset >= 0) this.#truncate(divergingEpoch, now);
    else if (snapshotId.endOffset >= 0) {
      const id = { endOffset: offset(Number(snapshotId.endOffset)), epoch: snapshotId.epoch };
      this.#isWaiting = true;
      needsSnapshot(id, this.#target!);
    } else {
      const from = log.logEndOffset;
      const isSound = log.appendFetched(records ?? new Uint8Array(0), now);
      if (log.logEndOffset > from) changed(from, now);
      if (!isSound) this.#backOff(now);
      const highWatermark = Number(partition.highWatermark);
      if (highWatermark >= 0) copied(offset(highWatermark), now); // QUO-087
    }
  }

  /**
   * Truncates the log where it diverges from the leader's. Throws a `MetadataError` if that would remove
   * committed records.
   */
  #truncate(diverging: PartitionReply['divergingEpoch'], now: Now): void {
    const { log, highWatermark, changed } = this.#parts;
    const end = { epoch: diverging.epoch, endOffset: Number(diverging.endOffset) };
    const committed = highWatermark() ?? 0;
    if (log.truncationOffset(end) < committed) {
      const where = `the leader's log diverges from it at ${end.endOffset}, and this node has seen ${committed} committed`;
      throw new MetadataError(
        `the metadata log is not a prefix of the leader's: ${where}. Records that a majority had are lost: a voter has lost its disk`,
      ); // QUO-006
    }

    log.truncate(end, now);
    changed(log.logEndOffset, now);
  }
}

const isSameAddress = (one: NodeAddress | undefined, other: NodeAddress | undefined): boolean =>
  one?.host === other?.host && one?.port === other?.port;
