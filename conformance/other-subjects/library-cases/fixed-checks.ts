/** Lets a case with fixed examples use the checks of a model. */
import type { Expect, Outcome } from '../../driver/checks/expect.ts';
import { meaningOf } from '../../driver/checks/meaning.ts';
import { type Comparisons, comparisonsOf } from '../../faults/workload/comparisons.ts';
import type { Checks } from '../../faults/workload/context.ts';

/**
 * Returns the checks. `where` ends each label. A requirement whose situation is `false` can fail, but is not
 * met.
 */
export function fixedChecks(
  expect: Expect,
  where: string,
  situations: Readonly<Record<string, boolean>> = {},
): Comparisons {
  const compare = (...[requirement, what, actual, expected, meaning]: Parameters<Checks['check']>): Outcome =>
    expect(requirement, actual, `${what} ${where}`, {
      ...meaningOf(meaning),
      ...(situations[requirement] === false && { isVacuous: true }),
    }).equals(expected);
  return comparisonsOf({ check: (...check) => compare(...check).orStop(), advise: compare });
}
