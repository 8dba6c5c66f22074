/**
 * Moves partitions to other replicas. The target is stored in the znode of the topic until the move is
 * complete, so that another controller can continue it.
 *
 * Shape   steps, in the order in which they must become durable.
 * Errors  `false` where the partition cannot be moved.
 * Source  kafka@3.9:core/src/main/scala/kafka/controller/KafkaController.scala#onPartitionReassignment;
 *         KIP-455
 */
import { ANY_VERSION, isZkFailure } from '../../zookeeper/api/zookeeper.ts';
import { decodeReassignments, encodeReassignments } from '../../zookeeper/znodes/notifications.ts';
import { REASSIGN_PATH, topicPath } from '../../zookeeper/znodes/paths.ts';
import { decodeTopic, encodeTopic, type ReplicaAssignment } from '../../zookeeper/znodes/topic.ts';
import { ControlBatch } from '../control-requests/control-batch.ts';
import {
  assignmentOf,
  isReassigned,
  isSameAssignment,
  isSameList,
  originReplicas,
  targetReplicas,
} from '../state-machines/assignment.ts';
import type { Partition } from '../state-machines/cluster-state.ts';
import { bringOnline } from './change-partitions.ts';
import { changeReplicas } from './change-replicas.ts';
import { type Control, deleteAll, writeAll } from './control.ts';
import { readStates, writeStates } from './state-znodes.ts';
import { ask, type Steps } from './steps.ts';
import { haltDeletions, resumeDeletionsOf } from './topic-deletion.ts';

/**
 * Begins a reassignment, replaces the one that runs, or continues it. It completes the reassignment at once
 * if the target replicas are in sync, and halts a pending deletion of the topic until then. Returns false if
 * the assignment cannot be stored.
 * @requirement STM-013
 */
export function* reassign(
  control: Control,
  partition: Partition,
  assignment: ReplicaAssignment,
): Steps<boolean> {
  haltDeletions(control, [partition.topic.name]);
  if (!(yield* storeAssignment(control, partition, assignment))) return false;

  if (yield* isInSync(control, partition)) {
    yield* completeReassignment(control, partition);
    return true;
  }

  yield* raiseLeaderEpoch(control, partition);
  const added = assignment.addingReplicas.map((brokerId) => ({ partition, brokerId }));
  for (const replica of added) yield* changeReplicas(control, [replica], 'NewReplica');
  return true;
}

/** After a change of the ISR: completes the reassignment if all target replicas are in it. */
export function* completeIfInSync(control: Control, partition: Partition): Steps<void> {
  if (!control.cluster.reassignedPartitions.has(partition)) return;
  if (yield* isInSync(control, partition)) yield* reassign(control, partition, partition.assignment);
}

/**
 * If the assignment is new, stores it in ZooKeeper and in memory, and deletes the replicas that it lacks.
 * Returns false if the write fails.
 */
function* storeAssignment(
  control: Control,
  partition: Partition,
  assignment: ReplicaAssignment,
): Steps<boolean> {
  const { cluster } = control;
  const before = partition.assignment;
  if (!isSameAssignment(before, assignment)) {
    if (!(yield* writeAssignment(control, partition, assignment))) return false;
    cluster.assign(partition.topic.name, partition.number, assignment);
    const unneeded = before.replicas.filter((id) => !assignment.replicas.includes(id));
    yield* deleteReplicas(control, partition, unneeded); // STM-028
  }
  return true;
}

/** Whether all target replicas are in the ISR that ZooKeeper has, or no reassignment is running. */
function* isInSync(control: Control, partition: Partition): Steps<boolean> {
  const { assignment } = partition;
  if (!isReassigned(assignment)) return true;
  const state = (yield* readStates(control, [partition])).get(partition);
  return state !== undefined && targetReplicas(assignment).every((id) => state.isr.includes(id));
}

/**
 * Ends a reassignment: moves the leadership to a target replica if needed, deletes the removed replicas,
 * stores the final assignment, and tells all brokers. It also removes the entry in
 * `/admin/reassign_partitions`, and resumes a deletion of the topic that has waited.
 */
