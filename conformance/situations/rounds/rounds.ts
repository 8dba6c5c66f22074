/**
 * Plays rounds of faults on one cluster, each as soon as the cluster shows progress after the one before.
 *
 * Shape   an ISR may refuse writes where a majority serves, and the reverse. So a round without progress is followed by a repair, and
 *         only then is progress required. A node loses data only while the others have all of it.
 * Units   milliseconds.
 */

import { CaseEnded } from '../../driver/endings.ts';
import { thresholds } from '../../driver/thresholds.ts';
import { type Awaited, promised } from '../../driver/waits.ts';
import { ofMetadataLog } from '../../testkit/cluster/controllers.ts';
import { type PartitionView, partitionView, survivesOneLoss } from '../../testkit/cluster/durable-topics.ts';
import { followerFetchMs } from '../../testkit/cluster/held-followers.ts';
import { type DelayOf, LastingFaults } from '../../testkit/cluster/lasting-faults.ts';
import type { Judge } from '../workload/judge.ts';
import { Clients } from './clients.ts';
import { type Aftermath, faultTable, offeredRound, type Roles } from './faults.ts';
import type { Round } from './round.ts';
import { Shared } from './shared.ts';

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

export class Rounds {
  /** Gets each round as it is played on this subject. */
  onRound: ((how: string, roles: Roles) => void) | undefined;
  /** Gets a stall past which the rounds go on. It returns the function to call if the stall ends. */
  onStall: ((requirement: string, text: string) => (() => void) | undefined) | undefined;
  /** No time is left to wait out a stall and to confirm it. Further faults may still turn it into wrong data. */
  isShortOfTime = (): boolean => false;
  readonly #judge: Judge;
  readonly #nodes: readonly number[];
  readonly #shared: Shared;
  readonly #clients: Clients;
  readonly #faults: LastingFaults;
  readonly #findings: () => number;
  #findingsBeforeFaults = Infinity;
  #leader = -1;
  #replicas: readonly number[] = [];
  /** The longest time that a new leader has taken. */
  #failoverMs = 0;
  /** Metadata has shown three replicas in sync, for the records and for the state of coordinators. */
  #showsReplicas = false;
  /** A node has lost data, and was not seen in sync since. */
  #isDegraded = false;
  #isBurstDue = false;
  /** The rounds in a row after which the node that took writes has refused Fetch. */
  #unreadRounds = 0;
  #endReadStall: (() => void) | undefined;
  #hasFailover = false;
  /** Why the result is undecided, unless it has wrong data. */
  #stall: string | undefined;

  /** `findings` counts those of the checker of acknowledged data. */
  constructor(judge: Judge, findings: () => number) {
    this.#findings = findings;
    this.#judge = judge;
    this.#nodes = judge.cluster.nodes;
    this.#shared = new Shared(judge);
    this.#clients = new Clients(this.#shared);
    this.#faults = new LastingFaults(judge, this.#shared);
  }

  /** Whether acknowledged data has gone wrong since the first fault. The rounds end then. */
  get hasWrongData(): boolean {
    return this.#findings() > this.#findingsBeforeFaults;
  }

