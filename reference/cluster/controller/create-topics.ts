/**
 * Decides CreateTopics: validates each topic, and creates its records.
 *
 * Shape   a pure function of the request and the view; the controller appends the records and answers when
 *         they are committed.
 * Units   partitions count from 0; a new partition begins with leader epoch 0 and partition epoch 0.
 * Errors  per topic. Too many partitions fail the whole request.
 * Source  kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/ReplicationControlManager.java#createTopics;
 *         the order of checks and the messages as Apache Kafka 4.3.1 answers them.
 */

import { ZERO_UUID } from '../../core/base/ids.ts';
import type { Random } from '../../core/ports/random.ts';
import { type ApiError, apiError, isApiError } from '../../core/protocol/api-error.ts';
import type { MutationQuota } from '../../security/quotas/mutation-quotas.ts';
import type { CreatedTopic, CreateTopicsCommand, NewTopic } from '../metadata/admin.ts';
import type { MetadataImage } from '../metadata/image.ts';
import { randomUuid } from '../metadata/random-uuid.ts';
import { type MetadataRecord, TOPIC_RESOURCE } from '../metadata/records.ts';
import { CLUSTER_METADATA_TOPIC, checkTopicName } from '../metadata/topic-name.ts';
import { type Assignment, assignReplicas } from './assignment.ts';
import type { ClusterView } from './cluster-view.ts';
import { checkLetterCase } from './letter-case.ts';
import { partitionRecord } from './partition-record.ts';
import { checkBatchSize, checkSettings } from './record-bounds.ts';
import { checkMutationQuota, late } from './request-limits.ts';
import type { TopicConfigs, TopicDefaults } from './topic-configs.ts';

/** More records than this are not written for one request. */
const MAX_RECORDS_PER_OPERATION = 10_000;

export interface CreateTopicsContext {
  readonly view: ClusterView;
  readonly configs: TopicConfigs;
  readonly defaults: TopicDefaults;
  readonly random: Random;
  /** The disk of this node ignores letter case in file names. */
  readonly ignoresLetterCase?: boolean | undefined;
}

export interface CreateTopicsDecision {
  readonly results: readonly CreatedTopic[];
  readonly records: readonly MetadataRecord[];
}

/**
 * Returns a result for each topic, and the records of the valid ones unless the command only validates. Valid
 * topics count against the client's quota in either case. Too many partitions or records fail the whole
 * request.
 * @requirement TOP-007 TOP-019 TOP-020 TOP-021 TOP-028 TOP-029
 */
export function decideCreateTopics(
  { topics: requested, validateOnly, timeoutMs, quota }: CreateTopicsCommand,
  context: CreateTopicsContext,
): CreateTopicsDecision {
  const { once, twice } = splitDuplicates(requested);
  const requestError = late(timeoutMs) ?? checkPartitionTotal(once, context.defaults);

  const results: CreatedTopic[] = [];
  const records: MetadataRecord[] = [];
  for (const topic of once) {
    const made =
      requestError ??
      checkDirectory(topic.name, results, context) ??
      withinQuota(createOne(topic, context), quota);
    if (isApiError(made)) results.push(refused(topic.name, made));
    else {
      results.push(made.result);
      records.push(...made.records);
    }
  }
  for (const name of twice) results.push(refused(name, apiError(42, 'Duplicate topic name.'))); // TOP-017

  const error =
    records.length > MAX_RECORDS_PER_OPERATION
      ? apiError(44, 'Unable to perform excessively large batch operation.')
      : checkBatchSize(records);
  if (error !== undefined) return { results: results.map(({ name }) => refused(name, error)), records: [] };
  return { results, records: validateOnly ? [] : records }; // TOP-018, GUA-090
}

/** Separates the topics that the request names once from the names that it repeats. */
function splitDuplicates(requested: readonly NewTopic[]): { once: NewTopic[]; twice: Set<string> } {
  const seen = new Set<string>();
  const twice = new Set<string>();
  for (const { name } of requested) {
    if (seen.has(name)) twice.add(name);
    seen.add(name);
  }
  return { once: requested.filter((topic) => !twice.has(topic.name)), twice };
}

/**
 * Returns POLICY_VIOLATION if the whole request has too many partitions. It precedes the checks of each
 * topic.
 */
function checkPartitionTotal(topics: readonly NewTopic[], defaults: TopicDefaults): ApiError | undefined {
  let partitions = 0;
  for (const topic of topics) {
    if (topic.assignments.length > 0) partitions += topic.assignments.length;
    else partitions += topic.numPartitions === -1 ? defaults.numPartitions : Math.max(0, topic.numPartitions);
  }
  if (partitions <= MAX_RECORDS_PER_OPERATION) return undefined; // TOP-048
  return apiError(44, 'Excessively large number of partitions per request.');
}

