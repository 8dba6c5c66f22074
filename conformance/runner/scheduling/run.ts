/**
 * Runs the selected cases: each group on its own cluster, several clusters at a time if the subject supports
 * it.
 *
 * Shape   `new Run(options).go()`; `listener` receives every event, so that reports are written during the
 *         run.
 * Errors  `SubjectUnavailable` if the first cluster cannot be opened; later failures become verdicts.
 */

import type { CaseDefinition } from '../../case.ts';
import { digest } from '../../driver/chance.ts';
import { prefixOf } from '../../driver/subject/operations.ts';
import type { CaseResult, ClientCell, LeftOut, NotRun, OpenWait } from '../../judging/result.ts';
import { caseName } from '../../judging/result.ts';
import { type FaultsByKind, faultsByKind } from '../../judging/timeline/fault-counts.ts';
import { playsFault } from '../../judging/verdict/core-faults.ts';
import { isFirstTest } from '../../judging/verdict/first-tests.ts';
import { formFor, lackOf } from '../case-needs.ts';
import type { ClusterHost } from '../execution/cluster-host.ts';
import { AttemptsUnderWay } from '../execution/cut-off.ts';
import type { RunOptions } from '../execution/run-options.ts';
import { unservedLines } from '../execution/version-probe.ts';
import { type AxisValues, expandAxes, type Group, type Refusal, refusalOf, sizeOf } from '../plan.ts';
import { parsePatterns, selectedAxes, wantsAxis } from '../selection.ts';
import type { Planned } from './case-attempts.ts';
import { ClusterPool, type Task } from './cluster-pool.ts';
import { GroupOrder, type PlannedGroup } from './group-order.ts';
import { Jobs } from './jobs.ts';
import { leavesClusterIntact, selectedSituations } from './opening.ts';
import { bestValues, faultRounds, firstFailover, isOfCoreMechanism, isRestartOrWipe } from './order.ts';
import { CaseRunner, type Elsewhere } from './run-cases.ts';
import { RunRecord } from './run-record.ts';

/** The outcome of a run, from which the reports are made. */
export interface RunOutcome {
  readonly results: readonly CaseResult[];
  readonly leftovers: readonly string[];
  readonly stoppedEarly?: string;
  readonly notRun?: NotRun;
  /** Cases that ran with only some of their axis values, because the run was stopped. */
  readonly partly?: readonly string[];
  /** Cases that had begun when it was stopped. */
  readonly unfinished?: readonly string[];
  readonly openWaits?: readonly OpenWait[];
  readonly leftOut?: LeftOut;
  readonly faults?: FaultsByKind;
  readonly faultLimits?: readonly string[] | undefined;
  readonly clients?: readonly ClientCell[] | undefined;
}

/** A first cluster that takes more of the budget than this share is too costly to start others beside it. */
const slowStartShare = 0.12;
const shortRunMs = 300_000;

/** Whether the group is the short tests of the opening, or the fault that precedes them on their cluster. */
const passesFirstClusterOn = (group: PlannedGroup, place: number): boolean =>
  group.isOpening === true && (group.shared ? !group.isWaiting : place === 0 && group.fault !== undefined);

export class Run {
  readonly #options: RunOptions;
  readonly #record: RunRecord;
  readonly #cases: CaseRunner;
  readonly #jobs: number;
  readonly #pool: ClusterPool;
  readonly #order: GroupOrder;
  readonly #underWay = new AttemptsUnderWay();
  /** The selected values of each case that has begun. */
  readonly #values = new Map<string, readonly AxisValues[]>();
  /** Cases with their axis values. A later pass can begin on another cluster before they have a result. */
  readonly #taken = new Set<string>();
  /** Some subjects have several brokers even if one is asked for. */
  #leastNodes = 1;
  #lastBriefPass = 0;
  #startsSlowly = false;

