/** Goal: a run uses an idle machine and leaves room on a busy one. Method: examples. */
import { availableParallelism } from 'node:os';
import { expect, test, vi } from 'vitest';
import { defaultJobs, jobsFor } from './default-jobs.ts';

const gibibyte = 2 ** 30;

test.each([
  ['an idle machine', { cores: 2, idleShare: 1, freeBytes: 16 * gibibyte }, 8],
  ['a larger one', { cores: 16, idleShare: 1, freeBytes: 64 * gibibyte }, 64],
  ['a busy one', { cores: 2, idleShare: 0, freeBytes: 16 * gibibyte }, 2],
  ['little memory', { cores: 16, idleShare: 1, freeBytes: 2 * gibibyte }, 4],
  ['hardly any memory', { cores: 16, idleShare: 1, freeBytes: gibibyte / 4 }, 1],
])('jobs for %s', (_, machine, jobs) => expect(jobsFor(machine)).toBe(jobs));

test('keeps to the memory limit of a container, and says when it limits the jobs', async ({ skip }) => {
  skip(availableParallelism() === 1, 'one busy processor gets one job with any memory');
  const note = vi.fn();
  const memory = vi.spyOn(process, 'availableMemory').mockReturnValue(64 * gibibyte);
  expect(await defaultJobs({ clock: 'real' }, note)).toBeGreaterThan(1);
  memory.mockReturnValue(gibibyte / 2);
  expect(await defaultJobs({ clock: 'real' }, note)).toBe(1);
  expect(note.mock.calls).toEqual([[expect.stringMatching(/^Only 512 MiB .* --jobs 1\./)]]);
});
