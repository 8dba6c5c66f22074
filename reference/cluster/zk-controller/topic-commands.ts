/**
 * CreateTopics, CreatePartitions and DeleteTopics in ZooKeeper mode, as a whole.
 *
 * Shape   steps. They end when this broker has learned of the result from the controller, so that the client
 *         finds it here.
 * Units   milliseconds.
 * Errors  per topic. NOT_CONTROLLER at other brokers; REQUEST_TIMED_OUT for topics of which this broker has
 *         not learned in time.
 * Source  kafka@3.9:core/src/main/scala/kafka/server/KafkaApis.scala, ZkAdminManager.scala,
 *         DelayedCreatePartitions.scala
 */

import { errorCodes } from '../../../spec/protocol/errors.ts';
import { ZERO_UUID } from '../../core/base/ids.ts';
import { type ApiError, apiError } from '../../core/protocol/api-error.ts';
import type { MutationQuota } from '../../security/quotas/mutation-quotas.ts';
import { isZkFailure } from '../../zookeeper/api/zookeeper.ts';
import { deleteTopicPath, topicPath } from '../../zookeeper/znodes/paths.ts';
import { checkMutationQuota } from '../controller/request-limits.ts';
import type {
  CreatedTopic,
  CreatePartitionsCommand,
  CreatePartitionsResult,
  CreateTopicsCommand,
  DeletedTopic,
  DeleteTopicsCommand,
} from '../metadata/admin.ts';
import type { MetadataImage } from '../metadata/image.ts';
import { createPartitions, createTopic, type TopicCreationContext } from './create-topics.ts';
import { ask, awaitCondition, type Steps } from './steps.ts';
import type { ZkController } from './zk-controller.ts';
import { MAX_NEW_PARTITIONS } from './znode-bounds.ts';

export interface TopicCommandContext extends TopicCreationContext {
  readonly controller: ZkController;
}

export const NOT_CONTROLLER: ApiError = apiError(errorCodes.NOT_CONTROLLER, null);
const TIMED_OUT = apiError(errorCodes.REQUEST_TIMED_OUT, null);

/**
 * Creates the topics in ZooKeeper, and waits until this broker knows their leaders or the timeout has passed.
 * Only the controller does so, except for automatic topic creation, which any broker may perform.
 */
export function* createTopicsCommand(
  context: TopicCommandContext,
  { topics, validateOnly, timeoutMs, client, quota }: CreateTopicsCommand,
): Steps<readonly CreatedTopic[]> {
  const { controller, image } = context;
  const isDoubled = duplicates(topics);
  const results: CreatedTopic[] = [];
  let room = MAX_NEW_PARTITIONS;
  for (const topic of topics) {
    const isRefused = client === undefined && !controller.isActive;
    let created: CreatedTopic | ApiError;
    if (isRefused) created = NOT_CONTROLLER;
    else if (isDoubled(topic.name))
      created = apiError(errorCodes.INVALID_REQUEST, 'Found multiple entries for this topic.'); // TOP-017
    else created = yield* createTopic(context, topic, validateOnly, room, quota);
    if ('name' in created) room -= created.numPartitions;
    results.push('name' in created ? created : refusedTopic(topic.name, created));
  }
  if (validateOnly || timeoutMs === undefined) return results;

  const isMissing = ({ errorCode, name, numPartitions }: CreatedTopic): boolean =>
    errorCode === errorCodes.NONE && !hasAllLeaders(image(), name, numPartitions);
  if (results.some(isMissing)) yield* awaitCondition(() => !results.some(isMissing), timeoutMs);

  const isLate = (result: CreatedTopic): boolean =>
    isMissing(result) || (timeoutMs <= 0 && result.errorCode === errorCodes.NONE);
  return results.map((result) => (isLate(result) ? refusedTopic(result.name, TIMED_OUT) : result));
}

/** The result for a topic that is not created. */
const refusedTopic = (name: string, { errorCode, errorMessage }: ApiError): CreatedTopic => ({
  name,
  topicId: ZERO_UUID,
  errorCode,
  errorMessage,
  numPartitions: -1,
  replicationFactor: -1,
  configs: [],
});

/** Whether the image has a leader for each of the topic's first `partitions` partitions. */
function hasAllLeaders(image: MetadataImage, name: string, partitions: number): boolean {
  const topic = image.topics.get(name);
  for (let number = 0; number < partitions; number++)
    if ((topic?.partitions.get(number)?.leader ?? -1) < 0) return false;
  return true;
}

