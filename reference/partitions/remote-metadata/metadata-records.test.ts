/**
 * Goal:   records and partitions are those of Apache Kafka, and no value makes the reader throw.
 * Method: what Apache Kafka 4.3.1 has written; a round trip; every change of one byte.
 */
import { expect, test } from 'vitest';
import { uuidFromBase64 } from '../../core/protocol/uuid.ts';
import { epochsOf, newSegment, SOME_PARTITION } from '../../testing/remote-segment.ts';
import { decodeEvent, encodeEvent } from './metadata-records.ts';
import { metadataPartitionOf } from './partitioner.ts';

const segment = newSegment(7, 10, 20, {
  leaderEpochs: epochsOf([
    [0, 10],
    [2, 15],
  ]),
});

test('the partition is the one that Apache Kafka has chosen', () => {
  const partition = { topic: 'any', topicId: uuidFromBase64('isyL-iy3SGqn7HQhd4YaHw')!, partition: 0 };
  expect(metadataPartitionOf(partition, 2 ** 31)).toBe(607_448_049);
});

test('an event survives its record', () => {
  const update = {
    ...SOME_PARTITION,
    id: segment.id,
    state: 'copy-finished',
    customMetadata: Uint8Array.of(1),
  } as const;
  expect([...encodeEvent(segment, 1, 0).subarray(0, 3)]).toEqual([1, 0, 0]);
  expect([...encodeEvent(update, 1, 0).subarray(0, 3)]).toEqual([1, 1, 0]);
  for (const event of [segment, update]) expect(decodeEvent(encodeEvent(event, 1, 0))).toEqual(event);
});

test.each([
  ['a path as topic', { topic: '../..' }],
  ['a negative partition', { partition: -1 }],
  ['no epoch', { leaderEpochs: [] }],
  [
    'epochs that go back',
    {
      leaderEpochs: epochsOf([
        [0, 15],
        [1, 10],
      ]),
    },
  ],
  ['an end before its start', { endOffset: segment.startOffset }],
  ['a negative size', { sizeBytes: -1 }],
])('a segment with %s is no event', (_, change) => {
  expect(decodeEvent(encodeEvent({ ...segment, ...change }, 1, 0))).toBeUndefined();
});

test('a shortened or changed value does not throw', () => {
  const value = encodeEvent(segment, 1, 0);
  for (let at = 0; at < value.length; at++) {
    expect(decodeEvent(value.subarray(0, at))).toBeUndefined();
    for (const byte of [0, 0x7f, 0x80, 0xff]) expect(() => decodeEvent(value.with(at, byte))).not.toThrow();
  }
});
