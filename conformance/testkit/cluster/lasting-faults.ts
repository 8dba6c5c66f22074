/**
 * Injects the faults of the *rounds*, in each of which one quick fault happens while clients work. One fault
 * replaces the one before without a repair in between, so this class remembers the stopped and paused nodes
 * and the cut links, and changes only the difference.
 *
 * A node that has ended by itself, or does not start again, ends the case as a crash.
 */
import type { CaseContext } from '../../case.ts';
import { CaseEnded, hasCause, OperationFailed } from '../../driver/endings.ts';
import type { BoundaryFault } from '../../driver/subject/boundary-faults.ts';
import type { Cluster } from '../../driver/subject/cluster.ts';
import type { PowerLoss } from '../../driver/subject/operations.ts';
import { AwayNodes } from './away-nodes.ts';
import type { ConcurrentClient } from './concurrent-client.ts';

/** The delay of what one node sends to another: 0 on a normal link, and `Infinity` on a cut one. */
export type DelayOf = (from: number, to: number) => number;

export class LastingFaults {
  /** The stopped and paused nodes. A node that is cut off still runs, and clients go on asking it. */
  readonly away = new AwayNodes();
  /** Whether the subject can cut and delay single links. */
  hasLinks = false;
  /** Whether a fault permits the node to exit or to fail to start, such as the loss of a service. */
  mayExit = (_node: number): boolean => false;
  /** The number of exits that `mayExit` has permitted. */
  excusedExits = 0;
  readonly #context: Pick<CaseContext, 'offers' | 'noteGap'>;
  readonly #cluster: Cluster;
  readonly #client: ConcurrentClient;
  readonly #delays = new Map<string, number>();
  readonly #atBoundaries: BoundaryFault[] = [];
  #isolated: readonly number[] = [];
  #starts: (() => boolean)[] = [];

  constructor(context: Pick<CaseContext, 'cluster' | 'offers' | 'noteGap'>, client: ConcurrentClient) {
    this.#context = context;
    this.#cluster = context.cluster;
    this.#client = client;
  }

  /** Whether the subject can cut links or isolate nodes. */
  get canCut(): boolean {
    return this.hasLinks || this.#context.offers('isolate');
  }

