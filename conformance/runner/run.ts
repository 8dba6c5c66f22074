/**
 * Runs the selected cases: each group on its own cluster, several clusters at a time if the subject supports it.
 *
 * Shape   `new Run(options).go()`; `listener` receives every event, so that reports are written during the run.
 * Errors  `SubjectUnavailable` if the first cluster cannot be opened; later failures become verdicts.
 */

import type { CaseDefinition } from '../case.ts';
import { digest } from '../driver/chance.ts';
import { prefixOf } from '../driver/operations.ts';
import type { Planned } from './case-attempts.ts';
import { formFor } from './case-needs.ts';
import { caseName } from './case-result.ts';
import type { ClusterHost } from './cluster-host.ts';
import { ClusterPool, type Task } from './cluster-pool.ts';
import { recordedDurations } from './durations.ts';
import { expectedMsOf, inRunningOrder } from './group-order.ts';
import { Jobs } from './jobs.ts';
import {
  type AxisValues,
  expandAxes,
  type Group,
  groupCases,
  parsePatterns,
  type Refusal,
  refusalOf,
  selectedAxes,
  sizeOf,
  wantsAxis,
} from './plan.ts';
import type { CaseResult, ClientCell, LeftOut, NotRun } from './result.ts';
import type { Round } from './rounds.ts';
import { CaseRunner, type HandOver } from './run-cases.ts';
import type { RunOptions } from './run-options.ts';
import { RunRecord } from './run-record.ts';
import { unservedLines } from './version-probe.ts';

/** The outcome of a run, from which the reports are made. */
export interface RunOutcome {
  readonly results: readonly CaseResult[];
  readonly leftovers: readonly string[];
  readonly stoppedEarly?: string;
  readonly notRun?: NotRun;
  /** Cases that ran with the first value of each axis only, because the run was stopped. */
  readonly partly?: readonly string[];
  readonly leftOut?: LeftOut;
  readonly clients?: readonly ClientCell[] | undefined;
}

/** A group of a round. */
interface PlannedGroup extends Group {
  readonly isBrief: boolean;
  readonly expectedMs: number;
}

const isOrdinary = ({ config, controllers, secured }: Group): boolean =>
  Object.keys(config).length === 0 && controllers === undefined && !secured;

export class Run {
  readonly #options: RunOptions;
  readonly #record: RunRecord;
  readonly #cases: CaseRunner;
  readonly #jobs: number;
  readonly #pool: ClusterPool;
  /** Cases of which a later round runs the other axis values. */
  readonly #partly = new Set<string>();
  /** Cases with their axis values. A later round can begin on another cluster before they have a result. */
  readonly #taken = new Set<string>();
  /** Some subjects have several brokers even if one is asked for. */
  #leastNodes = 1;

  constructor(options: RunOptions) {
    const { subject, seed } = options;
    this.#options = options;
    this.#jobs = subject.clock === 'virtual' ? 1 : Math.max(1, options.jobs);
    this.#record = new RunRecord(options);
    this.#pool = new ClusterPool(options, this.#jobs);
    // A running broker may have topics of an earlier run, so names contain time and process id. On a simulated one only the seed counts.
    const salt = subject.clock === 'real' ? `${Date.now()}-${process.pid}` : '';
    const prefix = `${prefixOf(subject.limits)}${digest(`${seed}${salt}`).slice(0, 8)}-`;
    const jobs = new Jobs(this.#jobs, options.hasRoom ?? (() => false));
    this.#cases = new CaseRunner({ options, record: this.#record, jobs, prefix });
  }

  async go(): Promise<RunOutcome> {
    const { subject, claims, allowCrash, cases } = this.#options;
    const refused: [CaseDefinition, Refusal][] = [];
    const forms = cases.map((definition) => formFor(definition, subject));
    const admitted = forms.filter((definition) => {
      const refusal = refusalOf(definition, subject, { ...claims, allowCrash });
      if (refusal) refused.push([definition, refusal]);
      return refusal === undefined;
    });
    for (const [{ id }] of refused) this.#options.listener.expanded?.(id, 0);
    try {
      const rounds = this.#options.plan?.(admitted) ?? [{ cases: admitted, isBrief: false }];
      await this.#runRounds(rounds.map((round) => this.#groupsOf(round)));
      for (const [definition, refusal] of refused) this.#record.refuse(definition, {}, refusal);
      const { results, leftovers, stoppedEarly } = this.#record;
      const notRun = this.#record.close();
      return {
        results,
        leftovers: [...leftovers].sort(),
        ...(stoppedEarly === undefined ? {} : { stoppedEarly }),
        ...(notRun === undefined ? {} : { notRun }),
        ...(this.#partly.size === 0 ? {} : { partly: [...this.#partly].sort() }),
      };
    } finally {
      await this.#pool.close();
    }
  }

  #groupsOf({ cases, isBrief }: Round): PlannedGroup[] {
    const { subject, durations = recordedDurations } = this.#options;
    return groupCases(cases, subject, this.#jobs > 1).map((group) => ({
      ...group,
      isBrief,
      expectedMs: expectedMsOf(group, durations, this.#widthOf(group)),
    }));
  }

