/**
 * The next step of a member towards its target: it gives up partitions first, and gets new ones once nobody
 * else has them.
 *
 * Shape   a pure function. `owned` is what the client says that it still has; `undefined` if it does not say.
 * Units   epochs of the group.
 * Source  Apache Kafka 4.3.1, org.apache.kafka.coordinator.group.modern.consumer.CurrentAssignmentBuilder;
 *         KIP-848
 */
import { type Assignment, includes, NOTHING, type Owned, type TopicPartitions } from './assignment.ts';
import type { CurrentAssignment } from './member.ts';

export interface Situation {
  readonly target: Assignment;
  readonly targetEpoch: number;
  /** The ids of the topics that the member reads. */
  readonly topicIds: ReadonlySet<string>;
  readonly hasNewSubscription: boolean;
  readonly owned: readonly TopicPartitions[] | undefined;
  /** Whether no other member has the partition. */
  isFree(topicId: string, partition: number): boolean;
}

export function reconcile(current: CurrentAssignment, situation: Situation): CurrentAssignment {
  const { progress, revoking, epoch } = current;
  const mustWait = progress === 'UNREVOKED_PARTITIONS' && stillHas(situation.owned, revoking); // CGP-002
  if (!mustWait && (progress !== 'STABLE' || epoch !== situation.targetEpoch))
    return next(current, situation);
  return situation.hasNewSubscription ? withoutOtherTopics(current, situation) : current;
}

function next(current: CurrentAssignment, situation: Situation): CurrentAssignment {
  const { target, targetEpoch, topicIds, owned, isFree } = situation;
  const isWanted = (topicId: string, partition: number): boolean =>
    topicIds.has(topicId) && includes(target, topicId, partition);
  const [kept, others] = split(current.assigned, isWanted);
  if (others.size > 0 && stillHas(owned, others))
    return {
      epoch: current.epoch,
      previousEpoch: current.epoch,
      progress: 'UNREVOKED_PARTITIONS',
      assigned: kept,
      revoking: others,
    };
  const assigned = new Map([...kept].map(([topicId, partitions]) => [topicId, new Map(partitions)]));
  let isWaiting = false;
  for (const [topicId, partitions] of target)
    for (const partition of partitions) {
      if (!topicIds.has(topicId) || includes(kept, topicId, partition)) continue;
      if (isFree(topicId, partition))
        add(assigned, topicId, partition, targetEpoch); // CGP-002
      else isWaiting = true;
    }
  return {
    epoch: targetEpoch,
    previousEpoch: current.epoch,
    assigned,
    revoking: NOTHING,
    progress: isWaiting ? 'UNRELEASED_PARTITIONS' : 'STABLE',
  };
}

/**
 * The target is still that of the former subscription: only what the member reads no longer is taken at once.
 */
function withoutOtherTopics(current: CurrentAssignment, { topicIds, owned }: Situation): CurrentAssignment {
  const [assigned, others] = split(current.assigned, (topicId) => topicIds.has(topicId));
  if (others.size === 0) return current;
  const revoking = new Map([...current.revoking].map(([topicId, all]) => [topicId, new Map(all)]));
  for (const [topicId, partitions] of others)
    for (const [partition, epoch] of partitions) add(revoking, topicId, partition, epoch);
  const moved = { ...current, previousEpoch: current.epoch, assigned };
  return stillHas(owned, revoking) ? { ...moved, progress: 'UNREVOKED_PARTITIONS', revoking } : moved;
}

function stillHas(owned: readonly TopicPartitions[] | undefined, revoking: Owned): boolean {
  if (owned === undefined) return true;
  return owned.some(({ topicId, partitions }) =>
    partitions.some((each) => includes(revoking, topicId, each)),
  );
}

function split(owned: Owned, isFirst: (topicId: string, partition: number) => boolean): [Owned, Owned] {
  const parts: [Map<string, Map<number, number>>, Map<string, Map<number, number>>] = [new Map(), new Map()];
  for (const [topicId, partitions] of owned)
    for (const [partition, epoch] of partitions)
      add(parts[isFirst(topicId, partition) ? 0 : 1], topicId, partition, epoch);
  return parts;
}

function add(
  owned: Map<string, Map<number, number>>,
  topicId: string,
  partition: number,
  epoch: number,
): void {
  const partitions = owned.get(topicId);
  if (partitions === undefined) owned.set(topicId, new Map([[partition, epoch]]));
  else partitions.set(partition, epoch);
}
