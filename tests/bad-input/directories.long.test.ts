/**
 * Tests that the reference broker starts on a damaged log directory or refuses it with a message, and
 * continues to serve once started. `node tests/bad-input/directories.ts --lives 5000` checks more
 * directories.
 */
import { expect, test } from 'vitest';
import { watched } from '../support/campaign-process.ts';
import { directoryCampaign } from './directories.ts';

const LIVES = 100;
const SEED = Number(process.env.KTCK_SEED ?? 1);

test(`starts on or refuses ${LIVES} damaged directories, seed ${SEED}`, { timeout: 120_000 }, async () => {
  const endings = await watched('bad-input/directories.ts', ['--lives', `${LIVES}`, '--seed', `${SEED}`]);
  expect(endings.started).toBeGreaterThan(LIVES / 3);
  expect(endings.refused).toBeGreaterThan(LIVES / 30);
});

test.each([
  [240, 'an entry of the offset index beyond the records, after a clean stop'],
  [2128, 'an entry of the time index beyond the records, after a clean stop'],
  [2901, 'a header that cannot stand there, below the recovery point'],
])('seed %i, a former crash: %s', async (seed) => {
  expect((await directoryCampaign(1, seed, () => undefined)).started).toBe(1);
});
