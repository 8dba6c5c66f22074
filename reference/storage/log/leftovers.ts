/**
 * Completes or rolls back a deletion, compaction or split that a crash has interrupted.
 *
 * Shape   `completeReplacements` is called before any segment is opened.
 * Errors  `DiskFault` from the disk.
 * Source  kafka@4.3.1:storage/src/main/java/org/apache/kafka/storage/internals/log/LogLoader.java#removeTempFilesAndCollectSwapFiles
 */
import type { Offset } from '../../core/base/ids.ts';
import type { Disk } from '../../core/ports/disk.ts';
import { snapshotOffset } from '../idempotence/producer-snapshot.ts';
import { batchScanner } from './batch-scanner.ts';
import { parseSegmentFile, type SegmentFileName } from './names.ts';

interface NamedFile extends SegmentFileName {
  readonly name: string;
}

/**
 * Removes `.deleted` and `.cleaned` files, and swaps in the `.swap` files of a replacement that was complete.
 * The files of an incomplete replacement are removed.
 */
export function completeReplacements(disk: Disk, directory: string): void {
  for (const name of fileNamesIn(disk, directory)) {
    // RCV-004: the deletion was interrupted after the rename.
    if (name.endsWith('.deleted')) disk.remove(`${directory}/${name}`);
  }

  const cleaned = segmentFilesIn(disk, directory).filter((file) => file.stage === 'cleaned');
  const firstCleaned = Math.min(...cleaned.map((file) => file.base));
  for (const file of segmentFilesIn(disk, directory)) {
    // RCV-004: files are renamed to .swap from the highest base offset down, so a remaining .cleaned file
    // invalidates the swap.
    const isVoid = file.stage === 'cleaned' || (file.stage === 'swap' && file.base >= firstCleaned);
    if (isVoid) disk.remove(`${directory}/${file.name}`);
  }

  const swapped = segmentFilesIn(disk, directory).filter((file) => file.stage === 'swap');
  if (swapped.length > 0) finishSwap(disk, directory, swapped);
}

/** The new segments are complete: removes the old ones, then gives the new ones their final names. */
function finishSwap(disk: Disk, directory: string, swapped: readonly NamedFile[]): void {
  const logs = swapped.filter((file) => file.suffix === 'log');
  const start = Math.min(...logs.map((file) => file.base));
  const end = Math.max(...logs.map((file) => endOffsetOfFile(disk, `${directory}/${file.name}`, file.base)));

  for (const name of fileNamesIn(disk, directory)) {
    const base = parseSegmentFile(name)?.base ?? snapshotOffset(name);
    const isReplaced = base !== undefined && base >= start && base < end && !name.endsWith('.swap');
    if (isReplaced) disk.remove(`${directory}/${name}`);
  }

  for (const { name } of swapped)
    disk.rename(`${directory}/${name}`, `${directory}/${name.slice(0, -'.swap'.length)}`);
  disk.syncDirectory(directory);
}

/** Scans a log file, and returns the offset after its last batch, or `base` if it has none. */
function endOffsetOfFile(disk: Disk, path: string, base: Offset): number {
  const file = disk.open(path, 'read');
  let end: number = base;
  batchScanner.open(file, 0, file.size());
  while (batchScanner.next()) end = batchScanner.lastOffset + 1;
  file.close();
  return end;
}

/** Removes the indexes that have no log file. */
export function removeOrphanIndexes(disk: Disk, directory: string): void {
  const files = segmentFilesIn(disk, directory).filter((file) => file.stage === '');
  const logs = new Set<number>(files.filter((file) => file.suffix === 'log').map((file) => file.base));
  for (const file of files) if (!logs.has(file.base)) disk.remove(`${directory}/${file.name}`); // RCV-005
}

/** The base offsets of the live segments, ascending. */
export function segmentBases(disk: Disk, directory: string): Offset[] {
  return segmentFilesIn(disk, directory)
    .filter((file) => file.stage === '' && file.suffix === 'log')
    .map((file) => file.base)
    .sort((a, b) => a - b);
}

function fileNamesIn(disk: Disk, directory: string): string[] {
  return disk.list(directory).flatMap((entry) => (entry.directory ? [] : [entry.name]));
}

function segmentFilesIn(disk: Disk, directory: string): NamedFile[] {
  return fileNamesIn(disk, directory).flatMap((name) => {
    const parsed = parseSegmentFile(name);
    return parsed === undefined ? [] : [{ ...parsed, name }];
  });
}
