/**
 * Holds a ceiling on the work of `--quick`, so that new tests do not use up what was saved. If a new quick
 * test exceeds it, make that test or another one cheaper. The message names the most expensive ones.
 */
import { expect, test } from 'vitest';
import { caseName } from '../../conformance/judging/result.ts';
import { quickCases } from '../../conformance/runner/scheduling/quick-tests.ts';
import { loadSuite } from '../../conformance/runner/suite.ts';
import { isrClaims, openEqualNodes } from '../support/equal-nodes.ts';
import { limits, lineOf, simRun } from '../support/sim-run.ts';

/** Just above the counts with the seed 1, on three equal nodes in the simulator. */
const ceiling = { requests: 71_000, connections: 7_200, nodeStarts: 325 };

test('the quick tests pass, and stay below the ceiling of their work', limits, async () => {
  const cases = quickCases(await loadSuite(), isrClaims);
  const options = { claims: isrClaims, scope: 'quick', seed: 1 };
  const { results, work } = await simRun(await openEqualNodes(1), cases, {}, options);

  const isWrong = ({ verdict }) => !['pass', 'inapplicable', 'untestable'].includes(verdict);
  expect(results.filter(isWrong).map(lineOf)).toEqual([]);
  for (const [count, most] of Object.entries(ceiling)) {
    const costs = results.map((each) => [each.work?.[count] ?? 0, caseName(each.caseId, each.axes)]);
    const largest = costs.toSorted(([a], [b]) => b - a).slice(0, 10);
    expect.soft(work[count], `${count}, most of them in\n${largest.join('\n')}\n`).toBeLessThanOrEqual(most);
  }
});
