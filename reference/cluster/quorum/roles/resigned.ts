/**
 * Resigned: the node was the leader of this epoch, in this process or the previous one. It asks the others to
 * elect a new leader.
 */
import type { RoleRules } from './role.ts';

export const resigned: RoleRules = {
  after: {
    'higher epoch': 'Unattached',
    'leader found': 'Follower',
    timeout: 'Unattached',
    removed: 'Observer',
  },
  grants: (_role, { isPreVote, isUpToDate }) => isPreVote && isUpToDate, // QUO-091
};
