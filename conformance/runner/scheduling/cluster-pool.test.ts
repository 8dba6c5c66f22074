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
  ['always', 0, ['first', 'long', 'second']],
  ['from the second look', 1, ['first', 'long', 'second']],
  ['from the third look', 2, ['first', 'long', 'second']],
  ['never', Infinity, ['first', 'second', 'long']],
])('a task that takes room begins before its turn only if there is room: %s', async (_, busy, expected) => {
  const open = () => ({ ...crashingSubject({}), openAnother: async () => open() });
  let looks = 0;
  const pool = new ClusterPool({ subject: open(), hasRoom: () => ++looks > busy }, 2);
  const begun = [];
  const { promise: gate, resolve } = Promise.withResolvers();
  const run = (name) => async () => {
    if (name === 'first') pool.runLast({ nodes: 2, run: run('long'), takesRoom: true });
    if (begun.push(name) === (busy < Infinity ? 3 : 1)) resolve(true);
    return await gate;
  };
  await pool.runAll(
    ['first', 'second'].map((name) => ({ nodes: 2, run: run(name) })),
    () => true,
  );
  expect(begun).toEqual(expected);
});
