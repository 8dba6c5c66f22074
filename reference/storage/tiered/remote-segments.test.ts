/**
 * Goal:   the state of remote segments answers as a plain list would, without looking at all of them.
 * Method: examples for lineages; random events against a list; a count of the segments that a lookup looks
 *         at.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { leaderEpoch, offset } from '../../core/base/ids.ts';
import { epochsOf, newSegment, SOME_PARTITION } from '../../testing/remote-segment.ts';
import { agreedEndOffset } from './lineage.ts';
import { objectKey, type RemoteSegment } from './remote-segment.ts';
import { RemoteSegments } from './remote-segments.ts';

function copied(...all: ReturnType<typeof newSegment>[]) {
  const segments = new RemoteSegments(SOME_PARTITION);
  for (const segment of all) {
    segments.apply(segment);
    segments.apply({ ...segment, state: 'copy-finished' });
  }
  return segments;
}

const log = (end: number, ...pairs: [number, number][]) => ({
  leaderEpochs: epochsOf(pairs),
  endOffset: offset(end),
});

test('an object has the name that LocalTieredStorage gives it', () => {
  expect(objectKey(newSegment(1, 5, 10), 'timeindex')).toBe(
    't-0-oaGhoaGhoaGhoaGhoaGhoQ/00000000000000000005-AAAAAAAAAAAAAAAAAAAAAQ.timeindex',
  );
});

test('a segment agrees with a log up to where their epochs differ', () => {
  const segment = newSegment(1, 10, 20, {
    leaderEpochs: epochsOf([
      [0, 10],
      [2, 15],
    ]),
  });
  expect(agreedEndOffset(segment, log(30, [0, 0], [2, 15]))).toBe(20);
  expect(agreedEndOffset(segment, log(18, [0, 0], [2, 15]))).toBe(18);
  expect(agreedEndOffset(segment, log(30, [0, 0], [3, 12]))).toBe(12);
  expect(agreedEndOffset(segment, log(30, [0, 0], [3, 17]))).toBe(15);
  expect(agreedEndOffset(segment, log(30, [0, 0], [3, 8]))).toBe(10);
  expect(agreedEndOffset(segment, log(30, [2, 17]))).toBe(20);
});

test('after an unclean election the copied part ends where the logs diverged, until the new records are copied', () => {
  const old = [newSegment(1, 0, 10), newSegment(2, 10, 20)];
  const next = newSegment(3, 10, 18, {
    leaderEpochs: epochsOf([
      [0, 10],
      [1, 13],
    ]),
  });
  const elected = log(25, [0, 0], [1, 13]);
  expect(copied(...old).copiedEndOffset(elected, offset(0))).toBe(13);
  const segments = copied(...old, next);
  expect(segments.copiedEndOffset(elected, offset(0))).toBe(18);
  expect(segments.find(leaderEpoch(1), offset(14))?.id).toBe(next.id);
  expect(segments.find(leaderEpoch(1), offset(18))).toBeUndefined();
});

test('a deleted segment leaves a gap, and its highest offset', () => {
  const second = newSegment(2, 10, 20);
  const segments = copied(newSegment(1, 0, 10), second, newSegment(3, 20, 30));
  segments.apply({ ...second, state: 'delete-started' });
  expect(segments.copiedEndOffset(log(40, [0, 0]), offset(0))).toBe(10);
  expect(segments.highestOffset(leaderEpoch(0))).toBe(29);
  expect(segments.deletedEndOffset).toBe(20);
  expect([...segments.unfinished()].map(({ state }) => state)).toEqual(['delete-started']);
});

test('events in any order give the finished segments of a plain list', async () => {
  const shape = fc.tuple(fc.nat(30), fc.integer({ min: 1, max: 12 }), fc.nat(20));
  const event = fc.tuple(fc.nat(11), fc.constantFrom(0, 0, 1, 1, 1, 2, 3));
  const states = ['copy-started', 'copy-finished', 'delete-started', 'delete-finished'] as const;
  const shapes = fc.array(shape, { minLength: 12, maxLength: 12 });
  const events = fc.array(event, { minLength: 30, maxLength: 120 });
  const property = fc.property(shapes, events, fc.nat(40), fc.nat(20), (drawn, steps, from, time) => {
    const all = drawn.map(([start, length, maxTimestampMs], number) =>
      newSegment(number, start, start + length, { maxTimestampMs }),
    );
    const segments = new RemoteSegments(SOME_PARTITION);
    const reached = all.map(() => 3);
    for (const [number, state] of steps) {
      segments.apply({ ...all[number]!, state: states[state]! } as never);
      if (['30', '01', '02', '12', '23'].includes(`${reached[number]}${state}`)) reached[number] = state;
    }
    const ids = (some: Iterable<RemoteSegment>) => [...some].map(({ id }) => id).sort();
    const finished = all.filter((_, number) => reached[number] === 1);
    const later = finished.filter(({ endOffset }) => endOffset > from);
    const found = [...segments.finished(offset(from), time)];
    expect(ids(found)).toEqual(ids(later.filter(({ maxTimestampMs }) => maxTimestampMs >= time)));
    expect(found).toEqual(found.toSorted((one, other) => one.startOffset - other.startOffset));
    expect(segments.count).toBe(reached.filter((state) => state !== 3).length);
  });
  await fc.assert(property);
});

test('a lookup among ten times as many segments looks at fewer than twice as many', () => {
  const looks = (count: number): number => {
    const fromFuture = newSegment(count, 0, 1, { maxTimestampMs: 2 ** 50 });
    const segments = copied(
      fromFuture,
      ...Array.from({ length: count }, (_, at) => newSegment(at, 10 * at, 10 * at + 10)),
    );
    segments.apply({ ...fromFuture, state: 'delete-started' });
    let counted = 0;
    for (const segment of segments.finished()) {
      const { endOffset } = segment;
      const get = () => {
        counted++;
        return endOffset;
      };
      Object.defineProperty(segment, 'endOffset', { get });
    }
    expect(segments.find(leaderEpoch(0), offset(7 * count))?.startOffset).toBe(7 * count);
    const [byTime] = segments.finished(offset(0), 7 * count + 1);
    expect(byTime?.startOffset).toBe(7 * count);
    return counted;
  };
  expect(looks(10_000)).toBeLessThan(2 * looks(1_000));
});
