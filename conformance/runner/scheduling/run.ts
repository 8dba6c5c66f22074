/**
 * Schedules a run: which test runs when, and on which cluster. `execution/attempt.ts` then runs each test.
 *
 * A *case* is a program that checks a few requirements, and a *test* is a case with one value for each of its
 * parameters. The *subject* is the broker under test. A run has thousands of tests. Starting a cluster takes
 * longer than most of them, and most of them spend their time waiting. So tests that need the same broker
 * settings and number of nodes form a *group*, and run side by side on one cluster. A test that injects
 * faults gets a cluster of its own, or shares it only with tests that need the same faults.
 *
 * A *host* is a place in this process for one cluster, and not a machine. It has the subject's adapter start
 * that cluster, which for a subject file is `adapters/launch/launch-cluster.ts`.
 *
 *     list of groups                               pool of hosts
 *
 *     1 broker, defaults     400 tests  ─────────▶ host A   ■      several tests at a time
 *     3 brokers, a kill        1 test   ─────────▶ host B   ■ ■ ■  alone
 *     1 broker, small limits  20 tests  ─┐
 *     …                                  └─ waits until a host is free, or the machine has room for another
 *
 * The price of sharing is that one test can disturb another. If a broker crashes, stops answering or reaches
 * a limit, the tests that were running therefore run again, on a new cluster or one at a time. Only the test
 * that causes the trouble gets the verdict for it, or else the most likely one (`group-runner.ts`).
 *
 * The invariant is: the list is fixed, and only the speed depends on the machine. It follows from the
 * selection and from what the subject offers and claims, and never from the clock or the load. So `--quick`
 * has the same tests everywhere, and `--budget` ends the same list at an earlier place.
 *
 * The tests in `tests/guarantees` and `tests/subjects` check these promises on simulated brokers that are
 * incomplete, disturbed or wrong. Most of them run a sample, so after a change run those that it concerns in
 * full: `KTCK_SEED=2 KTCK_ALL_CASES=1 npm test -- FILE`.
 */
import type { CaseDefinition } from '../../case.ts';
import type { Session } from '../../driver/subject/session.ts';
import { faultsByKind } from '../../judging/timeline/fault-counts.ts';
import { type CaseGroup, groupCases, hasSettingsOfKind, isOrdinary, sizeOf } from '../case-groups.ts';
import { formFor, lackOf, type Refusal, refusalOf } from '../case-needs.ts';
import type { PlannedTest } from '../execution/attempt.ts';
import type { ClusterHost } from '../execution/cluster-host.ts';
import { RunContext } from '../execution/run-context.ts';
import type { RunOptions } from '../execution/run-options.ts';
import { deleteLeftovers } from '../execution/topic-deletion.ts';
import { unservedLines } from '../execution/version-probe.ts';
import { listedValuesOf } from '../parameters.ts';
import { ClusterPool, type Task } from './cluster-pool.ts';
import { GroupRunner, type HandOver } from './group-runner.ts';
import { Jobs } from './jobs.ts';
import { ListedTests } from './listed-tests.ts';
import { faultRounds, quickRounds } from './quick-tests.ts';
import { listOfRun, selectedValues, type TestGroup, withOwnSettings } from './run-list.ts';
import type { RunOutcome } from './run-outcome.ts';
import { runWithSharedFaults } from './shared-faults.ts';

/**
 * Runs the selected cases, and tells `options.listener` about each result as it comes. It throws
 * `SubjectUnavailable` if the first cluster does not start. Later failures become verdicts.
 */
