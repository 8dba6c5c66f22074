/**
 * AlterPartition: the leader of a partition proposes a new ISR.
 *
 * Shape   a pure function of the request and the view. Each partition has its own verdict; the accepted
 *         changes are written together.
 * Units   epochs; a broker epoch of −1 is not checked.
 * Errors  STALE_BROKER_EPOCH for the whole request. Per partition: UNKNOWN_TOPIC_ID,
 *         UNKNOWN_TOPIC_OR_PARTITION; NOT_CONTROLLER for a newer epoch than the controller has,
 *         FENCED_LEADER_EPOCH and INVALID_UPDATE_VERSION for an older one; INVALID_REQUEST for an invalid
 *         ISR, INELIGIBLE_REPLICA, and NEW_LEADER_ELECTED if the change has elected another leader.
 * Source  kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/ReplicationControlManager.java#alterPartition,
 *         #validateAlterPartitionData; KIP-497, KIP-841, KIP-903; codes as Apache Kafka 4.3.1 answers
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { checkEpoch } from '../../core/fencing/epoch-rules.ts';
import type { Messages } from '../../core/protocol/codec.ts';
import type { PartitionImage } from '../metadata/image.ts';
import { type MetadataRecord, type PartitionChange, SAME_LEADER } from '../metadata/records.ts';
import { isInOnlineDirectory } from '../metadata/replica-directories.ts';
import type { ClusterView } from './cluster-view.ts';
import type { Decision } from './decision.ts';
import { partitionChange } from './partition-changes.ts';

export type AlterPartitionRequest = Messages['AlterPartitionRequest'];
type PartitionRequest = AlterPartitionRequest['topics'][number]['partitions'][number];

interface AlteredPartition {
  readonly partitionIndex: number;
  readonly errorCode: number;
  readonly leaderId?: number;
  readonly leaderEpoch?: number;
  readonly isr?: readonly number[];
  readonly leaderRecoveryState?: number;
  readonly partitionEpoch?: number;
}

export interface AlterPartitionAnswer {
  readonly errorCode: number;
  readonly topics: readonly { readonly topicId: string; readonly partitions: readonly AlteredPartition[] }[];
}

const RECOVERING = 1;

/** Checks the sender's broker epoch, and then accepts or refuses the proposed ISR of each partition. */
export function decideAlterPartition(
  request: AlterPartitionRequest,
  view: ClusterView,
): Decision<AlterPartitionAnswer> {
  const { brokerId, brokerEpoch } = request;
  const stale = view.checkBrokerEpoch(brokerId, brokerEpoch);
  if (stale !== errorCodes.NONE) return { result: { errorCode: stale, topics: [] }, records: [] };

  const records: MetadataRecord[] = [];
  const topics = request.topics.map(({ topicId, partitions }) => ({
    topicId,
    partitions: partitions.map((partition) => {
      const altered = decidePartition(brokerId, topicId, partition, view);
      records.push(...altered.records);
      return altered.result;
    }),
  }));
  return { result: { errorCode: errorCodes.NONE, topics }, records };
}

/**
 * Validates the ISR that a leader proposes for one partition, and returns the record and the partition's new
 * state, or an error. NEW_LEADER_ELECTED comes with a record: the change is accepted, and has moved the
 * leadership.
 */
