/**
 * Tests that the model of an operator leaves out no administrative API, and passes on the reference with
 * other seeds.
 */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import {
  administration,
  administrationOnOneBroker,
} from '../../conformance/properties/models/administration/administration.ts';
import { drawnCaseWithFaults } from '../../conformance/properties/scenarios/model-case.ts';
import table from '../../spec/protocol/api-keys.json' with { type: 'json' };
import { newestRelease } from '../../spec/protocol/releases.ts';
import { allProfiles, isThorough, lineOf, repeating, seed, simRun } from '../support/sim-run.ts';

test('each administrative API has a step', () => {
  const folder = join(import.meta.dirname, '../../conformance/properties/models/administration');
  const source = globSync(join(folder, '*.ts'))
    .map((file) => readFileSync(file, 'utf8'))
    .join('\n');
  const administrative = table.apis
    .filter(({ clusterAction, listeners }) => !clusterAction && listeners[newestRelease]?.includes('broker'))
    .filter(({ name, forwardable }) => forwardable || /^(Alter|Create|Delete)|Delete$/.test(name))
    .map(({ name }) => name)
    .filter((name) => !name.includes('ShareGroup'));
  expect(administrative.length).toBeGreaterThan(20);
  expect(administrative.filter((name) => !new RegExp(`'${name}'|\\b${name}:`).test(source))).toEqual([]);
});

const seeds = Array.from({ length: isThorough ? 10 : 1 }, (_, at) => seed + 1 + at);

test.each(seeds)('the reference passes both cases with the seed %i', async (own) => {
  const cases = [administration, administrationOnOneBroker].map(drawnCaseWithFaults);
  const { results } = await simRun(await openSimulated(allProfiles, '', own), cases, {}, { seed: own });
  expect(
    results.map((each) => (each.verdict === 'pass' ? 'pass' : lineOf(each))),
    repeating('tests/subjects/administration.long.test.ts'),
  ).toEqual(['pass', 'pass']);
});
