/**
 * Lets a library case with fixed examples reuse the checks that were written for random scenarios. These call
 * `check`, which stops the case at a difference, and `advise`, which lets it go on.
 */
import type { Expect, Outcome } from '../../driver/checks/expect.ts';
import { meaningOf } from '../../driver/checks/meaning.ts';
import { type Comparisons, comparisonsOf } from '../../faults/workload/comparisons.ts';
import type { Checks } from '../../faults/workload/context.ts';

/**
 * Builds `check` and `advise` on the `expect` of a case. `where` is appended to each label. `situations` says
 * for a requirement whether the example exercises it. If not, its check can fail, but does not count as a
 * pass.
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
