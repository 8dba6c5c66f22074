/** Groups as DescribeGroups shows them. */

import { asList } from '../../driver/client/destinations.ts';
import type { Tree } from '../../wire/tree.ts';
import type { Group } from './classic-group.ts';

/** Describes the group, with its members in the order of their ids. */
export async function describeGroup(group: Group): Promise<Tree> {
  const { members, ...row } = await group.describe();
  return { ...row, members: byMemberId(members) };
}

/** Sorts the members of a response by their ids. */
export const byMemberId = (members: unknown): Tree[] =>
  asList(members).toSorted((one, other) => (String(one.memberId) < String(other.memberId) ? -1 : 1));
