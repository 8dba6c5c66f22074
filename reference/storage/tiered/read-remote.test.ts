/**
 * Goal:   a read from the remote tier gives what the log gave while it was local, or an error; never other
 *         records.
 * Method: a real log is copied to objects in a map, and loses its local segments. Then every object is
 *         damaged in turn.
 */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { leaderEpoch, monotonicMs, offset } from '../../core/base/ids.ts';
import { parseTopicConfig } from '../../core/config/topic-config.ts';
import { readWholeFile } from '../../core/ports/whole-file.ts';
import { batchesIn } from '../../core/records/batch-cursor.ts';
import { readRegion } from '../../hosts/sim/read-parts.ts';
import * as logs from '../../testing/disk-log.ts';
import { abortedBetween } from '../markers/transaction-index.ts';
import { IndexCache } from './index-cache.ts';
import { encodeChecksums } from './index-checksums.ts';
import { ReadMemory } from './read-memory.ts';
import { readRemote } from './read-remote.ts';
import { type ObjectKind, objectKey, type RemoteSegment } from './remote-segment.ts';
import { RemoteSegments } from './remote-segments.ts';
import { findRemoteByTimestamp } from './remote-timestamp-lookup.ts';
import { RemoteError, type RemoteWork } from './remote-work.ts';
import { nextToCopy, readSegmentCopy } from './segment-copy.ts';
import { stateAfter } from './state-after-segment.ts';

const { at, batchOf, compression, digest, mustBe, record, T0 } = logs;
const PARTITION = { topic: 'orders', topicId: logs.TOPIC_ID, partition: 0 };
const TOPIC = {
  'remote.storage.enable': 'true',
  'internal.segment.bytes': '400',
  'index.interval.bytes': '100',
  'retention.ms': '-1',
  'local.retention.bytes': '1',
};

/** A number writes a record with that age; a producer writes in its transaction, or ends it. */
type Step = number | 'epoch' | readonly [producer: number, does: 'writes' | 'commits' | 'aborts'];

function writtenLog(steps: readonly Step[]) {
  const broker = logs.brokerConfig({ 'remote.log.storage.system.enable': 'true' });
  const { log } = logs.startLog(logs.newDisk(), { config: parseTopicConfig(TOPIC, broker) as never });
  const sequences = [0, 0, 0];
  let epoch = 0;
  const perform = (step: Step) => {
    if (step === 'epoch') return void log.assignEpochStartOffset(leaderEpoch(++epoch));
    if (typeof step === 'number')
      return void logs.put(log, batchOf([record('a', T0 - step), record('b', T0 - 9)]), epoch);
    const [producerId, does] = step;
    const producer = { producerId, producerEpoch: 0 };
    if (does === 'writes') {
      const draft = { ...producer, transactional: true, baseSequence: sequences[producerId]!++ };
      return void logs.put(log, batchOf([record('t', T0 - 9)], draft), epoch);
    }
    const marker = { ...producer, committed: does === 'commits', coordinatorEpoch: 0, transactionVersion: 0 };
    mustBe(log.appendMarker(marker, { leaderEpoch: leaderEpoch(epoch), now: at() }));
  };
  steps.forEach(perform);
  log.updateHighWatermark(log.logEndOffset);
  return log;
}

/** `isForeign`: the metadata is as Apache Kafka 3.9 writes it. */
function tieredLog(steps: readonly Step[], isForeign = false) {
  const log = writtenLog(steps);
  const segments = new RemoteSegments(PARTITION);
  const objects = new Map<string, Uint8Array>();
  for (let closed = nextToCopy(log); closed !== undefined; closed = nextToCopy(log)) {
    const copy = mustBe(readSegmentCopy(log, closed));
    const id = String(segments.count).padStart(32, '0');
    const hasTransactionIndex = isForeign || copy.metadata.hasTransactionIndex;
    const segment = { ...PARTITION, ...copy.metadata, hasTransactionIndex, id, brokerId: 1 };
    for (const [kind, bytes] of Object.entries({ ...copy.objects, log: readRegion(copy.records) }))
      objects.set(objectKey(segment, kind as ObjectKind), bytes);
    const customMetadata = isForeign ? undefined : encodeChecksums(copy.objects, digest);
    segments.apply({ ...segment, state: 'copy-started' });
    segments.apply({ ...segment, state: 'copy-finished', customMetadata });
    log.highestCopiedOffset = segment.endOffset - 1;
  }
  mustBe({ count: log.applyRetention(at()) });
  const disk = logs.newDisk();
  const limits = { mostBytes: 1e6, mostIdleMs: 1000 };
  const gets: string[] = [];
  /** As after the start of a broker. */
  const open = () => {
    const bounds = { mostBytes: () => limits.mostBytes, mostIdleMs: () => limits.mostIdleMs };
    const cache = new IndexCache({ disk, digest, directory: 'cache', ...bounds });
    cache.tick(monotonicMs(0));
    return { log, segments, cache, memory: new ReadMemory(), digest, compression };
  };
  function run<Result>(work: RemoteWork<Result>): Result | RemoteError {
    try {
      let step = work.next(undefined);
      while (!step.done) {
        const { key, range } = step.value;
        gets.push(key.split('.').at(-1)!);
        step = work.next(objects.get(key)?.slice(range?.position, range && range.position + range.length));
      }
      return step.value;
    } catch (failure) {
      if (failure instanceof RemoteError) return failure;
      throw failure;
    }
  }
  const read = (tiered: ReturnType<typeof open>, from: number, maxBytes = 1e6, listsAborted = true) =>
    run(
      readRemote(tiered, { from: offset(from), maxBytes, upperBoundOffset: log.logEndOffset, listsAborted }),
    );
  return { log, local: writtenLog(steps), segments, objects, disk, limits, gets, open, run, read };
}
type Rig = ReturnType<typeof tieredLog>;

