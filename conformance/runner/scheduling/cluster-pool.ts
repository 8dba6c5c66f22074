/**
 * Runs groups of cases on the clusters of a subject, as many at a time as the subject and the machine allow.
 *
 * Shape   the clusters together have as many nodes as the run has jobs, and start one after the other. While
 *         processors and memory have room, there are more of them, and their starts overlap: many brokers
 *         spend a start waiting for an election.
 * Units   real milliseconds.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Subject } from '../../driver/subject/operations.ts';
import { ClusterHost, type HostOptions } from '../execution/cluster-host.ts';
import type { RunOptions } from '../execution/run-options.ts';

/** However much room there is: nodes that all wait may all resume. */
const mostNodesPerJob = 6;
/** Until the load of a new node shows. */
const settleMs = 200;
/**
 * A cluster that waits for reuse takes processor time from the others: in this time about as much as a new
 * start.
 */
const longestIdleMs = 30_000;
/** A task may overtake so many others of its pass if that saves the start of a cluster. */
const mostOvertaken = 16;

/**
 * Work for one cluster. `run` returns `false` if it has done nothing, because the host cannot start a cluster
 * beside the others.
 */
export interface Task {
  readonly nodes: number;
  /** The number of its pass, from 0. */
  readonly pass: number;
  /** See `preferUrgent`. */
  readonly isUrgent?: boolean;
  /** No further cluster starts while it runs. */
  readonly runsAlone?: boolean;
  /** Whether it can use the cluster that this host already runs. */
  fits?(host: ClusterHost): boolean;
  /** No other task overtakes it. */
  readonly keepsPlace?: boolean;
  /** Whether other tasks have done its work meanwhile. */
  isDone?(): boolean;
  run(host: ClusterHost): Promise<boolean>;
}

export class ClusterPool {
  readonly first: ClusterHost;
  readonly #options: RunOptions & HostOptions;
  readonly #jobs: number;
  readonly #others = new Set<ClusterHost>();
  readonly #idle: ClusterHost[];
  readonly #idleSinceMs = new WeakMap<ClusterHost, number>();
  readonly #running = new Set<Promise<void>>();
  readonly #queue: Task[] = [];
  #nodes = 0;
  #openAnother: Subject['openAnother'];
  #isClosed = false;
  #prefersUrgent = false;
  readonly #begun = new Set<Task>();
  #settledAtMs = 0;
  #starting = 0;

  constructor(options: RunOptions & HostOptions, jobs: number) {
    this.#options = options;
    this.#jobs = jobs;
    this.first = new ClusterHost(options.subject, options);
    this.#idle = [this.first];
    this.#openAnother = jobs > 1 ? options.subject.openAnother : undefined;
  }

  /** Whether the subject can run further clusters beside the first. */
  get hasSeveralClusters(): boolean {
    return this.#openAnother !== undefined;
  }

  /** Adds a task during `runAll`, before those that have not started. */
  runNext(task: Task): void {
    this.#queue.unshift(task);
  }

  /** Adds a task during `runAll`, after all others. */
  runLast(task: Task): void {
    this.#queue.push(task);
  }

  /** Adds a task during `runAll`, after the others of its pass. */
  runAtEndOfPass(task: Task): void {
    this.#queue.splice(this.#queue.findLastIndex(({ pass }) => pass <= task.pass) + 1, 0, task);
  }

  /** From now on the urgent tasks come first, and one at a time starts even without room. */
  preferUrgent(): void {
    this.#prefersUrgent = true;
  }

