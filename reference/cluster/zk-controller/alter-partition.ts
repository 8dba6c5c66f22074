/**
 * AlterPartition: the leader of a partition proposes a new ISR.
 *
 * Shape   steps; each partition has its own result.
 * Units   the partition epoch is the version of the state znode.
 * Errors  STALE_BROKER_EPOCH for the whole request. Per partition: UNKNOWN_TOPIC_ID,
 *         UNKNOWN_TOPIC_OR_PARTITION; NOT_CONTROLLER for a newer epoch than the controller has,
 *         FENCED_LEADER_EPOCH and INVALID_UPDATE_VERSION for an older one; INVALID_REQUEST for an invalid
 *         state; INELIGIBLE_REPLICA (OPERATION_NOT_ATTEMPTED before version 2) for a replica that is not
 *         live.
 * Source  kafka@3.9:core/src/main/scala/kafka/controller/KafkaController.scala#tryProcessAlterPartition;
 *         KIP-497, KIP-704, KIP-841. OURS: a broker that does not lead the partition gets INVALID_REQUEST;
 *         Apache Kafka makes it the leader.
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { checkEpoch } from '../../core/fencing/epoch-rules.ts';
import type { Draft, Messages } from '../../core/protocol/codec.ts';
import { ControlBatch } from '../control-requests/control-batch.ts';
import { isSameList } from '../state-machines/assignment.ts';
import type { LeaderAndIsr, Partition } from '../state-machines/cluster-state.ts';
import type { Control } from './control.ts';
import { completeIfInSync } from './reassignment.ts';
import { refreshStates, writeStates } from './state-znodes.ts';
import type { Steps } from './steps.ts';

type Request = Messages['AlterPartitionRequest'];
type RequestedPartition = Request['topics'][number]['partitions'][number];
export type AlterPartitionAnswer = Draft<Messages['AlterPartitionResponse']>;

interface Change {
  readonly number: number;
  readonly partition: Partition | undefined;
  /** An error, or the state to write. `undefined` if the partition already has the proposed state. */
  readonly verdict: number | LeaderAndIsr | undefined;
}

/**
 * Validates and stores the ISRs that a leader proposes, responds, and then completes the reassignments that
 * are now in sync.
 * @requirement STM-006
 */
export function* alterPartitions(
  control: Control,
  request: Request,
  version: number,
  respond: (answer: AlterPartitionAnswer) => void,
): Steps<void> {
  const { cluster } = control;
  const broker = cluster.brokers.get(request.brokerId);
  if (broker?.epoch !== Number(request.brokerEpoch)) {
    respond({ errorCode: errorCodes.STALE_BROKER_EPOCH });
    return;
  }

  const topics = request.topics.map(({ topicId, topicName, partitions }) => ({
    topicId,
    topicName,
    changes: partitions.map((wanted) => {
      const topic = version >= 2 ? cluster.topicById(topicId) : cluster.topics.get(topicName);
      const partition = topic?.partitions.get(wanted.partitionIndex);
      const isUnknownId = version >= 2 && topic === undefined;
      const verdict = isUnknownId
        ? errorCodes.UNKNOWN_TOPIC_ID
        : decidePartition(control, request.brokerId, wanted, partition, version);
      return { number: wanted.partitionIndex, partition, verdict };
    }),
  }));

  const changes = topics.flatMap((topic) => topic.changes);
  yield* storeChanges(control, changes);

  const results = topics.map(({ topicId, topicName, changes }) => ({
    topicId,
    topicName,
    partitions: changes.map(resultOf),
  }));
  respond({ errorCode: errorCodes.NONE, topics: results });

  for (const change of changes)
    if (resultOf(change).errorCode === errorCodes.NONE) yield* completeIfInSync(control, change.partition!);
}

/** Writes the accepted states to their znodes, reads them back, and sends UpdateMetadata to all brokers. */
function* storeChanges(control: Control, changes: readonly Change[]): Steps<void> {
  const states = new Map(
    changes.flatMap(({ partition, verdict }) =>
      partition !== undefined && typeof verdict === 'object' ? [[partition, verdict]] : [],
    ),
  );
  yield* writeStates(control, states);
  yield* refreshStates(control, [...states.keys()]); // MEM-016
  const batch = new ControlBatch(control);
  batch.updateMetadata(changes.flatMap(({ partition }) => partition ?? []));
  batch.send();
}

/**
 * Whether the stored state has the wanted leader epoch, ISR and recovery state. This shows whether a write
 * was applied: one that was retried after a connection loss may report a conflict with itself.
 */
const isStored = (wanted: LeaderAndIsr, stored: LeaderAndIsr): boolean =>
  wanted.leaderEpoch === stored.leaderEpoch && // STM-036
  wanted.isRecovering === stored.isRecovering &&
  isSameList(wanted.isr, stored.isr);

/**
 * The response for one partition: its error, or its current state. An accepted state that was not stored
 * gives INVALID_UPDATE_VERSION.
 */
function resultOf({ number: partitionIndex, partition, verdict }: Change) {
  if (typeof verdict === 'number') return { partitionIndex, errorCode: verdict };
  if (verdict !== undefined && !isStored(verdict, partition!.leaderAndIsr!))
    return { partitionIndex, errorCode: errorCodes.INVALID_UPDATE_VERSION };
  const { leader, leaderEpoch, isr, isRecovering, partitionEpoch } = partition!.leaderAndIsr!;
  const leaderRecoveryState = isRecovering ? 1 : 0;
  return {
    partitionIndex,
    errorCode: errorCodes.NONE,
    leaderId: leader,
    leaderEpoch,
    isr,
    leaderRecoveryState,
    partitionEpoch,
  };
}

/**
 * Validates the proposal for one partition. Returns an error code, the state to write, or `undefined` if the
 * partition has that state already.
 */
function decidePartition(
  { cluster }: Control,
  sender: number,
  wanted: RequestedPartition,
  partition: Partition | undefined,
  version: number,
): Change['verdict'] {
  const known = partition?.leaderAndIsr;
  if (known === undefined) return errorCodes.UNKNOWN_TOPIC_OR_PARTITION;

  const isr = version >= 3 ? wanted.newIsrWithEpochs.map(({ brokerId }) => brokerId) : wanted.newIsr;
  const isRecovering = wanted.leaderRecoveryState === 1;
  const byPartition = checkEpoch(
    'AlterPartition.partitionEpoch',
    wanted.partitionEpoch,
    known.partitionEpoch,
  );
  const byLeader = checkEpoch('AlterPartition.leaderEpoch', wanted.leaderEpoch, known.leaderEpoch);
  if (byPartition === 'NOT_CONTROLLER') return errorCodes.NOT_CONTROLLER;
  if (byLeader !== 'NONE') return errorCodes[byLeader];

  if (known.leader !== sender) return errorCodes.INVALID_REQUEST;
  if (isSameList(isr, known.isr) && isRecovering === known.isRecovering) return undefined; // STM-018
  if (byPartition !== 'NONE') return errorCodes[byPartition];
  if (isRecovering && (isr.length > 1 || !known.isRecovering)) return errorCodes.INVALID_REQUEST; // STM-037
  if (!isr.every((id) => cluster.isLive(id)))
    return version > 1 ? errorCodes.INELIGIBLE_REPLICA : errorCodes.OPERATION_NOT_ATTEMPTED; // STM-035
  return { ...known, isr, isRecovering };
}
