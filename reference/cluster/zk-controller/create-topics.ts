/**
 * CreateTopics and CreatePartitions in ZooKeeper mode: checks, placement, and the znodes from which the
 * controller then creates the partitions.
 *
 * Shape   steps for one topic.
 * Units   partitions count from 0.
 * Errors  per topic; the first error is returned.
 * Source  kafka@3.9:core/src/main/scala/kafka/server/ZkAdminManager.scala#createTopics, #createPartitions,
 *         zk/AdminZkClient.scala
 */

import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Random } from '../../core/ports/random.ts';
import { type ApiError, apiError, isApiError } from '../../core/protocol/api-error.ts';
import type { MutationQuota } from '../../security/quotas/mutation-quotas.ts';
import { isZkFailure } from '../../zookeeper/api/zookeeper.ts';
import { readText } from '../../zookeeper/znodes/json.ts';
import { deleteTopicPath, TOPICS_PATH, topicPath } from '../../zookeeper/znodes/paths.ts';
import { decodeTopic, encodeTopic } from '../../zookeeper/znodes/topic.ts';
import { checkLetterCase } from '../controller/letter-case.ts';
import { checkMutationQuota } from '../controller/request-limits.ts';
import type { TopicConfigs, TopicDefaults } from '../controller/topic-configs.ts';
import type { CreatedTopic, CreatePartitionsTopic, NewTopic } from '../metadata/admin.ts';
import type { MetadataImage } from '../metadata/image.ts';
import { randomUuid } from '../metadata/random-uuid.ts';
import { CLUSTER_METADATA_TOPIC, checkTopicName, collisionKey } from '../metadata/topic-name.ts';
import { assignmentOf, isReassigned } from '../state-machines/assignment.ts';
import { type PlaceableBroker, placeReplicas } from './placement.ts';
import { ask, type Steps } from './steps.ts';
import { changeSettings } from './write-settings.ts';
import { MAX_ZNODE_BYTES, TOO_MANY_PARTITIONS } from './znode-bounds.ts';

export interface TopicCreationContext {
  /** What this broker knows of the cluster from the controller. */
  readonly image: () => MetadataImage;
  readonly configs: TopicConfigs;
  readonly defaults: () => TopicDefaults;
  readonly random: Random;
  /** The disk of this node ignores letter case in file names. */
  readonly ignoresLetterCase?: boolean | undefined;
}

type Replicas = readonly (readonly number[])[];

const alreadyExistsError = (name: string): ApiError =>
  apiError(errorCodes.TOPIC_ALREADY_EXISTS, `Topic '${name}' already exists.`);
const invalidAssignment = (why: string): ApiError => apiError(errorCodes.INVALID_REPLICA_ASSIGNMENT, why);

/**
 * Validates one topic, places its replicas, and writes its znodes unless `validateOnly` is set. `room` is the
 * number of partitions that the request may still add.
 */
export function* createTopic(
  context: TopicCreationContext,
  topic: NewTopic,
  validateOnly: boolean,
  room: number,
  quota?: MutationQuota,
): Steps<CreatedTopic | ApiError> {
  const { configs, random } = context;
  const { name } = topic;
  const settings = new Map(topic.configs.map((config) => [config.name, config.value ?? '']));
  const replicas = checkRequest(context, topic) ?? chosenReplicas(context, topic, room);
  if (isApiError(replicas)) return replicas;
  const error =
    (yield* checkName(name, context)) ?? checkAssignment(replicas) ?? checkSettings(configs, settings);
  if (error !== undefined) return error;

  const topicId = randomUuid(random, 'topic-id');
  const partitions = new Map(replicas.map((ids, number) => [number, assignmentOf(ids)]));
  const data = encodeTopic({ topicId, partitions });
  if (data.length > MAX_ZNODE_BYTES) return TOO_MANY_PARTITIONS;
  if (!validateOnly) {
    const unwritten = checkMutationQuota(quota, replicas.length) ?? (yield* writeTopic(name, data, settings));
    if (unwritten !== undefined) return unwritten;
  }

  return {
    name,
    topicId,
    errorCode: errorCodes.NONE,
    errorMessage: null,
    numPartitions: replicas.length,
    replicationFactor: replicas[0]!.length,
    configs: configs.describe(settings),
  };
}

/**
 * Returns an error if the topic is reserved or known to this broker, has a null setting, or has both numbers
 * and an assignment.
 */
