/**
 * Prospective (KIP-996): the node asks for pre-votes. It keeps its epoch, so that a partitioned node cannot
 * disrupt the leader.
 */
import type { RoleRules } from './role.ts';
import { grantsOnce } from './unattached.ts';

/** @requirement QUO-007 */
export const prospective: RoleRules = {
  after: {
    'higher epoch': 'Unattached',
    'leader found': 'Follower',
    'vote given': 'Unattached',
    timeout: 'Unattached',
    majority: 'Candidate',
    'no majority': 'Unattached',
    removed: 'Observer',
  },
  grants: grantsOnce,
};
