/**
 * Tests what a follower does with the records of a leader: it stores them as they are, and refuses what is
 * damaged, out of order or of a later epoch, without a change of its log.
 */
import { expect, test } from 'vitest';
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { leaderEpoch, offset } from '../../core/base/ids.ts';
import {
  at,
  batchesFrom,
  batchOf,
  newDisk,
  openLog,
  put,
  record,
  startManager,
  valuesOf,
} from '../../testing/disk-log.ts';
import { seededRandom } from '../../testing/disk-random.ts';

const freshLog = () => openLog(startManager(newDisk()));

/** Batches [a b] [c] of epoch 0 and [d e] of epoch 1, as a leader stores them. */
function led() {
  const leader = freshLog();
  put(leader, batchOf([record('a'), record('b')]), 0);
  put(leader, batchOf([record('c')]), 0);
  put(leader, batchOf([record('d'), record('e')]), 1);
  return batchesFrom(leader) as [Uint8Array, Uint8Array, Uint8Array];
}

const fetched = (bytes: readonly Uint8Array[]) => Uint8Array.from(bytes.flatMap((one) => [...one]));

test('records are stored with their offsets and epochs; a part of a batch at the end is left out', () => {
  const batches = led();
  const log = freshLog();
  const answer = fetched(batches).subarray(0, -1);
  expect(log.appendFetched(answer, leaderEpoch(1), at())).toBeUndefined();
  expect(valuesOf(log)).toEqual(['0:a', '1:b', '2:c']);
  expect(log.appendFetched(batches[2], leaderEpoch(1), at())).toBeUndefined();
  expect(batchesFrom(log)).toEqual(batches);
  expect(log.endOffsetForEpoch(leaderEpoch(0))).toEqual({ leaderEpoch: 0, endOffset: 3 });
});

test('a batch of a later epoch ends what is appended', () => {
  const log = freshLog();
  expect(log.appendFetched(fetched(led()), leaderEpoch(0), at())).toBeUndefined();
  expect(valuesOf(log)).toEqual(['0:a', '1:b', '2:c']);
});

test('batches that do not follow the log are refused', () => {
  const [first, second, third] = led();
  const log = freshLog();
  for (const wrong of [
    [first, first],
    [second, first],
    [first, third, second],
  ]) {
    const refused = log.appendFetched(fetched(wrong), leaderEpoch(1), at());
    expect(refused?.error).toBe(errorCodes.CORRUPT_MESSAGE);
    expect(log.logEndOffset).toBe(0);
  }
});

test('no damaged answer changes the log or ends the process', () => {
  const random = seededRandom(5);
  const answer = fetched(led());
  for (let round = 0; round < 600; round++) {
    const damaged = answer.slice();
    for (let flips = 1 + random.draw('flips', 3); flips > 0; flips--) {
      // Most damage goes to the headers, where it can mislead.
      const position = random.draw('where', random.draw('header', 2) === 0 ? 61 : damaged.length);
      damaged[position] = random.draw('byte', 256);
    }
    const log = freshLog();
    const refused = log.appendFetched(damaged, leaderEpoch(9), at());
    if (refused !== undefined)
      expect([refused.error, log.logEndOffset]).toEqual([errorCodes.CORRUPT_MESSAGE, 0]);
    expect(log.offline).toBe(false);
  }
});

test('a log that begins anew has no leader epoch', () => {
  const log = freshLog();
  log.appendFetched(fetched(led()), leaderEpoch(0), at());
  expect(log.latestEpoch).toBeDefined();
  log.restartAt(offset(9), at());
  expect(log.latestEpoch).toBeUndefined();
});

test('an empty log that begins inside a batch takes the batch whole', () => {
  const [first, second] = led();
  const log = freshLog();
  expect(log.restartAt(offset(1), at())).toBeUndefined();
  expect(log.appendFetched(fetched([first, second]), leaderEpoch(0), at())).toBeUndefined();
  expect([log.logStartOffset, log.logEndOffset]).toEqual([1, 3]);
  expect(valuesOf(log)).toEqual(['1:b', '2:c']);
  expect(batchesFrom(log)).toEqual([first, second]);
});
