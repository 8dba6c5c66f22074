/**
 * Sends the requests that a role requires to the other voters: Vote, BeginQuorumEpoch or EndQuorumEpoch.
 *
 * Shape   notified of each new role. Requests of the previous role are not retried.
 * Units   monotonic milliseconds.
 * Errors  none: a request without a response is retried.
 * Source  kafka@4.3.1:raft/src/main/java/org/apache/kafka/raft/KafkaRaftClient.java#poll
 */

import type { Now } from '../../core/base/actor.ts';
import { earliest, later, type MonotonicMs } from '../../core/base/ids.ts';
import { EpochAnnouncements } from './epoch-announcements.ts';
import type { Progress } from './leader-state.ts';
import { askForVote, endEpoch, introduce, type RoleRequestParts } from './role-requests.ts';
import type { Role } from './roles.ts';
import type { ReplicaKey, Voter, VoterSet } from './voter-set.ts';

export interface RoleMessagesParts {
  readonly requests: RoleRequestParts;
  readonly voters: () => VoterSet;
  /** A voter that has not fetched for this long gets BeginQuorumEpoch again. */
  readonly silenceMs: number;
}

interface RoleContext {
  /** Where the log of this node ends. */
  readonly log: { readonly epoch: number; readonly endOffset: number };
  /** The preferred successors of this node. */
  readonly successors: readonly ReplicaKey[];
}

export class RoleMessages {
  readonly #parts: RoleMessagesParts;
  #votes: VoteCollection | undefined;
  #announcements: EpochAnnouncements | undefined;
  /** The role in which this voter has told the leader its address. */
  #introducedAs: Role | undefined;

  constructor(parts: RoleMessagesParts) {
    this.#parts = parts;
  }

  /** Whether too few voters are reachable to elect a leader. */
  get isMajorityUnreachable(): boolean {
    const { requests, voters } = this.#parts;
    const { ids, majority } = voters();
    return ids.length - requests.peers.gone.size < majority;
  }

  /**
   * Ends the requests of the former role, and sends Vote or EndQuorumEpoch if the new role needs them.
   */
  entered(role: Role, { log, successors }: RoleContext, now: Now): void {
    const { requests } = this.#parts;
    const asks = role.name === 'Candidate' || (role.name === 'Prospective' && requests.preVotes);
    this.#votes = asks ? new VoteCollection(requests, role, this.#otherVoters, log, now) : undefined;
    this.#announcements = undefined;
    if (role.name === 'Resigned') this.resigned(role, successors); // QUO-074
  }

  /** Begins to send BeginQuorumEpoch to the voters that do not fetch from this leader. */
  announce(role: Role, now: Now): void {
    this.#announcements = new EpochAnnouncements(this.#parts.requests, role, this.#parts.silenceMs, now);
  }

  /** Sends EndQuorumEpoch to all other voters. */
  resigned(role: Role, successors: readonly ReplicaKey[]): void {
    for (const voter of this.#otherVoters) endEpoch(this.#parts.requests, voter, role, successors);
  }

  /**
   * Tells the leader where this node listens, once each time that the node becomes a follower. In other roles
   * it does nothing.
   */
  introduce(role: Role): void {
    const { leader } = role.electionState;
    if (role.name !== 'Follower' || leader === undefined || this.#introducedAs === role) return;
    this.#introducedAs = role;
    introduce(this.#parts.requests, leader.id, role);
  }

  nextDeadline(): MonotonicMs | undefined {
    return earliest(this.#announcements?.nextDeadline(), this.#votes?.nextDeadline());
  }

  /**
   * Sends the BeginQuorumEpoch requests and repeated pre-vote requests that are due. `replicas` are what the
   * others have fetched from this node as their leader.
   */
  turn(replicas: readonly Progress[], now: Now): void {
    this.#announcements?.turn(this.#otherVoters, replicas, now);
    this.#votes?.turn(now);
  }

  get #otherVoters() {
    const { requests, voters } = this.#parts;
    return voters().others(requests.self);
  }
}

const ASK_AGAIN_MS = 100;

/**
 * Asks the other voters for their votes or pre-votes. OURS: one that rejects a pre-vote is asked again,
 * because it may notice the loss of the leader a little later. Apache Kafka waits for the next election
 * timeout.
 */
class VoteCollection {
  readonly #requests: RoleRequestParts;
  readonly #role: Role;
  readonly #voters: readonly Voter[];
  readonly #log: { readonly epoch: number; readonly endOffset: number };
  #askAgainAt: MonotonicMs;

  /** Sends the request for a vote or pre-vote to all these voters. */
  constructor(
    requests: RoleRequestParts,
    role: Role,
    voters: readonly Voter[],
    log: { readonly epoch: number; readonly endOffset: number },
    now: Now,
  ) {
    this.#requests = requests;
    this.#role = role;
    this.#voters = voters;
    this.#log = log;
    this.#askAgainAt = later(now.monotonicMs, ASK_AGAIN_MS);
    for (const voter of voters) askForVote(requests, voter, role, log);
  }

  nextDeadline(): MonotonicMs | undefined {
    return this.#asksAgain() ? this.#askAgainAt : undefined;
  }

  /** Asks the voters that have rejected a pre-vote again, once the delay is over. */
  turn(now: Now): void {
    if (!this.#asksAgain() || now.monotonicMs < this.#askAgainAt) return;
    this.#askAgainAt = later(now.monotonicMs, ASK_AGAIN_MS);
    const refused = this.#requests.election().takeRefusals();
    for (const voter of this.#voters)
      if (refused.has(voter.id)) askForVote(this.#requests, voter, this.#role, this.#log);
  }

  /** Whether this node is still the same Prospective, and a voter has rejected its pre-vote. */
  #asksAgain(): boolean {
    const { role, refusals } = this.#requests.election();
    return this.#role === role && role.name === 'Prospective' && refusals > 0;
  }
}
