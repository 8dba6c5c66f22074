/**
 * Injects the faults of a soak one after the other, and waits after each until the cluster has recovered.
 *
 * Errors  `Stalled` when the cluster does not recover.
 */
import type { Cluster } from '../../driver/cluster.ts';
import { CaseEnded } from '../../driver/endings.ts';
import { perform } from '../../driver/perform.ts';
import type { Session } from '../../driver/session.ts';
import type { Tree } from '../../wire/tree.ts';
import { activeController } from './active-controller.ts';
import type { CreatedTopics } from './created-topics.ts';
import type { EnduringClient } from './enduring-client.ts';
import type { Fault, Victim } from './fault-plan.ts';
import type { History } from './history.ts';
import { moveLeader } from './leader-move.ts';
import { loseUnflushed } from './log-files.ts';
import { canFailOver } from './soak-topics.ts';

/** Shorter than any session, so that the paused brokers stay in the cluster. */
const aloneMs = 1_000;
/** Brokers that were paused on a busy machine may have left the ISR, and then only the killed leader can go on. */
const looksAfterAlone = 300;

const inSync = (row: Tree): readonly number[] => row.isrNodes as readonly number[];

/** How often each fault happened. */
export interface FaultCounts {
  kills: number;
  /** Kills of a broker that led a partition. */
  killedLeaders: number;
  /** Kills of the active controller while others could take over. */
  killedControllers: number;
  wipedDisks: number;
  restarts: number;
  pauses: number;
  isolations: number;
  cuts: number;
  slowLinks: number;
  moves: number;
  lostBytes: number;
}

export interface FaultParts {
  readonly session: Session;
  readonly cluster: Cluster;
  readonly client: EnduringClient;
  readonly history: History;
  readonly created: CreatedTopics;
  readonly topic: string;
  readonly random: (bound: number) => number;
}

export class Faults {
  readonly #parts: FaultParts;
  readonly counts: FaultCounts = {
    kills: 0,
    killedLeaders: 0,
    killedControllers: 0,
    wipedDisks: 0,
    restarts: 0,
    pauses: 0,
    isolations: 0,
    cuts: 0,
    slowLinks: 0,
    moves: 0,
    lostBytes: 0,
  };

  constructor(parts: FaultParts) {
    this.#parts = parts;
  }

  /** Injects one fault, ends it, and returns what happened. */
  async inject(fault: Fault): Promise<string> {
    if (fault.kind === 'kill') return await this.#kill(fault);
    if (fault.kind === 'restart') return await this.#restart(fault.victim, fault.orRestMs);
    if (fault.kind === 'isolate') return await this.#isolate(fault.victim, fault.forMs);
    if (fault.kind === 'rest') return await this.#rest(fault.forMs);
    if (fault.kind === 'pause') return await this.#pause(fault.victim, fault.forMs);
    if (fault.kind === 'move') return await this.#moveLeader();
    return await this.#disturbLink(fault);
  }

