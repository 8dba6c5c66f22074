/**
 * Unattached: the node knows an epoch, but not its leader or the leader's address. It grants votes, and asks
 * for votes after its timeout.
 */
import { ZERO_UUID } from '../../../core/base/ids.ts';
import type { Ballot, Role, RoleRules } from './role.ts';

export const unattached: RoleRules = {
  after: {
    'higher epoch': 'Unattached',
    'leader found': 'Follower',
    'vote given': 'Unattached',
    timeout: 'Prospective',
    removed: 'Observer',
  },
  grants: grantsOnce,
};

/**
 * Whether to grant a vote: to at most one candidate in an epoch, not if the leader is known, and not if the
 * candidate's log is behind. A pre-vote depends only on the log.
 */
export function grantsOnce({ electionState }: Role, { candidate, isPreVote, isUpToDate }: Ballot): boolean {
  const { leader, voted } = electionState;
  if (isPreVote) return isUpToDate;
  if (voted === undefined) return leader === undefined && isUpToDate; // QUO-093
  const isSameDirectory = voted.directoryId === ZERO_UUID || voted.directoryId === candidate.directoryId;
  return voted.id === candidate.id && isSameDirectory; // QUO-055
}
