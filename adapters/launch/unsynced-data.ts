/**
 * A killed process loses no written data, because the page cache survives it. To imitate a power loss, this
 * file finds the blocks that ext4 has not yet written to disk, as `filefrag` reports them, and removes them.
 * That depends on what the kernel has written, so a seed does not repeat it exactly.
 *
 * Shape   a file with a name outside the directory or of another user is skipped, and no symbolic link is
 *         followed, so nothing outside the directory changes.
 * Units   bytes; ends are exclusive.
 */
import { execFile } from 'node:child_process';
import type { Stats } from 'node:fs';
import { chmod, type FileHandle, lstat, mkdtemp, open, readdir, rm, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { isDeepStrictEqual, promisify } from 'node:util';
import type { LostRange, PowerLoss } from '../../conformance/driver/subject/operations.ts';

export interface UnsyncedRange extends LostRange {
  /** It was appended to a file without holes, so the size of the file is not on disk either. */
  readonly isTail: boolean;
}

const ext4 = 0xef53;
const filesPerCall = 200;
/** A multiple of every block size. */
const chunkBytes = 64 * 1024;
const zeros = Buffer.alloc(chunkBytes);

/** Rethrows every error except ENOENT, because a running node may remove a file at any time. */
function ignoreMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT') throw error;
}

export async function nonEmptyFilesBelow(
  directory: string,
  path = '.',
): Promise<{ path: string; stats: Stats }[]> {
  const stats = await lstat(join(directory, path)).catch(ignoreMissing);
  if (!stats?.isDirectory()) return stats?.isFile() && stats.size > 0 ? [{ path, stats }] : [];
  const names = (await readdir(join(directory, path)).catch(ignoreMissing)) ?? [];
  return (await Promise.all(names.map((name) => nonEmptyFilesBelow(directory, join(path, name))))).flat();
}

/** Whether this process is root or the owner. */
const mayChange = (owner: number): boolean => [0, owner].includes(process.getuid?.() ?? 0);

/**
 * Lists the files with data, each by one of its names. Those that a power loss must not change are `skipped`.
 */
export async function filesIn(directory: string): Promise<Record<'files' | 'skipped', string[]>> {
  const found = { files: [] as string[], skipped: [] as string[] };
  const byInode = new Map<number, { path: string; uid: number; namesOutside: number }>();
  for (const { path, stats } of await nonEmptyFilesBelow(directory)) {
    const file = byInode.get(stats.ino) ?? { path, uid: stats.uid, namesOutside: stats.nlink };
    byInode.set(stats.ino, { ...file, namesOutside: file.namesOutside - 1 });
  }
  // A name with a line break could not be told from the output of filefrag.
  for (const { path, uid, namesOutside } of byInode.values())
    found[namesOutside > 0 || !mayChange(uid) || path.includes('\n') ? 'skipped' : 'files'].push(path);
  return found;
}

/** Opens the file, calls `use` and closes the file. It does nothing if the file is missing. */
async function withFile(
  path: string,
  flags: string,
  use: (file: FileHandle) => Promise<void>,
): Promise<void> {
  const file = await open(path, flags).catch(ignoreMissing);
  if (file) await use(file).finally(() => file.close());
}

/**
 * Like `withFile` for writing, but makes a read-only file writable meanwhile. A broker may make a segment
 * read-only before it has synced it.
 */
async function withWritable(path: string, use: (file: FileHandle) => Promise<void>): Promise<void> {
  const ownerWrites = 0o200;
  const { mode = ownerWrites } = (await lstat(path).catch(ignoreMissing)) ?? {};
  if (mode & ownerWrites) return await withFile(path, 'r+', use);
  await chmod(path, mode | ownerWrites);
  await withFile(path, 'r+', use).finally(() => chmod(path, mode));
}

export async function syncFiles(directory: string): Promise<void> {
  for (const path of (await filesIn(directory)).files)
    await withFile(join(directory, path), 'r', (file) => file.sync());
}

/**
 * Finds the byte ranges of the directory's files that are not yet on disk. Call it while the writers are
 * paused and before they end: ext4 writes some files when they are closed.
 */
