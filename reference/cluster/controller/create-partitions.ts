/**
 * Decides CreatePartitions: validates each topic, and creates the records of its new partitions.
 *
 * Shape   a pure function of the request and the image.
 * Units   `count` is the new total of partitions; new ones are numbered from the old count.
 * Errors  per topic: INVALID_REQUEST for a duplicate, UNKNOWN_TOPIC_OR_PARTITION, INVALID_PARTITIONS without
 *         an increase, INVALID_REPLICA_ASSIGNMENT, INVALID_REPLICATION_FACTOR with too few brokers,
 *         POLICY_VIOLATION for too many partitions.
 * Source  kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/ReplicationControlManager.java#createPartitions,
 *         core/src/main/scala/kafka/server/ControllerApis.scala#createPartitions; messages as Apache Kafka
 *         4.3.1 answers
 */
import type { Random } from '../../core/ports/random.ts';
import { type ApiError, apiError, isApiError } from '../../core/protocol/api-error.ts';
import type {
  CreatePartitionsCommand,
  CreatePartitionsResult,
  CreatePartitionsTopic,
} from '../metadata/admin.ts';
import type { MetadataImage, TopicImage } from '../metadata/image.ts';
import type { MetadataRecord } from '../metadata/records.ts';
import { checkReplicaList, isActive } from './assignment.ts';
import { partitionRecord } from './partition-record.ts';
import { placeReplicas } from './placement.ts';
import { checkMutationQuota, late } from './request-limits.ts';

/** The most partitions that one request may create. */
const MAX_NEW_PARTITIONS = 10_000; // TOP-057

export interface CreatePartitionsDecision {
  readonly results: readonly CreatePartitionsResult[];
  readonly records: readonly MetadataRecord[];
}

/**
 * Returns a result for each topic, and the records of the new partitions unless the command only validates.
 * Valid topics count against the client's quota in either case.
 * @requirement TOP-032 TOP-036
 */
export function decideCreatePartitions(
  { topics, timeoutMs, validateOnly, quota }: CreatePartitionsCommand,
  image: MetadataImage,
  random: Random,
): CreatePartitionsDecision {
  const tooLate = late(timeoutMs); // TOP-035
  const results: CreatePartitionsResult[] = [];
  const records: MetadataRecord[] = [];

  const counts = new Map<string, number>();
  for (const { name } of topics) counts.set(name, (counts.get(name) ?? 0) + 1);
  for (const [name, times] of counts) {
    if (times > 1) results.push(errorResult(name, apiError(42, 'Duplicate topic name.'))); // TOP-034
  }

  for (const topic of topics) {
    if (counts.get(topic.name) !== 1) continue;
    const made = tooLate ?? newPartitionRecords(topic, image, random, MAX_NEW_PARTITIONS - records.length);
    if (isApiError(made)) {
      results.push(errorResult(topic.name, made));
      continue;
    }
    const exceeded = checkMutationQuota(quota, made.length);
    if (exceeded !== undefined) results.push(errorResult(topic.name, exceeded));
    else {
      results.push({ name: topic.name, errorCode: 0, errorMessage: null });
      records.push(...made);
    }
  }
  return { results, records: validateOnly ? [] : records }; // TOP-033
}

/**
 * Returns the records of a topic's new partitions, or the first error. The checks are in the order of
 * TOP-032: existence, count, number of assignments, each assignment, placement.
 */
function newPartitionRecords(
  { name, count, assignments }: CreatePartitionsTopic,
  image: MetadataImage,
  random: Random,
  limit: number,
): readonly MetadataRecord[] | ApiError {
  const topic = image.topics.get(name);
  if (topic === undefined) return apiError(3, null); // TOP-013

  const existing = topic.partitions.size;
  const added = count - existing;
  if (added === 0) return apiError(37, `Topic already has ${existing} partition(s).`); // TOP-013
  if (added < 0) {
    const what = `The topic ${name} currently has ${existing} partition(s);`;
    return apiError(37, `${what} ${count} would not be an increase.`); // TOP-013
  }
  // OURS: Apache Kafka creates partitions up to the limit, and answers UNKNOWN_SERVER_ERROR (AMB-TOP-3).
  if (added > limit) return apiError(44, 'Excessively large number of partitions per request.');

  const replicationFactor = topic.partitions.get(0)?.replicas.length ?? 1; // TOP-054
  const replicas =
    assignments === null
      ? placeReplicas(added, replicationFactor, image, random)
      : manualAssignment(topic, added, assignments, replicationFactor, image);
  if (isApiError(replicas)) return replicas;
  return replicas.map((list, index) => partitionRecord(topic.id, existing + index, list, image)); // TOP-030
}

/** Validates the client's assignments for the new partitions, and returns their replica lists. */
function manualAssignment(
  topic: TopicImage,
  added: number,
  assignments: readonly { readonly brokerIds: readonly number[] }[],
  replicationFactor: number,
  image: MetadataImage,
): readonly (readonly number[])[] | ApiError {
  if (assignments.length !== added) {
    const what = `Attempted to add ${added} additional partition(s), but only ${assignments.length}`;
    return apiError(39, `${what} assignment(s) were specified.`); // TOP-031
  }

  for (const [index, { brokerIds }] of assignments.entries()) {
    const error = checkReplicaList(brokerIds, replicationFactor, image);
    if (error !== undefined) return apiError(39, error); // TOP-031
    if (!brokerIds.some((id) => isActive(image.brokers.get(id)))) {
      const partition = topic.partitions.size + index;
      const what = 'All brokers specified in the manual partition assignment for partition';
      return apiError(39, `${what} ${partition} are fenced or in controlled shutdown.`);
    }
  }
  return assignments.map(({ brokerIds }) => brokerIds);
}

const errorResult = (name: string, error: ApiError): CreatePartitionsResult => ({ name, ...error });
