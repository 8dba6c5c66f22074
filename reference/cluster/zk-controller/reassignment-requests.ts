/**
 * Reassignments that administrators ask for: with AlterPartitionReassignments, or in
 * `/admin/reassign_partitions`.
 *
 * Shape   steps; one result for each partition.
 * Errors  INVALID_REPLICA_ASSIGNMENT for invalid replicas or ones that omit the whole ISR;
 *         UNKNOWN_TOPIC_OR_PARTITION; NO_REASSIGNMENT_IN_PROGRESS.
 * Source  kafka@3.9:core/src/main/scala/kafka/controller/KafkaController.scala#processApiPartitionReassignment,
 *         #processZkPartitionReassignment; KIP-455
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { PartitionName } from '../../core/base/ids.ts';
import { type ApiError, apiError } from '../../core/protocol/api-error.ts';
import { isZkFailure } from '../../zookeeper/api/zookeeper.ts';
import { decodeReassignments } from '../../zookeeper/znodes/notifications.ts';
import { REASSIGN_PATH } from '../../zookeeper/znodes/paths.ts';
import type { ReplicaAssignment } from '../../zookeeper/znodes/topic.ts';
import { isReassigned, originReplicas, reassignedTo } from '../state-machines/assignment.ts';
import type { Partition } from '../state-machines/cluster-state.ts';
import type { Control } from './control.ts';
import { reassign, removeFromReassignZnode } from './reassignment.ts';
import { readStates } from './state-znodes.ts';
import { ask, type Steps } from './steps.ts';

export interface RequestedReassignment extends PartitionName {
  /** `null` cancels the running reassignment. */
  readonly replicas: readonly number[] | null;
}

const DONE = apiError(errorCodes.NONE, null);
const UNKNOWN = apiError(errorCodes.UNKNOWN_TOPIC_OR_PARTITION, 'The partition does not exist.');
const DROPS_WHOLE_ISR = apiError(
  errorCodes.INVALID_REPLICA_ASSIGNMENT,
  'The new assignment has none of the replicas that are in sync.',
);
const NOTHING_TO_CANCEL = apiError(
  errorCodes.NO_REASSIGNMENT_IN_PROGRESS,
  'No partition reassignment is in progress.',
);

/**
 * Starts or cancels the valid reassignments of a request, which replace those in
 * `/admin/reassign_partitions`. Returns one result for each partition, in their order.
 */
export function* reassignRequested(
  control: Control,
  asked: readonly RequestedReassignment[],
): Steps<readonly ApiError[]> {
  const { cluster } = control;
  const orders = asked.map((order) => {
    const partition = cluster.partition(order.topic, order.partition);
    return { ...order, partition, error: checkReassignment(control, partition, order.replicas) };
  });

  const accepted = new Set(
    orders.flatMap(({ partition, error }) => (error === undefined ? [partition] : [])),
  );
  yield* removeFromReassignZnode(control, (partition) => partition !== undefined && accepted.has(partition));

  const results: ApiError[] = [];
  for (const { partition, replicas, error } of orders)
    results.push(error ?? (yield* beginReassignment(control, partition!, replicas)));
  return results;
}

/**
 * Starts the reassignment of one partition to `replicas`, or back to its original replicas for `null`. It
 * refuses one that would drop the whole ISR.
 */
function* beginReassignment(
  control: Control,
  partition: Partition,
  replicas: readonly number[] | null,
): Steps<ApiError> {
  const { assignment } = partition;
  const next = reassignedTo(assignment, replicas ?? originReplicas(assignment));
  if (yield* dropsWholeIsr(control, partition, next)) return DROPS_WHOLE_ISR;
  return (yield* reassign(control, partition, next)) ? DONE : UNKNOWN;
}

/**
 * Whether only replicas that the running reassignment added are in sync, and `next` has none of them. They
 * would be deleted at once, and the committed records with them. OURS: KRaft mode refuses such a cancellation
 * too.
 */
function* dropsWholeIsr(control: Control, partition: Partition, next: ReplicaAssignment): Steps<boolean> {
  if (!isReassigned(partition.assignment)) return false;
  const state = (yield* readStates(control, [partition])).get(partition);
  return state !== undefined && !state.isr.some((id) => next.replicas.includes(id));
}

/**
 * Returns an error if the replicas are invalid or not alive, there is nothing to cancel, or the partition is
 * unknown or being deleted.
 */
function checkReassignment(
  { cluster }: Control,
  partition: Partition | undefined,
  replicas: readonly number[] | null,
): ApiError | undefined {
  const invalid = (why: string): ApiError => apiError(errorCodes.INVALID_REPLICA_ASSIGNMENT, why);
  if (replicas !== null) {
    if (replicas.length === 0) return invalid('Empty replica list specified in partition reassignment.');
    if (new Set(replicas).size < replicas.length)
      return invalid(`Duplicate replica ids in partition reassignment replica list: ${replicas.join(', ')}`);
    if (replicas.some((id) => id < 0))
      return invalid(`Invalid broker id in replica list: ${replicas.join(', ')}`);
    const origin = partition === undefined ? [] : originReplicas(partition.assignment);
    const missing = replicas.filter((id) => !origin.includes(id) && !cluster.isLive(id));
    if (missing.length > 0)
      return invalid(`Replica assignment has brokers that are not alive: ${missing.join(', ')}`);
  }

  const isRunning = partition !== undefined && isReassigned(partition.assignment);
  if (replicas === null && !isRunning) return NOTHING_TO_CANCEL;
  return partition === undefined || cluster.deletedTopics.has(partition.topic.name) ? UNKNOWN : undefined;
}

/**
 * Starts the reassignments in `/admin/reassign_partitions`, removes those that cannot start from it, and
 * returns the partitions of the others.
 * @requirement STM-014
 */
export function* reassignFromZnode(control: Control): Steps<ReadonlySet<Partition>> {
  const { cluster } = control;
  const begun = new Set<Partition>();
  const watched = yield* ask({ op: 'exists', path: REASSIGN_PATH, watch: true });
  if (isZkFailure(watched)) return begun;

  const answer = yield* ask({ op: 'getData', path: REASSIGN_PATH });
  const orders = isZkFailure(answer) ? [] : (decodeReassignments(answer.data) ?? []);
  for (const { topic, partition: number, replicas } of orders) {
    const partition = cluster.partition(topic, number);
    if (partition === undefined || cluster.deletedTopics.has(topic) || replicas.length === 0) continue;
    if ((yield* beginReassignment(control, partition, replicas)) === DONE) begun.add(partition);
  }

  if (begun.size < orders.length)
    yield* removeFromReassignZnode(control, (partition) => !begun.has(partition!)); // STM-029
  return begun;
}
