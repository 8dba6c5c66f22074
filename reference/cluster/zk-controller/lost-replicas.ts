/**
 * Replicas whose broker is lost, or whose log directory has failed: their partitions get other leaders, and
 * ISRs without them.
 *
 * Shape   steps (see `steps.ts`).
 * Source  kafka@3.9:core/src/main/scala/kafka/controller/KafkaController.scala#onReplicasBecomeOffline
 */
import { ControlBatch } from '../control-requests/control-batch.ts';
import type { Partition, Replica } from '../state-machines/cluster-state.ts';
import { bringOnline, setPartitionStates } from './change-partitions.ts';
import { changeReplicas } from './change-replicas.ts';
import type { Control } from './control.ts';
import type { Steps } from './steps.ts';
import { failDeletions } from './topic-deletion.ts';

/**
 * Takes lost replicas offline: elects new leaders for their partitions, removes them from ISRs, and halts the
 * deletion of their topics.
 * @requirement FAI-001 FAI-006
 */
export function* loseReplicas(control: Control, replicas: readonly Replica[]): Steps<void> {
  const { cluster } = control;
  const isDeleted = ({ partition }: Pick<Replica, 'partition'>): boolean =>
    cluster.deletedTopics.has(partition.topic.name);
  const leaderless = cluster
    .partitionsWithOfflineLeader()
    .filter((partition) => needsLeader(control, partition));
  setPartitionStates(control, leaderless, 'OfflinePartition');
  const elected = yield* electMissingLeaders(control);

  const kept = replicas.filter((replica) => !isDeleted(replica));
  yield* changeReplicas(control, kept, 'OfflineReplica');
  yield* failDeletions(control, replicas.filter(isDeleted));
  if (kept.length > 0 || elected > 0) return;

  // No other request has told the brokers of the new set of live brokers.
  const batch = new ControlBatch(control);
  batch.updateMetadata([]);
  batch.send();
}

/**
 * Whether a partition should have a leader: its topic is not to be deleted, or the deletion waits for its
 * reassignment. OURS: a deletion that waits for the end of a reassignment does not take the leader away,
 * without which the reassignment would never end. Apache Kafka elects none, and the topic stays.
 */
function needsLeader({ cluster }: Control, partition: Partition): boolean {
  const { name } = partition.topic;
  const isWaiting = cluster.reassignedPartitions.has(partition) && !cluster.begunDeletions.has(name);
  return isWaiting || !cluster.deletedTopics.has(name);
}

/**
 * Retries the election for the leaderless partitions that need a leader, of one topic or of all. Returns how
 * many that had a leader before have one again.
 */
export function* electMissingLeaders(control: Control, topic?: string): Steps<number> {
  const partitions = [...control.cluster.leaderlessPartitions].filter(
    (partition) => needsLeader(control, partition) && (topic === undefined || topic === partition.topic.name),
  );
  return (yield* bringOnline(control, partitions)).size;
}
