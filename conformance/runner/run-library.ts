/**
 * Runs the selected cases on a library, one after the other.
 *
 * Shape   a case whose operations the library does not offer is inapplicable, with the reason.
 * Errors  after ten faults of the adapter the remaining cases are untestable.
 */
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { LibrarySubject } from '../driver/library/subject.ts';
import { appliesTo } from '../driver/releases.ts';
import type { LibraryCase } from '../library/library-case.ts';
import { caseResult, refusedResult } from './case-result.ts';
import { type Exchange, performCase } from './perform-case.ts';
import { type Pattern, parsePattern, type Refusal, wantsAxis } from './plan.ts';
import type { CaseResult, Evidence } from './result.ts';
import type { RunOutcome } from './run.ts';
import type { RunOptions } from './run-options.ts';
import { stopReason } from './run-record.ts';
import { judge } from './verdicts.ts';

const mostFaults = 10;
const shownExchanges = 5;

export interface LibraryRunOptions
  extends Pick<RunOptions, 'select' | 'claims' | 'seed' | 'failFast' | 'signal'> {
  readonly subject: LibrarySubject;
  readonly cases: readonly LibraryCase[];
  readonly workDirectory: string;
  readonly started: (definition: LibraryCase, axis: Readonly<Record<string, string>>) => void;
  readonly judged: (result: CaseResult) => void;
  readonly store: (bytes: Uint8Array) => { path: string; sha256: string };
}

type Axis = Readonly<Record<string, string>>;

/** Runs the cases and returns their results. */
export async function runLibrary(options: LibraryRunOptions): Promise<RunOutcome> {
  const beganMs = performance.now();
  const elapsedMs = (): number => Math.round(performance.now() - beganMs);
  const results: CaseResult[] = [];
  let faults = 0;
  let stoppedEarly: string | undefined;
  const patterns = options.select.map(parsePattern);
  for (const definition of options.cases) {
    const isOffered = lackingFor(definition, options.subject).length === 0;
    for (const axis of isOffered ? axesOf(definition, patterns) : [{}]) {
      if (options.signal?.aborted) stoppedEarly = stopReason(options.signal);
      if (stoppedEarly !== undefined) break;
      const refusal = refusalOf(definition, options, faults);
      if (!refusal) options.started(definition, axis);
      const result = refusal
        ? refusedResult(definition, axis, refusal, elapsedMs(), options)
        : await resultOf(definition, axis, options, elapsedMs);
      if (result.verdict === 'harness-fault') faults++;
      const told: CaseResult = { ...result, surface: 'library' };
      results.push(told);
      options.judged(told);
      if (options.failFast && ['fail', 'harness-fault', 'kit-fault'].includes(result.verdict))
        stoppedEarly = 'the first failure (--fail-fast)';
    }
  }
  return { results, leftovers: [], ...(stoppedEarly === undefined ? {} : { stoppedEarly }) };
}

/** All combinations of the axis values that the patterns select. */
export function axesOf(definition: Pick<LibraryCase, 'id' | 'axes'>, patterns: readonly Pattern[]): Axis[] {
  let product: Axis[] = [{}];
  for (const [name, values] of Object.entries(definition.axes ?? {}))
    product = product.flatMap((point) => values.map((value) => ({ ...point, [name]: value })));
  return patterns.length === 0 ? product : product.filter((axis) => wantsAxis(patterns, definition.id, axis));
}

/** The operations of the case that the library does not offer. */
export const lackingFor = ({ operations }: LibraryCase, subject: LibrarySubject): string[] =>
  operations.filter((operation) => !subject.operations.has(operation));

/** Why the case cannot run on this library, or `undefined`. */
function refusalOf(
  definition: LibraryCase,
  { subject, claims }: LibraryRunOptions,
  faults: number,
): Refusal | undefined {
  const lacking = lackingFor(definition, subject);
  if (lacking.length > 0)
    return { verdict: 'inapplicable', reason: `the library does not offer ${lacking.join(', ')}` };
  const { since, until } = definition;
  if (!appliesTo(claims.release, since, until)) {
    const releases = until === undefined ? `since ${since}` : `before ${until}`;
    const reason = `it is about releases ${releases}, and the library is tested as ${claims.release}: name its release with --release`;
    return { verdict: 'inapplicable', reason };
  }
  if (definition.kills && !subject.kill) {
    const reason = `${subject.source} runs in the process of ktck, which cannot kill it`;
    return { verdict: 'untestable', cause: 'capability', reason };
  }
  if (faults < mostFaults) return undefined;
  const reason = `${subject.source} broke the contract ${mostFaults} times`;
  return { verdict: 'untestable', cause: 'subject-gone', reason };
}

async function resultOf(
  definition: LibraryCase,
  axis: Axis,
  options: LibraryRunOptions,
  elapsedMs: () => number,
): Promise<CaseResult> {
  const { subject, claims } = options;
  const startedAt = elapsedMs();
  const directory = join(options.workDirectory, 'case');
  mkdirSync(directory, { recursive: true });
  subject.diagnostics();
  const { trace, exchanges } = await performCase({ definition, axis, subject, directory });
  rmSync(directory, { recursive: true, force: true });
  const judgement = judge(definition, trace, claims);
  const isCalm = judgement.verdict === 'pass' || judgement.verdict === 'inapplicable';
  const evidence = isCalm ? [] : evidenceOf(exchanges, subject.diagnostics(), options.store);
  const timing = { startedAt, durationMs: elapsedMs() - startedAt, attempt: 1 };
  return caseResult({ definition, axis, judgement, evidence, timing, counters: {}, run: options });
}

/** The requests and answers as lines of text, and what the library wrote to standard error. */
function evidenceOf(
  exchanges: readonly Exchange[],
  output: string,
  store: LibraryRunOptions['store'],
): Evidence[] {
  const texts = exchanges.slice(0, shownExchanges).flatMap(({ operation, args, answer }) => [
    { kind: 'log' as const, direction: 'sent' as const, label: operation, text: JSON.stringify(args) },
    ...(answer === undefined
      ? []
      : [
          {
            kind: 'log' as const,
            direction: 'received' as const,
            label: 'answer',
            text: JSON.stringify(answer),
          },
        ]),
  ]);
  const errors =
    output.trim() === '' ? [] : [{ kind: 'stderr' as const, label: 'standard error', text: output }];
  return [...texts, ...errors].map(({ text, ...facts }, at) => {
    const bytes = Buffer.from(text);
    return { ...facts, ...store(bytes), bytes: bytes.length, at };
  });
}
