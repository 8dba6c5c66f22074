/**
 * Requirements of the state machines of partitions and replicas in ZooKeeper mode, and of the znodes in which
 * they are stored.
 *
 * Shape   spliced by id into `spec/text/32-state-machines.md`. Numbers from 010 are about topics.
 * Units   a partition epoch is the version of the state znode.
 */
import { area, must } from './define.ts';

const PARTITIONS = 'kafka@3.9.2:core/src/main/scala/kafka/controller/PartitionStateMachine.scala';
const REPLICAS = 'kafka@3.9.2:core/src/main/scala/kafka/controller/ReplicaStateMachine.scala';
const CONTROLLER = 'kafka@3.9.2:core/src/main/scala/kafka/controller/KafkaController.scala';
const DELETION = 'kafka@3.9.2:core/src/main/scala/kafka/controller/TopicDeletionManager.scala';
const DATA = 'kafka@3.9.2:core/src/main/scala/kafka/zk/ZkData.scala';
const ZK_ADMIN_MANAGER = 'kafka@3.9.2:core/src/main/scala/kafka/server/ZkAdminManager.scala';
const ADMIN_UTILS = 'kafka@3.9.2:server-common/src/main/java/org/apache/kafka/admin/AdminUtils.java';
const SERVER_PACKAGE = 'kafka@3.9.2:core/src/main/scala/kafka/server';
const zk = { modes: ['zk'], since: '2.8', until: '4.0' } as const;

