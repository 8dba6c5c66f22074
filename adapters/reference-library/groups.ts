/**
 * Offers the reference's partition assignors, and its choice of a group's partition in `__consumer_offsets`,
 * as operations of `builtin:library`.
 */
import { type LibraryFunctions, LibraryUnsupported } from '../../conformance/driver/subject/plug-in.ts';
import { ASSIGNORS } from '../../reference/coordinators/consumer-groups/assignors.ts';
import { partitionOfKey } from '../../reference/coordinators/log/partition-of-key.ts';

export const groupOperations: LibraryFunctions = {
  'group.partition': ({ groupId, partitions }) => ({ partition: partitionOfKey(groupId, partitions) }),
  'assignor.assign': ({ assignor, topics, members }) => {
    const assign = ASSIGNORS.get(assignor);
    if (assign === undefined)
      throw new LibraryUnsupported(`the assignor ${assignor}`, 'only consumers have it');
    const readers = members.map(({ id, instanceId, topics: subscribed, owned }) => {
      const target = new Map<string, Set<number>>();
      for (const { topic, partition } of owned)
        target.set(topic, (target.get(topic) ?? new Set()).add(partition));
      return { id, instanceId, topicIds: new Set(subscribed), target };
    });
    const assigned = assign(readers, new Map(topics.map(({ topic, partitions }) => [topic, partitions])));
    return {
      members: [...assigned].map(([id, assignment]) => ({
        id,
        partitions: [...assignment].flatMap(([topic, numbers]) =>
          [...numbers].map((partition) => ({ topic, partition })),
        ),
      })),
    };
  },
};
