/**
 * Goal    the parts of the cleaner decide as the chapter says: map, choice, groups, batches (CMP-003 to
 *         CMP-023).
 * Method  transcripts; the emptied batch against the golden bytes of Apache Kafka.
 */
import { createHash } from 'node:crypto';
import * as fc from 'fast-check';
import { describe, expect, test, vi } from 'vitest';
import { offset } from '../../core/base/ids.ts';
import { writeInt32 } from '../../core/protocol/int64.ts';
import * as header from '../../core/records/batch-header.ts';
import type { SimDisk } from '../../hosts/sim/sim-disk.ts';
import {
  at,
  batchesFrom,
  batchOf,
  brokerConfig,
  compression,
  digest,
  logConfig,
  newDisk,
  openLog,
  put,
  record,
  startLog,
  startManager,
  T0,
  valuesOf,
} from '../../testing/disk-log.ts';
import type { PartitionLog } from '../log/partition-log.ts';
import { BatchFilter } from './batch-filter.ts';
import { CannotClean } from './cannot-clean.ts';
import { cleanableRange, filthiest, firstDirtyOffset } from './clean-log.ts';
import { groupSegments } from './group-segments.ts';
import { LogCleaner } from './log-cleaner.ts';
import { md5 } from './md5.ts';
import { OffsetMap } from './offset-map.ts';
import { emptiedBatch } from './rewrite-batch.ts';

test('computes the MD5 digest for any length and alignment', async () => {
  const words = new Int32Array(4);
  const property = fc.property(fc.uint8Array({ maxLength: 200 }), fc.nat(9), (bytes, before) => {
    const moved = new Uint8Array(bytes.length + before);
    moved.set(bytes, before);
    md5(moved, before, bytes.length, words);
    expect(Buffer.from(words.buffer).toString('hex')).toBe(createHash('md5').update(bytes).digest('hex'));
  });
  await fc.assert(property, { numRuns: 300 });
});

describe('the offset map', () => {
  test('property: stores the last offset of each key like a plain map', async () => {
    const entry = fc.tuple(fc.integer({ min: 0, max: 60 }), fc.integer({ min: 0, max: 2 ** 45 }));
    const property = fc.property(fc.array(entry, { maxLength: 200 }), (entries) => {
      const map = new OffsetMap(100 * 24, 0.9);
      const model = new Map<number, number>();
      for (const [key, value] of entries) {
        map.put(Uint8Array.from([1, key]), 1, 1, value);
        model.set(key, value);
      }
      for (let key = 0; key < 70; key++) {
        expect(map.get(Uint8Array.from([key]), 0, 1)).toBe(model.get(key) ?? -1);
      }
      expect(map.size).toBe(model.size);
    });
    await fc.assert(property, { numRuns: 200 });
  });

  test('CMP-013: is full at the load factor', () => {
    const map = new OffsetMap(10 * 24 + 23, 0.9);
    expect(map.slots).toBe(10);
    for (let key = 0; key < 9; key++) {
      expect(map.isFull).toBe(false);
      map.put(Uint8Array.from([key]), 0, 1, key);
    }
    expect(map.isFull).toBe(true);
    expect([map.size, map.get(Uint8Array.from([3]), 0, 1)]).toEqual([9, 3]);
  });

  test('grows without losing a key', () => {
    const map = new OffsetMap(1 << 20, 0.9);
    const key = (n: number) => Uint8Array.from([n & 255, n >> 8]);
    for (let n = 0; n < 20_000; n++) map.put(key(n), 0, 2, n);
    for (let n = 0; n < 20_000; n++) expect(map.get(key(n), 0, 2)).toBe(n);
  });
});

