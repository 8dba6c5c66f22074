/**
 * Vote, BeginQuorumEpoch and EndQuorumEpoch: the requests with which the voters of the metadata quorum elect
 * a leader.
 *
 * Shape   one handler for each request, over the `Election` of the node.
 * Units   epochs; offsets count records.
 * Errors  INCONSISTENT_CLUSTER_ID for another cluster and INVALID_REQUEST for another topic, both for the
 *         whole response; INVALID_REQUEST, FENCED_LEADER_EPOCH and INVALID_VOTER_KEY for the partition. Every
 *         answer names the leader that this node knows, and its epoch.
 * Source  KIP-595, KIP-853, KIP-996;
 *         kafka@4.3.1:raft/src/main/java/org/apache/kafka/raft/KafkaRaftClient.java#handleVoteRequest,
 *         #handleBeginQuorumEpochRequest, #handleEndQuorumEpochRequest
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { type QuorumEpoch, quorumEpoch, ZERO_UUID } from '../../core/base/ids.ts';
import type { NodeAddress } from '../../core/ports/network.ts';
import type { ApiHandler } from '../../network/requests/define-api.ts';
import { CLUSTER_METADATA_TOPIC } from '../metadata/topic-name.ts';
import type { Election } from './election.ts';
import type { KnownLeader } from './roles.ts';
import type { ReplicaKey } from './voter-set.ts';

export interface ElectionRequestParts {
  readonly self: ReplicaKey;
  readonly clusterId: string;
  readonly election: Election;
  readonly ownAddress: NodeAddress;
  readonly addressOf: (node: number) => NodeAddress | undefined;
}

interface PartitionOf {
  readonly partitionIndex: number;
}
interface RequestBody<Partition extends PartitionOf> {
  readonly clusterId: string | null;
  readonly topics: readonly { readonly topicName: string; readonly partitions: readonly Partition[] }[];
}

/**
 * Returns the request's entry for the metadata log, or the error of the whole response if the request is for
 * another cluster or partition.
 * @requirement QUO-050
 */
function partitionOf<Partition extends PartitionOf>(
  { clusterId, topics }: RequestBody<Partition>,
  ownClusterId: string,
): Partition | { readonly errorCode: number } {
  if (clusterId !== null && clusterId !== ownClusterId)
    return { errorCode: errorCodes.INCONSISTENT_CLUSTER_ID };
  const [topic] = topics;
  const [partition] = topic?.partitions ?? [];
  const isLog = topics.length === 1 && topic?.topicName === CLUSTER_METADATA_TOPIC;
  if (!isLog || topic.partitions.length !== 1 || partition?.partitionIndex !== 0)
    return { errorCode: errorCodes.INVALID_REQUEST };
  return partition;
}

const isRefused = (partition: object): partition is { readonly errorCode: number } =>
  'errorCode' in partition;

/** Builds a response whose partition has the fields of `more`, and the current leader and epoch. */
function responseWithLeader<More extends object>(
  parts: ElectionRequestParts,
  apiVersion: number,
  more: More,
) {
  const { election, self, ownAddress } = parts;
  const { leader, epoch } = election;
  const address = leader?.id === self.id ? ownAddress : leader?.address;
  const partition = { partitionIndex: 0, leaderId: leader?.id ?? -1, leaderEpoch: epoch, ...more };
  const isNamed = apiVersion > 0 && leader !== undefined && address !== undefined;
  return {
    errorCode: errorCodes.NONE,
    topics: [{ topicName: CLUSTER_METADATA_TOPIC, partitions: [partition] }], // RSP-010
    nodeEndpoints: isNamed ? [{ nodeId: leader.id, host: address.host, port: address.port }] : [], // RSP-011
  };
}

/**
 * Whether the request is meant for another replica: the disk was replaced, or another node has this port
 * now. @requirement QUO-053
 */
const isForOther = (self: ReplicaKey, voterId: number, directoryId: string): boolean =>
  voterId >= 0 && (voterId !== self.id || (directoryId !== ZERO_UUID && directoryId !== self.directoryId));

/**
 * Creates the handler of Vote, which validates the request and lets the election grant or reject the vote.
 */
