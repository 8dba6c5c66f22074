/**
 * Decides DeleteTopics, by name or by id: one result and one record for each topic.
 *
 * Shape   a pure function of the request and the image.
 * Errors  INVALID_REQUEST for a request that contradicts itself, UNKNOWN_TOPIC_OR_PARTITION for an unknown
 *         name, UNKNOWN_TOPIC_ID for an unknown id.
 * Source  kafka@4.3.1:core/src/main/scala/kafka/server/ControllerApis.scala#deleteTopics; messages as
 *         Apache Kafka 4.3.1 answers
 */
import { ZERO_UUID } from '../../core/base/ids.ts';
import type { ApiError } from '../../core/protocol/api-error.ts';
import type { DeletedTopic, DeleteTopicsCommand, TopicToDelete } from '../metadata/admin.ts';
import type { MetadataImage } from '../metadata/image.ts';
import type { MetadataRecord } from '../metadata/records.ts';
import { checkMutationQuota, late } from './request-limits.ts';

export interface DeleteTopicsDecision {
  readonly results: readonly DeletedTopic[];
  readonly records: readonly MetadataRecord[];
}

/**
 * Returns a result for each topic, and a RemoveTopicRecord for each one that is deleted. Their partitions
 * count against the client's quota.
 * @requirement TOP-021 TOP-055
 */
export function decideDeleteTopics(
  { topics, timeoutMs, quota }: DeleteTopicsCommand,
  image: MetadataImage,
): DeleteTopicsDecision {
  const tooLate = late(timeoutMs); // TOP-049
  if (tooLate !== undefined) return { results: topics.map((topic) => notBegun(topic, tooLate)), records: [] };

  const results: DeletedTopic[] = [];
  const records: MetadataRecord[] = [];
  for (const verdict of resolveTopics(topics, image)) {
    const topic = verdict.errorCode === 0 ? image.topicsById.get(verdict.topicId) : undefined;
    const result = { ...verdict, ...(topic && checkMutationQuota(quota, topic.partitions.size)) };
    results.push(result);
    if (result.errorCode === 0) {
      records.push({ type: 'RemoveTopicRecord', version: 0, value: { topicId: result.topicId } });
    }
  }
  return { results, records };
}

/**
 * Yields the name and id of each requested topic, or the reason why it cannot be deleted. Repeated entries
 * share one result.
 */
function* resolveTopics(requested: readonly TopicToDelete[], image: MetadataImage): Iterable<DeletedTopic> {
  const names = countOf(requested.map(({ name, topicId }) => (topicId === undefined ? name : undefined)));
  const ids = countOf(requested.map(({ name, topicId }) => (name === undefined ? topicId : undefined)));
  const answered = new Set<string>();
  for (const { name, topicId } of requested) {
    if (name !== undefined && topicId !== undefined) {
      yield refused(name, topicId, 42, 'You may not specify both topic name and topic id.'); // TOP-022
    } else if (name === undefined && topicId === undefined) {
      yield refused(null, ZERO_UUID, 42, 'Neither topic name nor id were specified.');
    } else {
      const key = name === undefined ? `id ${topicId}` : `name ${name}`;
      if (answered.has(key)) continue;
      answered.add(key);
      if (name !== undefined) {
        yield byName(name, names.get(name) ?? 0, ids, image);
      } else if (topicId !== undefined && !isAlsoNamed(topicId, names, image)) {
        yield byId(topicId, ids.get(topicId) ?? 0, image);
      }
    }
  }
}

/**
 * Whether the request also names this topic by its name. The result for the name then covers both entries.
 */
function isAlsoNamed(topicId: string, names: ReadonlyMap<string, number>, image: MetadataImage): boolean {
  const topic = image.topicsById.get(topicId);
  return topic !== undefined && names.get(topic.name) === 1;
}

/**
 * Finds a topic that the request names `times` times. It is an error if the topic is repeated, unknown, or
 * also named by its id.
 */
function byName(
  name: string,
  times: number,
  ids: ReadonlyMap<string, number>,
  image: MetadataImage,
): DeletedTopic {
  if (times > 1) return refused(name, ZERO_UUID, 42, 'Duplicate topic name.'); // TOP-022
  const topic = image.topics.get(name);
  if (topic === undefined) {
    return refused(name, ZERO_UUID, 3, 'This server does not host this topic-partition.'); // TOP-010
  }
  if (ids.has(topic.id)) {
    return refused(name, topic.id, 42, 'The provided topic name maps to an ID that was already supplied.');
  }
  return { name, topicId: topic.id, errorCode: 0, errorMessage: null };
}

/**
 * Finds a topic whose id the request names `times` times. It is an error if the id is repeated or unknown.
 */
function byId(topicId: string, times: number, image: MetadataImage): DeletedTopic {
  if (times > 1) return refused(null, topicId, 42, 'Duplicate topic id.'); // TOP-022
  const topic = image.topicsById.get(topicId);
  // TOP-010
  if (topic === undefined) return refused(null, topicId, 100, 'This server does not host this topic ID.');
  return { name: topic.name, topicId, errorCode: 0, errorMessage: null };
}

/** Counts how often each string occurs. */
function countOf(values: readonly (string | undefined)[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const value of values) if (value !== undefined) counts.set(value, (counts.get(value) ?? 0) + 1);
  return counts;
}

/** The result for a topic that is not deleted. */
const refused = (
  name: string | null,
  topicId: string,
  errorCode: number,
  errorMessage: string,
): DeletedTopic => ({ name, topicId, errorCode, errorMessage });

/** The result for an entry of a request that has failed as a whole. */
const notBegun = ({ name, topicId }: TopicToDelete, error: ApiError): DeletedTopic => ({
  name: name ?? null,
  topicId: topicId ?? ZERO_UUID,
  errorCode: error.errorCode,
  errorMessage: error.errorMessage,
});
