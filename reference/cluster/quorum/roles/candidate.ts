/**
 * Candidate: the node has voted for itself in a new epoch and asks for votes. If it is rejected, it waits for
 * its timeout.
 */
import type { RoleRules } from './role.ts';

export const candidate: RoleRules = {
  after: {
    'higher epoch': 'Unattached',
    'leader found': 'Follower',
    timeout: 'Prospective',
    majority: 'Leader',
    removed: 'Observer',
  },
  grants: (_role, { isPreVote, isUpToDate }) => isPreVote && isUpToDate,
};