describe('choosing a log', () => {
  const view = ({ checkpoint: _, lastStableOffset = 40, logStartOffset = 0, ...config } = {}) => ({
    segments: [0, 10, 20, 30].map((base) => ({
      baseOffset: offset(base),
      sizeBytes: 100,
      largestTimestampMs: T0 + base,
      firstTimestampMs: T0 + base,
    })),
    logStartOffset,
    logEndOffset: offset(40),
    lastStableOffset,
    config: {
      minCompactionLagMs: 0,
      maxCompactionLagMs: Number.POSITIVE_INFINITY,
      minCleanableDirtyRatio: 0.5,
      ...config,
    },
  });

  test('CMP-003: excludes the active segment, open transactions and recent records', () => {
    const endOf = (more, now = T0 + 100) => cleanableRange(view(more), more.checkpoint, now).upperEnd;
    expect(endOf({})).toBe(30);
    expect(endOf({ lastStableOffset: offset(25) })).toBe(20);
    expect(endOf({ lastStableOffset: offset(20) })).toBe(20);
    expect(endOf({ minCompactionLagMs: 85 })).toBe(20);
    expect(endOf({ minCompactionLagMs: 95 })).toBe(10);
    expect(endOf({ minCompactionLagMs: 95, checkpoint: offset(20) })).toBe(20);
  });

  test('CMP-011, CMP-012: chooses logs above the dirty ratio or past the maximum lag', () => {
    const dueOf = (more) => cleanableRange(view(more), more.checkpoint, T0 + 100).isDue;
    expect(cleanableRange(view(), offset(20), T0).dirtyRatio).toBeCloseTo(1 / 3);
    expect(dueOf({ checkpoint: offset(20) })).toBe(false);
    expect(dueOf({ checkpoint: offset(10) })).toBe(true);
    expect(dueOf({ checkpoint: offset(10), minCleanableDirtyRatio: 2 / 3 })).toBe(false);
    expect(dueOf({ checkpoint: offset(20), maxCompactionLagMs: 79 })).toBe(true);
    expect(dueOf({ checkpoint: offset(20), maxCompactionLagMs: 80 })).toBe(false);
    expect(dueOf({ checkpoint: offset(30), maxCompactionLagMs: 1 })).toBe(false);
  });

  test('CMP-020: treats a checkpoint outside the log as the log start offset', () => {
    const from = (checkpoint: number) => firstDirtyOffset(view({ logStartOffset: 5 }), offset(checkpoint));
    expect([4, 5, 40, 41].map(from)).toEqual([5, 5, 40, 5]);
  });

  test('CMP-031: cleans the log with the highest dirty ratio first', () => {
    const log = (name: string, dirtyRatio: number, isDue: boolean) => ({
      name,
      range: { ...cleanableRange(view(), undefined, T0), dirtyRatio, isDue },
    });
    const logs = [log('a', 0.6, true), log('b', 0.9, false), log('c', 0.7, true), log('d', 0.7, true)];
    expect(filthiest(logs)?.name).toBe('c');
    expect(filthiest([log('b', 0.9, false)])).toBeUndefined();
  });
});

test('CMP-023: merges adjacent segments within the limits', () => {
  const segment = (base: number, sizeBytes: number, offsetIndexBytes = 8) => ({
    baseOffset: offset(base),
    sizeBytes,
    offsetIndex: { count: offsetIndexBytes / 8 },
    timeIndex: { count: 1 },
  });
  const basesOf = (segments: ReturnType<typeof segment>[], upperEnd = 1e12) =>
    groupSegments(segments, { segmentBytes: 100, segmentIndexBytes: 40 }, offset(upperEnd)).map((group) =>
      group.map(({ baseOffset }) => baseOffset),
    );
  expect(basesOf([segment(0, 50), segment(1, 50), segment(2, 1)], 3)).toEqual([[0, 1], [2]]);
  expect(basesOf([segment(0, 1, 40), segment(1, 1, 0), segment(2, 1, 8)], 3)).toEqual([[0, 1], [2]]);
  expect(basesOf([segment(0, 1, 0), segment(1, 1, 0), segment(2, 1, 0), segment(3, 1, 0)], 4)).toEqual([
    [0, 1, 2],
    [3],
  ]);
  const far = 2 ** 31;
  expect(basesOf([segment(0, 1), segment(5, 1)], far)).toEqual([[0, 5]]);
  expect(basesOf([segment(0, 1), segment(5, 1)], far + 1)).toEqual([[0], [5]]);
  expect(basesOf([segment(0, 1), segment(5, 0)], far + 1)).toEqual([[0, 5]]);
});