export async function unsyncedRanges(directory: string): Promise<UnsyncedRange[]> {
  const { files } = await filesIn(directory);
  const env = { PATH: `${process.env.PATH}:/usr/sbin:/sbin`, LC_ALL: 'C' };
  const maps: string[] = [];
  while (files.length > 0) {
    const args = ['-e', '-b1', '--', ...files.splice(0, filesPerCall)];
    const { stdout } = await promisify(execFile)('filefrag', args, {
      cwd: directory,
      env,
      maxBuffer: Infinity,
    });
    maps.push(...stdout.split(/^File size of /m).slice(1));
  }
  return maps.flatMap(rangesIn);
}

/** Parses the unsynced ranges from `map`, the output of filefrag for one file from its name on. */
export function rangesIn(map: string): UnsyncedRange[] {
  const [, path, size] = /^([^\n]*) is (\d+) \(/.exec(map)!;
  const extents = [...map.matchAll(/^ *\d+: *(\d+)\.\. *(\d+):(.*)$/gm)].map(([, first, last, flags]) => ({
    start: Number(first),
    end: Math.min(Number(last) + 1, Number(size)),
    flags: flags!,
  }));
  const hasHoles = extents.some(({ start }, at) => start !== (extents[at - 1]?.end ?? 0));
  return extents
    .filter(({ start, end, flags }) => start < end && /delalloc|unwritten/.test(flags))
    .map(({ start, end, flags }) => {
      const isTail = !hasHoles && end === Number(size) && flags.includes('delalloc');
      return { path: path!, start, end, isTail };
    });
}

/**
 * Overwrites the ranges with zeros, or with `cut` truncates those at the end of a file. Returns the ranges
 * that had data; space that was only reserved has none.
 */
export async function removeRanges(
  directory: string,
  ranges: readonly UnsyncedRange[],
  how: PowerLoss,
): Promise<LostRange[]> {
  const lost: LostRange[] = [];
  for (const { isTail, ...range } of ranges) {
    await withWritable(join(directory, range.path), async (file) => {
      const isCut = isTail && how === 'cut';
      if (isCut) await file.truncate(range.start);
      if (isCut || (await fillWithZeros(file, range))) lost.push(range);
      await file.sync();
    });
  }
  return lost;
}

/** Overwrites the range with zeros, and returns whether a byte has changed. */
async function fillWithZeros(file: FileHandle, { start, end }: LostRange): Promise<boolean> {
  const chunk = Buffer.alloc(chunkBytes);
  let hasChanged = false;
  for (let at = start; at < end; at += chunkBytes) {
    const { bytesRead } = await file.read(chunk, 0, Math.min(chunkBytes, end - at), at);
    if (chunk.compare(zeros, 0, bytesRead, 0, bytesRead) === 0) continue;
    await file.write(zeros, 0, bytesRead, at);
    hasChanged = true;
  }
  return hasChanged;
}

/** Why unsynced data cannot be told from synced data below this directory, or `undefined`. */
export async function whyNoPowerLoss(parent: string): Promise<string | undefined> {
  if (process.platform !== 'linux') return 'it needs Linux';
  const next = 'set TMPDIR to a directory on ext4 with the default options';
  if ((await statfs(parent)).type !== ext4) return `${parent} is not on ext4; ${next}`;
  const directory = await mkdtemp(join(parent, 'probe-'));
  try {
    // The kernel may write the file at any time.
    for (const name of ['a', 'b', 'c']) if (await showsOnlyAppend(directory, name)) return undefined;
    return `the file system of ${parent} does not report unsynced data; ${next}`;
  } catch (error) {
    return `it needs filefrag of e2fsprogs (${(error as Error).message.trim()})`;
  } finally {
    await rm(directory, { recursive: true });
  }
}

/**
 * Writes a probe file, and returns whether exactly its unsynced append is reported. A synced block must not
 * be reported, even after it was written to again.
 */
async function showsOnlyAppend(directory: string, path: string): Promise<boolean> {
  await withFile(join(directory, path), 'wx', async (file) => {
    await file.write(Buffer.alloc(chunkBytes - 1, 1));
    await file.sync();
    await file.write(Buffer.alloc(chunkBytes + 1, 1));
  });
  const ranges = (await unsyncedRanges(directory)).filter((range) => range.path === path);
  return isDeepStrictEqual(ranges, [{ path, start: chunkBytes, end: 2 * chunkBytes, isTail: true }]);
}
