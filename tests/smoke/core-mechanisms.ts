/**
 * Defines the tests of `npm start` for the core mechanisms: for each requirement one test that its mutant
 * fails, on the simulated reference, in the mode and release that the test needs. They are divided among
 * several files, because vitest runs one file on one core.
 */
import { test } from 'vitest';
import { coreMechanisms } from '../../conformance/judging/verdict/core-faults.ts';
import { outlineSuite } from '../../conformance/runner/suite.ts';
import { batchesOf } from '../../tools/start/batches.ts';
import tests from '../../tools/start/generated/tests.json' with { type: 'json' };
import { expectPasses } from './expect-passes.ts';

const rows: readonly string[] = [...coreMechanisms, 'controllers'];
const withOwnFile = ['controllers', 'membership', 'replication', 'storage'] as const;

type Part = (typeof withOwnFile)[number] | 'others';

const partOf = (row: string): Part => withOwnFile.find((each) => each === row) ?? 'others';

/** Defines the tests of one file. */
export async function testCoreMechanisms(part: Part): Promise<void> {
  const batches = batchesOf({ tests, hasAllCases: false }, await outlineSuite())
    .filter(({ row }) => rows.includes(row) && partOf(row) === part)
    .map((batch) => {
      const [first, ...others] = batch.caseIds;
      return [batch.row, others.length > 0 ? `${first} and ${others.length} more` : first, batch] as const;
    });

  test.each(batches)('%s: %s', async (_row, _cases, batch) => {
    await expectPasses(batch);
  });
}
