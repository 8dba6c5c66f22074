/** Builds results for the tests of judging and of reports, from a few checks and without a broker. */

import { newestRelease } from '../../../spec/protocol/releases.ts';
import { requirementIds } from '../../../spec/requirements/index.ts';
import type { CaseFacts } from '../../case.ts';
import type { Expect } from '../../driver/checks/expect.ts';
import { makeExpect, type Observation } from '../../driver/checks/expectations.ts';
import type { Ending } from '../../driver/endings.ts';
import type { Awaited } from '../../driver/waits.ts';
import type { Baseline } from '../../judging/baseline.ts';
import type { Claims } from '../../judging/claims.ts';
import type { CaseResult, Exchange } from '../../judging/result.ts';
import { judge } from '../../judging/verdict/attempt.ts';
import { withProblems } from '../../judging/verdict/problems/problems.ts';
import { caseResult } from '../case-result.ts';

const claims: Claims = { profiles: ['protocol', 'apache'], release: newestRelease };

interface Circumstances extends Partial<CaseFacts> {
  readonly ending?: Ending;
  readonly isAfterFault?: boolean;
  readonly leftOut?: readonly string[];
  readonly reached?: readonly Awaited[];
  /** The request and response behind each check, and behind the ending. */
  readonly exchange?: Exchange;
}

/** Returns the judged result of a case that makes the checks of `act`. */
export function checked(
  act: (expect: Expect) => unknown,
  { ending, exchange, reached = [], leftOut = [], isAfterFault = false, ...facts }: Circumstances = {},
): CaseResult {
  const observations: Observation[] = [];
  act(makeExpect(requirementIds, (observation) => observations.push(observation)));
  const checks = [...new Set(observations.map(({ requirement }) => requirement))];
  const definition: CaseFacts = { id: 'a/b', why: '', checks, run: async () => undefined, ...facts };
  const gaps = leftOut.map((text) => ({ cause: 'not-offered', text, requirements: [] }) as const);
  const judged = judge(
    definition,
    { observations, reached, gaps, isAfterFault, counters: {}, ...(ending && { ending }) },
    claims,
  );
  const judgement = exchange
    ? { ...judged, exchange, checks: judged.checks.map((check) => ({ ...check, exchange })) }
    : judged;
  const timing = { startedAt: 0, durationMs: 1, attempt: 1 };
  const run = { subject: { address: 'tcp:127.0.0.1:9092' }, seed: 1, claims };
  return caseResult({ definition, judgement, timing, run });
}

/** Returns the judged result of a case that makes no check, and has this ending. */
export const ended = (ending: Ending, more: Circumstances = {}): CaseResult =>
  checked(() => undefined, { checks: ['META-002'], ending, ...more });

/** Returns the result with its problems under this baseline. */
export const withBaseline = (content: Baseline, result: CaseResult): CaseResult =>
  withProblems(result, { baseline: { content } });
