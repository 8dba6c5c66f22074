/**
 * Requirements of the failover in ZooKeeper mode: what a new controller does first.
 *
 * Shape   spliced by id into `spec/text/30-controller-election.md`.
 */
import { area, must } from './define.ts';

const CONTROLLER = 'kafka@3.9.2:core/src/main/scala/kafka/controller/KafkaController.scala';
const zk = { modes: ['zk'], since: '2.8', until: '4.0' } as const;

/** Append only: a number is never given twice. */
export const fov = area('FOV', {
  'FOV-001': must({
    title: 'A new controller first sends the list of live brokers',
    text: `The first request of a new controller to each broker MUST be UpdateMetadata with the live brokers.`,
    why: 'A follower that does not know the address of its leader cannot follow it.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${CONTROLLER}#onControllerFailover`],
    observed: ['3.9.2: as stated, without partitions'],
  }),
  'FOV-002': must({
    title: 'A new controller sends each broker its replicas again',
    text: `After its election a controller MUST send each live broker LeaderAndIsr with every partition that has a replica
      on it, and UpdateMetadata with all partitions.`,
    why: 'The former controller may have failed between its write to ZooKeeper and its request to the broker.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [
      `${CONTROLLER}#onControllerFailover`,
      'kafka@3.9.2:core/src/main/scala/kafka/controller/ReplicaStateMachine.scala#startup',
    ],
    observed: [
      '3.9.2: as stated; a broker answers STALE_CONTROLLER_EPOCH for each partition that it knows already',
    ],
  }),
  'FOV-003': must({
    title: 'A new controller completes operations that are in progress',
    text: `After its election a controller MUST elect leaders for partitions of /brokers/topics that have no state
      yet, delete the topics in /admin/delete_topics, and continue the reassignments that the topic znodes
      contain. A partition without a live replica waits (STM-004). A deletion can be switched off (STM-021),
      or wait for a lost broker (FOV-006) or a reassignment (STM-030).`,
    why: 'The former controller may have failed in the middle of each of them.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${CONTROLLER}#initializeControllerContext`, `${CONTROLLER}#onControllerFailover`],
  }),
  'FOV-004': must({
    title: 'A new controller notices the brokers that were lost before its election',
    text: `A new controller MUST replace leaders whose brokers have no znode by live in-sync replicas, and remove
      such brokers from each ISR that has another member. A partition without a live in-sync replica MUST have
      no leader until one returns, unless an unclean election gives it one (ELE-032). The state of a partition
      whose replicas are all live MUST stay as it is, unless it has no leader, or an operation on it is
      pending (FOV-003, FOV-005).`,
    why: 'The former controller is often one of the lost brokers.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${CONTROLLER}#onControllerFailover`],
  }),
  'FOV-005': must({
    title: 'A new controller processes pending admin znodes and notifications',
    text: `A new controller MUST begin the reassignments in /admin/reassign_partitions, carry out and delete
      /admin/preferred_replica_election, and delete the children of /isr_change_notification and /log_dir_event_notification.`,
    why: 'No watch reports a znode that exists already.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${CONTROLLER}#onControllerFailover`],
  }),
  'FOV-006': must({
    title: 'A new controller resumes a topic deletion and waits for lost brokers',
    text: `If delete.topic.enable is true, and a topic in /admin/delete_topics has a replica on a broker without a
      znode, a new controller MUST keep the znode of the topic, and MUST delete the topic when the brokers of
      all its replicas have registered.`,
    why: 'The broker would otherwise keep records of a topic that no longer exists.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${CONTROLLER}#fetchTopicDeletionsInProgress`],
  }),
  'FOV-007': must({
    title: 'A new controller writes /feature only to enable it',
    text: `With an inter.broker.protocol.version of 2.7 or later, a new controller MUST change the status in /feature from 0 to 1.
      It MUST NOT write a znode that a controller of its release has enabled.`,
    why: 'Clients see the version of this znode as the epoch of the finalized features.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${CONTROLLER}#enableFeatureVersioning`, 'KIP-584'],
  }),
});
