/**
 * Runs cases on one cluster, several at a time, and continues on a new cluster after a case has ended the subject.
 *
 * Shape   cases that ran beside a crash run again, one at a time: only the case that ended the subject is reported as `crash` or
 *         `timeout`. When the subject does not come back, its remaining cases are untestable, with the reason. A destructive case that
 *         failed may have left stopped nodes and cut links, so a new cluster follows that, too. A failure that only a deadline decided
 *         runs again after the other cases, and one in a round with shared faults runs again alone. The record gets every attempt.
 *         Where the subject has several clusters, the cases that have not begun do not wait for any of this.
 */

import { isWorkload } from '../execution/acknowledged/restarts.ts';
import type { ClusterHost } from '../execution/cluster-host.ts';
import { besideCrash, isCrowded, isGone } from '../judging/attempts.ts';
import { caseName } from '../judging/case-result.ts';
import { isOutage, mostLikely, withOneBlamed } from '../judging/crashes.ts';
import { isSecured } from '../plan.ts';
import type { CaseResult } from '../result.ts';
import { CaseAttempts, type FinishedAttempt, type Planned, type RunParts } from './case-attempts.ts';
import { runInRounds } from './fault-rounds.ts';
import type { Job } from './jobs.ts';
import { KeptAttempts } from './kept-attempts.ts';
import { failedSlowly, isOtherVersion, mostAtOnce } from './long-waits.ts';
import { isOverdue } from './overdue-states.ts';
import { Repetitions } from './repetitions.ts';

/** The cases that may be under way on one cluster for each job, however much room there is. */
const casesPerJob = 16;
/** A broker that cannot delete topics keeps replicating them, and gets slower with each case. */
const mostLeftovers = 100;

/** Runs the cases on another cluster of the same kind, as soon as one can start. */
export type HandOver = (planned: readonly Planned[]) => void;

/** Cases that run again, or get their result, after the others of their cluster. */
interface Postponed {
  readonly crowded: Planned[];
  /** See repetitions.ts. */
  readonly late: FinishedAttempt[];
  readonly kept: KeptAttempts;
}

/** Runs cases and records their results. */
export class CaseRunner {
  readonly #parts: RunParts;
  readonly #attempts: CaseAttempts;
  readonly #repetitions: Repetitions;

