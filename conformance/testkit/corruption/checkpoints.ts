/**
 * Checkpoints that are missing, stale, ahead or damaged, and directories that belong to no partition. Each
 * `Image` is one such damage to the files of a stopped broker, with the state that is required after its next
 * start. With `expected: {}` the broker must serve all records.
 *
 * Source  kafka@1eb7644:core/src/main/scala/kafka/log/LogManager.scala#loadLogs,
 *         storage/src/main/java/org/apache/kafka/storage/internals/checkpoint/CheckpointFileWithFailureHandler.java
 */
import {
  cleanerOffsetFile,
  cleanShutdownFile,
  highWatermarkFile,
  leaderEpochFile,
  logStartFile,
  recoveryPointFile,
} from '../files/partition-directory.ts';
import {
  afterKillAndCleanStop,
  type ExpectedState,
  type Image,
  intactEndOffset,
  intactLog,
} from './image.ts';
import type { PartitionFiles } from './partition-files.ts';

type Work = (files: PartitionFiles) => Promise<void>;

/** Sets the partition's offset in a checkpoint file. */
async function setOffset(files: PartitionFiles, file: string, offset: bigint): Promise<void> {
  const text = (await files.has(`../${file}`)) ? await files.text(`../${file}`) : '';
  const [, , ...lines] = text.trimEnd().split('\n');
  const others = lines.filter((line) => !line.startsWith(`${files.topic} `));
  const rows = [...others, `${files.topic} 0 ${offset}`];
  await files.writeText(`../${file}`, `0\n${rows.length}\n${rows.map((row) => `${row}\n`).join('')}`);
}

/**
 * Defines a missing or wrong checkpoint that must lose no record (CKP-003), after a kill and after a clean
 * stop.
 */
const lost = (id: string, title: string, damage: Work): Image[] =>
  afterKillAndCleanStop({ id, title, requirement: 'CKP-003', damage, expected: {} });

export const lostCheckpoints: readonly Image[] = [
  ...lost('recovery-points-missing', 'The recovery points are gone', (files) =>
    files.remove(`../${recoveryPointFile}`),
  ),
  ...lost('log-starts-missing', 'The log starts are gone', (files) => files.remove(`../${logStartFile}`)),
  ...lost('epochs-missing', 'The leader epochs are gone', (files) => files.remove(leaderEpochFile)),
  ...lost('epochs-empty', 'The leader epochs are an empty file', (files) => files.cut(leaderEpochFile, 0)),
  ...lost('checkpoints-missing', 'Every checkpoint is gone', async (files) => {
    for (const file of [recoveryPointFile, highWatermarkFile, logStartFile]) await files.remove(`../${file}`);
    await files.remove(leaderEpochFile);
  }),
  ...lost('watermarks-missing', 'The high watermarks are gone', (files) =>
    files.remove(`../${highWatermarkFile}`),
  ),
];

export const lyingCheckpoints: readonly Image[] = [
  ...lost('epochs-ahead', 'The last leader epoch begins above the end of the log', (files) =>
    files.writeText(leaderEpochFile, '0\n2\n0 0\n1 1000\n'),
  ),
  ...lost('recovery-point-stale', 'The recovery point is zero', (files) =>
    setOffset(files, recoveryPointFile, 0n),
  ),
  ...lost('recovery-point-ahead', 'The recovery point lies above the end of the log', (files) =>
    setOffset(files, recoveryPointFile, intactEndOffset + 1_000n),
  ),
];

/** RCV-002: an incomplete last batch is removed even if the recovery point lies above it. */
export const lyingRecoveryPoint: Image = {
  id: 'torn-recovery-point-ahead',
  title: 'The last batch is torn and the recovery point lies above it',
  requirement: 'RCV-002',
  after: 'kill',
  damage: async (files) => {
    const { log, batch } = files.place(intactLog.batches - 1);
    await files.cut(log, batch.position + batch.bytes.length - 5);
    await setOffset(files, recoveryPointFile, intactEndOffset);
  },
  expected: { keeps: intactLog.batches - 1 },
};

/** Defines a wrong high watermark in its checkpoint (CKP-005), after a kill and after a clean stop. */
const clamped = (id: string, title: string, damage: Work): Image[] =>
  afterKillAndCleanStop({ id, title, requirement: 'CKP-005', damage, expected: {} });

export const highWatermarkRows: readonly Image[] = [
  ...clamped('watermark-ahead', 'The high watermark lies above the end of the log', (files) =>
    setOffset(files, highWatermarkFile, intactEndOffset + 1_000n),
  ),
  ...clamped('watermark-stale', 'The high watermark is zero', (files) =>
    setOffset(files, highWatermarkFile, 0n),
  ),
];

