/**
 * The first work of a new controller: it reads the state of the cluster, tells all brokers, and continues
 * what the former one had begun.
 *
 * Shape   steps. Watches are set before the data is read, so that no change is missed.
 * Source  kafka@3.9:core/src/main/scala/kafka/controller/KafkaController.scala#onControllerFailover,
 *         #initializeControllerContext
 */
import { isZkFailure } from '../../zookeeper/api/zookeeper.ts';
import { decodeFeatures, encodeFeatures, type FinalizedFeatures } from '../../zookeeper/znodes/controller.ts';
import {
  deleteTopicPath,
  FEATURE_PATH,
  ISR_CHANGES_PATH,
  LOG_DIR_EVENTS_PATH,
  PREFERRED_ELECTION_PATH,
  REASSIGN_PATH,
} from '../../zookeeper/znodes/paths.ts';
import { ControlBatch } from '../control-requests/control-batch.ts';
import { isAtLeast } from '../control-requests/request-versions.ts';
import { type Replica, replicasOf } from '../state-machines/cluster-state.ts';
import { electMissingLeaders, readBrokers, watchBrokers } from './brokers.ts';
import { changeReplicas } from './change-replicas.ts';
import { type Control, deleteAll } from './control.ts';
import { electFromZnode } from './elect-leaders.ts';
import { reassign } from './reassignment.ts';
import { reassignFromZnode } from './reassignment-requests.ts';
import { refreshStates } from './state-znodes.ts';
import { ask, askAll, type Steps } from './steps.ts';
import { haltDeletions, resumeDeletions } from './topic-deletion.ts';
import { listDeletions, listTopics, loadTopics } from './topics.ts';

/**
 * Starts the term of a new controller: loads the cluster from ZooKeeper, sends its state to all brokers,
 * elects missing leaders, and resumes unfinished work.
 */
export function* takeOver(control: Control): Steps<void> {
  const watched = [PREFERRED_ELECTION_PATH, REASSIGN_PATH];
  yield* askAll(watched.map((path) => ({ op: 'exists', path, watch: true }) as const));
  // Pending notifications are redundant: the state is read from the partitions themselves.
  yield* deleteChildren(control, LOG_DIR_EVENTS_PATH);
  yield* deleteChildren(control, ISR_CHANGES_PATH); // FOV-005

  yield* loadCluster(control);
  const batch = new ControlBatch(control);
  batch.updateMetadata([]); // FOV-001
  batch.send();

  yield* startReplicas(control);
  startPartitions(control);
  yield* electMissingLeaders(control);
  yield* resumeUnfinishedWork(control);
}

/** Deletes the children of a znode, and watches for new ones. */
function* deleteChildren(control: Control, path: string): Steps<void> {
  const answer = yield* ask({ op: 'getChildren', path, watch: true });
  if (!isZkFailure(answer))
    yield* deleteAll(
      control,
      answer.children.map((child) => `${path}/${child}`),
    );
}

/**
 * Reads brokers, topics, partition states and pending deletions from ZooKeeper, and sets their watches. It
 * halts the deletions that have to wait, and removes all deletion marks if delete.topic.enable is off.
 */
function* loadCluster(control: Control): Steps<void> {
  const { cluster, senders, config } = control;
  for (const [id, broker] of yield* readBrokers(control)) {
    cluster.brokers.set(id, broker);
    senders.add(id);
  }

  const partitions = yield* loadTopics(control, yield* listTopics());
  yield* watchBrokers(cluster.brokers.keys());
  yield* refreshStates(control, partitions);

  const deletions = yield* listDeletions();
  if (!config().boolean('delete.topic.enable')) {
    yield* deleteAll(control, deletions.map(deleteTopicPath));
    return;
  }

  for (const name of deletions) cluster.deletedTopics.add(name);
  const isOnline = ({ partition, brokerId }: Replica): boolean => cluster.isOnline(brokerId, partition);
  const undeletable = partitions.filter(
    (partition) => cluster.reassignedPartitions.has(partition) || !replicasOf(partition).every(isOnline),
  );
  haltDeletions(control, new Set(undeletable.map(({ topic }) => topic.name))); // FOV-006
}

/**
 * Gives each replica its first state after a failover: online ones get LeaderAndIsr, and the others are taken
 * offline.
 * @requirement FOV-002
 */
function* startReplicas(control: Control): Steps<void> {
  const { cluster } = control;
  const online: Replica[] = [];
  const offline: Replica[] = [];
  for (const partition of cluster.partitions()) {
    for (const replica of replicasOf(partition)) {
      const isOnline = cluster.isOnline(replica.brokerId, partition);
      (isOnline ? online : offline).push(replica);
      cluster.setReplicaState(replica, isOnline ? 'OnlineReplica' : 'ReplicaDeletionIneligible');
    }
  }
  yield* changeReplicas(control, online, 'OnlineReplica');
  yield* changeReplicas(control, offline, 'OfflineReplica'); // FOV-004
}

/**
 * Gives each partition its first state after a failover: new without a state znode, and otherwise online or
 * offline like its leader.
 */
function startPartitions({ cluster }: Control): void {
  for (const partition of cluster.partitions()) {
    const leader = partition.leaderAndIsr?.leader;
    if (leader === undefined) cluster.setPartitionState(partition, 'NewPartition');
    else {
      const isLed = cluster.isOnline(leader, partition); // FOV-004
      cluster.setPartitionState(partition, isLed ? 'OnlinePartition' : 'OfflinePartition');
    }
  }
}

/**
 * Continues the reassignments, topic deletions and preferred elections that the former controller has not
 * finished.
 * @requirement FOV-003
 */
function* resumeUnfinishedWork(control: Control): Steps<void> {
  const resumed = yield* reassignFromZnode(control);
  for (const partition of [...control.cluster.reassignedPartitions])
    if (!resumed.has(partition)) yield* reassign(control, partition, partition.assignment);
  yield* resumeDeletions(control);
  yield* electFromZnode(control);
}

/**
 * Writes `/feature` without any levels if it is missing, malformed, or not enabled or disabled as the
 * protocol version requires. Returns the finalized features, of which there are none before 2.7.
 * @requirement FOV-007
 */
export function* setUpFeatures(protocolVersion: string): Steps<ReadonlyMap<string, number>> {
  const isEnabled = isAtLeast(protocolVersion, '2.7-IV0');
  const answer = yield* ask({ op: 'getData', path: FEATURE_PATH });
  const known = isZkFailure(answer) ? undefined : decodeFeatures(answer.data);
  const levels = isEnabled && known?.isEnabled === true ? known.levels : new Map<string, number>();
  const data = encodeFeatures({ isEnabled, levels } satisfies FinalizedFeatures);
  if (isZkFailure(answer)) yield* ask({ op: 'create', path: FEATURE_PATH, data, mode: 'persistent' });
  else if (known?.isEnabled !== isEnabled)
    yield* ask({ op: 'setData', path: FEATURE_PATH, data, version: answer.stat.version });
  return levels;
}
