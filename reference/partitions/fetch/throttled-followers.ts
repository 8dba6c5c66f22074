/**
 * Throttled followers: their Fetch gets no records of throttled partitions while the leader's quota is
 * exceeded.
 *
 * Shape   called before the first read, and with the results that are sent.
 * Source  kafka 4.3.1: core/src/main/scala/kafka/server/ReplicaManager.scala#shouldLeaderThrottle,
 *         KafkaApis.scala#handleFetchRequest; KIP-73
 */
import type { Now } from '../../core/base/actor.ts';
import { Partition } from '../replication/partition.ts';
import type { ReplicaManager } from '../replication/replica-manager.ts';
import type { ReplicationThrottle } from '../replication/replication-throttle.ts';
import { type FetchParams, type FetchTarget, hasTopic, isFollower } from './fetch-params.ts';
import type { PartitionResult } from './read-partition.ts';

/**
 * While the leader's quota is exceeded, marks the throttled partitions in which this follower is not in sync.
 * The request gets no records of those.
 * @requirement RAS-007
 */
export function heldBack(
  replicas: ReplicaManager,
  throttle: ReplicationThrottle,
  params: FetchParams,
  targets: readonly FetchTarget[],
  now: Now,
): readonly FetchTarget[] {
  if (!isFollower(params) || !throttle.quota.isExceeded(now)) return targets;
  return targets.map((target) => {
    const partition = replicas.find(target.topic, target.partition);
    // RAS-008: in-sync replicas never wait.
    const waits =
      partition instanceof Partition &&
      !partition.isInSync(params.replicaId) &&
      throttle.lists(partition.log);
    return waits ? { ...target, isHeldBack: true } : target;
  });
}

/** Counts the sent records of throttled partitions against the leader's replication quota. */
export function recordSent(
  replicas: ReplicaManager,
  throttle: ReplicationThrottle,
  results: readonly PartitionResult[],
  now: Now,
): void {
  for (const { target, records } of results) {
    if (records === undefined || !hasTopic(target)) continue;
    const partition = replicas.find(target.topic, target.partition);
    if (partition instanceof Partition) throttle.record(partition.log, records.length, now);
  }
}
