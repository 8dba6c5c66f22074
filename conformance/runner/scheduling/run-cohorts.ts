/**
 * Runs destructive cases in cohorts. A cohort is a set of cases that run at the same time on one cluster,
 * and share their faults (shared-faults.ts).
 *
 * Shape   a pass is final, and so is a refusal before the first fault. Any other case runs again, alone on a
 *         new cluster, and the record has all its attempts.
 * Units   real milliseconds.
 */

import type { CaseResult } from '../../judging/result.ts';
import type { Suspected } from '../../judging/verdict/crashes.ts';
import type { ClusterHost } from '../execution/cluster-host.ts';
import type { RunResults } from '../execution/results/run-results.ts';
import { isCrowded } from './case-attempts.ts';
import { FaultBarrier, type Participant } from './shared-faults.ts';

/** How long cases wait at a fault for the others. */
const barrierMs = 45_000;
/** How often a case begins in one cohort. A preparation takes much less time than a failover. */
const mostTries = 4;

export interface CohortParts<Case> {
  readonly host: ClusterHost;
  readonly record: RunResults;
  /** The most cases of a cohort. */
  readonly size: number;
  runInCohort(planned: Case, participant: Participant): Promise<Case & Suspected>;
  runAgain(planned: Case): Promise<Suspected>;
  /** Runs a case by itself, and records its result. */
  runAlone(planned: Case): Promise<void>;
  /** Like `runAlone`, on another cluster and without waiting for it. Absent if the subject has only one. */
  readonly runElsewhere: ((planned: Case) => void) | undefined;
  leaveOut(planned: readonly Case[], why: string): void;
}

/**
 * Runs the cases in cohorts of at most `size`, on a cluster that is renewed when necessary, and then repeats
 * alone those that did not pass.
 */
export async function runInCohorts<Case>(planned: readonly Case[], parts: CohortParts<Case>): Promise<void> {
  const { host, record, size } = parts;
  const queue = [...planned];
  const doubtful: (Case & Suspected)[][] = [];
  let why: string | undefined;

  while (queue.length > 1 && why === undefined && record.mayGoOn()) {
    const barrier = new FaultBarrier(host.subject, host.session.deadlines.scaled(barrierMs));
    const { dismissed, failed, isSpoiled } = await runCohort(barrier, queue.splice(0, size), parts);
    queue.push(...dismissed);
    doubtful.push(failed);
    if (queue.length > 0 && isSpoiled) why = await host.replace();
    else if (queue.length > 0 && !barrier.isRepaired) why = await host.renew();
  }

  if (queue.length === 1 && why === undefined) await parts.runAlone(queue.pop()!);
  if (why !== undefined) return parts.leaveOut(queue, why);
  for (const failed of doubtful) await repeatAlone(failed, parts);
}

/**
 * Repeats the cases that did not pass in one cohort, each on a new cluster. Where that is impossible, the
 * record has their first attempts.
 */
async function repeatAlone<Case>(
  failed: readonly (Case & Suspected)[],
  { host, record, runAgain }: CohortParts<Case>,
): Promise<void> {
  const crashed = failed.filter(({ result }) => result.verdict === 'crash');
  const afterCrash: CaseResult[] = [];
  for (const each of failed) {
    if (!record.mayGoOn() || (await host.replace()) !== undefined) return;
    const { result } = await runAgain(each);
    if (crashed.includes(each)) afterCrash.push(result);
    else record.complete(result.caseId, result.axes);
  }

  const isCauseFound = afterCrash.some(({ verdict }) => verdict === 'crash');
  record.addSharedEnd(crashed, isCauseFound ? 'ended' : 'survived');
  for (const result of afterCrash) record.complete(result.caseId, result.axes);
}

/**
 * Runs the cases together with shared faults, and completes those whose results are final. Returns the
 * dismissed and failed ones that were not sent to another cluster. `isSpoiled` says that a case has not
 * passed, so the cluster must be replaced.
 */
async function runCohort<Case>(
  barrier: FaultBarrier,
  cases: readonly Case[],
  { record, runInCohort, runElsewhere }: CohortParts<Case>,
): Promise<{ dismissed: Case[]; failed: (Case & Suspected)[]; isSpoiled: boolean }> {
  let isSpoiled = false;
  const dismissed: Case[] = [];
  const failed: (Case & Suspected)[] = [];
  const participants = cases.map(() => barrier.join());

  const run = async (planned: Case, participant: Participant, tries = 1): Promise<void> => {
    const attempted = await runInCohort(planned, participant);
    const { result } = attempted;
    const next = participant.mayRejoin && tries < mostTries ? barrier.join() : undefined;
    barrier.leave(participant);
    if (next) return await run(planned, next, tries + 1);

    const isUnaffected = !participant.hasMetFault && isRefusal(result);
    if (participant.isLate && runElsewhere) runElsewhere(planned);
    else if (participant.isDismissed) dismissed.push(planned);
    else if (result.verdict === 'pass' || isUnaffected) record.complete(result.caseId, result.axes);
    else {
      isSpoiled = true;
      if (runElsewhere && result.verdict !== 'crash') runElsewhere(planned);
      else failed.push(attempted);
    }
  };

  await Promise.all(cases.map(async (planned, at) => await run(planned, participants[at]!)));
  // The run may end before the repetitions.
  const crashed = failed.filter(({ result }) => result.verdict === 'crash');
  record.addSharedEnd(crashed, 'none');
  return { dismissed, failed, isSpoiled };
}

/** Whether the case was skipped for a reason that other cases cannot have caused. */
const isRefusal = (result: CaseResult): boolean =>
  result.verdict === 'inapplicable' || (result.verdict === 'untestable' && !isCrowded(result));
