/**
 * Tests that a broker that crashes repeatedly fails only the cases that crash it. The broker is a mutant of
 * the reference broker that does not catch malformed messages.
 */
import { expect, test } from 'vitest';
import { loadMutants } from '../../adapters/reference/mutant-adapter.ts';
import { loadSuite } from '../../conformance/runner/suite.ts';
import { tryMutant } from '../../tools/mutants/kill.ts';

const crashing = ['protocol/null-is-not-empty', 'protocol/varints-too-long'];
const harmless = ['protocol/correlation-ids', 'requests/effects-in-order', 'requests/one-at-a-time'];

test('only the cases that crash the broker fail', async () => {
  const mutant = (await loadMutants()).find(({ id }) => id === 'WIRE-013-a')!;
  const cases = (await loadSuite()).filter(({ id }) => [...crashing, ...harmless].includes(id));
  expect(cases).toHaveLength(crashing.length + harmless.length);
  const { killers, kitBugs } = await tryMutant(mutant, cases, { untilKilled: false });
  expect({ killers, kitBugs }).toEqual({ killers: crashing, kitBugs: [] });
});
