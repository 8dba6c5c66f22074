/**
 * A broker that drops an API fails no test, because its tests are skipped. So a baseline records the tests
 * and API versions of its run, and this file notices when one of them is gone. The id of a case stands for
 * all values of its parameters.
 */

import { type RequirementId, requirements } from '../../../../spec/requirements/index.ts';
import { hasVerdict, isGone } from '../../attempts.ts';
import type { ApiVersions, Baseline } from '../../baseline.ts';
import { type Claims, isEnforced } from '../../claims.ts';
import { isCutShort, readableResponse } from '../../diagnosis/checks.ts';
import { type CaseResult, idOf, nameOf } from '../../result.ts';
import { isSkipped } from '../first-tests.ts';

/** Whether an entry of `tested` names this test. A case that could not start has no parameter values. */
const standsFor = (name: string, result: CaseResult): boolean =>
  name === result.caseId || name === nameOf(result) || idOf(name) === nameOf(result);

/** Whether the test ran when the baseline was recorded. */
export const wasTested = ({ tested = [] }: Baseline, result: CaseResult): boolean =>
  tested.some((name) => standsFor(name, result));

/** Whether the result shows if its test applies to the subject. One that has ended in its setup does not. */
function showsWhetherItApplies(result: CaseResult): boolean {
  if (result.ending?.cause === 'subject-gone') return false;
  const isOfSetup = result.checks.every((check) => check.req === readableResponse && isCutShort(check));
  return isSkipped(result) || isGone(result) || (hasVerdict(result) && !isOfSetup);
}

/**
 * Updates the list of tested cases with the results of one or more runs. A test that any of them has skipped
 * leaves it. Cases that did not run, or have ended before they showed whether they apply, stay as they are.
 */
export function testedAfter(before: readonly string[], results: readonly CaseResult[]): string[] {
  const listed = Map.groupBy(before, idOf);
  for (const [id, own] of Map.groupBy(results.filter(showsWhetherItApplies), ({ caseId }) => caseId)) {
    const skipped = own.filter(isSkipped);
    const ran = new Set(own.map(nameOf));
    const names = [...(listed.get(id) ?? []), ...ran];
    // A budget or a selection may have left out values that the subject cannot run.
    const hasAllValues =
      names.includes(id) || own.every(({ parameterSets = 1 }) => ran.size >= parameterSets);
    const kept = names.filter((name) => !skipped.some((each) => standsFor(name, each)));
    listed.set(id, skipped.length === 0 && hasAllValues ? [id] : kept);
  }
  return [...new Set([...listed.values()].flat())].sort();
}

/**
 * Whether the subject no longer lets a tested case run. A generated test may lack its condition only because
 * it has drawn other steps, and does not count. Nor does a test whose own gap already says why it was due.
 */
export function isNoLongerTested(
  baseline: Baseline,
  result: CaseResult,
  claims: Claims | undefined,
): boolean {
  const { reqs, isDrawn, ending, gaps = [] } = result;
  if (!isSkipped(result) || gaps.some(({ isRequired }) => isRequired)) return false;
  if (isDrawn && ending?.cause === 'declined') return false;

  const isClaimed = !claims || reqs.some((id) => isEnforced(requirements[id as RequirementId], claims));
  return isClaimed && wasTested(baseline, result);
}

/**
 * Names the versions that the baseline has recorded and the subject no longer advertises, such as `Fetch v4`.
 * No test runs with them, so no result shows that. The tests of an API that is gone are skipped.
 */
export function droppedVersions({ apiVersions = {} }: Baseline, now: ApiVersions): string[] {
  return Object.entries(apiVersions).flatMap(([api, range]) => {
    if (now[api] === undefined) return [];
    const dropped = versionsIn(range).difference(versionsIn(now[api]));
    return [...dropped].map((version) => `${api} v${version}`);
  });
}

/** Lists the versions of a range such as `0-12`. A version has 16 bits. */
function versionsIn(range: string): Set<number> {
  const [, min = 0, max = -1] = /^(\d{1,5})-(\d{1,5})$/.exec(range)?.map(Number) ?? [];
  return new Set(Array.from({ length: max - min + 1 }, (_, at) => min + at));
}
