/**
 * Goal    a start loads the producers whose records are left and drops the others (IDM-007, IDM-009,
 *         IDM-020).
 * Method  a log on the simulated disk is opened again after a clean stop, and after a stop without one.
 */
import { describe, expect, test } from 'vitest';
import { offset } from '../../core/base/ids.ts';
import type { Disk } from '../../core/ports/disk.ts';
import {
  at,
  batchOf,
  newDisk,
  openLog,
  put,
  record,
  startLog,
  startManager,
  T0,
} from '../../testing/disk-log.ts';

const dayMs = 86_400_000;

/** Two records of producer 7, one of producer 8 and one that is two days old of producer 9. */
function threeProducers(disk: Disk) {
  const { manager, log } = startLog(disk);
  const first = { producerEpoch: 0, baseSequence: 0 };
  put(log, batchOf([record('a', T0 - 2 * dayMs)], { ...first, producerId: 9 }));
  put(log, batchOf([record('b'), record('c')], { ...first, producerId: 7 }));
  put(log, batchOf([record('d')], { ...first, producerId: 8 }));
  log.updateHighWatermark(log.logEndOffset);
  return { manager, log };
}

/** The producers that are known after another start. */
const producersAfterStart = (disk: Disk): unknown[] =>
  openLog(startManager(disk))
    .producers.entries()
    .map(({ producerId }) => producerId);

/** As a broker writes it from time to time, so that a kill does not lose the log start. */
function writeLogStart(disk: Disk, start: number): void {
  const file = disk.open('data/log-start-offset-checkpoint', 'create');
  file.write(0, [new TextEncoder().encode(`0\n1\norders 0 ${start}\n`)]);
  file.close();
}

describe.each([0, 3, 4])('with the log start at %i of 4', (start) => {
  test('after a clean stop', () => {
    const disk = newDisk(7);
    const { manager, log } = threeProducers(disk);
    log.raiseLogStartOffset(offset(start));
    manager.close({ brokerEpoch: 1 }, at());
    expect(producersAfterStart(disk)).toEqual(start === 4 ? [] : [7, 8]);
  });

  test('after a kill', () => {
    const disk = newDisk(7);
    threeProducers(disk);
    disk.kill();
    writeLogStart(disk, start);
    expect(producersAfterStart(disk)).toEqual(start === 4 ? [] : [7, 8]);
  });
});
