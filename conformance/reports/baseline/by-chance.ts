/**
 * Decides whether chance explains a failure that the baseline lacks. Such a failure is shown, and changes the
 * exit code only under `--strict`.
 *
 * Shape   pure functions. Chance can explain a failure where something other than the subject differs between
 *         two runs of a test, and `sourcesOfChance` lists these things. It explains no crash, and no new kind
 *         of harm to acknowledged data.
 */
import { featureOf } from '../../../spec/features/index.ts';
import { isAboutData } from '../../driver/checks/consequences.ts';
import { attemptsOf, failedChecks, isGone } from '../../judging/attempts.ts';
import { type CaseResult, caseName } from '../../judging/result.ts';
import { isRandomScenario } from '../../judging/verdict/comparison.ts';
import { type Baseline, requirementsOf } from './baseline.ts';
import { coveringRow, isOfFinalRestart } from './covering-row.ts';
import { type FoundFailure, failuresOf, isOfPreparation, isOfVerdict, unreadDiagnosis } from './diagnoses.ts';
import { harmsData, hasKnownKinds, hasOnlyListedKinds } from './known-losses.ts';

/** Returns how it explains the failure, or `undefined` if it does not. */
type SourceOfChance = (baseline: Baseline, failure: FoundFailure, result: CaseResult) => string | undefined;

/** Whether the failure is a crash or a hang, or acknowledged data is harmed or could not be read back. */
export const isGrave = (failure: FoundFailure, result: CaseResult): boolean =>
  isOfVerdict(failure) ? isGone(result) || failure.diagnosis === unreadDiagnosis : harmsData(failure);

/**
 * Returns the first mechanism of a random history in which one of the `listed` requirements fails. There the
 * history may meet an old bug in a way that no recorded run has met.
 */
export function mechanismWithKnownBugs(result: CaseResult, listed: readonly string[]): string | undefined {
  if (!isRandomScenario(result)) return undefined;
  const failing = new Set(listed.map(featureOf));
  return result.reqs.map(featureOf).find((feature) => feature && failing.has(feature))?.id;
}

/** Explains where a test stops that had no verdict before, unless records are wrong or were not read back. */
const pointOfStopping: SourceOfChance = ({ failures }, _, result) => {
  if (result.verdict !== 'inconclusive' || result.ending?.cause === 'not-read') return undefined;
  if (result.checks.some(({ consequence }) => isAboutData(consequence))) return undefined;
  const name = caseName(result.caseId, result.axes);
  return failures.some((row) => row.cases.includes(name) && isOfPreparation(row))
    ? 'the test was inconclusive for another reason when the baseline was written'
    : undefined;
};

/** Explains what random steps find in a mechanism with listed failures. */
const randomSteps: SourceOfChance = (baseline, failure, result) => {
  if (baseline.coversAllTests || isGrave(failure, result)) return undefined;
  const mechanism = mechanismWithKnownBugs(result, requirementsOf(baseline));
  return mechanism && `random steps have found it in ${mechanism}, which has known failures`;
};

/**
 * Explains a listed kind of loss that another attempt of the test has not shown. Rounds of faults that go on
 * with a new cluster repeat nothing.
 */
const listedRace: SourceOfChance = (baseline, { requirement }, result) => {
  if (isGone(result) || !hasOnlyListedKinds(baseline, result)) return undefined;
  const isAbsentOnce = attemptsOf(result).some(
    (attempt) =>
      ['pass', 'warn', 'fail'].includes(attempt.verdict) &&
      attempt.firstRound === undefined &&
      !failedChecks(attempt).some(({ req }) => req === requirement),
  );
  return isAbsentOnce
    ? 'it did not recur, and the baseline lists this kind of loss for other tests'
    : undefined;
};

/**
 * Explains a listed kind of loss in the runner's restart after the test. The time until that restart, and
 * with it the state of the log, depends on the other tests.
 */
const timeOfRestart: SourceOfChance = (baseline, failure, result) =>
  isOfFinalRestart(failure, result) && hasKnownKinds(baseline, failure, result)
    ? 'the restart after the test has shown a kind of loss that the baseline lists'
    : undefined;

const sourcesOfChance: readonly SourceOfChance[] = [pointOfStopping, randomSteps, listedRace, timeOfRestart];

/** Returns the result without the failed checks that another attempt of the test has not repeated. */
export const withRepeatedChecks = (result: CaseResult): CaseResult => ({
  ...result,
  checks: result.checks.filter(({ isNotRepeated }) => !isNotRepeated),
});

/** Returns the unlisted failures without the checks that another attempt of a fixed test has not repeated. */
function recurring(
  baseline: Baseline,
  unlisted: readonly FoundFailure[],
  result: CaseResult,
): readonly FoundFailure[] {
  const repeated = withRepeatedChecks(result);
  if (repeated.checks.length === result.checks.length || isRandomScenario(result)) return unlisted;
  return failuresOf(repeated).filter((failure) => !coveringRow(baseline, failure, repeated));
}

/** Returns the unlisted failures that chance does not explain, and how it explains the others. */
export function apartFromChance(
  baseline: Baseline,
  unlisted: readonly FoundFailure[],
  result: CaseResult,
): { readonly unknown: readonly FoundFailure[]; readonly why: string } {
  const failures = recurring(baseline, unlisted, result);
  const reasons = failures.map((failure) =>
    sourcesOfChance.map((explain) => explain(baseline, failure, result)).find(Boolean),
  );
  return {
    unknown: failures.filter((_, at) => reasons[at] === undefined),
    why: reasons.find(Boolean) ?? 'it did not recur when the test was repeated',
  };
}
