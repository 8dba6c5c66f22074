/**
 * AddRaftVoter, RemoveRaftVoter and UpdateRaftVoter: the leader changes the set of voters, one voter at a
 * time (KIP-853).
 *
 * Shape   one handler for each request. A set is in force when it is appended; the response follows when its
 *         own majority has committed it.
 * Units   milliseconds.
 * Errors  REQUEST_TIMED_OUT while another change or the first record of the epoch is not committed,
 *         UNSUPPORTED_VERSION for static voters, INVALID_REQUEST, INCONSISTENT_CLUSTER_ID, DUPLICATE_VOTER
 *         and VOTER_NOT_FOUND.
 * Source  KIP-853; kafka@4.3.1:raft/src/main/java/org/apache/kafka/raft/internals/AddVoterHandler.java,
 *         RemoveVoterHandler.java, UpdateVoterHandler.java
 */

import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Now } from '../../core/base/actor.ts';
import { ZERO_UUID } from '../../core/base/ids.ts';
import type { NodeAddress } from '../../core/ports/network.ts';
import type { Messages } from '../../core/protocol/codec.ts';
import type { Channels } from '../../network/channels/channels.ts';
import { type Disconnected, isDisconnected } from '../../network/channels/disconnected.ts';
import type { ApiHandler } from '../../network/requests/define-api.ts';
import type { CommitOutcome } from './commit-waits.ts';
import type { RaftNode } from './raft-node.ts';
import type { Voter, VoterSet } from './voter-set.ts';

export interface VoterChangeParts {
  readonly node: RaftNode;
  readonly clusterId: string;
  readonly channels: Channels;
  readonly ownAddress: NodeAddress;
}

interface Refused {
  readonly errorCode: number;
  readonly errorMessage: string;
}

/** Earlier versions do not show features that begin with level 0. */
const API_VERSIONS = 4;
const done = { errorCode: errorCodes.NONE, errorMessage: null };
const lost: Refused = {
  errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER,
  errorMessage: 'The leader resigned before the change was committed',
};

const refusal = (errorCode: number, errorMessage: string): Refused => ({ errorCode, errorMessage });

const answers: Readonly<Record<CommitOutcome, Refused | typeof done>> = {
  committed: done,
  resigned: lost,
  'timed out': refusal(errorCodes.REQUEST_TIMED_OUT, 'The change of the voters is not committed yet'),
};

/** Why the leader cannot change its voters now. */
function refusalOf({ node, clusterId }: VoterChangeParts, asked: string | null): Refused | undefined {
  if (asked !== null && asked !== clusterId)
    return refusal(errorCodes.INCONSISTENT_CLUSTER_ID, 'The request is for another cluster');
  if (!node.isLeader)
    return refusal(errorCodes.NOT_LEADER_OR_FOLLOWER, 'This node does not lead the metadata quorum');
  if (node.leaderState?.highWatermark === undefined)
    return refusal(errorCodes.REQUEST_TIMED_OUT, 'The leader has not committed a record of its epoch yet');
  if (node.kraftVersion === 0)
    return refusal(errorCodes.UNSUPPORTED_VERSION, 'The voters are static: kraft.version is 0'); // QUO-013
  if (node.votersOffset >= node.leaderState.highWatermark)
    // QUO-010
    return refusal(errorCodes.REQUEST_TIMED_OUT, 'The last change of the voters is not committed yet');
  if (node.leaderState.isAddingVoter)
    return refusal(errorCodes.REQUEST_TIMED_OUT, 'Another voter is being added'); // QUO-010
  return undefined;
}

/** Appends the set of voters, and answers when it is committed, the leader resigns, or the wait times out. */
function change(
  node: RaftNode,
  voters: VoterSet,
  answer: (outcome: Refused | typeof done) => void,
  now: Now,
): void {
  node.changeVoters(voters, (outcome) => answer(answers[outcome]), now);
}

/**
 * Creates the handler of AddRaftVoter, which asks the new node for its versions, and adds it to the voters if
 * it is compatible and caught up.
 */
export const addVoterHandler =
  (parts: VoterChangeParts): ApiHandler<'AddRaftVoter'> =>
  ({ body }, respond) => {
    const { node, channels } = parts;
    const { voterId, voterDirectoryId, listeners, clusterId, ackWhenCommitted } = body;
    const [address] = listeners;
    const refused =
      voterDirectoryId === ZERO_UUID || address === undefined
        ? refusal(errorCodes.INVALID_REQUEST, 'A voter must have a directory id and a listener')
        : (refusalOf(parts, clusterId) ?? checkDuplicateVoter(node, voterId));
    if (refused !== undefined || address === undefined) {
      respond.answer(refused ?? done);
      return;
    }

    const voter = { id: voterId, directoryId: voterDirectoryId, endpoints: listeners };
    const channel = channels.open({
      clientId: 'raft-client-new-voter',
      address: () => address,
      isToController: true,
      requestTimeoutMs: node.requestTimeoutMs,
      backoffMs: { first: 1, most: 1 },
    });

    const { epoch } = node;
    const leaderState = node.leaderState!;
    leaderState.isAddingVoter = true;
    const client = { clientSoftwareName: 'kafka-tck', clientSoftwareVersion: '1' };
    channel.send('ApiVersions', API_VERSIONS, client, (reply, then) => {
      channels.close(channel);
      leaderState.isAddingVoter = false;

      const late = node.epoch === epoch ? refusalOf(parts, null) : lost;
      const unfit = late ?? checkDuplicateVoter(node, voterId) ?? checkNewVoter(node, voter, reply);
      if (unfit !== undefined) respond.answer(unfit);
      else if (ackWhenCommitted)
        change(node, node.voters.with(voter), (outcome) => respond.answer(outcome), then);
      else {
        respond.answer(done);
        change(node, node.voters.with(voter), () => {}, then);
      }
    });
  };

