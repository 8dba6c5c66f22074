/**
 * Tests that `ktck check` and `ktck dump` read damaged and very large directories without a crash, within
 * limits of time and memory. `node tests/bad-input/inspections.ts --rounds 2000` checks more directories.
 */
import { expect, test } from 'vitest';
import { watched } from '../support/campaign-process.ts';

const ROUNDS = 60;
const SEED = Number(process.env.KTCK_SEED ?? 1);

test(`ktck check and dump read ${ROUNDS} damaged directories, seed ${SEED}`, {
  timeout: 120_000,
}, async () => {
  const { rounds } = await watched('bad-input/inspections.ts', [
    '--rounds',
    `${ROUNDS}`,
    '--seed',
    `${SEED}`,
  ]);
  expect(rounds).toBe(ROUNDS);
});

test('reads a file of 1.5 GB with little memory', { timeout: 120_000 }, async () => {
  const { mostMebibytes } = await watched('bad-input/inspections.ts', ['--rounds', '1', '--seed', '400']);
  expect(mostMebibytes).toBeLessThan(500);
});
