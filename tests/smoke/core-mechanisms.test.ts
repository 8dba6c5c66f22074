/**
 * Runs the tests of `npm start` for the core mechanisms: for each requirement one test that its mutant fails,
 * on the simulated reference, in the mode and release that the test needs.
 */
import { expect, test } from 'vitest';
import { coreMechanisms } from '../../conformance/reports/feature-table.ts';
import { outlineSuite } from '../../conformance/runner/suite.ts';
import { batchesOf } from '../../tools/start/batches.ts';
import tests from '../../tools/start/generated/tests.json' with { type: 'json' };
import { runBatch } from '../../tools/start/run-batch.ts';
import { lineOf } from '../support/sim-run.ts';

const rows = [...coreMechanisms, 'controllers'];
const batches = batchesOf({ tests, hasAllCases: false }, await outlineSuite())
  .filter(({ row }) => rows.includes(row))
  .map((batch) => {
    const [first, ...others] = batch.caseIds;
    return [batch.row, others.length > 0 ? `${first} and ${others.length} more` : first, batch];
  });

test.each(batches)('%s: %s', async (_row, _cases, batch) => {
  const results = [];
  await runBatch(batch, ({ judged }) => judged && results.push(judged));

  const others = results.filter(({ verdict }) => verdict !== 'pass' && verdict !== 'inapplicable');
  expect(others.map((result) => `${lineOf(result)}\n${result.repro.command}`)).toEqual([]);
  const passed = results.filter(({ verdict }) => verdict === 'pass').map(({ caseId }) => caseId);
  expect(passed).toEqual(expect.arrayContaining(batch.caseIds));
});
