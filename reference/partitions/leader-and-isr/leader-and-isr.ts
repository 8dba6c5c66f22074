/**
 * LeaderAndIsr: the controller of ZooKeeper mode says which partitions this broker leads and which it
 * follows.
 *
 * Shape   in slices of partitions. Each partition of a slice is checked first; then all leaders change, then
 *         all followers. The main rule is in `validatePartitionState`; older versions and the migration to
 *         KRaft are at the end of the file.
 * Errors  STALE_BROKER_EPOCH and STALE_CONTROLLER_EPOCH for the whole request, repeated for each partition.
 *         Per partition: KAFKA_STORAGE_ERROR for an offline directory, INCONSISTENT_TOPIC_ID,
 *         STALE_CONTROLLER_EPOCH for a leader epoch that is not newer, and UNKNOWN_TOPIC_OR_PARTITION if this
 *         broker is not a replica.
 * Source  kafka@3.9:core/src/main/scala/kafka/server/ReplicaManager.scala#becomeLeaderOrFollower,
 *         #makeLeaders, #makeFollowers
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { MetadataDelta } from '../../cluster/metadata/delta.ts';
import type { PartitionImage } from '../../cluster/metadata/image.ts';
import type { Now } from '../../core/base/actor.ts';
import { leaderEpoch, partitionEpoch, ZERO_UUID } from '../../core/base/ids.ts';
import type { Draft, Messages } from '../../core/protocol/codec.ts';
import type { ApiHandler } from '../../network/requests/define-api.ts';
import { Partition } from '../replication/partition.ts';
import type { ReplicaManager, TopicIdentity } from '../replication/replica-manager.ts';
import type { ControlContext } from './control-context.ts';
import { inSlices } from './control-queue.ts';

type LeaderAndIsr = Messages['LeaderAndIsrRequest'];
type Answer = Draft<Messages['LeaderAndIsrResponse']>;
type PartitionState = Omit<LeaderAndIsr['topicStates'][number]['partitionStates'][number], 'unknownTags'>;
type UngroupedState = LeaderAndIsr['ungroupedPartitionStates'][number];

/** One partition of a request, and its result. */
interface Assigned {
  readonly topic: string;
  /** Zeros if the controller names none. */
  readonly topicId: string;
  readonly partition: number;
  readonly state: PartitionState;
  errorCode: number;
}

/** The type of a request that names all replicas of the broker. */
const FULL = 2;
/** From this version on the response names topics by their ids. */
const FIRST_VERSION_BY_ID = 5;

/**
 * Creates the handler that queues each request, checks its epochs, and applies its partitions in slices.
 * After a full request of a KRaft controller, the replicas that it omits are strays.
 */
export function leaderAndIsrHandler(context: ControlContext): ApiHandler<'LeaderAndIsr'> {
  return ({ apiVersion, body }, respond, received) =>
    context.queue.run(function* (now) {
      const errorCode = context.fence.check(body);
      const assigned = partitionsIn(body, errorCode);
      if (errorCode === errorCodes.NONE) {
        if (isFullStateOfMigration(body)) setAsideStrays(context, assigned, now);
        yield* inSlices(assigned, now, (slice, then) =>
          becomeLeaderOrFollower(context, slice, body.isKRaftController, then),
        );
      }
      respond.answer({ errorCode, ...resultsOf(assigned, apiVersion) });
    }, received);
}

/**
 * Validates and applies the states of these partitions, leaders first, and sets their error codes. It also
 * updates the fetchers and announces the change.
 */
function becomeLeaderOrFollower(
  context: ControlContext,
  assigned: readonly Assigned[],
  isKRaftController: boolean,
  now: Now,
): void {
  const { nodeId, fetchers, changed, isStopping } = context;
  const accepted: Assigned[] = [];
  for (const one of assigned) {
    const verdict = validatePartitionState(context, one, isKRaftController);
    if (verdict === undefined) accepted.push(one);
    else one.errorCode = verdict;
  }

  const leads = accepted.filter(({ state }) => state.leader === nodeId);
  const follows = accepted.filter(({ state }) => state.leader !== nodeId);
  for (const { topic, partition } of leads) fetchers.stop(topic, partition);
  for (const one of [...leads, ...follows]) one.errorCode = applyPartitionState(context, one, now);
  if (isStopping()) for (const { topic, partition } of follows) fetchers.stop(topic, partition);
  else fetchers.follow(follows, now);

  const delta = new MetadataDelta();
  for (const { topic, partition } of accepted)
    delta.partitionChanged(context.replicas.topicId(topic) ?? ZERO_UUID, partition);
  changed(delta, now);
}

