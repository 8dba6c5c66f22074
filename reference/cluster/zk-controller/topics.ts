/**
 * Topics and partitions that appear in `/brokers/topics`, and topics that are to be deleted.
 *
 * Shape   steps (see `steps.ts`).
 * Errors  a malformed topic has no partitions until its znode is corrected.
 * Source  kafka@3.9:core/src/main/scala/kafka/controller/KafkaController.scala#processTopicChange,
 *         #processPartitionModifications, #processTopicDeletion, #onNewPartitionCreation
 */
import { ANY_VERSION, isZkFailure } from '../../zookeeper/api/zookeeper.ts';
import { DELETE_TOPICS_PATH, deleteTopicPath, TOPICS_PATH, topicPath } from '../../zookeeper/znodes/paths.ts';
import { decodeTopic, encodeTopic, type TopicAssignment } from '../../zookeeper/znodes/topic.ts';
import { randomUuid } from '../metadata/random-uuid.ts';
import { type Partition, replicasOf } from '../state-machines/cluster-state.ts';
import { bringOnline, setPartitionStates } from './change-partitions.ts';
import { changeReplicas } from './change-replicas.ts';
import { type Control, deleteAll, writeAll } from './control.ts';
import { ask, askAll, type Steps } from './steps.ts';
import { haltDeletions, resumeDeletions } from './topic-deletion.ts';

const NO_PARTITIONS: TopicAssignment = { topicId: undefined, partitions: new Map() };

/** Lists the topics in ZooKeeper, and watches that list. */
export function* listTopics(): Steps<readonly string[]> {
  const answer = yield* ask({ op: 'getChildren', path: TOPICS_PATH, watch: true });
  return isZkFailure(answer) ? [] : answer.children;
}

/**
 * Reads and watches the znodes of topics, adds them to the controller's state, and returns their partitions.
 * Topics without an id get one, which is written to their znodes.
 */
export function* loadTopics(control: Control, names: readonly string[]): Steps<readonly Partition[]> {
  const { cluster, random } = control;
  const answers = yield* askAll(
    names.map((name) => ({ op: 'getData', path: topicPath(name), watch: true }) as const),
  );

  const partitions: Partition[] = [];
  const withoutId: string[] = [];
  for (const [at, answer] of answers.entries()) {
    if (isZkFailure(answer)) continue;
    const name = names[at]!;
    const stored = decodeTopic(answer.data); // STM-011
    const lacksId = stored !== undefined && stored.topicId === undefined;
    if (lacksId) withoutId.push(name);
    const topicId = lacksId ? randomUuid(random, 'topic-id') : stored?.topicId;
    cluster.addTopic(name, topicId);
    for (const [number, assignment] of (stored ?? NO_PARTITIONS).partitions)
      partitions.push(cluster.assign(name, number, assignment));
  }

  yield* storeTopics(control, withoutId); // STM-010
  return partitions;
}

/**
 * Overwrites the znodes of the topics with the ids and assignments that the controller knows, at any version.
 */
function* storeTopics(control: Control, names: readonly string[]): Steps<void> {
  const writes = names.map((name) => {
    const topic = control.cluster.topics.get(name)!;
    const partitions = new Map([...topic.partitions].map(([number, { assignment }]) => [number, assignment]));
    const data = encodeTopic({ topicId: topic.id, partitions });
    return { op: 'setData', path: topicPath(name), data, version: ANY_VERSION } as const;
  });
  yield* writeAll(control, writes);
}

/**
 * Compares the topics in ZooKeeper with the known ones: creates the partitions of new topics, and forgets
 * those that are gone.
 */
export function* changeTopics(control: Control): Steps<void> {
  const { cluster } = control;
  const names = new Set(yield* listTopics());
  const added = [...names].filter((name) => !cluster.topics.has(name));
  for (const name of [...cluster.topics.keys()]) if (!names.has(name)) cluster.removeTopic(name);
  yield* createPartitions(control, yield* loadTopics(control, added));
}

/**
 * Reads the changed znode of a topic, and creates the partitions that were added. If the topic is being
 * deleted, it reverts the addition. A topic that is unknown or has no partitions is loaded anew.
 */
export function* changeTopic(control: Control, name: string): Steps<void> {
  const { cluster } = control;
  const topic = cluster.topics.get(name);
  if (topic === undefined || (topic.partitions.size === 0 && !cluster.deletedTopics.has(name))) {
    cluster.removeTopic(name); // Its znode was malformed.
    yield* createPartitions(control, yield* loadTopics(control, [name]));
    return;
  }

  const answer = yield* ask({ op: 'getData', path: topicPath(name), watch: true });
  const stored = isZkFailure(answer) ? undefined : decodeTopic(answer.data);
  if (stored === undefined) return;
  const added = [...stored.partitions].filter(([number]) => !topic.partitions.has(number));
  if (added.length === 0) return;

  if (cluster.deletedTopics.has(name)) {
    yield* storeTopics(control, [name]); // STM-022: a topic that is being deleted does not grow.
    return;
  }
  const partitions = added.map(([number, assignment]) => cluster.assign(name, number, assignment));
  yield* createPartitions(control, partitions);
}

/** Brings new partitions and their replicas online, which gives them their first leaders. */
function* createPartitions(control: Control, partitions: readonly Partition[]): Steps<void> {
  if (partitions.length === 0) return;
  const replicas = partitions.flatMap(replicasOf);
  setPartitionStates(control, partitions, 'NewPartition');
  yield* changeReplicas(control, replicas, 'NewReplica');
  yield* bringOnline(control, partitions);
  yield* changeReplicas(control, replicas, 'OnlineReplica');
}

/** Lists the topics in `/admin/delete_topics`, and watches that list. */
export function* listDeletions(): Steps<readonly string[]> {
  const answer = yield* ask({ op: 'getChildren', path: DELETE_TOPICS_PATH, watch: true });
  return isZkFailure(answer) ? [] : answer.children;
}

/**
 * Starts to delete the topics in `/admin/delete_topics`. If a topic is unknown or delete.topic.enable is off,
 * it removes the mark and deletes nothing. A topic with a reassignment waits for its end.
 */
export function* deleteTopics(control: Control): Steps<void> {
  const { cluster, config } = control;
  const names = yield* listDeletions();
  const unknown = names.filter((name) => !cluster.topics.has(name));
  yield* deleteAll(control, unknown.map(deleteTopicPath)); // STM-034

  const known = names.filter((name) => cluster.topics.has(name));
  if (!config().boolean('delete.topic.enable')) {
    yield* deleteAll(control, known.map(deleteTopicPath)); // STM-021
    return;
  }
  if (known.length === 0) return;

  for (const name of known) cluster.deletedTopics.add(name);
  // OURS: a topic waits for its reassignments. Apache Kafka 3.9.2 begins the deletion at once.
  haltDeletions(control, new Set([...cluster.reassignedPartitions].map(({ topic }) => topic.name)));
  yield* resumeDeletions(control);
}
