/**
 * Tests a library that implements a part of a broker, such as a log or a record codec, without any broker.
 *
 * The cases run one after the other. A case whose operations the library does not offer is inapplicable, with
 * the reason. After ten errors of the adapter the remaining cases are untestable.
 */
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type RequirementId, requirements } from '../../../spec/requirements/index.ts';
import { chanceOf } from '../../driver/chance.ts';
import type { LibrarySubject } from '../../driver/library/subject.ts';
import { withoutSecrets } from '../../driver/security/secrets.ts';
import { appliesTo } from '../../driver/subject/releases.ts';
import { thresholds } from '../../driver/thresholds.ts';
import { type Claims, isEnforced } from '../../judging/claims.ts';
import { isViolation } from '../../judging/diagnosis/checks.ts';
import type { CaseResult, Evidence } from '../../judging/result.ts';
import { judge } from '../../judging/verdict/attempt.ts';
import type { LibraryCase } from '../../other-subjects/library-cases/library-case.ts';
import type { Refusal } from '../case-needs.ts';
import { caseResult } from '../case-result.ts';
import { type FrameStore, storeText } from '../execution/evidence.ts';
import type { RunOutcome } from '../scheduling/run-outcome.ts';
import { type Exchange, executeOnLibrary } from './library-attempt.ts';
import { callOf } from './library-calls/call-text.ts';
import { type Axis, type EachOptions, runEach } from './run-each.ts';

const shownExchanges = 5;

export interface LibraryRunOptions extends EachOptions<LibraryCase> {
  readonly subject: LibrarySubject;
  readonly workDirectory: string;
  readonly store: FrameStore['store'];
  readonly keepScenario: (scenario: { readonly model: string }) => string | undefined;
}

/** Runs the selected cases on a library, one after the other. */
export const runLibrary = async (options: LibraryRunOptions): Promise<RunOutcome> =>
  await runEach(options, {
    surface: 'library',
    jobs: 1,
    skipsAxes: (definition) => lackingFor(definition, options.subject).length > 0,
    refusalOf: (definition, earlier) => refusalOf(definition, options, earlier),
    resultOf: (definition, axis, elapsedMs) => resultOf(definition, axis, options, elapsedMs),
  });

/** Returns the operations of the case that the library does not offer. */
export function lackingFor(
  { operations, anyOperations = [] }: LibraryCase,
  subject: LibrarySubject,
): string[] {
  const hasAny = anyOperations.some((operation) => subject.operations.has(operation));
  return [...operations, ...(hasAny ? [] : anyOperations)].filter(
    (operation) => !subject.operations.has(operation),
  );
}

/**
 * Returns the claims by which the case is judged. An operation that Kafka 4.0 has removed is tested as the
 * last release that has it.
 */
export const claimsFor = ({ until }: LibraryCase, claims: Claims): Claims =>
  appliesTo(claims.release, undefined, until) ? claims : { ...claims, release: '3.9.2' };

/** Returns why the case cannot run on this library, or `undefined`. */
function refusalOf(
  definition: LibraryCase,
  { subject, claims }: LibraryRunOptions,
  earlier: readonly CaseResult[],
): Refusal | undefined {
  const lacking = lackingFor(definition, subject);
  if (lacking.length > 0)
    return { verdict: 'inapplicable', reason: `the library does not offer ${lacking.join(', ')}` };
  if (!appliesTo(claims.release, definition.since, undefined)) {
    const reason = `it applies to releases since ${definition.since}, and the library is tested as ${claims.release}: name its release with --release`;
    return { verdict: 'inapplicable', reason };
  }

  if (definition.kills && !subject.kill) {
    const reason = `${subject.source} runs in the process of ktck, which cannot kill it: give defineLibrary a function kill`;
    return { verdict: 'untestable', cause: 'capability', reason };
  }

  if (earlier.filter(({ verdict }) => verdict === 'harness-fault').length < thresholds.adapterErrors)
    return undefined;
  const reason = `${subject.source} broke the contract ${thresholds.adapterErrors} times`;
  return { verdict: 'untestable', cause: 'subject-gone', reason };
}

/** Runs a case on the library in a temporary directory, and returns its judged result with the evidence. */
async function resultOf(
  definition: LibraryCase,
  axis: Axis,
  options: LibraryRunOptions,
  elapsedMs: () => number,
): Promise<CaseResult> {
  const { subject } = options;
  const claims = claimsFor(definition, options.claims);
  const startedAt = elapsedMs();

  const directory = join(options.workDirectory, 'case');
  mkdirSync(directory, { recursive: true });
  subject.diagnostics();
  const { trace, exchanges, checked } = await executeOnLibrary({
    definition,
    axis,
    subject,
    directory,
    random: chanceOf(options.seed, `${definition.id}${JSON.stringify(axis)}`),
    enforces: (id: RequirementId) => isEnforced(requirements[id], claims),
    keepScenario: options.keepScenario,
  });
  rmSync(directory, { recursive: true, force: true });

  const judgement = judge(definition, trace, claims);
  const checks = judgement.checks.map((check) => {
    const exchange = isViolation(check) && checked.get(check.path);
    return exchange ? { ...check, call: callOf(exchange) } : check;
  });

  const hasNoFailure = judgement.verdict === 'pass' || judgement.verdict === 'inapplicable';
  const evidence = hasNoFailure
    ? []
    : evidenceOf(exchanges, withoutSecrets(subject.diagnostics()), options.store);
  const timing = { startedAt, durationMs: elapsedMs() - startedAt, attempt: 1 };
  const result = caseResult({
    definition,
    axis,
    judgement: { ...judgement, checks },
    evidence,
    timing,
    run: options,
  });
  return claims === options.claims
    ? result
    : { ...result, testedAs: { address: subject.address, release: claims.release, mode: 'zk' } };
}

/**
 * Stores the first requests and answers as text, and the library's standard error, and returns them as
 * evidence.
 */
function evidenceOf(
  exchanges: readonly Exchange[],
  output: string,
  store: LibraryRunOptions['store'],
): Evidence[] {
  const evidence: Evidence[] = [];
  const add = (facts: Pick<Evidence, 'kind' | 'direction' | 'label'>, text: string): void =>
    void evidence.push({ ...facts, ...storeText(text, { store }), at: evidence.length });

  for (const { operation, args, answer } of exchanges.slice(0, shownExchanges)) {
    add({ kind: 'log', direction: 'sent', label: operation }, JSON.stringify(args));
    if (answer !== undefined)
      add({ kind: 'log', direction: 'received', label: 'answer' }, JSON.stringify(answer));
  }
  if (output.trim() !== '') add({ kind: 'stderr', label: 'standard error' }, output);
  return evidence;
}
