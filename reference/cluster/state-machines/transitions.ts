/**
 * The states of partitions and replicas in the controller of ZooKeeper mode, and which may follow which.
 *
 * Shape   two tables: a state → the states before it. The chapter has the same tables, and a test compares
 *         them.
 * Errors  none: the callers ignore a change that the table does not have.
 * Source  kafka@3.9:core/src/main/scala/kafka/controller/PartitionStateMachine.scala#PartitionState,
 *         ReplicaStateMachine.scala#ReplicaState
 */

export type PartitionState = 'NonExistentPartition' | 'NewPartition' | 'OnlinePartition' | 'OfflinePartition';

export const partitionStatesBefore: Readonly<Record<PartitionState, readonly PartitionState[]>> = {
  NonExistentPartition: ['OfflinePartition'],
  NewPartition: ['NonExistentPartition'],
  OnlinePartition: ['NewPartition', 'OnlinePartition', 'OfflinePartition'],
  OfflinePartition: ['NewPartition', 'OnlinePartition', 'OfflinePartition'],
};

export type ReplicaState =
  | 'NonExistentReplica'
  | 'NewReplica'
  | 'OnlineReplica'
  | 'OfflineReplica'
  | 'ReplicaDeletionStarted'
  | 'ReplicaDeletionSuccessful'
  | 'ReplicaDeletionIneligible';

const RUNNING_OR_LOST: readonly ReplicaState[] = [
  'NewReplica',
  'OnlineReplica',
  'OfflineReplica',
  'ReplicaDeletionIneligible',
];

export const replicaStatesBefore: Readonly<Record<ReplicaState, readonly ReplicaState[]>> = {
  NonExistentReplica: ['ReplicaDeletionSuccessful'],
  NewReplica: ['NonExistentReplica'],
  OnlineReplica: RUNNING_OR_LOST,
  OfflineReplica: RUNNING_OR_LOST,
  ReplicaDeletionStarted: ['OfflineReplica'],
  ReplicaDeletionSuccessful: ['ReplicaDeletionStarted'],
  ReplicaDeletionIneligible: ['OfflineReplica', 'ReplicaDeletionStarted'],
};
