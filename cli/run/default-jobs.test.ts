/** Goal: a run uses an idle machine and leaves room on a busy one. Method: examples. */
import { expect, test } from 'vitest';
import { jobsFor } from './default-jobs.ts';

const gibibyte = 2 ** 30;

test.each([
  ['an idle machine', { cores: 2, idleShare: 1, freeBytes: 16 * gibibyte }, 8],
  ['a larger one', { cores: 16, idleShare: 1, freeBytes: 64 * gibibyte }, 64],
  ['a busy one', { cores: 2, idleShare: 0, freeBytes: 16 * gibibyte }, 2],
  ['little memory', { cores: 16, idleShare: 1, freeBytes: 2 * gibibyte }, 4],
  ['hardly any memory', { cores: 16, idleShare: 1, freeBytes: gibibyte / 4 }, 1],
])('jobs for %s', (_, machine, jobs) => expect(jobsFor(machine)).toBe(jobs));
