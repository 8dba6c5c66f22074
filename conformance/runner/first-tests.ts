/**
 * The first test of a feature shows that the feature exists. If it fails, the other checks of that feature prove nothing.
 *
 * Shape   pure functions of finished results, so they also apply to stored reports. No verdict of a case changes.
 */

import { type Feature, featureOf, featureOfCase, features } from '../../spec/features/index.ts';
import { ofAcknowledgedData } from '../../spec/requirements/ack.ts';
import { harmOf, showsWrongData } from '../checks/checks.ts';
import type { Claims } from '../claims.ts';
import type { CaseResult, CheckResult, Summary } from '../result.ts';

export const isFirstTest = (caseId: string): boolean =>
  features.some(({ firstTest }) => firstTest?.case === caseId);

/** A result also lists the requirements of acknowledged data, which are checked after every case. */
export function featureOfResult({ reqs }: Pick<CaseResult, 'reqs'>): Feature | undefined {
  const own = reqs.filter((id) => !ofAcknowledgedData.some((each) => each === id));
  return featureOfCase(own.length > 0 ? own : reqs);
}

export const isSkipped = ({ verdict }: CaseResult): boolean =>
  verdict === 'untestable' || verdict === 'inapplicable';

export const firstResultsOf = ({ firstTest }: Feature, results: readonly CaseResult[]): CaseResult[] =>
  results.filter(({ caseId }) => caseId === firstTest?.case);

/** Such as the metadata of a commit. Under a requirement without harm, every difference is a detail. */
const isSideIssue = (check: CheckResult): boolean =>
  check.consequence === 'detail' && harmOf(check) !== 'other';

/** The features whose first test violates its requirement with every value of its axes. One wrong version is an ordinary bug. */
export const brokenFeatures = (results: readonly CaseResult[]): Feature[] =>
  features.filter((feature) => {
    const decided = firstResultsOf(feature, results).filter((result) => !isSkipped(result));
    const violates = ({ checks }: CaseResult): boolean =>
      checks.some(
        (check) =>
          check.req === feature.firstTest?.requirement && check.verdict === 'fail' && !isSideIssue(check),
      );
    return decided.length > 0 && decided.every(violates);
  });

/** Of a broken feature only the requirement of its first test keeps its verdict, and those whose checks have found wrong data. */
export function afterFirstTests(
  states: Summary['requirements'],
  results: readonly CaseResult[],
): Summary['requirements'] {
  const broken = brokenFeatures(results);
  const kept = new Set<string | undefined>([
    ...broken.map(({ firstTest }) => firstTest?.requirement),
    ...results.flatMap(({ checks }) => checks.filter(showsWrongData).map(({ req }) => req)),
  ]);
  const provesNothing = (id: string): boolean =>
    broken.some((each) => each === featureOf(id)) && !kept.has(id);
  return states.map((each) =>
    each.state.startsWith('covered') && provesNothing(each.id) ? { ...each, state: 'untestable' } : each,
  );
}

/** Whether the case is the first test of a feature that the subject claims by name. */
export const provesClaim = (caseId: string, claims: Claims): boolean =>
  features.some(({ id, firstTest }) => firstTest?.case === caseId && claims.features?.includes(id));
