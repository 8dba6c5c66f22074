/** Tests the search for harmful removals on trials whose results the test decides. */
import { expect, test } from 'vitest';
import { searchHarms } from './removal-search.ts';

const ids = Array.from({ length: 40 }, (_, at) => `r${at}`);
const removals = [...ids, 'unreached'].map((id) => ({ id, file: 'reference/a.ts', requirements: [] }));
const cases = ['a/first', 'a/second', 'a/last'].map((id) => ({ id, checks: ['ACK-002'] }));

/** Each removal runs alone only on the first case, which all pass. `resultOf` decides the last one. */
async function search(resultOf) {
  const trials = {
    jobs: 1,
    findMutantsAtLoad: async () => undefined,
    record: async ({ caseId }) => ({
      verdict: 'pass',
      reached: ids,
      cpuMs: 1 + cases.findIndex(({ id }) => id === caseId),
    }),
    run: async ({ caseId }, on) => ({
      verdict: 'pass',
      reached: on,
      ...(caseId === 'a/last' && resultOf(on)),
    }),
  };
  const { harms, unreached } = await searchHarms(trials, removals, cases, 1);
  expect(unreached.map(({ id }) => id)).toEqual(['unreached']);
  return harms.map(({ removal, requirement }) => `${removal.id} ${requirement}`);
}

const loss = { verdict: 'fail', violated: ['ACK-002'] };

test('finds each removal that loses data or ends a node in any test', async () => {
  const found = await search((on) => (on.includes('r7') ? loss : on.includes('r31') && { verdict: 'crash' }));
  expect(found).toEqual(['r7 ACK-002', 'r31 GUA-003']);
});

test('blames neither of two removals that do harm only together, and finds a third', async () => {
  const found = await search(
    (on) => ((on.includes('r2') && on.includes('r3')) || on.includes('r20')) && loss,
  );
  expect(found).toEqual(['r20 ACK-002']);
});

test('finds a removal whose code another one skips', async () => {
  const found = await search((on) =>
    on.includes('r4') ? { reached: on.filter((id) => id !== 'r5') } : on.includes('r5') && loss,
  );
  expect(found).toEqual(['r5 ACK-002']);
});
