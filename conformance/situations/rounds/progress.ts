/**
 * Follows the progress of a cluster between faults: waits for it where it is required, and compares the state.
 *
 * Shape   an ISR may refuse writes where a majority serves, and the reverse. So a write is required only after
 *         all faults have ended.
 * Units   milliseconds.
 */
import { CaseEnded } from '../../driver/endings.ts';
import { thresholds } from '../../driver/thresholds.ts';
import { type Awaited, promised } from '../../driver/waits.ts';
import { type PartitionView, partitionView, survivesOneLoss } from '../../testkit/cluster/durable-topics.ts';
import type { LastingFaults } from '../../testkit/cluster/lasting-faults.ts';
import type { Judge } from '../workload/judge.ts';
import type { Clients } from './clients.ts';
import { faultTable, type Roles } from './faults.ts';
import type { Round } from './round.ts';
import type { RoundSession } from './session.ts';

interface Requiring {
  /** Describes what the cluster does instead. */
  readonly seen?: () => string | undefined;
  /** After this time the wait ends without a failure. */
  readonly giveUpMs?: number;
}

/** The repair must come before the start of a node times out. */
const [leastPatienceMs, mostPatienceMs] = [4_000, 20_000];
/** A node may lose its leadership right after a write, but not in more rounds in a row than this. */
const mostUnreadRounds = 2;

export class Progress {
  /** Gets a stall past which the rounds go on. It returns the function to call if the stall ends. */
  onStall: ((requirement: string, text: string) => (() => void) | undefined) | undefined;
  /** No time is left to wait out a stall and to confirm it. Further faults may still turn it into wrong data. */
  isShortOfTime = (): boolean => false;
  /** The node that has last taken writes. */
  leader = -1;
  readonly #judge: Judge;
  readonly #nodes: readonly number[];
  readonly #session: RoundSession;
  readonly #clients: Clients;
  readonly #faults: LastingFaults;
  readonly #findings: () => number;
  #findingsBeforeFaults = Infinity;
  #hasFailover = false;
  /** The longest time that a new leader has taken. */
  #failoverMs = 0;
  /** Metadata has shown three replicas in sync, for the records and for the state of coordinators. */
  showsReplicas = false;
  /** A node has lost data, and was not seen in sync since. */
  isDegraded = false;
  #isBurstDue = false;
  /** The rounds in a row after which the node that took writes has refused Fetch. */
  #unreadRounds = 0;
  #endReadStall: (() => void) | undefined;
  /** Why the result is undecided, unless it has wrong data. */
  #stall: string | undefined;

  constructor(session: RoundSession, clients: Clients, faults: LastingFaults, findings: () => number) {
    this.#judge = session.judge;
    this.#nodes = session.judge.cluster.nodes;
    this.#session = session;
    this.#clients = clients;
    this.#faults = faults;
    this.#findings = findings;
  }

  /** Whether acknowledged data has gone wrong since the first fault. The rounds end then. */
  get hasWrongData(): boolean {
    return this.#findings() > this.#findingsBeforeFaults;
  }

