/**
 * A restart or a failover takes much longer than the checks around it. So destructive tests that need the
 * same fault run together on one cluster, and the fault is injected once for all (fault-barrier.ts).
 *
 * A pass is final, and so is a skip before the first fault. Any other test may have been disturbed by the
 * others. It runs again, alone on a new cluster, and both attempts count.
 */
import type { CaseResult } from '../../judging/result.ts';
import { type FinishedAttempt, type PlannedTest, runAttempt } from '../execution/attempt.ts';
import type { ClusterHost } from '../execution/cluster-host.ts';
import { FaultBarrier, type Participant } from './fault-barrier.ts';
import { type GroupRunner, type HandOver, testsPerJob } from './group-runner.ts';
import { hasHitSharedLimit, mostAtOnce } from './retry-rules.ts';

/** How long tests wait at a fault for the others, in real time. */
const barrierMs = 45_000;
/** How often a test may begin before one fault. A preparation takes much less time than a failover. */
const mostTries = 4;

/**
 * Runs the tests together, as many at a time as a cluster can take, and then repeats alone those that did not
 * pass. The cluster is renewed in between when that is necessary.
 */
export async function runWithSharedFaults(
  runner: GroupRunner,
  host: ClusterHost,
  tests: readonly PlannedTest[],
  handOver: HandOver | undefined,
): Promise<void> {
  const { options, results, stop } = runner.run;
  const size = Math.min(mostAtOnce, testsPerJob * options.jobs);
  const queue = [...tests];
  const failedTogether: FinishedAttempt[][] = [];
  let why: string | undefined;

  while (queue.length > 1 && why === undefined && stop.mayGoOn()) {
    const barrier = new FaultBarrier(host.subject, host.session.deadlines.scaled(barrierMs));
    const { dismissed, failed, isSpoiled } = await runTogether(
      runner,
      host,
      barrier,
      queue.splice(0, size),
      handOver,
    );
    queue.push(...dismissed);
    failedTogether.push(failed);
    if (queue.length > 0 && isSpoiled) why = await host.replace();
    else if (queue.length > 0 && !barrier.isRepaired) why = await host.renew();
  }

  if (queue.length === 1 && why === undefined) await runner.runAll(host, [queue.pop()!], 1);
  if (why !== undefined) results.leaveOut(host.subject, queue, why);
  else for (const failed of failedTogether) await repeatAlone(runner, host, failed);
  await runner.repeatDifferences(host, tests);
}

/**
 * Runs the tests at the same time behind one barrier, and completes those whose results are final. Returns
 * the dismissed and failed ones that were not sent to another cluster. `isSpoiled` says that a test has not
 * passed, so the cluster must be replaced.
 */
async function runTogether(
  { run }: GroupRunner,
  host: ClusterHost,
  barrier: FaultBarrier,
  tests: readonly PlannedTest[],
  handOver: HandOver | undefined,
): Promise<{ dismissed: PlannedTest[]; failed: FinishedAttempt[]; isSpoiled: boolean }> {
  const { results } = run;
  let isSpoiled = false;
  const dismissed: PlannedTest[] = [];
  const failed: FinishedAttempt[] = [];
  const participants = tests.map(() => barrier.join());

  const runOne = async (test: PlannedTest, participant: Participant, tries = 1): Promise<void> => {
    const given = { overdue: results.overdue.limits };
    const attempt = await runAttempt({ run, host, test, sharing: participant, given });
    const { result } = attempt;
    const next = participant.mayRejoin && tries < mostTries ? barrier.join() : undefined;
    barrier.leave(participant);
    if (next) return await runOne(test, next, tries + 1);

    const isUnaffected = !participant.hasSharedFault && isSkipped(result);
    if (participant.isLate && handOver) handOver([test]);
    else if (participant.isDismissed) dismissed.push(test);
    else if (result.verdict === 'pass' || isUnaffected) results.complete(result.caseId, result.axes);
    else {
      isSpoiled = true;
      if (handOver && result.verdict !== 'crash') handOver([test]);
      else failed.push(attempt);
    }
  };

  await Promise.all(tests.map(async (test, at) => await runOne(test, participants[at]!)));
  // The run may end before the repetitions.
  results.addSharedEnd(failed.filter(hasCrashed), 'none');
  return { dismissed, failed, isSpoiled };
}

/**
 * Repeats the tests that did not pass together, each on a new cluster, and with a retry if it needs one. If
 * no cluster starts, their first attempts count.
 */
async function repeatAlone(
  { run, jobs }: GroupRunner,
  host: ClusterHost,
  failed: readonly FinishedAttempt[],
): Promise<void> {
  const { results, stop } = run;
  const runAlone = async (test: PlannedTest): Promise<CaseResult> =>
    (await jobs.use(async (job) => await runAttempt({ run, host, test, sharing: job }))).result;

  const afterCrash: CaseResult[] = [];
  for (const each of failed) {
    if (!stop.mayGoOn() || (await host.replace()) !== undefined) return;
    let result = await runAlone(each);
    if (results.needsRetry(result) && (await host.replace()) === undefined) result = await runAlone(each);
    if (hasCrashed(each)) afterCrash.push(result);
    else results.complete(result.caseId, result.axes);
  }

  const isCauseFound = afterCrash.some(({ verdict }) => verdict === 'crash');
  results.addSharedEnd(failed.filter(hasCrashed), isCauseFound ? 'ended' : 'survived');
  for (const result of afterCrash) results.complete(result.caseId, result.axes);
}

const hasCrashed = ({ result }: FinishedAttempt): boolean => result.verdict === 'crash';

/** Whether the test was skipped for a reason that other tests cannot have caused. */
const isSkipped = (result: CaseResult): boolean =>
  result.verdict === 'inapplicable' || (result.verdict === 'untestable' && !hasHitSharedLimit(result));
