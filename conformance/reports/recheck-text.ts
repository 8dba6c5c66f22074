/** Tells the user which verdicts `ktck recheck` has changed, and which tests it could not judge again. */

import { asTyped } from '../driver/as-typed.ts';
import type { CaseResult } from '../judging/result.ts';
import { caseName } from '../judging/result.ts';

const shownChanges = 20;
const shownCases = 3;

/**
 * The changed verdicts, and by reason the cases that could not be judged. `left` has the reasons by the name
 * of the case.
 */
export function recheckText(results: readonly CaseResult[], left: ReadonlyMap<string, string>): string {
  const judged = results.filter(({ caseId, axes }) => !left.has(caseName(caseId, axes)));
  const changed = judged.filter(({ verdict, verdictBefore }) => verdict !== verdictBefore);
  const lines = changed
    .slice(0, shownChanges)
    .map(
      ({ caseId, axes, verdict, verdictBefore }) =>
        `  ${caseName(caseId, axes)}: ${verdictBefore} before, ${verdict} now`,
    );
  const more = changed.length > shownChanges ? [`  … and ${changed.length - shownChanges} more`] : [];
  const reasons = Map.groupBy(left.keys(), (name) => left.get(name)!);
  const notJudged = [...reasons].map(([reason, names]) => {
    const rest = names.length > shownCases ? ` and ${names.length - shownCases} more` : '';
    return `  ${reason}: ${names.slice(0, shownCases).join(', ')}${rest}`;
  });
  const hasLostVerdicts = results.some(
    ({ caseId, axes, verdict, verdictBefore }) =>
      left.has(caseName(caseId, axes)) && verdict !== verdictBefore,
  );
  return [
    `Re-evaluated: ${judged.length}, of which ${changed.length} ${changed.length === 1 ? 'has' : 'have'} a different verdict`,
    ...lines,
    ...more,
    ...(left.size === 0 ? [] : [`Not re-evaluated: ${left.size}`, ...notJudged]),
    ...(hasLostVerdicts
      ? [`To get their verdicts, test the subject again with ${asTyped('ktck run')}.`]
      : []),
    ...([...reasons.keys()].includes('the report has no record of them')
      ? ['With --evidence all, a run keeps the record of all cases, up to 8 MiB each.']
      : []),
    '',
  ].join('\n');
}