/**
 * Returns `undefined` if the state is to be applied, and otherwise the code to answer with. A state needs a
 * higher leader epoch; that of a KRaft controller may repeat it. Another state with the current epoch may
 * still give the topic its id.
 */
function validatePartitionState(
  context: ControlContext,
  assigned: Assigned,
  isKRaftController: boolean,
): number | undefined {
  const { replicas, nodeId, fence } = context;
  const { topic, topicId, partition, state } = assigned;
  // OURS: Kafka creates a directory that it cannot read again.
  if (partition < 0) return errorCodes.UNKNOWN_TOPIC_OR_PARTITION;
  const found = replicas.find(topic, partition);
  const known = found instanceof Partition ? found : undefined;
  if (found === errorCodes.KAFKA_STORAGE_ERROR || known?.log.offline === true)
    return errorCodes.KAFKA_STORAGE_ERROR;

  const knownId = known?.topicId ?? ZERO_UUID;
  const hasId = topicId !== ZERO_UUID;
  const hadId = knownId !== ZERO_UUID;
  if (hasId && hadId && topicId !== knownId) return errorCodes.INCONSISTENT_TOPIC_ID; // CTL-013

  const epoch = known?.leaderEpoch ?? fence.obeyed.of(topicId, partition);
  if (state.leaderEpoch > epoch || isRepeatedInMigration(state, epoch, isKRaftController))
    return state.replicas.includes(nodeId) ? undefined : errorCodes.UNKNOWN_TOPIC_OR_PARTITION; // CTL-014
  // A late request of an earlier epoch could make this broker a second leader.
  if (state.leaderEpoch < epoch || known === undefined) return errorCodes.STALE_CONTROLLER_EPOCH; // CTL-012
  return sameEpochResult(context, assigned, hadId);
}

/**
 * Opens or creates the replica, applies the state, wakes the waiting requests, and returns the error code. It
 * skips the state, and still returns NONE, if the leader is not alive or the partition epoch is older.
 */
function applyPartitionState(
  { replicas, cache, nodeId, fence }: ControlContext,
  assigned: Assigned,
  now: Now,
): number {
  const { partition: number, state } = assigned;
  const partition = replicas.open(identityOf(replicas, assigned), number, now, state.isNew);
  if (partition === undefined) return errorCodes.KAFKA_STORAGE_ERROR;
  fence.obeyed.add(assigned.topicId, number, state.leaderEpoch);

  const hasLeader = state.leader === nodeId || cache.image.brokers.has(state.leader);
  // The AlterPartition response may have arrived before this request.
  if (!hasLeader || state.partitionEpoch < partition.partitionEpoch) return errorCodes.NONE;
  const failed = partition.update(imageOf(state), now); // CTL-015
  replicas.wake(partition.key, now);
  return failed?.error ?? errorCodes.NONE;
}

/**
 * Returns the topic with the id that the request or this broker knows. A local topic or log without an id
 * gets that of the request.
 */
function identityOf(replicas: ReplicaManager, { topic, topicId, partition }: Assigned): TopicIdentity {
  const log = replicas.logs.get(topic, partition);
  if (topicId === ZERO_UUID) return { name: topic, id: log?.topicId ?? replicas.topicId(topic) ?? ZERO_UUID };
  if (replicas.topicId(topic) === ZERO_UUID) replicas.identify(topic, topicId);
  if (log !== undefined && log.topicId === undefined) log.identify(topicId);
  return { name: topic, id: topicId };
}

const imageOf = (state: PartitionState): PartitionImage => ({
  partition: state.partitionIndex,
  replicas: state.replicas,
  isr: state.isr,
  addingReplicas: state.addingReplicas,
  removingReplicas: state.removingReplicas,
  leader: state.leader,
  leaderEpoch: leaderEpoch(state.leaderEpoch),
  partitionEpoch: partitionEpoch(state.partitionEpoch),
  directories: [],
});

