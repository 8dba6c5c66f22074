/**
 * Runs the cases for a library or for a client. They need no clusters of their own, so one loop serves both:
 * it expands each case into its tests, runs or refuses each test, and stops early if asked to.
 */
import type { CaseFacts } from '../../case.ts';
import { Permits } from '../../driver/permits.ts';
import type { CaseResult } from '../../judging/result.ts';
import type { Refusal } from '../case-needs.ts';
import { type RunFacts, refusedResult } from '../case-result.ts';
import type { RunOptions } from '../execution/run-options.ts';
import { failedFast, stopReason } from '../execution/run-stop.ts';
import { combinationsOf } from '../parameters.ts';
import type { RunOutcome } from '../scheduling/run-outcome.ts';
import { type Pattern, parsePattern, wantsAxis, wantsFeature } from '../selection.ts';

export type Axis = Readonly<Record<string, string>>;

interface WithAxes {
  readonly id: string;
  readonly axes?: Readonly<Record<string, readonly string[]>>;
}

export interface EachOptions<Case>
  extends RunFacts,
    Pick<RunOptions, 'select' | 'skip' | 'failFast' | 'signal'> {
  readonly cases: readonly Case[];
  readonly started: (definition: Case, axis: Axis) => void;
  readonly judged: (result: CaseResult) => void;
}

/** A retry runs when no other case runs any more. If the run ends first, the result so far counts. */
interface Postponed {
  readonly retry: () => Promise<CaseResult>;
  readonly soFar: CaseResult;
}

/** The result of a test, or its postponed retry. It is `undefined` if the run has ended before the test. */
export type Outcome = CaseResult | Postponed | undefined;

/** The parts of the loop that differ between libraries and clients. */
interface Surface<Case> {
  readonly surface: CaseResult['surface'];
  readonly jobs: number;
  /** Whether one result stands for all tests of the case. */
  readonly skipsAxes?: (definition: Case) => boolean;
  readonly refusalOf: (definition: Case, earlier: readonly CaseResult[]) => Refusal | undefined;
  readonly resultOf: (definition: Case, axis: Axis, elapsedMs: () => number) => Promise<Outcome>;
}

/** Runs or refuses each selected test, `jobs` at a time, and then runs the postponed retries one by one. */
export async function runEach<Case extends CaseFacts & WithAxes>(
  options: EachOptions<Case>,
  { surface, jobs, skipsAxes, refusalOf, resultOf }: Surface<Case>,
): Promise<RunOutcome> {
  const beganMs = performance.now();
  const elapsedMs = (): number => Math.round(performance.now() - beganMs);
  const results: CaseResult[] = [];
  let stoppedEarly: string | undefined;
  const postponed: Postponed[] = [];
  const partly = new Set<string>();

  const isStopped = (): boolean => {
    if (options.signal?.aborted) stoppedEarly ??= stopReason(options.signal);
    return stoppedEarly !== undefined;
  };

  const runOnce = async (definition: Case, axis: Axis): Promise<void> => {
    if (isStopped()) return void partly.add(definition.id);
    const refusal = refusalOf(definition, results);
    if (!refusal) options.started(definition, axis);
    const found = refusal
      ? refusedResult(definition, axis, refusal, elapsedMs(), options)
      : await resultOf(definition, axis, elapsedMs);
    if (found === undefined) partly.add(definition.id);
    else if ('retry' in found) postponed.push(found);
    else keep(found);
  };

  const keep = (found: CaseResult): void => {
    const result = { ...found, surface };
    results.push(result);
    options.judged(result);
    if (options.failFast && ['fail', 'harness-fault', 'kit-fault'].includes(result.verdict))
      stoppedEarly = failedFast;
  };

  const permits = new Permits(jobs);
  const patterns = options.select.map(parsePattern);
  const skip = (options.skip ?? []).map(parsePattern);
  await Promise.all(
    options.cases.flatMap((definition) => {
      const axes = skipsAxes?.(definition) ? [{}] : axesOf(definition, patterns);
      return axes
        .filter((axis) => !wantsAxis(skip, definition.id, axis))
        .map((axis) => permits.use(() => runOnce(definition, axis)));
    }),
  );

  for (const { retry, soFar } of postponed) keep(isStopped() ? soFar : await retry());
  if (partly.size > 0) isStopped();
  return {
    results,
    leftovers: [],
    ...(stoppedEarly === undefined ? {} : { stoppedEarly, partly: [...partly] }),
  };
}

/** Returns the values of each test of the case that the patterns select. */
export function axesOf(
  definition: WithAxes & Pick<CaseFacts, 'checks'>,
  patterns: readonly Pattern[],
): Axis[] {
  const product = combinationsOf(definition.axes, (values) => values);
  if (patterns.length === 0 || wantsFeature(patterns, definition)) return product;
  return product.filter((axis) => wantsAxis(patterns, definition.id, axis));
}
