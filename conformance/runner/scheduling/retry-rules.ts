/**
 * On a shared cluster one test can make another one fail. These rules read from an attempt what may have
 * happened to its cluster, and so decide where and when a test runs again.
 */
import type { Session } from '../../driver/subject/session.ts';
import { failedChecks } from '../../judging/attempts.ts';
import type { CaseResult } from '../../judging/result.ts';
import type { FinishedAttempt, PlannedTest } from '../execution/attempt.ts';

/** So many tests at the same time are few enough for any broker. */
export const mostAtOnce = 32;
/** A test that shares a cluster and gets its responses takes a fraction of this time. */
const slowMs = 5_000;

/** Plans another attempt of the same test, without the facts of the last one. */
export const again = ({ definition, axis, keepsData = false, firstRound }: PlannedTest): PlannedTest => ({
  definition,
  axis,
  keepsData,
  firstRound,
});

/** Whether other tests may have used up a quota or a limit of topics that this one needs. */
export const hasHitSharedLimit = ({ verdict, ending }: CaseResult): boolean =>
  verdict === 'untestable' && (ending?.cause === 'throttled' || ending?.cause === 'topic-limit');

/**
 * Whether the cluster must be replaced after this attempt. A destructive case undoes its faults at its end,
 * which it may not have reached. And a broker that was too busy to accept a connection may stay so.
 */
export function spoilsCluster({ definition, result, leavesFault }: FinishedAttempt): boolean {
  const mayHaveEndedEarly = ['fail', 'inconclusive', 'harness-fault', 'kit-fault'].includes(result.verdict);
  return (
    result.ending?.cause === 'machine' ||
    (definition.destructive === true && (leavesFault || mayHaveEndedEarly))
  );
}

/**
 * Whether the attempt has failed at a request that got neither a response nor a closed connection. Such a
 * request may hold a lock or a thread of the broker, and so change what the other tests there see.
 */
export const hasHungRequest = (result: CaseResult): boolean =>
  failedChecks(result).some(
    ({ diag, difference }) =>
      diag === 'no-answer' || (difference?.kind === 'reply' && difference.actual === 'timeout'),
  );

/**
 * Plans the retries for a new cluster, one after the other. The likely cause comes last: the case whose
 * request was the first to hang. The attempts are given in the order in which they have ended.
 */
export function onNewCluster(attempts: readonly FinishedAttempt[]): PlannedTest[] {
  const hung = attempts.filter(({ result }) => hasHungRequest(result));
  const byCase = [...Map.groupBy(hung, ({ result }) => result.caseId).values()];
  const ordered = [...attempts.filter((each) => !hung.includes(each)), ...byCase.reverse().flat()];
  return ordered.map((each) => ({ ...again(each), followsOthers: true }));
}

/**
 * Whether the test has failed, warned or stayed inconclusive after a long real time. Similar tests would
 * then wait for the same deadline one after the other, so they had better run at the same time.
 */
export const failedSlowly = ({ verdict, durationMs }: CaseResult, { subject, deadlines }: Session): boolean =>
  subject.clock === 'real' &&
  ['fail', 'warn', 'inconclusive'].includes(verdict) &&
  durationMs >= deadlines.scaled(slowMs);