/**
 * Lists the partitions of a request of any version, each with `errorCode` as its result. If a partition
 * occurs twice, the later state wins.
 * @requirement CTL-016
 */
function partitionsIn(
  { ungroupedPartitionStates, topicStates }: LeaderAndIsr,
  errorCode: number,
): Assigned[] {
  const assigned = new Map<string, Assigned>();
  const add = (topic: string, topicId: string, state: PartitionState): void => {
    const partition = state.partitionIndex;
    assigned.set(`${topic}-${partition}`, { topic, topicId, partition, state, errorCode });
  };
  for (const { topicName, ...state } of ungroupedPartitionStates)
    add(topicName, ZERO_UUID, fromUngroupedState(state));
  for (const { topicName, topicId, partitionStates } of topicStates)
    for (const state of partitionStates) add(topicName, topicId, state);
  return [...assigned.values()];
}

/**
 * The error codes of the partitions in the form of the response: by topic id, or by name before version 5.
 */
function resultsOf(assigned: readonly Assigned[], apiVersion: number): Answer {
  if (apiVersion < FIRST_VERSION_BY_ID) return resultsByName(assigned);
  const topics = new Map<string, { partitionIndex: number; errorCode: number }[]>();
  for (const { topicId, partition, errorCode } of assigned) {
    const errors = topics.get(topicId) ?? [];
    errors.push({ partitionIndex: partition, errorCode });
    topics.set(topicId, errors);
  }
  return { topics: Array.from(topics, ([topicId, partitionErrors]) => ({ topicId, partitionErrors })) };
}

/** The response before version 5. */
function resultsByName(assigned: readonly Assigned[]): Answer {
  const partitionErrors = assigned.map(({ topic, partition, errorCode }) => ({
    topicName: topic,
    partitionIndex: partition,
    errorCode,
  }));
  return { partitionErrors };
}

/** Adds the fields that a state lacks in versions 0 and 1, which do not group the partitions by topic. */
function fromUngroupedState(state: Omit<UngroupedState, 'topicName'>): PartitionState {
  return { addingReplicas: [], removingReplicas: [], leaderRecoveryState: 0, ...state };
}

/**
 * Returns the code for a state that repeats the current leader epoch. It is stale, unless the controller has
 * begun or ceased to send topic ids, after a change of its protocol. A new id is stored.
 */
function sameEpochResult(
  { replicas, nodeId }: ControlContext,
  { topic, topicId, state }: Assigned,
  hadId: boolean,
): number {
  const hasId = topicId !== ZERO_UUID;
  if (hasId && !hadId) {
    replicas.identify(topic, topicId);
    return errorCodes.NONE;
  }
  return !hasId && hadId && state.leader !== nodeId ? errorCodes.NONE : errorCodes.STALE_CONTROLLER_EPOCH;
}

/** Whether a KRaft controller repeats the current leader epoch, as it does during the migration. */
function isRepeatedInMigration(state: PartitionState, epoch: number, isKRaftController: boolean): boolean {
  return isKRaftController && state.leaderEpoch === epoch;
}

/** Whether the request says that it names all replicas of the broker. Only a KRaft controller does. */
function isFullStateOfMigration({ isKRaftController, type }: LeaderAndIsr): boolean {
  return isKRaftController && type === FULL;
}

/**
 * Stops hosting the replicas that the request omits or names with another topic id, and renames their logs as
 * strays: their topics were deleted while the cluster had no controller.
 * @requirement MIG-016
 */
function setAsideStrays(
  { replicas, fetchers }: ControlContext,
  assigned: readonly Assigned[],
  now: Now,
): void {
  const named = new Map(assigned.map(({ topic, partition, topicId }) => [`${topic}-${partition}`, topicId]));
  for (const { topic, partition, topicId } of [...replicas.logs.logs()]) {
    const wanted = named.get(`${topic}-${partition}`);
    if (wanted !== undefined && (topicId === undefined || topicId === wanted)) continue;
    fetchers.stop(topic, partition);
    replicas.drop(topic, partition, now, true);
  }
}