export const voteHandler =
  (parts: ElectionRequestParts): ApiHandler<'Vote'> =>
  ({ body, apiVersion }, respond, now) => {
    const { election, self, clusterId } = parts;
    const partition = partitionOf(body, clusterId);
    if (isRefused(partition)) {
      respond.answer({ errorCode: partition.errorCode });
      return;
    }

    const { replicaEpoch, replicaId, lastOffsetEpoch, preVote: isPreVote } = partition;
    const answer = (errorCode: number, voteGranted: boolean): void =>
      respond.answer(responseWithLeader(parts, apiVersion, { errorCode, voteGranted }));

    const lastOffset = Number(partition.lastOffset);
    const newestEpoch = isPreVote ? replicaEpoch : replicaEpoch - 1;
    const isSound = lastOffset >= 0 && lastOffsetEpoch >= 0 && lastOffsetEpoch <= newestEpoch; // QUO-052
    const errorCode = isSound
      ? checkSender(election.epoch, replicaEpoch, replicaId)
      : errorCodes.INVALID_REQUEST;
    if (errorCode !== errorCodes.NONE) {
      answer(errorCode, false);
      return;
    }

    const epoch = quorumEpoch(replicaEpoch);
    if (isForOther(self, body.voterId, partition.voterDirectoryId)) {
      election.learn(epoch, undefined, now);
      answer(errorCodes.INVALID_VOTER_KEY, false);
      return;
    }

    const candidate = { id: replicaId, directoryId: partition.replicaDirectoryId };
    const request = { epoch, candidate, isPreVote, lastEpoch: lastOffsetEpoch, endOffset: lastOffset };
    answer(errorCodes.NONE, election.vote(request, now));
  };

/**
 * Creates the handler of BeginQuorumEpoch, which makes this node follow the announced leader unless its epoch
 * is stale.
 */
export const beginQuorumEpochHandler =
  (parts: ElectionRequestParts): ApiHandler<'BeginQuorumEpoch'> =>
  ({ body, apiVersion }, respond, now) => {
    const { election, self, clusterId } = parts;
    const partition = partitionOf(body, clusterId);
    if (isRefused(partition)) {
      respond.answer({ errorCode: partition.errorCode });
      return;
    }

    const { leaderId, leaderEpoch } = partition;
    let errorCode = checkSender(election.epoch, leaderEpoch, leaderId);
    if (errorCode === errorCodes.NONE) {
      election.learn(quorumEpoch(leaderEpoch), leaderIn(parts, leaderId, body.leaderEndpoints), now);
      if (isForOther(self, body.voterId, partition.voterDirectoryId))
        errorCode = errorCodes.INVALID_VOTER_KEY;
    }
    respond.answer(responseWithLeader(parts, apiVersion, { errorCode }));
  };

/**
 * Creates the handler of EndQuorumEpoch, which shortens a follower's timeout by its place among the
 * successors of the resigning leader.
 */
export const endQuorumEpochHandler =
  (parts: ElectionRequestParts): ApiHandler<'EndQuorumEpoch'> =>
  ({ body, apiVersion }, respond, now) => {
    const { election, self, clusterId } = parts;
    const partition = partitionOf(body, clusterId);
    if (isRefused(partition)) {
      respond.answer({ errorCode: partition.errorCode });
      return;
    }

    const { leaderId, leaderEpoch, preferredSuccessors, preferredCandidates } = partition;
    const errorCode = checkSender(election.epoch, leaderEpoch, leaderId);
    if (errorCode === errorCodes.NONE) {
      election.learn(quorumEpoch(leaderEpoch), leaderIn(parts, leaderId, body.leaderEndpoints), now);
      const successors =
        apiVersion > 0 ? preferredCandidates.map(({ candidateId }) => candidateId) : preferredSuccessors;
      const position = successors.indexOf(self.id);
      if (election.leader?.id === leaderId)
        election.leaderLeaves(position < 0 ? successors.length : position, successors.length, now);
    }
    respond.answer(responseWithLeader(parts, apiVersion, { errorCode }));
  };

/**
 * Returns FENCED_LEADER_EPOCH for an epoch below the own one, INVALID_REQUEST for a negative node id, and
 * otherwise NONE.
 */
function checkSender(own: QuorumEpoch, epoch: number, nodeId: number): number {
  if (epoch < own) return errorCodes.FENCED_LEADER_EPOCH; // QUO-051
  return nodeId < 0 ? errorCodes.INVALID_REQUEST : errorCodes.NONE;
}

/**
 * The leader with its address, which comes from the request since version 1, and from the set of voters
 * before.
 */
const leaderIn = (
  { addressOf }: ElectionRequestParts,
  id: number,
  endpoints: readonly NodeAddress[],
): KnownLeader => ({ id, address: endpoints[0] ?? addressOf(id) });
