/**
 * LeaderAndIsr: how a broker in ZooKeeper mode learns which partitions it leads and which it follows.
 *
 * The controller elects a leader, stores the new state in ZooKeeper, and sends it to each replica: the
 * leader, the leader epoch, the ISR and the replicas. It repeats a request until it is answered. A request
 * may therefore arrive twice, after a later one, after the broker has restarted, or from a controller that
 * was replaced.
 *
 *     broker epoch        is it meant for this process?        no: the whole request is refused (1)
 *     controller epoch    is it the highest seen so far?       no: the whole request is refused (1)
 *     leader epoch        is it news for this partition?       no: this partition is refused (2)
 *                         otherwise the replica leads or follows (3)
 *
 * The invariant: the leader epoch of a replica never goes back. So a late request cannot make a former leader
 * lead again, and a repeated one changes nothing. The rules are in `spec/text/31-leader-and-isr.md`.
 *
 * A KRaft broker needs none of this: it reads the same states in order from the metadata log. During the
 * *migration* to KRaft, a KRaft controller sends LeaderAndIsr to the brokers that are still in ZooKeeper
 * mode.
 *
 * Source  kafka@3.9:core/src/main/scala/kafka/server/ReplicaManager.scala#becomeLeaderOrFollower,
 *         #makeLeaders, #makeFollowers
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { MetadataDelta } from '../../cluster/metadata/delta.ts';
import type { Now } from '../../core/base/actor.ts';
import { ZERO_UUID } from '../../core/base/ids.ts';
import type { ApiHandler } from '../../network/requests/define-api.ts';
import { Partition } from '../replication/partition.ts';
import type { ControlContext } from './control-context.ts';
import { inSlices } from './control-queue.ts';
import {
  type Assigned,
  identityOf,
  imageOf,
  isFullStateOfMigration,
  isRepeatedInMigration,
  partitionsIn,
  resultsOf,
  sameEpochResult,
  setAsideStrays,
} from './leader-and-isr-forms.ts';

// ── 1. Check the broker epoch and the controller epoch ──

/**
 * Creates the handler. It carries out the controller's requests one after the other, and a large one in
 * slices. `control-fence.ts` checks the two epochs, because UpdateMetadata and StopReplica have them too.
 */
export function leaderAndIsrHandler(context: ControlContext): ApiHandler<'LeaderAndIsr'> {
  return ({ apiVersion, body }, respond, received) =>
    context.queue.run(function* (now) {
      const errorCode = context.fence.check(body); // STALE_BROKER_EPOCH or STALE_CONTROLLER_EPOCH.
      const assigned = partitionsIn(body, errorCode);
      if (errorCode === errorCodes.NONE) {
        if (isFullStateOfMigration(body)) setAsideStrays(context, assigned, now);
        yield* inSlices(assigned, now, (slice, then) => {
          const accepted: Assigned[] = [];
          for (const one of slice) {
            const verdict = validatePartitionState(context, one, body.isKRaftController);
            if (verdict === undefined) accepted.push(one);
            else one.errorCode = verdict;
          }
          becomeLeaderOrFollower(context, accepted, then);
        });
      }
      respond.answer({ errorCode, ...resultsOf(assigned, apiVersion) });
    }, received);
}

// ── 2. Check the leader epoch of each partition ──

/** Returns `undefined` if the state is to be applied, and otherwise the code to answer with. */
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

  // A topic that was deleted and created again has the same name, and begins again at leader epoch 0.
  const knownId = known?.topicId ?? ZERO_UUID;
  const hasId = topicId !== ZERO_UUID;
  const hadId = knownId !== ZERO_UUID;
  if (hasId && hadId && topicId !== knownId) return errorCodes.INCONSISTENT_TOPIC_ID; // CTL-013

  // Without a replica, the last epoch from this controller counts: a late copy must not create it again.
  const epoch = known?.leaderEpoch ?? fence.obeyed.of(topicId, partition);
  if (state.leaderEpoch > epoch || isRepeatedInMigration(state, epoch, isKRaftController))
    return state.replicas.includes(nodeId) ? undefined : errorCodes.UNKNOWN_TOPIC_OR_PARTITION; // CTL-014
  // A late request of an earlier epoch could make this broker a second leader. Apache Kafka uses this error
  // code for a stale leader epoch too.
  if (state.leaderEpoch < epoch || known === undefined) return errorCodes.STALE_CONTROLLER_EPOCH; // CTL-012
  return sameEpochResult(context, assigned, hadId); // It is stale too, unless only its topic id is news.
}

// ── 3. Lead or follow ──

/** Applies the accepted states, leaders first, sets their error codes, and announces the change. */
function becomeLeaderOrFollower(context: ControlContext, accepted: readonly Assigned[], now: Now): void {
  const { nodeId, fetchers, changed, isStopping } = context;
  const leads = accepted.filter(({ state }) => state.leader === nodeId);
  const follows = accepted.filter(({ state }) => state.leader !== nodeId);
  // A new leader stops fetching first, or a late response of its predecessor could change its log.
  for (const { topic, partition } of leads) fetchers.stop(topic, partition);
  for (const one of [...leads, ...follows]) one.errorCode = applyPartitionState(context, one, now);
  // Only now does a former leader fetch, since it accepts no more writes. A skipped state starts no fetcher.
  if (isStopping()) for (const { topic, partition } of follows) fetchers.stop(topic, partition);
  else fetchers.follow(follows, now);

  const delta = new MetadataDelta();
  for (const { topic, partition } of accepted)
    delta.partitionChanged(context.replicas.topicId(topic) ?? ZERO_UUID, partition);
  changed(delta, now);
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

  // Without a live leader to follow, the replica keeps its former role, as in Apache Kafka. A former leader
  // then leads in its old epoch until the next request, but commits nothing without its successor.
  const hasLeader = state.leader === nodeId || cache.image.brokers.has(state.leader);
  // The AlterPartition response may have arrived before this request.
  if (!hasLeader || state.partitionEpoch < partition.partitionEpoch) return errorCodes.NONE;
  // `replication/leader.ts` or `follower.ts` takes over from here.
  const failed = partition.update(imageOf(state), now); // CTL-015
  // A Produce that waits at a former leader gets NOT_LEADER_OR_FOLLOWER, before the log can be truncated.
  replicas.wake(partition.key, now);
  return failed?.error ?? errorCodes.NONE;
}
