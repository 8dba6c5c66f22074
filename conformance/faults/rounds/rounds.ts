/**
 * Plays rounds of faults on one cluster, each as soon as the cluster shows progress after the one before.
 *
 * Shape   a node loses data only while the others have all of it.
 * Units   milliseconds.
 */

import { ofMetadataLog } from '../../testkit/cluster/controllers.ts';
import type { PartitionView } from '../../testkit/cluster/durable-topics.ts';
import { followerFetchMs } from '../../testkit/cluster/held-followers.ts';
import { type DelayOf, LastingFaults } from '../../testkit/cluster/lasting-faults.ts';
import { situations } from '../situation-table.ts';
import type { WorkloadContext } from '../workload/context.ts';
import { BoundaryActions } from './boundary-actions.ts';
import { BoundaryRounds } from './boundary-rounds.ts';
import { type BoundaryRoles, boundaryRow } from './boundary-table.ts';
import { Clients } from './clients.ts';
import { type AfterFault, faultTable, offeredRound, type Roles } from './fault-table.ts';
import { Progress } from './progress.ts';
import { type Round, simplestRound } from './round.ts';
import type { WarmUps } from './scripts/trial.ts';
import type { BoundaryRound, SituationRound } from './sequence.ts';
import { RoundSession } from './session.ts';

/** A round at a boundary, or with a situation, waits for progress up to so many times. */
const waitsInLongRound = 4;

export class Rounds {
  /** Gets each round as it is played on this subject. */
  onRound: ((how: string, roles: Pick<Roles, 'out' | 'restarted'>) => void) | undefined;
  readonly progress: Progress;
  readonly #context: WorkloadContext;
  readonly #nodes: readonly number[];
  readonly #session: RoundSession;
  readonly #clients: Clients;
  readonly #faults: LastingFaults;
  readonly #boundaries: BoundaryRounds;
  /** The nodes that the round before has left out. */
  #lastOut: readonly number[] = [];
  #replicas: readonly number[] = [];

