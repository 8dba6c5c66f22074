/**
 * What brokers tell the controller: new ISRs and failed log directories in znodes, and the results of its
 * requests.
 *
 * Shape   steps. The znodes are deleted after they were processed.
 * Errors  malformed notifications are deleted without an effect.
 * Source  kafka@3.9:core/src/main/scala/kafka/controller/KafkaController.scala#processIsrChangeNotification,
 *         #processLogDirEventNotification, #processLeaderAndIsrResponseReceived,
 *         #processTopicDeletionStopReplicaResponseReceived; KIP-112
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Messages } from '../../core/protocol/codec.ts';
import { isZkFailure } from '../../zookeeper/api/zookeeper.ts';
import { decodeLogDirEvent, decodePartitions } from '../../zookeeper/znodes/notifications.ts';
import { ISR_CHANGES_PATH, LOG_DIR_EVENTS_PATH } from '../../zookeeper/znodes/paths.ts';
import { ControlBatch } from '../control-requests/control-batch.ts';
import type { StoppedReplica } from '../control-requests/request-bodies.ts';
import type { Partition } from '../state-machines/cluster-state.ts';
import { loseReplicas, replicasOn } from './brokers.ts';
import { changeReplicas } from './change-replicas.ts';
import { type Control, deleteAll } from './control.ts';
import { completeIfInSync } from './reassignment.ts';
import { refreshStates } from './state-znodes.ts';
import { ask, askAll, type Steps } from './steps.ts';
import { failDeletions, resumeDeletions } from './topic-deletion.ts';

interface Notification {
  readonly path: string;
  readonly data: Uint8Array;
}

/** Reads the children of a znode in the order of their names, and watches for new ones. */
function* readNotifications(parent: string): Steps<readonly Notification[]> {
  const listed = yield* ask({ op: 'getChildren', path: parent, watch: true });
  const paths = isZkFailure(listed) ? [] : listed.children.map((child) => `${parent}/${child}`).sort();
  const answers = yield* askAll(paths.map((path) => ({ op: 'getData', path }) as const));
  return answers.flatMap((answer, at) =>
    isZkFailure(answer) ? [] : { path: paths[at]!, data: answer.data },
  );
}

/**
 * Processes and deletes the notifications of ISR changes: reloads these partitions, sends UpdateMetadata, and
 * completes reassignments. Brokers before 2.7 write the state znode themselves, and report it in this way.
 */
export function* learnIsrs(control: Control): Steps<void> {
  const { cluster } = control;
  const notifications = yield* readNotifications(ISR_CHANGES_PATH);
  const named = notifications.flatMap(({ data }) => decodePartitions(data) ?? []);
  const partitions = [...new Set(named.flatMap((one) => cluster.partition(one.topic, one.partition) ?? []))];

  if (partitions.length > 0) {
    yield* refreshStates(control, partitions);
    const batch = new ControlBatch(control);
    batch.updateMetadata(partitions);
    batch.send();
    for (const partition of partitions) yield* completeIfInSync(control, partition);
  }

  yield* deleteAll(
    control,
    notifications.map(({ path }) => path),
  );
}

/**
 * Sends LeaderAndIsr for all replicas of the brokers that have reported a failed log directory, and deletes
 * the notifications. The responses then show which replicas are lost.
 * @requirement FAI-008
 */
export function* probeLogDirs(control: Control): Steps<void> {
  const notifications = yield* readNotifications(LOG_DIR_EVENTS_PATH);
  const brokers = new Set(notifications.flatMap(({ data }) => decodeLogDirEvent(data) ?? []));
  yield* changeReplicas(
    control,
    [...brokers].flatMap((id) => replicasOn(control, id)),
    'OnlineReplica',
  );
  yield* deleteAll(
    control,
    notifications.map(({ path }) => path),
  );
}

/**
 * Updates the failed replicas of a broker from its LeaderAndIsr response, and takes those with a new storage
 * error offline.
 * @requirement CTL-004
 */
export function* learnFailedReplicas(
  control: Control,
  brokerId: number,
  answer: Messages['LeaderAndIsrResponse'],
): Steps<void> {
  const { cluster } = control;
  if (answer.errorCode !== errorCodes.NONE) return;

  const before = cluster.failedReplicas.get(brokerId) ?? new Set();
  const failed = new Set(before);
  for (const { partition, errorCode } of resultsOf(control, answer)) {
    if (errorCode === errorCodes.KAFKA_STORAGE_ERROR) failed.add(partition);
    else if (errorCode === errorCodes.NONE) failed.delete(partition);
  }
  cluster.failedReplicas.set(brokerId, failed);

  const lost = [...failed].filter((partition) => !before.has(partition));
  if (lost.length > 0)
    yield* loseReplicas(
      control,
      lost.map((partition) => ({ partition, brokerId })),
    );
}

/**
 * Yields the error code of each known partition in a LeaderAndIsr response. Since version 5 it names topics
 * by id.
 */
function* resultsOf(
  { cluster }: Control,
  { topics, partitionErrors }: Messages['LeaderAndIsrResponse'],
): Iterable<{ readonly partition: Partition; readonly errorCode: number }> {
  for (const { topicName, partitionIndex, errorCode } of partitionErrors) {
    const partition = cluster.partition(topicName, partitionIndex);
    if (partition !== undefined) yield { partition, errorCode };
  }
  for (const { topicId, partitionErrors: ofTopic } of topics) {
    for (const { partitionIndex, errorCode } of ofTopic) {
      const partition = cluster.topicById(topicId)?.partitions.get(partitionIndex);
      if (partition !== undefined) yield { partition, errorCode };
    }
  }
}

/**
 * Marks the replicas of deleted topics as deleted or failed by a StopReplica response, and continues or halts
 * the deletion.
 */
export function* learnDeletedReplicas(
  control: Control,
  brokerId: number,
  answer: Messages['StopReplicaResponse'],
  stopped: ReadonlyMap<Partition, StoppedReplica>,
): Steps<void> {
  const { begunDeletions } = control.cluster;
  const replicas = [...stopped]
    .filter(([{ topic }, { isDeleted }]) => isDeleted && begunDeletions.has(topic.name))
    .map(([partition]) => ({ partition, brokerId }));
  if (replicas.length === 0) return;

  const failed = new Set(
    answer.partitionErrors
      .filter(({ errorCode }) => errorCode !== errorCodes.NONE)
      .map(({ topicName, partitionIndex }) => `${topicName}-${partitionIndex}`),
  );
  const hasFailed = ({ partition: { topic, number } }: { readonly partition: Partition }): boolean =>
    answer.errorCode !== errorCodes.NONE || failed.has(`${topic.name}-${number}`);
  yield* failDeletions(control, replicas.filter(hasFailed));

  const deleted = replicas.filter((replica) => !hasFailed(replica));
  if (deleted.length === 0) return;
  yield* changeReplicas(control, deleted, 'ReplicaDeletionSuccessful');
  yield* resumeDeletions(control);
}