  /**
   * Runs the tasks in their order as room allows, the first on the first host, and waits for all. None starts
   * once `mayGoOn` is false.
   */
  async runAll(tasks: readonly Task[], mayGoOn: () => boolean): Promise<void> {
    const queue = this.#queue;
    queue.push(...tasks);
    const hasNext = (): boolean => queue.length > 0 && mayGoOn();
    while (hasNext() || this.#running.size > 0) {
      if (this.#prefersUrgent) queue.sort((a, b) => Number(!a.isUrgent) - Number(!b.isUrgent));
      while (queue[0]?.isDone?.()) queue.shift();
      const next = this.#nextIndex();
      if (hasNext() && this.#admits(queue[next]!)) {
        this.#start(queue.splice(next, 1)[0]!);
        continue;
      }
      await this.#stopIdle(hasNext() ? longestIdleMs : 0);
      if (this.#running.size > 0)
        await Promise.race([...this.#running, ...(this.hasSeveralClusters ? [sleep(settleMs)] : [])]);
    }
  }

  /** Reports the exits of nodes that no case has reported, on the clusters that still run. */
  async reportExits(): Promise<void> {
    const hosts = [this.first, ...this.#others].filter(({ subject }) => subject.exits);
    await Promise.all(hosts.map(async ({ exits }) => await exits.endCluster()));
  }

  /** Stops the cluster of the first subject, which the caller opened, and all other subjects. */
  async close(): Promise<void> {
    this.#isClosed = true;
    for (const host of [this.first, ...this.#others]) host.close();
    await Promise.all([this.first.stop(), ...[...this.#others].map(async (host) => await this.#drop(host))]);
  }

  /** Returns the place of the first task in the queue, or of a near one that fits an idle cluster. */
  #nextIndex(): number {
    const [head] = this.#queue;
    if (!head || head.keepsPlace || (head.isUrgent && this.#prefersUrgent)) return 0;

    const savesStart = ({ pass, fits, isDone }: Task): boolean =>
      pass === head.pass && !isDone?.() && this.#idle.some((host) => fits?.(host));
    return Math.max(0, this.#queue.slice(0, mostOvertaken + 1).findIndex(savesStart));
  }

  /** Whether the task may start now, by the free hosts, the number of nodes and the load of the machine. */
  #admits({ nodes, isUrgent, keepsPlace, fits }: Task): boolean {
    if (this.#running.size === 0) return true;
    if (this.#idle.length === 0 && !this.hasSeveralClusters) return false;
    const begun = [...this.#begun];
    if (begun.some(({ runsAlone }) => runsAlone) && !this.#prefersUrgent) return false;
    if (keepsPlace && this.#idle.some((host) => fits?.(host))) return true;

    const total = this.#nodes + nodes;
    const isOnlyUrgent = isUrgent && this.#prefersUrgent && !begun.some((task) => task.isUrgent);
    const isDue = total <= this.#jobs || isOnlyUrgent;
    if (isDue && (this.#starting === 0 || this.#idle.length > 0)) return true;
    const isSettled = performance.now() >= this.#settledAtMs;
    return isSettled && total <= mostNodesPerJob * this.#jobs && (this.#options.hasRoom?.() ?? false);
  }

  /**
   * Starts a task without waiting for it, and queues it again if its host could not run it. A task that
   * throws stays among the running ones, so that `runAll` throws too.
   */
  #start(task: Task): void {
    this.#nodes += task.nodes;
    this.#begun.add(task);
    this.#settledAtMs = performance.now() + settleMs * task.nodes;
    const running: Promise<void> = this.#run(task).then((isDone) => {
      if (!isDone) this.runNext(task);
      this.#nodes -= task.nodes;
      this.#begun.delete(task);
      this.#running.delete(running);
    });
    running.catch(() => undefined);
    this.#running.add(running);
  }

  /**
   * Runs a task on an idle or a new host, and returns whether it was done. If not, the host is dropped, and
   * no further one is opened. Otherwise the host stops its cluster, if that was used, and becomes idle.
   */
  async #run(task: Task): Promise<boolean> {
    // The first host is never dropped, so it comes next. Otherwise the index is -1: the one that was used
    // last.
    const wanted = this.#idle.find((each) => task.fits?.(each)) ?? this.first;
    const [idle] = this.#idle.splice(this.#idle.indexOf(wanted), 1);
    const host = idle ?? (await this.#open());
    if (await task.run(host).finally(() => host.onStarted?.())) {
      // The first work leaves its cluster to the first cases.
      if (!host.isUnused && !host.isPassedOn) await host.stop();
      this.#idleSinceMs.set(host, performance.now());
      this.#idle.push(host);
      return true;
    }
    this.#openAnother = undefined;
    await this.#drop(host);
    return false;
  }

  /**
   * Opens another subject, and returns its host, which has no cluster yet. If the pool has closed meanwhile,
   * that subject is stopped at once.
   */
  async #open(): Promise<ClusterHost> {
    this.#starting++;
    const host = new ClusterHost(await this.#openAnother!(), this.#options);
    host.onStarted = () => {
      host.onStarted = undefined;
      this.#starting--;
    };
    this.#others.add(host);
    if (this.#isClosed) await this.close();
    return host;
  }

  /**
   * Drops the hosts that have been idle for this long. A subject that reuses its cluster would keep it
   * running. The first host stays for a task that comes back.
   */
  async #stopIdle(afterMs: number): Promise<void> {
    const hosts = this.#idle.filter(
      (host) => host !== this.first && performance.now() - this.#idleSinceMs.get(host)! >= afterMs,
    );
    for (const host of hosts) this.#idle.splice(this.#idle.indexOf(host), 1);
    await Promise.all(hosts.map(async (host) => await this.#drop(host)));
  }

  /** Stops the subject of a host other than the first, and forgets it. */
  async #drop(host: ClusterHost): Promise<void> {
    if (!this.#others.has(host)) return;
    // Until then `reportExits` must find the host.
    if (host.subject.exits && !this.#isClosed) await host.exits.endCluster();
    if (this.#others.delete(host)) await host.subject.stop();
  }
}