function decidePartition(
  sender: number,
  topicId: string,
  wanted: PartitionRequest,
  view: ClusterView,
): Decision<AlteredPartition> {
  const { partitionIndex } = wanted;
  const topic = view.image.topicsById.get(topicId);
  const partition = topic?.partitions.get(partitionIndex);
  const refused = (errorCode: number) => ({ result: { partitionIndex, errorCode }, records: [] });
  if (topic === undefined) return refused(errorCodes.UNKNOWN_TOPIC_ID);
  if (partition === undefined) return refused(errorCodes.UNKNOWN_TOPIC_OR_PARTITION);

  const isr =
    wanted.newIsrWithEpochs.length > 0
      ? wanted.newIsrWithEpochs.map(({ brokerId }) => brokerId)
      : wanted.newIsr;
  const error =
    checkEpochs(wanted, partition, sender) ??
    checkIsr(isr, wanted, partition) ??
    checkDirectory(isr, partition, view) ??
    checkEligibility(wanted, isr, view);
  if (error !== undefined) return refused(error);

  const isRecovered = wanted.leaderRecoveryState !== RECOVERING;
  const records = partitionChange(view, { topic, partition }, { isr, isRecovered }, { kind: 'online' });
  const change = records[0]?.value as PartitionChange | undefined;
  const isElected = change !== undefined && change.leader !== SAME_LEADER;
  if (isElected && change.leader !== sender)
    return { result: { partitionIndex, errorCode: errorCodes.NEW_LEADER_ELECTED }, records }; // ELE-011

  const result = {
    partitionIndex,
    errorCode: errorCodes.NONE,
    leaderId: sender,
    leaderEpoch: partition.leaderEpoch + (isElected ? 1 : 0),
    isr: change?.isr ?? partition.isr,
    leaderRecoveryState: change?.leaderRecoveryState ?? partition.recoveryState ?? 0,
    partitionEpoch: partition.partitionEpoch + records.length, // ELE-025
  };
  return { result, records };
}

/**
 * Returns an error if the leader epoch or partition epoch is not the current one, or the sender is not the
 * leader. A higher epoch means that this controller is stale. A lower one means that the sender is.
 */
function checkEpochs(
  wanted: PartitionRequest,
  partition: PartitionImage,
  sender: number,
): number | undefined {
  const byLeader = checkEpoch('AlterPartition.leaderEpoch', wanted.leaderEpoch, partition.leaderEpoch);
  const byPartition = checkEpoch(
    'AlterPartition.partitionEpoch',
    wanted.partitionEpoch,
    partition.partitionEpoch,
  );
  // FEN-003
  if (byLeader === 'NOT_CONTROLLER' || byPartition === 'NOT_CONTROLLER') return errorCodes.NOT_CONTROLLER;
  if (byLeader !== 'NONE') return errorCodes[byLeader]; // FEN-003: the sender was replaced.
  if (partition.leader !== sender) return errorCodes.INVALID_REQUEST; // ELE-012
  if (byPartition !== 'NONE') return errorCodes[byPartition]; // FEN-003: its ISR is based on an old one.
  return undefined;
}

/**
 * Returns INVALID_REQUEST unless the ISR consists of distinct replicas, includes the leader, and fits the
 * leader recovery state.
 */
function checkIsr(
  isr: readonly number[],
  { leaderRecoveryState }: PartitionRequest,
  { replicas, leader, recoveryState = 0 }: PartitionImage,
): number | undefined {
  const isSound = // ELE-013
    new Set(isr).size === isr.length && isr.every((id) => replicas.includes(id)) && isr.includes(leader);
  const recovers = leaderRecoveryState === RECOVERING;
  const isPossible = !recovers || (isr.length === 1 && recoveryState === RECOVERING); // ELE-014
  return isSound && isPossible ? undefined : errorCodes.INVALID_REQUEST;
}

/**
 * Returns INELIGIBLE_REPLICA if a broker of the ISR is fenced, is shutting down, or has another broker epoch.
 */
function checkEligibility(
  { newIsrWithEpochs }: PartitionRequest,
  isr: readonly number[],
  view: ClusterView,
): number | undefined {
  const isCurrent = newIsrWithEpochs.every(({ brokerId, brokerEpoch }) => {
    const registered = view.image.brokers.get(brokerId)?.epoch ?? -2;
    // FEN-004
    return checkEpoch('AlterPartition.isr.brokerEpoch', Number(brokerEpoch), registered) === 'NONE';
  });
  return isCurrent && isr.every(view.isActive) ? undefined : errorCodes.INELIGIBLE_REPLICA; // ELE-010
}

/**
 * Returns INELIGIBLE_REPLICA if a new member of the ISR is in an offline directory. OURS: a replica whose
 * directory has failed since the proposal could become the last member of the ISR without being the leader,
 * and the partition would then have no last known leader.
 */
function checkDirectory(
  isr: readonly number[],
  partition: PartitionImage,
  { image }: ClusterView,
): number | undefined {
  const mayBeMember = (id: number): boolean =>
    partition.isr.includes(id) || isInOnlineDirectory(image, partition, id);
  return isr.every(mayBeMember) ? undefined : errorCodes.INELIGIBLE_REPLICA;
}
