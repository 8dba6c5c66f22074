import { expect, test } from 'vitest';
import { type PartitionHistory, Position, type PositionStep } from './model.ts';

const read = (...offsets: number[]): PositionStep[] =>
  offsets.map((offset) => ({ kind: 'record', offset, seenMs: 10 }));
const seek: PositionStep = { kind: 'seek', offset: 4, calledMs: 5 };
const atStart = { offset: -1, rebalance: 1, sinceMs: 0 };
const rebalanced = (offset: number, sinceMs = 7): Partial<PartitionHistory> => ({
  committed: [atStart, { offset, rebalance: 2, sinceMs }],
});

test.each<[string, PositionStep[], Partial<PartitionHistory>, string | undefined]>([
  ['passes a gap in the log', read(2, 3, 4, 6), {}, undefined],
  ['skips its first record', read(3), {}, 'lost'],
  ['resets without a reason', read(2, 3, 2), {}, 'records'],
  ['returns to the committed offset', read(2, 3, 4, 3), rebalanced(3), undefined],
  ['keeps its position in a rebalance', read(2, 3, 4, 6), rebalanced(3), undefined],
  ['returns to its first record in a rebalance', read(2, 3, 4, 2), rebalanced(3), 'records'],
  ['returns twice in one rebalance', read(2, 3, 3, 3), rebalanced(3), 'records'],
  ['returns before the rebalance', read(2, 3, 3), rebalanced(3, 11), 'records'],
  ['has committed records that it never delivered', read(2, 6), rebalanced(5), 'lost'],
  ['follows another member', read(2, 6), { ...rebalanced(5), isShared: true }, undefined],
  ['obeys a seek', [seek, ...read(4, 6)], {}, undefined],
  ['lets its first reset undo a seek', [seek, ...read(4, 2)], {}, 'records'],
  ['loses a seek in a later rebalance', [seek, ...read(3)], rebalanced(3), undefined],
  ['refuses a seek', [{ ...seek, kind: 'refused seek' }, ...read(2)], {}, undefined],
  ['goes back after a truncation', read(2, 3, 4, 3), { truncated: [3, 4] }, undefined],
  ['skips after a truncation', read(2, 3, 6), { truncated: [3] }, 'lost'],
])('a consumer that %s', (_, steps, more, consequence) => {
  const history = {
    partition: 0,
    offsets: [2, 3, 4, 6],
    truncated: [],
    committed: [atStart],
    isShared: false,
  };
  expect(new Position({ ...history, steps, ...more }).violation?.consequence).toBe(consequence);
});
