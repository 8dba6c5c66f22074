/** The first lines of a comparison with a baseline or an earlier report: the requirements that are fixed, and the new failures. */

import { ofAcknowledgedData } from '../../spec/requirements/ack.ts';
import { type RequirementId, requirements } from '../../spec/requirements/index.ts';
import { requirementIn } from '../runner/check-names.ts';
import { grouped } from '../runner/grouped.ts';
import { caseName } from '../runner/judging/case-result.ts';
import { stateOf } from '../runner/judging/summary.ts';
import { mechanismOf } from '../runner/mechanisms.ts';
import type { CaseResult } from '../runner/result.ts';
import { someOf } from './finding-text.ts';

/** A requirement with a case that has violated it. */
interface Violation {
  readonly requirement: string;
  readonly case: string;
}

/** For a requirement that the case had violated. One that only its preparation checks is absent from a pass. */
export function holdsAgain(id: string, result: CaseResult): boolean {
  const isOfPreparation = !result.reqs.includes(id) && !ofAcknowledgedData.some((each) => each === id);
  if (!isOfPreparation) return stateOf(id, [result]) === 'covered-pass';
  const hasHeld = Object.keys(result.held ?? {}).some((name) => requirementIn(name) === id);
  return result.verdict === 'pass' || (hasHeld && result.ending === undefined);
}

/** The requirements that no result violates, and that hold in each formerly failing case that ran again. */
export function fixedRequirements(before: readonly Violation[], results: readonly CaseResult[]): string[] {
  const byName = new Map(results.map((result) => [caseName(result.caseId, result.axes), result]));
  return [...grouped(before, ({ requirement }) => requirement)].flatMap(([id, violations]) => {
    // A random history may miss a fault that is still there. A situation asks the same questions again.
    const again = violations
      .flatMap((each) => byName.get(each.case) ?? [])
      .filter(({ isDrawn, caseId }) => !isDrawn || mechanismOf(caseId) === 'situations');
    const isViolated = ['covered-fail', 'covered-warn'].includes(stateOf(id, results));
    return again.length > 0 && again.every((result) => holdsAgain(id, result)) && !isViolated ? [id] : [];
  });
}

const shownRequirements = 10;

export function fixedAndNewLines(fixed: readonly string[], added: readonly string[]): string[] {
  return Object.entries({ 'Fixed:': fixed, 'New:': [...new Set(added)] })
    .filter(([, ids]) => ids.length > 0)
    .map(([label, ids]) => {
      const title = ids.length === 1 ? requirements[ids[0] as RequirementId]?.title : undefined;
      return `${label.padEnd(7)}${someOf(ids, shownRequirements)}${title ? ` ${title}` : ''}`;
    });
}