  /** `findings` counts those of the checker of acknowledged data. `trials` are those of earlier rounds.
   * `followsFaults` is false only on a cluster that has had no fault. */
  constructor(context: WorkloadContext, findings: () => number, warmUps?: WarmUps, followsFaults = true) {
    this.#context = context;
    this.#nodes = context.cluster.nodes;
    this.#session = new RoundSession(context, findings);
    this.#session.followsFaults = followsFaults;
    this.#clients = new Clients(this.#session, warmUps);
    this.#faults = new LastingFaults(context, this.#session);
    this.progress = new Progress(this.#session, this.#clients, this.#faults);
    this.#faults.mayExit = (node) => this.#session.storage.excusesExit(node);
    this.#boundaries = new BoundaryRounds(
      new BoundaryActions(this.#session, this.#clients, this.#faults, this.progress),
    );
  }

  /** Makes the first state of the clients. With `hasFailover`, single nodes can be left out. */
  async begin(hasFailover: boolean): Promise<void> {
    await this.#clients.begin({ hasFailover });
    const { leader, replicas } = await this.#session.partition.untilLed();
    this.#replicas = replicas;
    await this.progress.begin(leader, hasFailover);
    if (!hasFailover) return;

    if (!this.progress.showsReplicas && (this.#context.offers('wipe') || this.#context.offers('powerLoss')))
      this.#context.noteGap(
        'not-offered',
        'wipes and power losses, because Metadata does not show three replicas in sync',
        [],
      );
    await this.#faults.tryLinks();
  }

  /** Kills all nodes under load, and starts them. */
  async restartAll({ busy, hasBurst }: Pick<Round, 'busy' | 'hasBurst'>): Promise<void> {
    await this.#faults.expectRunning();
    await this.#clients.keepBusy(this.progress.leader, busy + 5);
    await this.#faults.stop([...this.#nodes, ...this.#context.cluster.controllers]);
    await this.progress.repair();
    await this.progress.finishRound({ until: 'clients', hasBurst }, this.#nodes);
  }

  /** Plays one round, or the nearest one that the subject offers. */
  async run(drawn: Round): Promise<void> {
    const { canCut, hasLinks } = this.#faults;
    const { offers } = this.#context;
    const round = offeredRound(drawn, {
      offers,
      canCut,
      hasLinks,
      showsReplicas: this.progress.showsReplicas,
    });
    const { needsAllInSync, laterCut, afterwards } = faultTable[round.how];

    await this.#faults.expectRunning();
    if (needsAllInSync && !(await this.progress.recover(this.progress.isShortOfTime())))
      return await this.run({ ...drawn, how: 'kill' });

    const roles = await this.#rolesOf(round);
    this.onRound?.(round.how, roles);
    if (round.busy > 0) await this.#clients.keepBusy(this.progress.leader, round.busy);
    if (round.aloneMs > 0) await this.#leaveAlone(round, roles);
    await this.#inject(round, roles);
    if (laterCut) await this.#cutLater(laterCut(roles, round), round, roles);

    const hasProgress = await this.progress.awaitProgress(round, roles);
    await afterwards?.(this.#afterFault(roles, hasProgress));
    if (!hasProgress) await this.progress.repair();
    await this.progress.finishRound(round, roles.others);
  }

  /**
   * Plays one round at a boundary of a node, or a plain kill if none is possible in the time that is left.
   */
  async runAtBoundary({ fault, at, choice }: BoundaryRound): Promise<void> {
    const plain: Round = { ...simplestRound, out: at, until: 'clients' };
    const rolesFor = async (name: string): Promise<BoundaryRoles> => {
      const roles = await this.#rolesOf(plain);
      this.onRound?.(name, roles);
      return {
        node: roles.out[0]!,
        partners: roles.others.filter((_, position) => position % 2 === 0),
        spares: roles.others.filter((_, position) => position % 2 === 1),
        choice,
        afterPowerLoss: (hasProgress) => faultTable.power.afterwards!(this.#afterFault(roles, hasProgress)),
      };
    };

    const hasTime = boundaryRow(fault).isShort || this.#hasTimeForLongRound;
    if (hasTime && (await this.#boundaries.inject(fault, rolesFor))) return;
    this.#noteKillInPlaceOf(fault);
    await (this.progress.hasFailover ? this.run(plain) : this.restartAll(plain));
  }

  /** Says in the result that a round did not have the fault of its step. */
  #noteKillInPlaceOf(fault: string): void {
    this.#context.noteGap('not-occurred', `a round with the fault ${fault}, which became a plain kill`, []);
  }

  /**
   * Repairs the cluster and plays a situation on it, after which its victim leads again. A pause replaces a
   * cut that the subject does not offer, and a plain kill any situation that is impossible now.
   */
  async runSituation({ situation: wanted }: SituationRound): Promise<void> {
    const { progress } = this;
    const name = wanted === 'isolated' && !this.#faults.canCut ? 'truncated' : wanted;
    const isOffered = this.#nodes.length === 3 && (name === 'isolated' || this.#context.offers('pause'));
    const { states } = this.#clients;

    await this.#faults.expectRunning();
    if (
      !isOffered ||
      states.logs.length === 0 ||
      !this.#hasTimeForLongRound ||
      !(await progress.recover(true))
    ) {
      this.#noteKillInPlaceOf(name);
      return await this.run({ ...simplestRound, until: 'clients' });
    }
    if (progress.hasWrongData) return;

    await this.#clients.rest();
    const show = (victim: number): void => this.onRound?.(name, { out: [victim], restarted: [] });
    for (const node of await states.runSituation(situations[name], show)) {
      this.#clients.consumers.rewind(node);
      await this.#session.disconnect(node);
    }

    await progress.repair();
    await progress.finishRound({ until: 'clients', hasBurst: false }, this.#nodes);
  }

  /** Ends all faults, and asks for everything once more. */
  async end(): Promise<void> {
    await this.progress.end();
    if (this.progress.hasWrongData || !this.progress.hasFailover) return;

    await this.#clients.rest();
    await this.#clients.states.audit();
  }

  get #hasTimeForLongRound(): boolean {
    return this.progress.leftMs() > waitsInLongRound * this.progress.patienceMs;
  }

  /** Reports the pending checks and stops the clients. It repairs no fault. */
  async close(): Promise<void> {
    const { excusedExits } = this.#faults;
    if (excusedExits > 0)
      this.#context.noteGap(
        'not-occurred',
        `the verdict on exits of nodes (${excusedExits}), because a service had failed`,
        [],
      );
    this.progress.report();
    await this.#session.close();
  }

  /**
   * Gives each node its role in the round. Of five nodes, those with a replica come first. A node that is
   * only a controller restarts instead of staying out.
   */
  async #rolesOf(round: Round): Promise<Roles> {
    const { controllers } = this.#context.cluster;
    const all = [...new Set([this.progress.leader, ...this.#replicas, ...this.#nodes])].filter((id) =>
      this.#nodes.includes(id),
    );
    const controller = await this.#controller();
    const coordinator = this.#clients.coordinator;
    const [leader, next, last] = all;
    const voter = all.find((node) => node !== controller);
    const wanted = { leader, next, last, controller, coordinator, 'not-controller': voter }[round.out];

    const first = all.find((node) => node === wanted) ?? all[0]!;
    const others = all.filter((node) => node !== first);
    const out = round.isPair && all.length >= 5 ? [first, others.pop()!] : [first];
    const current = others.filter((node) => !this.#lastOut.includes(node));
    this.#lastOut = out;

    const brokers = { none: [], next: [others[0]!], last: [others[1]!], all: others, 'up-to-date': current }[
      round.restart
    ];
    const isHit = (node: number): boolean =>
      round.restart === 'all' || (node === wanted && brokers.length > 0);
    return {
      out,
      others,
      restarted: [...brokers, ...controllers.filter(isHit)],
      alone: round.out === 'not-controller' ? (others.find((node) => node === controller) ?? first) : first,
      controller,
    };
  }

  /** Finds the active controller. It prefers DescribeQuorum, because KRaft's Metadata names any broker. */
  async #controller(): Promise<number | undefined> {
    const session = this.#session;
    const { client, cluster } = this.#context;
    if (cluster.controllers.length === 1) return cluster.controller;
    if (!session.offers({ DescribeQuorum: 1 }))
      return (await this.#clients.topics.describe(this.progress.leader))?.controllerId;
    const version = client.version('DescribeQuorum', 1);
    const response = await session.ask(this.progress.leader, ['DescribeQuorum', version, ofMetadataLog], 500);
    return response?.topics[0]?.partitions[0]?.leaderId;
  }

  /** Gives the node writes while no other one runs, after the waiting Fetch of each follower has ended. */
  async #leaveAlone(
    { writes, aloneMs }: Round,
    { out, others, restarted, alone, controller }: Roles,
  ): Promise<void> {
    const running = out.includes(alone) ? out : [alone];
    await this.#faults.stop(restarted);
    await this.#faults.pause([...out, ...others].filter((node) => !running.includes(node)));
    this.#clients.watch(running, []);
    await this.#session.sleep(followerFetchMs);
    this.#sendUnreplicated(alone, writes, alone === controller);
    await this.#session.sleep(aloneMs);
  }

  /** Replaces the fault of the round before by this one, and sends the writes that meet it. */
  async #inject(round: Round, roles: Roles): Promise<void> {
    const { out, others, controller } = roles;
    const { inject, isCutOff, returnsAtOnce, laterCut } = faultTable[round.how];
    const delayOf: DelayOf = (from, to) => (others.includes(from) && others.includes(to) ? round.delayMs : 0);

    this.#session.phase++;
    await inject(this.#faults, roles, round);
    await this.#faults.cutOff(isCutOff ? out : [], delayOf);
    await this.progress.bringBackExcept(returnsAtOnce ? [] : out);

    if (round.aloneMs === 0 && !laterCut)
      this.#sendUnreplicated(out[0]!, round.writes, out[0] === controller);
    for (const node of others) this.#clients.send(node, round.otherWrites);
  }

  /** Sends writes to the node that is left out. Several writes also go to the partitions in other states. */
  #sendUnreplicated(node: number, writes: number, isController = false): void {
    this.#clients.send(node, writes, isController);
    if (writes > 1) this.#session.spawn(() => this.#clients.producers.writeUnreplicated(node));
  }

  /** Cuts links for as long as an election takes. It waits for all starts, which may need these links. */
  async #cutLater(delayOf: DelayOf, { writes }: Round, { out: [node] }: Roles): Promise<void> {
    await this.#session.within(Infinity, () => this.#faults.haveStarted);
    await this.#faults.cutOff([], delayOf);
    this.#sendUnreplicated(node!, writes);
    await this.#session.sleep(Math.ceil(this.progress.patienceMs / 2));
    this.#clients.watch(this.#nodes, this.#nodes);
  }

  /** Builds the steps that a fault can take after its round has waited for progress. */
  #afterFault(roles: Roles, hasProgress: boolean): AfterFault {
    const clients = this.#clients;
    const { others } = roles;
    const node = roles.out[0]!;
    const lacksNode = ({ leader, isr }: PartitionView): boolean =>
      others.includes(leader) && !isr.includes(node);

    return {
      expectController: async () => {
        if (!hasProgress) await this.progress.expectController(roles);
      },
      isReplaced: async () => {
        const hasLeft = this.progress.allShow(others, lacksNode, lacksNode);
        const isReplaced = (): boolean => hasLeft() && clients.areGroupsServed;
        return hasProgress && (await this.#session.within(this.progress.patienceMs, isReplaced));
      },
      setDegraded: (isDegraded) => {
        this.progress.isDegraded = isDegraded;
      },
      wipe: () => {
        clients.small.keepOnlyDurable();
        return this.#context.cluster.wipe(node);
      },
      recover: () => {
        clients.releaseUnservedGroups();
        return this.progress.recover();
      },
    };
  }
}
