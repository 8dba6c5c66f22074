/**
 * A run must not pass without its most important test, for example if no failover took place or the time
 * ended before it. This file finds the evidence that a run as a whole requires and lacks.
 */

import { realLibrary } from '../../../testkit/emulated-clients/client-features.ts';
import { hasVerdict } from '../../attempts.ts';
import { type CaseResult, nameOf } from '../../result.ts';
import { coreFaults, injectsFault, missingEffects } from '../core-faults.ts';
import { isSkipped, provesClaim } from '../first-tests.ts';
import { failsAsExpected, isKnown, problemsOf } from '../problems/problems.ts';
import type { RunFacts } from './run-facts.ts';

/** The requirement that promises a new leader, and its case. */
const failover = { requirement: 'GUA-013', caseId: 'guarantees/killed-leader' } as const;

/** Names the first tests of claimed features for which the budget has had no time. */
function unprovenClaims({ header, summary: { leftOut } = {} }: RunFacts): string[] {
  const unproven = leftOut?.cases.filter((id) => header && provesClaim(id, header.subject.claims)) ?? [];
  return unproven.map((id) => `${leftOut!.reason} ended before ${id}, the first test of a claimed feature`);
}

const testsFailover = (result: CaseResult): boolean =>
  result.caseId === failover.caseId ||
  coreFaults.some((fault) => fault.shows.effect === 'failover' && injectsFault(result, fault));

/** A leader that stops cleanly hands its partitions over, so the cluster need not notice any loss. */
const isHandOver = (fault: string | undefined): boolean => fault === 'restart';

const testsHandOver = (result: CaseResult): boolean =>
  coreFaults.some((fault) => fault.shows.faults?.every(isHandOver) && injectsFault(result, fault));

/**
 * Whether a known problem is the reason why the test has shown no failover: no leader was elected, or the
 * problem has ended a test of a failover before its last step.
 */
function lacksFailoverAsExpected(result: CaseResult): boolean {
  const hasNoLeader = problemsOf(result).some(
    (problem) =>
      problem.requirement === failover.requirement && problem.kind !== 'wrong-answer' && isKnown(problem),
  );
  const wasEnded = result.endedEarly === true || !hasVerdict(result);
  return hasNoLeader || (testsFailover(result) && wasEnded && failsAsExpected(result));
}

/**
 * Says so if the run was to test a failover, and no test has shown one. A hand-over suffices only for the
 * test of a clean stop. In a shard only the budget counts, because another shard may show the failover.
 */
function missingFailover({ header, cases, summary: { leftOut } = {} }: RunFacts): string[] {
  const failovers = cases.flatMap(({ shown = [] }) => shown.filter(({ effect }) => effect === 'failover'));
  const { requirement, caseId } = failover;
  if (failovers.some(({ fault }) => !isHandOver(fault)) || cases.some(lacksFailoverAsExpected)) return [];

  if (leftOut?.cases.includes(caseId) || leftOut?.requirements.includes(requirement)) {
    const skipped = cases.find((each) => each.caseId === caseId && each.verdict === 'untestable');
    const why = skipped ? `; ${caseId} was skipped: ${skipped.reason}` : '';
    return [`${leftOut.reason} ended before any test had shown a failover${why}`];
  }

  const tried = cases.find(
    (each) => testsFailover(each) && !isSkipped(each) && !(failovers[0] && testsHandOver(each)),
  );
  if (tried === undefined || header?.invocation?.shard !== undefined) return [];
  return [`no test has shown a failover: in ${nameOf(tried)}, ${missingEffects.failover}`];
}

function missingRealClients({ header, cases }: RunFacts): string[] {
  if (!header?.invocation?.argv?.includes('--real-clients')) return [];
  return cases.some(({ vacuity }) => vacuity.got[realLibrary]) ? [] : ['no real client library ran'];
}

/**
 * Returns a sentence for each piece of evidence that the run lacks. It can stand as the reason for code 2.
 */
export const missingEvidenceOf = (run: RunFacts): string[] => [
  ...unprovenClaims(run),
  ...missingFailover(run),
  ...missingRealClients(run),
];
