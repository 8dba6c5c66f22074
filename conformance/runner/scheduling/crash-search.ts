/**
 * When a broker crashes or stops answering, all tests that run on its cluster fail, but only one has caused
 * it. So these *suspects* run again on a new cluster, one at a time. Only the test that ends the subject
 * again gets the verdict `crash` or `timeout`, or else the most likely one.
 *
 * If the subject does not come back, the other tests are left out, with the reason.
 */
import type { Session } from '../../driver/subject/session.ts';
import { isGone } from '../../judging/attempts.ts';
import { caseName, idOf } from '../../judging/result.ts';
import { mostLikely, suspicionOf } from '../../judging/verdict/crashes.ts';
import type { FinishedAttempt, PlannedTest } from '../execution/attempt.ts';
import type { ClusterHost } from '../execution/cluster-host.ts';
import type { RunContext } from '../execution/run-context.ts';
import type { Job, Jobs } from './jobs.ts';
import { again, failedSlowly, mostAtOnce, spoilsCluster } from './retry-rules.ts';

/** A crash may still come from so many tests that have ended before it. */
const testsBeforeCrash = 8;

/** A host whose cluster has ended, with the operations of group-runner.ts on its remaining work. */
export interface CrashedCluster {
  readonly host: ClusterHost;
  readonly queue: PlannedTest[];
  attempt(test: PlannedTest, job: Job): Promise<FinishedAttempt>;
  completeOrRequeue(attempt: FinishedAttempt): void;
  /** Returns whether the attempt has left any rounds of faults. */
  queueFurtherRounds(attempt: FinishedAttempt): boolean;
}

export class CrashSearch {
  readonly #run: RunContext;
  readonly #jobs: Jobs;
  /** The names of the tests that have begun on each cluster, in their order. */
  readonly #begun = new WeakMap<Session, readonly string[]>();
  /** The attempts before which no other had run on their cluster, and beside which none has. */
  readonly #alone = new WeakSet<FinishedAttempt>();
  /** The names of the tests that have been shown to end the subject. */
  readonly #causes = new Set<string>();

  constructor(run: RunContext, jobs: Jobs) {
    this.#run = run;
    this.#jobs = jobs;
  }

  /** Notes that a test begins on the cluster of this session. */
  noteBegun(session: Session, { definition, axis }: PlannedTest): void {
    this.#begun.set(session, [...(this.#begun.get(session) ?? []), caseName(definition.id, axis)]);
  }

  /** Notes whether an attempt that has ended has had its cluster to itself. */
  noteEnded(session: Session, attempt: FinishedAttempt): void {
    if (this.#begun.get(session)?.length === 1) this.#alone.add(attempt);
  }

  /**
   * Whether the only suspect is certain to have ended the subject: it is simulated or destructive, has had
   * the cluster to itself, or has ended the subject before. Otherwise an earlier request may be the cause.
   */
  #isCause({ subject }: ClusterHost, attempt: FinishedAttempt): boolean {
    const { destructive = false, id } = attempt.definition;
    const isKnownCause = this.#causes.has(caseName(id, attempt.axis));
    return subject.clock === 'virtual' || destructive || this.#alone.has(attempt) || isKnownCause;
  }

