import { expect, test } from 'vitest';
import { StorageFailures } from './storage-failures.ts';

const excusesOf = (failures, node) => [failures.excusesError(node), failures.excusesExit(node)];

test('a service excuses each node until its first write after the repair, or the end of the time', () => {
  const failures = new StorageFailures();
  failures.begin('service');
  failures.noteWrite(1);
  const endTime = failures.end([1, 2]);
  expect(excusesOf(failures, 1)).toEqual([true, true]);

  failures.noteWrite(1);
  expect([...excusesOf(failures, 1), ...excusesOf(failures, 2)]).toEqual([false, false, true, true]);

  endTime();
  expect(failures.excusesAnyNode).toBe(false);
});

test('a disk excuses only errors, and only while it fails', () => {
  const failures = new StorageFailures();
  failures.begin('disk');
  expect(excusesOf(failures, 1)).toEqual([true, false]);

  failures.end([1]);
  expect(excusesOf(failures, 1)).toEqual([false, false]);
});
