/**
 * Runs cases on one cluster, several at a time, and continues on a new cluster after a case has ended the
 * subject.
 *
 * Shape   crash-search.ts finds the cause of a crash. A destructive case that failed may have left stopped
 *         nodes and cut links, so a new cluster follows that, too. A case that needs a repetition runs again
 *         as soon as the others only wait, and one that has shared its faults runs again alone. The record
 *         gets every attempt. Where the subject has several clusters, the cases that have not begun do not
 *         wait for any of this.
 */

import type { Session } from '../../driver/subject/session.ts';
import { isGone } from '../../judging/attempts.ts';
import { waitsForSlowWork } from '../background-work.ts';
import type { ClusterHost } from '../execution/cluster-host.ts';
import { isWorkload } from '../execution/restarts.ts';
import {
  again,
  CaseAttempts,
  type FinishedAttempt,
  isCrowded,
  type Planned,
  type RunParts,
  spoilsCluster,
} from './case-attempts.ts';
import { type CrashedCluster, CrashSearch } from './crash-search.ts';
import { hasHungRequest, victimsFirst } from './jammed-cluster.ts';
import type { Job, Jobs } from './jobs.ts';
import { KeptAttempts } from './kept-attempts.ts';
import { failedSlowly, mostAtOnce } from './long-waits.ts';
import { runInCohorts } from './run-cohorts.ts';

/** The cases that may be under way on one cluster for each job, however much room there is. */
const casesPerJob = 16;
/** A broker that cannot delete topics keeps replicating them, and gets slower with each case. */
const mostLeftovers = 100;
/** The rounds of faults go on with a new cluster until they have had so many attempts. */
const mostAttemptsOfRounds = 8;

/** The way to run cases on another cluster of the same kind. */
export interface Elsewhere {
  /** Runs the cases on another cluster as soon as one can start. Absent if the subject has only one. */
  readonly handOver?: (planned: readonly Planned[]) => void;
}

/** What one cluster still has to do. */
interface Work extends Elsewhere {
  readonly host: ClusterHost;
  readonly queue: Planned[];
  /** Cases that run again when the others have ended or only wait. */
  readonly repetitions: FinishedAttempt[];
  /** Those of them that wait for a new cluster; see jammed-cluster.ts. */
  readonly forNewCluster: FinishedAttempt[];
  /** The same, one at a time, because others may have used up a limit or a quota. */
  readonly crowded: Planned[];
  readonly kept: KeptAttempts;
  readonly jobs: Jobs;
  width: number;
}

/** Runs cases and records their results. */
export class CaseRunner {
  readonly #parts: RunParts;
  readonly #attempts: CaseAttempts;
  readonly #crashes: CrashSearch;
  /** The clusters on which a request has never been answered. */
  readonly #jammed = new WeakSet<Session>();
  /** By host, the queue that it is running, and the jobs of the attempts under way. */
  readonly #underWay = new WeakMap<ClusterHost, { queue: readonly Planned[]; jobs: Set<Job> }>();

  constructor(parts: RunParts) {
    this.#parts = parts;
    this.#attempts = new CaseAttempts(parts);
    this.#crashes = new CrashSearch(parts);
  }

  /** Whether all cases of this host have begun, and those that are still under way only wait. */
  onlyWaits(host: ClusterHost): boolean {
    const { queue = [], jobs = [] } = this.#underWay.get(host) ?? {};
    const running = [...jobs];
    return queue.length === 0 && running.length > 0 && running.every(({ wasPassedOn }) => wasPassedOn);
  }

  /**
   * Runs the cases on this host, at most `width` at a time besides those that only wait, with their
   * repetitions. It then restarts the cluster with the data that they have kept. Other clusters may take
   * cases from a shared queue.
   */
  async runAll(
    host: ClusterHost,
    planned: readonly Planned[],
    width: number,
    elsewhere: Elsewhere,
    share?: (queue: Planned[]) => void,
  ): Promise<void> {
    const queue = this.#withWorkload(host, planned);
    share?.(queue);
    await this.#runWithRetries(host, queue, width, elsewhere);
    await this.#repeatDifferences(host, planned);
  }

