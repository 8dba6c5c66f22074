/** Resigned: the node has led in this epoch and does so no more, in this process or in the one before. It asks the others to elect another leader. */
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
