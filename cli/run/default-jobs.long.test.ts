/** Goal: a run uses an idle machine and leaves room on a busy one. Method: examples. */
import { spawnSync } from 'node:child_process';
import { expect, test, vi } from 'vitest';
import { defaultJobs } from './default-jobs.ts';
import { busyShareOf, ownUsage } from './own-load.ts';

const gibibyte = 2 ** 30;

test.each([
  ['an idle machine', { own: 1, others: 0, thread: 0.1 }, 0.25],
  ['what others leave', { own: 1.5, others: 1, thread: 0.1 }, 0.5],
  ['a busy machine on which the run only waits', { own: 0.2, others: 3.8, thread: 0.1 }, 0.1],
  ['a busy machine of which the run has half', { own: 2, others: 2, thread: 0.1 }, 1],
  ['a runner that gets no processor', { own: 0.2, others: 3.8, thread: 1 }, 1],
  ['nodes that get no processor', { own: 0.5, others: 3.5, thread: 0.1, runnable: 8 }, 1],
  [
    'an overloaded machine on which the run only waits',
    { own: 0.1, others: 3.9, thread: 0, runnable: 8 },
    0.2,
  ],
])('the used share of %s', (_, load, share) =>
  expect(busyShareOf({ cores: 4, runnable: 1, ...load })).toBe(share),
);

test('the CPU time of a node counts, also when it has ended', ({ skip }) => {
  skip(process.platform !== 'linux', 'only Linux has /proc');
  const { cpuMs } = ownUsage();
  spawnSync(process.execPath, ['-e', 'while (process.cpuUsage().user < 200_000);']);
  expect(ownUsage().cpuMs - cpuMs).toBeGreaterThan(150);
});

test('keeps to the memory limit of a container, and says when it limits the jobs', () => {
  const note = vi.fn();
  expect(defaultJobs({ clock: 'real' }, note, 64 * gibibyte)).toBeGreaterThan(1);
  expect(defaultJobs({ clock: 'real' }, note, gibibyte / 2)).toBe(1);
  expect(note.mock.calls).toEqual([[expect.stringMatching(/^Only 512 MiB .* --jobs 1\./)]]);
});