/** Append only: a number is never given twice. */
export const stm = area('STM', {
  'STM-001': must({
    title: 'A partition makes only valid state transitions',
    text: `The controller MUST change the state of a partition only as the table of partition states permits. It MUST
      ignore any other change, and continue with the other partitions.`,
    why: 'Events of a broker, a topic and an administrator can affect one partition in any order.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: zk,
    seenBy: ['mechanism'],
    source: [`${PARTITIONS}#PartitionState`],
  }),
  'STM-002': must({
    title: 'A replica makes only valid state transitions',
    text: `The controller MUST change the state of a replica only as the table of replica states permits. It MUST ignore
      any other change, and continue with the other replicas.`,
    why: 'A replica that is being deleted must not come back because its broker does.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: zk,
    seenBy: ['mechanism'],
    source: [`${REPLICAS}#ReplicaState`],
  }),
  'STM-003': must({
    title: 'A new partition is led by its first live replica',
    text: `The controller MUST create the state of a new partition with leader epoch 0, the first live replica of its list
      as leader, and all live replicas in the order of the list as the ISR.`,
    why: 'The replicas are all empty, so each of them is in sync.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${PARTITIONS}#initializeLeaderAndIsrForPartitions`],
    observed: ['3.9.2: as stated'],
  }),
  'STM-004': must({
    title: 'A new partition waits for a live replica',
    text: `While no replica of a new partition is live, the controller MUST NOT create its state. When one of its brokers
      registers, the partition MUST get a leader.`,
    why: 'A topic can be created while its brokers are offline.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${PARTITIONS}#initializeLeaderAndIsrForPartitions`, `${CONTROLLER}#onBrokerStartup`],
  }),
  'STM-005': must({
    title: 'The state znode of a partition contains its leader, ISR and epochs',
    text: `/brokers/topics/<topic>/partitions/<partition>/state MUST contain version 1, leader, leader_epoch, isr and
      controller_epoch, the epoch of the controller that elected the leader. The partition epoch in LeaderAndIsr MUST be
      the version of this znode.`,
    why: 'Controllers, including those of other releases, and tools read it.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${DATA}#TopicPartitionStateZNode`],
    observed: ['3.9.2: as stated; after an unclean election also leader_recovery_state'],
  }),
  'STM-006': must({
    title: 'A change of the ISR keeps the leader epoch',
    text: `For a valid AlterPartition the controller MUST write the new ISR to the state znode with the same leader epoch,
      and then send UpdateMetadata to all brokers.`,
    why: 'The leader stays the same, so that clients and followers are not interrupted.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { ...zk, since: '3.0' },
    seenBy: ['wire'],
    source: [`${CONTROLLER}#processAlterPartition`, 'KIP-497'],
    observed: ['3.9.2: as stated'],
  }),
  'STM-010': must({
    title: 'A topic can be created by its znode',
    text: `When a znode with partitions appears in /brokers/topics, the controller MUST create the topic from it. If the
      znode has no topic id, the controller MUST write one.`,
    why: 'Old tools create topics this way, and CreateTopics does nothing else.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${CONTROLLER}#processTopicChange`, 'KIP-516'],
  }),
  'STM-011': must({
    title: 'A malformed topic znode does not stop the active controller',
    text: `If a znode in /brokers/topics is malformed, the active controller MUST stay the controller and MUST
      still create later topics, and the cluster MUST have a controller that creates topics when this znode is
      gone. The controller may overlook the topics that it reads together with the malformed one, and a broker
      that wins an election while the znode exists may resign at once.`,
    why: 'Any tool with access to ZooKeeper can write there.',
    profile: 'internal',
    harm: 'crash',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${DATA}#TopicZNode`],
    observed: [
      '3.9.2: after an election with a string in place of a list of replicas, the broker resigns and is elected again until the znode is deleted',
    ],
  }),
  'STM-012': must({
    title: 'A topic is deleted in ZooKeeper when all replicas are deleted',
    text: `When it deletes a topic of /admin/delete_topics (STM-021, FOV-006), the controller MUST first send
      UpdateMetadata with the leader −2, then StopReplica without and with delete_partition to the live
      replicas. It MUST delete the znode of the topic only when every replica has been deleted.`,
    why: 'A broker that still has the replica would otherwise bring the old records into a new topic of this name.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${DELETION}#onTopicDeletion`, `${DELETION}#completeDeleteTopic`],
    observed: ['3.9.2: as stated; both StopReplica have the leader epoch −2'],
  }),
  'STM-013': must({
    title: 'A reassignment is stored before it begins',
    text: `The controller MUST write adding_replicas and removing_replicas to the znode of the topic before it
      sends LeaderAndIsr to the new replicas, and MUST remove them when the whole target is in the ISR
      (STM-027).`,
    why: 'The next controller finds there what it has to continue.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${CONTROLLER}#onPartitionReassignment`, 'KIP-455'],
    observed: ['3.9.2: the znode is final before the old replicas are deleted'],
  }),
  'STM-014': must({
    title: 'Reassignments in /admin/reassign_partitions are carried out',
    text: `When /admin/reassign_partitions appears, the controller MUST reassign the partitions that it lists, and MUST delete it
      when all of them have their new replicas.`,
    why: 'Tools of releases before 2.6 ask for reassignments this way.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${CONTROLLER}#processZkPartitionReassignment`, 'KIP-455'],
    observed: ['3.9.2: as stated'],
  }),
  'STM-015': must({
    title: 'Elections in /admin/preferred_replica_election are carried out',
    text: `When /admin/preferred_replica_election appears, the controller MUST elect the first replica of each partition that it
      lists, if this replica is in the ISR, and MUST delete the znode.`,
    why: 'Tools of releases before 2.4 ask for elections this way.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${CONTROLLER}#processReplicaLeaderElection`, 'KIP-460'],
    observed: ['3.9.2: as stated'],
  }),
  'STM-016': must({
    title: 'A recreated topic does not inherit the configuration of the deleted one',
    text: `After a topic was deleted and created again under its name, its partitions MUST follow the configurations of the
      new topic, and the defaults where it sets none.`,
    why: 'With the retention time of the old topic, acknowledged records of the new one would be deleted.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '2.8' },
    seenBy: ['wire'],
    source: [`${DELETION}#completeDeleteTopic`],
  }),
  'STM-017': must({
    title: 'The ISR of a topic without an id can change',
    text: `With inter.broker.protocol.version=2.7, in which topics have no ids, a follower that has caught up MUST join the ISR
      again.`,
    why: 'This version has AlterPartition already, but its later versions name topics only by id.',
    profile: 'apache',
    harm: 'data',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire', 'lifecycle'],
    source: [`${SERVER_PACKAGE}/AlterPartitionManager.scala#buildRequest`, 'KIP-497'],
  }),
  'STM-018': must({
    title: 'AlterPartition returns the stored state, even when it is repeated',
    text: `AlterPartition MUST return the leader, leader epoch, ISR and partition epoch of the state znode, even for
      a repeated request whose change is stored already. It MUST return UNKNOWN_TOPIC_ID (100) and UNKNOWN_TOPIC_OR_PARTITION
      (3) for a topic or partition that does not exist, INELIGIBLE_REPLICA (107) for a replica that is not live, and
      INVALID_REQUEST (42) for the recovery of a recovered partition, and then MUST NOT write the znode.`,
    why: 'The leader makes its next proposal with this state.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['zk'], since: '3.9' },
    seenBy: ['wire'],
    source: [`${CONTROLLER}#tryProcessAlterPartition`],
  }),
  'STM-019': must({
    title: 'A live broker gets blocks of producer ids',
    text: `AllocateProducerIds MUST return BROKER_ID_NOT_REGISTERED (102) for a broker without a znode and
      STALE_BROKER_EPOCH (77) for an earlier registration, and then MUST NOT write /latest_producer_id_block. Otherwise it
      MUST return a block that begins after all earlier ones.`,
    why: 'Two producers with one id would have their batches treated as duplicates.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['zk'], since: '3.9' },
    seenBy: ['wire'],
    source: [`${CONTROLLER}#processAllocateProducerIds`, 'KIP-730'],
  }),
  'STM-020': must({
    title: 'A topic cannot be changed while it is being deleted or reassigned',
    text: `While a topic is being deleted, CreateTopics MUST return TOPIC_ALREADY_EXISTS (36), CreatePartitions and ElectLeaders
      INVALID_TOPIC_EXCEPTION (17), and AlterPartitionReassignments UNKNOWN_TOPIC_OR_PARTITION (3). During a reassignment
      CreatePartitions MUST return REASSIGNMENT_IN_PROGRESS (60). The znode of the topic MUST stay as it is.`,
    why: 'The controller works from this znode until the deletion or reassignment has ended.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['zk'], since: '3.9' },
    seenBy: ['wire'],
    source: [`${ZK_ADMIN_MANAGER}#createPartitions`],
  }),
  'STM-021': must({
    title: 'With delete.topic.enable=false, delete requests in ZooKeeper are dropped',
    text: `With delete.topic.enable=false the controller MUST delete the znodes in /admin/delete_topics, including those
      that it finds after its election, and MUST keep their topics.`,
    why: 'The setting protects against tools that write to ZooKeeper directly, too.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['zk'], since: '2.8', until: '4.0' },
    seenBy: ['wire'],
    source: [`${CONTROLLER}#processTopicDeletion`],
  }),
  'STM-022': must({
    title: 'A deletion that a broker has rejected resumes when the broker registers again',
    text: `While a deletion waits for a broker that has refused StopReplica, the controller MUST remove partitions that
      are added to the znode of the topic. When this broker registers again, the deletion MUST resume.`,
    why: 'Otherwise the name of the topic would stay taken, or a new partition would outlive its topic.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['zk'], since: '2.8', until: '4.0' },
    seenBy: ['wire'],
    source: [`${CONTROLLER}#processPartitionModifications`],
  }),
  'STM-023': must({
    title: 'Before protocol version 2.7 the leader writes the ISR itself',
    text: `With an inter.broker.protocol.version below 2.7, a leader MUST write a new ISR to the state znode,
      only if the znode has the version that the leader knows, and MUST keep its ISR otherwise. It MUST report
      the change in /isr_change_notification. The controller MUST then send UpdateMetadata and delete the
      notification.`,
    why: 'A leader that was replaced must not shrink the ISR to itself and acknowledge records alone.',
    profile: 'apache',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['zk'], since: '2.8', until: '4.0' },
    seenBy: ['wire'],
    source: [`${SERVER_PACKAGE}/ZkAlterPartitionManager.scala`],
  }),
  'STM-024': must({
    title: 'Added partitions continue the placement of partition 0',
    text: `If no broker has a rack, CreatePartitions without assignments MUST give each new partition as many replicas as
      partition 0 has, chosen from the list of the n live brokers, sorted by id. Let s be the position in this list
      of the first broker whose id is at least that of the first replica of partition 0, or 0 if there is none. The
      first replica of partition p MUST be at position (s + p) mod n, and follower j (counted from 0) MUST be 1 +
      (shift + j) mod (n − 1) positions after the first replica. The shift begins at s, and rises by one at each new
      partition whose number is a multiple of n.`,
    why: 'A topic that grows in small steps should be spread over the brokers like one that was created at once.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: ['kafka@3.9.2:core/src/main/scala/kafka/zk/AdminZkClient.scala#createNewPartitionsAssignment'],
  }),
  'STM-025': must({
    title: 'New partitions use as many racks as they can',
    text: `If every broker has a rack, CreateTopics without assignments MUST place each partition on different brokers in as many
      racks as possible. The first replicas MUST follow, from any start, a list that takes one broker of each rack in turn,
      the racks by name and their brokers by id.`,
    why: 'The loss of one rack then leaves a replica of each partition, even if the racks differ in size.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${ADMIN_UTILS}#assignReplicasToBrokers`, 'KIP-36'],
  }),
  'STM-026': must({
    title: 'Automatic replica placement fails if only some brokers have a rack',
    text: `If only some live brokers have a rack, CreateTopics without assignments MUST return UNKNOWN_SERVER_ERROR (−1), and MUST
      NOT create the topic.`,
    why: 'A broker without a rack could be in any of them.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${ADMIN_UTILS}#assignReplicasToBrokers`, 'KIP-36'],
  }),
  'STM-033': must({
    title: 'CreateTopics and CreatePartitions wait for the leaders of all partitions',
    text: `If a partition of the topic has no leader when the timeout has passed, CreateTopics and CreatePartitions MUST return
      REQUEST_TIMED_OUT (7). The new partitions MUST stay in the znode of the topic.`,
    why: 'A client takes a success to mean that it can write to each partition.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${SERVER_PACKAGE}/DelayedCreatePartitions.scala`],
  }),
  'STM-034': must({
    title: 'Deleting a topic removes its config znode and its delete request',
    text: `The controller MUST delete the znode in /config/topics of a topic that it has deleted, and a znode in
      /admin/delete_topics that names no topic.`,
    why: 'A leftover delete request would prevent the creation of a topic with this name.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${DELETION}#completeDeleteTopic`, `${CONTROLLER}#processTopicDeletion`],
  }),
  'STM-027': must({
    title: 'A reassignment ends with a leader from the ISR',
    text: `The controller MUST keep the former replicas until the whole target is in the ISR. Then a live leader that is in the
      target MUST stay, with a higher leader epoch; otherwise the first live in-sync replica of the target MUST lead, or none
      if there is none. The other replicas MUST leave the ISR and get StopReplica with delete_partition.`,
    why: 'Only replicas in the ISR have all acknowledged records.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${CONTROLLER}#onPartitionReassignment`],
  }),
  'STM-028': must({
    title: 'Replicas added by a cancelled or replaced reassignment are deleted',
    text: `When a reassignment is cancelled or gets another target, the replicas that it was adding and that are no longer wanted
      MUST leave the znode of the topic and get StopReplica with delete_partition. The former replicas MUST stay.`,
    why: 'Nothing else would free their disks.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${CONTROLLER}#updateCurrentReassignment`],
  }),
  'STM-030': must({
    title: 'A topic can be deleted during a reassignment',
    text: `If DeleteTopics names a topic during its reassignment, the controller MUST delete the topic, at the latest when the
      reassignment has ended.`,
    why: 'Otherwise the name of the topic would stay taken.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${CONTROLLER}#processTopicDeletion`],
    observed: ['3.9.2: the deletion begins at once'],
  }),
  'STM-029': must({
    title: '/admin/reassign_partitions lists only the pending reassignments',
    text: `The controller MUST remove a partition from /admin/reassign_partitions if it does not exist, when its reassignment has
      ended, and when AlterPartitionReassignments replaces or cancels it. The other partitions MUST stay there.`,
    why: 'The next controller carries out what this znode lists.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${CONTROLLER}#maybeRemoveFromZkReassignment`],
  }),
  'STM-031': must({
    title: 'Leaders are rebalanced only above the permitted imbalance',
    text: `With auto.leader.rebalance.enable the controller MUST elect a broker for the partitions of which it
      is the preferred leader only if other brokers lead more than leader.imbalance.per.broker.percentage of
      them. It MUST then do so for those whose ISR contains the broker, and for no others.`,
    why: 'Each election interrupts clients.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${CONTROLLER}#checkAndTriggerAutoLeaderRebalance`],
  }),
  'STM-032': must({
    title: 'A broker in controlled shutdown gets no new partitions',
    text: `After ControlledShutdown the controller MUST send the broker StopReplica without delete_partition for
      the partitions that it follows. Until the broker registers again or another controller is elected, it
      MUST NOT be leader or in the ISR of a new partition, AlterPartition that adds it MUST return
      INELIGIBLE_REPLICA (107) from version 2 on (STM-035), and a reassignment that adds it
      INVALID_REPLICA_ASSIGNMENT (39).`,
    why: 'Writes would wait for a broker that is about to stop.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: { ...zk, since: '3.9' },
    seenBy: ['wire'],
    source: [`${CONTROLLER}#doControlledShutdown`, 'KIP-841'],
    observed: ['3.9.2: as stated; the next controller accepts an ISR with the stopping broker'],
  }),
  'STM-035': must({
    title: 'Older versions of AlterPartition change the ISR too',
    text: `AlterPartition of the versions 0 to 2 MUST store and return a valid ISR. For a replica that is not
      live it MUST return INELIGIBLE_REPLICA (107) in version 2, and OPERATION_NOT_ATTEMPTED (55) in earlier
      versions. An unknown topic name MUST get UNKNOWN_TOPIC_OR_PARTITION (3).`,
    why: 'During an upgrade older brokers lead partitions, and they do not know the newer error.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: { ...zk, since: '3.9' },
    seenBy: ['wire'],
    source: [`${CONTROLLER}#tryProcessAlterPartition`, 'KIP-841'],
  }),
  'STM-036': must({
    title: 'AlterPartition does not overwrite what another node has stored',
    text: `If another node has written a state other than the requested one to the state znode since the controller read it,
      AlterPartition MUST return INVALID_UPDATE_VERSION (95), and MUST NOT write the znode.`,
    why: 'The leader would acknowledge records with an ISR that no election uses.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: { ...zk, since: '3.9' },
    seenBy: ['wire'],
    source: [`${CONTROLLER}#tryProcessAlterPartition`],
  }),
  'STM-037': must({
    title: 'A leader ends its recovery before its ISR grows',
    text: `After an unclean election the state znode MUST have leader_recovery_state 1 until AlterPartition
      reports the state 0, and a successful response MUST have the stored state. AlterPartition with the state
      1 and several replicas MUST return INVALID_REQUEST (42).`,
    why: 'Followers must not count as in sync with a log that is not recovered.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: { ...zk, since: '3.9' },
    seenBy: ['wire'],
    source: [`${CONTROLLER}#tryProcessAlterPartition`, 'KIP-704'],
  }),
  'STM-038': must({
    title: 'The producer id znode contains the latest block',
    text: `AllocateProducerIds MUST return the 1000 ids after block_end of /latest_producer_id_block, whoever has written
      it, and MUST store there version 1, the broker, and the first and last id as strings in block_start and block_end.`,
    why: 'Older brokers take their blocks from this znode themselves.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: { ...zk, since: '3.9' },
    seenBy: ['wire'],
    source: [`${DATA}#ProducerIdBlockZNode`, 'KIP-730'],
  }),
  'STM-039': must({
    title: 'An invalid request for a topic writes no znode',
    text: `CreateTopics MUST return INVALID_REQUEST (42) for __cluster_metadata, INVALID_CONFIG (40) for a configuration with a
      null value, and INVALID_REPLICA_ASSIGNMENT (39) for partitions with different numbers of replicas. DeleteTopics MUST
      return INVALID_REQUEST (42) for a topic with both name and id. Such a request MUST NOT create or delete a znode of the
      topic.`,
    why: 'The controller does not validate again what it reads from ZooKeeper.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { ...zk, since: '3.9' },
    seenBy: ['wire'],
    source: [`${ZK_ADMIN_MANAGER}#createTopics`],
  }),
});
