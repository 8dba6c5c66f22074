/**
 * Runs the selected cases in the order of run-list.ts: each entry on its own cluster, several clusters at a
 * time if the subject supports it.
 *
 * Shape   `new Run(options).go()`; `listener` receives every event, so that reports are written during the
 *         run.
 * Errors  `SubjectUnavailable` if the first cluster cannot be opened; later failures become verdicts.
 */

import type { CaseDefinition } from '../../case.ts';
import { digest } from '../../driver/chance.ts';
import type { Session } from '../../driver/subject/session.ts';
import { prefixOf } from '../../driver/subject/subject.ts';
import { faultsByKind } from '../../judging/timeline/fault-counts.ts';
import { type CaseGroup, groupCases, hasSettingsOfKind, isOrdinary, sizeOf } from '../case-groups.ts';
import { formFor, lackOf, type Refusal, refusalOf } from '../case-needs.ts';
import type { ClusterHost } from '../execution/cluster-host.ts';
import { AttemptsUnderWay } from '../execution/cut-off.ts';
import { RunResults } from '../execution/results/run-results.ts';
import type { RunOptions } from '../execution/run-options.ts';
import { unservedLines } from '../execution/version-probe.ts';
import { type AxisValues, expandAxes, listedValuesOf, valuesOnSubject } from '../parameters.ts';
import type { Planned } from './case-attempts.ts';
import { ClusterPool, type Task } from './cluster-pool.ts';
import { Jobs } from './jobs.ts';
import { remainingTopics } from './leftover-topics.ts';
import { faultRounds, quickRounds } from './quick-tests.ts';
import { CaseRunner, type Elsewhere } from './run-cases.ts';
import {
  type Entry,
  inOrderOfSuite,
  listOf,
  type Part,
  selectedValues,
  withOwnSettings,
} from './run-list.ts';
import type { RunOutcome } from './run-outcome.ts';

/** The rest of the budget is for the last repair and the final read. */
const shareOfRounds = 0.95;

/**
 * Whether the version probe can run on the group's cluster, which has no required settings, separate
 * controllers or security. Optional settings only make a case quicker or stricter. Others may refuse the
 * requests of the probe.
 */
const mayBeProbed = ({ cases, controllers, secured }: CaseGroup): boolean =>
  controllers === undefined &&
  !secured &&
  cases.every(({ config, needs }) => !config && !needs?.includes('remote'));

export const runCases = async (options: RunOptions): Promise<RunOutcome> => await new Run(options).go();

class Run {
  readonly #options: RunOptions;
  readonly #record: RunResults;
  readonly #cases: CaseRunner;
  readonly #jobs: number;
  readonly #pool: ClusterPool;
  readonly #underWay = new AttemptsUnderWay();
  /** The parts of the list, by the id of their case. */
  #parts = new Map<string, Part[]>();
  /** The selected values of each case that has begun. */
  readonly #selected = new Map<string, readonly AxisValues[]>();
  /** Some subjects have several brokers even if one is asked for. */
  #leastNodes = 1;
  /** The first session, if its cluster is an ordinary one. Any other such cluster has the same APIs. */
  #ordinarySession: Session | undefined;

