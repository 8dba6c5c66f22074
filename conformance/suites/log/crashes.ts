/**
 * The kinds of damage that `state-after-restarts.case.ts` does to the files of a partition after a kill. A
 * `Log` is the list of its batches. Segments are numbered from 0, and −1 is the last one.
 */
import type { PartitionFiles } from '../../testkit/corruption/partition-files.ts';
import { leaderEpochFile } from '../../testkit/files/partition-directory.ts';
import { flipBit } from '../../testkit/records/batches.ts';
import { endOffsetAfter, type Log } from '../../testkit/records/log-scripts.ts';
import { parseBatches } from '../../wire/batch.ts';

export interface Crash {
  /** The offset that the case writes to the recovery point checkpoint. */
  recoveryPoint(files: PartitionFiles, log: Log): bigint;
  /** Changes the files, and returns the batches that the log must have after the next start. */
  damage(files: PartitionFiles, log: Log): Promise<Log>;
}

const baseOffsetOfSegment = (segment: number) => (files: PartitionFiles) => files.segment(segment).base;
const atEnd = (_: PartitionFiles, log: Log): bigint => endOffsetAfter(log);
const snapshotAt = (offset: bigint): string => `${String(offset).padStart(20, '0')}.snapshot`;

/** The number of the first batch of the segment in the log. */
const firstBatchOf = (files: PartitionFiles, log: Log, segment: number): number =>
  log.findIndex(({ baseOffset }) => baseOffset === files.segment(segment).base);

/** Flips a bit of the checksum, and returns the log with this batch. */
async function flipped(files: PartitionFiles, log: Log, number: number): Promise<Log> {
  const { log: name, batch } = files.place(number);
  await files.flip(name, batch.position + 18, 1);
  return log.with(number, parseBatches(flipBit(batch.bytes, 18, 0), { tolerant: true })[0]!);
}

const removed = (pattern: RegExp) => async (files: PartitionFiles, log: Log) => {
  for (const name of await files.names()) if (pattern.test(name)) await files.remove(name);
  return log;
};

export const crashes: Readonly<Record<string, Crash>> = {
  'only-logs': { recoveryPoint: () => 0n, damage: removed(/index$|\.snapshot$|^leader-epoch/) },
  'no-snapshots': { recoveryPoint: baseOffsetOfSegment(3), damage: removed(/\.snapshot$/) },
  'torn-abort': {
    recoveryPoint: baseOffsetOfSegment(-1),
    async damage(files, log) {
      await files.cut(files.name(-1, 'log'), files.segment(-1).sizeBytes - 1);
      return log.slice(0, -1);
    },
  },
  'last-of-a-segment': {
    recoveryPoint: (files) => files.segment(1).stream.batches.at(-1)!.baseOffset,
    async damage(files, log) {
      const number = firstBatchOf(files, log, 2) - 1;
      return (await flipped(files, log, number)).slice(0, number);
    },
  },
  'first-of-a-segment': {
    recoveryPoint: baseOffsetOfSegment(3),
    async damage(files, log) {
      const number = firstBatchOf(files, log, 3);
      return (await flipped(files, log, number)).slice(0, number);
    },
  },
  'stale-files': {
    recoveryPoint: baseOffsetOfSegment(1),
    async damage(files, log) {
      for (const name of await files.names())
        if (name.endsWith('.txnindex') && name >= files.name(1, 'txnindex')) await files.cut(name, 0);
      await files.writeText(leaderEpochFile, `0\n1\n${log[0]!.partitionLeaderEpoch} 0\n`);
      return log;
    },
  },
  'stray-snapshots': {
    recoveryPoint: atEnd,
    async damage(files, log) {
      const early = await files.read(files.name(1, 'snapshot'));
      for (const offset of [files.segment(1).base + 1n, files.segment(2).base + 1n, endOffsetAfter(log) + 1n])
        await files.write(snapshotAt(offset), early);
      await files.flip(files.name(-1, 'snapshot'), 20);
      await files.write(snapshotAt(files.segment(-2).base + 1n), early.slice(0, 12));
      return log;
    },
  },
};

/** A batch that was flushed is not verified. */
export const damageBelowRecoveryPoint: Crash = {
  recoveryPoint: baseOffsetOfSegment(2),
  damage: async (files, log) => await flipped(files, log, firstBatchOf(files, log, 2) - 1),
};

/**
 * Gives the first aborted transaction in the index of segment 1 a range that ends before that segment. Bytes
 * 10 and 18 of the entry are its first and last offset.
 */
export async function misplaceMarker(files: PartitionFiles): Promise<void> {
  const name = files.name(1, 'txnindex');
  const bytes = Uint8Array.from(await files.read(name));
  const view = new DataView(bytes.buffer);
  view.setBigInt64(10, 1n);
  view.setBigInt64(18, files.segment(1).base - 1n);
  await files.write(name, bytes);
}
