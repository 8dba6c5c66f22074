import { expect, test, vi } from 'vitest';
import { newestRelease } from '../../../../spec/protocol/releases.ts';
import { timeIsUp } from '../run-stop.ts';
import { RunResults } from './run-results.ts';

test('a wait that becomes late after the end of the run is not reported', () => {
  const reported = [];
  const results = new RunResults({
    cases: [],
    subject: {},
    timeoutScale: 1,
    claims: { profiles: ['protocol'], release: newestRelease },
    listener: { late: ({ text }) => reported.push(text) },
  });
  const { noteLate } = results.lateWaits.watcherFor({ id: 'a/b', checks: ['ACK-002'] }, 'a/b');

  noteLate({ text: 'before' });
  results.close();
  noteLate({ text: 'after' });
  expect(reported).toEqual(['before']);
});

test('with --fail-fast, a failure after the end of the budget also hurries the adapter', async () => {
  const onHurry = vi.fn();
  const signal = AbortSignal.abort(timeIsUp);
  const results = new RunResults({
    subject: { clock: 'real' },
    failFast: true,
    listener: {},
    signal,
    onHurry,
  });
  results.stop.mayGoOn();

  results.announce({});
  await expect.poll(() => onHurry.mock.calls.length, { timeout: 20_000 }).toBe(1);
  expect(results.stop.reason).toBe(timeIsUp);
});