  #widthOf({ shared, secured }: Group): number {
    return shared && !secured ? this.#jobs : 1;
  }

  async #runRounds(rounds: readonly (readonly PlannedGroup[])[]): Promise<void> {
    const { first } = this.#pool;
    const { probe, failFast } = this.#options;
    // The probe needs an ordinary cluster.
    const begin = rounds
      .flat()
      .slice(0, 1)
      .find((group) => (probe?.isDone ?? true) || isOrdinary(group));
    // The subject is opened even if no case can run, because the report's header describes it.
    const roundTripMs = await first.start(
      begin?.config ?? {},
      begin?.nodes,
      begin?.controllers,
      begin?.secured,
    );
    this.#options.listener.opened(first.session, roundTripMs);
    if (begin?.nodes === 1) this.#leastNodes = first.session.nodes.length;
    const isReal = first.subject.clock === 'real';
    const tasks = rounds
      .flatMap((groups) => (isReal ? inRunningOrder(groups, this.#pool.hasSeveralClusters) : groups))
      .map((group) => this.#taskOf(group, async (host) => await this.#runGroup(host, group)));
    if (tasks.length > 0) await this.#orInterrupted(first.probeVersions());
    const ofProbe = this.#tasksOfProbe();
    // A small fault must not end the run before the selected cases.
    const all = failFast ? [...tasks, ...ofProbe] : [...tasks.slice(0, 1), ...ofProbe, ...tasks.slice(1)];
    await this.#orInterrupted(this.#pool.runAll(all, () => this.#record.mayGoOn()));
  }

  /** Reports what the probe has found, also if its case was not selected. */
  #tasksOfProbe(): Task[] {
    const { probe, isShard, cases, listener } = this.#options;
    if (!probe) return [];
    for (const topic of probe.leftovers) this.#record.leftovers.add(topic);
    const definition = probe.failed[0]?.definition;
    if (!definition || !this.#record.mayGoOn()) return [];
    for (const line of unservedLines(this.#pool.first.session)) listener.note(line);
    if (isShard || cases.some(({ id }) => id === definition.id)) return [];
    listener.expanded?.(definition.id, probe.failed.length);
    return this.#groupsOf({ cases: [definition], isBrief: false }).map((group) =>
      this.#taskOf(group, async (host) => await this.#runPart(host, group, probe.failed)),
    );
  }

  #taskOf(group: PlannedGroup, work: Task['run']): Task {
    const run: Task['run'] = async (host) => {
      const isDone = await work(host);
      if (group.cases.some(({ mayDamage }) => mayDamage)) await host.discard();
      return isDone;
    };
    return { nodes: Math.max(this.#leastNodes, sizeOf(group)), expectedMs: group.expectedMs, run };
  }

  /** A run with a plan keeps its order. */
  #handOverOf(group: PlannedGroup): HandOver | undefined {
    if (!this.#pool.hasSeveralClusters || this.#options.plan) return undefined;
    return (planned) => {
      if (planned.length > 0)
        this.#pool.runNext(this.#taskOf(group, async (host) => await this.#runPart(host, group, planned)));
    };
  }

  /** Like `#runGroup`, for cases that another cluster has handed over. */
  async #runPart(host: ClusterHost, group: PlannedGroup, planned: readonly Planned[]): Promise<boolean> {
    await host.discard();
    const why = await host.prepare(group.config, group.nodes, group.controllers, group.secured);
    if (why !== undefined && !host.hasStarted) return false;
    if (why !== undefined) this.#cases.leaveOut(host, planned, why);
    else await this.#cases.runAll(host, planned, this.#widthOf(group), this.#handOverOf(group));
    return true;
  }

  /** Returns `false` if another host has to run the group. */
  async #runGroup(host: ClusterHost, group: PlannedGroup): Promise<boolean> {
    const { cases, isBrief, config, nodes, controllers, secured } = group;
    const open = cases.filter(({ id }) => isBrief || !this.#isWhole(id));
    if (open.length === 0) return true;
    const gone = this.#record.goneReason;
    if (gone !== undefined) {
      for (const definition of open) this.#record.refuseAsGone(definition, {}, gone);
      return true;
    }
    const why = await host.prepare(config, nodes, controllers, secured);
    // The first cluster has started like this, so the subject may have a fixed port or folder.
    if (why !== undefined && !host.hasStarted && Object.keys(config).length === 0) return false;
    if (why !== undefined) {
      for (const definition of open) this.#record.notStarted(definition, why);
      return true;
    }
    const planned = open.flatMap((definition) => this.#expand(host, definition, isBrief));
    const handOver = this.#handOverOf(group);
    if (group.sharesFaults) await this.#cases.runWithSharedFaults(host, planned, handOver);
    else await this.#cases.runAll(host, planned, this.#widthOf(group), handOver);
    if (!isBrief && this.#record.mayGoOn()) for (const { id } of open) this.#partly.delete(id);
    return true;
  }

  /** Whether an earlier round ran the case with all its values. */
  #isWhole(id: string): boolean {
    return !this.#partly.has(id) && this.#record.results.some(({ caseId }) => caseId === id);
  }

  /** The values that are still to run; in a brief round only the first. */
  #expand(host: ClusterHost, definition: CaseDefinition, isBrief: boolean): Planned[] {
    const values = expandAxes(definition, host.session);
    if (!Array.isArray(values)) {
      this.#options.listener.expanded?.(definition.id, 0);
      if (!this.#record.has(definition.id, {})) this.#record.refuse(definition, {}, values as Refusal);
      return [];
    }
    const skip = parsePatterns(this.#options.skip ?? [], 'result');
    const wanted = selectedAxes(parsePatterns(this.#options.select), definition, values).filter(
      (axis) => !wantsAxis(skip, definition.id, axis),
    );
    this.#options.listener.expanded?.(definition.id, wanted.length);
    const isOpen = (axis: AxisValues): boolean => !this.#taken.has(caseName(definition.id, axis));
    if (isBrief && wanted.slice(1).some(isOpen)) this.#partly.add(definition.id);
    const open = (isBrief ? wanted.slice(0, 1) : wanted).filter(isOpen);
    for (const axis of open) this.#taken.add(caseName(definition.id, axis));
    return open.map((axis) => ({ definition, axis }));
  }

  /** Waits for the work or for an interruption, after which the report is written at once. */
  async #orInterrupted(working: Promise<unknown>): Promise<void> {
    const { signal } = this.#options;
    if (!signal) return void (await working);
    let interrupted = (): void => undefined;
    await new Promise<void>((resolve, reject) => {
      interrupted = resolve;
      signal.addEventListener('abort', interrupted, { once: true });
      if (signal.aborted) resolve();
      working.then(() => resolve(), reject);
    }).finally(() => signal.removeEventListener('abort', interrupted));
    this.#record.mayGoOn();
  }
}
