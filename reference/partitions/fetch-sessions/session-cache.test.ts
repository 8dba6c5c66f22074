/**
 * Goal: the cache replaces sessions in Kafka's order and bounds their memory. Method: sessions with made-up
 * partitions and a clock that stands where the test puts it.
 */
import { expect, test } from 'vitest';
import { monotonicMs } from '../../core/base/ids.ts';
import type { PartitionResult } from '../fetch/read-partition.ts';
import { nextEpoch } from './fetch-session.ts';
import { SessionCache } from './session-cache.ts';

function cacheOf(slots: number, maxPartitions?: number) {
  let ids = 0;
  const cache = new SessionCache(slots, () => ++ids, maxPartitions);
  const open = (size: number, atMs: number, privileged = false) => {
    const results = Array.from({ length: size }, (_, index) => ({ target: { key: `${index}` } }));
    const origin = { privileged, usesTopicIds: false, createdMs: monotonicMs(atMs) };
    return cache.open(origin, results as unknown as PartitionResult[])?.origin.id;
  };
  const use = (id: number, atMs: number) => cache.use(cache.find(id)!, () => {}, monotonicMs(atMs));
  return { cache, open, use };
}

test('epoch 1 follows the highest epoch', () => {
  expect([nextEpoch(0), nextEpoch(1), nextEpoch(2 ** 31 - 1)]).toEqual([1, 2, 1]);
});

test('a partition that was throttled when its session began is not throttled in later requests', () => {
  const results = [{ target: { key: '0', topic: 'a', isHeldBack: true } }] as unknown as PartitionResult[];
  const origin = { privileged: true, usesTopicIds: false, createdMs: monotonicMs(0) };
  expect(
    cacheOf(8)
      .cache.open(origin, results)
      ?.asked(() => undefined),
  ).toEqual([{ key: '0', topic: 'a' }]);
});

test('fewer than eight slots hold no session, as in Apache Kafka', () => {
  expect([cacheOf(0).open(1, 0), cacheOf(7).open(1, 0), cacheOf(8).open(1, 0)]).toEqual([
    undefined,
    undefined,
    1,
  ]);
});

test('the session that was unused for the longest time is replaced first', () => {
  const { cache, open, use } = cacheOf(8);
  for (let i = 0; i < 8; i++) open(1, i);
  use(1, 60_000);
  expect(open(1, 120_001)).toBeUndefined(); // Session 2 is unused for exactly two minutes.
  expect([open(1, 120_002), cache.find(1)?.size, cache.find(2)]).toEqual([9, 1, undefined]);
});

test('a replica replaces the smallest session of a consumer, but none of a replica with as many partitions', () => {
  const { cache, open } = cacheOf(8);
  for (const size of [5, 3, 4, 5, 5, 5, 5, 5]) open(size, 0);
  expect([open(1, 1, true), cache.find(2)]).toEqual([9, undefined]);
  for (let i = 0; i < 7; i++) open(1, 2, true);
  expect(open(1, 3, true)).toBeUndefined();
});

test('all sessions together hold a limited number of partitions', () => {
  const { cache, open } = cacheOf(1_000, 100);
  const id = open(60, 0)!;
  expect(open(60, 1)).toBeUndefined();
  const session = cache.find(id)!;
  const grown = Array.from({ length: 41 }, (_, index) => ({ key: `new-${index}` }));
  expect(cache.use(session, () => session.update(grown as never, []), monotonicMs(2))).toBe(false);
  expect([cache.find(id), open(100, 3)]).toEqual([undefined, 2]);
});
