/** Decides which tests run again, alone, because they differ from the baseline, and which need no retry. */
import { hasFailed, isGone } from '../../judging/attempts.ts';
import type { Claims } from '../../judging/claims.ts';
import { type CaseResult, caseName } from '../../judging/result.ts';
import { fewestPasses, isRandomScenario } from '../../judging/verdict/comparison.ts';
import { harmsRecords } from '../../judging/verdict/data.ts';
import { isKnownFailure } from '../../judging/verdict/exit-code.ts';
import { type Baseline, isDecided } from './baseline.ts';
import { isGrave } from './by-chance.ts';
import { type FoundFailure, failuresOf } from './diagnoses.ts';
import { hasOnlyListedKinds } from './known-losses.ts';
import { isNoLongerTested } from './marked-result.ts';
import { compare, mayBeRace, mayRecur, whyOpen } from './result-comparison.ts';
import { markedIfUntested } from './tested-cases.ts';

/** After so many new failures the run has failed for certain, and repeats no further one. */
const mostNewFailures = 5;

export class Repetitions {
  readonly #baseline: Baseline;
  readonly #claims: Claims;
  #newFailures = 0;

  constructor(baseline: Baseline, claims: Claims) {
    this.#baseline = baseline;
    this.#claims = claims;
  }

  /** Whether the attempt has failed, and rows that name its test cover all its failures. */
  isListed(attempt: CaseResult): boolean {
    const comparison = hasFailed(attempt) ? compare(this.#baseline, attempt) : undefined;
    const name = caseName(attempt.caseId, attempt.axes);
    return comparison?.kind === 'known' && comparison.rows.every(({ cases }) => cases.includes(name));
  }

  /** Counts a final result, which the baseline has marked, if it is a new failure. */
  noteResult(result: CaseResult): void {
    if (hasFailed(result) && !isKnownFailure(result)) this.#newFailures++;
  }

  /**
   * Returns how often a test with this result is repeated in all: once if it has a new failure or is newly
   * skipped, and twice if a race of the baseline may explain it, because it has listed failures or a listed
   * kind of loss. Crashes and other harm to records count at once. A random history is never repeated,
   * because it may miss its bug the next time.
   */
  neededFor(result: CaseResult): number {
    const baseline = this.#baseline;
    if (isRandomScenario(result) || result.knownFault) return 0;

    const comparison = compare(baseline, result);
    if (comparison && comparison.kind !== 'chance' && 'failures' in comparison) {
      if (this.#newFailures >= mostNewFailures) return 0;
      if (hasOnlyListedKinds(baseline, result) && !isGone(result)) return fewestPasses - 1;
      if (comparison.failures.some((failure) => countsAtOnce(failure, result))) return 0;
      const name = caseName(result.caseId, result.axes);
      return baseline.failures.some(({ cases }) => cases.includes(name)) ? fewestPasses - 1 : 1;
    }
    if (result.verdict === 'untestable')
      return Number(isNoLongerTested(markedIfUntested(baseline, result, this.#claims)));
    return lacksListedFailure(baseline, result) ? fewestPasses - 1 : 0;
  }
}

const countsAtOnce = (failure: FoundFailure, result: CaseResult): boolean =>
  isGrave(failure, result) ||
  result.checks.some((check) => check.req === failure.requirement && harmsRecords(check));

/** Whether the test has made the checks of one of its rows again, and no attempt has failed them. */
function lacksListedFailure(baseline: Baseline, result: CaseResult): boolean {
  if (result.isDrawn || !isDecided(result)) return false;
  const name = caseName(result.caseId, result.axes);
  const violated = failuresOf(result).map(({ requirement }) => requirement);
  return baseline.failures.some(
    (row) =>
      row.cases.includes(name) &&
      !violated.includes(row.requirement) &&
      !mayRecur(row, result) &&
      !mayBeRace(baseline, row, name) &&
      whyOpen(baseline, row, result) === undefined,
  );
}
