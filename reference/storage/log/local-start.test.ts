/**
 * Tests a tiered log on its disk: what local retention leaves, and what a restart, a power failure or a move
 * finds.
 */
import { expect, test } from 'vitest';
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { offset } from '../../core/base/ids.ts';
import { storedTopicConfig } from '../../core/config/topic-config.ts';
import { at, batchOf, brokerConfig, mustBe, newDisk, put, record, startLog } from '../../testing/disk-log.ts';
import { seededRandom } from '../../testing/disk-random.ts';

const broker = { 'remote.log.storage.system.enable': 'true' };
const configWith = (more = {}) => {
  const settings = {
    'remote.storage.enable': 'true',
    'retention.ms': '-1',
    'local.retention.bytes': '1',
    'internal.segment.bytes': '150',
    ...more,
  };
  return storedTopicConfig(new Map(Object.entries(settings)), brokerConfig(broker));
};
const start = (disk, directories = ['data']) => startLog(disk, { broker, config: configWith(), directories });

/** Segments 0, 2, 4 and 6. Producer 7 has written only offset 0; epoch 1 begins at 3. */
function written(disk = newDisk(), directories = ['data']) {
  const started = start(disk, directories);
  put(started.log, batchOf([record('0')], { producerId: 7, producerEpoch: 0, baseSequence: 0 }));
  for (let next = 1; next < 7; next++) put(started.log, batchOf([record(`${next}`)]), next < 3 ? 0 : 1);
  started.log.updateHighWatermark(offset(7));
  return started;
}

function trimmed(disk = newDisk(), directories = ['data']) {
  const started = written(disk, directories);
  started.log.highestCopiedOffset = 3;
  started.log.applyRetention(at());
  return started;
}

const EPOCHS = [
  { epoch: 0, startOffset: 0 },
  { epoch: 1, startOffset: 3 },
];
const shown = (log) => ({
  starts: [log.logStartOffset, log.localLogStartOffset],
  epochs: log.epochs,
  knowsProducer: log.knowsProducer(7),
});
const TRIMMED = { starts: [0, 4], epochs: EPOCHS, knowsProducer: true };

/** The disks that a power failure could leave at each step of the work. */
function imagesOf(disk, work) {
  const images = [];
  disk.onChange = () => images.push(disk.image(seededRandom(images.length)));
  work();
  disk.onChange = undefined;
  return images;
}

test('local retention deletes only segments that are copied to their end', () => {
  const { log } = written();
  expect(log.applyRetention(at())).toBe(0);
  log.highestCopiedOffset = 4;
  expect(log.applyRetention(at())).toBe(2);
  expect(shown(log)).toEqual(TRIMMED);
  const limits = { maxBytes: 1_000, minOneBatch: true, upperBoundOffset: log.logEndOffset };
  expect(log.read(offset(3), limits)).toMatchObject({ error: errorCodes.OFFSET_MOVED_TO_TIERED_STORAGE });
});

test('a power failure during local retention keeps the log start, the epochs and the producers', () => {
  const disk = newDisk();
  const { log } = written(disk);
  log.highestCopiedOffset = 3;
  for (const image of imagesOf(disk, () => log.applyRetention(at()))) {
    const found = start(image).log;
    expect(shown(found)).toEqual({ ...TRIMMED, starts: [0, found.localLogStartOffset] });
    expect(found.highWatermark).toBeGreaterThanOrEqual(found.localLogStartOffset);
  }
});

test('a lost snapshot at the new local start is made again before the records go', () => {
  const disk = newDisk();
  const { log } = written(disk);
  for (const base of ['02', '04', '06']) disk.remove(`data/orders-0/${base.padStart(20, '0')}.snapshot`);
  log.highestCopiedOffset = 3;
  log.applyRetention(at());
  disk.crash();
  expect(shown(start(disk).log)).toEqual(TRIMMED);
});

test('TIR-060: local retention waits while the snapshot at the local start is lost', () => {
  const disk = newDisk();
  trimmed(disk);
  disk.crash();
  disk.remove(`data/orders-0/${'4'.padStart(20, '0')}.snapshot`);
  const { log } = start(disk);
  put(log, batchOf([record('later')]), 1);
  log.updateHighWatermark(log.logEndOffset);
  log.highestCopiedOffset = 5;
  expect([log.lacksProducers, log.applyRetention(at())]).toEqual([true, 0]);
});

test('a follower that begins at a local start has all of its state after a power failure, or is empty', () => {
  const leader = trimmed().log;
  const { logStartOffset, localLogStartOffset, epochs } = leader;
  const producerSnapshot = mustBe(leader.producerSnapshotAt(localLogStartOffset));
  const localStart = { logStartOffset, localLogStartOffset, epochs, producerSnapshot };
  const disk = newDisk();
  const { log } = start(disk);
  const images = imagesOf(disk, () => log.restartAtLocalStart(localStart, at()));
  expect(shown(log)).toEqual(TRIMMED);
  const found = images.map((image) => start(image).log);
  expect(new Set(found.map(({ logEndOffset }) => logEndOffset))).toEqual(new Set([0, 4]));
  for (const one of found)
    expect(shown(one)).toEqual(
      one.logEndOffset === 4 ? TRIMMED : { starts: [0, 0], epochs: [], knowsProducer: false },
    );
});

test('a truncation below the local start does not raise the log start', () => {
  const { log } = trimmed();
  log.truncateTo(offset(3), at());
  expect([log.logStartOffset, log.logEndOffset, log.highestCopiedOffset]).toEqual([0, 0, -1]);
});

test('a log that is tiered again begins at its local start, and counts nothing as copied', () => {
  const { log } = trimmed();
  log.highestCopiedOffset = 5;
  log.updateConfig(configWith({ 'remote.storage.enable': 'false' }));
  log.updateConfig(configWith());
  expect([log.logStartOffset, log.applyRetention(at())]).toEqual([4, 0]);
});

test('a replica that moves to another log directory keeps what it knows about remote records', () => {
  const { manager, log } = trimmed(newDisk(), ['data', 'other']);
  expect(manager.moveTo('orders', 0, log.logDir.path === 'data' ? 'other' : 'data', at())).toBe(0);
  const moved = [1, 2, 3].flatMap(() => manager.advanceMoves(at()));
  expect(moved.map(shown)).toEqual([TRIMMED]);
});