  constructor(options: RunOptions) {
    const { subject, seed } = options;
    this.#options = options;
    this.#jobs = subject.clock === 'virtual' ? 1 : Math.max(1, options.jobs);
    this.#record = new RunRecord(options);
    this.#pool = new ClusterPool(
      { ...options, onClusterEnd: this.#record.laterExits.noteClusterEnd },
      this.#jobs,
    );
    this.#order = new GroupOrder(options, this.#pool, this.#jobs);
    // A running broker may have topics of an earlier run, so names contain time and process id. On a
    // simulated one only the seed counts.
    const salt = subject.clock === 'real' && !subject.virtualMs ? `${Date.now()}-${process.pid}` : '';
    const prefix = `${prefixOf(subject.limits)}${digest(`${seed}${salt}`).slice(0, 8)}-`;
    const jobs = new Jobs(this.#jobs, options.hasRoom ?? (() => false));
    this.#record.lateWaits.onLate = () => this.#pool.preferUrgent();
    this.#cases = new CaseRunner({
      options: { ...options, listener: { ...options.listener, failing: this.#record.announce } },
      record: this.#record,
      jobs,
      underWay: this.#underWay,
      prefix,
      endMsOf: (each) => this.#endMsOf(each),
    });
  }

  /**
   * Returns when the rounds of faults must end under a budget, and `undefined` for other cases. They get most
   * of it, and a smaller share where no other case can run beside them.
   */
  #endMsOf({ id }: CaseDefinition): number | undefined {
    const { endMs, cases } = this.#options;
    if (id !== faultRounds || endMs === undefined) return undefined;
    const share = this.#pool.hasSeveralClusters || cases.length === 1 ? 0.95 : 0.7;
    return performance.now() + share * (endMs - performance.now());
  }