  /**
   * Whether a test that had ended shortly before the crash belongs to a case that has ended the subject. A
   * process may outlive the test whose request has ended it.
   */
  #followsKnownCause({ session }: ClusterHost, suspects: readonly FinishedAttempt[]): boolean {
    const running = suspects.map(({ definition, axis }) => caseName(definition.id, axis));
    const earlier = (this.#begun.get(session) ?? []).filter((name) => !running.includes(name));
    const causes = [...this.#causes].map(idOf);
    return earlier.slice(-testsBeforeCrash).some((name) => causes.includes(idOf(name)));
  }

  /**
   * Records the suspects, replaces the cluster, and runs them again if the cause is unclear. Otherwise it
   * completes the most likely one, or lets it go on with its remaining rounds. Returns the reason if no new
   * cluster could be started.
   */
  async afterCrash(
    cluster: CrashedCluster,
    suspects: readonly FinishedAttempt[],
    isRepetition = false,
  ): Promise<string | undefined> {
    const { host } = cluster;
    const { results } = this.#run;
    const isShown = suspects.length === 1 && this.#isCause(host, suspects[0]!);
    if (isShown) this.#causes.add(caseName(suspects[0]!.definition.id, suspects[0]!.axis));
    // The run may end before the repetitions.
    results.addSharedEnd(suspects, isShown ? 'needless' : 'none');
    const isExplained = this.#followsKnownCause(host, suspects);
    const refused = await host.replace();

    // A busy machine may have caused a timeout.
    const mayBeSlow = suspects[0]!.result.verdict === 'timeout' && host.subject.clock === 'real';
    const isUnclear = !isShown || (mayBeSlow && !isRepetition);
    if (isUnclear && refused === undefined)
      return await this.#repeatAlone(cluster, suspects, { isRepetition, isExplained });

    const blamed = mostLikely(suspects);
    if (refused === undefined && cluster.queueFurtherRounds(blamed)) return undefined;

    results.complete(blamed.definition.id, blamed.axis);
    if (refused === undefined) return undefined;
    const why = `the subject ended during ${caseName(blamed.definition.id, blamed.axis)} and did not come back: ${refused}`;
    const others = suspects.filter((each) => each !== blamed);
    results.leaveOut(host.subject, others, why);
    return why;
  }

  /**
   * Runs the suspects again one by one, so that only the test that ended the subject is reported as `crash`
   * or `timeout`. Each starts as soon as the one before it only waits; after another crash the newest comes
   * first, and they do not overlap until one has failed slowly. Once the cause is found, the others go back
   * into the queue. If none ends the subject again, the most likely one keeps the verdict, unless an earlier
   * test explains the crash. Returns the reason if no cluster runs afterwards.
   */
  async #repeatAlone(
    cluster: CrashedCluster,
    suspects: readonly FinishedAttempt[],
    { isRepetition, isExplained }: Record<'isRepetition' | 'isExplained', boolean>,
  ): Promise<string | undefined> {
    const { results, stop } = this.#run;
    // Likely causes run first, and tests with long waits later. After another crash the newest runs first.
    const rank = (each: FinishedAttempt): number =>
      isRepetition ? -each.result.startedAt : 3 * Number(each.hasWaited) - 2 * suspicionOf(each);
    const open = suspects.toSorted((a, b) => rank(a) - rank(b));

    const repeated: FinishedAttempt[] = [];
    const hasNext = (): boolean => open.length > 0 && !repeated.some(({ result }) => isGone(result));
    const runNext = async (job: Job): Promise<void> => {
      if (hasNext()) repeated.push(await cluster.attempt(again(open.shift()!), job));
    };
    const hasWaitedLong = (): boolean =>
      repeated.some(({ result }) => failedSlowly(result, cluster.host.session));
    // Without overlap, each suspect could wait in full for the same cause.
    if (isRepetition) await this.#jobs.single().repeat(() => hasNext() && !hasWaitedLong(), 1, runNext);
    await this.#jobs.single().repeat(hasNext, mostAtOnce, runNext);

    cluster.queue.unshift(...open);
    const gone = repeated.filter(({ result }) => isGone(result));
    if (gone.length > 0 || (isExplained && !stop.isCutOff)) results.addSharedEnd(suspects, 'ended');
    else if (!stop.isCutOff) results.addSharedEnd(suspects, 'survived');
    for (const each of repeated) if (!gone.includes(each)) cluster.completeOrRequeue(each);
    if (gone.length > 0) return await this.afterCrash(cluster, gone, true);
    return repeated.some(spoilsCluster) ? await cluster.host.replace() : undefined;
  }
}
