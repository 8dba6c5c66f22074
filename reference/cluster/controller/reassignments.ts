/**
 * AlterPartitionReassignments and ListPartitionReassignments: the replicas of a partition move to other
 * brokers.
 *
 * Shape   pure functions. A reassignment is stored in the partition itself: its replicas are the union of the
 *         old and the new ones until all new ones are in sync (`election/change-partition.ts`).
 * Errors  UNKNOWN_TOPIC_OR_PARTITION, INVALID_REPLICA_ASSIGNMENT, INVALID_REPLICATION_FACTOR if the factor
 *         must not change, NO_REASSIGNMENT_IN_PROGRESS.
 * Source  kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/ReplicationControlManager.java#alterPartitionReassignments,
 *         PartitionReassignmentReplicas.java, PartitionReassignmentRevert.java; KIP-455; messages as Apache
 *         Kafka 4.3.1 answers
 */

import { type ApiError, apiError, isApiError } from '../../core/protocol/api-error.ts';
import type {
  ListReassignmentsAnswer,
  ListReassignmentsRequest,
  ReassignAnswer,
  ReassignRequest,
} from '../metadata/admin.ts';
import type { MetadataImage, PartitionImage } from '../metadata/image.ts';
import type { MetadataRecord } from '../metadata/records.ts';
import { checkReplicaList } from './assignment.ts';
import type { ClusterView, PartitionOfTopic } from './cluster-view.ts';
import type { Decision } from './decision.ts';
import { partitionChange } from './partition-changes.ts';
import { late } from './request-limits.ts';

/** Starts, changes or cancels the reassignment of each requested partition. */
export function decideReassignments(request: ReassignRequest, view: ClusterView): Decision<ReassignAnswer> {
  const { topics, timeoutMs, allowReplicationFactorChange } = request;
  const tooLate = late(timeoutMs); // RAS-020
  const records: MetadataRecord[] = [];
  const responses = topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map(({ partitionIndex, replicas }) => {
      const found = tooLate ?? find(name, partitionIndex, view.image);
      const made = isApiError(found)
        ? found
        : reassignmentRecords(found, replicas, allowReplicationFactorChange, view);
      if (!('errorCode' in made)) records.push(...made);
      const { errorCode, errorMessage } = 'errorCode' in made ? made : apiError(0, null);
      return { partitionIndex, errorCode, errorMessage };
    }),
  }));
  return { result: { allowReplicationFactorChange, errorCode: 0, errorMessage: null, responses }, records };
}

/** Looks up a partition, or returns UNKNOWN_TOPIC_OR_PARTITION. */
function find(name: string, number: number, image: MetadataImage): PartitionOfTopic | ApiError {
  const topic = image.topics.get(name);
  if (topic === undefined) return apiError(3, `Unable to find a topic named ${name}.`);
  const partition = topic.partitions.get(number);
  return partition === undefined
    ? apiError(3, `Unable to find partition ${name}:${number}.`)
    : { topic, partition };
}

/**
 * Validates the target replicas, and returns the record that starts the reassignment. With `null` it cancels
 * the running one. A reassignment that need not wait for any replica is completed by the same record.
 */
function reassignmentRecords(
  found: PartitionOfTopic,
  replicas: readonly number[] | null,
  mayChangeFactor: boolean,
  view: ClusterView,
): readonly MetadataRecord[] | ApiError {
  if (replicas === null) return cancellationRecords(found, view);
  const { partition } = found;
  const error = checkReplicaList(replicas, undefined, view.image);
  if (error !== undefined) return apiError(39, error); // RAS-001

  const factor = partition.replicas.length - (partition.addingReplicas?.length ?? 0); // RAS-019
  if (!mayChangeFactor && factor !== replicas.length)
    // RAS-001, RAS-013
    return apiError(38, `The replication factor is changed from ${factor} to ${replicas.length}`);

  const removingReplicas = sorted(partition.replicas.filter((id) => !replicas.includes(id)));
  const added = sorted(replicas.filter((id) => !partition.replicas.includes(id)));
  // A request that adds no replica, such as a repeated one, leaves the adding replicas as they are.
  const addingReplicas = added.length > 0 ? added : (partition.addingReplicas ?? []); // RAS-010
  const all = [...replicas, ...removingReplicas]; // RAS-002
  return partitionChange(view, found, { replicas: all, removingReplicas, addingReplicas });
}

/**
 * Returns the record that cancels a reassignment by removing the replicas that were being added. It is an
 * error if none is running, or if that needs an unclean election that the topic forbids.
 */
function cancellationRecords(
  found: PartitionOfTopic,
  view: ClusterView,
): readonly MetadataRecord[] | ApiError {
  const { partition, topic } = found;
  if (!isReassigned(partition)) return apiError(85, 'No partition reassignment is in progress.'); // RAS-005
  const stays = (id: number): boolean => partition.addingReplicas?.includes(id) !== true;
  const replicas = partition.replicas.filter(stays);
  const inSync = partition.isr.filter(stays); // RAS-016
  if (inSync.length === 0 && !view.allowsUncleanElection(topic.name)) {
    const what = `Unable to revert partition assignment for ${topic.name}:${partition.partition}`;
    return apiError(39, `${what} because it would require an unclean leader election.`); // RAS-015
  }
  const isr = inSync.length > 0 ? inSync : replicas.slice(0, 1); // RAS-017
  const wanted = { replicas, isr, addingReplicas: [], removingReplicas: [] };
  return partitionChange(view, found, wanted); // RAS-005
}

/** Whether a reassignment of the partition is in progress. */
const isReassigned = ({ addingReplicas = [], removingReplicas = [] }: PartitionImage): boolean =>
  addingReplicas.length > 0 || removingReplicas.length > 0; // RAS-018

const sorted = (ids: readonly number[]): number[] => [...ids].sort((a, b) => a - b);

/**
 * Lists the running reassignments of the requested partitions, or of all if the list is null.
 * @requirement RAS-006
 */
export function listReassignments(
  { topics }: ListReassignmentsRequest,
  image: MetadataImage,
): ListReassignmentsAnswer {
  const asked =
    topics?.map(({ name, partitionIndexes }) => ({ name, numbers: new Set(partitionIndexes) })) ??
    [...image.topics.keys()].map((name) => ({ name, numbers: undefined }));

  const found = asked.flatMap(({ name, numbers }) => {
    const all = [...(image.topics.get(name)?.partitions.values() ?? [])];
    const partitions = all
      // RAS-014
      .filter((partition) => isReassigned(partition) && numbers?.has(partition.partition) !== false)
      .map(({ partition, replicas, addingReplicas = [], removingReplicas = [] }) => ({
        partitionIndex: partition,
        replicas,
        addingReplicas,
        removingReplicas,
      }));
    return partitions.length === 0 ? [] : [{ name, partitions }];
  });
  return { errorCode: 0, errorMessage: null, topics: found };
}
