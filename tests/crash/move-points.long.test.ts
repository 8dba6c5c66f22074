/**
 * Tests that a node starts and completes a move between log directories after a kill or a power loss at any
 * step. `npm run crash-points -- --moves 2` also kills every start that follows.
 */
import { expect, test } from 'vitest';
import { tryMove } from './move-points.ts';

const SEED = Number(process.env.KTCK_SEED ?? 1);

test.each([SEED, SEED + 1])('DIR-016, DIR-023: a move survives an end at any step, seed %i', (seed) => {
  expect(tryMove(seed, 10)).toBeGreaterThan(200);
});
