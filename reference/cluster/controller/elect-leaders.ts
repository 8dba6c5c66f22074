/**
 * ElectLeaders: preferred and unclean leader elections that an administrator requests.
 *
 * Shape   a pure function of the request and the view, one verdict for each partition.
 * Errors  UNKNOWN_TOPIC_OR_PARTITION, ELECTION_NOT_NEEDED; PREFERRED_LEADER_NOT_AVAILABLE and
 *         ELIGIBLE_LEADERS_NOT_AVAILABLE without a candidate; INVALID_REQUEST for an unknown election type.
 * Source  kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/ReplicationControlManager.java#electLeaders;
 *         KIP-183, KIP-460; messages as Apache Kafka 4.3.1 answers
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { type ApiError, apiError } from '../../core/protocol/api-error.ts';
import type { ElectLeadersAnswer, ElectLeadersRequest } from '../metadata/admin.ts';
import type { MetadataRecord } from '../metadata/records.ts';
import type { ClusterView } from './cluster-view.ts';
import type { Decision } from './decision.ts';
import { partitionChange } from './partition-changes.ts';

const PREFERRED = 0;
const UNCLEAN = 1;
const NOT_NEEDED = apiError(84, 'Leader election not needed for topic partition.');
const NO_PREFERRED = apiError(80, 'The preferred leader was not available.');
const NO_ELIGIBLE = apiError(83, 'Eligible topic partition leaders are not available.');

/** Runs a preferred or unclean election for each requested partition, or for all if the list is null. */
export function decideElectLeaders(
  { electionType, topicPartitions }: ElectLeadersRequest,
  view: ClusterView,
): Decision<ElectLeadersAnswer> {
  if (electionType !== PREFERRED && electionType !== UNCLEAN)
    // ELE-028
    return { result: { errorCode: errorCodes.INVALID_REQUEST, replicaElectionResults: [] }, records: [] };

  const records: MetadataRecord[] = [];
  const replicaElectionResults = (topicPartitions ?? everyPartition(view)).map(({ topic, partitions }) => ({
    topic,
    partitionResult: partitions.flatMap((partitionId) => {
      const elected = electOne(topic, partitionId, electionType === PREFERRED, view);
      if (!('errorCode' in elected)) records.push(...elected);
      // The response to a request for all partitions omits those that needed no election.
      if (topicPartitions === null && elected === NOT_NEEDED) return []; // ELE-027
      const { errorCode, errorMessage } = 'errorCode' in elected ? elected : apiError(0, null);
      return [{ partitionId, errorCode, errorMessage }];
    }),
  }));
  return { result: { errorCode: errorCodes.NONE, replicaElectionResults }, records };
}

const everyPartition = ({ image }: ClusterView): { topic: string; partitions: number[] }[] =>
  [...image.topics.values()].map(({ name, partitions }) => ({
    topic: name,
    partitions: [...partitions.keys()],
  }));

/**
 * Returns the record of a preferred or unclean election for one partition, or why the election is unnecessary
 * or impossible.
 */
function electOne(
  name: string,
  partitionId: number,
  isPreferred: boolean,
  view: ClusterView,
): MetadataRecord[] | ApiError {
  const topic = view.image.topics.get(name);
  if (topic === undefined) return apiError(3, `No such topic as ${name}`);
  const partition = topic.partitions.get(partitionId);
  if (partition === undefined) return apiError(3, `No such partition as ${name}-${partitionId}`);

  const { leader, replicas } = partition;
  if (isPreferred ? leader === replicas[0] : leader >= 0) return NOT_NEEDED; // ELE-020
  const kind = isPreferred ? 'preferred' : 'unclean'; // ELE-026, ELE-032
  const records = partitionChange(view, { topic, partition }, {}, { kind });
  if (records.length > 0) return records;
  return isPreferred ? NO_PREFERRED : NO_ELIGIBLE; // ELE-021
}
