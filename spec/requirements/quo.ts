/**
 * Requirements of the metadata quorum: how controllers elect their leader and copy its log.
 *
 * Shape   spliced by id into `spec/text/34-quorum.md`. Ids from 001 are not visible in responses; ids from
 *         050 are.
 * Units   epochs are whole numbers; offsets count records, ends are exclusive; timeouts are milliseconds.
 */
import { area, must, should } from './define.ts';

const STATE = 'kafka@4.3.1:raft/src/main/java/org/apache/kafka/raft/QuorumState.java';
const LEADER = 'kafka@4.3.1:raft/src/main/java/org/apache/kafka/raft/LeaderState.java';
const RAFT = 'kafka@4.3.1:raft/src/main/java/org/apache/kafka/raft/KafkaRaftClient.java';
const ADD_VOTER = 'kafka@4.3.1:raft/src/main/java/org/apache/kafka/raft/internals/AddVoterHandler.java';
const REMOVE_VOTER = 'kafka@4.3.1:raft/src/main/java/org/apache/kafka/raft/internals/RemoveVoterHandler.java';
const UNATTACHED_STATE = 'kafka@4.3.1:raft/src/main/java/org/apache/kafka/raft/UnattachedState.java';
const QUORUM_CONTROLLER =
  'kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/QuorumController.java';
const kraft = { modes: ['kraft'], since: '3.3' } as const;

