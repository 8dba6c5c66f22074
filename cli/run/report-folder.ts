/**
 * Opens the folder of a report before the first case runs, so that a folder that cannot be written is
 * reported at once.
 *
 * Shape   a process keeps its folders locked until it exits, because it may write several reports to one.
 * Errors  `CommandError` 64, because the folder comes from a flag.
 */

import { existsSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { refuseForeignReport, removeIfEmpty, removeReport } from '../../conformance/reports/own-files.ts';
import { ReportFolder } from '../../conformance/reports/report-folder.ts';
import { takeLock } from '../../reference/hosts/node/ports/node-disk-lock.ts';
import { CommandError, exitCodes } from '../exit.ts';

const locks = new Map<string, { release(): void }>();

/** Opens the folder; makes it when it is missing. */
export const openReportFolder = (path: string): ReportFolder =>
  opening(path, () => new ReportFolder(claimFolder(path)));

/** Locks the folder of a report that is opened later, and returns it. */
export const claimReportFolder = (path: string): string => opening(path, () => claimFolder(path));

/** Writes a whole report. The former one, which may be its source, stays until the new one is complete. */
export function replaceReport<Result>(
  path: string,
  write: (folder: ReportFolder) => Result,
): Result & { readonly folder: string } {
  const folder = opening(path, () => claimFolder(path));
  opening(path, () => refuseForeignReport(folder));
  const draft = opening(path, () => new ReportFolder(join(folder, '.ktck-draft')));
  try {
    const result = write(draft);
    draft.moveTo(folder);
    return { ...result, folder };
  } finally {
    rmSync(draft.path, { recursive: true, force: true });
  }
}

/** Removes a report of this process, and its folder unless that has other files. */
export function discardReport(path: string): void {
  removeReport(path);
  locks.get(resolve(path))?.release();
  locks.delete(resolve(path));
  removeIfEmpty(path);
}

/**
 * Locks the folder and returns it. If another run has locked a default folder in `.ktck`, it takes a folder
 * beside it.
 */
export function claimFolder(path: string): string {
  if (lock(resolve(path))) return path;
  if (dirname(path) !== '.ktck') throw new Error('another run of ktck is writing there');
  for (let number = 2; ; number++) {
    const other = join('.ktck', `${basename(path)}-${number}`);
    if (locks.has(resolve(other))) return other;
    if (!lock(resolve(other))) continue;
    process.stderr.write(`Another run is writing to ${path}, so this report goes to ${other}.\n`);
    return other;
  }
}

/** Locks a report's folder for this process. Returns false if another run has it. */
function lock(folder: string): boolean {
  makeDirectories(folder);
  if (locks.has(folder)) return true;
  try {
    const taken = takeLock(join(folder, '.ktck-lock'));
    if (taken === undefined) return false;
    if (locks.size === 0) process.once('exit', releaseLocks);
    locks.set(folder, taken);
  } catch (error) {
    // A file system without hard links gets its report without a lock.
    if ((error as NodeJS.ErrnoException).syscall !== 'link') throw error;
  }
  return true;
}

/** Releases all folders of this process. Its exit does that too. */
export function releaseLocks(): void {
  for (const taken of locks.values()) taken.release();
  locks.clear();
  process.off('exit', releaseLocks);
}

/** Runs `open`, and reports its failure as a folder that cannot be written. */
function opening<Result>(path: string, open: () => Result): Result {
  try {
    return open();
  } catch (error) {
    const why = (error as Error).message;
    throw new CommandError(
      exitCodes.usage,
      `The report cannot be written to ${path}: ${why}. Choose another folder with --out.`,
    );
  }
}

/**
 * Creates a directory with its parents, as `mkdir -p` does. Node's own recursive call never returns where a
 * parent is there and refuses with ENOENT, as /proc does.
 */
export function makeDirectories(path: string): void {
  if (existsSync(path)) {
    readdirSync(path); // A file is no directory.
    return;
  }
  makeDirectories(dirname(path));
  mkdirSync(path);
}
