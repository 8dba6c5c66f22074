/**
 * Tests that a failure shows the exchange that had the wrong value, even if other requests have followed it.
 */
import { expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { failedChecks } from '../../conformance/judging/attempts.ts';
import { withRows } from '../../conformance/mutants/messages/limitation.ts';
import { openEqualNodes } from '../support/equal-nodes.ts';
import { runCase } from '../support/one-case.ts';
import { allProfiles, seed, simRun } from '../support/sim-run.ts';

test('the request for the expected value is not shown', async () => {
  const run = async ({ client, expect: check }) => {
    const count = async (version) => (await client.call('Metadata', version, { topics: [] })).brokers.length;
    check('META-001', await count(9), 'the number of brokers').notEquals(await count(12));
  };
  const cases = [{ id: 'metadata/twice', why: '', checks: ['META-001'], run }];
  const { results } = await simRun(await openSimulated(allProfiles), cases);
  expect(failedChecks(results[0])).toMatchObject([{ exchange: { version: 9 } }]);
});

test('checks that run after a pause show their own requests', async () => {
  const response = (body) =>
    withRows(body, 'topics.partitions', (row) =>
      [5, 78].includes(row.errorCode) ? { ...row, errorCode: 0 } : row,
    );
  const result = await runCase('isr/former-leader', await openEqualNodes(seed), [
    { apis: ['ListOffsets'], response },
  ]);
  expect(failedChecks(result).slice(0, 2)).toMatchObject([
    { path: 'error code of ListOffsets v5', exchange: { version: 5 } },
    { path: 'error code of ListOffsets v4', exchange: { version: 4 } },
  ]);
});
