/**
 * Follows the progress of a cluster between faults, so that the next round can begin as early as possible. It
 * also repairs the cluster, and has the state compared at the end of a round.
 *
 * A cluster with an ISR may refuse writes where one with majorities serves, and the reverse. So a round waits
 * only about as long as a failover has taken, and a write is required only after all faults have ended.
 */
import { thresholds } from '../../driver/thresholds.ts';
import { promised } from '../../driver/waits.ts';
import {
  hasWholeIsr,
  type PartitionView,
  partitionView,
  survivesOneLoss,
} from '../../testkit/cluster/durable-topics.ts';
import type { LastingFaults } from '../../testkit/cluster/lasting-faults.ts';
import type { WorkloadContext } from '../workload/context.ts';
import type { Clients } from './clients.ts';
import { StateComparison } from './compare-state.ts';
import { faultTable, type Roles } from './fault-table.ts';
import { countedAs } from './requirements.ts';
import type { Round } from './round.ts';
import type { RoundSession } from './session.ts';
import { Stalls } from './stalls.ts';

/**
 * How long a round waits for nodes to start. A start may need a node that is still down, so the faults must
 * end before the start itself times out.
 */
const mostPatienceMs = 20_000;
const leastPatienceMs = 4_000;
/** The time that a controller needs to elect a replica whose broker has just registered. */
const electionMs = 2_000;
/** A node may lose its leadership right after a write, but not in more rounds in a row than this. */
const mostUnreadRounds = 2;

type Condition = (partition: PartitionView) => boolean;

export class Progress {
  /**
   * Tells the user of a stall that has already lasted for several rounds. It returns the function to call if
   * the stall ends.
   */
  onStall: ((requirement: string, text: string) => (() => void) | undefined) | undefined;
  /** Whether the time is better spent on further faults than on waiting for a replica. */
  isShortOfTime = (): boolean => false;
  /** The time that is left for rounds. */
  leftMs = (): number => Infinity;
  /** The node that has last taken writes. */
  leader = -1;
  readonly stalls: Stalls;
  readonly #context: WorkloadContext;
  readonly #nodes: readonly number[];
  readonly #session: RoundSession;
  readonly #clients: Clients;
  readonly #faults: LastingFaults;
  readonly #comparison: StateComparison;
  /** Whether single nodes can be left out. */
  hasFailover = false;
  /** The longest time that a new leader has taken. */
  #failoverMs = 0;
  /** Metadata has shown three replicas in sync, for the records and for the state of coordinators. */
  showsReplicas = false;
  /** A node has lost data, and was not seen in sync since. */
  isDegraded = false;
  /** A round has asked for a burst of writes, which waits for a round in which all clients work. */
  #isBurstDue = false;
  /** The rounds in a row after which the node that took writes has refused Fetch. */
  #unreadRounds = 0;
  /** The last wait for all replicas has given up. */
  #isCatchUpOverdue = false;

  constructor(session: RoundSession, clients: Clients, faults: LastingFaults) {
    this.#context = session.context;
    this.#nodes = session.context.cluster.nodes;
    this.#session = session;
    this.#clients = clients;
    this.#faults = faults;
    this.stalls = new Stalls(session, faults);
    this.#comparison = new StateComparison(session, () => clients.staggered, this);
  }

  get hasWrongData(): boolean {
    return this.#session.hasWrongData;
  }

  /** Notes the state before the first fault. */
  async begin(leader: number, hasFailover: boolean): Promise<void> {
    this.leader = leader;
    this.#session.beginFaults();
    this.hasFailover = hasFailover;
    this.showsReplicas =
      hasFailover &&
      (await this.#session.within(thresholds.settleMs, this.allShow(this.#nodes, survivesOneLoss)));
  }

  /**
   * Ends all faults, compares the clients' state once more, and requires that each node knows the current
   * topics.
   */
  async end(): Promise<void> {
    if (this.hasWrongData) return;
    await this.recover();
    await this.finishRound({ until: 'clients', hasBurst: false }, this.#nodes);
    await this.#comparison.decidePostponed();
    this.report();

    let seen: string | undefined;
    const isCurrent = this.#atEach(this.#nodes, async (node) => {
      const difference = await this.#clients.topics.differenceAt(node);
      if (difference) seen = `node ${node} ${difference}`;
      return !difference;
    });
    await this.require(promised('GUA-010', 'the acknowledged state of the topics at each node'), isCurrent, {
      seen: () => seen,
    });
  }

  /** Reports the pending checks, unless lost or changed records may explain them. */
  report(): void {
    for (const [ofCluster, ...check] of this.#session.pending.splice(0)) {
      const requirement = countedAs(ofCluster, this.hasFailover);
      if (requirement && !this.hasWrongData) this.#context.advise(requirement, ...check);
    }
  }

