/**
 * Requirements of reassignment: the replicas of a partition move to other brokers while clients use it.
 *
 * Shape   spliced by id into `spec/text/22-reassignment.md`.
 * Units   broker ids.
 */

import { area, must } from './define.ts';
import { inklessFeatures, redpandaDocs } from './other-brokers.ts';

const REPLICATION =
  'kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/ReplicationControlManager.java';
const REPLICAS =
  'kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/PartitionReassignmentReplicas.java';
const BUILDER = 'kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/PartitionChangeBuilder.java';
const bothModes = { modes: ['zk', 'kraft'], since: '2.8' } as const;
const kraft = { modes: ['kraft'], since: '3.3' } as const;

/** Append only: a number is never given twice. */
export const ras = area('RAS', {
  'RAS-001': must({
    title: 'An invalid list of replicas is rejected',
    text: `AlterPartitionReassignments MUST return INVALID_REPLICA_ASSIGNMENT (39) for a partition whose new replicas are
      an empty list, name a broker twice or name one that is not registered.`,
    why: 'The partition would wait for a replica that never comes.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'invalid',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${REPLICATION}#changePartitionReassignment`, 'KIP-455'],
    observed: ['4.3.1: as stated'],
  }),
  'RAS-002': must({
    title: 'Old replicas stay until the new ones are in sync',
    text: `While a reassignment is in progress, Metadata MUST show the old replicas and the new ones together.`,
    why: 'The partition keeps its replication factor at every moment.',
    profile: 'isr',
    harm: 'data',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire', 'lifecycle'],
    source: [`${REPLICAS}#replicas`, 'KIP-455'],
    observed: ['4.3.1: as stated'],
  }),
  'RAS-003': must({
    title: 'A reassignment ends when all new replicas are in sync',
    text: `A reassignment MUST end, and the old replicas MUST be removed, when all requested replicas are in the ISR. It MUST
      NOT end before every replica that it adds is in the ISR. RAS-011 has the rule for a replica that stays and is down.`,
    why: 'Completing a reassignment earlier would leave fewer copies of acknowledged records than the topic asks for.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire', 'lifecycle'],
    source: [`${REPLICAS}#maybeCompleteReassignment`, 'KIP-455'],
    observed: ['4.3.1: as stated'],
  }),
  'RAS-004': must({
    title: 'The leader epoch increases when a replica is removed',
    text: `When a reassignment removes a replica, the leader epoch MUST increase, even if the leader stays.`,
    why: 'The removed replica can still send requests; the old epoch identifies them.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${BUILDER}#triggerLeaderEpochBumpForReplicaReassignmentIfNeeded`],
    observed: ['4.3.1: also when a reassignment is cancelled'],
  }),
  'RAS-005': must({
    title: 'A reassignment can be cancelled',
    text: `AlterPartitionReassignments without replicas MUST restore the replicas from before the reassignment, and MUST
      return NO_REASSIGNMENT_IN_PROGRESS (85) if there is none.`,
    why: 'Operators need a way to stop a reassignment that overloads the brokers.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${REPLICATION}#cancelPartitionReassignment`, 'KIP-455'],
    observed: ['4.3.1: as stated'],
  }),
  'RAS-006': must({
    title: 'ListPartitionReassignments lists the reassignments in progress',
    text: `ListPartitionReassignments MUST list each partition whose reassignment is in progress, with all its replicas,
      and no other partition.`,
    why: 'Tools poll ListPartitionReassignments to wait for a reassignment to complete.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${REPLICATION}#listPartitionReassignments`, 'KIP-455'],
    observed: ['4.3.1: as stated'],
  }),
  'RAS-007': must({
    title: 'Throttled replicas are copied at a limited rate',
    text: `A replica that is not in the ISR MUST NOT get more bytes per second on average than
      leader.replication.throttled.rate of the leader's broker, if leader.replication.throttled.replicas of the topic names
      the leader, and than follower.replication.throttled.rate of its own broker, if follower.replication.throttled.replicas
      names the replica. The copy MUST still complete.`,
    why: 'Copying many partitions without a throttle would take bandwidth from producers and consumers.',
    profile: 'isr',
    harm: 'other',
    trigger: 'fault',
    settings: ['follower.replication.throttled.replicas', 'leader.replication.throttled.replicas'],
    applies: bothModes,
    seenBy: ['wire'],
    source: [
      'kafka 4.3.1: core/src/main/scala/kafka/server/ReplicaManager.scala#shouldLeaderThrottle',
      'kafka 4.3.1: core/src/main/scala/kafka/server/RemoteLeaderEndPoint.scala#shouldFollowerThrottle',
      'KIP-73',
    ],
  }),
  'RAS-008': must({
    title: 'In-sync replicas are not throttled',
    text: `A replica in the ISR MUST get new records at once, even if it is throttled and the rate is exceeded.`,
    why: 'A throttled in-sync replica would delay every write with acks=all, and then drop out of the ISR.',
    profile: 'isr',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [
      'kafka 4.3.1: core/src/main/scala/kafka/server/ReplicaManager.scala#shouldLeaderThrottle',
      'KIP-73',
    ],
  }),
  'RAS-009': must({
    title: 'A reassignment can be replaced by another',
    text: `An AlterPartitionReassignments for a partition whose reassignment is in progress MUST replace it.`,
    why: 'An operator who corrects a plan should not have to wait for the wrong one.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire', 'lifecycle'],
    source: [`${REPLICATION}#changePartitionReassignment`, 'KIP-455'],
    status: { withdrawn: 'Apache Kafka 4.3.1 does not end every such reassignment: see AMB-RAS-1.' },
  }),
  'RAS-010': must({
    title: 'A repeated reassignment changes nothing',
    text: `After an AlterPartitionReassignments with the replicas of the reassignment that is in progress,
      ListPartitionReassignments MUST still list the partition, and a cancellation MUST restore the replicas from before
      the first request.`,
    why: 'Clients retry a request whose response was lost, and operators run their plan again.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${REPLICATION}#changePartitionReassignment`, 'KIP-455'],
  }),
  'RAS-011': must({
    title: 'A reassignment does not wait for a retained replica that is down',
    text: `An Apache controller MUST end a reassignment that adds at least as many replicas as it removes when the added
      replicas are in the ISR, even if a replica that stays is not. Earlier releases, and ZooKeeper mode, wait for it.
      A reassignment to fewer replicas waits for it too, and so does one that adds the replica that is down.`,
    why: 'Completing the reassignment does not shrink the ISR, and a broker that is down would block every move of its partitions.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '4.3' },
    seenBy: ['wire', 'lifecycle'],
    source: [
      'kafka 4.3.1: metadata/src/main/java/org/apache/kafka/controller/PartitionReassignmentReplicas.java#maybeCompleteReassignment',
      'KAFKA-19975',
    ],
  }),
  'RAS-012': must({
    title: 'A broker that joins gets no replica of an existing partition',
    text: `When a broker joins an Apache cluster, the replicas of the existing partitions MUST stay as they are, even if this
      broker has none of them.`,
    why: 'A move copies a whole log. Operators choose its time and its speed, and their tools rely on the assignment.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire', 'lifecycle'],
    source: [`${REPLICATION}#handleBrokerUnfenced`],
  }),
  'RAS-013': must({
    title: 'AlterPartitionReassignments handles each partition independently',
    text: `AlterPartitionReassignments MUST return UNKNOWN_TOPIC_OR_PARTITION (3) for a partition that does not exist, and
      without allow_replication_factor_change INVALID_REPLICATION_FACTOR (38) for a different number of replicas. It MUST
      reassign the other partitions that it names, and no others.`,
    why: 'One mistake in a plan must neither stop the rest nor go unnoticed.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${REPLICATION}#alterPartitionReassignment`, 'KIP-860'],
  }),
  'RAS-014': must({
    title: 'ListPartitionReassignments returns the adding and removing replicas',
    text: `For each partition, ListPartitionReassignments MUST return the replicas that are being added and those that are being removed.
      With a list of partitions it MUST NOT return others.`,
    why: 'Tools derive the original and the target assignment from the adding and removing replicas.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${REPLICATION}#listPartitionReassignments`],
  }),
  'RAS-015': must({
    title: 'A reassignment cannot be cancelled while only added replicas are in sync',
    text: `If only added replicas are in the ISR and unclean elections are not allowed, a request to cancel the
      reassignment MUST get INVALID_REPLICA_ASSIGNMENT (39), and the reassignment MUST continue.`,
    why: 'The former replicas may be missing acknowledged records.',
    profile: 'isr',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${REPLICATION}#cancelPartitionReassignment`],
  }),
  'RAS-016': must({
    title: 'Cancelling a reassignment removes the added replicas from the ISR',
    text: `When a reassignment is cancelled while former replicas are in the ISR, the controller MUST keep these in the ISR, MUST keep a
      leader that is one of them, and MUST remove the added replicas from the ISR.`,
    why: 'A leader would wait for a replica that no longer exists.',
    profile: 'isr',
    harm: 'client',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${REPLICATION}#cancelPartitionReassignment`],
  }),
  'RAS-017': must({
    title: 'Cancelling a reassignment may cause an unclean election',
    text: `If only added replicas are in the ISR and unclean elections are allowed, an Apache controller MUST accept the
      cancellation of the reassignment. If the broker of the first replica that remains is available, this replica
      MUST become the leader and the whole ISR.`,
    why: 'The topic is configured to prefer availability to its latest records.',
    profile: 'apache',
    harm: 'client',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${REPLICATION}#cancelPartitionReassignment`],
  }),
  'RAS-018': must({
    title: 'A reassignment does not remove the whole ISR',
    text: `If a reassignment only removes replicas, the controller MUST keep it in progress while none of the
      remaining replicas is in the ISR, and MUST accept its cancellation. If the ISR is empty, the
      cancellation may get INVALID_REPLICA_ASSIGNMENT (39) instead.`,
    why: 'The replicas that stay may be missing acknowledged records.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${REPLICATION}#changePartitionReassignment`],
  }),
  'RAS-019': must({
    title: 'Replicas that are being added do not count towards the replication factor',
    text: `Without allow_replication_factor_change, an Apache controller MUST compare the number of new replicas with that of the
      replicas that are not being added, and MUST accept a cancellation.`,
    why: 'During a reassignment Metadata shows more replicas than the partition is meant to have.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '4.1' },
    seenBy: ['wire'],
    source: ['KIP-860'],
  }),
  'RAS-020': must({
    title: 'A reassignment with a timeout of 0 is not started',
    text: `An Apache broker in KRaft mode MUST return REQUEST_TIMED_OUT (7) to AlterPartitionReassignments with a timeout of 0, and
      MUST NOT change the partitions.`,
    why: 'The controller does not start a request whose timeout has expired.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: ['kafka@3.9.2:core/src/main/scala/kafka/server/ControllerApis.scala'],
  }),
  'RAS-021': must({
    title: 'A partition keeps its records and state after a reassignment',
    text: `A reassignment to brokers that had no replica MUST eventually complete, even if compaction has left gaps in the log
      or the log start offset is inside a batch. The partition MUST then have the same records, log start offset, last
      stable offset, aborted transactions and offsets by time, and MUST recognise a retry of the last batch of an idempotent
      producer.`,
    why: 'Operators move partitions while applications use them.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '2.8' },
    seenBy: ['wire'],
    source: [
      'kafka@4.3.1:storage/src/main/java/org/apache/kafka/storage/internals/log/UnifiedLog.java#appendAsFollower',
      redpandaDocs('manage/pages/cluster-maintenance/cluster-balancing.adoc'),
      inklessFeatures,
    ],
  }),
});
