/**
 * Which partitions somebody has.
 *
 * Shape   maps by topic id. `Owned` also tells since which epoch the member has each partition.
 */

/** Partitions by topic id. */
export type Assignment = ReadonlyMap<string, ReadonlySet<number>>;

/** The same, with the epoch in which the member got each partition. */
export type Owned = ReadonlyMap<string, ReadonlyMap<number, number>>;

/** As requests, responses and records name them. */
export interface TopicPartitions {
  readonly topicId: string;
  readonly partitions: readonly number[];
}

export const NOTHING: ReadonlyMap<string, never> = new Map<string, never>();

export const listOf = (assignment: Assignment | Owned): TopicPartitions[] =>
  [...assignment].map(([topicId, partitions]) => ({ topicId, partitions: [...partitions.keys()] }));

export const assignmentOf = (list: readonly TopicPartitions[]): Assignment =>
  new Map(list.map(({ topicId, partitions }) => [topicId, new Set(partitions)]));

export const includes = (assignment: Assignment | Owned, topicId: string, partition: number): boolean =>
  assignment.get(topicId)?.has(partition) === true;

/** Whether both have the same partitions, and got them at the same time if they know it. */
export function isSame(one: Assignment | Owned, other: Assignment | Owned): boolean {
  if (one.size !== other.size) return false;
  for (const [topicId, partitions] of one) {
    const others = other.get(topicId);
    if (others?.size !== partitions.size) return false;
    for (const [partition, epoch] of partitions.entries()) {
      if (!others.has(partition)) return false;
      if ('get' in others && others.get(partition) !== epoch) return false;
    }
  }
  return true;
}

/** Whether everything in the list is in the assignment. */
export const isWithin = (list: readonly TopicPartitions[], assignment: Owned): boolean =>
  list.every(({ topicId, partitions }) => partitions.every((each) => includes(assignment, topicId, each)));

/** The same partitions, all of them since this epoch. */
export const sinceEpoch = (assignment: Assignment | Owned, epoch: number): Owned =>
  new Map(
    [...assignment].map(([topicId, partitions]) => [
      topicId,
      new Map([...partitions.keys()].map((partition) => [partition, epoch])),
    ]),
  );
