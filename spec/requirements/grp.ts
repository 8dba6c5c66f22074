/**
 * Requirements of consumer groups: who coordinates a group, who belongs to it, and how a rebalance goes.
 *
 * Shape   spliced by id into `spec/text/25-groups.md`.
 * Units   timeouts are milliseconds.
 */
import { area, must } from './define.ts';

const MANAGER =
  'kafka@1eb7644:group-coordinator/src/main/java/org/apache/kafka/coordinator/group/GroupMetadataManager.java';
const SERVICE =
  'kafka@1eb7644:group-coordinator/src/main/java/org/apache/kafka/coordinator/group/GroupCoordinatorService.java';
const GROUP =
  'kafka@1eb7644:group-coordinator/src/main/java/org/apache/kafka/coordinator/group/classic/ClassicGroup.java';
const always = { modes: ['zk', 'kraft'], since: '2.8' } as const;
const observed = ['4.3.1, 3.9.2: as stated'];

/** Append only: a number is never given twice. */
export const grp = area('GRP', {
  'GRP-001': must({
    title: 'The group id determines its partition of __consumer_offsets',
    text: `The state of a group MUST be stored in the partition of __consumer_offsets whose number is the absolute value
      of the group id's Java string hash, modulo the number of partitions. FindCoordinator MUST return the leader
      of this partition.`,
    why: 'Brokers that share a directory or a cluster have to look for a group in the same place.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: [`${SERVICE}#partitionFor`],
    observed,
  }),
  'GRP-002': must({
    title: 'A group that cannot be served yet gets a retriable error',
    text: `While a broker does not coordinate a group, or is still loading its state, it MUST answer requests about the
      group with COORDINATOR_LOAD_IN_PROGRESS (14), COORDINATOR_NOT_AVAILABLE (15) or NOT_COORDINATOR (16). A
      Heartbeat MAY be answered without an error instead.`,
    why: 'Any other response would be wrong: the broker does not know the group yet.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'node-loss',
    applies: always,
    seenBy: ['wire', 'lifecycle'],
    source: [`${SERVICE}#handleOperationException`],
    observed: [
      '4.3.1: NOT_COORDINATOR (16), then COORDINATOR_LOAD_IN_PROGRESS (14); Heartbeat gets NONE while loading',
    ],
  }),
  'GRP-003': must({
    title: 'A new member gets its id before it joins',
    text: `From version 4 on, a JoinGroup without member id and without instance id MUST be answered with
      MEMBER_ID_REQUIRED (79) and a new member id. The client MUST NOT become a member before it has joined with
      this id.`,
    why: 'A client that retries its first JoinGroup would otherwise leave a member behind that never answers.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: [`${MANAGER}#classicGroupJoinNewDynamicMember`, 'KIP-394'],
    observed,
  }),
  'GRP-004': must({
    title: 'All members of a generation get the same response, and only the leader gets the member list',
    text: `When a rebalance completes, JoinGroup MUST return the same generation, protocol and leader to all members. The
      leader MUST get every member with its metadata for this protocol, and all others an empty list.`,
    why: 'The leader assigns the partitions for everybody; the generation identifies this assignment.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'ordinary',
    applies: always,
    seenBy: ['wire'],
    source: [`${MANAGER}#completeClassicGroupJoin`],
    observed,
  }),
  'GRP-005': must({
    title: 'A follower that joins again unchanged does not start a rebalance',
    text: `In a stable group a follower that sends JoinGroup with the same protocols MUST get the current generation, and
      SyncGroup MUST return its current assignment. A JoinGroup of the leader, or one with other metadata, MUST
      start a rebalance.`,
    why: 'A client retries a JoinGroup whose response was lost. The leader joins again to assign new partitions.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: [`${MANAGER}#classicGroupJoinExistingMember`],
    observed,
  }),
  'GRP-006': must({
    title: 'Heartbeat tells a member whether it has to join again',
    text: `Heartbeat MUST return REBALANCE_IN_PROGRESS (27) while members are joining, and error code NONE from then on
      until the next rebalance. It MUST return UNKNOWN_MEMBER_ID (25) for a member id that is not in the group and
      ILLEGAL_GENERATION (22) for another generation.`,
    why: 'Members learn of a rebalance only by this response.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: always,
    seenBy: ['wire'],
    source: [`${MANAGER}#classicGroupHeartbeatToClassicGroup`],
    observed,
  }),
  'GRP-007': must({
    title: 'A member that is silent for its session timeout is removed',
    text: `A member of a stable group that sends neither Heartbeat nor OffsetCommit for its session timeout MUST be removed,
      and a rebalance MUST start. A member that sends one of them more often MUST stay.`,
    why: 'The partitions of a crashed consumer have to go to another one.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: always,
    seenBy: ['wire', 'time'],
    source: [`${MANAGER}#expireClassicGroupMemberHeartbeat`],
    observed,
  }),
  'GRP-008': must({
    title: 'The group uses a protocol that all members support',
    text: `The protocol of a generation MUST be one that all members support; if there are several, the one that most
      members list before the others. JoinGroup MUST return INCONSISTENT_GROUP_PROTOCOL (23) for another protocol
      type, for no protocol, and if no protocol would be left that all support.`,
    why: 'Otherwise one consumer with a different assignor would stop the whole group.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: always,
    seenBy: ['wire'],
    source: [`${GROUP}#selectProtocol`, `${GROUP}#supportsProtocols`],
    observed,
  }),
  'GRP-009': must({
    title: 'A new rebalance ends a SyncGroup that waits',
    text: `A SyncGroup that waits for the leader MUST be answered with REBALANCE_IN_PROGRESS (27) when another rebalance
      starts.`,
    why: 'The assignment it waits for will never come.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: [`${MANAGER}#prepareRebalance`],
    observed,
  }),
  'GRP-010': must({
    title: 'A member that does not join again in time is removed',
    text: `A member without instance id that has not joined again when the longest rebalance timeout of the members has
      passed MUST be removed. All others MUST then get the next generation.`,
    why: 'One slow consumer must not stop the group for longer than it has announced.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    followsFrom: ['GRP-007'],
    applies: always,
    seenBy: ['wire', 'time'],
    source: [`${MANAGER}#completeClassicGroupJoin`],
    observed,
  }),
  'GRP-011': must({
    title: 'A member that never sends SyncGroup is removed',
    text: `A member that has joined a generation and does not send SyncGroup within the rebalance timeout MUST be removed,
      even if it sends heartbeats, and a rebalance MUST start.`,
    why: 'If the leader fails between JoinGroup and SyncGroup, no member gets an assignment.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    followsFrom: ['GRP-007'],
    applies: { modes: ['zk', 'kraft'], since: '3.0' },
    seenBy: ['wire', 'time'],
    source: [`${MANAGER}#expirePendingSync`, 'KAFKA-12890'],
    observed,
  }),
  'GRP-012': must({
    title: 'A restarted static member fences its former member id',
    text: `When a client joins with the instance id of a member and without member id, requests with this instance id and
      the former member id MUST be answered with FENCED_INSTANCE_ID (82), a JoinGroup that still waits included.`,
    why: 'Two processes with the same instance id must not read the same partitions.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: [`${GROUP}#validateMember`, 'KIP-345', 'KAFKA-8500'],
    observed,
  }),
  'GRP-013': must({
    title: 'A restarted static member keeps its assignment without a rebalance',
    text: `In a stable group a client that joins with the instance id of a member and without member id MUST get the current
      generation and, by SyncGroup, the assignment of that member. The other members MUST NOT see a rebalance.`,
    why: 'Static membership exists so that a consumer can restart without stopping the others.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: [`${MANAGER}#updateStaticMemberThenRebalanceOrCompleteJoin`, 'KIP-345'],
    observed,
  }),
  'GRP-014': must({
    title: 'SyncGroup returns a specific error for each invalid request',
    text: `SyncGroup MUST return UNKNOWN_MEMBER_ID (25) for a member id that is not in the group, ILLEGAL_GENERATION (22) for
      another generation, REBALANCE_IN_PROGRESS (27) while members are joining, and from version 5 on
      INCONSISTENT_GROUP_PROTOCOL (23) for another protocol type or name.`,
    why: 'The client uses the error to decide whether it rejoins, and whether it does so as a new member.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'invalid',
    applies: always,
    seenBy: ['wire'],
    source: [`${MANAGER}#validateSyncGroup`],
    observed,
  }),
  'GRP-015': must({
    title: 'SyncGroup returns to each member what the leader assigned to it',
    text: `After the SyncGroup of the leader, SyncGroup MUST return to each member the bytes that the leader sent for it,
      unchanged, and empty bytes to a member that the leader left out.`,
    why: 'The broker does not interpret assignments: their content is agreed between the clients.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'ordinary',
    followsFrom: ['GRP-004'],
    applies: always,
    seenBy: ['wire'],
    source: [`${MANAGER}#classicGroupSyncToClassicGroup`],
    observed,
  }),
  'GRP-016': must({
    title: 'LeaveGroup starts a rebalance at once and has an error for each member',
    text: `After a LeaveGroup that removed a member the others MUST see a rebalance at once. From version 3 on the response
      MUST contain each member of the request with its own error, UNKNOWN_MEMBER_ID (25) if it is not in the group.`,
    why: 'A consumer that shuts down cleanly hands over its partitions without waiting for a timeout.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: always,
    seenBy: ['wire'],
    source: [`${MANAGER}#classicGroupLeaveToClassicGroup`, 'KIP-345'],
    observed,
  }),
  'GRP-017': must({
    title: 'A stable group survives a crash of its coordinator',
    text: `After the coordinator was killed and started again, the members of a group that was stable MUST still be members
      in the same generation with the same assignment.`,
    why: 'Consumers continue reading while the coordinator restarts.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'node-loss',
    applies: always,
    seenBy: ['wire', 'lifecycle'],
    source: [`${MANAGER}#onLoaded`],
    observed,
  }),
  'GRP-018': must({
    title: 'The first rebalance of an empty group waits for more members',
    text: `An Apache broker MUST answer the first JoinGroup of an empty group no earlier than
      group.initial.rebalance.delay.ms after it, and members that join in this time MUST be in the same generation.`,
    why: 'When many consumers start together, one rebalance is enough.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire', 'time'],
    source: [`${MANAGER}#tryCompleteInitialRebalanceElseSchedule`, 'KIP-134'],
    observed,
  }),
  'GRP-019': must({
    title: 'A full group accepts no more members',
    text: `JoinGroup MUST return GROUP_MAX_SIZE_REACHED (81) to a new client of a group that has group.max.size members, and
      the group MUST remain unchanged.`,
    why: 'A rebalance of a very large group takes longer than its members wait.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: [`${MANAGER}#acceptJoiningMember`, 'KIP-389'],
    observed,
  }),
  'GRP-020': must({
    title: 'JoinGroup checks group id and session timeout',
    text: `JoinGroup MUST return INVALID_GROUP_ID (24) for an empty group id, and INVALID_SESSION_TIMEOUT (26) for a session
      timeout below group.min.session.timeout.ms or above group.max.session.timeout.ms.`,
    why: 'A very short session ends with every pause of the client; a very long one blocks partitions of a dead consumer.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'invalid',
    applies: always,
    seenBy: ['wire'],
    source: [`${SERVICE}#joinGroup`],
    observed,
  }),
  'GRP-021': must({
    title: 'DeleteGroups deletes only groups without members',
    text: `DeleteGroups MUST return NON_EMPTY_GROUP (68) for a group with members and GROUP_ID_NOT_FOUND (69) for an unknown
      one. A group without members MUST be deleted with its committed offsets.`,
    why: 'Deleting a group discards its offsets, so it must not be in use.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: [`${GROUP}#validateDeleteGroup`, 'KIP-229'],
    observed,
  }),
  'GRP-022': must({
    title: 'DescribeGroups returns state and members',
    text: `DescribeGroups MUST return the state of a group, "Empty", "PreparingRebalance", "CompletingRebalance" or "Stable",
      and its members. For a stable group it MUST return the protocol, and the metadata and assignment of each
      member. For an unknown group it MUST return the state "Dead".`,
    why: 'Tools use it to show which member reads which partition.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: [`${MANAGER}#describeGroups`, `${GROUP}#describe`],
    observed,
  }),
  'GRP-023': must({
    title: 'ListGroups returns all groups of the coordinator, or those of some states',
    text: `ListGroups MUST return every group that the broker coordinates, with its protocol type, groups that only have
      offsets included. From version 4 on it MUST return only groups in one of the requested states, if there are any
      in the request.`,
    why: 'Administrators use it to find unused groups.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: [`${MANAGER}#listGroups`, 'KIP-518'],
    observed,
  }),
  'GRP-024': must({
    title: 'A client that never uses its member id does not stop the group',
    text: `A rebalance MUST NOT wait for a client that got a member id with MEMBER_ID_REQUIRED (79) and has not joined with it
      within its session timeout.`,
    why: 'A client that crashes between the two requests is not a member, and nothing else would remove it.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    followsFrom: ['GRP-007'],
    applies: always,
    seenBy: ['wire', 'time'],
    source: [`${MANAGER}#removePendingMemberAndUpdateClassicGroup`, 'KIP-394'],
    observed: ['4.3.1: the others wait until this session timeout has passed'],
  }),
  'GRP-025': must({
    title: 'JoinGroup does not wait for followers',
    text: `An Apache broker MUST answer JoinGroup, including the first one of a new group, even while no follower gets the
      records of __consumer_offsets.`,
    why: 'Members that start together would otherwise miss each other, and then join one after the other forever.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire', 'lifecycle'],
    source: [`${MANAGER}#classicGroupJoinNewDynamicMember`],
    observed,
  }),
  'GRP-026': must({
    title: 'The member id of a dynamic member cannot be used with an instance id',
    text: `JoinGroup MUST return an error for an instance id with a member id that MEMBER_ID_REQUIRED (79) gave to a client
      without instance id, and the client MUST NOT become a member.`,
    why: 'Otherwise two members could have the same instance id, and fence each other.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'invalid',
    applies: always,
    seenBy: ['wire'],
    source: [`${MANAGER}#classicGroupJoinExistingMember`],
    observed: ['4.3.1, 3.9.2: UNKNOWN_SERVER_ERROR (-1)'],
  }),
  'GRP-027': must({
    title: 'A member that finds its group full is removed',
    text: `If new members have filled the group before a member joins again, JoinGroup MUST return GROUP_MAX_SIZE_REACHED (81)
      to this member, and the member MUST be removed.`,
    why: 'It gives up after this error, and the others would wait for it.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: [`${MANAGER}#classicGroupJoinToClassicGroup`, 'KIP-389'],
    observed,
  }),
  'GRP-028': must({
    title: 'A member that waits for a response keeps its session',
    text: `A member whose JoinGroup or SyncGroup waits for other members MUST NOT be removed because its session timeout passes meanwhile.`,
    why: 'A client cannot send heartbeats on a connection on which a request waits.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: always,
    seenBy: ['wire', 'time'],
    source: [`${MANAGER}#expireClassicGroupMemberHeartbeat`],
  }),
  'GRP-029': must({
    title: 'A stable group stays in its generation',
    text: `While the members of a stable group send heartbeats and nobody joins or leaves, Heartbeat MUST return error
      code NONE. The timeouts of former members, of unused member ids and of earlier rebalances MUST NOT start a rebalance.`,
    why: 'Each rebalance stops all consumers of the group.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: always,
    seenBy: ['wire', 'time'],
    source: [`${MANAGER}#classicGroupHeartbeat`],
  }),
  'GRP-030': must({
    title: 'A refused request leaves the group as it is',
    text: `JoinGroup with an unknown member id MUST return UNKNOWN_MEMBER_ID (25), and so MUST SyncGroup, Heartbeat and LeaveGroup for an
      unknown group. A request that is refused in this way, or for its protocol, session timeout or generation, MUST NOT change
      the state, members or assignments of a group. Unless it is refused for its protocol, it MUST NOT create a group.`,
    why: 'One misconfigured consumer would otherwise stop all others, each time that it tries.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: [`${MANAGER}#classicGroupJoin`],
  }),
  'GRP-031': must({
    title: 'A static member can be removed by its instance id',
    text: `From version 3 on, LeaveGroup with an instance id and without member id MUST remove the member with this
      instance id. It MUST return UNKNOWN_MEMBER_ID (25) for an unknown instance id and FENCED_INSTANCE_ID (82) for the
      member id of another member, and then MUST NOT remove any member.`,
    why: 'The partitions of a static member that will not come back are not read until its session expires.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.0' },
    seenBy: ['wire'],
    source: [`${MANAGER}#classicGroupLeave`, 'KIP-345'],
    observed: ['2.8.2: a known member id with an unknown instance id removes the member'],
  }),
  'GRP-032': must({
    title: 'A static member that misses a rebalance stays a member',
    text: `A member with an instance id that has not joined again within the rebalance timeout MUST be in the next generation
      unless its session has expired, and a member
      that has joined MUST lead it. If a static member is replaced between JoinGroup and the SyncGroup of the leader, another
      rebalance MUST start.`,
    why: 'The member gets its partitions when it is back. The leader assigns by member ids, so it has to know the current ones.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire', 'time'],
    source: [`${MANAGER}#completeClassicGroupJoin`, 'KIP-345'],
  }),
  'GRP-033': must({
    title: 'A static leader that has restarted does not compute a new assignment',
    text: `When the leader of a stable group is replaced as in GRP-013, JoinGroup MUST name it as the leader, with all members and
      skip_assignment, from version 9 on, and MUST NOT name it as the leader or list members in earlier versions. If the protocols of the new client
      change the protocol of the group, a rebalance MUST start.`,
    why: 'A stable group takes no new assignment. Only a leader that knows the members notices when their topics grow.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.2' },
    seenBy: ['wire'],
    source: [`${MANAGER}#updateStaticMemberThenRebalanceOrCompleteJoin`, 'KIP-814'],
  }),
  'GRP-034': must({
    title: 'The whole state of a group survives a crash of its coordinator',
    text: `After the coordinator was killed and started again, a stable or empty group MUST have its generation, protocol and leader, and
      each member its instance id, client id, host, metadata and session timeout. A member that was replaced MUST stay fenced, and one
      that stays silent MUST be removed.`,
    why: 'A field that is not stored or not loaded shows only in the first request that needs it.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'node-loss',
    applies: always,
    seenBy: ['wire', 'lifecycle', 'time'],
    source: [`${MANAGER}#replay`],
  }),
  'GRP-035': must({
    title: 'A running broker gives up a group when its partition moves',
    text: `When another broker becomes the coordinator of a group, the former one MUST answer a waiting JoinGroup, and later requests, with
      NOT_COORDINATOR (16) or COORDINATOR_NOT_AVAILABLE (15). Each later coordinator MUST have the members, and the last offsets as in
      GUA-030.`,
    why: 'Reassignments and preferred elections move coordinators while all brokers run.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: [`${MANAGER}#onUnloaded`],
  }),
  'GRP-036': must({
    title: 'A change that does not fit into the record of a group is rejected',
    text: `If the record of a group would exceed max.message.bytes of __consumer_offsets, the SyncGroup of the leader MUST fail and a
      rebalance MUST start. The JoinGroup of a restarted static member MUST fail too, and the former member MUST stay.`,
    why: 'Members would consume with an assignment that the next coordinator does not know.',
    profile: 'apache',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '2.8' },
    seenBy: ['wire'],
    source: [
      'kafka@1eb7644:group-coordinator/src/main/java/org/apache/kafka/coordinator/group/GroupMetadataManager.java#classicGroupSync',
    ],
  }),
  'GRP-037': must({
    title: 'A removed member gets a response to its waiting JoinGroup',
    text: `When LeaveGroup removes a member whose JoinGroup waits, this JoinGroup MUST be answered with UNKNOWN_MEMBER_ID (25), and the
      member MUST NOT be in the next generation.`,
    why: 'The client would wait until its request times out, and could not join again meanwhile.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    followsFrom: ['GRP-007'],
    applies: { modes: ['zk', 'kraft'], since: '2.8' },
    seenBy: ['wire'],
    source: [
      'kafka@1eb7644:group-coordinator/src/main/java/org/apache/kafka/coordinator/group/GroupMetadataManager.java#removeCurrentMemberFromClassicGroup',
    ],
  }),
  'GRP-038': must({
    title: 'A rebalance does not wait for a member that has left',
    text: `When the only member that has not joined again leaves, or its session expires, the JoinGroup of the others MUST
      be answered without waiting for the rebalance timeout.`,
    why: 'With the usual rebalance timeout no consumer would read for five minutes.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: always,
    seenBy: ['wire', 'time'],
    source: [`${MANAGER}#maybeCompleteJoinPhase`],
  }),
  'GRP-039': must({
    title: 'A rebalance waits for a busy member',
    text: `A member that sends heartbeats MUST be in the next generation if it joins again within its rebalance timeout,
      even if shorter timeouts of other members or of unused member ids pass meanwhile.`,
    why: 'The member still processes records of its partitions, and commits their offsets before it joins.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: always,
    seenBy: ['wire', 'time'],
    source: [`${MANAGER}#prepareRebalance`],
  }),
  'GRP-040': must({
    title: 'A session also expires during a rebalance',
    text: `A member that has no request waiting and stays silent for its session timeout MUST be removed even while others
      join, and between JoinGroup and SyncGroup, whether or not it has an instance id.`,
    why: 'A consumer that crashes in a rebalance would stop the others until the rebalance timeout.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    followsFrom: ['GRP-007'],
    applies: always,
    seenBy: ['wire', 'time'],
    source: [`${MANAGER}#expireClassicGroupMemberHeartbeat`],
  }),
  'GRP-041': must({
    title: 'JoinGroup and SyncGroup can be repeated on another connection',
    text: `A JoinGroup or SyncGroup that a member repeats on another connection while the first one waits MUST get the generation
      or the assignment. Until the SyncGroup of the leader, a JoinGroup with the same protocols MUST get the current
      generation again, with all members for the leader. A second SyncGroup of the leader MUST NOT change an assignment.`,
    why: 'A client whose connection has failed sends its request again.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: [`${MANAGER}#classicGroupJoinExistingMember`],
  }),
  'GRP-042': must({
    title: 'A changed list of protocols starts a rebalance',
    text: `A JoinGroup with the id of a member and a changed list of protocols MUST start a rebalance, in a stable group and before the
      SyncGroup of the leader.`,
    why: 'The leader would assign partitions according to an outdated subscription.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: [`${MANAGER}#classicGroupJoinExistingMember`],
  }),
  'GRP-043': must({
    title: 'Only the current members restrict the protocol',
    text: `The protocols of a member that has left, and those that a member has replaced in an accepted JoinGroup,
      MUST NOT count for GRP-008. A group
      whose members have all left MUST accept any protocol type and protocol.`,
    why: 'Applications change their assignor by restarting one consumer after the other.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: [`${GROUP}#supportsProtocols`],
  }),
  'GRP-044': must({
    title: 'The leader of a group stays its leader after it rejoins',
    text: `An Apache broker MUST name the same leader in the next generation if this member has joined again, even after
      it was replaced as in GRP-013.`,
    why: 'An assignor can then use what it remembers of the former assignment.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: [`${GROUP}#maybeElectNewJoinedLeader`],
  }),
  'GRP-045': must({
    title: 'Each new member extends the initial rebalance delay',
    text: `If another member joins a new group during the delay of GRP-018, an Apache broker MUST wait at least
      group.initial.rebalance.delay.ms after this JoinGroup too, as far as the rebalance timeout allows.`,
    why: 'Many consumers that start one after the other need only one rebalance.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire', 'time'],
    source: [`${MANAGER}#tryCompleteInitialRebalanceElseSchedule`],
  }),
  'GRP-046': must({
    title: 'During a rebalance only members that have joined count towards group.max.size',
    text: `While members join, an Apache broker MUST accept a new client as long as fewer than group.max.size members have joined.
      A member of a full group that is stable MUST be able to join again.`,
    why: 'Consumers that have crashed must not keep out those that replace them.',
    profile: 'apache',
    harm: 'client',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: [`${MANAGER}#acceptJoiningMember`],
  }),
  'GRP-047': must({
    title: 'Other requests with an empty group id are refused too',
    text: `An Apache broker MUST answer SyncGroup, Heartbeat, LeaveGroup and OffsetDelete for an empty group id with
      INVALID_GROUP_ID (24).`,
    why: 'The error names the setting that is wrong.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: [`${SERVICE}#isGroupIdNotEmpty`],
  }),
  'GRP-048': must({
    title: 'A former coordinator answers a waiting SyncGroup',
    text: `When another broker becomes the coordinator of a group, the former one MUST answer a waiting SyncGroup with
      NOT_COORDINATOR (16), COORDINATOR_NOT_AVAILABLE (15) or REBALANCE_IN_PROGRESS (27).`,
    why: 'The consumer would wait until its request times out, and the next rebalance would wait for it.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: [`${MANAGER}#onUnloaded`],
  }),
});
