/**
 * Follower: the node fetches from the leader. When it has not heard from it for the fetch timeout, it asks
 * for votes.
 */
import type { RoleRules } from './role.ts';

export const follower: RoleRules = {
  after: {
    'higher epoch': 'Unattached',
    'leader found': 'Follower',
    timeout: 'Prospective',
    removed: 'Observer',
  },
  grants: ({ hearsLeader }, { isPreVote, isUpToDate }) => isPreVote && isUpToDate && !hearsLeader, // QUO-054
};