test('CMP-008: an empty batch has the golden bytes', () => {
  const records = Array.from({ length: 10 }, (_, n) => record(`${n}`, 1_700_000_000_000, 'k'));
  const whole = batchOf(records, {
    baseOffset: 100,
    partitionLeaderEpoch: 2,
    codec: 'gzip',
    producerId: 7,
    producerEpoch: 0,
    baseSequence: 40,
  });
  const emptied = emptiedBatch({ bytes: whole, at: 0, sizeBytes: whole.length }, digest);
  expect(Buffer.from(emptied).toString('hex')).toBe(
    '00000000000000640000003100000002028ea040e9000000000009ffffffffffffffff' +
      '0000018bcfe5680000000000000000070000000000280000' +
      '0000',
  );
});

describe('scheduling', () => {
  const compacted = {
    'cleanup.policy': 'compact',
    'internal.segment.bytes': '300',
    'min.cleanable.dirty.ratio': '0.01',
    'file.delete.delay.ms': '0',
  };
  /** Twelve records of two keys. */
  const fill = (log: PartitionLog, value: string): void => {
    for (let n = 0; n < 12; n++) {
      put(log, batchOf([record(`${value}${n}`.padEnd(40, '.'), T0 + n, `k${n % 2}`)]));
    }
    log.updateHighWatermark(log.logEndOffset);
  };
  const start = (overrides: Record<string, string> = {}) => {
    const disk = newDisk(3);
    const config = logConfig({ ...compacted, ...overrides });
    const { manager, log } = startLog(disk, { config });
    fill(log, 'v');
    return { disk, config, manager, log };
  };
  const cleanerOf = (manager: ReturnType<typeof startManager>, broker: Record<string, string> = {}) => {
    const settings = brokerConfig(broker);
    return new LogCleaner({ logs: manager, config: () => settings, ports: { compression, digest } });
  };

  test('log.cleaner.io.max.bytes.per.second delays the next turn', () => {
    const { manager } = start();
    const cleaner = cleanerOf(manager, { 'log.cleaner.io.max.bytes.per.second': '1000' });
    cleaner.turn(at(0));
    expect(cleaner.nextDeadline()).toBe(0);
    cleaner.turn(at(0));
    expect(cleaner.nextDeadline()).toBeGreaterThan(500);
    const { length } = batchesFrom(manager.get('orders', 0)!);
    cleaner.turn(at(100));
    expect(batchesFrom(manager.get('orders', 0)!).length).toBe(length);
  });

  test('schedules no work when log.cleaner.enable=false or log.cleaner.threads=0', () => {
    const { manager } = start();
    expect(cleanerOf(manager, { 'log.cleaner.enable': 'false' }).nextDeadline()).toBeUndefined();
    expect(cleanerOf(manager, { 'log.cleaner.threads': '0' }).nextDeadline()).toBeUndefined();
  });

  test('stops cleaning a log that is deleted, and removes its files', () => {
    const { disk, manager } = start();
    const cleaner = cleanerOf(manager, { 'log.cleaner.io.max.bytes.per.second': '1000' });
    for (const ms of [0, 0, 5_000]) cleaner.turn(at(ms));
    expect(disk.list('data/orders-0').some(({ name }) => name.endsWith('.cleaned'))).toBe(true);
    manager.deleteLog('orders', 0, at(5_000));
    cleaner.turn(at(10_000));
    expect(cleaner.nextDeadline()).toBe(25_000);
  });

  test('CMP-020: a new log with the name of a deleted one is dirty from its start', () => {
    const { disk, manager, config } = start();
    const cleaner = cleanerOf(manager);
    for (let turn = 0; turn < 50; turn++) cleaner.turn(at(0));
    const before = valuesOf(manager.get('orders', 0)!);
    expect(before.length).toBeLessThan(12);
    manager.deleteLog('orders', 0, at(0));
    const again = openLog(manager, config);
    fill(again, 'w');
    for (let turn = 0; turn < 50; turn++) cleaner.turn(at(20_000));
    expect(valuesOf(again).map((value) => value.replace('w', 'v'))).toEqual(before);
    expect(disk.exists('data/cleaner-offset-checkpoint')).toBe(true);
  });

  const borders = (disk: SimDisk, logDir: string): string[] => {
    const file = disk.open(`${logDir}/cleaner-offset-checkpoint`, 'read');
    const bytes = new Uint8Array(file.size());
    file.read(0, bytes);
    return new TextDecoder().decode(bytes).trim().split('\n').slice(2);
  };

  test('CMP-027: moves the checkpoint with a replica to another log directory', () => {
    const disk = newDisk(3);
    const { manager, log } = startLog(disk, { config: logConfig(compacted), directories: ['a', 'b'] });
    fill(log, 'v');
    const cleaner = cleanerOf(manager);
    for (let turn = 0; turn < 50; turn++) cleaner.turn(at(0));
    const before = borders(disk, 'a');
    const values = valuesOf(log);
    expect(before).toHaveLength(1);
    manager.moveTo('orders', 0, 'b', at());
    for (let turn = 0; turn < 10; turn++) manager.advanceMoves(at());
    const moved = manager.get('orders', 0)!;
    expect([moved.logDir.path, moved.logStartOffset, valuesOf(moved)]).toEqual(['b', 0, values]);
    expect([borders(disk, 'a'), borders(disk, 'b')]).toEqual([[], before]);
  });

  test('CMP-028: removes the checkpoint of a deleted log, also while the cleaner is idle', () => {
    const { disk, manager, config } = start();
    const cleaner = cleanerOf(manager);
    for (let turn = 0; turn < 50; turn++) cleaner.turn(at(0));
    expect(borders(disk, 'data')).toHaveLength(1);
    manager.deleteLog('orders', 0, at(0));
    expect(borders(disk, 'data')).toEqual([]);
    const file = disk.open('data/cleaner-offset-checkpoint', 'create');
    file.write(0, [new TextEncoder().encode('0\n1\norders 0 9\n')]);
    manager.close({ brokerEpoch: 1 }, at(0));
    const next = startManager(disk, { config });
    cleanerOf(next).turn(at(0));
    expect(borders(disk, 'data')).toEqual([]);
  });

  test('CMP-036: lowers the checkpoint at a truncation before its first turn', () => {
    const { disk, manager, config } = start();
    const cleaner = cleanerOf(manager);
    for (let turn = 0; turn < 50; turn++) cleaner.turn(at(0));
    manager.close({ brokerEpoch: 1 }, at(0));

    const next = startManager(disk, { config });
    cleanerOf(next);
    const log = next.get('orders', 0)!;
    log.truncateTo(offset(0), at(0));
    next.truncated([log], at(0));
    expect(borders(disk, 'data')).toEqual(['orders 0 0']);
  });

  test('CMP-022: skips a log with a wrong checksum, says so, and leaves its files unchanged', () => {
    const { disk, manager, log } = start();
    const warn = vi.spyOn(manager, 'warn');
    const segment = log.segments[1]!;
    segment.file.write(header.RECORDS_AT + 10, [Uint8Array.from([0x55])]);
    const before = disk.sizeOf(segment.path('log'));
    const cleaner = cleanerOf(manager);
    for (let turn = 0; turn < 50; turn++) cleaner.turn(at(0));
    expect(cleaner.nextDeadline()).toBe(15_000);
    expect(warn.mock.calls).toEqual([[expect.stringMatching(/^data\/orders-0 .* wrong checksum/)]]);
    expect(log.segments[1]).toBe(segment);
    expect(disk.sizeOf(segment.path('log'))).toBe(before);
    expect(disk.list('data/orders-0').filter(({ name }) => name.includes('.cleaned'))).toEqual([]);
  });

  const damage = (log: PartitionLog, number: number): void =>
    log.segments[number]!.file.write(header.RECORDS_AT + 10, [Uint8Array.from([0x55])]);

  test('CMP-038: the keys of a damaged batch remove no earlier record', () => {
    const { manager, log } = start();
    const first = log.segments[0];
    damage(log, log.segments.length - 2);
    const cleaner = cleanerOf(manager);
    for (let turn = 0; turn < 50; turn++) cleaner.turn(at(0));
    expect(log.segments[0]).toBe(first);
  });

  test('CMP-022: a batch with an invalid length makes the log uncleanable', () => {
    const { manager, log } = start();
    const segments = [...log.segments];
    segments[1]!.file.write(header.BATCH_LENGTH_AT, [Uint8Array.of(0x7f)]);
    const cleaner = cleanerOf(manager);
    for (let turn = 0; turn < 50; turn++) cleaner.turn(at(0));
    expect(log.segments).toContain(segments[1]);
  });

  test('CMP-038: a damaged batch in the clean part makes the log uncleanable', () => {
    const { manager, log } = start();
    const cleaner = cleanerOf(manager);
    for (let turn = 0; turn < 50; turn++) cleaner.turn(at(0));
    const damaged = log.segments.findIndex(({ sizeBytes }) => sizeBytes > 0);
    const segment = log.segments[damaged];
    damage(log, damaged);
    fill(log, 'w');
    const warn = vi.spyOn(manager, 'warn');
    for (let turn = 0; turn < 50; turn++) cleaner.turn(at(20_000));
    expect(log.segments).toContain(segment);
    expect(warn.mock.calls).toEqual([[expect.stringMatching(/wrong checksum/)]]);
  });
});

