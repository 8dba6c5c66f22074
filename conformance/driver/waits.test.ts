/**
 * Goal    on a real clock slow reads and repeated timeouts end before the time limit of a case, and a slow
 *         subject still gets its time.
 * Method  a clock that each read advances.
 */
import { expect, test } from 'vitest';
import { CaseWaits } from './waits.ts';

function waiting(readMs: number, tellsTime = true) {
  const clock = { nowMs: 0 };
  const sleep = async (ms: number) => {
    clock.nowMs += ms;
    return tellsTime ? { monotonicMs: clock.nowMs } : {};
  };
  const read = async () => {
    clock.nowMs += readMs;
    return Math.floor(clock.nowMs / 1000);
  };
  const waits = new CaseWaits({ sleep, scaled: (ms) => ms });
  return { waits, clock, untilSecond: (second: number) => waits.eventually(read, (seen) => seen >= second) };
}

test.each([
  ['quick reads', 0, true, 90],
  ['slow reads', 500, true, 136],
  ['slow reads on a clock that does not tell the time', 500, false, 540],
])('the timeout with %s', async (_, readMs, tellsTime, second) => {
  expect(await waiting(readMs, tellsTime).untilSecond(Number.POSITIVE_INFINITY)).toBe(second);
});

test('after a timeout and a failure, a short wait goes on and a long one ends the case', async () => {
  const { waits, clock, untilSecond } = waiting(0);
  await untilSecond(1000);
  waits.hasFailed = true;
  expect(await untilSecond(95)).toBe(95);
  await expect(untilSecond(1000)).rejects.toMatchObject({ ending: { kind: 'inconclusive' } });
  expect(Math.floor(clock.nowMs / 1000)).toBe(105);
});

test.each([
  [true, 90],
  [false, 0],
])('a wait for a check that applies (%s) takes %d s', async (applies, seconds) => {
  const { waits, clock } = waiting(0);
  waits.enforces = () => applies;
  await waits.eventually(async () => false, Boolean, { onlyFor: 'REG-043' });
  expect(clock.nowMs).toBe(seconds * 1000);
});

test('an open wait is described with its last value', async () => {
  const { waits } = waiting(0);
  const read = async () => waits.describeOpen?.() ?? -1;
  const text = await waits.waitFor({ what: 'a leader' }, read, (value) => value !== -1);
  expect([text, waits.describeOpen]).toEqual(['a leader; the last value was -1', undefined]);
});

test('a failure or a timeout alone shortens no wait', async () => {
  const [failed, timedOut] = [waiting(0), waiting(0)];
  failed.waits.hasFailed = true;
  await timedOut.untilSecond(1000);
  expect([await failed.untilSecond(80), await timedOut.untilSecond(170)]).toEqual([80, 170]);
});
