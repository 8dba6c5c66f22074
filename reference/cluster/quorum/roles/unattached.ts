/** Unattached: the node knows an epoch, but not the leader or not its address. It votes, and asks for votes when its time is over. */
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

/** One vote in an epoch, none against a leader, and none for a log that lacks records of this one. */
export function grantsOnce({ electionState }: Role, { candidate, isPreVote, isUpToDate }: Ballot): boolean {
  const { leader, voted } = electionState;
  if (isPreVote) return isUpToDate;
  if (voted === undefined) return leader === undefined && isUpToDate;
  const isSameDirectory = voted.directoryId === ZERO_UUID || voted.directoryId === candidate.directoryId;
  return voted.id === candidate.id && isSameDirectory; // QUO-055
}