test('CMP-022: allocates no memory for a wrong record count with a valid checksum', () => {
  const rules = {
    map: new OffsetMap(240, 0.9),
    mapEnd: 100,
    upperEnd: 100,
    nowMs: T0,
    deleteRetentionMs: 0,
    lastOf: new Map(),
    convertsOldFormats: true,
  };
  const filter = new BatchFilter(rules, { compression, digest });
  const bytes = batchOf([record('v', T0, 'k')]);
  writeInt32(bytes, header.RECORDS_COUNT_AT, 0x7fff_ffff);
  writeInt32(bytes, header.CRC_AT, digest.crc32c(header.crcRange(bytes, 0, bytes.length)));
  const before = process.memoryUsage().arrayBuffers;
  expect(() => filter.filter({ bytes, at: 0, sizeBytes: bytes.length })).toThrow(CannotClean);
  expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(1 << 20);
});

test.each([
  ['in order', [0, 1, 2, 3], [0, 1]],
  ['above 2^32', [2 ** 40, 2 ** 40 + 7, 2 ** 40 + 8, 2 ** 40 + 9], [2 ** 40, 2 ** 40 + 7]],
  ['too far apart for its memory', [5, 2 ** 32 + 5, 2 ** 32 + 6, 2 ** 32 + 7], [5]],
  ['of a damaged log', [0, 1, 2, 0], []],
])('the offset map knows which offsets it has replaced: %s', (_, offsets, replaced) => {
  const map = new OffsetMap(240, 0.9);
  for (const [at, offset] of offsets.entries()) map.put(Uint8Array.of(at % 2), 0, 1, offset);
  expect(offsets.filter((offset) => map.replaced.has(offset))).toEqual(replaced);
});
