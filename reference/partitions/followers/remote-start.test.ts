/**
 * Goal: a new follower begins only after a segment that has nothing but records of its leader's log.
 * Method: the test gives the answers of the leader.
 */
import { expect, test } from 'vitest';
import { offset } from '../../core/base/ids.ts';
import type { RemoteSegment } from '../../storage/tiered/remote-segment.ts';
import { RemoteStart } from './remote-start.ts';

const segment = (startOffset: number, endOffset: number, epoch: number) =>
  ({ startOffset, endOffset, leaderEpochs: [{ epoch, startOffset }] }) as unknown as RemoteSegment;
/** An unclean election has ended epoch 0 at offset 7. */
const OF_OLD_LEADER = segment(5, 10, 0);
const OF_NEW_LEADER = segment(7, 12, 1);
const withOffset = (at: number) =>
  [OF_OLD_LEADER, OF_NEW_LEADER].filter(({ startOffset, endOffset }) => startOffset <= at && at < endOffset);
const epochEnd = (leaderEpoch: number, endOffset: number) => ({
  errorCode: 0,
  partition: 0,
  leaderEpoch,
  endOffset,
});

test('TIR-047: of two segments for one offset it takes the one with the epoch of the leader', () => {
  const start = new RemoteStart(offset(0), false, withOffset);
  expect(start.step).toEqual({ asks: 'offset', timestamp: -4 });
  start.foundOffset(10);
  start.foundEpochEnd(epochEnd(0, 7));
  start.foundEpochEnd(epochEnd(1, 14));
  expect(start.step).toEqual({ asks: 'state', segment: OF_NEW_LEADER });
});

test('if the segment before the local start ends with lost records, it begins after the last copied offset', () => {
  const start = new RemoteStart(offset(0), false, withOffset);
  start.foundOffset(7);
  start.foundEpochEnd(epochEnd(0, 7));
  expect(start.step).toEqual({ asks: 'offset', timestamp: -5 });
  start.foundOffset(11);
  expect(start.foundEpochEnd(epochEnd(1, 14))).toBe(true);
  expect(start.step).toEqual({ asks: 'state', segment: OF_NEW_LEADER });
});

test('TIR-047: it refuses a segment of an epoch that the leader never had', () => {
  const start = new RemoteStart(offset(0), false, () => [OF_NEW_LEADER]);
  start.foundOffset(12);
  start.foundEpochEnd(epochEnd(0, 14));
  expect(start.step).toEqual({ asks: 'offset', timestamp: -5 });
});

test('it gives up if the segment is not known yet, or nothing is remote any more', () => {
  expect(new RemoteStart(offset(0), false, withOffset).foundOffset(20)).toBe(false);
  expect(new RemoteStart(offset(10), false, withOffset).foundOffset(10)).toBe(false);
});
