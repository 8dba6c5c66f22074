/**
 * Fencing: which epochs in requests between brokers and controller are refused.
 *
 * Shape   spliced by id into `spec/text/40-fencing.md`.
 * Source  Replica, ReplicationControlManager, ClusterControlManager; KIP-380, KIP-497,
 *         KIP-903.
 */
import { area, must } from './define.ts';

const kraft = { modes: ['kraft'], since: '3.7' } as const;
const bothModes = { modes: ['zk', 'kraft'], since: '3.7' } as const;
const replicationControl =
  'kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/ReplicationControlManager.java';

/** Append only: a number is never given twice. */
export const fen = area('FEN', {
  'FEN-001': must({
    title: 'A Fetch from an earlier registration of a follower is rejected',
    text: `If the replica epoch in a Fetch is not −1 and lower than the broker epoch of this follower in the
      leader's metadata, the leader MUST answer NOT_LEADER_OR_FOLLOWER (6) without records.`,
    why: 'A follower may have lost records when it restarted, so the fetch offsets of its former process must not count.',
    designRule: 'The leader ignores the position that an earlier process of a follower reports.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire', 'lifecycle'],
    source: [
      'kafka@4.3.1:server/src/main/java/org/apache/kafka/server/replica/Replica.java#updateFetchStateOrThrow',
      'KIP-903',
    ],
  }),
  'FEN-002': must({
    title: 'The controller refuses a broker epoch that is not the registered one',
    text: `If the broker epoch in BrokerHeartbeat or AlterPartition differs from that of the registration of the broker,
      the controller MUST answer STALE_BROKER_EPOCH (77) and change nothing.`,
    why: 'A request of a process that was replaced could otherwise change partitions of the new one.',
    designRule: 'The controller refuses the requests of an earlier process of a broker.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire', 'lifecycle'],
    source: [
      'kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/ClusterControlManager.java#checkBrokerEpoch',
      'KIP-380',
    ],
  }),
  'FEN-003': must({
    title: 'AlterPartition requires the current leader epoch and partition epoch',
    text: `In an AlterPartition, a leader epoch below the current one MUST get FENCED_LEADER_EPOCH (74), a partition
      epoch below the current one MUST get INVALID_UPDATE_VERSION (95), and a higher leader epoch or partition epoch
      MUST get NOT_CONTROLLER (41). The partition MUST NOT change. Every change of its leader or ISR MUST raise the
      partition epoch.`,
    why: 'A lower epoch means that the sender is no longer the leader or has stale state. A higher epoch means that the controller is stale.',
    designRule:
      'The controller accepts an ISR only if the leader has based it on the current leader epoch and the current state of the partition.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire', 'lifecycle'],
    source: [`${replicationControl}#validateAlterPartitionData`, 'KIP-497', 'KAFKA-14154'],
  }),
  'FEN-004': must({
    title: 'A replica joins the ISR only with its current broker epoch',
    text: `If AlterPartition names a replica with a broker epoch other than −1 that is not the one registered, the
      controller MUST answer INELIGIBLE_REPLICA (107) for the partition and MUST NOT change it.`,
    why: 'The replica may have been started again without its records after its last Fetch.',
    designRule:
      'The controller refuses an ISR with a follower that has restarted since the leader saw its position.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire', 'lifecycle'],
    source: [`${replicationControl}#ineligibleReplicasForIsr`, 'KIP-903', 'KAFKA-15221'],
  }),
  'FEN-005': must({
    title: 'A late copy of a refused ISR change has no effect',
    text: `After the controller has refused a change of the ISR with INELIGIBLE_REPLICA (107), it MUST NOT accept a copy of
      that request which the leader has sent earlier, on a connection that it opened before.`,
    why: 'After the refusal the leader commits records without the follower. The late copy would add that follower to the ISR.',
    designRule: 'Once the controller has refused a proposal, no other copy of that proposal takes effect.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${replicationControl}#validateAlterPartitionData`, 'KIP-841'],
    observed: ['4.3.1: the controller accepts the late copy (FAULT-34)'],
  }),
});
