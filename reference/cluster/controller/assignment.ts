/**
 * Assigns the replicas of a new topic: validates the client's assignment, or creates one.
 *
 * Shape   pure decisions; the answer is one replica list per partition, or an error.
 * Units   partitions count from 0; replica lists begin with the preferred leader.
 * Errors  `ApiError`, with Kafka's error code and message.
 * Source  kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/ReplicationControlManager.java#createTopic
 */
import type { Random } from '../../core/ports/random.ts';
import { type ApiError, apiError, isApiError } from '../../core/protocol/api-error.ts';
import type { NewTopic } from '../metadata/admin.ts';
import type { BrokerImage, MetadataImage } from '../metadata/image.ts';
import { placeReplicas } from './placement.ts';
import type { TopicDefaults } from './topic-configs.ts';

export interface Assignment {
  readonly replicationFactor: number;
  /** Index = partition. */
  readonly replicas: readonly (readonly number[])[];
}

/**
 * Whether the broker is registered, not fenced and not in controlled shutdown, so that it may be in an ISR.
 */
export function isActive(broker: BrokerImage | undefined): boolean {
  return broker !== undefined && !broker.fenced && !broker.inControlledShutdown;
}

/**
 * Returns the client's assignment if it is valid, or places the replicas if the client gave none.
 * @requirement TOP-006 TOP-015 TOP-016 TOP-040 TOP-060 TOP-064
 */
export function assignReplicas(
  topic: NewTopic,
  image: MetadataImage,
  defaults: TopicDefaults,
  random: Random,
): Assignment | ApiError {
  return topic.assignments.length > 0
    ? manualAssignment(topic, image)
    : automaticAssignment(topic, image, defaults, random);
}

/** Validates the client's assignment, and returns its replica lists in the order of the partitions. */
function manualAssignment(topic: NewTopic, image: MetadataImage): Assignment | ApiError {
  if (topic.replicationFactor !== -1) {
    return apiError(
      42,
      'A manual partition assignment was specified, but replication factor was not set to -1.',
    );
  }
  if (topic.numPartitions !== -1) {
    return apiError(42, 'A manual partition assignment was specified, but numPartitions was not set to -1.');
  }

  const chosen = new Map<number, readonly number[]>();
  let replicationFactor: number | undefined;
  for (const { partitionIndex, brokerIds } of topic.assignments) {
    if (chosen.has(partitionIndex)) {
      return apiError(39, `Found multiple manual partition assignments for partition ${partitionIndex}`);
    }
    const error = checkReplicaList(brokerIds, replicationFactor, image);
    if (error !== undefined) return apiError(39, error);
    if (!brokerIds.some((id) => isActive(image.brokers.get(id)))) {
      return apiError(
        39,
        `All brokers specified in the manual partition assignment for partition ${partitionIndex} are fenced or in controlled shutdown.`,
      );
    }
    replicationFactor = brokerIds.length; // TOP-051
    chosen.set(partitionIndex, brokerIds); // TOP-053
  }

  const replicas: (readonly number[])[] = [];
  for (let partition = 0; partition < chosen.size; partition += 1) {
    const list = chosen.get(partition);
    if (list === undefined) {
      return apiError(39, 'partitions should be a consecutive 0-based integer sequence');
    }
    replicas.push(list);
  }
  return { replicationFactor: replicationFactor ?? 0, replicas };
}

/** Returns why a list of replicas from a client is invalid, or `undefined` if it is valid. */
export function checkReplicaList(
  brokerIds: readonly number[],
  replicationFactor: number | undefined,
  image: MetadataImage,
): string | undefined {
  const what = 'The manual partition assignment includes';
  if (brokerIds.length === 0) return `${what} an empty replica list.`;

  const seen = new Set<number>();
  for (const id of [...brokerIds].sort((a, b) => a - b)) {
    if (!image.brokers.has(id)) return `${what} broker ${id}, but no such broker is registered.`;
    if (seen.has(id)) return `${what} the broker ${id} more than once.`;
    seen.add(id);
  }

  if (replicationFactor !== undefined && replicationFactor !== brokerIds.length) {
    return (
      `${what} a partition with ${brokerIds.length} replica(s), but this is not consistent with previous ` +
      `partitions, which have ${replicationFactor} replica(s).`
    );
  }
  return undefined;
}

/**
 * Validates the partition count and the replication factor, takes the defaults for −1, and places the
 * replicas.
 */
function automaticAssignment(
  topic: NewTopic,
  image: MetadataImage,
  defaults: TopicDefaults,
  random: Random,
): Assignment | ApiError {
  if (topic.replicationFactor < -1 || topic.replicationFactor === 0) {
    return apiError(38, 'Replication factor must be larger than 0, or -1 to use the default value.');
  }
  if (topic.numPartitions < -1 || topic.numPartitions === 0) {
    return apiError(37, 'Number of partitions was set to an invalid non-positive value.');
  }

  const numPartitions = topic.numPartitions === -1 ? defaults.numPartitions : topic.numPartitions; // TOP-019
  const replicationFactor =
    topic.replicationFactor === -1 ? defaults.replicationFactor : topic.replicationFactor;
  const replicas = placeReplicas(numPartitions, replicationFactor, image, random);
  return isApiError(replicas) ? replicas : { replicationFactor, replicas };
}
