/**
 * Goal:   records and partitions are those of Apache Kafka, and no value makes the reader throw.
 * Method: what Apache Kafka 4.3.1 has written; a round trip; every change of one byte.
 */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { codec } from '../../core/protocol/codec.ts';
import { uuidFromBase64 } from '../../core/protocol/uuid.ts';
import { nodeCompression } from '../../hosts/node/ports/compression.ts';
import { nodeDigest } from '../../hosts/node/ports/digest.ts';
import { SimDisk } from '../../hosts/sim/sim-disk.ts';
import { seededRandom } from '../../testing/disk-random.ts';
import { untar } from '../../testing/disk-untar.ts';
import { epochsOf, newSegment, SOME_PARTITION } from '../../testing/remote-segment.ts';
import { fetchedValues } from './fetched-values.ts';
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

test('every record of Apache Kafka is written again with the same bytes, to the same partition', () => {
  const disk = new SimDisk({ random: seededRandom(1) });
  untar(readFileSync(new URL('../../../spec/fixtures/data-dirs/4.3.1-tiered.tar.gz', import.meta.url)), disk);
  const states = new Set();
  for (const partition of [0, 1, 2]) {
    const path = `data/__remote_log_metadata-${partition}/00000000000000000000.log`;
    const bytes = new Uint8Array(disk.sizeOf(path));
    disk.open(path, 'read').read(0, bytes);
    for (const { value } of fetchedValues(bytes, 0, { digest: nodeDigest(), compression: nodeCompression() })
      .records) {
      const event = decodeEvent(value!)!;
      const name =
        value![1] === 0 ? 'RemoteLogSegmentMetadataRecord' : 'RemoteLogSegmentMetadataUpdateRecord';
      const { brokerId, eventTimestampMs } = codec(name, 0).decode(value!, 3).value;
      expect(encodeEvent(event, brokerId, Number(eventTimestampMs))).toEqual(value);
      expect(metadataPartitionOf(event, 3)).toBe(partition);
      states.add(event.state);
    }
  }
  expect(states.size).toBe(4);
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