  /** `hasFailover`: single nodes can be left out. */
  async begin(hasFailover: boolean): Promise<void> {
    await this.#clients.begin();
    const { leader, replicas } = await this.#shared.partition.untilLed();
    [this.#leader, this.#replicas] = [leader, replicas];
    this.#findingsBeforeFaults = this.#findings();
    this.#hasFailover = hasFailover;
    if (!hasFailover) return;
    this.#showsReplicas = await this.#shared.within(
      thresholds.settleMs,
      this.#allShow(this.#nodes, survivesOneLoss),
    );
    if (!this.#showsReplicas && (this.#judge.offers('wipe') || this.#judge.offers('powerLoss')))
      this.#judge.leaveOut('wipes and power losses, because Metadata does not show three replicas in sync');
    await this.#faults.tryLinks();
  }

  /** Kills all nodes under load, and starts them. */
  async restartAll({ busy, hasBurst }: Pick<Round, 'busy' | 'hasBurst'>): Promise<void> {
    await this.#faults.expectRunning();
    await this.#clients.keepBusy(this.#leader, busy + 5);
    await this.#faults.stop([...this.#nodes, ...this.#judge.cluster.controllers]);
    await this.#repair();
    await this.#goOn({ until: 'clients', hasBurst }, this.#nodes);
  }

  /** Plays one round, or the nearest one that the subject offers. */
  async play(drawn: Round): Promise<void> {
    const { canCut, hasLinks } = this.#faults;
    const { offers } = this.#judge;
    const round = offeredRound(drawn, { offers, canCut, hasLinks, showsReplicas: this.#showsReplicas });
    const { needsAllInSync, laterCut, afterwards } = faultTable[round.how];

    await this.#faults.expectRunning();
    if (needsAllInSync?.(this.#isDegraded) && !(await this.#recover(this.isShortOfTime())))
      return await this.play({ ...drawn, how: 'kill' });

    const roles = await this.#rolesOf(round);
    this.onRound?.(round.how, roles);
    if (round.busy > 0) await this.#clients.keepBusy(this.#leader, round.busy);
    if (round.aloneMs > 0) await this.#leaveAlone(round, roles);
    await this.#inject(round, roles);
    if (laterCut) await this.#cutLater(laterCut(roles, round), round, roles);

    const hasProgress = await this.#awaitProgress(round, roles);
    await afterwards?.(this.#aftermath(roles, hasProgress));
    if (!hasProgress) await this.#repair();
    await this.#goOn(round, roles.others);
  }

  /** Ends all faults, and asks for everything once more. */
  async end(): Promise<void> {
    if (this.hasWrongData) return;
    await this.#recover();
    await this.#goOn({ until: 'clients', hasBurst: false }, this.#nodes);
    const awaited = { promisedBy: 'GUA-010' as const, what: '' };
    const isCurrent = this.#atEach(this.#nodes, async (node) => {
      const difference = await this.#clients.topics.differenceAt(node);
      if (difference) awaited.what = `the acknowledged topics at node ${node}, which ${difference},`;
      return !difference;
    });
    await this.#require(awaited, isCurrent);
    if (this.#stall !== undefined)
      throw new CaseEnded({ kind: 'inconclusive', cause: 'stalled', reason: this.#stall });
  }

  /** Reports the pending checks and stops the clients. It repairs no fault. */
  async close(): Promise<void> {
    this.report();
    await this.#shared.close();
  }

  /** Reports the pending checks. All but GUA-097 are about a cluster that can fail over. */
  report(): void {
    for (const check of this.#shared.pending.splice(0))
      if (!this.hasWrongData && (this.#hasFailover || check[0] === 'GUA-097')) this.#judge.advise(...check);
  }

  /** Of five nodes, those with a replica come first. A node that is only a controller restarts instead of staying out. */
  async #rolesOf(round: Round): Promise<Roles> {
    const { controllers } = this.#judge.cluster;
    const all = [...new Set([this.#leader, ...this.#replicas, ...this.#nodes])].filter((id) =>
      this.#nodes.includes(id),
    );
    const controller = await this.#controller();
    const coordinator = this.#clients.groups?.busy.coordinator;
    const wanted = { leader: all[0], next: all[1], last: all[2], controller, coordinator }[round.out];
    const first = all.find((node) => node === wanted) ?? all[0]!;
    const others = all.filter((node) => node !== first);
    const out = round.isPair && all.length >= 5 ? [first, others.pop()!] : [first];
    const brokers = { none: [], next: [others[0]!], last: [others[1]!], all: others }[round.restart];
    const isHit = (node: number): boolean =>
      round.restart === 'all' || (node === wanted && brokers.length > 0);
    return {
      out,
      others,
      restarted: [...brokers, ...controllers.filter(isHit)],
      isController: first === controller,
    };
  }

  /** Finds the active controller. It prefers DescribeQuorum, because KRaft's Metadata names any broker. */
  async #controller(): Promise<number | undefined> {
    const shared = this.#shared;
    const { client, cluster } = this.#judge;
    if (cluster.controllers.length === 1) return cluster.controller;
    if (!shared.offers({ DescribeQuorum: 1 }))
      return (await this.#clients.topics.describe(this.#leader))?.controllerId;
    const version = client.version('DescribeQuorum', 1);
    const response = await shared.ask(this.#leader, ['DescribeQuorum', version, ofMetadataLog], 500);
    return response?.topics[0]?.partitions[0]?.leaderId;
  }

  /** Gives the node writes while no other one runs, after the waiting Fetch of each follower has ended. */
  async #leaveAlone(
    { writes, aloneMs }: Round,
    { out, others, restarted, isController }: Roles,
  ): Promise<void> {
    await this.#faults.stop(restarted);
    await this.#faults.pause(others);
    this.#clients.watch(out, []);
    await this.#shared.sleep(followerFetchMs);
    this.#clients.send(out[0]!, writes, isController);
    await this.#shared.sleep(aloneMs);
  }

  /** Replaces the fault of the round before by this one, and sends the writes that meet it. */
  async #inject(round: Round, roles: Roles): Promise<void> {
    const { out, others, isController } = roles;
    const { inject, isCutOff, returnsAtOnce, laterCut } = faultTable[round.how];
    const delayOf: DelayOf = (from, to) => (others.includes(from) && others.includes(to) ? round.delayMs : 0);

    this.#shared.phase++;
    await inject(this.#faults, roles, round);
    await this.#faults.cutOff(isCutOff ? out : [], delayOf);
    await this.#bringBackExcept(returnsAtOnce ? [] : out);

    if (round.aloneMs === 0 && !laterCut) this.#clients.send(out[0]!, round.writes, isController);
    for (const node of others) this.#clients.send(node, round.otherWrites);
  }

  async #bringBackExcept(away: readonly number[]): Promise<void> {
    const { stopped, paused } = this.#faults;
    for (const node of stopped) this.#clients.records.rewind(node);
    await this.#faults.bringBackExcept(away);
    const running = this.#nodes.filter((node) => !stopped.has(node) && !paused.has(node));
    this.#clients.watch(
      running,
      running.filter((node) => !away.includes(node)),
    );
  }

  /** Cuts links for as long as an election takes. It waits for all starts, which may need these links. */
  async #cutLater(delayOf: DelayOf, { writes }: Round, { out: [node] }: Roles): Promise<void> {
    await this.#shared.within(Infinity, () => this.#faults.haveStarted);
    await this.#faults.cutOff([], delayOf);
    this.#clients.send(node!, writes);
    await this.#shared.sleep(Math.ceil(this.#patienceMs / 2));
    this.#clients.watch(this.#nodes, this.#nodes);
  }

  get #patienceMs(): number {
    const { failoverMs } = this.#shared.partition.brokers;
    return Math.max(leastPatienceMs, 1.5 * Math.min(this.#failoverMs, failoverMs) || failoverMs);
  }

  /** Returns whether a node acknowledges a write, or claims to lead, in about the time of a failover. */
  async #awaitProgress({ how, until, restart }: Round, { out, others }: Roles): Promise<boolean> {
    const { isCutOff, laterCut, measuresFailover } = faultTable[how];
    const clients = this.#clients;
    const faults = this.#faults;
    const shared = this.#shared;
    const nowMs = async (): Promise<number> => (await this.#judge.client.now()).monotonicMs;
    const claims = (node: number): boolean =>
      clients.views.get(node)?.leader === node &&
      clients.views.get(node)!.leaderEpoch === clients.highestEpoch;
    const elected = (): number | undefined => (until === 'election' ? others.find(claims) : undefined);

    if (!(await shared.within(mostPatienceMs, () => faults.haveStarted))) return false;
    const beganMs = await nowMs();
    const patienceMs = laterCut ? leastPatienceMs / 2 : this.#patienceMs;
    const hasProgress = await shared.within(patienceMs, () => (clients.writer ?? elected()) !== undefined);

    // A plain failover that has not come gets more time in the next round.
    const isMeasured = hasProgress || (restart === 'none' && !this.#isDegraded);
    if (isMeasured && out.includes(this.#leader) && measuresFailover)
      this.#failoverMs = Math.max(this.#failoverMs, (await nowMs()) - beganMs);
    if (!hasProgress) return false;

    this.#leader = clients.writer ?? elected()!;
    if (until !== 'election' && !laterCut) await faults.cutOff(isCutOff ? out : []);
    return true;
  }

  /** A partition may wait for its last replica, but topics must change while one node is lost. */
  async #expectController({ out, others }: Roles): Promise<void> {
    if (out.length > 1 || this.#isDegraded || !this.#faults.haveStarted || this.isShortOfTime()) return;
    await this.#faults.expectRunning();
    const isCreated = this.#shared.repeat(() => this.#clients.topics.create(others));
    if (!(await this.#shared.within(leastPatienceMs, isCreated))) await this.#faults.pause(out);
    await this.#require(promised('GUA-061', `a new topic while only node ${out[0]} is lost`), isCreated);
  }

  #aftermath(roles: Roles, hasProgress: boolean): Aftermath {
    const clients = this.#clients;
    const { others } = roles;
    const node = roles.out[0]!;
    const lacksNode = ({ leader, isr }: PartitionView): boolean =>
      others.includes(leader) && !isr.includes(node);

    return {
      expectController: async () => {
        if (!hasProgress) await this.#expectController(roles);
      },
      isReplaced: async () => {
        const hasLeft = this.#allShow(others, lacksNode);
        const isReplaced = (): boolean => hasLeft() && clients.areGroupsServed;
        return hasProgress && (await this.#shared.within(this.#patienceMs, isReplaced));
      },
      setDegraded: (isDegraded) => {
        this.#isDegraded = isDegraded;
      },
      wipe: () => this.#judge.cluster.wipe(node),
      recover: () => {
        if (!clients.areGroupsServed) clients.groups = undefined;
        return this.#recover();
      },
    };
  }

  /** Lets the clients work, and notes the leader. Where every node takes writes, Metadata tells it. */
  async #goOn(
    { until, hasBurst }: Pick<Round, 'until' | 'hasBurst'>,
    nodes: readonly number[],
  ): Promise<void> {
    const clients = this.#clients;
    this.#isBurstDue ||= hasBurst;
    if (until !== 'clients') return;
    await clients.work(this.#leader, nodes);
    this.#noteReads();
    this.report();
    if (this.#isBurstDue) await clients.records.burst(this.#leader);
    this.#isBurstDue = false;
    this.#leader = nodes.find((node) => node === clients.views.get(this.#leader)?.leader) ?? this.#leader;
  }

  /** Reports a stall while the leaders refuse Fetch, because the run may end before the final read. */
  #noteReads(): void {
    const refusal = this.#clients.records.refusedReads.get(this.#leader);
    this.#unreadRounds = refusal === undefined ? 0 : this.#unreadRounds + 1;
    this.#endReadStall?.();
    if (this.#unreadRounds <= mostUnreadRounds) return;

    const partition = `partition ${this.#shared.partition.topic}-0`;
    const text = `has waited ${this.#unreadRounds} rounds to read back ${partition} (${refusal})`;
    this.#endReadStall = this.onStall?.('ACK-002', text);
  }

  async #repair(): Promise<void> {
    await this.#faults.cutOff([]);
    await this.#bringBackExcept([]);
    await this.#shared.within(Infinity, () => this.#faults.haveStarted);
    if (this.isShortOfTime() && this.#stall === undefined) await this.#restartIfStalled();
    await this.#requireWrite();
    this.#leader = this.#clients.writer ?? this.#leader;
  }

  async #requireWrite(giveUpMs = Infinity): Promise<void> {
    const awaited = promised('GUA-003', 'an acknowledged record after all faults have ended');
    const seen = (): string | undefined => this.#shared.refusedWrites;
    await this.#require(awaited, () => this.#clients.writer !== undefined, { seen, giveUpMs });
  }

  /** Nodes whose logs contradict each other may only stall. After a restart they serve one of the logs, and a loss shows. */
  async #restartIfStalled(): Promise<void> {
    const waitMs = Math.min(4 * this.#patienceMs, 2 * this.#shared.partition.brokers.failoverMs);
    await this.#requireWrite(waitMs);
    if (this.#clients.writer !== undefined || this.hasWrongData) return;

    const seen = this.#shared.refusedWrites ?? 'no node answered Produce';
    const text = `has waited ${Math.round(waitMs / 1000)} s for an acknowledged record after all faults had ended (${seen}), and has then restarted all nodes`;
    this.#stall = `the case ${text}; run it without --budget to decide GUA-003`;
    this.onStall?.('GUA-003', text);
    await this.#faults.stop(this.#nodes);
    await this.#repair();
  }

  /** Returns whether all replicas are in sync, which is required unless it may give up. */
  async #recover(mayGiveUp = false): Promise<boolean> {
    await this.#repair();
    if (!this.#showsReplicas) return true;
    const isInSync = this.#allShow(this.#nodes, survivesOneLoss);
    if (mayGiveUp) await this.#shared.within(this.#patienceMs, isInSync);
    else
      await this.#require(promised('GUA-064', 'all replicas in sync after all faults have ended'), isInSync);
    this.#isDegraded &&= !isInSync();
    return isInSync();
  }

  /** Whether each node has described the partition and those of the coordinators in this way. */
  #allShow(nodes: readonly number[], holds: (partition: PartitionView) => boolean): () => boolean {
    const names = [this.#shared.partition.topic, '__consumer_offsets', '__transaction_state'];
    return this.#atEach(nodes, async (node) => {
      const { topics = [] } = (await this.#clients.topics.describe(node, 'all')) ?? {};
      const rows = topics.flatMap(({ name, partitions }) => (names.includes(name!) ? partitions : []));
      return rows.length > 0 && rows.map(partitionView).every(holds);
    });
  }

  #atEach(nodes: readonly number[], holdsAt: (node: number) => Promise<boolean>): () => boolean {
    const tasks = nodes.map((node) => this.#shared.repeat(() => holdsAt(node)));
    return () => tasks.every((isDone) => isDone());
  }

  /** Waits for a promised state. A crash or wrong data ends the wait. */
  async #require(
    awaited: Awaited,
    holds: () => boolean,
    { seen, giveUpMs = Infinity }: Requiring = {},
  ): Promise<void> {
    const timeoutMs = Math.max(thresholds.recoveryMs, 2 * this.#shared.partition.brokers.failoverMs);
    let spentMs = 0;
    const read = async (): Promise<true | string | undefined> => {
      spentMs += 1_000;
      if ((await this.#shared.within(1_000, holds)) || this.hasWrongData) return true;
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
