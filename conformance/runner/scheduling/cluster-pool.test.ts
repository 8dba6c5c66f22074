import { expect, onTestFinished, test, vi } from 'vitest';
import { crashingSubject } from '../testing/crashing.ts';
import { ClusterPool } from './cluster-pool.ts';

test('a cluster that stays idle is stopped while tasks still wait', async () => {
  let nowMs = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += 20_000));
  onTestFinished(() => clock.mockRestore());
  const stopped = Promise.withResolvers();
  const openAnother = async () => ({ ...crashingSubject({}), stop: async () => stopped.resolve(true) });
  const pool = new ClusterPool({ subject: { ...crashingSubject({}), openAnother } }, 2);
  const last = vi.fn(async () => true);
  const task = (nodes, run) => ({ nodes, run });
  await pool.runAll([task(1, () => stopped.promise), task(1, async () => true), task(2, last)], () => true);
  expect(last.mock.calls[0][0]).toBe(pool.first);
});

test.each([
  ['one for each job if they start quickly', 100, true, 4],
  ['as many nodes as jobs if they start slowly', 5_000, true, 2],
  ['as many nodes as jobs if memory is short', 100, false, 2],
])('the clusters on a busy machine are %s', async (_, startMs, hasMemory, expected) => {
  let nowMs = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  onTestFinished(() => clock.mockRestore());
  const open = () => ({ ...crashingSubject({}), openAnother: async () => open() });
  const { promise: isFull, resolve } = Promise.withResolvers();
  let [running, most, refusals] = [0, 0, 0];
  // The pool asks for room whenever the number of clusters keeps a task back.
  const hasRoom = () => {
    if (++refusals === 2) resolve(true);
    return false;
  };
  const options = {
    subject: open(),
    hasRoom,
    hasMemory: () => hasMemory,
    claims: { release: '4.3.1' },
    timeoutScale: 1,
  };
  const run = async (host) => {
    most = Math.max(most, ++running);
    refusals = 0;
    nowMs += startMs;
    await host.start({});
    nowMs += 1_000;
    await isFull;
    running--;
    return true;
  };

  const tasks = Array.from({ length: 6 }, () => ({ nodes: 2, run }));
  await new ClusterPool(options, 4).runAll(tasks, () => true);
  expect(most).toBe(expected);
});
