/** Small cases, and a subject that notes its operations, for the tests of the scheduler. */

import { newestRelease } from '../../../spec/protocol/releases.ts';
import { type CaseContext, type CaseDefinition, defineCase } from '../../case.ts';
import type { Subject } from '../../driver/subject/subject.ts';
import { type CaseResult, restartTest } from '../../judging/result.ts';
import type { RunOptions } from '../execution/run-options.ts';
import { runCases } from '../scheduling/run.ts';
import type { RunOutcome } from '../scheduling/run-outcome.ts';
import { crashingSubject } from './crashing.ts';

export const claims = { profiles: ['protocol'], release: newestRelease } as const;

/**
 * Creates a fake subject that appends its starts and stops to `log`. Its nodes do not really stop. `gate`
 * holds back each sleep.
 */
export function noting(log: string[], gate?: Promise<void>): Subject {
  const inner = crashingSubject({ canRestart: true });
  const call: Subject['call'] = async (operation, args) => {
    if (operation === 'time.advance') await gate;
    if (operation === 'cluster.start') log.push('cluster');
    if (operation !== 'node.stop' && operation !== 'node.start') return await inner.call(operation, args);
    const { how } = args as { readonly how?: string };
    log.push(how ?? 'start');
    return { ok: { bySignal: how === 'kill' } } as never;
  };
  return { ...inner, call };
}

/** Creates a fake subject whose sleeps return at once, and only advance the returned clock. */
export function withSkippedSleeps(): { subject: Subject; clock: { nowMs: number } } {
  const inner = noting([]);
  const clock = { nowMs: 0 };
  const call: Subject['call'] = async (operation, args) => {
    if (operation !== 'time.advance') return await inner.call(operation, args);
    clock.nowMs += (args as { readonly ms: number }).ms;
    return { ok: { monotonicMs: clock.nowMs } } as never;
  };
  return { subject: { ...inner, call }, clock };
}

/** Defines a case that fails if `body` returns `'wrong'`. */
export const make = (
  id: string,
  body: (context: CaseContext) => Promise<unknown>,
  more = {},
): CaseDefinition =>
  defineCase({
    id: `metadata/${id}`,
    why: 'for this test',
    checks: ['META-001'],
    run: async (context) =>
      void context.expect('META-001', await body(context), 'the result').notEquals('wrong'),
    ...more,
  });

/** Runs the cases with default options and a silent listener. */
export async function runWithDefaults(
  subject: Subject,
  cases: CaseDefinition[],
  more: Partial<RunOptions> = {},
): Promise<RunOutcome> {
  const nothing = (): undefined => undefined;
  const listener = {
    opened: nothing,
    started: nothing,
    judged: nothing,
    note: nothing,
    keepEvidence: () => [],
  };
  const flags = { select: [], allowCrash: false, jobs: 2, seed: 1, timeoutScale: 1, failFast: false };
  const options = { subject, cases, claims, ...flags, ...more, listener: { ...listener, ...more.listener } };
  return await runCases(options);
}

/** Runs the cases as `runWithDefaults` does, and sets the restart after the tests apart. */
export const runOutcomeOf = async (...run: Parameters<typeof runWithDefaults>): Promise<RunOutcome> =>
  withRestartApart(await runWithDefaults(...run));

/**
 * Gives the result of the restart after the tests a field, and leaves it in `results` only if it went wrong.
 */
export function withRestartApart(
  outcome: RunOutcome,
): RunOutcome & { readonly restart: CaseResult | undefined } {
  const restart = outcome.results.find(({ caseId }) => caseId === restartTest);
  const isFine = restart?.verdict === 'pass' || restart?.verdict === 'untestable';
  return { ...outcome, results: outcome.results.filter((each) => each !== restart || !isFine), restart };
}

/** Runs the cases, and returns a sorted line with the name and verdict of each result. */
export async function verdictsOf(...run: Parameters<typeof runOutcomeOf>): Promise<string[]> {
  const { results } = await runOutcomeOf(...run);
  return results.map(({ caseId, verdict }) => `${caseId.replace('metadata/', '')} ${verdict}`).sort();
}