  /**
   * Runs all cases that the subject admits, records the others as skipped, stops the clusters, and returns
   * the outcome. It throws `SubjectUnavailable` if the first cluster does not start.
   */
  async go(): Promise<RunOutcome> {
    const { subject, claims, allowCrash, cases } = this.#options;
    const refused: [CaseDefinition, Refusal][] = [];
    const forms = cases.map((definition) => formFor(definition, subject));
    const admitted = forms.filter((definition, at) => {
      const refusal =
        refusalOf(definition, subject, { ...claims, allowCrash }) ??
        this.#refusalOfFallback(definition, cases[at]!);
      if (refusal) refused.push([definition, refusal]);
      return refusal === undefined;
    });
    for (const [{ id }] of refused) this.#options.listener.expanded?.(id, 0);

    try {
      const passes = this.#options.plan?.(admitted) ?? [{ cases: admitted, isBrief: false }];
      this.#lastBriefPass = passes.findLastIndex(({ isBrief }) => isBrief);
      await this.#runGroups(this.#order.ofPasses(passes));

      const openWaits = this.#record.lateWaits.open;
      const keepsTopics = !subject.discardsStorage && !subject.openAnother;
      if (subject.clock === 'real' && this.#record.isCutOff)
        await this.#underWay.end(this.#record.hasFailedFast && !keepsTopics);
      await this.#pool.reportExits();
      for (const [definition, refusal] of refused) this.#record.refuse(definition, {}, refusal);
      // An attempt that still awaits a restart or a repetition counts, but its case is not complete.
      const partly = this.#options.plan ? this.#partlyRunCases() : [];
      const notRun = this.#record.close();
      const { results, leftovers, stoppedEarly, unfinished } = this.#record;
      const faults = faultsByKind(this.#record.controlCalls, subject);
      return {
        results,
        ...(Object.values(faults).some(Boolean) && { faults, faultLimits: subject.faultLimits }),
        leftovers: keepsTopics ? [...leftovers].sort() : [],
        ...(stoppedEarly === undefined ? {} : { stoppedEarly }),
        ...(notRun === undefined ? {} : { notRun }),
        ...(partly.length === 0 ? {} : { partly }),
        ...(unfinished.length === 0 ? {} : { unfinished }),
        ...(openWaits.length === 0 ? {} : { openWaits }),
      };
    } finally {
      await this.#pool.close();
    }
  }

  /** Refuses the fallback of a case if it has none of the selected situations. */
  #refusalOfFallback(form: CaseDefinition, original: CaseDefinition): Refusal | undefined {
    const reason = form.axes?.situation && lackOf(original, this.#options.subject);
    return reason && selectedSituations(form, this.#options).length === 0
      ? { verdict: 'untestable', cause: 'capability', reason }
      : undefined;
  }

  /** Returns the ids of the begun cases that lack a result for some of their selected values. */
  #partlyRunCases(): string[] {
    const lacking = [...this.#values].filter(([id, values]) =>
      values.some((axis) => !this.#record.has(id, axis)),
    );
    return lacking.map(([id]) => id).sort();
  }

  /** Returns how many cases of the group may run at the same time. */
  #widthOf({ shared, secured }: Group): number {
    return shared && !secured ? this.#jobs : 1;
  }

  /**
   * Starts the first cluster, probes its versions, and runs all groups in the pool until they are done or the
   * run is stopped.
   */
  async #runGroups(groups: readonly PlannedGroup[]): Promise<void> {
    const { first } = this.#pool;
    const { failFast, endMs = Infinity, subject } = this.#options;
    const begin = this.#order.ofFirstCluster(groups);

    // The subject is opened even if no case can run, because the report's header describes it.
    const roundTripMs = await first.start(
      begin?.config ?? {},
      begin?.nodes,
      begin?.controllers,
      begin?.secured,
    );
    this.#options.listener.opened(first.session, roundTripMs);
    if ((begin?.nodes ?? 1) === 1) this.#leastNodes = first.session.nodes.length;

    this.#startsSlowly = subject.clock === 'real' && performance.now() > slowStartShare * endMs;

    const tasks = this.#order.afterFirstStart(groups, begin, this.#startsSlowly).map((group, place) => ({
      ...this.#taskOf(group, async (host) => await this.#runGroup(host, group)),
      fits: (host: ClusterHost) => this.#needsNoStart(host, group),
      keepsPlace: group.isOpening === true,
      runsAlone: this.#startsSlowly && passesFirstClusterOn(group, place),
      isUrgent: group.isBrief && group.cases.some(isRestartOrWipe),
      isDone: () => group.cases.every(({ id }) => this.#isTaken(id)),
    }));
    if (tasks.length > 0) await this.#orInterrupted(first.probeVersions());
    const ofProbe = this.#tasksOfProbe();
    // A small fault must not end the run before the selected cases.
    const all = failFast ? [...tasks, ...ofProbe] : [...tasks.slice(0, 1), ...ofProbe, ...tasks.slice(1)];
    await this.#orInterrupted(this.#pool.runAll(all, () => this.#record.mayGoOn()));
  }

  /** Whether the group can run on the cluster that the host already has. */
  #needsNoStart(
    host: ClusterHost,
    { config, nodes, controllers, secured, isOpening }: PlannedGroup,
  ): boolean {
    const isUsable = host.isUnused || host.subject.reusesClusters || (host.isPassedOn && isOpening);
    return isUsable === true && host.fits(config, Math.max(nodes, this.#leastNodes), controllers, secured);
  }

  /**
   * Reports what the probe has found. If its case has failed and was not selected, returns the tasks that run
   * it for its evidence, except in a shard.
   */
  #tasksOfProbe(): Task[] {
    const { probe, isShard, cases, listener } = this.#options;
    if (!probe) return [];
    for (const topic of probe.leftovers) this.#record.leftovers.add(topic);
    const definition = probe.failed[0]?.definition;
    if (!definition || !this.#record.mayGoOn()) return [];
    for (const line of unservedLines(this.#pool.first.session)) listener.note(line);
    const isSelected = cases.some(({ id }) => id === definition.id);
    if (isSelected || !isShard) this.#record.addProbed(probe.failed);
    if (isSelected || isShard) return [];
    listener.expanded?.(definition.id, probe.failed.length);
    return this.#order
      .ofPass({ cases: [definition], isBrief: false })
      .map((group) => this.#taskOf(group, async (host) => await this.#runPart(host, group, probe.failed)));
  }

  /**
   * Makes a task of the pool from work for a group. It discards the cluster afterwards if a case may damage
   * it.
   */
  #taskOf(group: PlannedGroup, work: Task['run']): Task {
    const run: Task['run'] = async (host) => {
      const isDone = await work(host);
      if (group.cases.some(({ mayDamage }) => mayDamage)) await host.discard();
      return isDone;
    };
    return { nodes: Math.max(this.#leastNodes, sizeOf(group)), pass: group.pass, run };
  }

  /**
   * Returns the functions by which cases of the group go to another cluster or are postponed, where the run
   * permits that.
   */
  #elsewhereOf(group: PlannedGroup): Elsewhere {
    const handOver = (planned: readonly Planned[]): void => {
      if (planned.length > 0)
        this.#pool.runNext(this.#taskOf(group, async (host) => await this.#runPart(host, group, planned)));
    };
    return {
      ...(this.#pool.hasSeveralClusters && { handOver }),
      ...(group.isBrief && { postpone: this.#postponeOf(group) }),
    };
  }

  /**
   * Returns a function that collects postponed cases of the group in a task after the brief passes. A
   * confirmed lack of failover shortens the waits of many cases, so its repetition stays in its own pass.
   */
  #postponeOf(group: PlannedGroup): (planned: Planned) => void {
    const pass = group.cases.some(({ id }) => id === firstFailover) ? group.pass : this.#lastBriefPass;
    const later = { ...group, isBrief: false, pass };
    let batch: Planned[] | undefined;
    return (planned) => {
      if (batch) return void batch.push(planned);
      const own = [planned];
      batch = own;
      const work: Task['run'] = async (host) => {
        batch = undefined;
        return await this.#runPart(host, later, own);
      };
      this.#pool.runAtEndOfPass(this.#taskOf(later, work));
    };
  }

  /**
   * Adds a last task that runs half of the queue on a further cluster, for cases that run one after the
   * other. It does nothing for a shared group, a single case, or a subject with only one cluster.
   */
  #spreadOverClusters(group: PlannedGroup, queue: Planned[]): void {
    if (!this.#pool.hasSeveralClusters || group.shared || queue.length < 2) return;
    const work: Task['run'] = async (host) => {
      const why = await host.prepare(group.config, group.nodes, group.controllers, group.secured);
      if (why !== undefined) return host.hasStarted;
      const half = queue.splice(Math.floor(queue.length / 2));
      if (queue.length > 0) this.#pool.runLast(task);
      await this.#cases.runAll(host, half, 1, this.#elsewhereOf(group), (own) =>
        this.#spreadOverClusters(group, own),
      );
      return true;
    };
    const task: Task = { ...this.#taskOf(group, work), isDone: () => queue.length === 0 };
    this.#pool.runLast(task);
  }

  /**
   * Runs cases that were handed over or postponed on a new cluster. If that does not start, it records them
   * as left out, and still returns `true`. It returns `false` only if the host has never started a cluster,
   * so that another host has to run them.
   */
  async #runPart(host: ClusterHost, group: PlannedGroup, planned: readonly Planned[]): Promise<boolean> {
    await host.discard();
    const why = await host.prepare(group.config, group.nodes, group.controllers, group.secured);
    if (why !== undefined && !host.hasStarted) return false;
    if (why !== undefined) this.#cases.leaveOut(host, planned, why);
    else await this.#cases.runAll(host, planned, this.#widthOf(group), this.#elsewhereOf(group));
    return true;
  }

  /**
   * Prepares the group's cluster and runs its remaining cases, or records why they cannot run. Returns
   * `false` if another host has to run the group. In a brief pass on several clusters, a failed start only
   * leaves the cases to the last pass.
   */
  async #runGroup(host: ClusterHost, group: PlannedGroup): Promise<boolean> {
    const { cases, isBrief, config, nodes, controllers, secured } = group;
    const open = cases.filter(({ id }) => !this.#isTaken(id));
    if (open.length === 0) return true;

    const gone = this.#record.goneReason;
    if (gone !== undefined) {
      for (const definition of open) this.#record.refuseAsGone(definition, {}, gone);
      return true;
    }

    const takesOver = host.isPassedOn && !host.subject.reusesClusters && this.#needsNoStart(host, group);
    host.isPassedOn = false;
    const why = takesOver ? undefined : await host.prepare(config, nodes, controllers, secured);
    if (why !== undefined && !host.hasStarted) {
      // The first cluster has started without settings. If this one cannot, the subject may have a fixed port
      // or folder.
      const hasSettings = Object.keys(config).length > 0;
      if (!hasSettings || (await host.prepare({})) !== undefined) return false;
    }
    if (why !== undefined && isBrief && this.#pool.hasSeveralClusters && this.#record.mayGoOn()) {
      // The other clusters may have slowed it down. The last pass has its cases too.
      this.#options.listener.note(`A cluster did not start, so its cases are postponed: ${why}`);
      return true;
    }
    if (why !== undefined) {
      for (const definition of open) this.#record.notStarted(definition, why);
      return true;
    }

    const planned = open.flatMap((definition) => this.#takeOpenValues(host, definition, group));
    const elsewhere = this.#elsewhereOf(group);
    if (group.sharesFaults) await this.#cases.runWithSharedFaults(host, planned, elsewhere);
    else
      await this.#cases.runAll(host, planned, this.#widthOf(group), elsewhere, (queue) =>
        this.#spreadOverClusters(group, queue),
      );

    host.isPassedOn = this.#mayPassOn(host, group, planned);
    return true;
  }

  /** Whether the cluster on which these tests of the opening have run can serve its next group. */
  #mayPassOn(host: ClusterHost, group: PlannedGroup, planned: readonly Planned[]): boolean {
    const isRunning = host.subject.clock === 'real' && host.runs() && !host.loss;
    if (!isRunning || !group.isOpening || !leavesClusterIntact(group)) return false;

    // The topics of the short tests slow a cluster down, so a quick start is the better choice.
    if (group.shared) return this.#startsSlowly;
    return planned.every(({ definition, axis }) => this.#record.hasPassed(definition.id, axis));
  }

  /** Whether all selected values of the case have been taken to run, or it was recorded without running. */
  #isTaken(id: string): boolean {
    return (
      this.#values.get(id)?.every((axis) => this.#taken.has(caseName(id, axis))) ?? this.#record.has(id, {})
    );
  }

  /**
   * Returns the selected values of a case that are still to run, in a brief pass only the best, and marks
   * them as taken. A case that has none on this subject is recorded as skipped.
   */
  #takeOpenValues(host: ClusterHost, definition: CaseDefinition, group: PlannedGroup): Planned[] {
    const { isBrief, fault } = group;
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
    this.#values.set(definition.id, wanted);
    const ofFault = fault && wanted.filter((axes) => playsFault({ caseId: definition.id, axes }, fault));
    const open = (ofFault ?? (isBrief ? bestValues(definition, wanted) : wanted)).filter(isOpen);
    for (const axis of open) this.#taken.add(caseName(definition.id, axis));
    const withoutRestart = group.isOpening && !this.#hasTimeForRestartOf(definition);
    return open.map((axis) => ({ definition, axis, ...(withoutRestart && { isWorkload: false }) }));
  }

  /** Whether a short test of the opening keeps its data for a restart, which takes time from the faults. */
  #hasTimeForRestartOf(definition: CaseDefinition): boolean {
    const { endMs = Infinity } = this.#options;
    if (this.#startsSlowly) return false;
    return endMs > shortRunMs || isFirstTest(definition.id) || isOfCoreMechanism(definition);
  }

  /**
   * Waits for the work, or until the run is cut off, which it notes in the record. It does not cancel
   * the work.
   */
  async #orInterrupted(working: Promise<unknown>): Promise<void> {
    const { signal } = this.#record;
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