/** Returns a test for names that occur more than once. */
function duplicates(topics: readonly { readonly name: string }[]): (name: string) => boolean {
  const seen = new Set<string>();
  const doubled = new Set<string>();
  for (const { name } of topics) (seen.has(name) ? doubled : seen).add(name);
  return (name) => doubled.has(name);
}

/**
 * Adds the partitions in ZooKeeper, and waits until this broker knows their leaders or the timeout has
 * passed.
 */
export function* createPartitionsCommand(
  context: TopicCommandContext,
  { topics, validateOnly, timeoutMs, quota }: CreatePartitionsCommand,
): Steps<readonly CreatePartitionsResult[]> {
  const { controller, image } = context;
  const isDoubled = duplicates(topics);
  const counts = new Map<string, number | ApiError>();
  let room = MAX_NEW_PARTITIONS;
  for (const topic of topics) {
    const { name } = topic;
    if (!controller.isActive) counts.set(name, NOT_CONTROLLER);
    else if (isDoubled(name))
      counts.set(name, apiError(errorCodes.INVALID_REQUEST, 'Duplicate topic in request.'));
    else if (controller.isDeleted(name))
      counts.set(name, apiError(errorCodes.INVALID_TOPIC_EXCEPTION, 'The topic is queued for deletion.'));
    else {
      const brokers = [...image().brokers.values()].sort((a, b) => a.id - b.id); // STM-024
      const added = yield* createPartitions(topic, brokers, validateOnly, room, quota);
      if (typeof added === 'number') room -= added;
      counts.set(name, typeof added === 'number' ? topic.count : added);
    }
  }

  const isMissing = (name: string): boolean => {
    const count = counts.get(name)!;
    return typeof count === 'number' && !hasAllLeaders(image(), name, count);
  };
  const names = [...counts.keys()];
  if (!validateOnly && names.some(isMissing)) yield* awaitCondition(() => !names.some(isMissing), timeoutMs);

  return names.map((name) => {
    const count = counts.get(name)!;
    if (typeof count !== 'number') return { name, ...count };
    const isLate = !validateOnly && (timeoutMs <= 0 || isMissing(name)); // TOP-052 STM-033
    return { name, ...(isLate ? TIMED_OUT : { errorCode: errorCodes.NONE, errorMessage: null }) };
  });
}

/**
 * Marks the topics for deletion, and waits until they have left this broker's metadata or the timeout has
 * passed.
 */
export function* deleteTopicsCommand(
  { controller, image }: TopicCommandContext,
  { topics, timeoutMs, quota }: DeleteTopicsCommand,
): Steps<readonly DeletedTopic[]> {
  const results: DeletedTopic[] = [];
  for (const { name, topicId } of topics) {
    const known = topicId === undefined ? name : image().topicsById.get(topicId)?.name;
    const isBoth = name !== undefined && topicId !== undefined;
    let errorCode: number = errorCodes.NONE;
    if (!controller.isActive) errorCode = errorCodes.NOT_CONTROLLER;
    else if (isBoth) errorCode = errorCodes.INVALID_REQUEST;
    else if (known === undefined) errorCode = errorCodes.UNKNOWN_TOPIC_ID;
    else errorCode = yield* markForDeletion(image(), known, quota);
    results.push({ name: known ?? null, topicId: topicId ?? ZERO_UUID, errorCode, errorMessage: null });
  }

  const isThere = ({ name, errorCode }: DeletedTopic): boolean =>
    errorCode === errorCodes.NONE && image().topics.has(name!);
  if (results.some(isThere)) yield* awaitCondition(() => !results.some(isThere), timeoutMs);

  const isLate = (result: DeletedTopic): boolean =>
    isThere(result) || (timeoutMs <= 0 && result.errorCode === errorCodes.NONE);
  return results.map((result) => (isLate(result) ? { ...result, ...TIMED_OUT } : result));
}

/**
 * Creates the topic's znode in `/admin/delete_topics` if the topic exists and the quota allows it, and
 * returns an error code. A topic that is already marked is deleted all the same.
 */
function* markForDeletion(
  image: MetadataImage,
  name: string,
  quota: MutationQuota | undefined,
): Steps<number> {
  const partitions = image.topics.get(name)?.partitions.size;
  if (partitions === undefined) return errorCodes.UNKNOWN_TOPIC_OR_PARTITION;
  const topic = yield* ask({ op: 'exists', path: topicPath(name) });
  if (isZkFailure(topic)) return errorCodes.UNKNOWN_TOPIC_OR_PARTITION;
  const exceeded = checkMutationQuota(quota, partitions);
  if (exceeded !== undefined) return exceeded.errorCode;
  yield* ask({ op: 'create', path: deleteTopicPath(name), data: null, mode: 'persistent' });
  return errorCodes.NONE;
}