  constructor(parts: RunParts) {
    this.#parts = parts;
    this.#repetitions = new Repetitions(
      parts.options.jobs > 1 && parts.options.subject.openAnother !== undefined,
      parts.record.failures,
    );
    this.#attempts = new CaseAttempts(parts);
  }

  /** Runs the cases on this host, at most `width` at a time besides those that only wait. Other clusters may take cases from a shared queue. */
  async runAll(
    host: ClusterHost,
    planned: readonly Planned[],
    width: number,
    handOver?: HandOver,
    share?: (queue: Planned[]) => void,
  ): Promise<void> {
    const queue = this.#withWorkload(host, planned);
    share?.(queue);
    const kept = new KeptAttempts(host, this.#parts);
    const postponed: Postponed = { crowded: [], late: [], kept };
    const { crowded, late } = postponed;
    let why: string | undefined;
    while (queue.length > 0 && why === undefined) {
      const { suspects, isSpoiled } = await this.#runUntilGone(host, queue, width, postponed, handOver);
      if (suspects.length === 0 && (queue.length === 0 || !this.#parts.record.mayGoOn())) break;
      if (suspects.length === 0 && !isSpoiled) continue;
      handOver?.(queue.splice(Math.ceil(queue.length / 2)));
      why = suspects.length > 0 ? await this.#afterCrash(host, suspects, queue) : await host.replace();
      // Another crash must not make these begin their waits once more.
      handOver?.(takeFrom(queue, (each) => suspects.some((one) => one === each && one.hasWaited)));
    }
    why = await this.#repeatLate(host, late, why);
    if (why !== undefined) this.leaveOut(host, [...queue.splice(0), ...crowded], why);
    else if (crowded.length > 0) await this.runAll(host, crowded, 1);
    await kept.finish();
  }

  /** Marks the last value of each case, which has the newest versions. */
  #withWorkload({ session }: ClusterHost, planned: readonly Planned[]): Planned[] {
    if (this.#parts.options.skipsRestarts) return [...planned];
    const fitting = planned.filter((each) => !each.isAlone && isWorkload(each.definition, session));
    const last = new Set(new Map(fitting.map((each) => [each.definition, each])).values());
    return planned.map((each) => ({ ...each, isWorkload: last.has(each) }));
  }

  async runWithSharedFaults(
    host: ClusterHost,
    planned: readonly Planned[],
    handOver?: HandOver,
  ): Promise<void> {
    const { record, options, jobs } = this.#parts;
    await runInRounds(planned, {
      host,
      record,
      size: Math.min(mostAtOnce, casesPerJob * options.jobs),
      runInRound: async (each, participant) =>
        await this.#attempts.run(host, each, participant, { overdue: record.overdue.limits }),
      runAgain: async (each) => await jobs.use(async (job) => await this.#attempts.run(host, each, job)),
      runAlone: async (each) => await this.runAll(host, [each], 1),
      runElsewhere: handOver && ((each, isRepetition) => handOver([{ ...each, isAlone: isRepetition }])),
      leaveOut: (rest, why) => this.leaveOut(host, rest, why),
    });
  }

  /** Records the cases, after a repetition where there is a cluster for it. Takes and returns the reason why there is none. */
  async #repeatLate(
    host: ClusterHost,
    late: readonly FinishedAttempt[],
    gone?: string,
  ): Promise<string | undefined> {
    const { record, jobs, options } = this.#parts;
    let why = gone;
    let open = late;
    while (open.length > 0 && why === undefined && record.mayGoOn()) {
      const due = this.#repetitions.nextRepetitions(open, isSerial(open[0]!) ? 1 : options.jobs);
      if (due.length === 0) break;
      if (due[0]!.definition.destructive) why = await host.replace();
      if (why !== undefined) break;
      const again = await Promise.all(
        due.map((each) => jobs.use(async (job) => await this.#attempts.run(host, each, job))),
      );
      const gone = again.filter(({ result }) => isGone(result));
      const others = again.map(({ result }) => result).filter((result) => !isGone(result));
      for (const result of [...others, ...withOneBlamed(gone, false)]) {
        this.#repetitions.note(result);
        record.keep(result);
      }
      open = open.filter((each) => !due.includes(each));
      if (gone.length > 0) why = await host.replace();
    }
    if (!record.isCutOff) for (const { result } of open) record.keep(result);
    return why;
  }

  /** Runs cases from the queue until it is empty, the cluster cannot be used any more or the run is stopped. Returns the cases that lost the subject. */
  async #runUntilGone(
    host: ClusterHost,
    queue: Planned[],
    width: number,
    { crowded, late, kept }: Postponed,
    handOver: HandOver | undefined,
  ): Promise<{ suspects: FinishedAttempt[]; isSpoiled: boolean }> {
    const { record, jobs } = this.#parts;
    const suspects: FinishedAttempt[] = [];
    let isSpoiled = false;
    const hasNext = (): boolean =>
      queue.length > 0 && suspects.length === 0 && !isSpoiled && record.mayGoOn();
    const runAndKeep = async (planned: Planned, job: Job): Promise<FinishedAttempt> => {
      const overdue = planned.needsFullWaits ? {} : record.overdue.limits;
      const found = await this.#attempts.run(host, planned, job, { overdue });
      if (found.kept) kept.add(found.kept);
      const mayRepeat =
        host.subject.clock === 'real' && !planned.isAlone && !isOverdue(found.result, overdue);
      if (isGone(found.result)) suspects.push(found);
      else if (found.needsFullWaits) queue.unshift({ ...planned, needsFullWaits: true });
      else if (width > 1 && isCrowded(found.result)) crowded.push({ ...planned, isAlone: true });
      else if (mayRepeat && this.#repetitions.needsRepetition(found)) late.push(found);
      else kept.record(found.result, found.kept);
      if ((suspects.length > 0 && width > 1) || host.leftovers >= mostLeftovers) handOver?.(queue.splice(0));
      return found;
    };
    const runNext = async (job: Job): Promise<void> => {
      if (!hasNext()) return; // It may have changed during the wait for the job.
      const found = await runAndKeep(queue.shift()!, job);
      if (!found.needsFullWaits && failedSlowly(found.definition, found.result, host.session))
        await Promise.all(this.#takeSiblings(found, queue).map(async (each) => await runAndKeep(each, job)));
      // A broker that was too busy to accept a connection may stay so.
      isSpoiled ||= found.result.ending?.cause === 'machine';
      isSpoiled ||=
        found.definition.destructive === true && (found.leavesFault || mayHaveEndedEarly(found.result));
    };
    await jobs.repeat(hasNext, width, runNext, width === 1 ? 1 : casesPerJob * width);
    return { suspects, isSpoiled };
  }

  /** Takes the other values of a case that has failed slowly out of the queue, and returns those that can run at the same time. */
  #takeSiblings({ definition, axis }: Planned, queue: Planned[]): Planned[] {
    const isAlone = definition.destructive === true || definition.mayCrash === true;
    const siblings = queue
      .filter(
        (each) => each.definition === definition && (!isAlone || isOtherVersion(definition, axis, each.axis)),
      )
      .slice(0, this.#parts.record.mayGoOn() ? mostAtOnce : 0);
    for (const sibling of siblings) queue.splice(queue.indexOf(sibling), 1);
    if (!isAlone) return siblings;
    const reason = `${caseName(definition.id, axis)} timed out; select this version alone to run it`;
    for (const sibling of siblings)
      this.#parts.record.refuse(definition, sibling.axis, {
        verdict: 'untestable',
        cause: 'declined',
        reason,
      });
    return [];
  }

  /** Replaces the cluster and records the suspects; returns the reason if no new cluster could be started. */
  async #afterCrash(
    host: ClusterHost,
    suspects: readonly FinishedAttempt[],
    queue: Planned[],
    isRepetition = false,
  ): Promise<string | undefined> {
    const { record } = this.#parts;
    const results = withOneBlamed(suspects, false);
    // The run may end before the repetitions.
    for (const result of results) record.hold(result);
    const refused = await host.replace();
    // An earlier case may have caused an outage, so even a single suspect runs again.
    const isUnclear = suspects.length > 1 || (!isRepetition && isOutage(suspects[0]!.result));
    if (isUnclear && refused === undefined)
      return await this.#repeatAlone(host, suspects, queue, isRepetition);
    const blamed = mostLikely(suspects);
    record.keep(results[suspects.indexOf(blamed)]!);
    if (refused === undefined) return undefined;
    const why = `the subject ended during ${caseName(blamed.definition.id, blamed.axis)} and did not come back: ${refused}`;
    const others = suspects.filter((each) => each !== blamed);
    this.leaveOut(host, others, why);
    return why;
  }

  /**
   * Runs the suspects again one by one, so that only the case that ended the subject is reported as `crash` or `timeout`. Each starts
   * as soon as the one before it only waits; after another crash the newest comes first, and they do not overlap until one has failed slowly.
   * Once the cause is found, the others go back into the queue.
   */
  async #repeatAlone(
    host: ClusterHost,
    suspects: readonly FinishedAttempt[],
    queue: Planned[],
    isRepetition: boolean,
  ): Promise<string | undefined> {
    const { record, jobs } = this.#parts;
    const rank = ({ hasWaited, askedNewKind, result }: FinishedAttempt): number =>
      isRepetition ? -result.startedAt : 2 * Number(hasWaited) - Number(askedNewKind);
    const open = suspects.toSorted((a, b) => rank(a) - rank(b));
    const again: FinishedAttempt[] = [];
    const hasNext = (): boolean => open.length > 0 && !again.some(({ result }) => isGone(result));
    const runNext = async (job: Job): Promise<void> => {
      if (!hasNext()) return;
      const suspect = open.shift()!;
      const found = await this.#attempts.run(host, suspect, job, { overdue: record.overdue.limits });
      again.push(found.needsFullWaits ? await this.#attempts.run(host, suspect, job) : found);
    };
    const hasWaitedLong = (): boolean =>
      again.some(({ definition, result }) => failedSlowly(definition, result, host.session));
    // Without overlap, each suspect could wait in full for the same cause.
    if (isRepetition) await jobs.single().repeat(() => hasNext() && !hasWaitedLong(), 1, runNext);
    await jobs.single().repeat(hasNext, mostAtOnce, runNext);
    queue.unshift(...open);
    const gone = again.filter(({ result }) => isGone(result));
    const first =
      gone.length > 0 ? suspects.map(({ result }) => besideCrash(result)) : withOneBlamed(suspects, true);
    for (const result of first) record.hold(result);
    for (const each of again) if (!gone.includes(each)) record.keep(each.result);
    return gone.length > 0 ? await this.#afterCrash(host, gone, queue, true) : undefined;
  }

  /** Records cases that cannot run because there is no cluster. */
  leaveOut(host: ClusterHost, planned: readonly Planned[], why: string): void {
    const { record } = this.#parts;
    if (host.subject.capabilities.has('lifecycle')) {
      for (const definition of new Set(planned.map((each) => each.definition)))
        record.notStarted(definition, why);
      return;
    }
    record.noteGone(why);
    for (const { definition, axis } of planned) record.refuseAsGone(definition, axis, why);
  }
}

function takeFrom(queue: Planned[], isWanted: (planned: Planned) => boolean): Planned[] {
  const taken = queue.filter(isWanted);
  for (const each of taken) queue.splice(queue.indexOf(each), 1);
  return taken;
}

const isSerial = ({ definition }: Planned): boolean =>
  definition.destructive === true || definition.mayCrash === true || isSecured(definition);

/** At its end a case has undone what it did to the nodes. */
const mayHaveEndedEarly = ({ verdict }: CaseResult): boolean =>
  ['fail', 'inconclusive', 'harness-fault', 'kit-fault'].includes(verdict);