  constructor(options: RunOptions) {
    const { subject, seed } = options;
    this.#options = options;
    this.#jobs = subject.clock === 'virtual' ? 1 : Math.max(1, options.jobs);
    this.#record = new RunResults(options);
    this.#pool = new ClusterPool(
      { ...options, work: this.#record.work, onClusterEnd: this.#record.laterExits.noteClusterEnd },
      this.#jobs,
    );
    // A running broker may have topics of an earlier run, so names contain time and process id. On a
    // simulated one only the seed counts.
    const salt = subject.clock === 'real' && !subject.virtualMs ? `${Date.now()}-${process.pid}` : '';
    const prefix = `${prefixOf(subject.limits)}${digest(`${seed}${salt}`).slice(0, 8)}-`;
    const jobs = new Jobs(this.#jobs, options.hasRoom ?? (() => false));
    const leastRounds = { ...(options.scope && quickRounds(options.claims)), ...options.leastRounds };
    this.#cases = new CaseRunner({
      options: { ...options, leastRounds, listener: { ...options.listener, failing: this.#record.announce } },
      record: this.#record,
      jobs,
      underWay: this.#underWay,
      prefix,
      endMsOf: (each) => this.#endMsOf(each),
    });
  }

  /** Returns when the rounds of faults must end if they have a budget to themselves, and else `undefined`. */
  #endMsOf({ id }: CaseDefinition): number | undefined {
    const { endMs, cases, scope } = this.#options;
    if (id !== faultRounds || cases.length > 1 || scope === 'quick' || endMs === undefined) return undefined;
    return performance.now() + shareOfRounds * (endMs - performance.now());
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
      await this.#runList(admitted);

      const openWaits = this.#record.lateWaits.open;
      const keepsTopics = !subject.discardsStorage && !subject.openAnother;
      if (subject.clock === 'real' && this.#record.isCutOff)
        await this.#underWay.end(this.#record.hasFailedFast && !keepsTopics);
      await this.#pool.reportExits();
      for (const [definition, refusal] of refused) this.#record.refuse(definition, {}, refusal);
      // An attempt that still awaits a restart or a repetition counts, but its case is not complete.
      const partly = this.#options.plan ? this.#partlyRunCases() : [];
      const notRun = this.#record.close();
      const { judged: results, leftovers, stoppedEarly, unfinished } = this.#record;
      const faults = faultsByKind(this.#record.controlCalls, subject);
      return {
        results,
        work: { ...this.#record.work },
        ...(Object.values(faults).some(Boolean) && { faults, faultLimits: subject.faultLimits }),
        leftovers: keepsTopics ? await remainingTopics(this.#pool.first, leftovers) : [],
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
    return reason && selectedValues(form, listedValuesOf(form) ?? [], this.#options).length === 0
      ? { verdict: 'untestable', cause: 'capability', reason }
      : undefined;
  }

  /** Returns the ids of the begun cases that lack a result for some of their selected values. */
  #partlyRunCases(): string[] {
    const lacking = [...this.#selected].filter(([id, selected]) =>
      this.#testsOf(id, selected).some((axis) => !this.#record.has(id, axis)),
    );
    return lacking.map(([id]) => id).sort();
  }

  /** Returns how many cases of the group may run at the same time. */
  #widthOf({ shared, secured }: CaseGroup): number {
    return shared && !secured ? this.#jobs : 1;
  }

  /**
   * Starts the first cluster, probes its versions, and runs the list in the pool until it is done or the run
   * is stopped.
   */
  async #runList(cases: readonly CaseDefinition[]): Promise<void> {
    const { first } = this.#pool;
    const { failFast, listener, plan } = this.#options;
    const begin = this.#groupOfFirstCluster(cases);

    // The subject is opened even if no case can run, because the report's header describes it.
    const roundTripMs = await first.start(
      begin?.config ?? {},
      begin?.nodes,
      begin?.controllers,
      begin?.secured,
    );
    listener.opened(first.session, roundTripMs);
    if ((begin?.nodes ?? 1) === 1) this.#leastNodes = first.session.nodes.length;

    const list = (plan?.(cases) ?? [{ cases }]).flatMap((pass) => this.#listOf(pass.cases));
    this.#parts = Map.groupBy(
      list.flatMap(({ parts }) => parts),
      ({ definition }) => definition.id,
    );
    const tasks = list.map((entry) => this.#taskOfEntry(entry));
    if (tasks.length > 0) await this.#orInterrupted(first.probeVersions());
    if (this.#options.scope === 'quick' && first.runs()) this.#announceTests(cases, first.session);
    if (first.runs() && (!begin || isOrdinary(begin))) this.#ordinarySession = first.session;

    const ofProbe = this.#tasksOfProbe();
    // A small fault must not end the run before the selected cases.
    const all = failFast ? [...tasks, ...ofProbe] : [...tasks.slice(0, 1), ...ofProbe, ...tasks.slice(1)];
    await this.#orInterrupted(this.#pool.runAll(all, () => this.#record.mayGoOn()));
  }

  /** Makes the task of the pool that runs an entry of the list. */
  #taskOfEntry(entry: Entry): Task {
    return {
      ...this.#taskOf(entry, async (host) => await this.#runEntry(host, entry)),
      fits: (host) => this.#needsNoStart(host, entry),
      isDone: () => entry.parts.every((part) => !this.#isOpen(part)),
    };
  }

  /** Returns the list for these cases. A simulation needs none, unless it may end before its last case. */
  #listOf(cases: readonly CaseDefinition[]): Entry[] {
    const { subject, plan, scope } = this.#options;
    const facts = { ...this.#options, isConcurrent: this.#jobs > 1, leastNodes: this.#leastNodes };
    return subject.clock === 'virtual' && !plan && !scope
      ? inOrderOfSuite(cases, facts)
      : listOf(cases, facts);
  }

  /** Returns the group whose cluster starts first: the smallest one, unless the probe cannot run there. */
  #groupOfFirstCluster(cases: readonly CaseDefinition[]): CaseGroup | undefined {
    const { probe, subject } = this.#options;
    // The run ends if this cluster does not start, so it gets no settings that only its kind has.
    const groups = groupCases(cases, subject).filter((group) => !hasSettingsOfKind(group, subject));
    const [smallest] = groups.toSorted(
      (a, b) => sizeOf(a) - sizeOf(b) || Number(isOrdinary(b)) - Number(isOrdinary(a)),
    );
    return smallest && ((probe?.isDone ?? true) || mayBeProbed(smallest)) ? smallest : undefined;
  }

  /** Tells the listener how many tests each case has, by the versions of the first cluster. */
  #announceTests(cases: readonly CaseDefinition[], session: Session): void {
    for (const definition of cases) {
      const values = valuesOnSubject(definition, session);
      const selected = Array.isArray(values) ? selectedValues(definition, values, this.#options) : [];
      this.#options.listener.expanded?.(definition.id, this.#testsOf(definition.id, selected).length);
    }
    this.#options.listener.counted?.();
  }

  /** Returns the tests that the list has of a case with these selected values. */
  #testsOf(id: string, selected: readonly AxisValues[]): AxisValues[] {
    return (this.#parts.get(id) ?? []).flatMap((part) => part.pick(selected));
  }

  /** Whether the group can run on the cluster that the host already has. */
  #needsNoStart(host: ClusterHost, { config, nodes, controllers, secured }: CaseGroup): boolean {
    const isUsable = host.isUnused || host.subject.reusesClusters === true;
    return isUsable && host.fits(config, Math.max(nodes, this.#leastNodes), controllers, secured);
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
    return groupCases([definition], this.#options.subject).map((group) =>
      this.#taskOf(group, async (host) => await this.#runPart(host, group, probe.failed)),
    );
  }

  /**
   * Makes a task of the pool from work for a group. It discards the cluster afterwards if a case may damage
   * it.
   */
  #taskOf(group: CaseGroup, work: Task['run']): Task {
    const run: Task['run'] = async (host) => {
      const isDone = await work(host);
      if (group.cases.some(({ mayDamage }) => mayDamage)) await host.discard();
      return isDone;
    };
    const onlyWaits: Task['onlyWaits'] = (host) => group.shared && this.#cases.onlyWaits(host);
    return { nodes: Math.max(this.#leastNodes, sizeOf(group)), onlyWaits, run };
  }

  /** Returns the function by which cases of the group go to another cluster, if the subject has several. */
  #elsewhereOf(group: CaseGroup): Elsewhere {
    const handOver = (planned: readonly Planned[]): void => {
      if (planned.length > 0)
        this.#pool.runNext(this.#taskOf(group, async (host) => await this.#runPart(host, group, planned)));
    };
    return this.#pool.hasSeveralClusters ? { handOver } : {};
  }

  /**
   * Adds a last task that runs half of the queue on a further cluster, for cases that run one after the
   * other. It does nothing for a shared
   * group, steps, a single case, or a subject with only one cluster.
   */
  #spreadOverClusters(group: Entry, queue: Planned[]): void {
    if (!this.#pool.hasSeveralClusters || group.shared || group.areSteps || queue.length < 2) return;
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
    const isDone = (): boolean => queue.length === 0;
    const task: Task = { ...this.#taskOf(group, work), isDone };
    this.#pool.runLast(task);
  }

  /**
   * Runs cases that were handed over on a new cluster. If that does not start, it records them
   * as left out, and still returns `true`. It returns `false` only if the host has never started a cluster,
   * so that another host has to run them.
   */
  async #runPart(host: ClusterHost, group: CaseGroup, planned: readonly Planned[]): Promise<boolean> {
    await host.discard();
    const why = await host.prepare(group.config, group.nodes, group.controllers, group.secured);
    if (why !== undefined && !host.hasStarted) return false;
    if (why !== undefined) this.#cases.leaveOut(host, planned, why);
    else await this.#cases.runAll(host, planned, this.#widthOf(group), this.#elsewhereOf(group));
    return true;
  }

  /**
   * Prepares the cluster of an entry and runs its tests, or records why they cannot run. Returns `false` if
   * another host has to run the entry.
   */
  async #runEntry(host: ClusterHost, entry: Entry): Promise<boolean> {
    const { config, nodes, controllers, secured } = entry;
    const parts = entry.parts.filter((part) => this.#isOpen(part));
    const open = new Set(parts.map(({ definition }) => definition));
    if (open.size === 0) return true;

    const gone = this.#record.goneReason;
    if (gone !== undefined) {
      for (const definition of open) this.#record.refuseAsGone(definition, {}, gone);
      return true;
    }

    if (isOrdinary(entry) && this.#refusesWithoutCluster([...open])) return true;

    const why = await host.prepare(config, nodes, controllers, secured);
    if (why !== undefined && !host.hasStarted) {
      // The first cluster has started without settings. If this one cannot, the subject may have a fixed port
      // or folder.
      const hasSettings = Object.keys(config).length > 0;
      if (!hasSettings || (await host.prepare({})) !== undefined) return false;
    }
    if (why !== undefined) {
      // A setting that the subject refuses must cost only the cases that ask for it.
      const divided = withOwnSettings(entry, this.#options);
      for (const each of divided) this.#pool.runNext(this.#taskOfEntry(each));
      if (divided.length === 0) for (const definition of open) this.#record.notStarted(definition, why);
      return true;
    }

    const planned = parts.flatMap((part) => this.#plannedOf(host, part, entry));
    const elsewhere = this.#elsewhereOf(entry);
    if (entry.sharesFaults) await this.#cases.runWithSharedFaults(host, planned, elsewhere);
    else
      await this.#cases.runAll(host, planned, this.#widthOf(entry), elsewhere, (queue) =>
        this.#spreadOverClusters(entry, queue),
      );
    return true;
  }

  /** Records the cases as skipped if an ordinary cluster lacks an API of each, and returns whether it has. */
  #refusesWithoutCluster(cases: readonly CaseDefinition[]): boolean {
    const session = this.#ordinarySession;
    const values = session && cases.map((definition) => valuesOnSubject(definition, session));
    if (!values || values.some(Array.isArray)) return false;

    for (const [at, definition] of cases.entries()) this.#refuse(definition, values[at] as Refusal);
    return true;
  }

  /** Records that the case has no test on this subject. */
  #refuse(definition: CaseDefinition, refusal: Refusal): void {
    this.#options.listener.expanded?.(definition.id, 0);
    if (!this.#record.has(definition.id, {})) this.#record.refuse(definition, {}, refusal);
  }

  /**
   * Whether the part may have a test to run: its case has such values, or has neither values nor a result.
   */
  #isOpen({ definition: { id }, pick }: Part): boolean {
    const selected = this.#selected.get(id);
    return selected ? pick(selected).length > 0 : !this.#record.has(id, {});
  }

  /** Returns the tests of a part. A case that has none on this subject is recorded as skipped. */
  #plannedOf(host: ClusterHost, { definition, pick }: Part, { areSteps }: Entry): Planned[] {
    const { id } = definition;
    const { listener } = this.#options;
    const values = expandAxes(definition, host.session);
    if (!Array.isArray(values)) {
      this.#refuse(definition, values as Refusal);
      return [];
    }

    const selected = this.#selected.get(id) ?? selectedValues(definition, values, this.#options);
    this.#selected.set(id, selected);
    const count = this.#testsOf(id, selected).length;
    this.#record.testsOfCase.set(id, count);
    listener.expanded?.(id, count);

    // The restart needs the data of a case only once, unless its last values differ from its best ones.
    const tests = pick(selected);
    const isKeptBefore = this.#parts.get(id)![0]!.pick !== pick && !tests.includes(selected.at(-1)!);
    return tests.map((axis) => ({
      definition,
      axis,
      ...(isKeptBefore && { isWorkload: false }),
      ...(areSteps && { isStep: true }),
    }));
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
