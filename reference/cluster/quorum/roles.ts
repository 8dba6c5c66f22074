/**
 * The roles of a node in the metadata quorum, in one table. `election.ts` says when each event happens.
 *
 *     Follower or Unattached ─timeout→ Prospective ─majority→ Candidate ─majority→ Leader → Resigned
 *
 * From any role, a voter that learns of a new leader becomes Follower, and one that only learns of a higher
 * epoch becomes Unattached. Chapter 34 has the same table, and a test compares them.
 *
 * Source  KIP-595, KIP-996; kafka@4.3.1:raft/src/main/java/org/apache/kafka/raft/QuorumState.java
 */
import type { MonotonicMs, QuorumEpoch } from '../../core/base/ids.ts';
import type { NodeAddress } from '../../core/ports/network.ts';
import type { ReplicaKey } from './voter-set.ts';

/** The next role after each event. Any other event is a broken invariant. */
export const ROLE_TRANSITIONS: Readonly<Record<RoleName, Partial<Record<QuorumEvent, RoleName>>>> = {
  /** It knows an epoch, but not its leader or the leader's address. */
  Unattached: {
    'higher epoch': 'Unattached',
    'leader found': 'Follower',
    'vote given': 'Unattached',
    timeout: 'Prospective',
    removed: 'Observer',
  },
  /** It asks for pre-votes, and keeps its epoch (KIP-996). @requirement QUO-007 */
  Prospective: {
    'higher epoch': 'Unattached',
    'leader found': 'Follower',
    'vote given': 'Unattached',
    timeout: 'Unattached',
    majority: 'Candidate',
    'no majority': 'Unattached',
    removed: 'Observer',
  },
  /**
   * It has voted for itself in a new epoch, and asks for votes. If it is rejected, it waits for its timeout.
   */
  Candidate: {
    'higher epoch': 'Unattached',
    'leader found': 'Follower',
    timeout: 'Prospective',
    majority: 'Leader',
    removed: 'Observer',
  },
  /** It appends records, and serves them to the others. */
  Leader: {
    'higher epoch': 'Unattached',
    'leader found': 'Follower',
    resignation: 'Resigned',
  },
  /** It fetches from the leader. */
  Follower: {
    'higher epoch': 'Unattached',
    'leader found': 'Follower',
    timeout: 'Prospective',
    removed: 'Observer',
  },
  /** It led this epoch, in this process or the previous one, and asks the others to elect a new leader. */
  Resigned: {
    'higher epoch': 'Unattached',
    'leader found': 'Follower',
    timeout: 'Unattached',
    removed: 'Observer',
  },
  /**
   * It fetches, and is not a voter.
   */
  Observer: {
    'higher epoch': 'Observer',
    'leader found': 'Observer',
    'vote given': 'Observer',
    added: 'Unattached',
  },
};

export type RoleName =
  'Unattached' | 'Prospective' | 'Candidate' | 'Follower' | 'Leader' | 'Resigned' | 'Observer';

export type QuorumEvent =
  /** A message has a higher epoch, and its leader or the address of the leader is not known. */
  | 'higher epoch'
  /** The leader of this epoch or of a higher one, and its address, become known. */
  | 'leader found'
  /** This node gives its vote to another. */
  | 'vote given'
  /** The role's timeout has expired. */
  | 'timeout'
  /** A majority of the voters has granted what was asked for. */
  | 'majority'
  /** So many voters have refused that a majority is impossible. */
  | 'no majority'
  /** The leader gives up: no majority fetches from it, its controller failed, or the node stops. */
  | 'resignation'
  /** The node was removed from the voters. */
  | 'removed'
  /** The node has become a voter. */
  | 'added';

export interface KnownLeader {
  readonly id: number;
  /** Without it nothing can be fetched. */
  readonly address?: NodeAddress | undefined;
}

/** The state that must survive a crash. It is stored in the file `quorum-state`. */
export interface ElectionState {
  readonly epoch: QuorumEpoch;
  readonly leader?: KnownLeader | undefined;
  /** The candidate that this node has voted for in this epoch. */
  readonly voted?: ReplicaKey | undefined;
}

export interface Role {
  readonly name: RoleName;
  readonly electionState: ElectionState;
  /** `undefined`: the role does not end by itself. */
  deadline: MonotonicMs | undefined;
  /** The leader has answered a Fetch in this role, and has not resigned. */
  hearsLeader: boolean;
}