  /** Waits until all replicas of all partitions are in sync, and every broker knows it. */
  async recovered(): Promise<void> {
    const { client, cluster, history, topic } = this.#parts;
    const isInSync = (row: Tree): boolean =>
      (row.leaderId as number) >= 0 &&
      (row.replicaNodes as readonly number[]).every((id) => inSync(row).includes(id));
    await this.#until('not all replicas are in sync', async () => {
      for (const node of cluster.nodes) {
        const rows = await client.partitions(topic, node);
        const isWhole = rows.length === history.acknowledged.length;
        if (!isWhole || !rows.every(isInSync)) return false;
      }
      return true;
    });
  }

  /** Waits until each partition has acknowledged another record, so that the next fault meets traffic, and has so many. */
  async untilWritten(atLeast = 0): Promise<void> {
    const { acknowledged } = this.#parts.history;
    const before = [...acknowledged];
    await this.#until('not every partition accepts records', async () =>
      acknowledged.every((count, partition) => count > before[partition]! && count >= atLeast),
    );
  }

  async #kill({ victim, losesTail, losesDisk, isAlone }: Extract<Fault, { kind: 'kill' }>): Promise<string> {
    const { cluster, client, history, created, topic, random } = this.#parts;
    const node = await this.#nodeOf(victim);
    const led = (await client.partitions(topic)).filter(({ leaderId }) => leaderId === node);
    const wasZkController = (await this.#zkController()) === node;
    await (isAlone ? this.#killAlone(node) : cluster.stop(node, 'kill'));
    const killedAtMs = performance.now();
    let took = '';
    this.counts.kills++;
    if (led.length > 0) this.counts.killedLeaders++;
    if (wasZkController) this.counts.killedControllers++;
    await this.#untilReplaced(led, isAlone ? looksAfterAlone : Number.POSITIVE_INFINITY);
    if (cluster.controllers.length > 1 && cluster.controllers.includes(node)) {
      const { count } = created;
      await this.#until('no other controller creates topics', async () => created.count > count + 1);
      took = `, and topics were created again after ${Math.round(performance.now() - killedAtMs)} ms`;
      if (!cluster.hasOwnControllers) this.counts.killedControllers++;
    }
    let lostBytes = 0;
    if (wasZkController && (losesTail || losesDisk)) await this.#untilOutOfSync(node);
    if (losesDisk) {
      await cluster.wipe(node);
      this.counts.wipedDisks++;
    }
    if (losesTail) {
      for (const partition of history.acknowledged.keys())
        lostBytes += await loseUnflushed(cluster.disk(node), topic, partition, random);
    }
    this.counts.lostBytes += lostBytes;
    await cluster.start(node);
    const lost = losesTail
      ? `, lost ${lostBytes} bytes that it had not flushed`
      : losesDisk
        ? ', lost its disk'
        : '';
    const role = cluster.controllers.includes(node) ? '' : `, leader of ${led.length} partitions`;
    return `killed ${this.#named(node)}${wasZkController ? ', the controller' : ''}${role}${isAlone ? ', while the others were paused' : ''}${lost}${took}`;
  }

  async #killAlone(node: number): Promise<void> {
    const { cluster } = this.#parts;
    const others = cluster.nodes.filter((other) => other !== node);
    await Promise.all(others.map(async (other) => await cluster.pause(other)));
    await this.#wait(aloneMs);
    await cluster.stop(node, 'kill');
    await Promise.all(others.map(async (other) => await cluster.resume(other)));
  }

  /** Waits until other leaders have acknowledged records of these partitions, if there are enough brokers for that. */
  async #untilReplaced(partitions: readonly Tree[], mostLooks: number): Promise<void> {
    const { session, history } = this.#parts;
    if (!canFailOver(session)) return;
    const before = [...history.acknowledged];
    const hasGrown = (partition: number): boolean => history.acknowledged[partition]! > before[partition]!;
    let looks = 0;
    await this.#until(
      'no other leader acknowledges records',
      async () =>
        looks++ >= mostLooks || partitions.every(({ partitionIndex }) => hasGrown(partitionIndex as number)),
    );
  }

  async #restart(victim: Victim, orRestMs: number): Promise<string> {
    const node = await this.#nodeOf(victim);
    try {
      await this.#parts.cluster.restart(node, 'clean');
    } catch (error) {
      if (!(error instanceof CaseEnded) || error.ending.kind !== 'untestable') throw error;
      return await this.#rest(orRestMs);
    }
    this.counts.restarts++;
    return `restarted ${this.#named(node)}`;
  }

  async #isolate(victim: Victim, forMs: number): Promise<string> {
    const { cluster } = this.#parts;
    const node = await this.#nodeOf(victim);
    await cluster.isolate(node);
    await this.#wait(forMs);
    await cluster.rejoin(node);
    this.counts.isolations++;
    return `cut off ${this.#named(node)} for ${forMs} ms`;
  }

  async #rest(forMs: number): Promise<string> {
    await this.#wait(forMs);
    return `${forMs} ms without a fault`;
  }

  /**
   * In ZooKeeper mode a new controller does not know that a broker was away if that is back before the election. The broker would still
   * count as in sync, although it has lost records.
   */
  async #untilOutOfSync(node: number): Promise<void> {
    const { client, history, topic } = this.#parts;
    await this.#until(`broker ${node} is dead and still in sync`, async () => {
      const rows = await client.partitions(topic);
      return rows.length === history.acknowledged.length && rows.every((row) => !inSync(row).includes(node));
    });
  }

  async #pause(victim: Victim, forMs: number): Promise<string> {
    const { cluster } = this.#parts;
    const node = await this.#nodeOf(victim);
    await cluster.pause(node);
    await this.#wait(forMs);
    await cluster.resume(node);
    this.counts.pauses++;
    return `paused ${this.#named(node)} for ${forMs} ms`;
  }

  async #moveLeader(): Promise<string> {
    const { client, cluster, history, topic, random } = this.#parts;
    const partition = random(history.acknowledged.length);
    const from = await client.findLeader(topic, partition);
    const others = cluster.nodes.filter((node) => node !== from);
    const to = others[random(others.length)]!;
    await moveLeader(client, { topic, partition, to });
    this.counts.moves++;
    return `moved the leader of partition ${partition} from broker ${from} to broker ${to}`;
  }

  async #disturbLink(fault: Extract<Fault, { kind: 'cut' | 'slow' }>): Promise<string> {
    const { cluster, random } = this.#parts;
    const { controllers, zookeeper } = cluster;
    const nodes = [...cluster.nodes, ...controllers, zookeeper].filter((node) => node !== undefined);
    const [from] = nodes.splice(random(nodes.length), 1);
    const to = nodes[random(nodes.length)]!;
    const links = [[from!, to], ...(fault.kind === 'cut' && fault.isOneWay ? [] : [[to, from!]])] as [
      number,
      number,
    ][];
    for (const [a, b] of links) {
      if (fault.kind === 'cut') await cluster.cut(a, b);
      else await cluster.slow(a, b, fault.delayMs);
    }
    await this.#wait(fault.forMs);
    for (const [a, b] of links) await cluster.mend(a, b);
    const between = `${this.#named(from!)} ${links.length === 1 ? 'to' : 'and'} ${this.#named(to)}`;
    if (fault.kind === 'cut') this.counts.cuts++;
    else this.counts.slowLinks++;
    return fault.kind === 'cut'
      ? `cut the link ${between} for ${fault.forMs} ms`
      : `delayed the link ${between} by ${fault.delayMs} ms for ${fault.forMs} ms`;
  }

  async #nodeOf(victim: Victim): Promise<number> {
    const { cluster, client, history, topic, random } = this.#parts;
    if (victim === 'controller' && cluster.controllers.length > 0) return await this.#activeController();
    const zkController = victim === 'controller' ? await this.#zkController() : undefined;
    if (zkController !== undefined) return zkController;
    if (victim === 'leader') return await client.findLeader(topic, random(history.acknowledged.length));
    return cluster.nodes[random(cluster.nodes.length)]!;
  }

  /** In ZooKeeper mode: the broker that is the controller. */
  async #zkController(): Promise<number | undefined> {
    const { cluster, client } = this.#parts;
    return cluster.zookeeper === undefined ? undefined : await client.controller();
  }

  async #activeController(): Promise<number> {
    const { cluster, client, random } = this.#parts;
    const [only, ...others] = cluster.controllers;
    if (others.length === 0) return only!;
    if (cluster.hasOwnControllers) return cluster.controllers[random(cluster.controllers.length)]!;
    return await activeController(client, cluster.controllers);
  }

  #named(node: number): string {
    const { controllers, zookeeper } = this.#parts.cluster;
    if (node === zookeeper) return 'ZooKeeper';
    return `${controllers.includes(node) ? 'controller' : 'broker'} ${node}`;
  }

  async #wait(ms: number): Promise<void> {
    await perform(this.#parts.session.subject, 'time.advance', { ms });
  }

  /** Looks until it is so, or until a producer or reader has found a problem, after which nothing needs to recover. */
  async #until(what: string, isSo: () => Promise<boolean>): Promise<void> {
    const { client, history } = this.#parts;
    const look = async (): Promise<true | undefined> =>
      history.problems.length > 0 || (await isSo()) ? true : undefined;
    await client.until(what, look);
  }
}
