/**
 * A crash at each step of a segment replacement, as the log cleaner does it: one new segment without batch 1
 * replaces the first two. Each `Image` builds the files of one such moment, and says whether the next start
 * must undo the replacement (`untouched`) or complete it (`replaced`).
 *
 * Shape   the new segment has the base offset of the first one. Images that need a second replacement also
 *         rewrite the third segment.
 * Source  kafka@1eb7644:storage/src/main/java/org/apache/kafka/storage/internals/log/LocalLog.java#replaceSegments
 */
import { joinBytes } from '../../wire/bytes.ts';
import { afterKillAndCleanStop, type ExpectedState, type Image } from './image.ts';
import type { PartitionFiles } from './partition-files.ts';

type Work = (files: PartitionFiles) => Promise<void>;

const untouched: ExpectedState = { gone: /\.(cleaned|swap|deleted)$/ };
// Release 2.8 leaves the .swap of an index.
const replaced: ExpectedState = { without: [1], gone: /\.(cleaned|log\.swap|deleted)$/ };

/** Builds the segment that a cleaning would make of the first two, without their second batch. */
function merged(files: PartitionFiles): Uint8Array {
  const batches = [...files.segment(0).stream.batches, ...files.segment(1).stream.batches];
  return joinBytes(batches.filter((_, number) => number !== 1).map(({ bytes }) => bytes));
}

/** Builds the last entry of the new segment's time index: the largest timestamp and its offset. */
function timesOf(files: PartitionFiles): Uint8Array {
  const last = files.segment(1).stream.batches.at(-1)!;
  const entry = new DataView(new ArrayBuffer(12));
  entry.setBigInt64(0, last.maxTimestamp);
  entry.setInt32(8, Number(last.baseOffset - files.segment(0).base) + last.lastOffsetDelta);
  return new Uint8Array(entry.buffer);
}

/** Writes the files of the new segment with a suffix. Its offset index is empty, which is valid. */
async function writeNew(files: PartitionFiles, suffix: string): Promise<void> {
  const stem = files.name(0, 'log');
  await files.write(`${stem}${suffix}`, merged(files));
  await files.write(`${files.name(0, 'index')}${suffix}`, new Uint8Array(0));
  await files.write(`${files.name(0, 'timeindex')}${suffix}`, timesOf(files));
}

/**
 * Writes the third segment with a suffix and without its first batch, so that a broker that wrongly uses it
 * loses a batch.
 */
async function renewThird(files: PartitionFiles, suffix: string): Promise<void> {
  const kept = files.segment(2).stream.batches.slice(1);
  await files.write(`${files.name(2, 'log')}${suffix}`, joinBytes(kept.map(({ bytes }) => bytes)));
  for (const kind of ['index', 'timeindex'])
    await files.write(`${files.name(2, kind)}${suffix}`, new Uint8Array(0));
}

/** Gives the files of a segment the suffix `.deleted`. */
async function renameToDeleted(files: PartitionFiles, at: number): Promise<void> {
  for (const kind of ['log', 'index', 'timeindex']) {
    const name = files.name(at, kind);
    await files.rename(name, `${name}.deleted`);
  }
}

/** Removes the files of an old segment. */
async function removeOld(files: PartitionFiles, at: number): Promise<void> {
  for (const kind of ['log', 'index', 'timeindex']) await files.remove(files.name(at, kind));
}

/**
 * Defines a replacement of segments that was interrupted at one step (RCV-004), after a kill and after a
 * clean stop.
 */
const step = (id: string, title: string, expected: ExpectedState, damage: Work): Image[] =>
  afterKillAndCleanStop({ id, title, requirement: 'RCV-004', damage, expected });

export const replacements: readonly Image[] = [
  ...step('replace-writing', 'Crash while the new segment was written', untouched, async (files) => {
    await files.write(`${files.name(0, 'log')}.cleaned`, merged(files).subarray(0, 300));
    await files.write(`${files.name(0, 'index')}.cleaned`, new Uint8Array(0));
  }),
  ...step('replace-written', 'Crash before the first rename to .swap', untouched, async (files) => {
    await writeNew(files, '.cleaned');
  }),
  ...step('replace-some-swap', 'Crash between renames to .swap', untouched, async (files) => {
    await renewThird(files, '.swap');
    await writeNew(files, '.cleaned');
  }),
  ...step('replace-swap', 'Crash after all renames to .swap', replaced, async (files) => {
    await writeNew(files, '.swap');
  }),
  ...step('replace-some-deleted', 'Crash between renames to .deleted', replaced, async (files) => {
    await writeNew(files, '.swap');
    await renameToDeleted(files, 0);
  }),
  ...step('replace-all-deleted', 'Crash before the first rename to a final name', replaced, async (files) => {
    await writeNew(files, '.swap');
    await renameToDeleted(files, 0);
    await renameToDeleted(files, 1);
  }),
  ...step('replace-index-swapped', 'Crash when only the log had its final name', replaced, async (files) => {
    await removeOld(files, 1);
    await files.remove(files.name(0, 'index'));
    await files.write(`${files.name(0, 'index')}.swap`, new Uint8Array(0));
    await files.remove(files.name(0, 'timeindex'));
    await files.write(`${files.name(0, 'timeindex')}.swap`, timesOf(files));
    await files.write(files.name(0, 'log'), merged(files));
  }),
  ...step('replace-unlinking', 'Crash before the old files were unlinked', replaced, async (files) => {
    const old = await Promise.all(['log', 'index'].map((kind) => files.read(files.name(0, kind))));
    await renameToDeleted(files, 1);
    await files.write(`${files.name(0, 'log')}.deleted`, old[0]!);
    await files.write(`${files.name(0, 'index')}.deleted`, old[1]!);
    await files.write(files.name(0, 'index'), new Uint8Array(0));
    await files.write(files.name(0, 'timeindex'), timesOf(files));
    await files.write(files.name(0, 'log'), merged(files));
  }),
];
