/**
 * Runs a *group*, which is the tests that need the same kind of cluster, several at a time. One test can
 * disturb the others there:
 *
 * - After a crash, crash-search.ts finds its cause, and the other tests go on with a new cluster.
 * - A destructive test that has failed may have left stopped nodes and cut links, so a new cluster follows.
 * - A test whose failure a slow machine may explain gets a retry as soon as the others only wait. If a
 *   request has hung on this cluster, the retry waits for a new one.
 * - A test that has reached a quota or a limit of topics runs again alone.
 *
 * If the subject can run several clusters, the tests that have not begun move to another one meanwhile.
 */
import type { Session } from '../../driver/subject/session.ts';
import { isGone } from '../../judging/attempts.ts';
import { waitsForSlowWork } from '../background-work.ts';
import { type FinishedAttempt, type PlannedTest, runAttempt } from '../execution/attempt.ts';
import type { ClusterHost } from '../execution/cluster-host.ts';
import type { RunContext } from '../execution/run-context.ts';
import { type CrashedCluster, CrashSearch } from './crash-search.ts';
import { FinalRestart, mayKeepData } from './final-restart.ts';
import type { Job, Jobs } from './jobs.ts';
import {
  again,
  failedSlowly,
  hasHitSharedLimit,
  hasHungRequest,
  mostAtOnce,
  onNewCluster,
  spoilsCluster,
} from './retry-rules.ts';

/** The tests that may be under way on one cluster for each job, however much room there is. */
export const testsPerJob = 16;
/** A broker that cannot delete topics keeps replicating them, and gets slower with each test. */
const mostLeftovers = 100;
/** The rounds of faults go on with a new cluster until they have had so many attempts. */
const mostAttemptsOfRounds = 8;

/** Runs tests on another cluster of the same kind as soon as one can start, without waiting for them. */
export type HandOver = (tests: readonly PlannedTest[]) => void;

/** What one cluster still has to do. */
interface ClusterWork {
  readonly host: ClusterHost;
  readonly queue: PlannedTest[];
  /** The tests that run again when the others have ended or only wait. */
  readonly retries: FinishedAttempt[];
  /** The retries that wait for a new cluster. */
  readonly forNewCluster: FinishedAttempt[];
  /** The tests that run again one at a time, because others may have used up a limit or a quota. */
  readonly oneAtATime: PlannedTest[];
  readonly restart: FinalRestart;
  readonly jobs: Jobs;
  /** Absent if the subject has only one cluster. */
  readonly handOver: HandOver | undefined;
  /** How many tests may work at the same time. */
  width: number;
}

export class GroupRunner {
  readonly run: RunContext;
  /** Limits the tests that work at the same time, over all clusters. */
  readonly jobs: Jobs;
  readonly #crashes: CrashSearch;
  /** The clusters on which a request has never been answered. */
  readonly #withHungRequest = new WeakSet<Session>();
  /** By host, the queue that it is running, and the jobs of the attempts under way. */
  readonly #underWay = new WeakMap<ClusterHost, { queue: readonly PlannedTest[]; jobs: Set<Job> }>();

  constructor(run: RunContext, jobs: Jobs) {
    this.run = run;
    this.jobs = jobs;
    this.#crashes = new CrashSearch(run, jobs);
  }

  /** Whether all tests of this host have begun, and those that are still under way only wait. */
  onlyWaits(host: ClusterHost): boolean {
    const { queue = [], jobs = [] } = this.#underWay.get(host) ?? {};
    const running = [...jobs];
    return queue.length === 0 && running.length > 0 && running.every(({ hasWaited }) => hasWaited);
  }

  /**
   * Runs the tests on this host, at most `width` at a time besides those that only wait, with their
   * retries. It then restarts the cluster with the data that they have kept. Other clusters may take
   * tests from a shared queue.
   */
  async runAll(
    host: ClusterHost,
    tests: readonly PlannedTest[],
    width: number,
    handOver?: HandOver,
    share?: (queue: PlannedTest[]) => void,
  ): Promise<void> {
    const queue = this.#withKeptData(host, tests);
    share?.(queue);
    await this.#runWithRetries(host, queue, width, handOver);
    await this.repeatDifferences(host, tests);
  }

