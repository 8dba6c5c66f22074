/**
 * Runs the tests of `npm start` for the core mechanisms: for each requirement one test that its mutant fails,
 * on the simulated reference, in the mode and release that the test needs.
 */
import { test } from 'vitest';
import { coreMechanisms } from '../../conformance/judging/verdict/core-faults.ts';
import { outlineSuite } from '../../conformance/runner/suite.ts';
import { batchesOf } from '../../tools/start/batches.ts';
import tests from '../../tools/start/generated/tests.json' with { type: 'json' };
import { expectPasses } from './expect-passes.ts';

const rows = [...coreMechanisms, 'controllers'];
const batches = batchesOf({ tests, hasAllCases: false }, await outlineSuite())
  .filter(({ row }) => rows.includes(row))
  .map((batch) => {
    const [first, ...others] = batch.caseIds;
    return [batch.row, others.length > 0 ? `${first} and ${others.length} more` : first, batch];
  });

test.each(batches)('%s: %s', async (_row, _cases, batch) => {
  await expectPasses(batch);
});