function checkRequest({ image }: TopicCreationContext, topic: NewTopic): ApiError | undefined {
  if (topic.name === CLUSTER_METADATA_TOPIC) {
    const what = `Creation of internal topic ${CLUSTER_METADATA_TOPIC} is prohibited.`;
    return apiError(errorCodes.INVALID_REQUEST, what);
  }
  if (image().topics.has(topic.name)) return alreadyExistsError(topic.name);

  const withoutValue = topic.configs.filter(({ value }) => value === null).map(({ name }) => name); // STM-039
  if (withoutValue.length > 0) {
    const what = 'Null value not supported for topic configs';
    return apiError(errorCodes.INVALID_CONFIG, `${what}: ${withoutValue.join(',')}`);
  }

  const hasNumbers = topic.numPartitions !== -1 || topic.replicationFactor !== -1;
  if (!hasNumbers || topic.assignments.length === 0) return undefined;
  const what = 'Both numPartitions or replicationFactor and replicasAssignments were set.';
  return apiError(errorCodes.INVALID_REQUEST, `${what} Both cannot be used at the same time.`);
}

/**
 * Returns the client's replica lists in the order of the partitions, or places the replicas if it gave none.
 * More than `room` partitions are an error.
 */
function chosenReplicas(
  { image, defaults, random }: TopicCreationContext,
  { assignments, numPartitions, replicationFactor }: NewTopic,
  room: number,
): Replicas | ApiError {
  const partitions = numPartitions === -1 ? defaults().numPartitions : numPartitions;
  if ((assignments.length || partitions) > room) return TOO_MANY_PARTITIONS;
  if (assignments.length > 0) {
    const byNumber = new Map(assignments.map(({ partitionIndex, brokerIds }) => [partitionIndex, brokerIds]));
    const inOrder = Array.from({ length: byNumber.size }, (_, number) => byNumber.get(number));
    return inOrder.includes(undefined)
      ? invalidAssignment('partitions should be a consecutive 0-based integer sequence')
      : (inOrder as Replicas);
  }

  const brokers = [...image().brokers.values()];
  const bound = Math.max(1, brokers.length);
  const start = { startIndex: random.draw('placement', bound), shift: random.draw('placement', bound) };
  const factor = replicationFactor === -1 ? defaults().replicationFactor : replicationFactor;
  return placeReplicas(partitions, factor, brokers, start);
}

/**
 * Returns an error if the name is invalid, or if ZooKeeper shows that it is taken, is marked for deletion, or
 * collides with another.
 */
function* checkName(name: string, { ignoresLetterCase }: TopicCreationContext): Steps<ApiError | undefined> {
  const reason = checkTopicName(name);
  if (reason !== undefined)
    return apiError(errorCodes.INVALID_TOPIC_EXCEPTION, `Topic name is invalid: ${reason}`);

  const mark = yield* ask({ op: 'exists', path: deleteTopicPath(name) });
  if (!isZkFailure(mark))
    return apiError(errorCodes.TOPIC_ALREADY_EXISTS, `Topic '${name}' is marked for deletion.`);
  const topic = yield* ask({ op: 'exists', path: topicPath(name) });
  if (!isZkFailure(topic)) return alreadyExistsError(name);

  if (!/[._]/.test(name) && !ignoresLetterCase) return undefined;
  const topics = yield* ask({ op: 'getChildren', path: TOPICS_PATH });
  const all = isZkFailure(topics) ? [] : topics.children;
  const colliding = all.filter((other) => collisionKey(other) === collisionKey(name));
  if (colliding.length === 0) return ignoresLetterCase ? checkLetterCase(name, all) : undefined;
  const what = `Topic '${name}' collides with existing topics: ${colliding.join(', ')}`;
  return apiError(errorCodes.INVALID_TOPIC_EXCEPTION, what);
}

/**
 * Returns an error if the replica lists differ in length, repeat a broker, or are empty. Brokers that do not
 * exist are accepted: their partitions wait for them.
 */
function checkAssignment(replicas: Replicas): ApiError | undefined {
  if (new Set(replicas.map(({ length }) => length)).size !== 1)
    return invalidAssignment('All partitions should have the same number of replicas');
  const isDoubled = replicas.some((ids) => new Set(ids).size < ids.length);
  if (isDoubled) return invalidAssignment('Duplicate replica assignment found');
  return replicas[0]!.length === 0 ? invalidAssignment('A partition needs at least one replica') : undefined;
}

/** Returns INVALID_CONFIG if the settings are not valid for a topic. */
function checkSettings(configs: TopicConfigs, settings: ReadonlyMap<string, string>): ApiError | undefined {
  const error = configs.check(settings);
  return error === undefined ? undefined : apiError(errorCodes.INVALID_CONFIG, error);
}

