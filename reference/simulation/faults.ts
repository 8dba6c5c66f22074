/**
 * Carries out the planned faults: processes end and start again, stand still, lose links, get slow ones or
 * late messages, and get errors from their disks or from the remote tier. Brokers also start late, and lose
 * files.
 *
 *     const faults = new Faults({ cluster, plan, survivors, journal, counts });
 *     faults.start(1);    // every node is started here
 *     faults.turn();      // regularly: begins and ends faults that are due
 *     faults.repair();    // everything works again
 *
 * Shape   several faults can last at the same time, but only one of a process. One that cannot begin yet,
 *         because too many brokers would be away or because the process has another, waits until its own end.
 * Units   virtual milliseconds.
 * Errors  `Violation` if a node ends by itself or does not start again.
 */
import { apiKeys } from '../../spec/protocol/api-keys.ts';
import type { LinkName } from '../hosts/sim/faults.ts';
import type { SimCluster } from '../hosts/sim/sim-cluster.ts';
import { SIM_LOG_DIRECTORY } from '../hosts/sim/start-simulated.ts';
import type { CountName, Counts } from './counts.ts';
import { harmFiles } from './derived-files.ts';
import type { Journal } from './journal.ts';
import { DISK_CALLS, type FaultKind, type PlannedFault } from './planned-fault.ts';
import type { RunPlan } from './run-plan.ts';
import type { Survivors } from './survivors.ts';
import { Violation } from './violation.ts';

export interface FaultContext {
  readonly plan: RunPlan;
  readonly cluster: SimCluster;
  readonly survivors: Survivors;
  readonly journal: Journal;
  readonly counts: Counts;
}

type Settings = Readonly<Record<string, string>>;

interface Active {
  readonly untilMs: number;
  readonly end: () => void;
  /** The node whose process or disk it is. */
  readonly node?: number;
}

type Of<Kind extends FaultKind> = Extract<PlannedFault, { readonly kind: Kind }>;
type LinkFault = Of<'cut'> | Of<'slow'> | Of<'late'> | Of<'hold'>;

/** A process that has failed to start is started again so soon. */
const SOON_MS = 200;

export const countOfFault: Readonly<Record<FaultKind, CountName>> = {
  crash: 'crashes',
  pause: 'pauses',
  cut: 'cuts',
  slow: 'slowLinks',
  late: 'lateApis',
  hold: 'holds',
  disk: 'diskErrors',
  directory: 'failedDirectories',
  remote: 'remoteFaults',
  files: 'harmedFiles',
  start: 'lateStarts',
};

export class Faults {
  /** Those that have happened, with the time of their real beginning. */
  readonly begun: PlannedFault[] = [];
  readonly #cluster: SimCluster;
  readonly #plan: RunPlan;
  readonly #context: FaultContext;
  /** The settings for the next process of each node that has been started. */
  readonly #settings = new Map<number, Settings>();
  #waiting: readonly PlannedFault[];
  #active: Active[] = [];
  #links: LinkFault[] = [];
  /** The connections that each hold has caught. */
  readonly #held = new WeakMap<LinkFault, Set<number>>();
  #hasRemoteFault = false;

  constructor(context: FaultContext) {
    const { cluster, plan } = context;
    this.#cluster = cluster;
    this.#plan = plan;
    this.#context = context;
    this.#waiting = plan.faults.filter(({ kind }) => kind !== 'start');
  }

