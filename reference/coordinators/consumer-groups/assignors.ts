/**
 * How the partitions of a group are divided among its members.
 *
 * Shape   pure functions. Each partition goes to one member that reads its topic; a topic that nobody reads
 *         to none.
 * Source  Apache Kafka 4.3.1, org.apache.kafka.coordinator.group.assignor.UniformAssignor and RangeAssignor.
 *         OURS: where several members could get a partition, another one may get it than in Apache Kafka.
 */
import type { Assignment } from './assignment.ts';

export interface Reader {
  readonly id: string;
  readonly instanceId: string | null;
  readonly topicIds: ReadonlySet<string>;
  /** What it was to have so far. */
  readonly target: Assignment;
}

/** Topic ids with their number of partitions. */
export type Topics = ReadonlyMap<string, number>;
export type Assignor = (readers: readonly Reader[], topics: Topics) => Map<string, Assignment>;

/** Each member has the partitions that it is to have, by topic id. */
class Division {
  readonly sizes = new Map<string, number>();
  readonly #parts: ReadonlyMap<string, Map<string, Set<number>>>;

  constructor(readers: readonly Reader[]) {
    this.#parts = new Map(readers.map(({ id }) => [id, new Map()]));
    for (const { id } of readers) this.sizes.set(id, 0);
  }

  of(id: string, topicId: string): ReadonlySet<number> {
    return this.#parts.get(id)!.get(topicId) ?? new Set();
  }

  give(id: string, topicId: string, partitions: ReadonlySet<number>): void {
    const parts = this.#parts.get(id)!;
    this.sizes.set(id, this.sizes.get(id)! + partitions.size - (parts.get(topicId)?.size ?? 0));
    if (partitions.size === 0) parts.delete(topicId);
    else parts.set(topicId, new Set(partitions));
  }

  result(): Map<string, Assignment> {
    return new Map(this.#parts);
  }
}

/** Members are served in this order. */
const byName = (one: Reader, other: Reader): number => {
  if ((one.instanceId === null) !== (other.instanceId === null)) return one.instanceId === null ? 1 : -1;
  const [a, b] = [one.instanceId ?? one.id, other.instanceId ?? other.id];
  return a < b ? -1 : Number(a > b);
};

/**
 * Gives every member a range of the partitions of each topic. Members with the same topics get the same
 * numbers. @requirement CGP-015
 */
const range: Assignor = (readers, topics) => {
  const division = new Division(readers);
  const sorted = [...readers].sort(byName);
  for (const [topicId, partitions] of topics) {
    const subscribers = sorted.filter(({ topicIds }) => topicIds.has(topicId));
    let start = 0;
    for (const [i, { id }] of subscribers.entries()) {
      const share = Math.floor(partitions / subscribers.length) + Number(i < partitions % subscribers.length);
      division.give(id, topicId, new Set(Array.from({ length: share }, (_, k) => start + k)));
      start += share;
    }
  }
  return division.result();
};

/** A few rounds over all topics; one is enough if all members read the same topics. */
const MOST_ROUNDS = 16;

/**
 * All members get equally many partitions, as far as their topics allow it, and keep what they
 * have. @requirement CGP-003 ASG-005
 */
const uniform: Assignor = (readers, topics) => {
  const division = new Division(readers);
  const sorted = [...readers].sort(byName);
  const subscribers = new Map<string, string[]>();
  for (const { id, topicIds, target } of sorted)
    for (const topicId of topicIds) {
      const partitions = topics.get(topicId);
      if (partitions === undefined) continue;
      const others = subscribers.get(topicId);
      if (others === undefined) subscribers.set(topicId, [id]);
      else others.push(id);
      division.give(
        id,
        topicId,
        new Set([...(target.get(topicId) ?? [])].filter((each) => each < partitions)),
      );
    }
  for (const [topicId, ids] of subscribers) giveFree(division, topicId, topics.get(topicId)!, ids);
  for (let round = 0, moved = true; moved && round < MOST_ROUNDS; round++) {
    moved = false;
    for (const [topicId, ids] of subscribers)
      if (divideTopic(division, topicId, topics.get(topicId)!, ids)) moved = true;
  }
  return division.result();
};

const numbersTo = (end: number): Set<number> => new Set(Array.from({ length: end }, (_, number) => number));

/** Partitions that no member has go to those with the fewest; nothing moves. */
function giveFree(division: Division, topicId: string, partitions: number, ids: readonly string[]): void {
  const free = numbersTo(partitions);
  for (const id of ids) for (const partition of division.of(id, topicId)) free.delete(partition);
  const parts = ids.map((id) => ({ id, had: new Set<number>(), others: division.sizes.get(id)!, share: 0 }));
  shareOut(parts, free.size);
  const left = free.values();
  for (const { id, share } of parts) {
    const more = Array.from({ length: share }, () => left.next().value!);
    division.give(id, topicId, new Set([...division.of(id, topicId), ...more]));
  }
}

/**
 * Divides one topic so that its readers have equally many partitions of all topics together. Returns whether
 * any partition moved.
 */
function divideTopic(
  division: Division,
  topicId: string,
  partitions: number,
  ids: readonly string[],
): boolean {
  const free = numbersTo(partitions);
  const parts = ids.map((id) => {
    const had = division.of(id, topicId);
    return { id, had, others: division.sizes.get(id)! - had.size, keeps: new Set<number>(), share: 0 };
  });
  shareOut(parts, partitions);
  for (const { had, keeps, share } of parts)
    for (const partition of had) if (keeps.size < share && free.delete(partition)) keeps.add(partition);
  const isSettled = free.size === 0;
  const left = free.values();
  for (const { id, keeps, share } of parts) {
    while (keeps.size < share) keeps.add(left.next().value!);
    division.give(id, topicId, keeps);
  }
  return !isSettled;
}

interface Part {
  readonly had: ReadonlySet<number>;
  /** Partitions of other topics. */
  readonly others: number;
  share: number;
}

/**
 * Raises the lowest to a common level; who has more gets what is left over, because it has to give up nothing
 * then.
 */
function shareOut(parts: readonly Part[], partitions: number): void {
  const rising = [...parts].sort((one, other) => one.others - other.others);
  let left = partitions;
  let count = 1;
  let level = rising[0]!.others;
  for (; count < rising.length; count++) {
    const step = rising[count]!.others - level;
    if (step * count > left) break;
    left -= step * count;
    level += step;
  }
  level += Math.floor(left / count);
  left %= count;
  const lowest = rising.slice(0, count);
  for (const part of lowest) part.share = level - part.others;
  lowest.sort((one, other) => other.had.size - other.share - (one.had.size - one.share));
  for (const part of lowest.slice(0, left)) part.share += 1;
}

export const ASSIGNORS: ReadonlyMap<string, Assignor> = new Map([
  ['uniform', uniform],
  ['range', range],
]);
