/**
 * How the controllers of KRaft mode elect a leader, which is the active controller. It is Raft's election.
 *
 *     voter 1   ■ ■ ■ ■ ■ ■     led epoch 5, and is killed
 *     voter 2   ■ ■ ■ ■         two of three have this much, so it is committed. Voter 2 can win epoch 6
 *     voter 3   ■ ■             its log is shorter, so voter 2 refuses it
 *
 * A follower that no longer hears from the leader times out (1). It asks whether the others would vote for it
 * (2). If a majority would, it raises the epoch and asks for their votes (3). With a majority it leads (4),
 * and commits records once a majority has them (5).
 *
 * The winner takes over quickly, because it has nothing to load. As a standby it has applied each committed
 * record to its metadata in memory, so it only applies the last few (`controller/controller.ts`). In
 * ZooKeeper mode a new controller must first read the state of every partition.
 *
 * The former leader may only have been paused. When it resumes, it commits nothing, because no majority
 * fetches from it, and it answers a request for a change only after the commit. The winner's
 * BeginQuorumEpoch, or any other message with the new epoch, ends its role (`learn`). Without one, `RaftNode`
 * makes it resign after 1.5 fetch timeouts. As a follower it then truncates the records that the winner
 * lacks.
 *
 * The invariant: an epoch has at most one leader, and that leader has every committed record. Both hold
 * because any two majorities share a voter.
 *
 * `roles.ts` has the table of roles. `RaftNode` owns the `Election`, and sends the requests of each role.
 * The rules are in `spec/text/34-quorum.md`.
 *
 * Errors  a message that contradicts what is known of its epoch changes nothing. `DiskFault` ends the node.
 * Source  KIP-595, KIP-996; kafka@4.3.1:raft/src/main/java/org/apache/kafka/raft/QuorumState.java,
 *         KafkaRaftClient.java#maybeTransition. OURS: the fetch timeout is randomized, up to a quarter
 *         longer. In Apache Kafka all followers wake at once, and most elections have no winner.
 */
import type { Now } from '../../core/base/actor.ts';
import { assert } from '../../core/base/assert.ts';
import {
  later,
  type MonotonicMs,
  monotonicMs,
  type Offset,
  offset,
  type QuorumEpoch,
  quorumEpoch,
  ZERO_UUID,
} from '../../core/base/ids.ts';
import { LAST_EPOCH } from './quorum-state.ts';
import {
  type ElectionState,
  type KnownLeader,
  type QuorumEvent,
  ROLE_TRANSITIONS,
  type Role,
  type RoleName,
} from './roles.ts';
import type { ReplicaKey, VoterSet } from './voter-set.ts';

export interface QuorumTimeouts {
  /** `controller.quorum.election.timeout.ms` */
  readonly electionMs: number;
  /** `controller.quorum.fetch.timeout.ms` */
  readonly fetchMs: number;
  /** `controller.quorum.election.backoff.max.ms` */
  readonly backoffMs: number;
  /** `controller.quorum.request.timeout.ms` */
  readonly requestMs: number;
  /** `controller.quorum.retry.backoff.ms` */
  readonly retryMs: number;
}

export interface ElectionParts {
  readonly self: ReplicaKey;
  readonly voters: () => VoterSet;
  readonly timeouts: QuorumTimeouts;
  /** Asks for pre-votes first (KIP-996, since 4.0). */
  readonly preVotes: boolean;
  readonly draw: (bound: number) => number;
  /** Writes `quorum-state`; durable when it returns. */
  readonly persistState: (electionState: ElectionState) => void;
  /** Where this node's log ends. */
  readonly logEnd: () => { readonly epoch: number; readonly endOffset: number };
  /** Called when the new role has taken effect. */
  readonly entered: (role: Role, before: Role, now: Now) => void;
  /** Absent in a node that only votes. */
  readonly leadership?: Leadership;
}