  /**
   * Starts a node for the first time, with these settings beside those of the plan. False if it is to start
   * later.
   */
  start(node: number, settings: Settings = {}): boolean {
    const late = this.#plan.faults.find(
      (fault): fault is Of<'start'> => fault.kind === 'start' && fault.node === node,
    );
    this.#settings.set(node, { ...this.#plan.config, ...late?.config, ...settings });
    if (late === undefined) this.#start(node);
    else {
      this.#active.push({ node, untilMs: late.untilMs, end: () => this.#startAgain(node) });
      this.#count(late);
    }
    return late === undefined;
  }

  /**
   * Stops a node in good order and starts it with other settings. False if that does not fit at this moment.
   */
  restart(node: number, settings: Settings): boolean {
    if (this.#isAffected(node) || !this.#context.survivors.mayEnd(node, false)) return false;
    this.#settings.set(node, { ...this.#plan.config, ...settings });
    this.#stop(node, 'clean', this.#nowMs);
    return true;
  }

  /** For a node that flushes all that it promises. False if it has another fault at this moment. */
  losePower(node: number, forMs: number): boolean {
    if (this.#isAffected(node) || !this.#cluster.node(node).alive) return false;
    this.#context.counts.crashes++;
    this.#stop(node, 'crash', this.#nowMs + forMs);
    return true;
  }

  turn(): void {
    const nowMs = this.#nowMs;
    this.#end((fault) => fault.untilMs <= nowMs);
    this.#checkAlive();
    if (this.#waiting.length === 0 || this.#waiting[0]!.fromMs > nowMs) return;
    this.#waiting = this.#waiting.filter((fault) => {
      if (fault.fromMs > nowMs) return true;
      if (fault.untilMs <= nowMs) return false;
      if (!this.#begin(fault)) return true;
      this.#count(fault);
      return false;
    });
  }

  repair(): void {
    this.#waiting = [];
    this.#end(() => true);
    this.#checkAlive();
  }

  get #nowMs(): number {
    return this.#cluster.now().monotonicMs;
  }

  #note(event: string): void {
    this.#context.journal.note(event);
  }

  #count(fault: PlannedFault): void {
    // A directory counts when the broker has got an error from it.
    if (fault.kind !== 'directory') this.#context.counts[countOfFault[fault.kind]]++;
    this.begun.push({ ...fault, fromMs: this.#nowMs });
  }

  #end(isOver: (fault: Active) => boolean): void {
    const over = this.#active.filter(isOver);
    this.#active = this.#active.filter((fault) => !isOver(fault));
    for (const { end } of over) end();
  }

  /** False if it does not fit at this moment. */
  #begin(fault: PlannedFault): boolean {
    if ('links' in fault) return this.#beginLinks(fault);
    if (fault.kind === 'remote') return this.#disturbRemoteTier(fault);
    if (fault.kind === 'start' || this.#isAffected(fault.node)) return false;
    if (fault.kind === 'files') return this.#harmFiles(fault);
    if (fault.kind === 'directory') return this.#failDirectory(fault);
    if (fault.kind === 'pause') return this.#pause(fault);
    return fault.kind === 'crash' ? this.#crash(fault) : this.#failDisk(fault);
  }

  #isAffected(node: number): boolean {
    return this.#active.some((fault) => fault.node === node);
  }

  #pause({ node, untilMs }: Of<'pause'>): boolean {
    const target = this.#cluster.node(node);
    target.paused = true;
    this.#note(`node ${node} is paused`);
    const end = (): void => {
      target.paused = false;
      this.#note(`node ${node} resumes`);
    };
    this.#active.push({ node, untilMs, end });
    return true;
  }

  #crash({ node, untilMs, how: wanted }: Of<'crash'>): boolean {
    const how = wanted === 'crash' && !this.#mayLoseBytes(node) ? 'kill' : wanted;
    if (!this.#context.survivors.mayEnd(node, how === 'crash')) return false;
    this.#stop(node, how, untilMs);
    return true;
  }

  #harmFiles({ node, untilMs, how, files, harm }: Of<'files'>): boolean {
    if (!this.#context.survivors.mayEnd(node, false)) return false;
    this.#stop(node, how, untilMs);
    harmFiles(this.#cluster.disk(node), files, harm);
    this.#note(`${harm === 'lose' ? 'lost' : 'damaged'} on node ${node}: ${files.join(', ')}`);
    return true;
  }

  /** In good order, with all bytes that the process wrote, or without those that it had not flushed. */
  #stop(node: number, how: Of<'crash'>['how'], untilMs: number): void {
    const { survivors, counts } = this.#context;
    this.#note(`node ${node} ends: ${how}`);
    this.#active.push({ node, untilMs, end: () => this.#startAgain(node) });
    this.#cluster.stopNode(node, how);
    this.#checkExit(node);
    survivors.ended(node, how === 'crash' && this.#plan.mode === 'kraft');
    if (how === 'crash') counts.powerFailures++;
  }

  /**
   * A controller of ZooKeeper mode does not learn that a broker has lost records, and may make it the leader
   * (KIP-966).
   */
  #mayLoseBytes(node: number): boolean {
    const { mode, brokers } = this.#plan;
    return node > brokers || (mode === 'kraft' && this.#context.survivors.mayEnd(node, true));
  }

  #start(node: number): void {
    const refused = this.#cluster.startNode(node, this.#settings.get(node)!);
    if (refused !== undefined) throw new Violation(`node ${node} does not start: ${refused}`);
  }

  #startAgain(node: number): void {
    this.#start(node);
    this.#context.survivors.started(node);
    this.#note(`node ${node} starts`);
  }

  /** A node that cannot write ends, or is ended, and starts again on a whole disk. */
  #failDisk({ node, untilMs, code, call, after, times }: Of<'disk'>): boolean {
    const { survivors } = this.#context;
    if (!survivors.mayEnd(node, false)) return false;
    const disk = this.#cluster.disk(node);
    const place = 'log.dirs' in this.#plan.config ? { under: SIM_LOG_DIRECTORY } : {};
    disk.inject({ code, call, after, times, ...place });
    const met = disk.faultsMet;
    this.#note(`the disk of node ${node} will answer ${code} to ${call}`);
    const end = (): void => {
      disk.clearFaults();
      if (disk.faultsMet === met) return;
      const { alive, exit } = this.#cluster.alive(node);
      this.#note(`the disk of node ${node} works again; ${exit ?? 'the node runs'}`);
      if (alive) this.#cluster.stopNode(node, 'kill');
      survivors.ended(node, false);
      this.#startAgain(node);
    };
    survivors.endangered(node);
    this.#active.push({ node, untilMs, end });
    return true;
  }

  /** The broker must keep running with its other directories. */
  #failDirectory({ node, untilMs, path, after, how }: Of<'directory'>): boolean {
    const { survivors, counts } = this.#context;
    if (!this.#cluster.node(node).accepts || !survivors.mayEnd(node, false)) return false;
    const disk = this.#cluster.disk(node);
    for (const call of DISK_CALLS) disk.inject({ code: 'EIO', under: path, call, after });
    const met = disk.faultsMet;
    this.#note(`the directory ${path} of node ${node} fails`);
    const end = (): void => {
      this.#note(`node ${node} ends for the repair of ${path}: ${how}`);
      this.#cluster.stopNode(node, how);
      this.#checkExit(node);
      if (disk.faultsMet > met) counts.failedDirectories++;
      disk.mend(path);
      survivors.ended(node, false);
      this.#startAgain(node);
    };
    survivors.endangered(node);
    this.#active.push({ node, untilMs, end });
    return true;
  }

  /** The tier has one fault at a time. */
  #disturbRemoteTier(fault: Of<'remote'>): boolean {
    if (this.#hasRemoteFault) return false;
    const { untilMs, only = ['all calls'], delayMs = 0, failPercent = 0 } = fault;
    this.#hasRemoteFault = true;
    this.#cluster.remote.set(fault);
    this.#note(
      `the remote tier is slower by ${delayMs} ms, and fails ${failPercent} % of ${only.join(', ')}`,
    );
    const end = (): void => {
      this.#hasRemoteFault = false;
      this.#cluster.remote.set({});
      this.#note('the remote tier works again');
    };
    this.#active.push({ untilMs, end });
    return true;
  }

  #beginLinks(fault: LinkFault): boolean {
    const { links, untilMs } = fault;
    this.#links.push(fault);
    this.#held.set(fault, new Set());
    this.#setLinks(links);
    this.#note(`${effectOf(fault)}: ${links.join(' ')}`);
    const end = (): void => {
      this.#links = this.#links.filter((one) => one !== fault);
      this.#setLinks(links);
      this.#note(`works again: ${links.join(' ')}`);
    };
    this.#active.push({ untilMs, end });
    return true;
  }

  /** Faults of one link add up. */
  #setLinks(changed: readonly LinkName[]): void {
    for (const link of changed) {
      const faults = this.#links.filter(({ links }) => links.includes(link));
      const lateApis = new Map<number, number>();
      let delayMs = 0;
      for (const fault of faults) {
        if (fault.kind === 'slow') delayMs += fault.delayMs;
        if (fault.kind !== 'late') continue;
        const key = apiKeys[fault.api];
        lateApis.set(key, (lateApis.get(key) ?? 0) + fault.delayMs);
      }
      const [from, to] = link.split('→').map(Number) as [number, number];
      const isCut = faults.some(({ kind }) => kind === 'cut');
      const holds = faults
        .filter((fault) => fault.kind === 'hold')
        .map((fault) => ({
          api: apiKeys[fault.api],
          isSingle: fault.isSingle,
          connections: this.#held.get(fault)!,
        }));
      this.#cluster.setLink(from, to, { isCut, delayMs, lateApis, holds });
    }
  }

  #checkAlive(): void {
    for (const node of this.#settings.keys()) {
      if (this.#isAffected(node) || this.#cluster.node(node).alive) continue;
      this.#checkExit(node);
      this.#active.push({ node, untilMs: this.#nowMs + SOON_MS, end: () => this.#startAgain(node) });
    }
  }

  /** A broker may end if ZooKeeper does not answer, or if the session of its last process has not ended. */
  #checkExit(node: number): void {
    const { exit } = this.#cluster.node(node);
    const hasZooKeeper = this.#plan.mode === 'zk' || this.#plan.mode === 'migration';
    if (exit === undefined || (hasZooKeeper && exit.startsWith('NodeUnavailable: '))) return;
    throw new Violation(
      exit.startsWith('Violation: ') ? exit.slice(11) : `node ${node} has ended by itself: ${exit}`,
    );
  }
}

function effectOf(fault: LinkFault): string {
  if (fault.kind === 'cut') return 'cut';
  if (fault.kind === 'hold')
    return `${fault.api} held on ${fault.isSingle ? 'one connection' : 'all connections'}`;
  return fault.kind === 'slow'
    ? `slower by ${fault.delayMs} ms`
    : `${fault.api} late by up to ${fault.delayMs} ms`;
}
