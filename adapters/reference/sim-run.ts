/** Runs cases on a simulated subject for tests, without a report. */
import type { CaseDefinition } from '../../conformance/case.ts';
import type { Subject } from '../../conformance/driver/operations.ts';
import type { CaseResult } from '../../conformance/runner/result.ts';
import { Run } from '../../conformance/runner/run.ts';
import type { RunListener } from '../../conformance/runner/run-options.ts';
import type { Claims } from '../../conformance/runner/verdicts.ts';
import { openSimulated } from './reference-adapter.ts';

export const allProfiles: Claims = { profiles: ['protocol', 'disk', 'apache'], release: '4.3.1' };

interface SimRun {
  readonly seed: number;
  readonly claims?: Claims;
  readonly listener?: Partial<RunListener>;
}

export async function simRun(
  subject: Subject,
  cases: readonly CaseDefinition[],
  { seed, claims = allProfiles, listener }: SimRun,
): Promise<readonly CaseResult[]> {
  const ignore = (): void => undefined;
  const run = new Run({
    subject,
    cases,
    select: [],
    claims,
    allowCrash: true,
    jobs: 1,
    seed,
    timeoutScale: 1,
    failFast: false,
    openReference: openSimulated,
    listener: {
      opened: ignore,
      started: ignore,
      judged: ignore,
      note: ignore,
      keepEvidence: () => [],
      ...listener,
    },
  });
  return (await run.go()).results;
}
