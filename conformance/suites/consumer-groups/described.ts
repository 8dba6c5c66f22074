/** Groups as ConsumerGroupDescribe shows them, with their lists in order. */
import type { Client } from '../../driver/client/client.ts';
import { asList } from '../../driver/client/destinations.ts';
import { sortedIds } from '../../testkit/cluster/replicas.ts';
import { byMemberId } from '../../testkit/groups/describe-groups.ts';
import type { Tree } from '../../wire/tree.ts';

/** Partitions as sorted texts such as `orders-0`. */
const namesIn = (assignment: unknown): string[] =>
  asList((assignment as Tree | null | undefined)?.topicPartitions)
    .flatMap(({ topicName, partitions }) =>
      sortedIds(partitions ?? []).map((number) => `${topicName}-${number}`),
    )
    .sort();

export async function describeConsumers(client: Client, groupId: string): Promise<Tree> {
  const answer = await client.call('ConsumerGroupDescribe', {
    groupIds: [groupId],
  });
  const { members, ...group } = asList(answer.groups)[0] ?? {};
  const shown = byMemberId(members).map((member) => ({
    ...member,
    assignment: namesIn(member.assignment),
    targetAssignment: namesIn(member.targetAssignment),
  }));
  return { ...group, members: shown };
}
