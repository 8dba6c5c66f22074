/**
 * Decides on what brokers report about their log directories: which have failed (BrokerHeartbeat), and which
 * one contains each replica (AssignReplicasToDirs). The two reports can arrive in either order.
 *
 * Shape   pure functions of the request and the view.
 * Errors  AssignReplicasToDirs: UNSUPPORTED_VERSION before metadata.version 3.7-IV2, and STALE_BROKER_EPOCH.
 *         Per partition: UNKNOWN_TOPIC_ID, UNKNOWN_TOPIC_OR_PARTITION, NOT_LEADER_OR_FOLLOWER.
 * Source  kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/ReplicationControlManager.java#handleDirectoriesOffline,
 *         #handleAssignReplicasToDirs; KIP-858
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Draft, Messages } from '../../core/protocol/codec.ts';
import { hasDirectoryAssignment, partitionRecordVersion } from '../metadata/metadata-version.ts';
import { type MetadataRecord, SAME_LEADER } from '../metadata/records.ts';
import { assignedDirectory, isInOnlineDirectory } from '../metadata/replica-directories.ts';
import type { ClusterView, PartitionOfTopic } from './cluster-view.ts';
import type { Decision } from './decision.ts';
import { partitionChange } from './partition-changes.ts';

/**
 * The records that take the replicas in newly failed directories offline, and remove these directories from
 * the registration. There are none for an unknown broker or a wrong broker epoch.
 */
export function offlineDirectoryRecords(
  { brokerId, brokerEpoch, offlineLogDirs }: Messages['BrokerHeartbeatRequest'],
  view: ClusterView,
): MetadataRecord[] {
  const broker = view.image.brokers.get(brokerId);
  if (broker === undefined || view.checkBrokerEpoch(brokerId, brokerEpoch) !== errorCodes.NONE) return [];

  const offline = new Set(offlineLogDirs);
  const logDirs = broker.logDirs.filter((id) => !offline.has(id));
  if (logDirs.length === broker.logDirs.length) return [];

  const changes = [...view.partitionsOf(brokerId)]
    .filter(({ partition }) => offline.has(assignedDirectory(partition, brokerId))) // DIR-030
    .flatMap((found) => withoutReplica(view, found, brokerId));
  const value = { brokerId, brokerEpoch: broker.epoch, fenced: 0, inControlledShutdown: 0, logDirs };
  return [...changes, { type: 'BrokerRegistrationChangeRecord', version: 2, value }];
}

/**
 * Records the log directory of each reported replica, and changes leader and ISR where that takes it offline
 * or online.
 * @requirement DIR-029
 */
export function decideAssignReplicasToDirs(
  request: Messages['AssignReplicasToDirsRequest'],
  view: ClusterView,
): Decision<Draft<Messages['AssignReplicasToDirsResponse']>> {
  const { brokerId, brokerEpoch } = request;
  const errorCode = hasDirectoryAssignment(view.image)
    ? view.checkBrokerEpoch(brokerId, brokerEpoch)
    : errorCodes.UNSUPPORTED_VERSION;
  if (errorCode !== errorCodes.NONE) return { result: { errorCode }, records: [] };

  // By partition: if a request names one twice, the last entry counts.
  const changes = new Map<string, MetadataRecord[]>();
  const assign = (directory: string, topicId: string, partitionIndex: number): number => {
    const topic = view.image.topicsById.get(topicId);
    if (topic === undefined) return errorCodes.UNKNOWN_TOPIC_ID;
    const partition = topic.partitions.get(partitionIndex);
    if (partition === undefined) return errorCodes.UNKNOWN_TOPIC_OR_PARTITION;
    if (!partition.replicas.includes(brokerId)) return errorCodes.NOT_LEADER_OR_FOLLOWER;
    changes.set(
      `${topicId}-${partitionIndex}`,
      assignmentRecords(view, { topic, partition }, brokerId, directory),
    );
    return errorCodes.NONE;
  };

  const directories = request.directories.map(({ id, topics }) => ({
    id,
    topics: topics.map(({ topicId, partitions }) => ({
      topicId,
      partitions: partitions.map(({ partitionIndex }) => ({
        partitionIndex,
        errorCode: assign(id, topicId, partitionIndex),
      })),
    })),
  }));
  return { result: { errorCode, directories }, records: [...changes.values()].flat() };
}

/** The records for the new directory of a replica, and for the election that follows from it. */
function assignmentRecords(
  view: ClusterView,
  { topic, partition }: PartitionOfTopic,
  broker: number,
  directory: string,
): MetadataRecord[] {
  if (assignedDirectory(partition, broker) === directory) return [];

  const directories = partition.replicas.map((id) =>
    id === broker ? directory : assignedDirectory(partition, id),
  );
  const unchanged = { leader: SAME_LEADER, isr: null, replicas: null };
  const value = { topicId: topic.id, partitionId: partition.partition, ...unchanged, directories };

  const assigned = { topic, partition: { ...partition, directories } };
  // OURS: a replica that leaves an offline directory was created again, so it is no eligible leader.
  const unclean = isInOnlineDirectory(view.image, partition, broker) ? [] : [broker]; // DIR-031
  // OURS: a replica that is online again can be elected at once. Kafka decides by its former directory.
  const election = isInOnlineDirectory(view.image, assigned.partition, broker)
    ? partitionChange(view, assigned, { unclean }) // GUA-012
    : withoutReplica(view, assigned, broker); // DIR-030
  return [{ type: 'PartitionChangeRecord', version: partitionRecordVersion(view.image), value }, ...election];
}

/** Removes the replica from the ISR, and elects another leader if it leads. */
function withoutReplica(view: ClusterView, found: PartitionOfTopic, broker: number): MetadataRecord[] {
  const isr = found.partition.isr.filter((id) => id !== broker);
  const isAcceptableLeader = (id: number): boolean => id !== broker && view.isActive(id);
  return partitionChange(view, found, { isr }, { isAcceptableLeader });
}