/** Append only: a number is never given twice. */
export const quo = area('QUO', {
  'QUO-001': must({
    title: 'Epoch and vote are flushed before they are sent',
    text: `A voter MUST write its epoch, its vote and the leader that it follows to quorum-state, and flush the file, before it
      sends a request or a response that depends on them.`,
    why: 'A voter that forgets its vote after a power failure could vote twice, and an epoch could have two leaders.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['mechanism'],
    source: [`${STATE}#durableTransitionTo`, 'KIP-595'],
    observed: ['4.3.1: two writes for a vote in a new epoch, first the epoch, then the vote'],
  }),
  'QUO-002': must({
    title: 'A node makes only valid role transitions',
    text: 'A node MUST change its role in the quorum only as the table of roles permits.',
    why: 'A leader that became a candidate in its own epoch could be elected in it a second time.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '4.0' },
    seenBy: ['mechanism'],
    source: [STATE, 'KIP-595', 'KIP-996'],
    observed: ['4.3.1: 16 different changes of role were recorded, and all are in the table'],
  }),
  'QUO-003': must({
    title: 'A restarted leader neither leads nor votes in its old epoch',
    text: `A voter that finds itself as the leader in quorum-state when it starts MUST NOT append records or vote in that
      epoch.`,
    why: `It may have lost records that it had not flushed. New ones at the same offsets and in the same epoch could not
      be distinguished from those that others have.`,
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['mechanism'],
    source: [`${STATE}#initialize`, 'KAFKA-10527'],
    observed: ['4.3.1: starts as Resigned and sends EndQuorumEpoch'],
  }),
  'QUO-004': must({
    title: 'Each voter has a unique id',
    text: 'A node MUST NOT start if controller.quorum.voters names an id twice.',
    why: 'Two nodes with one id would count as one vote, or vote twice.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['mechanism'],
    source: ['kafka@4.3.1:raft/src/main/java/org/apache/kafka/raft/QuorumConfig.java#parseVoterConnections'],
  }),
  'QUO-005': must({
    title: 'A leader commits records of earlier epochs only together with a record of its own epoch',
    text: `The leader MUST count a record as committed only if a majority of the voters have it and all records before it, and if
      a record of the epoch of the leader is among those that the majority have.`,
    why: `A record of an older epoch can be on a majority and still be removed by a later leader, unless a newer record follows
      it there.`,
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['mechanism'],
    source: [`${LEADER}#maybeUpdateHighWatermark`, 'KIP-595'],
    observed: ['4.3.1: Fetch responses of a new leader have the high watermark −1 until then'],
  }),
  'QUO-006': must({
    title: 'Committed records are never removed',
    text: `A node MUST NOT remove records that it knows to be committed, whatever the log of the leader says. It MUST stop
      instead.`,
    why: 'The quorum has lost records that controllers and brokers have acted on. Continuing would hide it.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['mechanism'],
    source: [`${RAFT}#handleFetchResponse`, 'KAFKA-12460'],
    observed: ['4.3.1: a broker ends with exit code 1; started again, it removes the records'],
  }),
  'QUO-007': must({
    title: 'A pre-vote does not start a new epoch',
    text: `A node MUST ask for pre-votes in the epoch that it has. A node that gets such a request in its own epoch MUST NOT change
      its epoch or its vote.`,
    why: 'A voter that was cut off returns without ending the epoch of a leader that the others follow.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '4.0' },
    seenBy: ['mechanism'],
    source: ['KIP-996'],
    observed: ['4.3.1: quorum-state is not written before the pre-votes are won'],
  }),
  'QUO-050': must({
    title: 'A request of another quorum is refused',
    text: `A controller MUST answer Vote, BeginQuorumEpoch and EndQuorumEpoch with INCONSISTENT_CLUSTER_ID (104) for
      another cluster id and with INVALID_REQUEST (42) for any partition but that of the metadata log, even in addition
      to it, and MUST keep its epoch and leader.`,
    why: 'A node with the address of a former cluster must not disturb the new one.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${RAFT}#handleVoteRequest`, 'KIP-595'],
  }),
  'QUO-051': must({
    title: 'A request of an earlier epoch is refused',
    text: `If Vote, BeginQuorumEpoch or EndQuorumEpoch has an epoch below its own, a controller MUST return
      FENCED_LEADER_EPOCH (74), with its own epoch and the leader that it knows.`,
    why: 'The sender was disconnected or paused, and learns the current leader from the response.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${RAFT}#validateVoterOnlyRequest`, 'KIP-595'],
  }),
  'QUO-052': must({
    title: 'A malformed Vote changes nothing',
    text: `If a Vote has a negative candidate id, a negative log end offset, or a last epoch that is not below that of
      the vote, a controller MUST return INVALID_REQUEST (42), and MUST keep its epoch and leader, whatever the epoch of
      the vote is.`,
    why: 'A vote of a later epoch makes the leader step down. No such candidate exists.',
    profile: 'internal',
    harm: 'crash',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${RAFT}#handleVoteRequest`, 'KIP-595'],
  }),
  'QUO-053': must({
    title: 'A voter rejects requests that are addressed to another voter',
    text: `If Vote or BeginQuorumEpoch has the voter id or the directory id of another node, a controller MUST return
      INVALID_VOTER_KEY (125).`,
    why: 'Another node had this address before. Its vote must not be counted twice.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.9' },
    seenBy: ['wire'],
    source: [`${RAFT}#isValidVoterKey`, 'KIP-853'],
  }),
  'QUO-054': must({
    title: 'While its leader is alive a voter supports no candidate',
    text: `A leader, and a voter that has fetched from the leader of its epoch, MUST NOT grant a Vote of the same epoch, and MUST
      NOT grant a pre-vote.`,
    why: 'A node that was cut off alone returns with an intact log, and would replace a leader that all others follow.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${RAFT}#handleVoteRequest`, 'KIP-595', 'KIP-996'],
  }),
  'QUO-055': must({
    title: 'A voter grants one vote in each epoch, even after a crash',
    text: `A voter that has granted its vote MUST NOT grant a Vote of the same epoch to another candidate, even after it
      was killed and started again. It MUST grant it again to the same candidate. The same id with another directory is
      another candidate.`,
    why: 'With two leaders in one epoch, the quorum would have two logs.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire', 'lifecycle'],
    source: [`${UNATTACHED_STATE}#canGrantVote`, 'KIP-595'],
  }),
  'QUO-056': must({
    title: 'A candidate with a shorter log gets no vote',
    text: `A voter MUST NOT grant its vote or pre-vote if the log of the candidate ends in an earlier epoch than its own, or in
      the same epoch at a smaller offset.`,
    why: 'Every committed record is on a majority, so a candidate that a majority supports has them all.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire', 'lifecycle'],
    source: [`${UNATTACHED_STATE}#canGrantVote`, 'KIP-595'],
  }),
  'QUO-057': must({
    title: "A log that diverges from the leader's is truncated at the point of divergence",
    text: `If the offset or last epoch in a Fetch of the metadata log is not in the log of the leader, the leader MUST
      respond without records and with diverging_epoch: the last epoch in its log that is not above that of the Fetch,
      and its end offset. This does not apply to a Fetch that gets the id of a snapshot (QUO-096).`,
    why: 'The follower has records that were never committed, and has to remove them.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire', 'lifecycle'],
    source: [`${RAFT}#tryCompleteFetchRequest`, 'KIP-595'],
  }),
  'QUO-058': must({
    title: 'Only the leader serves the metadata log, and other controllers redirect to it',
    text: `When a controller that does not lead gets a Fetch of the metadata log with its own epoch, it MUST return
      NOT_LEADER_OR_FOLLOWER (6), with the leader and the epoch that it knows. A Fetch that is waiting at the leader
      when that node becomes a follower MUST get an error, too.`,
    why: 'Brokers and voters ask any controller to find the leader.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${RAFT}#validateLeaderOnlyRequest`, 'KIP-595'],
    observed: ['4.3.1: as stated for Fetch; FetchSnapshot at a follower gets UNKNOWN_SERVER_ERROR (−1)'],
  }),
  'QUO-059': must({
    title: 'A snapshot is fetched in chunks',
    text: `The leader MUST answer FetchSnapshot with at most max_bytes bytes of the snapshot from position on, and its
      whole size. It MUST answer with an error for a snapshot that it does not have, and for a position that is negative
      or not below the size.`,
    ambiguity: 'AMB-QUO-1',
    why: 'A snapshot can be larger than a response may be.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${RAFT}#handleFetchSnapshotRequest`, 'KIP-630'],
  }),
  'QUO-060': must({
    title: 'A node without records begins with the latest snapshot',
    text: `A leader that has written a snapshot MUST answer a Fetch of the metadata log from offset 0 without records
      and with the snapshot_id of its latest snapshot.`,
    why: 'The records before the snapshot are gone or are about to be deleted.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${RAFT}#tryCompleteFetchRequest`, 'KIP-630'],
  }),
  'QUO-061': must({
    title: 'A standby controller refuses to change the cluster',
    text: `A controller that is not active MUST answer NOT_CONTROLLER (41) to administrative requests that change the cluster, and to
      BrokerRegistration and BrokerHeartbeat, and MUST NOT change anything.`,
    why: 'Brokers and tools then look for the active controller.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [QUORUM_CONTROLLER, 'KIP-631'],
  }),
  'QUO-062': must({
    title: 'A new active controller continues with all acknowledged changes',
    text: `When the active controller is lost and a majority of the voters is left, another one MUST become active in a later epoch,
      with all changes that were acknowledged, and MUST serve administrative requests.`,
    why: 'A cluster without a controller cannot replace a lost leader.',
    designRule: 'A new controller has every change of the metadata that an earlier one has acknowledged.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire', 'lifecycle'],
    source: [RAFT, 'KIP-595'],
  }),
  'QUO-063': must({
    title: 'A controller that was replaced during a pause changes nothing',
    text: `A controller that was active, was frozen for so long that another one became active, and resumes, MUST answer
      NOT_CONTROLLER (41) to administrative requests that reached it meanwhile, and MUST NOT carry them out.`,
    why: "Two active controllers would undo each other's decisions.",
    designRule: 'A controller that was replaced changes nothing.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire', 'lifecycle'],
    source: [QUORUM_CONTROLLER, 'KIP-595'],
  }),
  'QUO-064': must({
    title: 'Without a majority nothing is acknowledged',
    text: `A change of the cluster MUST NOT be acknowledged before a majority of the voters has its records. A leader from which no
      majority fetches MUST give up its epoch.`,
    why: 'The other voters may have elected another leader, which does not know the change.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire', 'lifecycle'],
    source: [LEADER, 'KIP-595', 'KAFKA-15489'],
  }),
  'QUO-065': must({
    title: 'The leader of a quorum epoch never changes',
    text: `When BeginQuorumEpoch or EndQuorumEpoch names a leader other than the one of this epoch, a controller MUST keep its
      leader, and MUST NOT exit.`,
    why: "An epoch has one leader. The request needs a voter's access to the controller listener, and must not crash a controller.",
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${RAFT}#maybeTransition`, 'KIP-595'],
    observed: ['4.3.1, 3.9.2: the process ends'],
  }),
  'QUO-066': must({
    title: 'A snapshot is fetched with the epoch of the leader',
    text: `A controller MUST answer FetchSnapshot with an error for another cluster id, for any partition but that of
      the metadata log, and for an epoch that is not its own.`,
    ambiguity: 'AMB-QUO-1',
    why: 'The chunks of a snapshot come from one leader.',
    profile: 'internal',
    harm: 'other',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${RAFT}#handleFetchSnapshotRequest`, 'KIP-630'],
  }),
  'QUO-067': must({
    title: 'A Vote with a later epoch moves the controller to that epoch',
    text: `When a controller gets a well-formed Vote of a later epoch, it MUST move to that epoch without a leader, even if it
      leads or does not grant the vote.`,
    why: 'A majority may have elected another leader already.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${RAFT}#handleVoteRequest`, 'KIP-595'],
  }),
  'QUO-068': must({
    title: 'A controller describes the registered controllers and identifies the active one',
    text: `For DescribeCluster with endpoint_type 2, a controller MUST return the registered controllers and the active
      one. For endpoint_type 1 it MUST return MISMATCHED_ENDPOINT_TYPE (114).`,
    why: 'Tools can reach the quorum without a broker (--bootstrap-controller).',
    profile: 'internal',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.7' },
    seenBy: ['wire'],
    source: [
      'kafka@4.3.1:core/src/main/scala/kafka/server/ControllerApis.scala#handleDescribeCluster',
      'KIP-919',
    ],
  }),
  'QUO-069': must({
    title: 'A static quorum can become dynamic, but not static again',
    text: `When UpdateFeatures raises kraft.version to 1, and all voters support it, the leader MUST accept changes of the voters from then
      on. It MUST answer INVALID_UPDATE_VERSION (95) to a lower level, and MUST list level 1 as finalized in ApiVersions.`,
    why: 'A cluster of an earlier release can replace the disks or addresses of its controllers without downtime.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '4.1' },
    seenBy: ['wire'],
    source: [`${LEADER}#maybeAppendUpgradedKRaftVersion`, 'KIP-853', 'KAFKA-18920'],
  }),
  'QUO-070': must({
    title: 'Brokers describe the metadata quorum',
    text: `A broker MUST answer DescribeQuorum for partition 0 of \`__cluster_metadata\` with the leader, its epoch, the
      high watermark and the voters, of which the leader is one.`,
    why: 'kafka-metadata-quorum asks a broker, even in a cluster with a single combined node.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.3' },
    seenBy: ['wire'],
    source: [`${RAFT}#handleDescribeQuorumRequest`, 'KIP-595', 'KIP-836'],
  }),
  'QUO-010': must({
    title: 'The voters change one at a time',
    text: `While a change of the voters is being prepared or is not committed, or the leader has not committed a record of its
      own epoch, the leader MUST answer AddRaftVoter, RemoveRaftVoter and UpdateRaftVoter with REQUEST_TIMED_OUT (7) and
      leave the voters as they are.`,
    why: 'Two sets that differ by more than one voter could have majorities without a common voter, and elect two leaders.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.9' },
    seenBy: ['wire', 'time'],
    source: [`${ADD_VOTER}#handleAddVoterRequest`, `${REMOVE_VOTER}#handleRemoveVoterRequest`, 'KIP-853'],
  }),
  'QUO-011': must({
    title: 'A voter set takes effect when it is appended',
    text: `A node MUST use the last set of voters in its log, committed or not. When it removes that record, it MUST use the set
      before it again. A leader that loses its epoch before the commit MUST answer the change with an error.`,
    why: 'The new majority commits the change. A node that waited for the commit would count by another majority.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.9' },
    seenBy: ['mechanism'],
    source: [
      'kafka@4.3.1:raft/src/main/java/org/apache/kafka/raft/internals/KRaftControlRecordStateMachine.java',
      'KIP-853',
    ],
    observed: ['4.3.1: every node logs the new set before the high watermark reaches it'],
  }),
  'QUO-012': must({
    title: 'A leader that was removed leads until the change is committed',
    text: `A leader that is removed from the voters MUST lead until the new set is committed, without counting itself in
      majorities, and then resign.`,
    why: 'No other node could commit the change without an election first.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.9' },
    seenBy: ['wire', 'time'],
    source: [`${REMOVE_VOTER}#highWatermarkUpdated`, 'KIP-853'],
    observed: ['4.3.1: resigns 12 ms after the response to RemoveRaftVoter'],
  }),
  'QUO-013': must({
    title: 'Voters that cannot be added or removed are refused',
    text: `The leader MUST answer AddRaftVoter with DUPLICATE_VOTER (126) if the id is that of a voter, and RemoveRaftVoter
      with VOTER_NOT_FOUND (127) if the node and directory are not a voter, or are the only one. With kraft.version 0 both
      MUST get UNSUPPORTED_VERSION (35).`,
    why: 'A replaced disk is another voter: removing by the id alone could remove the new one.',
    profile: 'internal',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.9' },
    seenBy: ['wire'],
    source: [`${ADD_VOTER}#handleAddVoterRequest`, `${REMOVE_VOTER}#handleRemoveVoterRequest`, 'KIP-853'],
    observed: ['4.3.1: as stated'],
  }),
  'QUO-071': must({
    title: 'A slow controller carries out a request once',
    text: `A CreateTopics of a new name MUST NOT get TOPIC_ALREADY_EXISTS (36) because the active controller is stalled for
      less than the time for which the broker waits for its response. In Apache Kafka that is
      controller.socket.timeout.ms, 30 s by default.`,
    why: 'If the broker retried the request, the client would conclude that another client had created the topic.',
    profile: 'apache',
    harm: 'client',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire', 'lifecycle'],
    source: [
      'kafka@4.3.1:server/src/main/java/org/apache/kafka/server/NodeToControllerChannelManagerImpl.java#buildNetworkClient',
      'KIP-590',
    ],
  }),
  'QUO-072': must({
    title: 'A candidate leads only with the votes of a majority',
    text: `A voter MUST NOT lead an epoch unless a majority of the voters, itself included, has granted its Vote. A refusal and a missing
      response MUST NOT count.`,
    why: 'A leader that a majority has refused may be missing committed records, and would remove them from the others.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire', 'lifecycle'],
    source: [`${RAFT}#handleVoteResponse`, 'KIP-595'],
  }),
  'QUO-073': must({
    title: 'A node truncates the records that its leader does not have',
    text: `A node whose log has records that were never committed and that the leader does not have MUST remove them and
      copy the log of the leader. It MUST NOT apply them.`,
    why: 'A former leader would never follow again, or would know a topic that no other node knows.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire', 'lifecycle'],
    source: [`${RAFT}#handleFetchResponse`, 'KIP-595'],
  }),
  'QUO-074': must({
    title: 'A leader that shuts down triggers an immediate election',
    text: `When the leader is stopped cleanly, it MUST send EndQuorumEpoch to the other voters, and these MUST elect
      another leader without waiting for controller.quorum.fetch.timeout.ms. The second of two preferred candidates MUST
      give the first one a head start of half of controller.quorum.election.backoff.max.ms.`,
    why: 'A broker that fails during the election is not replaced until it ends.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire', 'lifecycle'],
    source: [`${RAFT}#handleEndQuorumEpochRequest`, 'KIP-595'],
  }),
  'QUO-075': must({
    title: 'DescribeQuorum shows the progress of each observer',
    text: `DescribeQuorum MUST list each node that fetches and is not a voter as an observer, with the offset and the
      time of its last Fetch. The time at which it was caught up MUST be −1 until it has every record that the leader
      had at this Fetch or at the one before.`,
    why: 'A node is added as a voter when it has caught up.',
    profile: 'internal',
    harm: 'other',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${RAFT}#handleDescribeQuorumRequest`, 'KIP-836'],
  }),
  'QUO-076': must({
    title: 'A malformed Fetch of the metadata log is refused',
    text: `If a Fetch is for any partition but that of the metadata log, or has a negative offset, last epoch or wait,
      or a last epoch above its leader epoch, a controller MUST return INVALID_REQUEST (42), and MUST NOT record its
      offset.`,
    why: 'The offsets of Fetch requests decide what is committed.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${RAFT}#tryCompleteFetchRequest`],
  }),
  'QUO-077': must({
    title: 'An observer that has caught up can become a voter',
    text: `The leader MUST answer AddRaftVoter for an observer that has caught up with error code NONE, and the node MUST
      count for majorities from then on.`,
    why: 'A failed controller is replaced in this way.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.9' },
    seenBy: ['wire', 'lifecycle'],
    source: [`${ADD_VOTER}#handleAddVoterRequest`, 'KIP-853'],
  }),
  'QUO-078': must({
    title: 'A misdirected or incomplete change of the voters changes nothing',
    text: `AddRaftVoter, RemoveRaftVoter and UpdateRaftVoter MUST get INCONSISTENT_CLUSTER_ID (104) for another cluster and
      NOT_LEADER_OR_FOLLOWER (6) from a follower. AddRaftVoter MUST get INVALID_REQUEST (42) without directory id or
      listener, and REQUEST_TIMED_OUT (7) for a node that has never caught up. UpdateRaftVoter MUST get
      FENCED_LEADER_EPOCH (74) or UNKNOWN_LEADER_EPOCH (75) for another epoch, INVALID_REQUEST (42) without listener, and
      VOTER_NOT_FOUND (127) for a node and directory that are not a voter. The voters and their listeners MUST stay as
      they are.`,
    why: 'A voter that cannot follow makes the majority harder to reach.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.9' },
    seenBy: ['wire'],
    source: [`${ADD_VOTER}#handleAddVoterRequest`, 'KIP-853'],
  }),
  'QUO-079': must({
    title: 'A candidate sends the end of its log, and announces its epoch when elected',
    text: `A Vote MUST name the log end offset of the candidate and the epoch of its last record. The elected leader MUST send
      BeginQuorumEpoch for the epoch of this Vote to the other voters, and MUST append a batch of that epoch.`,
    why: 'Voters compare this log with their own, and learn of the leader only from it or from each other.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire', 'lifecycle'],
    source: [`${RAFT}#buildVoteRequest`, 'KIP-595'],
  }),
  'QUO-080': must({
    title: 'A node that is behind or does not support the kraft.version cannot become a voter',
    text: `The leader MUST answer AddRaftVoter with INVALID_REQUEST (42) if the ApiVersions response of the node has no range of
      kraft.version with the level of the quorum, and with REQUEST_TIMED_OUT (7) if the node has fetched and has never caught up.
      The voters MUST stay as they are.`,
    why: 'Such a voter could not help to commit the next record.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.9' },
    seenBy: ['wire'],
    source: [`${ADD_VOTER}#handleApiVersionsResponse`, 'KIP-853'],
  }),
  'QUO-081': must({
    title: 'The high watermark is the largest offset that a majority of the voters has reached',
    text: `The leader MUST raise the high watermark to the largest offset that a majority of the voters has fetched, and
      acknowledge a change once the high watermark is above its records, not before. A node with the id of a voter and
      another directory MUST count as an observer. DescribeQuorum MUST show the directory and the offset of each, −1 as
      offset and times of a voter that has not fetched in the epoch, and the high watermark −1 before the first commit of
      the epoch. The high watermark MUST NOT decrease.`,
    why: 'A voter whose disk was replaced has lost the records that it had confirmed.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.9' },
    seenBy: ['wire'],
    source: [`${LEADER}#maybeUpdateHighWatermark`, 'KIP-595', 'KIP-853'],
  }),
  'QUO-082': must({
    title: 'The latest epoch reaches every voter',
    text: `The leader MUST repeat BeginQuorumEpoch, with its endpoints and the id and directory of the receiver, to a voter
      that does not fetch. A voter MUST move to a later epoch that a response to its Vote names, and follow a leader that
      it names.`,
    why: 'A voter that has missed an election would keep asking for votes that no voter can grant.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.9' },
    seenBy: ['wire'],
    source: [`${RAFT}#maybeSendBeginQuorumEpochRequests`, `${RAFT}#maybeHandleCommonResponse`],
  }),
  'QUO-083': must({
    title: 'A leader resigns when no majority fetches, and notifies the voters',
    text: `A leader MUST NOT resign for missing Fetch requests before a majority of the voters has sent none for
      controller.quorum.fetch.timeout.ms; observers MUST NOT count. When it resigns it MUST send EndQuorumEpoch to the other
      voters, with those that have the longest logs as the first candidates. A leader that starts again MUST send EndQuorumEpoch
      for its old epoch, too.`,
    why: 'The others elect the next leader at once, and the first candidate is one that can win.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.9' },
    seenBy: ['wire', 'lifecycle'],
    source: [`${LEADER}#timeUntilCheckQuorumExpires`, `${RAFT}#pollResigned`, 'KAFKA-15489'],
  }),
  'QUO-084': must({
    title: 'The first record of an epoch lists the voters that elected its leader',
    text: `The first record that a leader appends MUST be a LeaderChange control record with its id, the voters, and the voters that
      have granted their vote.`,
    why: 'It commits the records of earlier epochs, and shows an operator how the leader was elected.',
    profile: 'internal',
    harm: 'other',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${LEADER}#appendStartOfEpochControlRecords`, 'KIP-595'],
  }),
  'QUO-085': must({
    title: 'A Fetch at the end of the metadata log waits unless the high watermark has advanced',
    text: `The leader MUST hold a Fetch at the end of the metadata log for max_wait_ms if nothing is appended and its high_watermark is
      that of the leader. It MUST answer without this wait if the high_watermark is lower.`,
    why: 'Idle nodes must not poll in a busy loop, and a node applies a record only when it knows that it is committed.',
    profile: 'internal',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '4.1' },
    seenBy: ['wire'],
    source: [`${RAFT}#handleFetchRequest`, 'KIP-1166'],
  }),
  'QUO-086': must({
    title: 'A follower fetches from its leader at the end of its log',
    text: `While its leader answers, a follower MUST send Fetch only to that one, with the cluster id, its directory, its
      epoch, the high watermark that it knows, and the end offset and last epoch of its log. It MUST append the whole
      batches of a response without an error, and MUST NOT append a batch that is truncated or has a wrong checksum.`,
    why: 'The leader counts the records below this offset as replicated.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '4.1' },
    seenBy: ['wire'],
    source: [`${RAFT}#buildFetchRequest`, `${RAFT}#handleFetchResponse`, 'KAFKA-18723'],
  }),
  'QUO-087': must({
    title: 'A node applies a metadata record when it is committed',
    text: `A broker or a standby controller MUST apply the records below the high watermark that its leader names, and MUST NOT apply
      others.`,
    why: 'The next leader may remove the others.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${RAFT}#updateFollowerHighWatermark`, 'KIP-595'],
  }),
  'QUO-088': must({
    title: 'A follower asks for pre-votes when its leader is silent',
    text: `A follower whose leader answers no Fetch for controller.quorum.fetch.timeout.ms MUST ask the voters for pre-votes, and from
      then on MUST grant one to a voter whose log is not shorter than its own. It MUST NOT ask earlier while the leader keeps its
      connection and its epoch.`,
    why: 'A leader that hangs must be replaced, and one that is only slow must not.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '4.0' },
    seenBy: ['wire'],
    source: [`${RAFT}#pollFollowerAsVoter`, 'KIP-996'],
  }),
  'QUO-089': must({
    title: 'The active controller bases its decisions on all appended records',
    text: `The active controller MUST decide CreateTopics, CreatePartitions and ElectLeaders on the state after all records that it has
      appended, committed or not. When it
      has lost its epoch, records that were removed MUST have no effect on its later decisions.`,
    why: 'Requests do not wait for the commit of earlier ones, and must not contradict them.',
    observed: ['4.3.1: DeleteTopics looks for a name in the committed metadata alone'],
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [
      'kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/OffsetControlManager.java',
      'KIP-631',
    ],
  }),
  'QUO-090': must({
    title: 'A metadata transaction takes effect when its end record is committed',
    text: `A broker MUST NOT apply the records after a BeginTransactionRecord before an EndTransactionRecord is committed.
      A controller that becomes active while a transaction is open MUST append an AbortTransactionRecord, and then its
      records MUST NOT take effect on any node.`,
    why: 'A change that needs several batches must happen as a whole or not at all.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.6' },
    seenBy: ['wire'],
    source: [
      'kafka@4.3.1:metadata/src/main/java/org/apache/kafka/image/loader/MetadataBatchLoader.java',
      'KIP-868',
    ],
  }),
  'QUO-091': must({
    title: 'A voter without a leader grants pre-votes based only on the log',
    text: `A voter that follows no leader and does not lead MUST grant a pre-vote of its epoch if the log of the candidate
      is not shorter than its own, even after it has voted, and MUST NOT grant it otherwise.`,
    why: 'A pre-vote is not binding, and the next election needs a majority of them.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '4.0' },
    seenBy: ['wire'],
    source: [`${RAFT}#handleVoteRequest`, 'KIP-996'],
  }),
  'QUO-092': must({
    title: 'A change of the voters that is not committed in time gets an error',
    text: `The leader MUST NOT answer AddRaftVoter version 0 or RemoveRaftVoter with error code NONE before the new set of
      voters is committed. If that takes longer than controller.quorum.request.timeout.ms, it MUST answer
      REQUEST_TIMED_OUT (7).`,
    why: 'After a success the operator shuts down a controller that the former majority may still need.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.9' },
    seenBy: ['wire'],
    source: [`${LEADER}#maybeExpirePendingOperation`],
  }),
  'QUO-093': must({
    title: 'A voter that has known the leader of an epoch grants no new vote in it',
    text: `A voter that has learnt the leader of an epoch without voting MUST NOT grant a Vote of that epoch, even after it has
      lost this leader or was restarted. If that leader is not among its voters, it MUST still start and ask for
      pre-votes.`,
    why: 'A leader that was added recently may be missing from the voters in the log of a follower.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '4.0' },
    seenBy: ['wire'],
    source: [`${STATE}#initialize`],
  }),
  'QUO-094': should({
    title: 'DescribeQuorum describes only the metadata log',
    text: `For any other partition than partition 0 of \`__cluster_metadata\`, DescribeQuorum SHOULD return
      UNKNOWN_TOPIC_OR_PARTITION (3).`,
    why: 'Admin clients ask only for this partition.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'invalid',
    applies: { modes: ['kraft'], since: '3.3' },
    seenBy: ['wire'],
    source: [`${RAFT}#handleDescribeQuorumRequest`, 'KIP-595', 'KIP-836'],
  }),
  'QUO-095': must({
    title: 'A follower flushes the metadata records that it confirms',
    text: 'A voter that follows MUST flush its log before it sends a Fetch whose offset is above the new records.',
    why: 'The leader counts these records for the majority. Voters that lost them could elect a leader without an acknowledged change.',
    designRule: 'A change of the metadata counts for a voter only when it is on its disk.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire', 'lifecycle'],
    source: [`${RAFT}#appendAsFollower`, 'KIP-595'],
  }),
  'QUO-096': must({
    title: "A node that may diverge below the leader's log start offset gets a snapshot",
    text: `If a Fetch of the metadata log has an offset below the log start offset of the leader, or a last epoch below that
      of the last record that the leader has deleted, the leader MUST answer without records and with the snapshot_id
      of a snapshot that ends at or above its log start offset.`,
    why: `The leader can no longer say where the logs diverge. A node that only truncated to the log start offset would
      keep records below it that were never committed, and would apply them.`,
    designRule:
      'A controller whose log may diverge in records that the leader has deleted replaces its log by a snapshot.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [
      'kafka@4.3.1:raft/src/main/java/org/apache/kafka/raft/RaftLog.java#validateOffsetAndEpoch',
      'KIP-630',
    ],
  }),
});
