/**
 * Goal:   what once went wrong in a simulation does not go wrong again.
 * Method: the simulations in `regressions`, which `ktck sim` has saved. `saved-by-ea90f2c8.json` is as that
 *         release wrote it, with a planted bug.
 */
import { globSync } from 'node:fs';
import { expect, test } from 'vitest';
import { readSimulation } from '../../cli/sim/saved-simulation.ts';
import { simulate } from '../../reference/simulation/simulation.ts';

const files = globSync('regressions/*.json', { cwd: import.meta.dirname }).sort();

test.each(files)('%s', (file) => {
  const { plan } = readSimulation(`${import.meta.dirname}/${file}`);
  expect(simulate(plan).violation).toBeUndefined();
});
