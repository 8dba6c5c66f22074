/**
 * Tests that a power failure loses no record of a tiered topic, at a sample of the points.
 * `npm run crash-points -- --tiered 2` checks all of them.
 */
import { expect, test } from 'vitest';
import { tryTieredHistory } from './tiered-points.ts';

const SEED = Number(process.env.KTCK_SEED ?? 1);

test.each([SEED, SEED + 1])(
  'power failures while segments move to the remote tier, seed %i',
  { timeout: 120_000 },
  (seed) => {
    expect(tryTieredHistory(seed, 13)).toBeGreaterThan(5);
  },
);