/** The steps with which the node begins to lead. */
export interface Leadership {
  readonly announce: (role: Role, now: Now) => void;
  readonly trackFetches: (start: { epochStartOffset: Offset; checkQuorumMs: number }, now: Now) => void;
  readonly appendLeaderChange: (grantingVoters: ReadonlySet<number>, now: Now) => void;
}

/** A request for a vote, after its form was checked. */
export interface VoteRequest {
  readonly epoch: QuorumEpoch;
  readonly candidate: ReplicaKey;
  readonly isPreVote: boolean;
  readonly lastEpoch: number;
  readonly endOffset: number;
}

export class Election {
  readonly #parts: ElectionParts;
  #role: Role;
  /** The voters that have granted and refused this role's request. A node grants its own. */
  #granted = new Set<number>();
  #refused = new Set<number>();

  /** Restores the stored role without a timeout. Call `begin` next. */
  constructor(parts: ElectionParts, { name, electionState }: Pick<Role, 'name' | 'electionState'>) {
    this.#parts = parts;
    this.#role = { name, electionState, deadline: undefined, hearsLeader: false };
  }

  get role(): Role {
    return this.#role;
  }

  get epoch(): QuorumEpoch {
    return this.#role.electionState.epoch;
  }

  get leader(): KnownLeader | undefined {
    return this.#role.electionState.leader;
  }

  // ── 1. A follower times out ──

  /** Starts the timeout of the role that the previous process has stored. */
  begin(now: Now): void {
    const { name } = this.#role;
    if (name === 'Follower') this.#role.deadline = this.#fetchDeadline(now);
    else if (name !== 'Observer') this.#role.deadline = this.#electionDeadline(now);
  }

