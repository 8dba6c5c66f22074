/** Tests that a flush covers all that it promises, with many outcomes of the power loss that follows. */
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
  valuesOf,
} from '../../testing/disk-log.ts';

const batch = () => batchOf([record('v', T0)]);
const config = logConfig({ 'internal.segment.bytes': `${2 * batch().length}`, 'flush.ms': '1000' });
const reopened = (disk) => openLog(startManager(disk, { config }), config);
const afterKill = (disk) => {
  disk.kill();
  return reopened(disk);
};
const fiveRecords = ['0:v', '1:v', '2:v', '3:v', '4:v'];

test.each([
  ['in the process that wrote them', (_disk, log) => log],
  ['after a kill', afterKill],
])('RCV-001: records and the names of their segments survive a flush %s', (_, beforeFlush) => {
  for (let seed = 0; seed < 30; seed++) {
    const disk = newDisk(seed);
    const { log } = startLog(disk, { config });
    for (const _record of fiveRecords) put(log, batch());
    beforeFlush(disk, log).flushIfDue(T0 + 60_000);
    disk.crash();
    expect(valuesOf(reopened(disk)), `seed ${seed}`).toEqual(fiveRecords);
  }
});

test('RCV-001: a truncation does not count unflushed records as flushed', () => {
  const { log } = startLog(newDisk(), { config: logConfig() });
  for (const _record of fiveRecords) put(log, batch());
  log.truncateTo(offset(3), at());
  expect([log.logEndOffset, log.recoveryPoint]).toEqual([3, 0]);
});