const text = (value: unknown) =>
  JSON.stringify(value, (_, field) =>
    field instanceof Uint8Array ? Buffer.from(field).toString('hex') : field,
  );

/** Whether a read has what the local log has from that offset on, with its aborted transactions. */
function isRight({ local }: Rig, from: number, read: Exclude<ReturnType<Rig['read']>, RemoteError>) {
  const count = batchesIn(read.batches).positions.length;
  const batches = Buffer.concat(logs.batchesFrom(local, offset(from)).slice(0, count));
  const indexes = local.segments.map(({ txnIndex }) => txnIndex);
  const aborted = abortedBetween(indexes, from, read.nextOffset);
  return count > 0 && batches.equals(read.batches) && text(aborted) === text(read.aborted);
}

const anyStep = fc.oneof(
  { weight: 4, arbitrary: fc.nat(20) },
  { weight: 1, arbitrary: fc.constant('epoch' as const) },
  { weight: 5, arbitrary: fc.tuple(fc.nat(2), fc.constantFrom('writes', 'writes', 'commits', 'aborts')) },
);

test('records, aborted transactions and lookups by time are those of the local log', async () => {
  const history = fc.array(anyStep, { minLength: 15, maxLength: 45, size: 'max' });
  const property = fc.property(history, fc.nat(500), fc.boolean(), (steps, maxBytes, hasSnapshots) => {
    const rig = tieredLog(steps as Step[]);
    if (!hasSnapshots)
      for (const key of rig.objects.keys()) if (key.endsWith('snapshot')) rig.objects.delete(key);
    const tiered = rig.open();
    for (let from = 0; from < rig.log.localLogStartOffset; from++) {
      const read = rig.read(tiered, from, maxBytes);
      if (read instanceof RemoteError) throw read;
      expect(isRight(rig, from, read)).toBe(true);
      expect(read.batches.length <= maxBytes || batchesIn(read.batches).positions.length === 1).toBe(true);
    }
    for (let target = T0 - 21; target <= T0 + 1; target += 2) {
      const found = rig.run(findRemoteByTimestamp(tiered, target)) ?? rig.log.offsetForTimestamp(target);
      expect(found).toEqual(rig.local.offsetForTimestamp(target));
    }
  });
  await fc.assert(property, { numRuns: 25 });
});

/**
 * Three remote segments of five batches. A transaction begins in the first one, and is aborted in the second.
 */
const EXAMPLE: Step[] = [
  20,
  19,
  'epoch',
  18,
  [1, 'writes'],
  17,
  16,
  [1, 'aborts'],
  8,
  7,
  6,
  5,
  4,
  3,
  2,
  1,
  0,
];
const segmentsOf = (rig: Rig): RemoteSegment[] => [...rig.segments.finished()];

function* damaged(whole: Uint8Array) {
  yield undefined;
  for (let position = 0; position < whole.length; position++) {
    if (position % 3 === 0 || whole.length < 100) yield whole.slice(0, position);
    yield whole.map((byte, index) => (index === position ? byte ^ (1 << (position % 3)) : byte));
  }
}

