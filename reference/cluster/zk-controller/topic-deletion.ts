/**
 * Deletes the topics of `/admin/delete_topics`: first from the metadata of the brokers, then from their
 * disks, and finally from ZooKeeper.
 *
 * Shape   steps. The states of the replicas track the progress of a topic's deletion.
 * Errors  a topic with a replica on a lost broker, or with a reassignment, waits until that is over.
 * Source  kafka@3.9:core/src/main/scala/kafka/controller/TopicDeletionManager.scala
 */
import { isZkFailure } from '../../zookeeper/api/zookeeper.ts';
import { configPath, deleteTopicPath, topicPath } from '../../zookeeper/znodes/paths.ts';
import { ControlBatch } from '../control-requests/control-batch.ts';
import {
  type ClusterState,
  type Partition,
  type Replica,
  replicaStateOf,
  replicasOf,
} from '../state-machines/cluster-state.ts';
import type { ReplicaState } from '../state-machines/transitions.ts';
import { setPartitionStates } from './change-partitions.ts';
import { changeReplicas } from './change-replicas.ts';
import { type Control, deleteAll } from './control.ts';
import { askAll, type Steps } from './steps.ts';

const partitionsOf = ({ topics }: ClusterState, names: readonly string[]): Partition[] =>
  names.flatMap((name) => [...(topics.get(name)?.partitions.values() ?? [])]);

const isIn = (state: ReplicaState) => (replica: Replica) => replicaStateOf(replica) === state;

/**
 * Advances the pending topic deletions: completes those whose replicas are all deleted, and starts or retries
 * those that are neither running nor halted.
 * @requirement STM-012
 */
export function* resumeDeletions(control: Control): Steps<void> {
  const { cluster } = control;
  const failed: Replica[] = [];
  const ready: string[] = [];
  for (const name of [...cluster.deletedTopics]) {
    const replicas = partitionsOf(cluster, [name]).flatMap(replicasOf);
    const isRunning = replicas.some(isIn('ReplicaDeletionStarted'));
    if (replicas.every(isIn('ReplicaDeletionSuccessful'))) {
      yield* completeDeletion(control, name, replicas);
      continue;
    }
    if (!isRunning) failed.push(...replicas.filter(isIn('ReplicaDeletionIneligible')));
    if (!isRunning && !cluster.haltedDeletions.has(name)) ready.push(name);
  }

  yield* changeReplicas(control, failed, 'OfflineReplica');
  if (ready.length > 0) yield* deleteReplicas(control, ready);
}

/**
 * Lifts the halt on the deletion of these topics, unless they still have a reassignment, and continues it. It
 * is called when one of their replicas is online again, or one of their reassignments is over.
 *
 * OURS: a topic waits for all its reassignments. Apache Kafka begins the deletion here; a controller that is
 * elected before its end would then find a reassignment of a partition whose state is already deleted.
 */
export function* resumeDeletionsOf(control: Control, names: Iterable<string>): Steps<void> {
  const { deletedTopics, haltedDeletions, reassignedPartitions } = control.cluster;
  const reassigned = new Set([...reassignedPartitions].map(({ topic }) => topic.name));
  const resumed = [...names].filter((name) => deletedTopics.has(name) && !reassigned.has(name));
  for (const name of resumed) haltedDeletions.delete(name);
  if (resumed.length > 0) yield* resumeDeletions(control);
}

/** Marks the pending deletions of these topics as halted, until `resumeDeletionsOf` is called for them. */
export function haltDeletions({ cluster }: Control, names: Iterable<string>): void {
  for (const name of names) if (cluster.deletedTopics.has(name)) cluster.haltedDeletions.add(name);
}

/**
 * Marks replicas of deleted topics as ineligible for deletion, halts the deletion of these topics, and
 * advances the other deletions. It is called for replicas whose brokers are offline or have returned an
 * error.
 */
export function* failDeletions(control: Control, replicas: readonly Replica[]): Steps<void> {
  const deleted = replicas.filter(({ partition }) => control.cluster.deletedTopics.has(partition.topic.name));
  if (deleted.length === 0) return;
  yield* changeReplicas(control, deleted, 'ReplicaDeletionIneligible');
  haltDeletions(
    control,
    deleted.map(({ partition }) => partition.topic.name),
  );
  yield* resumeDeletions(control);
}

/**
 * Removes the topics from the metadata of all brokers, and tells the brokers to delete the online replicas.
 * An offline replica halts the deletion of its topic.
 */
function* deleteReplicas(control: Control, names: readonly string[]): Steps<void> {
  const { cluster } = control;
  const unseen = names.filter((name) => !cluster.begunDeletions.has(name));
  const unseenPartitions = partitionsOf(cluster, unseen);
  setPartitionStates(control, unseenPartitions, 'OfflinePartition');
  setPartitionStates(control, unseenPartitions, 'NonExistentPartition');
  for (const name of unseen) cluster.begunDeletions.add(name);

  const partitions = partitionsOf(cluster, names);
  const batch = new ControlBatch(control);
  batch.updateMetadata(partitions);
  batch.send();

  const isOnline = ({ partition, brokerId }: Replica): boolean => cluster.isOnline(brokerId, partition);
  const replicas = partitions.flatMap(replicasOf);
  const lost = replicas.filter((replica) => !isOnline(replica));
  const deletable = replicas.filter(
    (replica) => isOnline(replica) && !isIn('ReplicaDeletionSuccessful')(replica),
  );

  yield* changeReplicas(control, lost, 'ReplicaDeletionIneligible');
  yield* changeReplicas(control, deletable, 'OfflineReplica');
  yield* changeReplicas(control, deletable, 'ReplicaDeletionStarted');
  haltDeletions(
    control,
    lost.map(({ partition }) => partition.topic.name),
  );
}

/** Removes a topic whose replicas are all deleted from ZooKeeper and from the controller's state. */
function* completeDeletion(control: Control, name: string, replicas: readonly Replica[]): Steps<void> {
  yield* changeReplicas(control, replicas, 'NonExistentReplica');
  yield* deleteTrees(control, [topicPath(name)]);
  yield* deleteAll(control, [configPath('topics', name)]);
  yield* deleteAll(control, [deleteTopicPath(name)]);
  control.cluster.removeTopic(name);
}

/**
 * Deletes the znodes with all their descendants. It takes a whole level at once, because the controller does
 * nothing else meanwhile.
 */
function* deleteTrees(control: Control, paths: readonly string[]): Steps<void> {
  const answers = yield* askAll(paths.map((path) => ({ op: 'getChildren', path }) as const));
  const below = answers.flatMap((answer, at) =>
    isZkFailure(answer) ? [] : answer.children.map((child) => `${paths[at]}/${child}`),
  );
  if (below.length > 0) yield* deleteTrees(control, below);
  yield* deleteAll(control, paths);
}
