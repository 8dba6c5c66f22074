/**
 * Tries the cases and mutants that were added or edited since the branch `main`, whichever feature they
 * belong to. Without such a change it tries the example of CONTRIBUTING.md.
 */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readMutants } from '../../conformance/mutants/source/catalogue.ts';
import { loadCases, outlineSuite } from '../../conformance/runner/suite.ts';
import { caseFile } from '../../tools/case-sources.ts';
import { changesIn } from '../../tools/changed-files.ts';
import { tryMutant } from '../../tools/mutants/kill.ts';
import { editedIds } from '../../tools/mutants/mutant-selection.ts';
import { expectPasses } from './expect-passes.ts';

/** `npm test` has to stay short after a large change too. */
const most = 5;
const firstOf = (ids, example) => (ids.length > 0 ? ids.slice(0, most) : [example]);

const changes = changesIn(join(import.meta.dirname, '../..')) ?? { paths: new Set(), textBefore() {} };
const suite = await outlineSuite();
// Random histories and situations take minutes, and the simulator has no TLS.
const changedCases = suite
  .filter(({ id, isDrawn, needs }) => !isDrawn && !id.startsWith('situations/') && !needs?.includes('tls'))
  .map(({ id }) => id)
  .filter((id) => changes.paths.has(caseFile(id)));
const mutants = new Map(readMutants().map((mutant) => [mutant.id, mutant]));
const changedMutants = [...editedIds(changes)].filter((id) => mutants.has(id));

test.each(firstOf(changedCases, 'produce/invalid-acks'))('the reference passes %s', async (id) => {
  await expectPasses({ caseIds: [id], tests: [id] });
});

test.each(firstOf(changedMutants, 'PRD-002-a'))('its case kills the mutant %s', async (id) => {
  const mutant = mutants.get(id);
  // Vectors and the cases for clients are not in this suite.
  const cases = await loadCases(suite.map((each) => each.id).filter((each) => each === mutant.killedBy));
  const { killed } = await tryMutant(mutant, cases, { untilKilled: true });
  expect(killed, `npm run mutants -- --own --id ${id}`).toBe(true);
});
