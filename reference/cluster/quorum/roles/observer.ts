/**
 * Observer: the node fetches the log and is not a voter. It still answers Vote like one, because the
 * candidate may know a later set of voters.
 */
import type { RoleRules } from './role.ts';
import { grantsOnce } from './unattached.ts';

export const observer: RoleRules = {
  after: {
    'higher epoch': 'Observer',
    'leader found': 'Observer',
    'vote given': 'Observer',
    added: 'Unattached',
  },
  grants: grantsOnce,
};