  /** Notes that the leader has answered a Fetch, and restarts the fetch timeout of a voter. */
  onFetchResponse(now: Now): void {
    this.#role.hearsLeader = true;
    if (this.#role.name !== 'Observer') this.#role.deadline = this.#fetchDeadline(now);
  }

  /**
   * Applies a change of the voters to this node's role, and ends a role whose timeout has expired. A Follower
   * then becomes Prospective, and so do an Unattached, which knows no leader, and a Candidate that has not
   * won. A Prospective gives up. A Resigned, which has stopped leading, leaves its own epoch, in which it
   * must not lead again; that deposes no other leader.
   */
  turn(now: Now): void {
    this.votersChanged(now);
    const { name, electionState, deadline } = this.#role;
    if (deadline === undefined || now.monotonicMs < deadline) return;
    if (name === 'Prospective') this.#losePreVote('timeout', now);
    else if (name === 'Resigned')
      this.#become('timeout', { epoch: quorumEpoch(electionState.epoch + 1) }, now);
    else this.#become('timeout', electionState, now);
  }

  // ── 2. It asks for pre-votes ──
  //
  // A Prospective asks whether the others would vote for it, and keeps its epoch. A node that is cut off
  // would otherwise raise the epoch with each timeout, and depose a working leader when it returns.

  /** Records a voter's response to a request of this role, and changes the role if that decides the vote. */
  recordVote(voter: number, isGranted: boolean, now: Now): void {
    (isGranted ? this.#granted : this.#refused).add(voter); // QUO-072
    this.#countVotes(now);
  }

  /**
   * Counts the votes. With a majority a Prospective becomes Candidate in the next epoch, and a Candidate
   * becomes Leader. A Prospective gives up once no majority is possible. If pre-votes are disabled, it
   * becomes Candidate at once.
   */
  #countVotes(now: Now): void {
    const { name, electionState } = this.#role;
    const { voters, self } = this.#parts;
    const { majority, ids } = voters();
    if (name !== 'Prospective' && name !== 'Candidate') return;

    const skipsPreVote = name === 'Prospective' && !this.#parts.preVotes;
    const hasMajority = ids.filter((id) => this.#granted.has(id)).length >= majority;
    const canReachMajority = ids.length - this.#refused.size >= majority;
    if (skipsPreVote || hasMajority) {
      const epoch = quorumEpoch(electionState.epoch + 1);
      if (name === 'Prospective') this.#become('majority', { epoch, voted: self }, now);
      else this.#become('majority', { epoch: electionState.epoch, leader: { id: self.id } }, now);
    } else if (name === 'Prospective' && !canReachMajority) this.#losePreVote('no majority', now);
  }

  /** Ends a failed pre-vote: the node follows its known leader again, or becomes Unattached. */
  #losePreVote(event: 'timeout' | 'no majority', now: Now): void {
    const { electionState } = this.#role;
    if (electionState.leader?.address !== undefined) this.#become('leader found', electionState, now);
    else this.#become(event, electionState, now);
  }

  // ── 3. The others vote ──

  /**
   * Returns whether a vote or pre-vote is granted. A higher epoch of the request is adopted in either case,
   * which ends the current role. A granted vote is durable when this returns; a pre-vote is not stored.
   */
  vote(request: VoteRequest, now: Now): boolean {
    if (request.epoch < this.epoch || request.epoch >= LAST_EPOCH) return false;
    this.learn(request.epoch, undefined, now); // QUO-067

    const { epoch, endOffset } = this.#parts.logEnd();
    const { candidate, isPreVote, lastEpoch } = request;
    // QUO-056, GUA-080: the log with the later last epoch is more up to date, and in one epoch the longer
    // log. A candidate with an older log may lack committed records, and would remove them from the others.
    const isUpToDate = lastEpoch > epoch || (lastEpoch === epoch && request.endOffset >= endOffset);
    const isGranted = isPreVote ? this.#grantsPreVote(isUpToDate) : this.#grantsVote(candidate, isUpToDate);
    if (isGranted && !isPreVote && this.#role.electionState.voted === undefined)
      this.#become('vote given', { epoch: this.epoch, voted: candidate }, now);
    return isGranted;
  }

  /**
   * Whether to grant a pre-vote. It is not binding, so any number of nodes can get one. A follower whose
   * leader answers grants none, so that a working leader stays.
   */
  #grantsPreVote(isUpToDate: boolean): boolean {
    const { name, hearsLeader } = this.#role;
    if (name === 'Leader') return false;
    if (name === 'Follower' && hearsLeader) return false; // QUO-054
    return isUpToDate; // QUO-091
  }

  /**
   * Whether to grant a vote. At most one candidate gets it in an epoch, and any two majorities share a voter,
   * so an epoch has at most one leader. An Observer votes too, because the candidate may know a later set of
   * voters.
   */
  #grantsVote(candidate: ReplicaKey, isUpToDate: boolean): boolean {
    const { name, electionState } = this.#role;
    const { leader, voted } = electionState;
    // A Candidate has voted for itself, and in the other three roles the epoch has had its winner.
    if (['Candidate', 'Leader', 'Follower', 'Resigned'].includes(name)) return false;
    if (voted === undefined) return leader === undefined && isUpToDate; // QUO-093

    // The same candidate gets the vote again, because the first response may have been lost.
    const isSameDirectory = voted.directoryId === ZERO_UUID || voted.directoryId === candidate.directoryId;
    return voted.id === candidate.id && isSameDirectory; // QUO-055
  }

  // ── 4. The winner leads ──

  #lead(now: Now): void {
    const { leadership, logEnd, timeouts } = this.#parts;
    assert(leadership !== undefined, 'a node that asks for votes can lead');

