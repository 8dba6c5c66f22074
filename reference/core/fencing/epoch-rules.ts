/**
 * The error that a receiver returns when an epoch in a request differs from its own. The table covers the
 * leader, partition, broker and controller epochs of the requests below. Producer, quorum and group epochs,
 * and the leader epoch in LeaderAndIsr, are checked in their own modules.
 *
 *     const error = fenced('AlterPartition.leaderEpoch', request.leaderEpoch, partition.leaderEpoch);
 *     if (error !== 'NONE') return errorCodes[error];
 *
 * Shape   a rule for each field of a request, and one function that applies it.
 * Units   epochs; the name of each row says which one.
 * Errors  the result is a protocol error, or `NONE`.
 * Source  kafka@1eb7644:core/src/main/scala/kafka/cluster/Partition.scala#checkCurrentLeaderEpoch,
 *         core/src/main/scala/kafka/cluster/Replica.scala#updateFetchStateOrThrow,
 *         metadata/src/main/java/org/apache/kafka/controller/ReplicationControlManager.java#validateAlterPartitionData;
 *         KIP-320, KIP-497, KIP-903
 */
import type { ErrorName } from '../../../spec/protocol/errors.ts';

interface EpochRule {
  /** The request is older than what the receiver knows. */
  readonly lower: ErrorName;
  /** The receiver is behind, or the sender is wrong. */
  readonly higher: ErrorName;
  /** The value that means "absent". */
  readonly absent?: number;
}

const rules = {
  // Fetch, ListOffsets and OffsetForLeaderEpoch to the leader of a partition. Any negative epoch but −1 is an
  // old one. FET-010, LOF-011, LOF-014, OLE-006
  currentLeaderEpoch: { lower: 'FENCED_LEADER_EPOCH', higher: 'UNKNOWN_LEADER_EPOCH', absent: -1 },
  // The leader may learn of a new registration after the broker has begun to fetch.
  'Fetch.replicaEpoch': { lower: 'NOT_LEADER_OR_FOLLOWER', higher: 'NONE', absent: -1 }, // FEN-001
  // BrokerHeartbeat, AlterPartition and other requests of a registered broker to the controller
  brokerEpoch: { lower: 'STALE_BROKER_EPOCH', higher: 'STALE_BROKER_EPOCH' }, // FEN-002
  'AlterPartition.leaderEpoch': { lower: 'FENCED_LEADER_EPOCH', higher: 'NOT_CONTROLLER' }, // FEN-003
  'AlterPartition.partitionEpoch': { lower: 'INVALID_UPDATE_VERSION', higher: 'NOT_CONTROLLER' }, // FEN-003
  // LeaderAndIsr, UpdateMetadata and StopReplica of a controller in ZooKeeper mode. It may know a new
  // registration before the broker does.
  'control.brokerEpoch': { lower: 'STALE_BROKER_EPOCH', higher: 'NONE', absent: -1 },
  'control.controllerEpoch': { lower: 'STALE_CONTROLLER_EPOCH', higher: 'NONE' },
  'StopReplica.leaderEpoch': { lower: 'FENCED_LEADER_EPOCH', higher: 'NONE', absent: -1 },
  // FEN-004
  'AlterPartition.isr.brokerEpoch': { lower: 'INELIGIBLE_REPLICA', higher: 'INELIGIBLE_REPLICA', absent: -1 },
} as const satisfies Readonly<Record<string, EpochRule>>;

export type EpochField = keyof typeof rules;

/** Compares an epoch in a request with the receiver's own, and returns the error of that field, or `NONE`. */
export function fenced(field: EpochField, given: number, own: number): ErrorName {
  const rule: EpochRule = rules[field];
  if (given === own || given === rule.absent) return 'NONE';
  return given < own ? rule.lower : rule.higher;
}