  /** Runs the queue, and then on new clusters the retries that need one. */
  async #runWithRetries(
    host: ClusterHost,
    tests: PlannedTest[],
    width: number,
    handOver?: HandOver,
  ): Promise<void> {
    const { results, stop } = this.run;
    const run = async (queue: PlannedTest[]): Promise<FinishedAttempt[]> => {
      const own = queue.some(({ followsOthers }) => followsOthers) ? this.jobs.single() : this.jobs;
      return await this.#runOnCluster({ host, queue, jobs: own, width, handOver });
    };

    let open = await run(tests);
    while (open.length > 0 && stop.mayGoOn() && (await host.replace()) === undefined)
      open = await run(onNewCluster(open));
    if (stop.mayGoOn()) for (const { definition, axis } of open) results.complete(definition.id, axis);
  }

  /**
   * Repeats the tests whose results differ from the baseline, one at a time and with full waits. They begin
   * on a new cluster, and get another one after each destructive test.
   */
  async repeatDifferences(host: ClusterHost, tests: readonly PlannedTest[]): Promise<void> {
    const { results, stop } = this.run;
    let needsCluster = true;
    for (const { definition, axis } of tests)
      while (stop.mayGoOn() && results.reopenIfDifferent(definition.id, axis)) {
        if (needsCluster && (await host.replace()) !== undefined)
          return results.complete(definition.id, axis);
        await this.#runWithRetries(host, [{ definition, axis, needsFullWaits: true }], 1);
        needsCluster = definition.destructive === true || !host.runs();
      }
  }

  /**
   * Runs the queue and the restart with the kept data. Returns the attempts whose retries need a new cluster.
   */
  async #runOnCluster(
    given: Pick<ClusterWork, 'host' | 'queue' | 'jobs' | 'width' | 'handOver'>,
  ): Promise<FinishedAttempt[]> {
    const { host, queue } = given;
    const { results, stop, stepSequences } = this.run;
    const restart = new FinalRestart(host, this.run);
    const work: ClusterWork = { ...given, retries: [], forNewCluster: [], oneAtATime: [], restart };

    let why = await this.#runQueues(work);
    if (why === undefined && stop.mayGoOn()) {
      queue.push(...restart.takeReplaced().map(again));
      why = await this.#runQueues(work);
    }

    if (why !== undefined) {
      results.leaveOut(host.subject, [...queue.splice(0), ...work.oneAtATime], why);
      for (const each of work.retries) results.complete(each.definition.id, each.axis);
    }
    await restart.finish();

    // A run that is cut off has no time to delete the topics that its situations share (step-sequence.ts).
    const steps = stepSequences.get(host);
    stepSequences.delete(host);
    if (!stop.isCutOff) await steps?.finish();
    return work.forNewCluster;
  }

  /**
   * Queues the retries. If ktck can start clusters, a retry waits for a new one after a request has hung on
   * this one, and after a first retry that has decided nothing.
   */
  #queueRetries({ host, queue, retries, forNewCluster }: ClusterWork): void {
    const canReplace = host.subject.capabilities.has('restart');
    for (const each of retries.splice(0)) {
      const isDoubtful = this.#withHungRequest.has(host.session) || each.result.attempt > 1;
      if (canReplace && isDoubtful && !each.definition.destructive) forNewCluster.push(each);
      else queue.push(again(each));
    }
  }

  /** Queues the retries, and hands those over that need a new cluster, if the subject has several. */
  #beginRetries(work: ClusterWork): void {
    this.#queueRetries(work);
    work.handOver?.(onNewCluster(work.forNewCluster.splice(0)));
  }

  /**
   * Runs the queue, then the retries, then the tests that must run one at a time, and replaces the cluster
   * when it is lost or spoiled. Returns the reason if there is no cluster for the rest.
   */
  async #runQueues(work: ClusterWork): Promise<string | undefined> {
    const { host, queue, retries, oneAtATime, handOver } = work;
    let why: string | undefined;
    const hasNext = (): boolean =>
      why === undefined && queue.length + retries.length + oneAtATime.length > 0 && this.run.stop.mayGoOn();

    while (hasNext()) {
      if (queue.length === 0) this.#queueRetries(work);
      if (queue.length === 0) {
        work.width = 1;
        queue.push(...oneAtATime.splice(0));
      }

      const { suspects, isSpoiled } = await this.#runUntilGone(work);
      if (suspects.length === 0 && !(isSpoiled && hasNext())) continue;
      handOver?.(queue.splice(Math.ceil(queue.length / 2)));
      why =
        suspects.length > 0
          ? await this.#crashes.afterCrash(this.#crashed(work), suspects)
          : await host.replace();
      // Another crash must not make these begin their waits once more.
      handOver?.(takeFrom(queue, (each) => suspects.some((one) => one === each && one.hasWaited)));
    }
    return why;
  }

  /**
   * Marks the tests whose data stays for the restart: the last test of each suitable case, which has the
   * newest versions.
   */
  #withKeptData({ session }: ClusterHost, tests: readonly PlannedTest[]): PlannedTest[] {
    if (this.run.options.skipsRestarts) return [...tests];
    const fitting = tests.filter((each) => mayKeepData(each.definition, session));
    const last = new Set(new Map(fitting.map((each) => [each.definition, each])).values());
    return tests.map((each) => ({ ...each, keepsData: each.keepsData ?? last.has(each) }));
  }

  /**
   * Runs one attempt, notes whether it has had its cluster to itself, and registers the topics that it keeps.
   */
  async #attempt({ host, restart }: ClusterWork, test: PlannedTest, job: Job): Promise<FinishedAttempt> {
    const overdue = test.needsFullWaits ? {} : this.run.results.overdue.limits;
    const { session } = host;
    this.#crashes.noteBegun(session, test);

    const attempt = await runAttempt({ run: this.run, host, test, sharing: job, given: { overdue } });
    this.#crashes.noteEnded(session, attempt);
    if (hasHungRequest(attempt.result)) this.#withHungRequest.add(session);
    restart.add(attempt);
    return attempt;
  }

  /** Completes the test of an attempt that has not lost the subject, or lets it run again. */
  #completeOrRequeue(
    { host, queue, oneAtATime, retries, width }: ClusterWork,
    attempt: FinishedAttempt,
  ): void {
    const { results } = this.run;
    const withFullWaits = { ...again(attempt), needsFullWaits: true };
    const canReplace = host.subject.capabilities.has('restart') && spoilsCluster(attempt);
    // Other rounds would clear a transient failure without repeating it.
    if (canReplace && !results.needsRetry(attempt.result) && this.#queueFurtherRounds({ queue }, attempt))
      return;

    if (attempt.needsFullWaits) queue.unshift(withFullWaits);
    else if (width > 1 && hasHitSharedLimit(attempt.result)) oneAtATime.push(again(attempt));
    else if (!results.needsRetry(attempt.result)) results.complete(attempt.definition.id, attempt.axis);
    else retries.push(attempt);
  }

  /** Queues the rounds of faults that a failed attempt has left, and returns whether there are any. */
  #queueFurtherRounds({ queue }: Pick<ClusterWork, 'queue'>, attempt: FinishedAttempt): boolean {
    const { nextRound, result } = attempt;
    if (nextRound === undefined || result.attempt >= mostAttemptsOfRounds) return false;

    this.run.results.announceFailureOf(result);
    queue.unshift({ ...again(attempt), firstRound: nextRound });
    return true;
  }

  /**
   * Runs tests from the queue until it is empty, the cluster cannot be used any more or the run is stopped.
   * Returns the tests that lost the subject, and whether an attempt has spoiled the cluster. It may hand the
   * rest of the queue to another cluster.
   */
  async #runUntilGone(work: ClusterWork): Promise<{ suspects: FinishedAttempt[]; isSpoiled: boolean }> {
    const { host, queue, width, handOver, jobs } = work;
    const { stop } = this.run;
    const suspects: FinishedAttempt[] = [];
    const idle = new Set<PlannedTest>();
    const running = new Set<Job>();
    this.#underWay.set(host, { queue, jobs: running });
    let isSpoiled = false;
    const isUsable = (): boolean => suspects.length === 0 && !isSpoiled && stop.mayGoOn();
    const hasNext = (): boolean => queue.length > 0 && isUsable();
    const hasNextOrRetry = (): boolean => {
      if (isUsable() && this.onlyWaits(host)) this.#beginRetries(work);
      return hasNext();
    };

    const run = async (test: PlannedTest, job: Job): Promise<FinishedAttempt> => {
      if (waitsForSlowWork(test.definition, host.subject)) idle.add(test);
      running.add(job);
      const attempt = await this.#attempt(work, test, job);
      running.delete(job);
      idle.delete(test);
      if (isGone(attempt.result)) suspects.push(attempt);
      else this.#completeOrRequeue(work, attempt);
      if ((suspects.length > 0 && width > 1) || host.leftovers >= mostLeftovers) handOver?.(queue.splice(0));
      return attempt;
    };
    const runNext = async (job: Job): Promise<void> => {
      if (!hasNext()) return; // It may have changed during the wait for the job.
      const attempt = await run(queue.shift()!, job);
      if (!attempt.needsFullWaits && failedSlowly(attempt.result, host.session))
        await Promise.all(this.#takeSameCase(attempt, queue).map(async (each) => await run(each, job)));
      isSpoiled ||= spoilsCluster(attempt);
    };

    await jobs.repeat(hasNextOrRetry, width, runNext, width === 1 ? 1 : testsPerJob * width, () => idle.size);
    return { suspects, isSpoiled };
  }

  /**
   * Takes the other tests of a case that has failed slowly out of the queue, if they can run at the same
   * time.
   */
  #takeSameCase({ definition }: PlannedTest, queue: PlannedTest[]): PlannedTest[] {
    if (definition.destructive || definition.mayCrash || !this.run.stop.mayGoOn()) return [];
    const tests = queue.filter((each) => each.definition === definition).slice(0, mostAtOnce);
    return takeFrom(queue, (each) => tests.includes(each));
  }

  /** Returns what the search for the cause of a crash needs of this cluster. */
  #crashed(work: ClusterWork): CrashedCluster {
    return {
      host: work.host,
      queue: work.queue,
      attempt: async (test, job) => await this.#attempt(work, test, job),
      completeOrRequeue: (attempt) => this.#completeOrRequeue(work, attempt),
      queueFurtherRounds: (attempt) => this.#queueFurtherRounds(work, attempt),
    };
  }
}

/** Removes the wanted tests from the queue, and returns them. */
function takeFrom(queue: PlannedTest[], isWanted: (test: PlannedTest) => boolean): PlannedTest[] {
  const taken = queue.filter(isWanted);
  for (const each of taken) queue.splice(queue.indexOf(each), 1);
  return taken;
}