export async function runCases(options: RunOptions): Promise<RunOutcome> {
  const run = contextOf(options);
  const { results, stop } = run;
  // A simulated cluster has a clock of its own, so it runs one test at a time.
  const jobs = options.subject.clock === 'virtual' ? 1 : Math.max(1, options.jobs);
  const pool = new ClusterPool(
    { ...options, work: results.work, onClusterEnd: results.laterExits.noteClusterEnd },
    jobs,
  );
  const { first } = pool;

  // 1. Set aside the cases that need something which the subject lacks, such as three brokers or a kill.
  const { cases, refused } = admitCases(options);

  try {
    // 2. Start the smallest cluster that a case needs. The report describes it, even if no case can run.
    const smallest = groupOfFirstCluster(cases, options);
    const roundTripMs = await first.start(smallest ?? {});
    options.listener.opened(first.session, roundTripMs);
    const leastNodes = (smallest?.nodes ?? 1) === 1 ? first.session.nodes.length : 1;

    // 3. Divide the cases into groups by the cluster that they need, and list the most valuable groups first.
    const list = listOfRun(cases, { ...options, isConcurrent: jobs > 1, leastNodes });
    const tests = new ListedTests(run, list);

    // 4. Find out once which advertised API versions get no response, so that no test waits for them.
    if (list.length > 0) await stop.waitFor(first.probeVersions());
    if (options.scope === 'quick' && first.runs()) tests.announceCounts(cases, first.session);
    const ordinarySession = first.runs() && (!smallest || isOrdinary(smallest)) ? first.session : undefined;

    // 5. The pool gives each group a host, in the order of the list and as the machine has room. It prefers
    // an idle host whose cluster fits. `#runGroup` below prepares the cluster there, and runs the tests.
    const scheduler = new Scheduler({ run, pool, tests, jobs, leastNodes, ordinarySession });
    await stop.waitFor(pool.runAll(scheduler.tasksOf(list), () => stop.mayGoOn()));

    // 6. Cut off the tests that a stopped run has left running, and collect the results.
    return await finishRun(run, pool, tests, refused);
  } finally {
    await pool.close();
  }
}

// ── Before the first test ──

/** Creates the state that the attempts share, with the number of rounds of faults that this run needs. */
function contextOf(options: RunOptions): RunContext {
  const { scope, claims, cases } = options;
  const leastRounds = { ...(scope && quickRounds(claims)), ...options.leastRounds };
  const hasOnlyRounds = cases.length === 1 && cases[0]!.id === faultRounds && scope !== 'quick';
  return new RunContext({ ...options, leastRounds }, hasOnlyRounds);
}

type Refused = readonly [CaseDefinition, Refusal];

/**
 * Divides the selected cases into those that can run, and those that cannot, with the reason. A case may have
 * a less demanding fallback, which then runs in its place.
 */
function admitCases(options: RunOptions): { cases: CaseDefinition[]; refused: Refused[] } {
  const { subject, claims, allowCrash, listener } = options;
  const cases: CaseDefinition[] = [];
  const refused: Refused[] = [];

  for (const original of options.cases) {
    const form = formFor(original, subject);
    const refusal =
      refusalOf(form, subject, { ...claims, allowCrash }) ?? refusalOfFallback(form, original, options);
    if (refusal) refused.push([form, refusal]);
    else cases.push(form);
  }
  for (const [{ id }] of refused) listener.expanded?.(id, 0);
  return { cases, refused };
}

/** Refuses the fallback of a case if it has none of the selected situations. */
function refusalOfFallback(
  form: CaseDefinition,
  original: CaseDefinition,
  options: RunOptions,
): Refusal | undefined {
  const reason = form.axes?.situation && lackOf(original, options.subject);
  return reason && selectedValues(form, listedValuesOf(form) ?? [], options).length === 0
    ? { verdict: 'untestable', cause: 'capability', reason }
    : undefined;
}

/** Returns the group with the smallest cluster, unless the version probe cannot run there. */
function groupOfFirstCluster(
  cases: readonly CaseDefinition[],
  { probe, subject }: RunOptions,
): CaseGroup | undefined {
  // The run ends if this cluster does not start, so it gets no setting that one of its cases can do without.
  const groups = groupCases(cases, subject).filter((group) => !hasSettingsOfKind(group, subject));
  const [smallest] = groups.toSorted(
    (a, b) => sizeOf(a) - sizeOf(b) || Number(isOrdinary(b)) - Number(isOrdinary(a)),
  );
  return smallest && ((probe?.isDone ?? true) || mayBeProbed(smallest)) ? smallest : undefined;
}

/**
 * Whether the group's cluster has no required settings, separate controllers or security, any of which may
 * refuse the requests of the probe. Optional settings only make a case quicker or stricter.
 */
const mayBeProbed = ({ cases, controllers, secured }: CaseGroup): boolean =>
  controllers === undefined &&
  !secured &&
  cases.every(({ config, needs }) => !config && !needs?.includes('remote'));

// ── A group gets its cluster ──

interface SchedulerParts {
  readonly run: RunContext;
  readonly pool: ClusterPool;
  readonly tests: ListedTests;
  /** How many tests may work at the same time. */
  readonly jobs: number;
  /** Some subjects start several brokers even if one is asked for. */
  readonly leastNodes: number;
  /**
   * The first cluster, if it has no settings, separate controllers or security. All such have the same APIs.
   */
  readonly ordinarySession: Session | undefined;
}

