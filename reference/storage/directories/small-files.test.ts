/**
 * Goal    a broker that becomes leader of many partitions, or starts with many, never waits for a sync of
 *         each in one turn.
 * Method  the calls that sync are counted on the simulated disk, for few and for many partitions.
 */
import { expect, test } from 'vitest';
import { leaderEpoch } from '../../core/base/ids.ts';
import type { SimDisk } from '../../hosts/sim/sim-disk.ts';
import { at, logConfig, mustBe, newDisk, startManager, TOPIC_ID } from '../../testing/disk-log.ts';
import { readLeaderEpochs } from '../log/leader-epoch-cache.ts';
import type { LogManager } from './log-manager.ts';

const config = logConfig();

/** Counts files and directories that are synced from now on. */
function countSyncs(disk: SimDisk): () => number {
  let count = 0;
  const open = disk.open.bind(disk);
  const syncDirectory = disk.syncDirectory.bind(disk);
  disk.open = (path, mode) => {
    const file = open(path, mode);
    const sync = file.sync.bind(file);
    file.sync = () => {
      count += 1;
      sync();
    };
    return file;
  };
  disk.syncDirectory = (path) => {
    count += 1;
    syncDirectory(path);
  };
  return () => {
    const counted = count;
    count = 0;
    return counted;
  };
}

function lead(manager: LogManager, partitions: number, epoch: number): void {
  for (let partition = 0; partition < partitions; partition += 1)
    mustBe(
      manager.getOrCreate('orders', partition, { topicId: TOPIC_ID, config }, at()),
    ).assignEpochStartOffset(leaderEpoch(epoch));
}

/** The most syncs in one turn, until nothing is left to do. */
function largestTurn(manager: LogManager, taken: () => number): number {
  let most = 0;
  for (let turn = 0; manager.nextDeadline() === 0; turn += 1) {
    manager.tick(at(turn));
    most = Math.max(most, taken());
  }
  return most;
}

test.each([2, 200])('the leader of %i partitions syncs the files of one of them in a turn', (partitions) => {
  const disk = newDisk();
  const manager = startManager(disk, { config });
  const taken = countSyncs(disk);
  lead(manager, partitions, 3);
  expect(taken()).toBe(0);
  // partition.metadata and leader-epoch-checkpoint, each with its directory
  expect(largestTurn(manager, taken)).toBe(4);
  expect(readLeaderEpochs(disk, `data/orders-${partitions - 1}`).entries).toEqual([
    { epoch: 3, startOffset: 0 },
  ]);
});

test('a clean stop syncs nothing of partitions that have not changed', () => {
  const disk = newDisk();
  for (const partitions of [50, 0]) {
    const manager = startManager(disk, { config });
    lead(manager, partitions, 3);
    largestTurn(manager, () => 0);
    const taken = countSyncs(disk);
    manager.close({ brokerEpoch: 1 }, at());
    disk.kill();
    // The recovery points, high watermarks and log starts, and the marker, each with its directory.
    if (partitions === 0) expect(taken()).toBeLessThanOrEqual(8);
  }
});

test.each(['clean', 'kill'])('after a %s stop, a start syncs no file of an empty partition', (how) => {
  const disk = newDisk();
  const first = startManager(disk, { config });
  lead(first, 50, 3);
  largestTurn(first, () => 0);
  if (how === 'clean') first.close({ brokerEpoch: 1 }, at());
  disk.kill();
  const taken = countSyncs(disk);
  const manager = startManager(disk, { config });
  lead(manager, 50, 4);
  expect(taken()).toBe(how === 'clean' ? 1 : 0); // the directory that had the marker of the clean stop
  expect(largestTurn(manager, taken)).toBe(2);
});