/** Defines a changed offset in the checkpoint of log start offsets, after a kill and after a clean stop. */
const started = (
  requirement: 'RCV-021' | 'RCV-023',
  id: string,
  title: string,
  at: (files: PartitionFiles) => bigint,
  expected: ExpectedState,
): Image[] =>
  afterKillAndCleanStop({
    id,
    title,
    requirement,
    damage: (files) => setOffset(files, logStartFile, at(files)),
    expected,
  });

/** A log that ends below its log start offset becomes empty. An offset within the log is the earliest one. */
export const logStartRows: readonly Image[] = [
  ...started('RCV-021', 'log-start-ahead', 'The log start lies above the end of the log', () => 1_000n, {
    keeps: 0,
    earliest: 1_000n,
    end: 1_000n,
    producers: 'forgotten',
  }),
  ...started('RCV-023', 'log-start-inside', 'The log start lies in the middle of a batch', () => 5n, {
    from: 2,
    earliest: 5n,
  }),
];

/** Defines a checkpoint with unreadable text, on which the start must be refused (CKP-020). */
const unreadable = (id: string, title: string, file: string, text: string): Image => ({
  id,
  title,
  requirement: 'CKP-020',
  after: 'kill',
  damage: (files) => files.writeText(file, text),
  // When release 2.8 starts again, it does not find the last record by its time.
  expected: { start: 'refused', times: 'unknown' },
});

export const unreadableCheckpoints: readonly Image[] = [
  unreadable(
    'recovery-points-version',
    'The recovery points have an unknown version',
    `../${recoveryPointFile}`,
    '7\n0\n',
  ),
  unreadable(
    'watermarks-count',
    'The high watermarks are fewer than announced',
    `../${highWatermarkFile}`,
    '0\n4\nx 0 1\n',
  ),
  unreadable('log-starts-version', 'The log starts have an unknown version', `../${logStartFile}`, '7\n0\n'),
  unreadable(
    'cleaner-offsets-version',
    'The offsets of the cleaner have an unknown version',
    `../${cleanerOffsetFile}`,
    '7\n0\n',
  ),
  unreadable(
    'cleaner-offsets-count',
    'The offsets of the cleaner are fewer than announced',
    `../${cleanerOffsetFile}`,
    '0\n4\nx 0 1\n',
  ),
  unreadable('epochs-count', 'The leader epochs are fewer than announced', leaderEpochFile, '0\n5\n0 0\n'),
];

/** Defines a wrong offset in the checkpoint of the cleaner, which must lose no record (CMP-020). */
const cleaned = (id: string, title: string, damage: Work): Image => ({
  id,
  title,
  requirement: 'CMP-020',
  after: 'stop',
  damage,
  expected: {},
});

export const lyingCleanerOffsets: readonly Image[] = [
  cleaned('cleaner-offset-ahead', 'The offset of the cleaner lies above the end of the log', (files) =>
    setOffset(files, cleanerOffsetFile, intactEndOffset + 1_000n),
  ),
  cleaned('cleaner-offset-negative', 'The offset of the cleaner is negative', (files) =>
    setOffset(files, cleanerOffsetFile, -9n),
  ),
];

/** The marker is the file `.kafka_cleanshutdown`. No record is lost if it is unreadable or missing. */
export const markers: readonly Image[] = [
  {
    id: 'marker-unreadable',
    title: 'The marker of a clean stop has invalid content',
    requirement: 'RCV-007',
    after: 'stop',
    alone: true,
    damage: (files) => files.writeText(`../${cleanShutdownFile}`, 'not json'),
    expected: {},
  },
  {
    id: 'marker-missing',
    title: 'The marker of a clean stop is gone',
    requirement: 'RCV-007',
    after: 'stop',
    alone: true,
    damage: (files) => files.remove(`../${cleanShutdownFile}`),
    expected: {},
  },
];

const foreignNames: Readonly<Record<string, string>> = {
  'directory-without-dash': 'nodash',
  'directory-lost-found': 'lost+found',
  'directory-without-number': 'orders-x',
};

/** A broker must not start with a directory whose name is not that of a partition. */
export const foreignDirectories: readonly Image[] = Object.entries(foreignNames).map(
  ([id, name]): Image => ({
    id,
    title: `There is a directory "${name}"`,
    requirement: 'RCV-008',
    after: 'stop',
    damage: (files) => files.addDirectory(name),
    expected: { start: 'refused' },
  }),
);