describe.each([
  ['with checksums', false],
  ['without checksums', true],
])('a segment %s', (_, isForeign) => {
  test.each(['log', 'index', 'timeindex', 'txnindex', 'snapshot'] as const)(
    'gives the right answer or an error if its %s is missing, shortened or has a changed bit',
    (kind) => {
      const rig = tieredLog(EXAMPLE, isForeign);
      rig.limits.mostBytes = 1;
      const segment = segmentsOf(rig)[kind === 'txnindex' ? 1 : 0]!;
      const key = objectKey(segment, kind);
      const whole = rig.objects.get(key)!;
      let errors = 0;
      for (const bytes of damaged(whole)) {
        // Nothing but a checksum shows a changed producer id or offset in a transaction index.
        if (isForeign && kind === 'txnindex' && bytes?.length === whole.length) continue;
        if (bytes === undefined) rig.objects.delete(key);
        else rig.objects.set(key, bytes);
        for (const from of [0, 5, 8]) {
          const read = rig.read(rig.open(), from);
          if (read instanceof RemoteError) errors += 1;
          else if (!isRight(rig, from, read)) expect.fail(`from ${from} with ${text(bytes)}: ${text(read)}`);
        }
        const found = rig.run(findRemoteByTimestamp(rig.open(), T0 - 8));
        if (!(found instanceof RemoteError)) expect(found).toEqual(rig.local.offsetForTimestamp(T0 - 8));
      }
      expect(errors > 0).toBe(kind !== 'timeindex' && kind !== 'snapshot');
    },
  );

  test('gives a follower no shortened epochs or producers', () => {
    const rig = tieredLog(EXAMPLE, isForeign);
    const [segment] = segmentsOf(rig);
    expect(rig.run(stateAfter(segment!, digest))).toMatchObject({
      localLogStartOffset: 9,
      epochs: rig.log.epochs,
    });
    for (const kind of ['leader_epoch_checkpoint', 'snapshot'] as const) {
      const key = objectKey(segment!, kind);
      const whole = rig.objects.get(key)!;
      for (let length = 0; length < whole.length; length++) {
        rig.objects.set(key, whole.slice(0, length));
        expect(rig.run(stateAfter(segment!, digest))).toBeInstanceOf(RemoteError);
      }
      rig.objects.set(key, whole);
    }
  });
});

test('a consumer that reads on needs one range for each read', () => {
  const rig = tieredLog(EXAMPLE);
  const tiered = rig.open();
  for (const from of [0, 2, 4]) rig.read(tiered, from, 100, false);
  expect(rig.gets).toEqual(['index', 'log', 'log', 'log']);
});

test('the search for aborted transactions does not visit the segments after all of them have ended', () => {
  const rig = tieredLog(Array.from({ length: 100 }, () => 1));
  rig.read(rig.open(), 0);
  expect(rig.gets).toEqual(['index', 'log', 'snapshot']);
});

test('a segment of a former leader is served only as far as it has the records of the log', () => {
  const former = tieredLog([20, 19, 0, 0, 0, 0, 0, 0, 0, 0]);
  const { log } = tieredLog([20, 19, 'epoch', 18, 17, 16, 15, 14, 13, 12, 11]);
  const tiered = { ...former.open(), log };
  expect(former.read(tiered, 0, 1e6, false)).toMatchObject({ nextOffset: 4 });
  expect(former.read(tiered, 4, 1e6, false)).toMatchObject({ errorCode: 9 });
});

test('an offset whose segment is not known gets a retriable error', () => {
  const rig = tieredLog(EXAMPLE);
  const last = segmentsOf(rig).at(-1)!;
  rig.segments.apply({ ...last, state: 'delete-started' });
  expect(rig.read(rig.open(), last.startOffset)).toMatchObject({ errorCode: 9 });
  expect(rig.run(findRemoteByTimestamp(rig.open(), T0))).toMatchObject({ errorCode: 9 });
});

describe('the index cache', () => {
  const files = ({ disk }: Rig) => disk.list('cache').map(({ name }) => `cache/${name}`);

  test('keeps a sound file over a restart, and fetches a damaged one again', () => {
    const rig = tieredLog(EXAMPLE);
    const read = () => rig.read(rig.open(), 6, 1e6, false);
    const first = read();
    expect(read()).toEqual(first);
    const [path] = files(rig);
    const whole = readWholeFile(rig.disk, path!);
    rig.disk.open(path!, 'write').truncate(whole.length - 8);
    expect(read()).toEqual(first);
    expect(rig.gets).toEqual(['index', 'log', 'log', 'index', 'log']);
    expect(readWholeFile(rig.disk, path!)).toEqual(whole);
  });

  test('stays within its size, and removes files that are not used', () => {
    const rig = tieredLog(EXAMPLE);
    rig.limits.mostBytes = 1024;
    const tiered = rig.open();
    for (const { startOffset } of segmentsOf(rig)) rig.read(tiered, startOffset, 1, false);
    expect([rig.segments.count, files(rig).length, tiered.cache.nextDeadline()]).toEqual([3, 2, 1000]);
    tiered.cache.tick(monotonicMs(1000));
    expect([files(rig), tiered.cache.nextDeadline()]).toEqual([[], undefined]);
  });
});