/** Returns DUPLICATE_VOTER if the node is a voter already. */
const checkDuplicateVoter = (node: RaftNode, voterId: number): Refused | undefined =>
  node.voters.ids.includes(voterId)
    ? refusal(errorCodes.DUPLICATE_VOTER, `Node ${voterId} is already a voter`)
    : undefined;

/** Why a new voter cannot be added. It must respond, support the quorum's kraft.version, and be caught up. */
function checkNewVoter(
  node: RaftNode,
  voter: Voter,
  reply: Messages['ApiVersionsResponse'] | Disconnected,
): Refused | undefined {
  if (isDisconnected(reply))
    return refusal(errorCodes.REQUEST_TIMED_OUT, `Node ${voter.id} does not respond on its listener`);

  const range = reply.supportedFeatures.find(({ name }) => name === 'kraft.version');
  if (range === undefined || range.minVersion > node.kraftVersion || range.maxVersion < node.kraftVersion)
    return refusal(
      errorCodes.INVALID_REQUEST,
      `Node ${voter.id} does not support kraft.version ${node.kraftVersion}`,
    );

  const progress = node.leaderState?.progressOf(voter); // QUO-080
  return progress === undefined || progress.lastCaughtUpMs < 0
    ? refusal(errorCodes.REQUEST_TIMED_OUT, `Node ${voter.id} has not copied the metadata log yet`)
    : undefined;
}

/**
 * Creates the handler of RemoveRaftVoter, which removes any voter but the last, and responds when that is
 * committed.
 */
export const removeVoterHandler =
  (parts: VoterChangeParts): ApiHandler<'RemoveRaftVoter'> =>
  ({ body }, respond, now) => {
    const { node } = parts;
    const { voterId, voterDirectoryId, clusterId } = body;
    const key = { id: voterId, directoryId: voterDirectoryId };
    const isRemovable = node.voters.has(key) && node.voters.ids.length > 1;
    const refused =
      refusalOf(parts, clusterId) ??
      (isRemovable
        ? undefined
        : refusal(errorCodes.VOTER_NOT_FOUND, `Node ${voterId} is not a voter that can be removed`));
    if (refused !== undefined) respond.answer(refused);
    else change(node, node.voters.without(key), (outcome) => respond.answer(outcome), now);
  };

/**
 * Creates the handler of UpdateRaftVoter, which writes a voter's new address to the log. With static voters
 * the leader only remembers it. The response does not wait for the commit.
 */
export const updateVoterHandler =
  (parts: VoterChangeParts): ApiHandler<'UpdateRaftVoter'> =>
  ({ body }, respond, now) => {
    const { node, ownAddress } = parts;
    const { leader, epoch } = node;
    const address = node.isLeader ? ownAddress : leader?.address;
    const currentLeader = { leaderId: leader?.id ?? -1, leaderEpoch: epoch, host: '', port: -1, ...address };

    const errorCode = checkUpdate(parts, body);
    const { voterId: id, voterDirectoryId: directoryId, listeners: endpoints } = body;
    const isNew = !isSameAddress(node.voters.address(id), endpoints[0]);
    const voter = { id, directoryId, endpoints };
    const isSupported = body.kRaftVersionFeature.maxSupportedVersion > 0;
    if (errorCode === errorCodes.NONE && node.kraftVersion > 0 && isNew)
      node.changeVoters(node.voters.with(voter), () => {}, now);
    else if (errorCode === errorCodes.NONE && isSupported) node.leaderState?.introduced.set(id, voter);
    respond.answer({ errorCode, currentLeader });
  };

const isSameAddress = (one: NodeAddress | undefined, other: NodeAddress | undefined): boolean =>
  one?.host === other?.host && one?.port === other?.port;

/**
 * Checks epoch, leadership, listeners and sender of an UpdateRaftVoter request, and returns an error code or
 * NONE.
 */
function checkUpdate(parts: VoterChangeParts, body: Messages['UpdateRaftVoterRequest']): number {
  const { node } = parts;
  const { clusterId, currentLeaderEpoch, voterId, voterDirectoryId, listeners } = body;
  if (currentLeaderEpoch < node.epoch) return errorCodes.FENCED_LEADER_EPOCH;
  if (currentLeaderEpoch > node.epoch) return errorCodes.UNKNOWN_LEADER_EPOCH;
  const refused = refusalOf(parts, clusterId);
  if (refused !== undefined && refused.errorCode !== errorCodes.UNSUPPORTED_VERSION) return refused.errorCode;
  if (listeners.length === 0) return errorCodes.INVALID_REQUEST;
  const isVoter = node.voters.has({ id: voterId, directoryId: voterDirectoryId });
  return isVoter ? errorCodes.NONE : errorCodes.VOTER_NOT_FOUND; // QUO-078
}
