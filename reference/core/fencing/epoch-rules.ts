/**
 * Epoch fencing: how the cluster ignores a node that acts in a role that it has lost.
 *
 * A node that is paused looks like one that has crashed, so its role goes to another. When it resumes, it is
 * a *zombie*. It cannot notice that in time, because it may be paused just after it has checked its role. So
 * the receiver decides: each change of a role raises an *epoch*, and each request carries its sender's epoch.
 *
 *     broker 3   controller, epoch 1 ── paused ───────────────── resumes, and sends epoch 1 ──✗
 *     broker 1                          elected, sends epoch 2 ─┐                             │
 *     broker 2                                                  └→ remembers 2 ──── refuses ──┘
 *
 * 1. Broker 3, the controller in ZooKeeper mode, is paused. Its session expires, which deletes `/controller`.
 * 2. Broker 1 creates `/controller`, and raises `/controller_epoch` to 2 (`zk-controller/election.ts`).
 * 3. It sends UpdateMetadata with epoch 2 to the brokers, which remember that epoch.
 * 4. Broker 3 resumes, and sends a LeaderAndIsr from its queue, with epoch 1. The brokers answer
 *    STALE_CONTROLLER_EPOCH, and change nothing (`leader-and-isr/control-fence.ts`).
 * 5. It tries to store a partition's state. Each write checks the version of `/controller_epoch`, and that
 *    has changed in step 2, so ZooKeeper refuses it (`zk-controller/control.ts`).
 * 6. It learns that its session has expired, resigns, and registers as an ordinary broker.
 *
 * The invariant: once a receiver has seen an epoch, no request with a lower one changes its state. A broker
 * that gets the request of step 4 before that of step 3 accepts it. That does no harm: a controller sends
 * only states that it has stored, so its successor has read them, and sends the same or newer ones.
 *
 * The table below applies this to the epochs of controllers, leaders, partition states and broker processes.
 * A paused KRaft controller is fenced by the quorum's epoch (`cluster/quorum/election.ts`). The epochs of
 * producers and groups, and the leader epoch in LeaderAndIsr, are checked in their own modules too.
 *
 * Source  kafka@4.3.1:core/src/main/scala/kafka/cluster/Partition.scala#checkCurrentLeaderEpoch,
 *         server/src/main/java/org/apache/kafka/server/replica/Replica.java#updateFetchStateOrThrow,
 *         metadata/src/main/java/org/apache/kafka/controller/ReplicationControlManager.java#validateAlterPartitionData;
 *         KIP-320, KIP-497, KIP-903
 */
import type { ErrorName } from '../../../spec/protocol/errors.ts';

interface EpochRule {
  /** The request is older than what the receiver knows. */
  readonly lower: ErrorName;
  /** The receiver's epoch is out of date, or the sender is wrong. */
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
export function checkEpoch(field: EpochField, given: number, own: number): ErrorName {
  const rule: EpochRule = rules[field];
  if (given === own || given === rule.absent) return 'NONE';
  return given < own ? rule.lower : rule.higher;
}
