/** Runs cases on a simulated subject for tests and for planted bugs, without a report. */

import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import type { CaseDefinition } from '../../conformance/case.ts';
import { chanceOf } from '../../conformance/driver/chance.ts';
import type { Subject } from '../../conformance/driver/subject/subject.ts';
import type { Claims } from '../../conformance/judging/claims.ts';
import type { CaseResult } from '../../conformance/judging/result.ts';
import type { RunListener, RunOptions } from '../../conformance/runner/execution/run-options.ts';
import { firstOfEachAxis } from '../../conformance/runner/parameters.ts';
import { runCases } from '../../conformance/runner/scheduling/run.ts';
import type { RunOutcome } from '../../conformance/runner/scheduling/run-outcome.ts';
import { loadSuite } from '../../conformance/runner/suite.ts';
import { withRestartApart } from '../../conformance/runner/testing/scheduled-cases.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { sampleSeed, seedVariables } from './sample-seed.ts';

export const allProfiles: Claims = { profiles: ['protocol', 'disk', 'apache'], release: newestRelease };

/** `KTCK_SEED` chooses what happens in a simulation. sample-seed.ts says which rows of a table run. */
export const seed: number = Number(process.env.KTCK_SEED ?? 1);
/** With `KTCK_ALL_CASES=1` no test takes a sample. */
export const isThorough: boolean = process.env.KTCK_ALL_CASES === '1';

/**
 * For a test that runs a sample of the cases, or all of them. A test's own limit takes precedence over that
 * of vitest.config.ts.
 */
export const limits = { timeout: isThorough ? 3_600_000 : 1_800_000 };

/** The command that repeats a test file. */
export const repeating = (file: string): string => `${seedVariables()} npm test -- ${file}`;

/**
 * A number below `bound` that depends only on the seed and the case, so that a new case changes nothing for
 * the others. It is for tests that draw their situation; a sample of a table takes `isInSample`.
 */
export const lotOf = ({ id }: CaseDefinition, purpose: string, bound: number): number =>
  chanceOf(seed, `${purpose} ${id}`)(bound);

/**
 * Divides the cases into `n` parts that are the same in every run, and returns the number of parts by which
 * that of this case follows the one that the sample has chosen.
 */
export const partOf = ({ id }: Pick<CaseDefinition, 'id'>, purpose: string, n: number): number =>
  (chanceOf(1, `${purpose} ${id}`)(n) + chanceOf(sampleSeed(), purpose)(n)) % n;

/** Whether the case is among the nth of the cases that runs this time. */
export const isInSample = (definition: Pick<CaseDefinition, 'id'>, purpose: string, n: number): boolean =>
  isThorough || partOf(definition, purpose, n) === 0;

/**
 * Every nth row of a slow table. The seed of the samples says with which one it begins, so the test must hold
 * for each beginning. A test against false passes or false excuses runs all its rows instead.
 */
export const everyNth = <Row>(n: number, rows: readonly Row[]): Row[] =>
  rows.filter((_, at) => isThorough || (at + sampleSeed()) % n === 0);

/** Whether the case needs no cluster of its own. */
export const isCheap = ({ destructive, mayCrash, config, nodes = 1, controllers }: CaseDefinition): boolean =>
  !destructive && !mayCrash && config === undefined && nodes === 1 && controllers === undefined;

/** Narrows the case of amounts to its first kind of resource. */
const withOneAmount = (definition: CaseDefinition): CaseDefinition =>
  definition.optionalAxes?.of ? { ...definition, axes: definition.optionalAxes } : definition;

/** The cases with the first value of each axis. */
export const briefSuite = async (): Promise<CaseDefinition[]> =>
  (await loadSuite()).map((definition) => firstOfEachAxis(withOneAmount(definition), allProfiles.release));

/** Case, verdict and cause in one line. */
export const lineOf = ({ caseId, verdict, reason, checks }: CaseResult): string =>
  `${caseId}: ${verdict}: ${reason ?? checks.find((check) => check.verdict !== 'pass')?.message}`;

/** Runs the cases on the subject. The restart after the tests is among the results only if it went wrong. */
export async function simRun(
  subject: Subject,
  cases: readonly CaseDefinition[],
  listener: Partial<RunListener> = {},
  options: Partial<RunOptions> = {},
): Promise<RunOutcome & { readonly restart: CaseResult | undefined }> {
  const ignore = (): void => undefined;
  const outcome = await runCases({
    subject,
    cases,
    select: [],
    claims: allProfiles,
    allowCrash: true,
    jobs: 1,
    seed,
    timeoutScale: 1,
    failFast: false,
    openReference: openSimulated,
    ...options,
    listener: {
      opened: ignore,
      started: ignore,
      judged: ignore,
      note: ignore,
      keepEvidence: () => [],
      ...listener,
    },
  });
  return withRestartApart(outcome);
}
