/**
 * Builds the result of one attempt as a report stores it: the verdict and the checks without secrets, the
 * known bugs of Apache Kafka that it shows, and the command that repeats it.
 */
import { quoted } from '../../spec/protocol/shell-word.ts';
import type { CaseFacts, CaseOutline } from '../case.ts';
import { isOwnCase } from '../case.ts';
import { digest } from '../driver/chance.ts';
import type { Cause } from '../driver/endings.ts';
import { withoutSecrets } from '../driver/security/secrets.ts';
import { addressOfKnownBugs, derivationOf, type Identifiable } from '../driver/subject/apache-release.ts';
import type { Claims } from '../judging/claims.ts';
import { type CaseResult, type CheckResult, caseName, type Evidence } from '../judging/result.ts';
import type { Judgement } from '../judging/verdict/attempt.ts';
import { withGaps, withRequiredGap } from '../judging/verdict/change-result.ts';
import { recognisedBugs } from '../judging/verdict/known-bugs.ts';
import { originalOf, type Refusal } from './case-needs.ts';
import { type AxisValues, extentOf } from './parameters.ts';
import { levelOf } from './selection.ts';

export interface ResultParts {
  readonly definition: CaseFacts;
  readonly axis?: AxisValues;
  readonly judgement: Judgement;
  readonly evidence?: readonly Evidence[];
  readonly timing?: { readonly startedAt: number; readonly durationMs: number; readonly attempt: number };
  readonly counters?: Readonly<Record<string, number>>;
  readonly run: RunFacts;
}

/** The facts of a run that the command to repeat a test needs. */
export interface RunFacts extends Identifiable {
  readonly seed: number;
  readonly claims: Claims;
}

/** A test that is skipped for one of these causes applies to the subject, so the run needs its result. */
const causesOfMissedTests: readonly (Cause | undefined)[] = [
  'evidence',
  'too-little-evidence',
  'throttled',
  'subject-gone',
];

/** Builds the result of one attempt from its judgement. */
export function caseResult({
  definition,
  axis = {},
  judgement,
  evidence = [],
  timing = { startedAt: 0, durationMs: 0, attempt: 1 },
  counters = {},
  run,
}: ResultParts): CaseResult {
  const { verdict, checks, reason, exchange, ending, held, gaps = [] } = judgement;
  const knownBugs = recognisedBugs(
    { caseId: definition.id, verdict, checks },
    addressOfKnownBugs(run),
    derivationOf(run)?.basis,
  );

  const result: CaseResult = {
    caseId: definition.id,
    caseDigest: caseDigest(definition),
    reqs: [...new Set([...definition.checks, ...checks.map(({ req }) => req)])],
    level: levelOf(definition),
    surface: 'wire',
    axes: axis,
    ...(judgement.extent ?? extentOf(definition, axis)),
    verdict,
    ...timing,
    checks: checks.map((check) => (check.diag === 'held' ? check : checkWithoutSecrets(check))),
    ...(held && { held }),
    ...(judgement.contradictions?.[0] && { contradictions: judgement.contradictions }),
    ...(judgement.endedEarly && { endedEarly: true }),
    vacuity: { need: definition.minEvidence ?? {}, got: counters },
    evidence,
    repro: { command: reproCommand(definition, axis, run), env: {} },
    ...(reason === undefined ? {} : { reason: withoutSecrets(reason) }),
    ...(judgement.lacks && { lacks: judgement.lacks }),
    ...(ending && { ending: { ...ending, ...(ending.exit && { exit: withoutSecrets(ending.exit) }) } }),
    ...(definition.isDrawn && !isOwnCase(definition.id) && { isDrawn: true }),
    ...(exchange && { exchange }),
    ...knownBugs,
  };
  const partial = withGaps(result, gaps);
  const wasDue =
    (verdict === 'untestable' || verdict === 'warn') && causesOfMissedTests.includes(ending?.cause);
  return wasDue ? withRequiredGap(partial, 'not-occurred', result.reason!) : partial;
}

export const checkWithoutSecrets = ({
  message,
  expected,
  actual,
  difference,
  ...check
}: CheckResult): CheckResult => ({
  ...check,
  message: withoutSecrets(message),
  ...(expected !== undefined && { expected: withoutSecrets(expected) }),
  ...(actual !== undefined && { actual: withoutSecrets(actual) }),
  ...(difference && {
    difference: {
      ...difference,
      actual: withoutSecrets(difference.actual),
      expected: withoutSecrets(difference.expected),
    },
  }),
});

/** Builds the result of a case that was not run, with the reason. */
export function refusedResult(
  definition: CaseFacts,
  axis: AxisValues,
  refusal: Refusal,
  startedAt: number,
  run: RunFacts,
): CaseResult {
  const { verdict, reason, cause } = refusal;
  const judgement: Judgement = { verdict, checks: [], reason, ...(cause && { ending: { cause } }) };
  const timing = { startedAt, durationMs: 0, attempt: 1 };
  return caseResult({ definition, axis, judgement, timing, run });
}

/** Returns a digest of the case's definition and code. */
export const caseDigest = (definition: CaseOutline): string => {
  if (definition.digest !== undefined) return definition.digest;
  const { run, ...data } = originalOf(definition as CaseFacts);
  return digest(JSON.stringify(data) + run.toString());
};

/** Returns the command that repeats the test with the same seed and claims. */
function reproCommand(definition: CaseFacts, axis: AxisValues, run: RunFacts): string {
  const { subject, seed, claims } = run;
  const crash = definition.mayCrash ? ' --allow-crash' : '';
  const profiles = claims.profiles.join(',');
  const name = caseName(definition.id, axis);
  return `ktck run ${quoted(subject.address)} --select '${name}' --seed ${seed} --profile ${profiles} --release ${claims.release}${crash}`;
}
