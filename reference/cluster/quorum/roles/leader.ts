/**
 * Leader: the node appends records and serves them to the others. It resigns if a majority stops fetching.
 */
import type { RoleRules } from './role.ts';

export const leader: RoleRules = {
  after: {
    'higher epoch': 'Unattached',
    'leader found': 'Follower',
    resignation: 'Resigned',
  },
  grants: () => false,
};
