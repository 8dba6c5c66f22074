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
import type { Round } from './round.ts';
import { Shared } from './shared.ts';

/** The nodes of a round. */
interface Roles {
  readonly out: readonly number[];
  readonly others: readonly number[];
  readonly restarted: readonly number[];
  /** The first node of `out` is the controller. */
  readonly isController: boolean;
}

interface Requiring {
  /** Describes what the cluster does instead. */
  readonly seen?: () => string | undefined;
  /** After this time the wait ends without a failure. */
  readonly giveUpMs?: number;
}

/** The repair must come before the start of a node times out. */
const [leastPatienceMs, mostPatienceMs] = [4_000, 20_000];

export class Rounds {
  /** Gets each round as it is played on this subject. */
  onRound: ((how: string, roles: Roles) => void) | undefined;
  /** Gets the description of a stall that the rounds end by a restart. */
  onStall: ((text: string) => void) | undefined;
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

  /** Nothing more is required then. */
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

  async play(drawn: Round): Promise<void> {
    const round = this.#offered(drawn);
    const { how } = round;
    await this.#faults.expectRunning();
    const needsAll = how === 'stop' || how === 'power' || (how === 'wipe' && this.#isDegraded);
    if (needsAll && !(await this.#recover(this.isShortOfTime())))
      return await this.play({ ...drawn, how: 'kill' });
    const roles = await this.#rolesOf(round);
    this.onRound?.(how, roles);
    if (round.busy > 0) await this.#clients.keepBusy(this.#leader, round.busy);
    if (round.aloneMs > 0) await this.#leaveAlone(round, roles);
    await this.#inject(round, roles);
    if (how === 'cut-partly') await this.#cutPartly(round, roles);
    const hasProgress = await this.#awaitProgress(round, roles);
    if (how === 'wipe' || how === 'power') await this.#loseData(how, roles, hasProgress);
    else if (!hasProgress && how !== 'restart' && how !== 'cut-partly') await this.#expectController(roles);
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

  /** The faults stay. */
  async close(): Promise<void> {
    this.report();
    await this.#shared.close();
  }

  /** Reports the pending checks. All but GUA-097 are about a cluster that can fail over. */
  report(): void {
    for (const check of this.#shared.pending.splice(0))
      if (!this.hasWrongData && (this.#hasFailover || check[0] === 'GUA-097')) this.#judge.advise(...check);
  }

  /** The nearest round that the subject offers, and that every correct cluster survives. */
  #offered(round: Round): Round {
    const { offers } = this.#judge;
    const { how, writes, aloneMs } = round;
    const single = { ...round, restart: 'none', isPair: false, aloneMs: 0, until: 'clients' } as const;
    if (how === 'stop') return single;
    if (how === 'wipe' || how === 'power')
      return this.#showsReplicas && offers(how === 'wipe' ? how : 'powerLoss')
        ? single
        : { ...round, how: 'kill' };
    if (how === 'cut-partly')
      return this.#faults.hasLinks ? { ...single, until: 'write' } : this.#offered({ ...round, how: 'cut' });
    if (how !== 'cut' || this.#faults.canCut) return round;
    return { ...round, how: 'pause', aloneMs: aloneMs || (writes > 1 ? 300 : 0) };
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

  /** In KRaft mode Metadata names any broker. */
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

  /** A Fetch that a follower has left waiting would still take the writes. */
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

  async #inject(round: Round, { out, others, restarted, isController }: Roles): Promise<void> {
    const { how, delayMs } = round;
    const faults = this.#faults;
    this.#shared.phase++;
    if (how === 'pause') await faults.pause(out);
    else if (how === 'stop') await faults.stop(out, 'clean');
    else if (how === 'power') await faults.stop(out, 'kill', round.writes > 5 ? 'cut' : 'zeros');
    await faults.stop(['kill', 'wipe', 'restart'].includes(how) ? [...out, ...restarted] : restarted);
    const delayOf: DelayOf = (from, to) => (others.includes(from) && others.includes(to) ? delayMs : 0);
    await faults.cutOff(how === 'cut' ? out : [], delayOf);
    await this.#bringBackExcept(how === 'restart' || how === 'cut-partly' ? [] : out);
    if (round.aloneMs === 0 && how !== 'cut-partly') this.#clients.send(out[0]!, round.writes, isController);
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

  /** A node may need all its links to start. The cut lasts long enough for an election. */
  async #cutPartly({ links, writes }: Round, { out: [node], others: [peer] }: Roles): Promise<void> {
    await this.#shared.within(Infinity, () => this.#faults.haveStarted);
    await this.#faults.cutOff([], (from, to) => {
      const one = [from, to].every((end) => end === node || end === peer);
      return { one, incoming: to === node, outgoing: from === node }[links] ? Infinity : 0;
    });
    this.#clients.send(node!, writes);
    await this.#shared.sleep(Math.ceil(this.#patienceMs / 2));
    this.#clients.watch(this.#nodes, this.#nodes);
  }

  get #patienceMs(): number {
    const { failoverMs } = this.#shared.partition.brokers;
    return Math.max(leastPatienceMs, 1.5 * Math.min(this.#failoverMs, failoverMs) || failoverMs);
  }

  async #awaitProgress({ how, until, restart }: Round, { out, others }: Roles): Promise<boolean> {
    const [clients, faults, shared] = [this.#clients, this.#faults, this.#shared];
    const nowMs = async (): Promise<number> => (await this.#judge.client.now()).monotonicMs;
    const claims = (node: number): boolean =>
      clients.views.get(node)?.leader === node &&
      clients.views.get(node)!.leaderEpoch === clients.highestEpoch;
    const elected = (): number | undefined => (until === 'election' ? others.find(claims) : undefined);
    if (!(await shared.within(mostPatienceMs, () => faults.haveStarted))) return false;
    const beganMs = await nowMs();
    const patienceMs = how === 'cut-partly' ? leastPatienceMs / 2 : this.#patienceMs;
    const hasProgress = await shared.within(patienceMs, () => (clients.writer ?? elected()) !== undefined);
    // A plain failover that has not come gets more time in the next round.
    const isMeasured = hasProgress || (restart === 'none' && !this.#isDegraded);
    if (isMeasured && out.includes(this.#leader) && !['stop', 'restart', 'cut-partly'].includes(how))
      this.#failoverMs = Math.max(this.#failoverMs, (await nowMs()) - beganMs);
    if (!hasProgress) return false;
    this.#leader = clients.writer ?? elected()!;
    if (until !== 'election' && how !== 'cut-partly') await faults.cutOff(how === 'cut' ? out : []);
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

  /** A disk is wiped once no ISR has its node. Commits stay required only if the other nodes have served them. */
  async #loseData(
    how: 'wipe' | 'power',
    { out: [node], others }: Roles,
    hasProgress: boolean,
  ): Promise<void> {
    const clients = this.#clients;
    const hasLeft = this.#allShow(
      others,
      ({ leader, isr }) => others.includes(leader) && !isr.includes(node!),
    );
    const isReplaced = (): boolean => hasLeft() && (!clients.groups || clients.served.size === 2);
    const isSafe = hasProgress && (await this.#shared.within(this.#patienceMs, isReplaced));
    this.#isDegraded = isSafe || how === 'power';
    if (how === 'wipe' && isSafe) await this.#judge.cluster.wipe(node!);
    if (how === 'wipe' || isSafe) return;
    if (clients.served.size < 2) clients.groups = undefined;
    await this.#recover();
  }

  /** Where every node takes writes, Metadata tells the leader. */
  async #goOn(
    { until, hasBurst }: Pick<Round, 'until' | 'hasBurst'>,
    nodes: readonly number[],
  ): Promise<void> {
    const clients = this.#clients;
    this.#isBurstDue ||= hasBurst;
    if (until !== 'clients') return;
    await clients.work(this.#leader, nodes);
    this.report();
    if (this.#isBurstDue) await clients.records.burst(this.#leader);
    this.#isBurstDue = false;
    this.#leader = nodes.find((node) => node === clients.views.get(this.#leader)?.leader) ?? this.#leader;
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
    this.onStall?.(text);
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
