/** Tests that the file of leader epochs is written before it is needed for a recovery. */
import { expect, test } from 'vitest';
import { offset } from '../../core/base/ids.ts';
import {
  at,
  batchOf,
  logConfig,
  newDisk,
  openLog,
  put,
  record,
  startLog,
  startManager,
  T0,
} from '../../testing/disk-log.ts';
import { readText } from './text-file.ts';

const config = logConfig({});

function logWith(epochs) {
  const disk = newDisk(1);
  const { log } = startLog(disk, { config });
  const append = (epoch) => put(log, batchOf([record('v', T0)]), epoch);
  for (const epoch of epochs) append(epoch);
  log.flush();
  return { disk, log, append };
}

test('LEC-003: records behind a truncation do not get a removed epoch', () => {
  const { disk, log, append } = logWith([0, 0, 2, 2]);
  log.truncateTo(offset(2), at(1));
  append(0);
  disk.kill();
  const again = openLog(startManager(disk, { config }), config);
  expect([again.logEndOffset, again.epochAt(2)]).toEqual([3, 0]);
});

test('LEC-003: the file has the epochs of all flushed records', () => {
  const { disk, log } = logWith([0, 1, 2]);
  disk.kill();
  expect(readText(disk, `${log.directory}/leader-epoch-checkpoint`)).toBe('0\n3\n0 0\n1 1\n2 2\n');
});
