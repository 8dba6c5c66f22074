/**
 * Goal: a leader counts as committed what a majority has, and only together with a record of its own epoch.
 */
import { expect, test } from 'vitest';
import type { Now } from '../../core/base/actor.ts';
import { monotonicMs, offset, wallMs, ZERO_UUID } from '../../core/base/ids.ts';
import { LeaderState } from './leader-state.ts';
import { VoterSet } from './voter-set.ts';

const CHECK_MS = 3_000;
const key = (id: number, directory = '0') => ({ id, directoryId: directory.repeat(32) });
const at = (ms: number): Now => ({ monotonicMs: monotonicMs(ms), wallMs: wallMs(ms) });
const votersOf = (count: number): VoterSet =>
  new VoterSet(
    Array.from({ length: count }, (_, index) => ({ id: index + 1, directoryId: ZERO_UUID, endpoints: [] })),
  );

/** Node 1 leads from offset 10 on, and its own log ends at 20. */
function leading(voters: VoterSet): LeaderState {
  const parts = { self: key(1), voters: () => voters, epochStartOffset: offset(10), checkQuorumMs: CHECK_MS };
  const state = new LeaderState(parts, at(0));
  state.flushed(offset(20));
  return state;
}

const fetch = (state: LeaderState, id: number, end: number, ms = 0, directory?: string): void =>
  state.fetched(key(id, directory), offset(end), offset(20), at(ms));

test('older records are committed only with one of the epoch', () => {
  const state = leading(votersOf(3));
  fetch(state, 2, 10);
  fetch(state, 3, 10);
  expect(state.highWatermark).toBeUndefined();
  fetch(state, 3, 11);
  expect(state.highWatermark).toBe(11);
});

test.each([
  [1, [], 20],
  [3, [12], 12],
  [4, [12, 15], 12],
  [5, [12, 15], 12],
  [5, [12, 15, 18], 15],
])('of %i voters a majority decides when the others have %j', (count, ends, highWatermark) => {
  const state = leading(votersOf(count));
  for (const [index, end] of ends.entries()) fetch(state, index + 2, end);
  expect(state.highWatermark).toBe(highWatermark);
});

test('observers do not count, and a leader that is no voter does not either', () => {
  const state = leading(
    votersOf(3)
      .without(key(1))
      .with({ ...key(4), endpoints: [] }),
  );
  fetch(state, 9, 20);
  fetch(state, 2, 15);
  expect(state.highWatermark).toBeUndefined();
  fetch(state, 3, 14);
  expect(state.highWatermark).toBe(14);
});

test('a voter with a new disk counts with what it has now', () => {
  const state = leading(votersOf(5));
  fetch(state, 2, 20, 0, 'a');
  fetch(state, 2, 0, 0, 'b');
  fetch(state, 3, 20);
  expect(state.highWatermark).toBeUndefined();
});

test('QUO-081: a node with the id of a voter and another directory does not count', () => {
  const state = leading(new VoterSet([1, 2, 3].map((id) => ({ ...key(id, 'a'), endpoints: [] }))));
  fetch(state, 2, 20, 0, 'b');
  expect(state.highWatermark).toBeUndefined();
  fetch(state, 2, 15, 0, 'a');
  fetch(state, 3, 15, 0, 'a');
  expect(state.highWatermark).toBe(15);
});

test('a majority has to fetch again and again', () => {
  const state = leading(votersOf(5));
  fetch(state, 2, 11, 1_000);
  expect(state.majorityUntil).toBe(CHECK_MS);
  fetch(state, 3, 11, 2_000);
  expect(state.majorityUntil).toBe(2_000 + CHECK_MS);
  expect(leading(votersOf(1)).majorityUntil).toBeUndefined();
});