/** Turns groups of tests into tasks for the pool. */
class Scheduler {
  readonly #parts: SchedulerParts;
  readonly #runner: GroupRunner;

  constructor(parts: SchedulerParts) {
    this.#parts = parts;
    this.#runner = new GroupRunner(
      parts.run,
      new Jobs(parts.jobs, parts.run.options.hasRoom ?? (() => false)),
    );
  }

  /**
   * Runs a group on the host that the pool has chosen for it, or records why its tests cannot run. Returns
   * `false` if another host has to run the group.
   */
  async #runGroup(host: ClusterHost, group: TestGroup): Promise<boolean> {
    const { run, pool, tests, ordinarySession } = this.#parts;
    const { results } = run;
    const parts = group.parts.filter((part) => tests.isOpen(part));
    const cases = [...new Set(parts.map(({ definition }) => definition))];

    // No cluster starts if nothing is left to run, the subject is gone, or it is known to lack the APIs.
    if (cases.length === 0) return true;
    const gone = results.goneReason;
    if (gone !== undefined) {
      for (const definition of cases) results.refuseAsGone(definition, {}, gone);
      return true;
    }
    if (isOrdinary(group) && ordinarySession && tests.skipIfAllLackApis(cases, ordinarySession)) return true;

    // The host keeps its cluster if that is unused and fits. Otherwise it starts one as the group needs it.
    const why = await host.prepare(group);
    if (why !== undefined) {
      // A host that cannot start any cluster beside the first may need the same port or folder.
      const hasSettings = Object.keys(group.config).length > 0;
      if (!host.hasStarted && (!hasSettings || (await host.prepare({ config: {}, nodes: 1 })) !== undefined))
        return false;

      // A setting that the subject refuses must cost only the cases that ask for it.
      const divided = withOwnSettings(group, run.options);
      for (const each of divided) pool.runNext(this.#taskOfGroup(each));
      if (divided.length === 0) for (const definition of cases) results.notStarted(definition, why);
      return true;
    }

    // The cluster says which API versions it offers, and so which tests each case has.
    const planned = parts.flatMap((part) => tests.testsOn(host.session, part, group));

    // The tests run with their retries. The cluster is replaced whenever one of them has left it unusable.
    const handOver = this.#handOverOf(group);
    if (group.sharesFaults) await runWithSharedFaults(this.#runner, host, planned, handOver);
    else
      await this.#runner.runAll(host, planned, this.#widthOf(group), handOver, (queue) =>
        this.#spreadOverClusters(group, queue),
      );
    return true;
  }

  /** Returns the tasks for the list, with those that repeat the failures of the version probe. */
  tasksOf(list: readonly TestGroup[]): Task[] {
    const tasks = list.map((group) => this.#taskOfGroup(group));
    const ofProbe = this.#tasksOfProbe();
    // With `--fail-fast`, an unusable version must not end the run before the selected cases.
    return tasks.toSpliced(this.#parts.run.options.failFast ? tasks.length : 1, 0, ...ofProbe);
  }

  /** Makes the task for a group of the list. It prefers a host whose running cluster it can use. */
  #taskOfGroup(group: TestGroup): Task {
    const { tests, leastNodes } = this.#parts;
    const cluster = { ...group, nodes: Math.max(group.nodes, leastNodes) };
    return {
      ...this.#taskOf(group, async (host) => await this.#runGroup(host, group)),
      fits: (host) => (host.isUnused || host.subject.reusesClusters === true) && host.fits(cluster),
      isDone: () => group.parts.every((part) => !tests.isOpen(part)),
    };
  }

  /** Makes a task from work for a group. It discards the cluster afterwards if a case may have damaged it. */
  #taskOf(group: CaseGroup, work: Task['run']): Task {
    const run: Task['run'] = async (host) => {
      const isDone = await work(host);
      if (group.cases.some(({ mayDamage }) => mayDamage)) await host.discard();
      return isDone;
    };
    const onlyWaits: Task['onlyWaits'] = (host) => group.shared && this.#runner.onlyWaits(host);
    return { nodes: Math.max(this.#parts.leastNodes, sizeOf(group)), onlyWaits, run };
  }

  /** Returns how many tests of the group may work at the same time. */
  #widthOf({ shared, secured }: CaseGroup): number {
    return shared && !secured ? this.#parts.jobs : 1;
  }

  /**
   * Reports what the version probe has found. If its case has failed and was not selected, returns the tasks
   * that run it for its evidence. A shard leaves that to the shard that has the case.
   */
  #tasksOfProbe(): Task[] {
    const { options, results, stop } = this.#parts.run;
    const { probe, isShard, cases, listener } = options;
    if (!probe) return [];
    for (const topic of probe.leftovers) results.leftovers.add(topic);
    const definition = probe.failed[0]?.definition;
    if (!definition || !stop.mayGoOn()) return [];

    for (const line of unservedLines(this.#parts.pool.first.session)) listener.note(line);
    const isSelected = cases.some(({ id }) => id === definition.id);
    if (isSelected || !isShard) results.addProbed(probe.failed);
    if (isSelected || isShard) return [];

    listener.expanded?.(definition.id, probe.failed.length);
    return groupCases([definition], options.subject).map((group) =>
      this.#taskOnNewCluster(group, probe.failed),
    );
  }

  // ── Tests move to another cluster ──

  /**
   * Returns the function that sends tests of the group to another cluster, if the subject can run several.
   */
  #handOverOf(group: CaseGroup): HandOver | undefined {
    const { pool } = this.#parts;
    if (!pool.hasSeveralClusters) return undefined;
    return (tests) => {
      if (tests.length > 0) pool.runNext(this.#taskOnNewCluster(group, tests));
    };
  }

  /**
   * Makes the task that runs some tests of a group on a new cluster. If that does not start, the tests are
   * left out, unless the host has never started a cluster. Another host has to run them then.
   */
  #taskOnNewCluster(group: CaseGroup, tests: readonly PlannedTest[]): Task {
    return this.#taskOf(group, async (host) => {
      await host.discard();
      const why = await host.prepare(group);
      if (why !== undefined && !host.hasStarted) return false;
      if (why !== undefined) this.#parts.run.results.leaveOut(host.subject, tests, why);
      else await this.#runner.runAll(host, tests, this.#widthOf(group), this.#handOverOf(group));
      return true;
    });
  }

  /**
   * The tests of a destructive case run one after the other. So that they do not outlast the rest of the run,
   * this adds a last task that takes half of their queue to a further cluster. Steps stay together.
   */
  #spreadOverClusters(group: TestGroup, queue: PlannedTest[]): void {
    const { pool } = this.#parts;
    if (!pool.hasSeveralClusters || group.shared || group.areSteps || queue.length < 2) return;

    const work: Task['run'] = async (host) => {
      if ((await host.prepare(group)) !== undefined) return host.hasStarted;
      const half = queue.splice(Math.floor(queue.length / 2));
      if (queue.length > 0) pool.runLast(task);
      await this.#runner.runAll(host, half, 1, this.#handOverOf(group), (own) =>
        this.#spreadOverClusters(group, own),
      );
      return true;
    };
    const task: Task = { ...this.#taskOf(group, work), isDone: () => queue.length === 0 };
    pool.runLast(task);
  }
}