    // It tells the other voters with BeginQuorumEpoch. They follow it (`learn`), and fetch its log.
    leadership.announce(this.#role, now);

    // Their fetches show which records they have. If no majority fetches for 1.5 fetch timeouts, it resigns,
    // because the others may have elected another leader.
    const epochStartOffset = offset(logEnd().endOffset);
    leadership.trackFetches({ epochStartOffset, checkQuorumMs: Math.floor(timeouts.fetchMs * 1.5) }, now);

    // It can commit only through a record of its own epoch (5), so it appends one at once. That commit also
    // commits the records that it has inherited, and makes it the active controller.
    leadership.appendLeaderChange(this.#granted, now);
  }

  /**
   * Moves to the epoch of a message if it is higher, and follows the leader that it names if the address is
   * known. It ignores an older epoch, the largest possible
   * epoch, and a second leader of the current one.
   */
  learn(epoch: QuorumEpoch, leader: KnownLeader | undefined, now: Now): void {
    const { self } = this.#parts;
    if (epoch < this.epoch || epoch >= LAST_EPOCH) return;

    const isNew = epoch > this.epoch;
    const known = isNew ? undefined : this.leader;
    // This epoch's leader is known already. Only the address of that same leader would be news.
    if (known !== undefined && (known.id !== leader?.id || known.address !== undefined)) return; // QUO-065
    if (leader?.address !== undefined && leader.id !== self.id) {
      const voted = isNew ? undefined : this.#role.electionState.voted;
      this.#become('leader found', { epoch, leader, voted }, now);
    } else if (isNew) this.#become('higher epoch', { epoch, leader: leader && { id: leader.id } }, now);
  }

  /**
   * Gives up the leadership, for example because no majority fetches any more. Throws unless this node leads.
   */
  resign(now: Now): void {
    assert(this.#role.name === 'Leader', 'only a leader resigns');
    this.#become('resignation', this.#role.electionState, now);
  }

  // ── Every change of the role ──

  /**
   * Enters the role that the table gives for the event. It first stores a changed election state, and then
   * resets timeout and votes, and notifies the node. A Prospective or Candidate counts its own vote at once,
   * which may change the role again. Throws if the table lacks the event.
   */
  #become(event: QuorumEvent, electionState: ElectionState, now: Now): void {
    const before = this.#role;
    const name = ROLE_TRANSITIONS[before.name][event];
    assert(name !== undefined, `a ${before.name} does not expect the event "${event}"`); // QUO-002

    // A single voter wins at once, so it stores only its leadership, and not its vote before that.
    const isElected = name === 'Candidate' && this.#parts.voters().ids.length === 1;
    // A node that forgot its vote in a crash could vote again, and the epoch would have two leaders.
    // QUO-001
    if (!isElected && !isSame(electionState, before.electionState)) this.#parts.persistState(electionState);

    this.#role = {
      name,
      electionState,
      deadline: this.#deadlineOfRole(event, name, before, now),
      hearsLeader: false,
    };
    const asks = name === 'Prospective' || name === 'Candidate';
    if (name !== 'Leader') this.#granted = new Set(asks ? [this.#parts.self.id] : []);
    this.#refused = new Set();

    this.#parts.entered(this.#role, before, now);
    if (name === 'Leader') this.#lead(now);
    if (asks) this.#countVotes(now);
  }

  // ── Timeouts, and changes of the voters ──

  /** The time at which the new role `name` times out; `undefined` for a leader or an observer. */
  #deadlineOfRole(event: QuorumEvent, name: RoleName, before: Role, now: Now): MonotonicMs | undefined {
    if (name === 'Observer' || name === 'Leader') return undefined;
    if (name === 'Follower') return this.#fetchDeadline(now);
    const isAlone = this.#parts.voters().ids.length === 1;
    if (isAlone || (before.name === 'Resigned' && event === 'timeout')) return now.monotonicMs;

