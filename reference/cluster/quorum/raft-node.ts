/**
 * The metadata quorum on one node: a voter, or an observer that follows the log.
 *
 *     const node = RaftNode.open({ self, clusterId, log, disk, directory, voters, … });   // or a refusal
 *     node.start(listener, now); … turns …   node.leave(now); … turns, until node.hasLeft …
 *
 * Shape   an actor over four parts: `Election` (roles and votes), `LeaderState` (what the others have),
 *         `LogFetcher` (copying the log), and `RoleMessages` (requests to the others). This file decides what
 *         is committed and tells the listener.
 * Units   offsets count records, ends are exclusive; monotonic milliseconds.
 * Errors  `DiskFault` and `MetadataError` end the node.
 * Source  KIP-595; kafka@4.3.1:raft/src/main/java/org/apache/kafka/raft/KafkaRaftClient.java
 */

import type { Actor, Now } from '../../core/base/actor.ts';
import { assert } from '../../core/base/assert.ts';
import {
  earliest,
  later,
  type MonotonicMs,
  type Offset,
  offset,
  type QuorumEpoch,
} from '../../core/base/ids.ts';
import type { NodeAddress } from '../../core/ports/network.ts';
import type { MetadataRecord } from '../metadata/records.ts';
import { CommitFeed } from './commit-feed.ts';
import { type CommitOutcome, CommitWaits } from './commit-waits.ts';
import type { ControlRecord } from './control-batch.ts';
import { Election, type Leadership } from './election.ts';
import { epochRecords } from './epoch-records.ts';
import { completeVoters, upgradeRecords } from './kraft-version.ts';
import { LeaderState } from './leader-state.ts';
import { LogFetcher } from './log-fetcher.ts';
import type { ServedQuorum } from './metadata-fetches.ts';
import type { LoggedBatch, MetadataLog } from './metadata-log.ts';
import { Peers } from './peers.ts';
import type { Quorum, QuorumListener, SnapshotId } from './quorum.ts';
import { type Refusal, writeQuorumState } from './quorum-state.ts';
import type { RaftNodeOptions } from './raft-options.ts';
import type { StoredSnapshot } from './read-snapshot.ts';
import { type RecoveredState, recoverState } from './recovered-state.ts';
import { RoleMessages } from './role-messages.ts';
import type { ElectionState, KnownLeader, Role } from './roles.ts';
import { SnapshotFetcher } from './snapshot-fetcher.ts';
import type { Snapshots } from './snapshots.ts';
import type { VoterHistory } from './voter-history.ts';
import type { ReplicaKey, VoterSet } from './voter-set.ts';

/** Snapshot bytes per response: the default of Apache Kafka 4.3.1. */
const SNAPSHOT_PIECE_BYTES = 1024 * 1024;

export class RaftNode implements Quorum, ServedQuorum, Actor {
  readonly name = 'quorum';
  readonly log: MetadataLog;
  readonly #options: RaftNodeOptions;
  readonly election: Election;
  readonly #peers: Peers;
  readonly #fetcher: LogFetcher;
  readonly #snapshotFetcher: SnapshotFetcher | undefined;
  readonly #messages: RoleMessages;
  #listener: QuorumListener | undefined;
  /** It is set exactly while the role is Leader. */
  #leading: LeaderState | undefined;
  readonly #history: VoterHistory;
  readonly #waits = new CommitWaits();
  #isLeaderAnnounced = false;
  #isLeaving = false;
  #isCaughtUp = false;
  /** The highest offset that this node knows as committed and has in its log. It never decreases. */
  #committedOffset: Offset | undefined;
  readonly #feed: CommitFeed;

  private constructor(options: RaftNodeOptions, { history, role, snapshot }: RecoveredState) {
    this.#options = options;
    this.#history = history;
    this.log = options.log;
    this.#feed = new CommitFeed(options.log, () => this.#listener);
    if (snapshot !== undefined) this.#feed.load(snapshot);

    const { self, clusterId, log, channels, timeouts, random, endpoints, isBefore4 = false } = options;
    const addressOf = (node: number): NodeAddress | undefined => this.voters.address(node);
    const draw = (bound: number): number => random.draw('quorum', bound);
    this.election = new Election(
      {
        self,
        voters: () => this.voters,
        timeouts,
        preVotes: !isBefore4,
        draw,
        persistState: (electionState) => this.#persistState(electionState),
        logEnd: () => ({ epoch: log.lastEpoch, endOffset: log.logEndOffset }),
        entered: (entered, before, now) => this.#enterRole(entered, before, now),
        leadership: this.#leadership(),
      },
      role,
    );

    this.#peers = new Peers({ channels, clientId: `raft-client-${self.id}`, address: addressOf, timeouts });
    const shared = { self, clusterId, addressOf };
    const asking = { peers: this.#peers, election: () => this.election, endpoints, preVotes: !isBefore4 };
    this.#messages = new RoleMessages({
      requests: { ...shared, ...asking },
      voters: () => this.voters,
      silenceMs: Math.floor(timeouts.fetchMs / 2),
    });

