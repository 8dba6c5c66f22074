/**
 * The actions from which `boundary-table.ts` builds its faults at the *boundary* of a node: at its
 * connections, its disk, or a service that it uses. Examples are a kill at the moment of a write, and a
 * restart that makes the cluster depend on one node.
 *
 * A *burst* is a series of writes that is large enough to cause a snapshot and a new segment.
 */
import {
  type BoundaryFault,
  type BoundaryKind,
  boundaryFaults,
  type OfferedFault,
} from '../../driver/subject/boundary-faults.ts';
import type { Cluster } from '../../driver/subject/cluster.ts';
import type { PowerLoss } from '../../driver/subject/operations.ts';
import { promised } from '../../driver/waits.ts';
import type { LastingFaults } from '../../testkit/cluster/lasting-faults.ts';
import type { Clients } from './clients.ts';
import type { Progress } from './progress.ts';
import type { RoundSession } from './session.ts';
import type { Storage } from './storage-failures.ts';

/**
 * How long a round waits for nodes to start. A start may need a node that is still down, so the faults must
 * end before the start itself times out.
 */
const startMs = 20_000;
/**
 * How long ktck waits for the disk operation that triggers a fault. The longer time applies to a burst whose
 * size the subject file states.
 */
const strikeMs = 6_000;
const statedStrikeMs = 60_000;

/** The time in which a node should close a connection that has gone silent (GUA-100). */
const silenceMs = 60_000;
const shareOfTimeForSilence = 0.2;

/** The load and the kind of a kill that a disk operation triggers. */
interface Strike {
  /** With `only burst` the other clients rest. Their new topics would create files before any new segment. */
  readonly load: 'requests' | 'burst' | 'only burst';
  readonly powerLoss?: PowerLoss;
}

export class BoundaryActions {
  readonly cluster: Cluster;
  readonly session: RoundSession;
  readonly clients: Clients;
  readonly faults: LastingFaults;
  readonly progress: Progress;

  constructor(session: RoundSession, clients: Clients, faults: LastingFaults, progress: Progress) {
    this.cluster = session.context.cluster;
    this.session = session;
    this.clients = clients;
    this.faults = faults;
    this.progress = progress;
  }

  /** The offered faults of this kind that can reach the nodes. The result of the case names the others. */
  async usableFaults(kind: BoundaryKind): Promise<OfferedFault[]> {
    const usable: OfferedFault[] = [];
    for (const fault of this.cluster.design.offeredFaults.filter((each) => each.kind === kind)) {
      const why = await this.cluster.whyUnused(fault);
      if (why === undefined) usable.push(fault);
      else
        this.session.context.noteGap('not-offered', `the ${boundaryFaults[kind].name}, because ${why}`, []);
    }
    return usable;
  }

  /** Ends all faults. Then requires an acknowledged write, and all brokers in the Metadata of every node. */
  async settle(): Promise<void> {
    await this.progress.repair();
    const { nodes } = this.cluster;
    if (nodes.length === 1) return;

    for (const asked of nodes) {
      let seen: string | undefined;
      const listsAll = this.session.repeat(async () => {
        const listed = await this.listedAt(asked);
        seen = listed && `it lists the brokers ${listed.join(', ')}`;
        return nodes.every((node) => listed?.includes(node));
      });
      const awaited = promised(
        'GUA-008',
        `all brokers in the Metadata of node ${asked} after all faults have ended`,
      );
      await this.progress.require(awaited, listsAll, { seen: () => seen });
    }
  }

  /** The brokers in the Metadata of a node, if it answers. */
  async listedAt(node: number): Promise<number[] | undefined> {
    return (await this.clients.topics.describe(node))?.brokers.map(({ nodeId }) => nodeId);
  }

  /**
   * Kills `restarted` and `away`, and starts all nodes but those that are away. Returns whether they
   * acknowledge a write in about the time of a failover, which is not required.
   */
  async serveWithout(away: readonly number[], restarted: readonly number[] = []): Promise<boolean> {
    const { session, faults, progress, clients } = this;
    await faults.expectRunning();
    session.phase++;
    await faults.stop([...away.filter((node) => !faults.isPaused(node)), ...restarted]);
    await progress.bringBackExcept(away);

    if (!(await session.within(startMs, () => faults.haveStarted))) return false;
    if (!(await session.within(progress.patienceMs, () => clients.writer !== undefined))) return false;

    progress.leader = clients.writer!;
    return true;
  }

  /**
   * Restarts the node while `away` are down, so that the cluster depends on it, and compares the state. If
   * the cluster does not serve in this way, it is repaired first, and the result is false.
   */
  async dependOn(node: number, away: readonly number[]): Promise<boolean> {
    if (this.progress.hasWrongData) return false;
    const serves = await this.serveWithout(away, [node]);
    if (!serves) await this.progress.repair();
    await this.compare();
    return serves && !this.progress.hasWrongData;
  }

