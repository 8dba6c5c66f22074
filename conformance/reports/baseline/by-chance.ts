/**
 * Decides whether chance explains a failure that the baseline lacks. Such a failure is shown, and changes the
 * exit code only under `--strict`.
 *
 * Shape   pure functions. Chance explains no crash, and no new kind of harm to acknowledged data.
 */
import { featureOf } from '../../../spec/features/index.ts';
import { isGone } from '../../judging/attempts.ts';
import type { CaseResult } from '../../judging/result.ts';
import { isRandomScenario } from '../../judging/verdict/comparison.ts';
import { type FoundFailure, isOfVerdict, unreadDiagnosis } from './diagnoses.ts';
import { harmsData } from './known-losses.ts';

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

/** Returns the result without the failed checks that another attempt of the test has not repeated. */
export const withRepeatedChecks = (result: CaseResult): CaseResult => ({
  ...result,
  checks: result.checks.filter(({ isNotRepeated }) => !isNotRepeated),
});