/**
 * Returns an error if the disk cannot tell the topic from an existing one, or from an earlier one of the same
 * request.
 */
function checkDirectory(
  name: string,
  earlier: readonly CreatedTopic[],
  { ignoresLetterCase, view }: CreateTopicsContext,
): ApiError | undefined {
  if (!ignoresLetterCase) return undefined;
  const accepted = earlier.filter(({ errorCode }) => errorCode === 0).map((topic) => topic.name);
  return checkLetterCase(name, [...view.image.topics.keys(), ...accepted]);
}

interface AcceptedTopic {
  readonly result: CreatedTopic;
  readonly records: readonly MetadataRecord[];
}

/**
 * Counts a valid topic against the client's quota, and returns the topic or an error. This is the last check.
 */
const withinQuota = (
  made: AcceptedTopic | ApiError,
  quota: MutationQuota | undefined,
): AcceptedTopic | ApiError =>
  isApiError(made) ? made : (checkMutationQuota(quota, made.result.numPartitions) ?? made);

/**
 * Validates one topic, assigns its replicas and id, and returns its result and records, or the first error.
 */
function createOne(topic: NewTopic, context: CreateTopicsContext): AcceptedTopic | ApiError {
  const { image } = context.view;
  // TOP-015: name, configuration, assignment; the first error is returned.
  const error = checkName(topic.name, context.view);
  if (error !== undefined) return error;

  const overrides = overridesOf(topic);
  if (typeof overrides === 'string') return apiError(40, overrides);
  const configError = context.configs.check(overrides);
  if (configError !== undefined) return apiError(40, configError); // TOP-006
  const unwritable = checkSettings(overrides);
  if (unwritable !== undefined) return unwritable;

  const assignment = assignReplicas(topic, image, context.defaults, context.random);
  if (isApiError(assignment)) return assignment;

  const topicId = randomUuid(context.random, 'topic-id'); // TOP-023
  return {
    result: {
      name: topic.name,
      topicId,
      errorCode: 0,
      errorMessage: null,
      numPartitions: assignment.replicas.length,
      replicationFactor: assignment.replicationFactor,
      configs: context.configs.describe(overrides), // TOP-061
    },
    records: recordsOf(topic.name, topicId, overrides, assignment, image),
  };
}

/**
 * Returns an error if the name is reserved, invalid or taken, or collides with that of an existing topic.
 * Topics of one request are not compared with each other.
 */
function checkName(name: string, { image, collidingTopic }: ClusterView): ApiError | undefined {
  if (name === CLUSTER_METADATA_TOPIC) {
    return apiError(42, `Creation of internal topic ${CLUSTER_METADATA_TOPIC} is prohibited.`); // TOP-046
  }
  const error = checkTopicName(name);
  if (error !== undefined) return apiError(17, `Topic name is invalid: ${error}`); // TOP-001
  if (image.topics.has(name)) return apiError(36, `Topic '${name}' already exists.`); // TOP-006, WIRE-024
  const other = collidingTopic(name);
  // TOP-014
  if (other !== undefined) return apiError(17, `Topic '${name}' collides with existing topic: ${other}`);
  return undefined;
}

/**
 * Returns the settings of a new topic by name, or an error message if a value is null. The last of several
 * values for one name counts.
 */
function overridesOf(topic: NewTopic): ReadonlyMap<string, string> | string {
  const overrides = new Map<string, string>();
  for (const { name, value } of topic.configs) {
    if (value === null) return `Null value not supported for topic configs: ${name}`;
    overrides.set(name, value); // CFG-054
  }
  return overrides;
}

/** The records of a new topic: the topic, its settings and its partitions. @requirement TOP-007 TOP-029 */
function recordsOf(
  name: string,
  topicId: string,
  overrides: ReadonlyMap<string, string>,
  assignment: Assignment,
  image: MetadataImage,
): MetadataRecord[] {
  const records: MetadataRecord[] = [{ type: 'TopicRecord', version: 0, value: { name, topicId } }];
  for (const [key, value] of overrides) {
    const entry = { resourceType: TOPIC_RESOURCE, resourceName: name, name: key, value };
    records.push({ type: 'ConfigRecord', version: 0, value: entry });
  }
  assignment.replicas.forEach((replicas, partitionId) => {
    records.push(partitionRecord(topicId, partitionId, replicas, image));
  });
  return records;
}

/** The result for a topic that is not created. */
function refused(name: string, error: ApiError): CreatedTopic {
  return {
    name,
    topicId: ZERO_UUID,
    errorCode: error.errorCode,
    errorMessage: error.errorMessage,
    numPartitions: -1,
    replicationFactor: -1,
    configs: [],
  };
}
