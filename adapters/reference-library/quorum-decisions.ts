/**
 * Offers the decisions of a voter and of the leader of the reference's metadata quorum as operations of
 * `builtin:library`.
 */
import type { LibraryArgs } from '../../conformance/driver/library/operations.ts';
import type { LibraryFunctions } from '../../conformance/driver/subject/plug-in.ts';
import { CLUSTER_METADATA_TOPIC } from '../../reference/cluster/metadata/topic-name.ts';
import { Election } from '../../reference/cluster/quorum/election.ts';
import { voteHandler } from '../../reference/cluster/quorum/election-requests.ts';
import { LeaderState } from '../../reference/cluster/quorum/leader-state.ts';
import { MetadataLog } from '../../reference/cluster/quorum/metadata-log.ts';
import type { ElectionState, RoleName } from '../../reference/cluster/quorum/roles.ts';
import { type ReplicaKey, VoterSet } from '../../reference/cluster/quorum/voter-set.ts';
import { offset, quorumEpoch, ZERO_UUID } from '../../reference/core/base/ids.ts';
import { at, compression, digest, newDisk, startLog } from '../../reference/testing/disk-log.ts';
import { handle } from './handle.ts';

type Stored = LibraryArgs<'quorum.vote'>['state'];

const address = { host: '127.0.0.1', port: 1 };
const timeouts = { electionMs: 1000, fetchMs: 2000, backoffMs: 1000, requestMs: 2000, retryMs: 20 };
const keyOf = (id: number): ReplicaKey => ({ id, directoryId: ZERO_UUID });
const votersOf = (ids: readonly number[]): VoterSet =>
  new VoterSet(ids.map((id) => ({ ...keyOf(id), endpoints: [] })));

function roleOf({ leaderId, votedId }: Stored, nodeId: number): RoleName {
  if (leaderId >= 0) return leaderId === nodeId ? 'Leader' : 'Follower';
  return votedId === nodeId ? 'Candidate' : 'Unattached';
}

const electionStateOf = ({ epoch, leaderId, votedId }: Stored): ElectionState => ({
  epoch: quorumEpoch(epoch),
  leader: leaderId < 0 ? undefined : { id: leaderId, address },
  voted: votedId < 0 ? undefined : keyOf(votedId),
});

function electionOf({ config, state }: LibraryArgs<'quorum.vote'>, store: (state: Stored) => void): Election {
  const election = new Election(
    {
      self: keyOf(config.nodeId),
      voters: () => votersOf(config.voters),
      timeouts,
      preVotes: true,
      draw: () => 0,
      persistState: ({ epoch, leader, voted }) =>
        store({ epoch, leaderId: leader?.id ?? -1, votedId: voted?.id ?? -1 }),
      logEnd: () => ({ epoch: config.lastEpoch, endOffset: Number(config.logEndOffset) }),
      entered: () => undefined,
    },
    { name: roleOf(state, config.nodeId), electionState: electionStateOf(state) },
  );
  election.begin(at());
  if (election.role.name === 'Follower') election.onFetchResponse(at());
  return election;
}

export const quorumDecisions: LibraryFunctions = {
  'quorum.vote': (args) => {
    const { config, input } = args;
    let { state } = args;
    const election = electionOf(args, (stored) => {
      state = stored;
    });
    const parts = {
      self: keyOf(config.nodeId),
      clusterId: config.clusterId,
      election,
      ownAddress: address,
      addressOf: () => address,
    };
    const ballot = {
      partitionIndex: 0,
      replicaId: input.candidateId,
      replicaEpoch: input.candidateEpoch,
      lastOffsetEpoch: input.lastEpoch,
      lastOffset: Number(input.logEndOffset),
      preVote: input.preVote,
    };
    const topics = [{ topicName: CLUSTER_METADATA_TOPIC, partitions: [ballot] }];
    const answer = handle(
      voteHandler(parts),
      ['Vote', 2],
      { clusterId: input.clusterId, voterId: input.voterId, topics },
      at(),
    );
    const refusal = { errorCode: answer.errorCode, voteGranted: false, leaderId: -1, leaderEpoch: -1 };
    const { errorCode, voteGranted, leaderId, leaderEpoch } = answer.topics[0]?.partitions[0] ?? refusal;
    return { state, response: { errorCode, voteGranted, leaderId, leaderEpoch } };
  },
  'quorum.needsSnapshot': ({ config, state, input }) => {
    const ports = { disk: newDisk(), compression, digest };
    const log = new MetadataLog(startLog(ports.disk).log, ports);
    log.restartAfter({ endOffset: offset(Number(state.logStartOffset)), epoch: config.snapshotEpoch }, at());
    const needsSnapshot = log.needsSnapshot(input.lastFetchedEpoch, Number(input.fetchOffset));
    return { state: { logStartOffset: String(log.logStartOffset) }, response: { needsSnapshot } };
  },
  'quorum.commit': ({ config, state, input }) => {
    const voters = votersOf(config.voters);
    const end = offset(Number(config.logEndOffset));
    const epochStartOffset = offset(Number(config.epochStartOffset));
    const leader = new LeaderState(
      { self: keyOf(config.nodeId), voters: () => voters, epochStartOffset, checkQuorumMs: 3000 },
      at(),
    );
    leader.flushed(end);
    for (const { id, logEndOffset } of state.followers)
      leader.fetched(keyOf(id), offset(Number(logEndOffset)), end, at());
    leader.fetched(keyOf(input.replicaId), offset(Number(input.fetchOffset)), end, at());
    const followers = leader.replicas.map(({ key, endOffset }) => ({
      id: key.id,
      logEndOffset: String(endOffset),
    }));
    return { state: { followers }, response: { highWatermark: String(leader.highWatermark ?? -1) } };
  },
};