  /** The brokers that are neither stopped nor paused. */
  get running(): number[] {
    return this.away.runningAmong(this.#cluster.nodes);
  }

  /** Whether the node was killed or stopped, and no start has begun since. */
  isStopped(node: number): boolean {
    return this.away.has(node) && !this.isPaused(node);
  }

  isPaused(node: number): boolean {
    return this.away.lossOf(node) === 'pause';
  }

  /** Whether all starts of nodes that were begun have ended. */
  get haveStarted(): boolean {
    this.#starts = this.#starts.filter((isDone) => !isDone());
    return this.#starts.length === 0;
  }

  /**
   * Finds out whether links between the nodes can be cut. An adapter refuses to set links that the nodes do
   * not use.
   */
  async tryLinks(): Promise<void> {
    const [from, to] = this.#cluster.nodes;
    if (this.#context.offers('partition'))
      this.hasLinks = await this.#isSupported('cut links', this.#cluster.mend(from!, to!));
  }

  /** Ends the case if a node has ended by itself. One that had a reason to exit is started again. */
  async expectRunning(): Promise<void> {
    const { nodes, controllers, isAlive } = this.#cluster;
    const ended: number[] = [];
    for (const node of this.haveStarted ? [...nodes, ...controllers] : [])
      if (!this.away.has(node) && !(await isAlive(node))) ended.push(node);

    const node = ended.find((each) => !this.mayExit(each));
    if (node !== undefined)
      throw new CaseEnded({ kind: 'gone', how: 'crash', node, message: `node ${node} has ended by itself` });
    this.excusedExits += ended.length;
    await Promise.all(ended.map((each) => this.#start(each)));
  }

  /** Kills or cleanly stops those of the nodes that run. A subject without clean stops gets a kill. */
  async stop(nodes: readonly number[], how: 'kill' | 'clean' = 'kill', powerLoss?: PowerLoss): Promise<void> {
    const stop = async (node: number): Promise<void> => {
      if (this.isStopped(node)) return;
      const wasPaused = this.isPaused(node);
      this.away.add(node, how === 'kill' ? 'kill' : 'stop');
      if (wasPaused) await this.#cluster.resume(node);

      if (this.mayExit(node) && !(await this.#cluster.isAlive(node))) return void this.excusedExits++;
      if (how === 'kill' || !(await this.#isSupported('clean stops', this.#cluster.stop(node, how))))
        await this.#cluster.stop(node, 'kill', powerLoss);
      await this.#client.disconnect(node);
    };
    await Promise.all(nodes.map(stop));
  }

  /** Pauses these nodes. Where the subject offers no pause, it kills them. */
  async pause(nodes: readonly number[]): Promise<void> {
    if (!this.#context.offers('pause')) return await this.stop(nodes);
    const running = this.away.runningAmong(nodes);
    for (const node of running) this.away.add(node, 'pause');
    await Promise.all(running.map(this.#cluster.pause));
  }

  /** Resumes the node if it is paused. */
  async resume(node: number): Promise<void> {
    if (!this.isPaused(node)) return;
    this.away.remove(node);
    await this.#cluster.resume(node);
  }

  /** Cuts these nodes off from the others, and connects those that were cut off before. */
  async cutOff(nodes: readonly number[], delayOf: DelayOf = () => 0): Promise<void> {
    if (this.hasLinks)
      return await this.#setLinks((from, to) =>
        nodes.includes(from) === nodes.includes(to) ? delayOf(from, to) : Infinity,
      );
    const before = this.#isolated;
    this.#isolated = nodes.filter((node) => !this.isStopped(node));
    for (const node of this.#isolated) if (!before.includes(node)) await this.#cluster.isolate(node);
    for (const node of before) if (!this.#isolated.includes(node)) await this.#cluster.rejoin(node);
  }

  /**
   * Resumes and starts all other nodes. It does not wait for a start, which may need a node that is still
   * away.
   */
  async bringBackExcept(staying: readonly number[]): Promise<void> {
    for (const node of this.away.nodes) if (!staying.includes(node)) await this.resume(node);

    const { nodes, controllers } = this.#cluster;
    const isDue = (node: number): boolean => this.isStopped(node) && !staying.includes(node);
    const groups = [controllers.filter(isDue), nodes.filter(isDue)];
    for (const node of groups.flat()) this.away.remove(node);
    const startAll = async (): Promise<void> => {
      for (const group of groups) await Promise.all(group.map((node) => this.#start(node)));
    };
    this.#starts.push(this.#client.spawn(startAll));
  }

  /** Begins faults of a node's connections, disk or services, and remembers them. */
  async beginAtBoundaries(faults: readonly BoundaryFault[]): Promise<void> {
    for (const fault of faults) {
      await this.#cluster.beginFault(fault);
      this.#atBoundaries.push(fault);
    }
  }

  /** Ends all faults that `beginAtBoundaries` has begun. */
  async endAtBoundaries(): Promise<void> {
    for (const fault of this.#atBoundaries.splice(0)) await this.#cluster.endFault(fault);
  }

  /** Starts a node. A refused start ends the case as a crash, unless the node may exit. */
  async #start(node: number): Promise<void> {
    await this.#cluster.start(node).catch((error: unknown) => {
      if (!(error instanceof OperationFailed) || error.error.code !== 'START_REFUSED') throw error;
      if (this.mayExit(node)) return;
      const message = `a node did not start again: ${error.error.message}`;
      throw new CaseEnded({ kind: 'gone', how: 'crash', message });
    });
  }

  /**
   * Cuts, delays or mends each link whose delay has changed. New cuts come first, so that the cluster is not
   * whole in between.
   */
  async #setLinks(delayOf: DelayOf): Promise<void> {
    const { nodes, controllers, zookeeper, cut, slow, mend } = this.#cluster;
    const all = [...nodes, ...controllers, ...(zookeeper === undefined ? [] : [zookeeper])];
    const links = all.flatMap((from) =>
      all.filter((to) => to !== from).map((to) => ({ from, to, delayMs: delayOf(from, to) })),
    );
    const changed = links.filter(
      ({ from, to, delayMs }) => delayMs !== (this.#delays.get(`${from} ${to}`) ?? 0),
    );
    // The timeline shows the whole of a new cut, also the links that were cut before.
    const isNewCut = changed.some(({ delayMs }) => delayMs === Infinity);
    const changes = links.filter((link) => changed.includes(link) || (isNewCut && link.delayMs === Infinity));
    for (const { from, to, delayMs } of changes.sort((a, b) => b.delayMs - a.delayMs || 0)) {
      this.#delays.set(`${from} ${to}`, delayMs);
      if (delayMs === Infinity) await cut(from, to);
      else await (delayMs > 0 ? slow(from, to, delayMs) : mend(from, to));
    }
  }

  /**
   * Awaits an operation, and says whether the subject supports it. If not, the result notes that these faults
   * were left out.
   */
  async #isSupported(faults: string, operation: Promise<unknown>): Promise<boolean> {
    try {
      await operation;
      return true;
    } catch (error) {
      if (!hasCause(error, 'capability')) throw error;
      this.#context.noteGap('not-offered', `${faults}: ${(error as Error).message}`, []);
      return false;
    }
  }
}