  /** Resumes and starts all nodes except `away`, and lets the clients poll them. */
  async bringBackExcept(away: readonly number[]): Promise<void> {
    const faults = this.#faults;
    for (const node of faults.away.nodes) if (faults.isStopped(node)) this.#clients.consumers.rewind(node);
    await faults.bringBackExcept(away);
    const { running } = faults;
    this.#clients.watch(
      running,
      running.filter((node) => !away.includes(node)),
    );
  }

  /** The time that a round waits for progress that is not required. */
  get patienceMs(): number {
    const { failoverMs } = this.#session.partition.brokers;
    return Math.max(leastPatienceMs, 1.5 * Math.min(this.#failoverMs, failoverMs) || failoverMs);
  }

  /**
   * Returns whether a node acknowledges a write, or claims to lead, in about the time of a failover. It
   * records that time and the new leader, and ends the delays of links.
   */
  async awaitProgress({ how, until, restart }: Round, { out, others }: Roles): Promise<boolean> {
    const { isCutOff, laterCut, measuresFailover } = faultTable[how];
    const clients = this.#clients;
    const faults = this.#faults;
    const session = this.#session;
    const claims = (node: number): boolean =>
      clients.views.get(node)?.leader === node &&
      clients.views.get(node)!.leaderEpoch === clients.highestEpoch;
    const elected = (): number | undefined => (until === 'election' ? others.find(claims) : undefined);

    if (!(await session.within(mostPatienceMs, () => faults.haveStarted))) return false;
    const beganMs = await session.nowMs();
    const patienceMs = laterCut ? leastPatienceMs / 2 : this.patienceMs;
    const outcome = await this.#awaitLeader(
      patienceMs,
      others,
      () => (clients.writer ?? elected()) !== undefined,
    );
    const hasProgress = outcome === 'progress';

    const tookMs = (await session.nowMs()) - beganMs;
    const isFailover = out.includes(this.leader) && measuresFailover;

    // A failover that has timed out counts too, unless a restart or lost data explains it. The next round
    // then waits longer.
    const isMeasured = hasProgress || (outcome === 'timeout' && restart === 'none' && !this.isDegraded);
    if (isMeasured && isFailover) this.#failoverMs = Math.max(this.#failoverMs, tookMs);
    if (!hasProgress) return false;

    this.leader = clients.writer ?? elected()!;
    if (until !== 'election' && !laterCut) await faults.cutOff(isCutOff ? out : []);
    return true;
  }

  /**
   * Waits for progress, but not for a leader that cannot be elected: all serving nodes have then named no
   * leader, and no serving node in the ISR, for longer than an election takes.
   */
  async #awaitLeader(
    patienceMs: number,
    serving: readonly number[],
    hasProgress: () => boolean,
  ): Promise<'progress' | 'no candidate' | 'timeout'> {
    const session = this.#session;
    const lacksCandidate = (node: number): boolean => {
      const view = this.#clients.views.get(node);
      return view !== undefined && view.leader < 0 && !view.isr.some((id) => serving.includes(id));
    };
    const isHopeless = (): boolean => this.showsReplicas && serving.every(lacksCandidate);
    const endMs = (await session.nowMs()) + patienceMs;

    for (let leftMs = patienceMs; leftMs > 0 && !hasProgress(); leftMs = endMs - (await session.nowMs())) {
      if (!(await session.within(leftMs, () => hasProgress() || isHopeless()))) break;
      if (!(await session.within(electionMs, () => hasProgress() || !isHopeless()))) return 'no candidate';
    }
    return hasProgress() ? 'progress' : 'timeout';
  }

  /**
   * Requires that a topic can be created while only one node is lost. A write is not required, because a
   * partition may have to wait for its last in-sync replica.
   */
  async expectController({ out, others }: Roles): Promise<void> {
    if (out.length > 1 || this.isDegraded || !this.#faults.haveStarted) return;
    await this.#faults.expectRunning();
    const isCreated = this.#session.repeat(() => this.#clients.topics.create(others));
    if (!(await this.#session.within(leastPatienceMs, isCreated))) await this.#faults.pause(out);
    await this.require(promised('GUA-061', `a new topic while only node ${out[0]} is lost`), isCreated);
  }

  /** Compares the state at the serving nodes, and lets the clients change it. */
  async finishRound(
    { until, hasBurst }: Pick<Round, 'until' | 'hasBurst'>,
    nodes: readonly number[],
  ): Promise<void> {
    const clients = this.#clients;
    this.#isBurstDue ||= hasBurst;
    if (until === 'write') await clients.addTopic(nodes);
    if (until !== 'clients') return;

    await clients.work(this.leader, nodes);
    await this.#expectReads();
    if (!this.hasWrongData) await this.#comparison.compareAndAdvance(nodes);
    this.report();

    if (this.#isBurstDue && clients.producers.mayBurst && !(await this.writeBurst(nodes)))
      this.#context.noteGap('time', 'a part of a burst of writes, which was not acknowledged in time', []);
    this.#isBurstDue = false;
    // Where every node takes writes, Metadata tells the leader.
    this.leader = nodes.find((node) => node === clients.views.get(this.leader)?.leader) ?? this.leader;
  }

  /** Writes a burst at these nodes, the leader first, and returns whether all of it was acknowledged. */
  async writeBurst(nodes: readonly number[]): Promise<boolean> {
    const inOrder = [...new Set([this.leader, ...nodes])];
    return await this.#clients.producers.wholeBurst(inOrder, () => !this.isShortOfTime());
  }

  /** If the leaders have refused Fetch in several rounds, ends all faults and requires that they serve it. */
  async #expectReads(): Promise<void> {
    const { refusedReads } = this.#clients.consumers;
    const refusal = refusedReads.get(this.leader);
    this.#unreadRounds = refusal === undefined ? 0 : this.#unreadRounds + 1;
    if (this.#unreadRounds <= mostUnreadRounds) return;

    const partition = `partition ${this.#session.partition.topic}-0`;
    const text = `has waited ${this.#unreadRounds} rounds to read back ${partition} (${refusal})`;
    const endStall = this.onStall?.('ACK-002', text);

    await this.repair();
    const seen = (): string | undefined =>
      refusedReads.get(this.#clients.views.get(this.leader)?.leader ?? this.leader);
    const awaited = promised('ACK-002', `a successful Fetch from ${partition} after all faults have ended`);
    await this.require(awaited, () => seen() === undefined, { seen });
    endStall?.();
  }

  /** Ends all faults, and waits until the nodes have started. */
  async endFaults(): Promise<void> {
    await this.#faults.endAtBoundaries();
    await this.#faults.cutOff([]);
    await this.bringBackExcept([]);
    await this.#session.within(Infinity, () => this.#faults.haveStarted);
  }

  /** Ends all faults, and requires an acknowledged record in the first partition and in each small one. */
  async repair(): Promise<void> {
    await this.endFaults();

    const clients = this.#clients;
    const awaited = promised('GUA-003', 'an acknowledged record after all faults have ended');
    await this.require(awaited, () => clients.writer !== undefined, {
      seen: () => clients.producers.refusedWrites,
    });
    this.leader = clients.writer ?? this.leader;

    const { isDone, seen } = clients.small.writeToEach();
    const inEach = promised(
      'GUA-003',
      'an acknowledged record in each partition after all faults have ended',
    );
    await this.require(inEach, isDone, { seen });
  }

  /**
   * Ends all faults, and returns whether all replicas get in sync. With `mayGiveUp` it waits only about as
   * long as a failover takes, but never twice in a row.
   */
  async recover(mayGiveUp = false): Promise<boolean> {
    await this.repair();
    if (!this.showsReplicas) return true;

    const isInSync = this.allShow(this.#nodes, survivesOneLoss, hasWholeIsr);
    const awaited = promised('GUA-064', 'a complete ISR after all faults have ended');
    if (mayGiveUp && !this.#isCatchUpOverdue) await this.#session.within(this.patienceMs, isInSync);
    else await this.require(awaited, isInSync);

    this.#isCatchUpOverdue = !isInSync();
    this.isDegraded &&= !isInSync();
    return isInSync();
  }

  /**
   * Polls the Metadata of the nodes. The returned function says whether each node has shown that `holds` is
   * true for all partitions of the durable and the internal topics, and `holdsForPair` for those with two
   * replicas.
   */
  allShow(nodes: readonly number[], holds: Condition, holdsForPair: Condition = () => true): () => boolean {
    const names = [...this.#session.durableTopics, '__consumer_offsets', '__transaction_state'];
    const { pairedTopics } = this.#clients.small;
    return this.#atEach(nodes, async (node) => {
      const { topics = [] } = (await this.#clients.topics.describe(node, 'all')) ?? {};
      const viewsOf = (some: readonly string[]): PartitionView[] =>
        topics.flatMap(({ name, partitions }) => (some.includes(name!) ? partitions.map(partitionView) : []));
      const views = viewsOf(names);
      return views.length > 0 && views.every(holds) && viewsOf(pairedTopics).every(holdsForPair);
    });
  }

  /**
   * Polls each node in the background, and returns a function that says whether the condition has held at all
   * of them.
   */
  #atEach(nodes: readonly number[], holdsAt: (node: number) => Promise<boolean>): () => boolean {
    const tasks = nodes.map((node) => this.#session.repeat(() => holdsAt(node)));
    return () => tasks.every((isDone) => isDone());
  }

  /** Waits for a promised state, and ends the rounds if it does not come. */
  readonly require: Stalls['require'] = (...wait) => this.stalls.require(...wait);
}