  /** Notes the state before the first fault. */
  async begin(leader: number, hasFailover: boolean): Promise<void> {
    this.leader = leader;
    this.#findingsBeforeFaults = this.#findings();
    this.#hasFailover = hasFailover;
    this.showsReplicas =
      hasFailover &&
      (await this.#session.within(thresholds.settleMs, this.allShow(this.#nodes, survivesOneLoss)));
  }

  /** Ends all faults, and asks for everything once more. */
  async end(): Promise<void> {
    if (this.hasWrongData) return;
    await this.recover();
    await this.finishRound({ until: 'clients', hasBurst: false }, this.#nodes);
    const awaited = { promisedBy: 'GUA-010' as const, what: '' };
    const isCurrent = this.#atEach(this.#nodes, async (node) => {
      const difference = await this.#clients.topics.differenceAt(node);
      if (difference) awaited.what = `the acknowledged topics at node ${node}, which ${difference},`;
      return !difference;
    });
    await this.require(awaited, isCurrent);
    if (this.#stall !== undefined)
      throw new CaseEnded({ kind: 'inconclusive', cause: 'stalled', reason: this.#stall });
  }

  /** Reports the pending checks. All but GUA-097 are about a cluster that can fail over. */
  report(): void {
    for (const check of this.#session.pending.splice(0))
      if (!this.hasWrongData && (this.#hasFailover || check[0] === 'GUA-097')) this.#judge.advise(...check);
  }

  async bringBackExcept(away: readonly number[]): Promise<void> {
    const { stopped, paused } = this.#faults;
    for (const node of stopped) this.#clients.records.rewind(node);
    await this.#faults.bringBackExcept(away);
    const running = this.#nodes.filter((node) => !stopped.has(node) && !paused.has(node));
    this.#clients.watch(
      running,
      running.filter((node) => !away.includes(node)),
    );
  }

  get patienceMs(): number {
    const { failoverMs } = this.#session.partition.brokers;
    return Math.max(leastPatienceMs, 1.5 * Math.min(this.#failoverMs, failoverMs) || failoverMs);
  }

  /** Returns whether a node acknowledges a write, or claims to lead, in about the time of a failover. */
  async awaitProgress({ how, until, restart }: Round, { out, others }: Roles): Promise<boolean> {
    const { isCutOff, laterCut, measuresFailover } = faultTable[how];
    const clients = this.#clients;
    const faults = this.#faults;
    const session = this.#session;
    const nowMs = async (): Promise<number> => (await this.#judge.client.now()).monotonicMs;
    const claims = (node: number): boolean =>
      clients.views.get(node)?.leader === node &&
      clients.views.get(node)!.leaderEpoch === clients.highestEpoch;
    const elected = (): number | undefined => (until === 'election' ? others.find(claims) : undefined);

    if (!(await session.within(mostPatienceMs, () => faults.haveStarted))) return false;
    const beganMs = await nowMs();
    const patienceMs = laterCut ? leastPatienceMs / 2 : this.patienceMs;
    const hasProgress = await session.within(patienceMs, () => (clients.writer ?? elected()) !== undefined);

    // A plain failover that has not come gets more time in the next round.
    const isMeasured = hasProgress || (restart === 'none' && !this.isDegraded);
    if (isMeasured && out.includes(this.leader) && measuresFailover)
      this.#failoverMs = Math.max(this.#failoverMs, (await nowMs()) - beganMs);
    if (!hasProgress) return false;

    this.leader = clients.writer ?? elected()!;
    if (until !== 'election' && !laterCut) await faults.cutOff(isCutOff ? out : []);
    return true;
  }

  /** A partition may wait for its last replica, but topics must change while one node is lost. */
  async expectController({ out, others }: Roles): Promise<void> {
    if (out.length > 1 || this.isDegraded || !this.#faults.haveStarted || this.isShortOfTime()) return;
    await this.#faults.expectRunning();
    const isCreated = this.#session.repeat(() => this.#clients.topics.create(others));
    if (!(await this.#session.within(leastPatienceMs, isCreated))) await this.#faults.pause(out);
    await this.require(promised('GUA-061', `a new topic while only node ${out[0]} is lost`), isCreated);
  }

  /** Lets the clients work, and notes the leader. Where every node takes writes, Metadata tells it. */
  async finishRound(
    { until, hasBurst }: Pick<Round, 'until' | 'hasBurst'>,
    nodes: readonly number[],
  ): Promise<void> {
    const clients = this.#clients;
    this.#isBurstDue ||= hasBurst;
    if (until !== 'clients') return;
    await clients.work(this.leader, nodes);
    this.#noteReads();
    this.report();
    if (this.#isBurstDue) await clients.records.burst(this.leader);
    this.#isBurstDue = false;
    this.leader = nodes.find((node) => node === clients.views.get(this.leader)?.leader) ?? this.leader;
  }

  /** Reports a stall while the leaders refuse Fetch, because the run may end before the final read. */
  #noteReads(): void {
    const refusal = this.#clients.records.refusedReads.get(this.leader);
    this.#unreadRounds = refusal === undefined ? 0 : this.#unreadRounds + 1;
    this.#endReadStall?.();
    if (this.#unreadRounds <= mostUnreadRounds) return;

    const partition = `partition ${this.#session.partition.topic}-0`;
    const text = `has waited ${this.#unreadRounds} rounds to read back ${partition} (${refusal})`;
    this.#endReadStall = this.onStall?.('ACK-002', text);
  }

  async repair(): Promise<void> {
    await this.#faults.endAtBoundaries();
    await this.#faults.cutOff([]);
    await this.bringBackExcept([]);
    await this.#session.within(Infinity, () => this.#faults.haveStarted);
    if (this.isShortOfTime() && this.#stall === undefined) await this.#restartIfStalled();
    await this.#requireWrite();
    this.leader = this.#clients.writer ?? this.leader;
  }

  async #requireWrite(giveUpMs = Infinity): Promise<void> {
    const awaited = promised('GUA-003', 'an acknowledged record after all faults have ended');
    const seen = (): string | undefined => this.#session.refusedWrites;
    await this.require(awaited, () => this.#clients.writer !== undefined, { seen, giveUpMs });
  }

  /** Nodes whose logs contradict each other may only stall. After a restart they serve one of the logs, and a loss shows. */
  async #restartIfStalled(): Promise<void> {
    const waitMs = Math.min(4 * this.patienceMs, 2 * this.#session.partition.brokers.failoverMs);
    await this.#requireWrite(waitMs);
    if (this.#clients.writer !== undefined || this.hasWrongData) return;

    const seen = this.#session.refusedWrites ?? 'no node answered Produce';
    const text = `has waited ${Math.round(waitMs / 1000)} s for an acknowledged record after all faults had ended (${seen}), and has then restarted all nodes`;
    this.#stall = `the case ${text}; run it without --budget to decide GUA-003`;
    this.onStall?.('GUA-003', text);
    await this.#faults.stop(this.#nodes);
    await this.repair();
  }

  /** Returns whether all replicas are in sync, which is required unless it may give up. */
  async recover(mayGiveUp = false): Promise<boolean> {
    await this.repair();
    if (!this.showsReplicas) return true;
    const isInSync = this.allShow(this.#nodes, survivesOneLoss);
    if (mayGiveUp) await this.#session.within(this.patienceMs, isInSync);
    else
      await this.require(promised('GUA-064', 'all replicas in sync after all faults have ended'), isInSync);
    this.isDegraded &&= !isInSync();
    return isInSync();
  }

  /** Whether each node has described the partition and those of the coordinators in this way. */
  allShow(nodes: readonly number[], holds: (partition: PartitionView) => boolean): () => boolean {
    const names = [this.#session.partition.topic, '__consumer_offsets', '__transaction_state'];
    return this.#atEach(nodes, async (node) => {
      const { topics = [] } = (await this.#clients.topics.describe(node, 'all')) ?? {};
      const rows = topics.flatMap(({ name, partitions }) => (names.includes(name!) ? partitions : []));
      return rows.length > 0 && rows.map(partitionView).every(holds);
    });
  }

  #atEach(nodes: readonly number[], holdsAt: (node: number) => Promise<boolean>): () => boolean {
    const tasks = nodes.map((node) => this.#session.repeat(() => holdsAt(node)));
    return () => tasks.every((isDone) => isDone());
  }

  /** Waits for a promised state. A crash or wrong data ends the wait. */
  async require(
    awaited: Awaited,
    holds: () => boolean,
    { seen, giveUpMs = Infinity }: Requiring = {},
  ): Promise<void> {
    const timeoutMs = Math.max(thresholds.recoveryMs, 2 * this.#session.partition.brokers.failoverMs);
    let spentMs = 0;
    const read = async (): Promise<true | string | undefined> => {
      spentMs += 1_000;
      if ((await this.#session.within(1_000, holds)) || this.hasWrongData) return true;
      await this.#faults.expectRunning();
      return spentMs >= giveUpMs || seen?.();
    };
    await this.#judge.client.waitFor(awaited, read, (value) => value === true, {
      timeoutMs,
      intervalMs: 1,
      spentMs: () => spentMs,
    });
  }
}