/**
 * Writes the znodes of a new topic and of its settings. OURS: this is one transaction. Of two brokers that
 * create the same topic in Kafka, the one that fails can still replace the settings.
 */
function writeTopic(
  name: string,
  data: Uint8Array,
  settings: ReadonlyMap<string, string>,
): Steps<ApiError | undefined> {
  const create = { op: 'create', path: topicPath(name), data, mode: 'persistent' } as const;
  return changeSettings('topics', name, () => settings, { create, exists: alreadyExistsError(name) });
}

/**
 * Adds partitions to the znode of a topic unless `validateOnly` is set, and returns the number of new
 * partitions or an error. `brokers` must be in the order of their ids.
 */
export function* createPartitions(
  { name, count, assignments }: CreatePartitionsTopic,
  brokers: readonly PlaceableBroker[],
  validateOnly: boolean,
  room: number,
  quota?: MutationQuota,
): Steps<number | ApiError> {
  const path = topicPath(name);
  const answer = yield* ask({ op: 'getData', path });
  const topic = isZkFailure(answer) ? undefined : decodeTopic(answer.data);
  if (isZkFailure(answer) || topic === undefined || topic.partitions.size === 0)
    return apiError(errorCodes.UNKNOWN_TOPIC_OR_PARTITION, `The topic '${name}' does not exist.`);
  if ([...topic.partitions.values()].some(isReassigned)) {
    const what = `A partition reassignment is in progress for the topic '${name}'.`;
    return apiError(errorCodes.REASSIGNMENT_IN_PROGRESS, what);
  }

  const before = topic.partitions.size;
  if (count - before > room) return TOO_MANY_PARTITIONS;
  const first = topic.partitions.get(0)?.replicas ?? [];
  const added = addedReplicas({ count, assignments }, before, first, brokers);
  if (isApiError(added)) return added;

  const partitions = new Map(topic.partitions);
  for (const [at, replicas] of added.entries()) partitions.set(before + at, assignmentOf(replicas));
  const data = encodeTopic({ topicId: topic.topicId, partitions });
  if (data.length > MAX_ZNODE_BYTES) return TOO_MANY_PARTITIONS;
  if (validateOnly) return added.length;

  const exceeded = checkMutationQuota(quota, added.length);
  if (exceeded !== undefined) return exceeded;
  const written = yield* ask({ op: 'setData', path, data, version: answer.stat.version });
  if (!isZkFailure(written)) return added.length;
  if (written.failed !== 'bad-version') return apiError(errorCodes.UNKNOWN_SERVER_ERROR, null);

  // Another request or the controller has changed the topic, or the answer to this write was lost.
  const current = yield* ask({ op: 'getData', path });
  if (!isZkFailure(current) && readText(current.data) === readText(data)) return added.length;
  return yield* createPartitions({ name, count, assignments }, brokers, validateOnly, room);
}

/**
 * Returns the replica lists of the new partitions: the client's if they are valid, or placed ones. `before`
 * is the present number of partitions, and `first` has the replicas of partition 0.
 */
function addedReplicas(
  { count, assignments }: Omit<CreatePartitionsTopic, 'name'>,
  before: number,
  first: readonly number[],
  brokers: readonly PlaceableBroker[],
): Replicas | ApiError {
  const added = count - before;
  const invalidCount = (why: string): ApiError => apiError(errorCodes.INVALID_PARTITIONS, why);
  if (added === 0) return invalidCount(`Topic already has ${before} partitions.`);
  if (added < 0)
    return invalidCount(
      `Topic currently has ${before} partitions, which is higher than the requested ${count}.`,
    );

  if (assignments === null) {
    const startIndex = Math.max(
      0,
      brokers.findIndex(({ id }) => id >= (first[0] ?? 0)),
    );
    const start = { startIndex, shift: startIndex, firstPartition: before };
    return placeReplicas(added, first.length, brokers, start);
  }

  const replicas = assignments.map(({ brokerIds }) => brokerIds);
  const unknown = new Set(replicas.flat().filter((id) => !brokers.some((broker) => broker.id === id)));
  if (unknown.size > 0)
    return invalidAssignment(`Unknown broker(s) in replica assignment: ${[...unknown].join(', ')}.`);
  if (replicas.length !== added) {
    const what = `Increasing the number of partitions by ${added} but ${replicas.length} assignments provided.`;
    return invalidAssignment(what);
  }
  if (replicas.some((ids) => ids.length !== first.length))
    return invalidAssignment(
      `Inconsistent replication factor between partitions, partition 0 has ${first.length}`,
    );
  return checkAssignment(replicas) ?? replicas;
}
