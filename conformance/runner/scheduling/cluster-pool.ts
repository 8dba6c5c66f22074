/**
 * Decides how many clusters run at the same time, and which *host* runs the next group of tests. A host runs
 * one cluster at a time. More clusters finish a run sooner, but on an overloaded machine brokers miss their
 * deadlines.
 *
 * Tasks begin in their order. The clusters together have as many nodes as the run has jobs, besides one
 * cluster that only waits, and they start one after the other. A test with a fault waits for most of its
 * time, so while clusters start within two seconds there may be one for each job, however busy the machine
 * is. While processors and memory have room, there are more of them, and their starts overlap.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Subject } from '../../driver/subject/subject.ts';
import { ClusterHost, type HostOptions } from '../execution/cluster-host.ts';
import type { RunOptions } from '../execution/run-options.ts';

/** This limit holds however idle the machine is, because nodes that all wait may all resume at once. */
const mostNodesPerJob = 6;
/** A cluster that starts within this time needs little of the machine, and the machine is not overloaded. */
const quickStartMs = 2_000;
/** The load of a new node takes this time to show. */
const settleMs = 200;
/**
 * A cluster that waits for reuse takes processor time from the others: in this time about as much as a new
 * start.
 */
const longestIdleMs = 30_000;

/**
 * Work for one cluster. `run` returns `false` if it has done nothing, because the host cannot start a cluster
 * beside the others.
 */
export interface Task {
  readonly nodes: number;
  /** Whether it can use the cluster that this host already runs. */
  fits?(host: ClusterHost): boolean;
  /** Whether all that it still does on this host is to wait. Its nodes then keep no other task back. */
  onlyWaits?(host: ClusterHost): boolean;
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
  /** The running tasks that have a host. */
  readonly #hosts = new Map<Task, ClusterHost>();
  #settledAtMs = 0;
  #starting = 0;
  /** How long the newest host has taken to start its first cluster. */
  #lastStartMs = Infinity;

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

  /** Runs the tasks in their order as room allows, and waits for all. None starts once `mayGoOn` is false. */
  async runAll(tasks: readonly Task[], mayGoOn: () => boolean): Promise<void> {
    const queue = this.#queue;
    queue.push(...tasks);
    const hasNext = (): boolean => queue.length > 0 && mayGoOn();
    while (hasNext() || this.#running.size > 0) {
      while (queue[0]?.isDone?.()) queue.shift();
      if (hasNext() && (this.#isDue(queue[0]!) || queue[0]!.nodes <= this.#room())) {
        this.#start(queue.shift()!);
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

  /** Whether the task may start now even on a busy machine, by the number of nodes or of clusters. */
  #isDue({ nodes }: Task): boolean {
    if (this.#running.size === 0) return true;
    if (this.#idle.length === 0 && !this.hasSeveralClusters) return false;

    const waiting = [...this.#hosts].find(([each, host]) => each.onlyWaits?.(host))?.[0];
    const fitsInJobs =
      this.#nodes + nodes - (waiting?.nodes ?? 0) <= Math.max(this.#jobs, waiting ? nodes : 0);
    if (fitsInJobs) return this.#starting === 0 || this.#idle.length > 0;

    const isLight = this.#lastStartMs < quickStartMs && this.#options.hasMemory?.() === true;
    return isLight && this.#running.size < this.#jobs && this.#starting === 0;
  }

  /** Returns how many nodes the load of the machine allows in a further cluster. */
  #room(): number {
    const hasHost = this.#idle.length > 0 || this.hasSeveralClusters;
    const isSettled = performance.now() >= this.#settledAtMs;
    return hasHost && isSettled && this.#options.hasRoom?.() ? mostNodesPerJob * this.#jobs - this.#nodes : 0;
  }

  /**
   * Starts a task without waiting for it, and queues it again if its host could not run it. A task that
   * throws stays among the running ones, so that `runAll` throws too.
   */
  #start(task: Task): void {
    this.#nodes += task.nodes;
    this.#settledAtMs = performance.now() + settleMs * task.nodes;
    const running: Promise<void> = this.#run(task).then((isDone) => {
      if (!isDone) this.runNext(task);
      this.#nodes -= task.nodes;
      this.#hosts.delete(task);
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
    const host = this.#takeIdle(task) ?? (await this.#open());
    this.#hosts.set(task, host);
    if (await task.run(host).finally(() => host.onStarted?.())) {
      // An unused cluster stays for a later task.
      if (!host.isUnused) await host.stop();
      this.#idleSinceMs.set(host, performance.now());
      this.#idle.push(host);
      return true;
    }
    this.#openAnother = undefined;
    await this.#drop(host);
    return false;
  }

  /**
   * Takes the idle host whose cluster fits the task, or else another idle one. It leaves an unused cluster to
   * a later task that it fits, if a further host can be opened.
   */
  #takeIdle(task: Task): ClusterHost | undefined {
    const isReserved = (host: ClusterHost): boolean =>
      this.hasSeveralClusters && host.isUnused && this.#queue.some((later) => later.fits?.(host));
    const free = this.#idle.filter((host) => !isReserved(host));
    // The first host is never dropped, so it comes before the one that was used last.
    const host =
      this.#idle.find((each) => task.fits?.(each)) ?? free.find((each) => each === this.first) ?? free.at(-1);
    if (host) this.#idle.splice(this.#idle.indexOf(host), 1);
    return host;
  }

  /**
   * Opens another subject, and returns its host, which has no cluster yet. If the pool has closed meanwhile,
   * that subject is stopped at once.
   */
  async #open(): Promise<ClusterHost> {
    const beganMs = performance.now();
    this.#starting++;
    const host = new ClusterHost(await this.#openAnother!(), this.#options);
    host.onStarted = () => {
      host.onStarted = undefined;
      this.#starting--;
      this.#lastStartMs = host.hasStarted ? performance.now() - beganMs : Infinity;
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
    if (host.settings.isChanged) await host.restoreSettings();
    // Until then `reportExits` must find the host.
    if (host.subject.exits && !this.#isClosed) await host.exits.endCluster();
    if (this.#others.delete(host)) await host.subject.stop();
  }
}
