/**
 * Requirements of leader election: who leads a partition, and how its ISR changes.
 *
 * Shape   spliced by id into `spec/text/21-election.md`. Numbers from 010 are about AlterPartition, from 020
 *         about ElectLeaders.
 * Units   epochs count up by one.
 */
import { area, must } from './define.ts';

const BUILDER = 'kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/PartitionChangeBuilder.java';
const REPLICATION =
  'kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/ReplicationControlManager.java';
const kraft = { modes: ['kraft'], since: '3.3' } as const;
/** New clusters keep eligible leader replicas since this release. */
const eligible = { modes: ['kraft'], since: '4.1' } as const;
const bothModes = { modes: ['zk', 'kraft'], since: '2.8' } as const;

/** Append only: a number is never given twice. */
export const ele = area('ELE', {
  'ELE-001': must({
    title: 'A new leader holds all acknowledged records',
    text: `The controller MUST elect a replica that is in the ISR and whose broker is neither fenced nor stopping. While
      the ISR is empty, an eligible leader replica takes the place of the ISR.`,
    why: 'A record that was acknowledged with acks=all is on every in-sync replica, and perhaps on no other.',
    designRule:
      'Every election chooses a running member of the ISR, or an eligible leader replica if the ISR is empty.',
    profile: 'isr',
    harm: 'data',
    trigger: 'node-loss',
    applies: bothModes,
    seenBy: ['wire', 'lifecycle'],
    source: [`${BUILDER}#electAnyLeader`, 'KIP-966'],
    observed: ['4.3.1: as stated'],
  }),
  'ELE-002': must({
    title: 'A partition without an in-sync replica has no leader',
    text: `If no replica can be elected cleanly, Metadata MUST show the leader −1 and LEADER_NOT_AVAILABLE (5), unless
      unclean.leader.election.enable is true for the topic, an administrator requests an unclean election, or the last leader
      is elected because no replica is known to have all acknowledged records (ELE-016).`,
    why: 'A leader that was not in sync would delete acknowledged records from the replicas that still have them.',
    designRule: 'Without such a replica the partition has no leader, unless unclean elections are allowed.',
    profile: 'isr',
    harm: 'data',
    trigger: 'node-loss',
    settings: ['unclean.leader.election.enable'],
    applies: bothModes,
    seenBy: ['wire', 'lifecycle'],
    source: [`${BUILDER}#electAnyLeader`, 'KIP-106'],
    observed: [
      '4.3.1: as stated; the last leader alone is elected again after a crash, although the setting is false',
    ],
  }),
  'ELE-033': must({
    title: 'A partition with two replicas survives the loss of one',
    text: `If the leader of a partition is lost while another replica is in the ISR, that replica MUST
      eventually lead, and without an unclean election every later leader MUST return each record that
      was acknowledged or read after a write with acks=−1. This assumes that a replica that was in the
      last ISR keeps its flushed records.`,
    why: 'Unlike a majority, an ISR needs only one surviving replica. The other one may return first, and with an old or empty log.',
    designRule:
      'A partition keeps its records and gets a leader as long as one replica of its last ISR keeps its log.',
    profile: 'isr',
    harm: 'data',
    trigger: 'node-loss',
    applies: { modes: ['zk', 'kraft'], since: '2.8' },
    seenBy: ['wire', 'lifecycle'],
    source: [`${REPLICATION}#handleBrokerFenced`, 'KIP-966'],
  }),
  'ELE-034': must({
    title: 'A lost broker keeps its replicas',
    text: `Unless a reassignment changes them, replica_nodes in Metadata from version 1 on MUST name the same
      brokers before, during and after the loss of a broker.`,
    why: 'Operators find partitions that lack a copy by comparing the ISR with the replicas.',
    profile: 'isr',
    harm: 'other',
    trigger: 'node-loss',
    applies: { modes: ['zk', 'kraft'], since: '2.8' },
    seenBy: ['wire', 'lifecycle'],
    source: [`${REPLICATION}#handleBrokerFenced`],
  }),
  'ELE-003': must({
    title: 'The first in-sync replica in assignment order becomes leader',
    text: `When the leader of a partition is lost, the controller of Apache Kafka MUST elect the first replica in the
      order of the assignment that can be elected.`,
    why: 'Operators spread leaders over brokers by the order of the replicas.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire', 'lifecycle'],
    source: [`${BUILDER}#electAnyLeader`],
    observed: ['4.3.1: as stated'],
  }),
  'ELE-004': must({
    title: 'Without eligible leader replicas the last replica stays in the ISR',
    text: `If the cluster keeps no eligible leader replicas, the controller MUST NOT remove the last replica from
      an ISR, except by an unclean election (ELE-032, RAS-017).`,
    why: 'With an empty ISR the controller would no longer know which replica has all acknowledged records.',
    designRule: 'Without eligible leader replicas, the last member of an ISR stays in it.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['mechanism'],
    source: [`${BUILDER}#build`],
  }),
  'ELE-005': must({
    title: 'Each election raises the leader epoch by one',
    text: `When the leader of a partition changes, even to none, the leader epoch in Metadata MUST be one larger than
      before. In KRaft mode of release 4 with a metadata.version of at least 3.6, a change that keeps the leader and all
      replicas MUST keep the leader epoch.`,
    why: 'Replicas compare epochs to find the records that only a lost leader had.',
    designRule: 'Every change of the leader raises the leader epoch.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire', 'lifecycle'],
    source: [
      `${BUILDER}#tryElection`,
      `${BUILDER}#triggerLeaderEpochBumpForIsrShrinkIfNeeded`,
      'KIP-101',
      'KIP-320',
    ],
    observed: ['4.3.1: as stated'],
  }),
  'ELE-006': must({
    title: 'No metadata record is written for an unchanged partition',
    text: `The controller MUST NOT write a metadata record for a partition whose leader, recovery state and lists of replicas stay as they
      are.`,
    why: 'Each partition change record raises the partition epoch, and a leader with the old epoch could not change the ISR.',
    profile: 'internal',
    harm: 'other',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['mechanism'],
    source: [`${BUILDER}#changeRecordIsNoOp`],
  }),
  'ELE-010': must({
    title: 'A replica on a fenced or stopping broker cannot join the ISR',
    text: `AlterPartition MUST return INELIGIBLE_REPLICA (107) for a partition, and MUST NOT change it, if a replica of the new
      ISR is on a broker that is fenced, stopping or not registered.`,
    why: 'The controller has just removed the replica. Its leader must not add it again before the broker is back.',
    designRule: 'The controller refuses an ISR with a replica whose broker is fenced or stopping.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${REPLICATION}#ineligibleReplicasForIsr`, 'KIP-841'],
    observed: ['4.3.1, 3.9.2: as stated'],
  }),
  'ELE-011': must({
    title: 'AlterPartition tells a leader that a completed reassignment has replaced it',
    text: `If a change of the ISR completes a reassignment that removes the leader, AlterPartition MUST return
      NEW_LEADER_ELECTED (108).`,
    why: 'A leader that the reassignment has removed must stop leading instead of applying the new ISR.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${REPLICATION}#alterPartition`, 'KIP-841'],
  }),
  'ELE-012': must({
    title: 'Only the leader changes the ISR',
    text: `AlterPartition from a broker that does not lead the partition MUST get INVALID_REQUEST (42) for the partition, and
      MUST NOT change it.`,
    why: 'Only the leader knows the progress of the other replicas.',
    designRule: 'Only the leader proposes changes of the ISR.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${REPLICATION}#validateAlterPartitionData`, 'KIP-497'],
  }),
  'ELE-013': must({
    title: 'An invalid ISR is rejected',
    text: `AlterPartition MUST return INVALID_REQUEST (42) for a partition, and MUST NOT change it, if the new ISR is empty,
      does not contain the leader, names a replica twice, or names a broker that has no replica of the partition.`,
    why: 'Any member of the ISR can be elected, so the ISR has to consist of actual replicas, including the leader.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${REPLICATION}#validateAlterPartitionData`, 'KIP-497'],
  }),
  'ELE-014': must({
    title: 'A leader can complete its recovery but cannot start one',
    text: `AlterPartition with leader_recovery_state=1 MUST get INVALID_REQUEST (42) for the partition, and MUST NOT change it,
      if the partition is recovered or the new ISR has more than one replica.`,
    why: 'Only an unclean election begins a recovery. Until it ends, the other replicas may have other records.',
    profile: 'internal',
    harm: 'other',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${REPLICATION}#validateAlterPartitionData`, 'KIP-704'],
  }),
  'ELE-015': must({
    title: 'A replica whose broker crashed is not an eligible leader',
    text: `When a broker registers with a previous_broker_epoch that is not its last broker epoch, the controller MUST NOT
      elect its replica of a partition without an in-sync replica while another replica may have all acknowledged
      records, unless unclean elections are allowed.`,
    why: 'Records that the broker had not flushed may be lost. The other replica can still return with all records.',
    designRule:
      'With eligible leader replicas, a broker that has crashed is not elected while another replica may have all records.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: eligible,
    seenBy: ['wire', 'lifecycle'],
    source: [`${REPLICATION}#handleBrokerShutdown`, 'KIP-966', 'KAFKA-18106'],
    observed: ['4.3.1: as stated'],
  }),
  'ELE-016': must({
    title: 'The last leader is elected when its broker is unfenced',
    text: `If no replica of a partition is known to have all acknowledged records, an Apache controller MUST elect the last
      leader, and MUST NOT elect it while its broker is fenced.`,
    why: 'The last leader had all committed records before it failed, but clients cannot reach a leader whose broker is fenced.',
    profile: 'apache',
    harm: 'client',
    trigger: 'fault',
    applies: eligible,
    seenBy: ['wire', 'lifecycle'],
    source: [`${BUILDER}#canElectLastKnownLeader`, 'KIP-966', 'KAFKA-19522'],
    observed: ['4.3.1: as stated'],
  }),
  'ELE-020': must({
    title: 'ElectLeaders reports partitions that need no election',
    text: `ElectLeaders MUST return ELECTION_NOT_NEEDED (84) for a partition that its preferred replica leads already,
      and for an unclean election of a partition that has a leader.`,
    why: 'Tools that balance leaders repeat the request, and treat ELECTION_NOT_NEEDED as success.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '2.8' },
    seenBy: ['wire'],
    source: [`${REPLICATION}#electLeader`, 'KIP-460'],
    observed: ['4.3.1: as stated'],
  }),
  'ELE-021': must({
    title: 'A preferred leader that is not in sync is not elected',
    text: `ElectLeaders MUST return PREFERRED_LEADER_NOT_AVAILABLE (80) if the preferred replica of a partition cannot be
      elected cleanly, and MUST keep the leader.`,
    why: 'Balancing leaders must not cost records.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire', 'lifecycle'],
    source: [`${REPLICATION}#electLeader`, 'KIP-460'],
    observed: ['4.3.1: as stated'],
  }),
  'ELE-022': must({
    title: 'Leadership returns to the preferred replica automatically',
    text: `If auto.leader.rebalance.enable is true, the controller MUST elect the preferred replica of a partition that it
      does not lead, once it is in sync. The controller checks this every leader.imbalance.check.interval.seconds.`,
    why: 'After a rolling restart, the broker that was restarted last would otherwise lead no partitions.',
    profile: 'isr',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${REPLICATION}#maybeBalancePartitionLeaders`],
  }),
  'ELE-023': must({
    title: 'Enabling unclean elections gives a leaderless partition a leader',
    text: `If unclean.leader.election.enable becomes true for a topic with a partition that has no leader, the controller MUST
      elect any replica whose broker is available, in KRaft mode within unclean.leader.election.interval.ms.`,
    why: 'An operator accepts the loss of records to make the partition available again.',
    profile: 'isr',
    harm: 'client',
    trigger: 'fault',
    settings: ['unclean.leader.election.enable'],
    applies: { modes: ['zk', 'kraft'], since: '3.9' },
    seenBy: ['wire', 'lifecycle'],
    source: [`${REPLICATION}#maybeElectUncleanLeaders`, 'KIP-106'],
  }),
  'ELE-017': must({
    title: 'A lower min.insync.replicas loses no acknowledged record',
    text: `When min.insync.replicas is lowered and records are then acknowledged with acks=−1 while a replica is down, these
      records MUST be there after all replicas have returned, in whatever order they return, unless unclean elections are
      allowed.`,
    why: 'A replica that left an ISR below the minimum had all records only as long as this minimum held.',
    designRule:
      'After the minimum was lowered, no replica is elected that lacks a record which was committed under the new minimum.',
    profile: 'isr',
    harm: 'data',
    trigger: 'fault',
    settings: ['min.insync.replicas'],
    applies: bothModes,
    seenBy: ['wire', 'lifecycle'],
    source: [
      'kafka 4.3.1: metadata/src/main/java/org/apache/kafka/controller/ConfigurationControlManager.java#createClearElrRecordsAsNeeded',
      'KIP-966',
    ],
  }),
  'ELE-018': must({
    title: 'With eligible leader replicas, all brokers have the same min.insync.replicas',
    text: `A cluster with eligible leader replicas MUST return INVALID_CONFIG (40) for a request that
      sets min.insync.replicas for one broker, or removes it from the cluster-wide default.`,
    why: 'A leader with a lower minimum than the controller commits records that an eligible replica does not have.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    settings: ['min.insync.replicas'],
    applies: eligible,
    seenBy: ['wire'],
    source: [
      'kafka 4.3.1: metadata/src/main/java/org/apache/kafka/controller/ConfigurationControlManager.java#validateAlterConfig',
      'KIP-966',
    ],
  }),
  'ELE-024': must({
    title: 'The value of unclean.leader.election.enable is case-insensitive',
    text: `An Apache controller MUST elect a replica outside the ISR for a topic with unclean.leader.election.enable=TRUE, as
      it does with true.`,
    why: 'The broker accepts TRUE as a valid value, so the operator relies on it when the last in-sync replica is lost.',
    profile: 'apache',
    harm: 'client',
    trigger: 'fault',
    settings: ['unclean.leader.election.enable'],
    applies: bothModes,
    seenBy: ['wire', 'lifecycle'],
    source: ['kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/config/ConfigDef.java#parseType'],
  }),
  'ELE-025': must({
    title: 'AlterPartition returns the new state of each partition',
    text: `For each change that it accepts, AlterPartition MUST return the leader, leader epoch and ISR of the partition,
      and a partition epoch that is higher by 1. It MUST return UNKNOWN_TOPIC_ID (100) for an unknown topic and
      UNKNOWN_TOPIC_OR_PARTITION (3) for an unknown partition, and MUST apply the changes to the other partitions.`,
    why: 'The leader sends the returned partition epoch with its next ISR change.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${REPLICATION}#alterPartition`],
  }),
  'ELE-026': must({
    title: 'A requested unclean election elects any replica that is neither fenced nor stopping',
    text: `An unclean election by ElectLeaders for a partition without a leader MUST elect a replica whose broker is
      neither fenced nor stopping, and MUST make it the whole ISR. The partition MUST be recovering until this leader
      reports that it has recovered. Without such a replica it MUST return ELIGIBLE_LEADERS_NOT_AVAILABLE (83). Every
      other unclean election MUST also begin a recovery, and other changes MUST NOT.`,
    why: 'The replicas that had all records may never return.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${REPLICATION}#electLeaders`, 'KIP-460', 'KIP-704'],
  }),
  'ELE-027': must({
    title: 'ElectLeaders handles each partition independently',
    text: `ElectLeaders MUST return UNKNOWN_TOPIC_OR_PARTITION (3) for a partition that does not exist, and MUST hold the
      elections of the other partitions that it names, and no others. With a null list of partitions it MUST hold
      all elections that are needed, and MUST NOT list a partition that needed none.`,
    why: 'Tools report each listed partition to the operator.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${REPLICATION}#electLeaders`, 'KIP-183'],
  }),
  'ELE-028': must({
    title: 'ElectLeaders refuses an unknown type of election',
    text: `An Apache controller in KRaft mode MUST return INVALID_REQUEST (42) to ElectLeaders with an election_type other than 0 and 1.`,
    why: 'Treating an unknown type as an unclean election could lose records.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${REPLICATION}#electLeaders`],
  }),
  'ELE-029': must({
    title: 'A replica that leaves an ISR below the minimum stays eligible',
    text: `A replica that leaves the ISR and stays in the assignment MUST become an eligible leader replica if the
      ISR then has fewer replicas than the effective minimum (ISR-005), unless it leaves because its broker
      has registered after a crash (ELE-015) or was unregistered (ELE-039). While its broker keeps its
      registration it MUST stay eligible until it rejoins the ISR, the ISR reaches that minimum again, or the
      minimum changes (ELE-030). While the partition has no leader, its last leader MUST be its last known
      leader. DescribeTopicPartitions MUST show both the eligible leader replicas and the last known leader.
      An unclean election MUST end the eligibility of all replicas, and every election MUST clear the last
      known leader.`,
    why: 'No record is committed while the ISR is below the minimum, so a replica that left it at that point has all committed records.',
    designRule:
      'With eligible leader replicas, a replica that leaves an ISR below the minimum stays eligible until the ISR has the minimum again, or until an unclean election.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    settings: ['min.insync.replicas'],
    applies: eligible,
    seenBy: ['wire'],
    source: [`${BUILDER}#maybePopulateTargetElr`, 'KIP-966'],
    ambiguity: 'AMB-ELE-1',
  }),
  'ELE-030': must({
    title: 'A change of min.insync.replicas ends the eligibility of replicas',
    text: `When min.insync.replicas of a topic changes, the controller MUST clear the eligible leader replicas
      of this topic and of no other. It MUST accept a change of the cluster-wide default, and then clear those
      of all topics. This does not apply to a partition without an in-sync replica (ELE-036).`,
    why: 'With a lower minimum, records are committed that the eligible leader replicas do not have.',
    designRule:
      'With eligible leader replicas, a change of the minimum ends the eligibility in every partition that has an ISR.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    settings: ['min.insync.replicas'],
    applies: eligible,
    seenBy: ['wire'],
    source: ['KIP-966'],
  }),
  'ELE-031': must({
    title: 'Enabling eligible leader replicas leaves one min.insync.replicas for all brokers',
    text: `At level 0 of eligible.leader.replicas.version the controller MUST NOT make a replica eligible, and
      ELE-018 does not apply. When the level rises to 1, the controller MUST remove min.insync.replicas from
      each broker, and make its own value the cluster-wide default if there is none.`,
    why: 'The controller decides eligibility by a single value of min.insync.replicas, so all leaders must use that value.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    settings: ['min.insync.replicas'],
    applies: eligible,
    seenBy: ['wire'],
    source: ['KIP-966'],
  }),
  'ELE-035': must({
    title: 'A higher min.insync.replicas loses no acknowledged record',
    text: `When min.insync.replicas is raised and the leader learns of it late, the records that the leader acknowledges with
      acks=−1 MUST survive its loss, unless unclean elections are allowed.`,
    why: 'The controller keeps a replica eligible because it assumes that the leader commits nothing below the new minimum.',
    designRule:
      'A leader never combines a new ISR with an older minimum than the controller has used for it.',
    profile: 'isr',
    harm: 'data',
    trigger: 'fault',
    settings: ['min.insync.replicas'],
    applies: kraft,
    seenBy: ['wire', 'lifecycle'],
    source: [
      'KIP-966',
      'kafka 4.3.1: core/src/main/scala/kafka/cluster/Partition.scala#handleAlterPartitionUpdate',
    ],
    observed: ['3.9.2: as stated', '4.3.1: the records are lost (FAULT-26)'],
  }),
  'ELE-036': must({
    title: 'A partition without a leader recovers after a change of min.insync.replicas',
    text: `If min.insync.replicas changes while the brokers of all replicas of a partition are stopped, the partition MUST get
      a leader when they have returned, even if unclean elections are not allowed.`,
    why: 'Operators change the minimum during an outage, and the last leader still has every committed record.',
    designRule: 'A partition without an ISR keeps a candidate when the minimum changes.',
    profile: 'isr',
    harm: 'client',
    trigger: 'fault',
    settings: ['min.insync.replicas'],
    applies: bothModes,
    seenBy: ['wire', 'lifecycle'],
    source: [
      'KIP-966',
      'kafka 4.3.1: metadata/src/main/java/org/apache/kafka/controller/ReplicationControlManager.java#removeTopicElrs',
    ],
    observed: ['3.9.2: as stated', '4.3.1: the partition stays without a leader (FAULT-27)'],
  }),
  'ELE-032': must({
    title: 'An unclean election gives a partition to a replica outside the ISR',
    text: `If a partition has no leader and the broker of a replica outside the ISR is running, this replica
      MUST become the leader and the whole ISR when unclean.leader.election.enable is true for the topic, and
      after ElectLeaders with the type UNCLEAN. While no broker with a replica is running, this request MUST
      get ELIGIBLE_LEADERS_NOT_AVAILABLE (83).`,
    why: 'An operator may prefer the loss of records to a partition that is unavailable.',
    profile: 'isr',
    harm: 'client',
    trigger: 'fault',
    settings: ['unclean.leader.election.enable'],
    applies: { modes: ['zk', 'kraft'], since: '2.8' },
    seenBy: ['wire', 'lifecycle'],
    source: ['KIP-460', `${REPLICATION}#electLeader`],
  }),
  'ELE-037': must({
    title: 'An eligible replica that will commit alone is the only eligible one',
    text: `If min.insync.replicas is lowered to 1 while a partition has no leader, and one of its eligible leader replicas
      then leads and commits records alone, the controller MUST NOT elect another of them cleanly until it has
      rejoined the ISR.`,
    why: 'The other replicas were eligible only because nothing could be committed without them.',
    designRule:
      'With eligible leader replicas, a leader that can commit alone ends the eligibility of all others.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    settings: ['min.insync.replicas'],
    applies: bothModes,
    seenBy: ['wire', 'lifecycle'],
    source: ['KIP-966', `${REPLICATION}#removeTopicElrs`],
    observed: ['4.3.1: the controller elects none of the replicas (FAULT-27)'],
  }),
  'ELE-038': must({
    title: 'A replica that leaves the assignment is no longer eligible',
    text: `When a reassignment removes a replica, it MUST cease to be an eligible leader replica: if its broker is assigned to
      the partition again, the controller MUST NOT elect it cleanly until it has joined the ISR.`,
    why: 'The broker deletes the removed replica, and begins with an empty log when it gets the partition again.',
    designRule: 'With eligible leader replicas, a replica that leaves the assignment is no longer eligible.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire', 'lifecycle'],
    source: ['KIP-966', `${BUILDER}#maybePopulateTargetElr`],
    observed: ['4.3.1: the replica stays eligible, and is elected (FAULT-33)'],
  }),
  'ELE-039': must({
    title: 'A broker that was unregistered is not an eligible leader',
    text: `If a broker was unregistered, and a process registers with its id and without the epoch of a clean stop, the
      controller MUST NOT elect its replicas cleanly until they have joined the ISR.`,
    why: 'The controller has forgotten the last broker epoch, and the new process may run on another machine with an empty disk.',
    designRule:
      'With eligible leader replicas, a broker whose registration is removed is no longer eligible.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: eligible,
    seenBy: ['wire'],
    source: [
      'kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/ClusterControlManager.java#registerBroker',
      'KIP-966',
    ],
  }),
  'ELE-040': must({
    title: 'Switching eligible leader replicas off leaves no stale candidate',
    text: `After eligible leader replicas were switched off, the controller MUST NOT cleanly elect a replica that was eligible
      before, if the ISR has since had the effective minimum without it.`,
    why: 'The leader has committed records that this replica lacks.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: eligible,
    seenBy: ['wire'],
    source: [
      'kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/PartitionChangeBuilder.java#maybeUpdateRecordElr',
    ],
    observed: ['4.3.1: the replica is elected if a lower minimum has made the ISR large enough (FAULT-38)'],
  }),
});