  /** Runs the queue, and then on new clusters the retries that need one. */
  async #runWithRetries(
    host: ClusterHost,
    planned: Planned[],
    width: number,
    elsewhere: Elsewhere,
  ): Promise<void> {
    const { record, jobs } = this.#parts;
    const run = async (queue: Planned[]): Promise<FinishedAttempt[]> => {
      const own = queue.some(({ followsOthers }) => followsOthers) ? jobs.single() : jobs;
      return await this.#runOnCluster({ host, queue, jobs: own, width, ...elsewhere });
    };

    let open = await run(planned);
    while (open.length > 0 && record.mayGoOn() && (await host.replace()) === undefined)
      open = await run(onNewCluster(open));
    if (record.mayGoOn()) for (const { definition, axis } of open) record.complete(definition.id, axis);
  }

  /**
   * Repeats the tests whose results differ from the baseline, one at a time and with full waits. They begin
   * on a new cluster, and get another one after each destructive test.
   */
  async #repeatDifferences(host: ClusterHost, planned: readonly Planned[]): Promise<void> {
    const { record } = this.#parts;
    let needsCluster = true;
    for (const { definition, axis } of planned)
      while (record.mayGoOn() && record.reopenIfDifferent(definition.id, axis)) {
        if (needsCluster && (await host.replace()) !== undefined) return record.complete(definition.id, axis);
        await this.#runWithRetries(host, [{ definition, axis, needsFullWaits: true }], 1, {});
        needsCluster = definition.destructive === true || !host.runs();
      }
  }

  /**
   * Runs the queue and the restart with the kept data. Returns the attempts whose retries need a new cluster.
   */
  async #runOnCluster(
    given: Omit<Work, 'repetitions' | 'forNewCluster' | 'crowded' | 'kept'>,
  ): Promise<FinishedAttempt[]> {
    const { host, queue } = given;
    const kept = new KeptAttempts(host, this.#parts);
    const work: Work = { ...given, repetitions: [], forNewCluster: [], crowded: [], kept };

    let why = await this.#runWithRepetitions(work);
    if (why === undefined && this.#parts.record.mayGoOn()) {
      queue.push(...kept.takeReplaced().map(again));
      why = await this.#runWithRepetitions(work);
    }

    if (why !== undefined) this.leaveOut(host, [...queue.splice(0), ...work.crowded], why);
    if (why !== undefined)
      for (const each of work.repetitions) this.#parts.record.complete(each.definition.id, each.axis);
    await kept.finish();
    await this.#attempts.finishSteps(host);
    return work.forNewCluster;
  }

  /**
   * Queues the retries. If ktck can start clusters, a retry waits for a new one after a request has hung on
   * this one, and after a first retry that has decided nothing.
   */
  #queueRetries({ host, queue, repetitions, forNewCluster }: Work): void {
    const canReplace = host.subject.capabilities.has('restart');
    for (const each of repetitions.splice(0)) {
      const isDoubtful = this.#jammed.has(host.session) || each.result.attempt > 1;
      if (canReplace && isDoubtful && !each.definition.destructive) forNewCluster.push(each);
      else queue.push(again(each));
    }
  }

  /** Queues the retries, and hands those over that need a new cluster, if the subject has several. */
  #beginRetries(work: Work): void {
    this.#queueRetries(work);
    work.handOver?.(onNewCluster(work.forNewCluster.splice(0)));
  }

  /**
   * Runs the queue, then the repetitions, then the crowded cases one at a time, and replaces the cluster when
   * it is lost or spoiled. Returns the reason if there is no cluster for the rest.
   */
  async #runWithRepetitions(work: Work): Promise<string | undefined> {
    const { host, queue, repetitions, crowded, handOver } = work;
    let why: string | undefined;
    const hasNext = (): boolean =>
      why === undefined &&
      queue.length + repetitions.length + crowded.length > 0 &&
      this.#parts.record.mayGoOn();

    while (hasNext()) {
      if (queue.length === 0) this.#queueRetries(work);
      if (queue.length === 0) {
        work.width = 1;
        queue.push(...crowded.splice(0));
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
   * Marks the tests whose data stays for the restart: the last value of each suitable case, which has the
   * newest versions.
   */
  #withWorkload({ session }: ClusterHost, planned: readonly Planned[]): Planned[] {
    if (this.#parts.options.skipsRestarts) return [...planned];
    const fitting = planned.filter((each) => isWorkload(each.definition, session));
    const last = new Set(new Map(fitting.map((each) => [each.definition, each])).values());
    return planned.map((each) => ({ ...each, isWorkload: each.isWorkload ?? last.has(each) }));
  }

  /** Runs destructive cases in cohorts that share each fault, and repeats alone those that do not pass. */
  async runWithSharedFaults(
    host: ClusterHost,
    planned: readonly Planned[],
    { handOver }: Elsewhere,
  ): Promise<void> {
    const { record, options, jobs } = this.#parts;
    const runAlone = async (each: Planned): Promise<FinishedAttempt> =>
      await jobs.use(async (job) => await this.#attempts.run(host, each, job));

    await runInCohorts(planned, {
      host,
      record,
      size: Math.min(mostAtOnce, casesPerJob * options.jobs),
      runInCohort: async (each, participant) =>
        await this.#attempts.run(host, each, participant, { overdue: record.overdue.limits }),
      runAgain: async (each) => {
        const first = await runAlone(each);
        const isOpen = record.needsRetry(first.result) && (await host.replace()) === undefined;
        return isOpen ? await runAlone(each) : first;
      },
      runAlone: async (each) => await this.runAll(host, [each], 1, {}),
      runElsewhere: handOver && ((each) => handOver([each])),
      leaveOut: (rest, why) => this.leaveOut(host, rest, why),
    });
    await this.#repeatDifferences(host, planned);
  }

  /**
   * Runs one attempt, notes whether it has had its cluster to itself, and registers the topics that it keeps.
   */
  async #attempt({ host, kept }: Work, planned: Planned, job: Job): Promise<FinishedAttempt> {
    const overdue = planned.needsFullWaits ? {} : this.#parts.record.overdue.limits;
    const { session } = host;
    this.#crashes.noteBegun(session, planned);

    const found = await this.#attempts.run(host, planned, job, { overdue });
    this.#crashes.noteEnded(session, found);
    if (hasHungRequest(found.result)) this.#jammed.add(session);
    kept.add(found);
    return found;
  }

  /** Completes the case of an attempt that has not lost the subject, or lets it run again. */
  #completeOrRequeue({ host, queue, crowded, repetitions, width }: Work, found: FinishedAttempt): void {
    const { record } = this.#parts;
    const withFullWaits = { ...again(found), needsFullWaits: true };
    const canReplace = host.subject.capabilities.has('restart') && spoilsCluster(found);
    // Other rounds would clear a transient failure without repeating it.
    if (canReplace && !record.needsRetry(found.result) && this.#queueFurtherRounds({ queue }, found)) return;

    if (found.needsFullWaits) queue.unshift(withFullWaits);
    else if (width > 1 && isCrowded(found.result)) crowded.push(again(found));
    else if (!record.needsRetry(found.result)) record.complete(found.definition.id, found.axis);
    else repetitions.push(found);
  }

  /** Queues the rounds of faults that a failed attempt has left, and returns whether there are any. */
  #queueFurtherRounds({ queue }: Pick<Work, 'queue'>, found: FinishedAttempt): boolean {
    const { nextRound, result } = found;
    if (nextRound === undefined || result.attempt >= mostAttemptsOfRounds) return false;

    this.#parts.record.announceFailureOf(result);
    queue.unshift({ ...again(found), firstRound: nextRound });
    return true;
  }

  /**
   * Runs cases from the queue until it is empty, the cluster cannot be used any more or the run is stopped.
   * Returns the cases that lost the subject, and whether an attempt has spoiled the cluster. It may hand the
   * rest of the queue to another cluster.
   */
  async #runUntilGone(work: Work): Promise<{ suspects: FinishedAttempt[]; isSpoiled: boolean }> {
    const { host, queue, width, handOver, jobs } = work;
    const { record } = this.#parts;
    const suspects: FinishedAttempt[] = [];
    const idle = new Set<Planned>();
    const running = new Set<Job>();
    this.#underWay.set(host, { queue, jobs: running });
    let isSpoiled = false;
    const isUsable = (): boolean => suspects.length === 0 && !isSpoiled && record.mayGoOn();
    const hasNext = (): boolean => queue.length > 0 && isUsable();
    const hasNextOrRetry = (): boolean => {
      if (isUsable() && this.onlyWaits(host)) this.#beginRetries(work);
      return hasNext();
    };

    const run = async (planned: Planned, job: Job): Promise<FinishedAttempt> => {
      if (waitsForSlowWork(planned.definition, host.subject)) idle.add(planned);
      running.add(job);
      const found = await this.#attempt(work, planned, job);
      running.delete(job);
      idle.delete(planned);
      if (isGone(found.result)) suspects.push(found);
      else this.#completeOrRequeue(work, found);
      if ((suspects.length > 0 && width > 1) || host.leftovers >= mostLeftovers) handOver?.(queue.splice(0));
      return found;
    };
    const runNext = async (job: Job): Promise<void> => {
      if (!hasNext()) return; // It may have changed during the wait for the job.
      const found = await run(queue.shift()!, job);
      if (!found.needsFullWaits && failedSlowly(found.result, host.session))
        await Promise.all(this.#takeSiblings(found, queue).map(async (each) => await run(each, job)));
      isSpoiled ||= spoilsCluster(found);
    };

    await jobs.repeat(hasNextOrRetry, width, runNext, width === 1 ? 1 : casesPerJob * width, () => idle.size);
    return { suspects, isSpoiled };
  }

  /**
   * Takes the other values of a case that has failed slowly out of the queue, if they can run at the same
   * time.
   */
  #takeSiblings({ definition }: Planned, queue: Planned[]): Planned[] {
    if (definition.destructive || definition.mayCrash || !this.#parts.record.mayGoOn()) return [];
    const siblings = queue.filter((each) => each.definition === definition).slice(0, mostAtOnce);
    return takeFrom(queue, (each) => siblings.includes(each));
  }

  /** Returns what the search for the cause of a crash needs of this cluster. */
  #crashed(work: Work): CrashedCluster {
    return {
      host: work.host,
      queue: work.queue,
      attempt: async (planned, job) => await this.#attempt(work, planned, job),
      completeOrRequeue: (found) => this.#completeOrRequeue(work, found),
      queueFurtherRounds: (found) => this.#queueFurtherRounds(work, found),
      leaveOut: (planned, why) => this.leaveOut(work.host, planned, why),
    };
  }

  /**
   * Records cases that cannot run because there is no cluster. They are inconclusive if ktck starts the
   * subject. Otherwise they are untestable, and no further group of cases runs.
   */
  leaveOut(host: ClusterHost, planned: readonly Planned[], why: string): void {
    const { record } = this.#parts;
    if (host.subject.capabilities.has('restart')) {
      for (const definition of new Set(planned.map((each) => each.definition)))
        record.notStarted(definition, why);
      return;
    }
    record.noteGone(why);
    for (const { definition, axis } of planned) record.refuseAsGone(definition, axis, why);
  }
}

/** Plans the retries for a new cluster. */
const onNewCluster = (attempts: readonly FinishedAttempt[]): Planned[] =>
  victimsFirst(attempts).map((each) => ({ ...again(each), followsOthers: true }));

/** Removes the wanted entries from the queue, and returns them. */
function takeFrom(queue: Planned[], isWanted: (planned: Planned) => boolean): Planned[] {
  const taken = queue.filter(isWanted);
  for (const each of taken) queue.splice(queue.indexOf(each), 1);
  return taken;
}