// ── After the last test ──

/**
 * Ends the attempts that are still running, gives every case its results, and deletes the remaining topics.
 */
async function finishRun(
  run: RunContext,
  pool: ClusterPool,
  tests: ListedTests,
  refused: readonly Refused[],
): Promise<RunOutcome> {
  const { options, results, stop } = run;
  const { subject } = options;
  const openWaits = results.lateWaits.open;
  const keepsTopics = !subject.discardsStorage && !subject.openAnother;
  if (subject.clock === 'real' && stop.isCutOff) await run.underWay.end(stop.hasFailedFast && !keepsTopics);

  await pool.reportExits();
  for (const [definition, refusal] of refused) results.refuse(definition, {}, refusal);
  // An attempt that still awaits a restart or a repetition counts, but its case is not complete.
  const partly = options.plan ? tests.partlyRunCases() : [];
  const notRun = results.close();
  const { unfinished } = results;
  const faults = faultsByKind(results.controlCalls, subject);
  const outcome = {
    results: results.judged,
    work: { ...results.work },
    ...(Object.values(faults).some(Boolean) && { faults, faultLimits: subject.faultLimits }),
    ...(stop.reason !== undefined && { stoppedEarly: stop.reason }),
    ...(notRun && { notRun }),
    ...(partly.length > 0 && { partly }),
    ...(unfinished.length > 0 && { unfinished }),
    ...(openWaits.length > 0 && { openWaits }),
  };

  // A simulated test always finishes its own deletion.
  const topics = keepsTopics ? [...results.leftovers].sort() : [];
  const mayDelete = topics.length > 0 && pool.first.runs() && subject.clock === 'real';
  return { ...outcome, leftovers: mayDelete ? await deleteLeftovers(pool.first.session, topics) : topics };
}
