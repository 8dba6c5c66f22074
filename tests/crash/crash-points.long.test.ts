/**
 * Tests that flushed records survive a power failure or a disk fault at any call to the disk, with short
 * histories at every call and a few long ones. `npm run crash-points` checks more. Disks with added errors
 * test the check itself.
 */
import { expect, test } from 'vitest';
import { seededRandom } from '../../reference/testing/disk-random.ts';
import { longStory, tryHistory } from './campaign.ts';
import { BrokenPromise, checkRecovery } from './check-recovery.ts';
import { History, STEPS } from './history.ts';
import { runShare } from './share.ts';

const SEED = Number(process.env.KTCK_SEED ?? 1);

test(`power failures and disk faults at every call of short runs, seed ${SEED}`, { timeout: 120_000 }, () => {
  const counts = runShare({ length: 3, faultLength: 1, histories: 12, seed: SEED, worker: 0, workers: 1 });
  expect(Math.min(...counts.short.values())).toBeGreaterThan(10);
  expect(counts.faults.get('ENOSPC')).toBeGreaterThan(15);
});

/**
 * A case that random histories found: the start offset of an epoch had moved with a log start offset that the
 * crash reverted.
 */
test.each([6, 1017, 1138, 259])('seed %i, a former failure', (seed) => {
  const points = new Map();
  tryHistory(longStory(seed, STEPS.slice(0, 12)), points); // The steps that there were when it was found.
  tryHistory(
    { steps: ['produce-much', 'delete-records', 'delete-records', 'tick'], seed, lastOnly: false },
    points,
  );
  tryHistory({ steps: ['produce-much', 'retention'], seed, lastOnly: false }, points);
  expect(points.size).toBeGreaterThan(3);
});

test('REP-032: a power loss during a truncation leaves no gap', () => {
  const steps = [
    'produce-much',
    'produce-much',
    'produce-much',
    'produce-much',
    'flush',
    'truncate',
  ] as const;
  const points = new Map();
  for (let seed = 0; seed < 20; seed++) tryHistory({ steps, seed, lastOnly: true }, points);
  expect(points.size).toBeGreaterThan(0);
});

test('the check finds a lost record and one that was never appended', () => {
  const random = seededRandom(1);
  const history = new History(random);
  for (const step of ['produce-much', 'produce', 'flush'] as const) history.obey(step);
  const [promised] = history.promises();
  const of = (change: object) => () =>
    checkRecovery(history.disk.image(random), [{ ...promised!, ...change }], history.now, false);
  expect(of({})).not.toThrow();
  expect(of({ durable: promised!.end + 1, end: promised!.end + 1 })).toThrow(BrokenPromise);
  expect(of({ end: promised!.end - 1 })).toThrow(BrokenPromise);
  expect(of({ batches: new Map() })).toThrow(BrokenPromise);
  expect(of({ topicId: 'f'.repeat(32) })).toThrow(BrokenPromise);
});