    const waited: readonly RoleName[] = ['Unattached', 'Prospective', 'Candidate'];
    const keepsDeadline = name === 'Unattached' && event !== 'vote given' && waited.includes(before.name);
    return keepsDeadline ? before.deadline : this.#electionDeadline(now);
  }

  /**
   * A random deadline between one and two election timeouts from now, so that a split vote is not repeated.
   */
  #electionDeadline(now: Now): MonotonicMs {
    const { electionMs } = this.#parts.timeouts;
    return later(now.monotonicMs, electionMs + this.#drawn(electionMs));
  }

  /** The deadline after the fetch timeout, extended at random by up to a quarter. */
  #fetchDeadline(now: Now): MonotonicMs {
    const { fetchMs } = this.#parts.timeouts;
    return later(now.monotonicMs, fetchMs + this.#drawn(fetchMs / 4)); // QUO-088
  }

  /** A random number of milliseconds below the bound. */
  #drawn(boundMs: number): number {
    return this.#parts.draw(Math.max(1, Math.floor(boundMs)));
  }

  /**
   * Sets a follower's timeout after its leader has resigned. It is the shorter, the earlier this node's
   * `position` is among the preferred successors. The follower grants pre-votes from then on. In other roles
   * nothing happens.
   */
  leaderLeaves(position: number, successors: number, now: Now): void {
    if (this.#role.name !== 'Follower') return;
    const { backoffMs } = this.#parts.timeouts;
    const waitMs =
      position === 0 ? 0 : Math.min(backoffMs, (backoffMs >> (successors - 1)) << (position - 1));
    this.#role.hearsLeader = false;
    this.#role.deadline = later(now.monotonicMs, waitMs);
  }

  /**
   * Shortens a follower's timeout, and lets it grant pre-votes, because the leader's address refuses
   * connections and so its process has ended. A majority that sees the same may elect a new leader early.
   * Nothing happens unless this node is a follower that has heard from its leader.
   */
  leaderIsGone(now: Now): void {
    if (this.#role.name !== 'Follower' || !this.#role.hearsLeader) return;
    this.#role.hearsLeader = false;
    const soon = later(now.monotonicMs, this.#drawn(this.#parts.timeouts.electionMs / 2));
    this.#role.deadline = monotonicMs(Math.min(soon, this.#role.deadline ?? soon));
  }

  /** Expires the role's timeout at once: a single voter has no other to wait for. */
  expireTimeout(now: Now): void {
    this.#role.deadline = now.monotonicMs;
    this.turn(now);
  }

  /**
   * Makes this node a voter or an observer if the set of voters has added or removed it. A leader keeps its
   * role.
   */
  votersChanged(now: Now): void {
    const isVoter = this.#parts.voters().has(this.#parts.self);
    const { name, electionState } = this.#role;
    if (isVoter === (name !== 'Observer') || name === 'Leader') return;
    this.#become(isVoter ? 'added' : 'removed', electionState, now);
    if (isVoter && electionState.leader?.address !== undefined)
      this.#become('leader found', electionState, now);
  }

  /** The number of voters that have rejected this role's request. */
  get refusals(): number {
    return this.#refused.size;
  }

  /** Returns and clears the voters that rejected the request, so that they are asked again. */
  takeRefusals(): ReadonlySet<number> {
    const refused = this.#refused;
    this.#refused = new Set();
    return refused;
  }
}

// ── 5. The leader commits ──

/**
 * Returns the offset below which the records are committed, from the durable log end offsets of all voters.
 * It is `undefined` until a majority has a record of the leader's own epoch. Any later leader needs the vote
 * of a member of that majority, and so has these records too.
 * @requirement QUO-064
 */
export function committedOffset(
  ends: readonly Offset[],
  majority: number,
  epochStartOffset: Offset,
): Offset | undefined {
  const replicated = ends.toSorted((a, b) => b - a)[majority - 1]; // QUO-081
  // A record of an earlier epoch can still be replaced, even if a majority has it: a voter whose last record
  // has a later epoch could still win, because its log counts as more up to date.
  if (replicated === undefined || replicated <= epochStartOffset) return undefined; // QUO-005
  return replicated;
}

/** Whether two states have the same epoch, leader id and voted id. */
const isSame = (one: ElectionState, other: ElectionState): boolean =>
  one.epoch === other.epoch && one.leader?.id === other.leader?.id && one.voted?.id === other.voted?.id;
