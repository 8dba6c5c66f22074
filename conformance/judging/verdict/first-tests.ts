/**
 * Each feature has a *first test*, which shows that the feature exists. A broker that ignores a feature
 * passes many of its checks by accident. So if the first test shows that, the other checks of the feature
 * prove nothing. No verdict of a test changes.
 */

import { type Feature, featureOfCase, features } from '../../../spec/features/index.ts';
import { ofAcknowledgedData } from '../../../spec/requirements/ack.ts';
import { failedChecks } from '../attempts.ts';
import type { Claims } from '../claims.ts';
import { harmOf } from '../diagnosis/checks.ts';
import type { CaseResult, CheckResult } from '../result.ts';

export const isFirstTest = (caseId: string): boolean =>
  features.some(({ firstTest }) => firstTest?.case === caseId);

/**
 * Returns the feature of a result's case. The requirements of acknowledged data count only if it has no
 * others, because they are checked after every case.
 */
export function featureOfResult({ reqs }: Pick<CaseResult, 'reqs'>): Feature | undefined {
  const own = reqs.filter((id) => !ofAcknowledgedData.some((each) => each === id));
  return featureOfCase(own.length > 0 ? own : reqs);
}

export const isSkipped = ({ verdict }: CaseResult): boolean =>
  verdict === 'untestable' || verdict === 'inapplicable';

/** Returns the results of the feature's first test. */
export const firstResultsOf = ({ firstTest }: Feature, results: readonly CaseResult[]): CaseResult[] =>
  results.filter(({ caseId }) => caseId === firstTest?.case);

/**
 * Whether a failed check of a first test does not show that the mechanism is absent: it is a detail, has
 * another cause or clause, or finds records changed but all present.
 */
function isSideIssue(check: CheckResult, clause = check.clause): boolean {
  const { consequence, followUpOf = check.req, difference } = check;
  // Under a requirement that names no particular harm, every difference counts as a detail, so a detail is no
  // side issue there.
  const isDetail = consequence === 'code' || (consequence === 'detail' && harmOf(check) !== 'other');
  const hasOtherCause = followUpOf !== check.req || (check.clause ?? clause) !== clause;
  const { changed = 0, missing = 0, extra = 0 } = difference?.records ?? {};
  const hasAllRecords = changed > 0 && missing + extra === 0;
  return check.isSideIssue === true || isDetail || hasOtherCause || hasAllRecords;
}

/**
 * Whether a first test violates its requirement with all parameters that were not skipped, by more than a
 * side issue. One wrong version is an ordinary bug.
 */
export function failsFirstTest(results: readonly CaseResult[]): boolean {
  const decided = results.filter((result) => !isSkipped(result));
  const test = features.find(({ firstTest }) => firstTest?.case === decided[0]?.caseId)?.firstTest;
  const violates = (result: CaseResult): boolean =>
    failedChecks(result).some((check) => check.req === test?.requirement && !isSideIssue(check, test.clause));
  return test !== undefined && decided.every(violates);
}

/** Returns the features whose first test shows that they are absent or ignored. */
export const brokenFeatures = (results: readonly CaseResult[]): Feature[] =>
  features.filter((feature) => failsFirstTest(firstResultsOf(feature, results)));

/** Whether the case is the first test of a feature that the subject claims by name. */
export const provesClaim = (caseId: string, claims: Pick<Claims, 'features'>): boolean =>
  features.some(({ id, firstTest }) => firstTest?.case === caseId && claims.features?.includes(id));