function* completeReassignment(control: Control, partition: Partition): Steps<void> {
  const { cluster } = control;
  const { assignment, topic, number } = partition;
  const added = assignment.addingReplicas.map((brokerId) => ({ partition, brokerId }));
  yield* changeReplicas(control, added, 'OnlineReplica');
  const target = assignmentOf(targetReplicas(assignment));
  cluster.assign(topic.name, number, target);

  const leader = partition.leaderAndIsr?.leader ?? -1;
  const keepsLeader = target.replicas.includes(leader) && cluster.isOnline(leader, partition);
  if (keepsLeader) yield* raiseLeaderEpoch(control, partition);
  else yield* bringOnline(control, [partition], 'reassignment');

  yield* deleteReplicas(control, partition, assignment.removingReplicas);
  // The znode comes last: it is the only place from which another controller could continue.
  yield* writeAssignment(control, partition, target);
  yield* removeFromReassignZnode(
    control,
    (named, replicas) => named === partition && isSameList(replicas, target.replicas),
  );
  cluster.endReassignment(partition);

  const batch = new ControlBatch(control);
  batch.updateMetadata([partition]);
  batch.send();
  yield* resumeDeletionsOf(control, [topic.name]); // STM-030
}

/** Takes these replicas offline and tells their brokers to delete them, without waiting for the responses. */
function* deleteReplicas(control: Control, partition: Partition, brokerIds: readonly number[]): Steps<void> {
  const replicas = brokerIds.map((brokerId) => ({ partition, brokerId }));
  yield* changeReplicas(control, replicas, 'OfflineReplica');
  yield* changeReplicas(control, replicas, 'ReplicaDeletionStarted');
  yield* changeReplicas(control, replicas, 'ReplicaDeletionSuccessful');
  yield* changeReplicas(control, replicas, 'NonExistentReplica');
}

/**
 * Raises the leader epoch in ZooKeeper, and sends LeaderAndIsr to all replicas. The leader learns of changed
 * replicas only with a new epoch. It does nothing if the state znode cannot be read or written.
 */
function* raiseLeaderEpoch(control: Control, partition: Partition): Steps<void> {
  for (;;) {
    const state = (yield* readStates(control, [partition])).get(partition);
    if (state === undefined) return;
    const next = new Map([[partition, { ...state, leaderEpoch: state.leaderEpoch + 1 }]]);
    const { written, stale } = yield* writeStates(control, next);
    if (stale.length > 0) continue;
    if (written.size === 0) return;

    const batch = new ControlBatch(control);
    batch.leaderAndIsr(originReplicas(partition.assignment), partition);
    batch.leaderAndIsr(partition.assignment.addingReplicas, partition, true);
    batch.send();
    return;
  }
}

/**
 * Writes the assignment of one partition to the znode of its topic, retries after a conflict, and returns
 * whether it succeeded. The other known partitions are written as the controller has them in memory.
 */
function* writeAssignment(
  control: Control,
  { topic, number }: Partition,
  assignment: ReplicaAssignment,
): Steps<boolean> {
  const path = topicPath(topic.name);
  for (;;) {
    // OURS: partitions that CreatePartitions has added stay, although the controller does not know them yet.
    const stored = yield* ask({ op: 'getData', path });
    if (isZkFailure(stored)) return false;

    const partitions = new Map(decodeTopic(stored.data)?.partitions);
    for (const [of, partition] of topic.partitions) partitions.set(of, partition.assignment);
    partitions.set(number, assignment);
    const data = encodeTopic({ topicId: topic.id, partitions });
    const [answer] = yield* writeAll(control, [{ op: 'setData', path, data, version: stored.stat.version }]);
    if (!isZkFailure(answer!) || answer.failed !== 'bad-version') return !isZkFailure(answer!);
  }
}

/** Removes partitions from `/admin/reassign_partitions`, and the znode with the last one. */
export function* removeFromReassignZnode(
  control: Control,
  isDone: (partition: Partition | undefined, replicas: readonly number[]) => boolean,
): Steps<void> {
  const { cluster } = control;
  const answer = yield* ask({ op: 'getData', path: REASSIGN_PATH });
  if (isZkFailure(answer)) return;
  const orders = decodeReassignments(answer.data) ?? [];
  const left = orders.filter(
    ({ topic, partition, replicas }) => !isDone(cluster.partition(topic, partition), replicas),
  );
  if (left.length === 0) yield* deleteAll(control, [REASSIGN_PATH]);
  else if (left.length < orders.length) {
    const data = encodeReassignments(left);
    yield* writeAll(control, [{ op: 'setData', path: REASSIGN_PATH, data, version: ANY_VERSION }]);
  }
}