    this.#fetcher = new LogFetcher({
      ...shared,
      log,
      election: this.election,
      channels,
      timeouts,
      draw,
      others: () => this.#otherAddresses(),
      replicaEpoch: options.replicaEpoch ?? (() => -1),
      foreignCluster: options.foreignCluster,
      highWatermark: () => this.#committedOffset,
      fetchVersion: isBefore4 ? 17 : 18,
      changed: (from, now) => this.#readVoters(from, now),
      copied: (highWatermark, now) => {
        this.#messages.introduce(this.election.role);
        this.#commit(highWatermark, now);
      },
      needsSnapshot: (id, leader) => {
        assert(this.#snapshotFetcher !== undefined, 'a node that is fed from a quorum can load snapshots');
        this.#snapshotFetcher.begin(id, leader);
      },
    });

    if (options.snapshots !== undefined)
      this.#snapshotFetcher = new SnapshotFetcher({
        self,
        clusterId,
        channels,
        snapshots: options.snapshots,
        requestTimeoutMs: timeouts.requestMs,
        maxBytes: options.snapshotPieceBytes ?? SNAPSHOT_PIECE_BYTES,
        leaderEpoch: () => this.epoch,
        onFetchResponse: (now) => this.election.onFetchResponse(now),
        done: (snapshot, now) => this.#installSnapshot(snapshot, now),
      });
  }

  /**
   * Creates the node from the state that the last process has stored, or refuses a directory that is invalid
   * or belongs to another quorum.
   */
  static open(options: RaftNodeOptions): RaftNode | Refusal {
    const recovered = recoverState(options);
    return 'refused' in recovered ? recovered : new RaftNode(options, recovered);
  }

  get voters(): VoterSet {
    return this.#history.voters;
  }

  /** The offset of the current set of voters in the log. */
  get votersOffset(): number {
    return this.#history.offset;
  }

  /** 0: static voters. 1: they are in the log and can be changed. */
  get kraftVersion(): number {
    return this.#history.kraftVersion;
  }

  get epoch(): QuorumEpoch {
    return this.election.epoch;
  }

  get leader(): KnownLeader | undefined {
    return this.election.leader;
  }

  get leaderId(): number | undefined {
    return this.leader?.id;
  }

  get leaderAddress(): NodeAddress | undefined {
    return this.leader?.address;
  }

  get isLeader(): boolean {
    return this.#leading !== undefined;
  }

  /** Whether this node leads, the first record of its epoch is committed, and the listener has been told. */
  get isLeaderAnnounced(): boolean {
    return this.#isLeaderAnnounced;
  }

  get highWatermark(): Offset | undefined {
    return this.#leading === undefined ? this.#committedOffset : this.#leading.highWatermark;
  }

  get snapshots(): Snapshots | undefined {
    return this.#options.snapshots;
  }

  get latestSnapshot(): SnapshotId | undefined {
    return this.#options.snapshots?.latest;
  }

  /** Whether the listener has everything that was committed when this node found the leader. */
  get isCaughtUp(): boolean {
    return this.#isCaughtUp;
  }

  /** The progress of the other replicas; `undefined` unless this node leads. */
  get leaderState(): LeaderState | undefined {
    return this.#leading;
  }

  /** Whether too few voters are reachable to elect a leader, as far as this node knows. */
  get isMajorityUnreachable(): boolean {
    return this.#messages.isMajorityUnreachable;
  }

  /**
   * After `leave`: whether the node can be closed. A former leader waits for its successor, if one can be
   * elected.
   */
  get hasLeft(): boolean {
    const { name } = this.election.role;
    const isAlone = this.voters.others(this.#options.self).length === 0;
    if (!this.#isLeaving || isAlone) return this.#isLeaving;
    return name === 'Resigned' ? this.isMajorityUnreachable : name !== 'Leader';
  }

  /**
   * Sets the listener, and starts the timeout of the stored role. A single voter commits its log and elects
   * itself at once.
   */
  start(listener: QuorumListener, now: Now): void {
    this.#listener = listener;
    const isAlone = this.voters.has(this.#options.self) && this.voters.ids.length === 1;
    // A single voter is a majority, so its whole log is committed.
    if (isAlone) this.#commit(this.log.logEndOffset, now);
    this.election.begin(now);
    const { role } = this.election;
    if (isAlone) this.election.expireTimeout(now);
    else if (role.name === 'Resigned') this.#messages.resigned(role, []);
  }

  /** Appends records as leader in the current epoch, without a flush. Throws unless `isLeaderAnnounced`. */
  append(records: readonly MetadataRecord[], now: Now): LoggedBatch {
    assert(this.#isLeaderAnnounced, 'only the leader appends');
    const batch = this.log.append(records, this.epoch, now);
    this.#feed.appended(batch);
    return batch;
  }

  /**
   * As leader, makes the log durable and commits the records that a majority now has. In other roles it does
   * nothing.
   */
  flush(now: Now): void {
    const state = this.#leading;
    if (state === undefined) return;
    this.log.flush();
    state.flushed(this.log.logEndOffset);
    this.#commit(state.highWatermark, now);
  }

  get requestTimeoutMs(): number {
    return this.#options.timeouts.requestMs;
  }

  /**
   * Appends and flushes another set of voters, which is in force at once. `done` tells whether it was
   * committed, and may be called before this returns. Throws unless this node leads.
   */
  changeVoters(voters: VoterSet, done: (outcome: CommitOutcome) => void, now: Now): void {
    assert(this.isLeader, 'only the leader changes the voters');
    this.#appendControl([{ type: 'KRAFT_VOTERS', value: voters.toRecord() }], now);
    const deadline = later(now.monotonicMs, this.requestTimeoutMs);
    this.#waits.add({ endOffset: this.log.logEndOffset, deadline, done }); // QUO-077
    this.#messages.turn(this.#leading?.replicas ?? [], now); // QUO-082: a new voter gets its deadline.
    this.flush(now);
  }

  /** Returns why kraft.version cannot become 1 now, or `undefined` if it can. */
  checkUpgrade(): string | undefined {
    const voters = this.#completeVoters();
    return typeof voters === 'string' ? voters : undefined;
  }

  /** Appends the records that raise kraft.version to 1. `checkUpgrade` must have found no obstacle. */
  upgradeVersion(now: Now): void {
    const voters = this.#completeVoters();
    assert(typeof voters !== 'string', 'kraft.version is upgraded if nothing prevents it');
    this.#appendControl(upgradeRecords(voters), now);
  }

  /**
   * The voters with the directory ids and endpoints that they have reported, or an error message if one is
   * missing.
   */
  #completeVoters(): VoterSet | string {
    const { self, endpoints } = this.#options;
    const introduced = this.#leading?.introduced ?? [];
    return completeVoters(this.voters, new Map([...introduced, [self.id, { ...self, endpoints }]]));
  }

  /** Gives up the leadership. It does nothing if this node does not lead. */
  resign(now: Now): void {
    if (this.isLeader) this.election.resign(now);
  }

  /**
   * Prepares the node to stop: it starts no more elections, and a leader resigns so that the others elect
   * another one.
   */
  leave(now: Now): void {
    this.#isLeaving = true;
    this.resign(now);
  }

  /**
   * As leader, notes that a replica has all records below `endOffset`, and commits those that a majority now
   * has.
   */
  fetched(replica: ReplicaKey, endOffset: Offset, now: Now): void {
    const state = this.#leading;
    if (state === undefined || replica.id === this.#options.self.id) return;
    state.fetched(replica, endOffset, this.log.logEndOffset, now);
    this.#commit(state.highWatermark, now);
  }

  hasMail(): boolean {
    return false;
  }

  nextDeadline(): MonotonicMs | undefined {
    const asFollower = earliest(this.#roleDeadline, this.#fetcher.nextDeadline());
    const asLeader = earliest(this.#leading?.majorityUntil, this.#messages.nextDeadline());
    return earliest(earliest(asFollower, asLeader), this.#waits.nextDeadline());
  }

  /**
   * Handles the timeouts of the role and of pending commits, and sends the requests that are due. A leader
   * resigns if no majority fetches from it.
   */
  turn(now: Now): void {
    if (this.#mayTimeOut) this.election.turn(now);
    const { majorityUntil } = this.#leading ?? {};
    const isCutOff = majorityUntil !== undefined && majorityUntil <= now.monotonicMs; // QUO-083
    if (isCutOff || this.#isLeaving) this.resign(now); // It may have been elected while shutting down.
    this.#messages.turn(this.#leading?.replicas ?? [], now);
    this.#fetcher.turn(now);
    this.#waits.turn(now);
  }

  /**
   * Whether the timeout of the role applies. A stopping node starts no election: a single voter would win it
   * and resign in a loop. Its timeout only ends the wait for a successor.
   */
  get #mayTimeOut(): boolean {
    return !this.#isLeaving || this.election.role.name === 'Resigned';
  }

  get #roleDeadline(): MonotonicMs | undefined {
    return this.#mayTimeOut ? this.election.role.deadline : undefined;
  }

  /** Writes epoch, leader and vote durably to `quorum-state`. */
  #persistState({ epoch, leader, voted }: ElectionState): void {
    const { disk, directory } = this.#options;
    writeQuorumState(disk, directory, {
      leaderId: leader?.id ?? -1,
      leaderEpoch: epoch,
      votedId: voted?.id ?? -1,
      votedDirectoryId: voted?.directoryId,
      voters: this.kraftVersion === 0 ? this.voters.ids : undefined,
    });
  }

  /** The addresses of the other voters and of the bootstrap servers. */
  #otherAddresses(): readonly NodeAddress[] {
    const { self, bootstrap = [] } = this.#options;
    return [...this.voters.others(self).flatMap(({ endpoints }) => endpoints[0] ?? []), ...bootstrap];
  }

  /**
   * Switches the node to a new role: ends the leadership and the requests of the former role, and starts
   * those of the new one.
   */
  #enterRole(role: Role, before: Role, now: Now): void {
    const successors = this.#leading?.successors() ?? [];
    if (before.name === 'Leader') this.#stopLeading(now);
    this.#peers.forget();
    this.#fetcher.restart(now);
    this.#snapshotFetcher?.stop();
    const log = { epoch: this.log.lastEpoch, endOffset: this.log.logEndOffset };
    this.#messages.entered(role, { log, successors }, now);
  }

  /**
   * Discards the whole log, continues it after the snapshot that the leader has sent, and applies the
   * snapshot's voters and records. Fetching starts again, also if the transfer has failed and there is no
   * snapshot.
   */
  #installSnapshot(snapshot: StoredSnapshot | undefined, now: Now): void {
    this.#fetcher.restart(now);
    if (snapshot === undefined) return;
    const { id, control } = snapshot;
    this.log.restartAfter(id, now); // SNP-009

    this.#history.truncated(0);
    this.#history.appended(id.endOffset - control.length, control);
    this.election.votersChanged(now);

    this.#feed.load(snapshot);
    this.#commit(id.endOffset, now);
  }

  /** Returns the steps with which `Election` makes this node lead. */
  #leadership(): Leadership {
    const { self } = this.#options;
    return {
      announce: (role, now) => this.#messages.announce(role, now),
      trackFetches: (start, now) => {
        this.#leading = new LeaderState({ self, voters: () => this.voters, ...start }, now);
      },
      appendLeaderChange: (grantingVoters, now) => {
        this.log.beginEpoch(this.epoch);
        this.#appendControl(epochRecords(self.id, grantingVoters, this.#history), now);
        this.flush(now);
      },
    };
  }

  /** Appends a control batch as leader, without a flush. A set of voters in it takes effect at once. */
  #appendControl(control: readonly ControlRecord[], now: Now): void {
    const batch = this.log.appendControl(control, this.epoch, now);
    this.#feed.appended(batch);
    this.#history.appended(batch.baseOffset, control);
  }

  /**
   * Reads the sets of voters again after the log has changed from this offset on, and updates this node's
   * role.
   */
  #readVoters(from: Offset, now: Now): void {
    this.#history.truncated(from); // QUO-073
    this.log.replayControl(({ baseOffset, control }) => this.#history.appended(baseOffset, control), from);
    this.election.votersChanged(now);
  }

  /**
   * Drops the leader's state, ends the waits for commits, and tells the listener if it knew of the
   * leadership.
   */
  #stopLeading(now: Now): void {
    const wasElected = this.#isLeaderAnnounced;
    this.#leading = undefined;
    this.#isLeaderAnnounced = false;
    this.#feed.forget();
    this.#waits.resigned();
    if (wasElected) this.#listener?.resigned(now);
  }

  /**
   * Advances the committed offset to the high watermark, as far as this log reaches, and delivers the newly
   * committed batches to the listener. A leader may then announce its leadership, or resign if its own
   * removal is committed.
   */
  #commit(highWatermark: Offset | undefined, now: Now): void {
    if (highWatermark === undefined) return;
    const until = offset(Math.min(highWatermark, this.log.logEndOffset));
    if (until > (this.#committedOffset ?? -1)) {
      this.#committedOffset = until;
      this.log.updateHighWatermark(until);
    }

    this.#feed.feed(() => this.#committedOffset!, now);
    this.#isCaughtUp ||= this.#feed.appliedOffset >= highWatermark;
    if (this.#leading?.highWatermark !== undefined) this.#committedAsLeader(this.#committedOffset!, now);
  }

  /**
   * Ends the waits that a commit satisfies. The leader then resigns if its own removal is committed, and
   * otherwise announces its leadership once.
   */
  #committedAsLeader(committedOffset: Offset, now: Now): void {
    this.#waits.committed(committedOffset);
    const isRemoved = this.votersOffset < committedOffset && !this.voters.has(this.#options.self);
    if (isRemoved)
      this.resign(now); // QUO-012
    else if (!this.#isLeaderAnnounced && !this.#isLeaving) {
      this.#isLeaderAnnounced = true;
      this.#listener?.elected(this.epoch, now);
    }
  }
}
