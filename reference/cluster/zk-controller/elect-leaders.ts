/**
 * Requested elections: by ElectLeaders, by `/admin/preferred_replica_election`, and by the periodic check of
 * the leader balance.
 *
 * Shape   steps (see `steps.ts`).
 * Units   the balance is a percentage of the partitions that a broker should lead.
 * Errors  per partition, as ElectLeaders shows them.
 * Source  kafka@3.9:core/src/main/scala/kafka/controller/KafkaController.scala#processReplicaLeaderElection,
 *         #onReplicaElection, #checkAndTriggerAutoLeaderRebalance; KIP-183, KIP-460
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { PartitionName } from '../../core/base/ids.ts';
import { type ApiError, apiError } from '../../core/protocol/api-error.ts';
import { isZkFailure } from '../../zookeeper/api/zookeeper.ts';
import { decodePartitions } from '../../zookeeper/znodes/notifications.ts';
import { PREFERRED_ELECTION_PATH } from '../../zookeeper/znodes/paths.ts';
import type { Partition } from '../state-machines/cluster-state.ts';
import { bringOnline } from './change-partitions.ts';
import { type Control, deleteAll } from './control.ts';
import { ask, type Steps } from './steps.ts';

export type RequestedElection = 'preferred' | 'unclean';

const UNKNOWN = apiError(errorCodes.UNKNOWN_TOPIC_OR_PARTITION, 'The partition does not exist.');
const DELETED = apiError(errorCodes.INVALID_TOPIC_EXCEPTION, 'The topic is being deleted');
const NOT_NEEDED = apiError(
  errorCodes.ELECTION_NOT_NEEDED,
  'Leader election not needed for topic partition.',
);
const DONE = apiError(errorCodes.NONE, null);

export interface ElectionResult extends ApiError {
  /** The leader that was elected. */
  readonly leader?: number;
}

/**
 * Runs the preferred or unclean elections that are needed, and returns one result for each partition, in
 * their order.
 */
export function* electRequested(
  control: Control,
  kind: RequestedElection,
  asked: readonly PartitionName[],
): Steps<readonly ElectionResult[]> {
  const { cluster } = control;
  const partitions = asked.map(({ topic, partition }) => cluster.partition(topic, partition));
  const refusals = partitions.map((partition) => electionRefusal(control, kind, partition));

  const electable = partitions.filter(
    (partition, at) => partition !== undefined && refusals[at] === undefined,
  );
  const elected = yield* bringOnline(control, electable as Partition[], kind);
  return partitions.map(
    (partition, at) =>
      refusals[at] ??
      (elected.has(partition!)
        ? { ...DONE, leader: partition!.leaderAndIsr!.leader }
        : noCandidateError(kind, partition!)),
  );
}

/**
 * Returns why a partition gets no election: it is unknown, is being deleted, or has the wanted leader
 * already.
 */
function electionRefusal(
  { cluster }: Control,
  kind: RequestedElection,
  partition?: Partition,
): ApiError | undefined {
  if (partition === undefined) return UNKNOWN;
  if (cluster.deletedTopics.has(partition.topic.name)) return DELETED; // STM-020
  const leader = partition.leaderAndIsr?.leader ?? -1;
  const hasWantedLeader =
    kind === 'preferred' ? leader === partition.assignment.replicas[0] : cluster.isLive(leader);
  return hasWantedLeader ? NOT_NEEDED : undefined;
}

function noCandidateError(kind: RequestedElection, { topic, number }: Partition): ApiError {
  const errorCode =
    kind === 'preferred'
      ? errorCodes.PREFERRED_LEADER_NOT_AVAILABLE
      : errorCodes.ELIGIBLE_LEADERS_NOT_AVAILABLE;
  const strategy = kind === 'preferred' ? 'PreferredReplica' : 'Offline';
  return apiError(
    errorCode,
    `Failed to elect leader for partition ${topic.name}-${number} under strategy ${strategy}PartitionLeaderElectionStrategy${kind === 'unclean' ? '(true)' : ''}`,
  );
}

/**
 * Watches `/admin/preferred_replica_election`. If the znode exists, it runs these elections and deletes the
 * znode, whether they succeed or not.
 * @requirement STM-015
 */
export function* electFromZnode(control: Control): Steps<void> {
  const watched = yield* ask({ op: 'exists', path: PREFERRED_ELECTION_PATH, watch: true });
  if (isZkFailure(watched)) return;
  const answer = yield* ask({ op: 'getData', path: PREFERRED_ELECTION_PATH });
  const asked = isZkFailure(answer) ? [] : (decodePartitions(answer.data) ?? []);
  yield* electRequested(control, 'preferred', asked);
  yield* deleteAll(control, [PREFERRED_ELECTION_PATH]);
}

/** Elects preferred leaders where a broker leads too few of the partitions whose preferred replica it is. */
export function* balanceLeaders(control: Control): Steps<void> {
  const { cluster, config } = control;
  const mostPercent = config().number('leader.imbalance.per.broker.percentage');
  const kept = [...cluster.partitions()].filter(({ topic }) => !cluster.deletedTopics.has(topic.name));
  for (const [broker, preferred] of Map.groupBy(kept, ({ assignment }) => assignment.replicas[0] ?? -1)) {
    const moved = preferred.filter(({ leaderAndIsr }) => (leaderAndIsr?.leader ?? broker) !== broker);
    if (moved.length * 100 <= mostPercent * preferred.length) continue; // STM-031
    const canLead = (partition: Partition): boolean =>
      partition.leaderAndIsr?.isr.includes(broker) === true && cluster.isOnline(broker, partition);
    yield* bringOnline(control, moved.filter(canLead), 'preferred');
  }
}