  /**
   * Waits until all replicas are in sync, kills a follower other than the node, and requires a write. The
   * leader stays, because a new one would begin its replication anew.
   */
  async dependOnFollower(node: number): Promise<void> {
    const { progress, clients } = this;
    if (!(await progress.recover(progress.isShortOfTime())) || progress.hasWrongData) return;

    const lost = this.cluster.nodes.find((each) => each !== node && each !== progress.leader)!;
    const serves = await this.serveWithout([lost]);
    if (!serves && progress.showsReplicas) {
      const awaited = promised('GUA-062', `an acknowledged record while only node ${lost} is lost`);
      await progress.require(awaited, () => clients.writer !== undefined, {
        seen: () => clients.producers.refusedWrites,
      });
      progress.leader = clients.writer ?? progress.leader;
    } else if (!serves) await progress.repair();
    await this.compare();
  }

  /** Lets the clients work, and compares the state at each running node. */
  async compare(): Promise<void> {
    const running = this.cluster.nodes.filter((node) => !this.faults.isStopped(node));
    await this.progress.finishRound({ until: 'clients', hasBurst: false }, running);
  }

  /** Runs the action while all clients send requests, and each node gets writes. */
  async underLoad(action: () => Promise<unknown>): Promise<void> {
    const { session, clients, progress } = this;
    let isActing = true;
    for (const node of this.cluster.nodes)
      session.repeat(async () => !isActing || void (await clients.producers.write(node)));

    await clients.during('requests', progress.leader, action).finally(() => {
      isActing = false;
    });
  }

  /** Runs the action during the faults. A repair ends them earlier. */
  async withFaults(faults: readonly BoundaryFault[], action: () => Promise<unknown>): Promise<void> {
    await this.faults.beginAtBoundaries(faults);
    await action();
    await this.faults.endAtBoundaries();
  }

  /**
   * Runs an action that makes storage fail, and excuses the nodes meanwhile. After the failure of a service a
   * node stays excused until it acknowledges a write, for the time of a failover at most.
   */
  async withFailingStorage(storage: Storage, action: () => Promise<unknown>): Promise<void> {
    const { session, cluster } = this;
    session.storage.begin(storage);
    await action().finally(() => {
      const endExcuse = session.storage.end([...cluster.nodes, ...cluster.controllers]);
      const haveRecovered = (): boolean => !session.storage.excusesAnyNode;
      session.spawn(() =>
        session.within(session.partition.brokers.failoverMs, haveRecovered).then(endExcuse),
      );
    });
    session.storage.repairedMs = await session.nowMs();
  }

  /**
   * Waits until the nodes have closed the silent connections on which they have sent requests. A node that
   * does not gets a warning, unless the budget has cut the wait short.
   */
  async untilGivenUp(faults: readonly BoundaryFault[]): Promise<void> {
    const { session, cluster } = this;
    const timeoutMs = Math.min(silenceMs, shareOfTimeForSilence * this.progress.leftMs());
    const stillOpen = async (): Promise<BoundaryFault | undefined> => {
      for (const fault of faults) if (!(await cluster.hasStruck(fault))) return fault;
      return undefined;
    };

    const limits = { intervalMs: 10 * session.intervalMs, pause: session.sleep };
    const open = await session.context.client.within(timeoutMs, stillOpen, (fault) => !fault, limits);
    if (!open) return;
    if (timeoutMs < silenceMs)
      return session.context.noteGap('time', 'the end of a silent connection, for lack of time', ['GUA-100']);

    const what = `a silent connection of node ${open.node} to ${open.service}`;
    session.context.advise('GUA-100', what, `open after ${silenceMs / 1000} s`, 'closed', { after: [] });
  }

  /**
   * Kills a node when it makes the disk operation that the fault waits for, such as creating a file, or else
   * after a timeout. Returns whether the operation has occurred.
   */
  async killAt(fault: BoundaryFault, { load, powerLoss }: Strike): Promise<boolean> {
    const { cluster, session, faults, clients, progress } = this;
    const timeoutMs = load !== 'requests' && cluster.burst ? statedStrikeMs : strikeMs;
    const limits = { intervalMs: 5 * session.intervalMs, pause: session.sleep };
    const untilStruck = (): Promise<boolean> =>
      session.context.client.within(timeoutMs, () => cluster.hasStruck(fault), Boolean, limits);
    let hasStruck = false;

    await this.withFaults([fault], async () => {
      await faults.resume(fault.node);
      if (load === 'only burst') {
        const { phase } = session;
        session.repeat(() => clients.producers.burst(progress.leader, () => session.phase === phase));
        hasStruck = await untilStruck();
      } else hasStruck = await clients.during(load, progress.leader, untilStruck);

      session.phase++;
      await faults.stop([fault.node], 'kill', powerLoss);
    });
    return hasStruck;
  }
}
