/**
 * Opens the folder of a report before the first case runs, so that a folder that cannot be written is reported at once.
 *
 * Errors  `CommandError` 64, because the folder comes from a flag.
 */
import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { ReportFolder } from '../../conformance/reports/report-folder.ts';
import { CommandError, exitCodes } from '../exit.ts';

/** Opens the folder; makes it when it is missing. */
export function openReportFolder(path: string): ReportFolder {
  try {
    makeDirectories(resolve(path));
    return new ReportFolder(path);
  } catch (error) {
    const why = (error as Error).message;
    throw new CommandError(
      exitCodes.usage,
      `The report cannot be written to ${path}: ${why}. Choose another folder with --out.`,
    );
  }
}

/** As `mkdir -p`. Node's own recursive call never returns where a parent is there and refuses with ENOENT, as /proc does. */
export function makeDirectories(path: string): void {
  if (existsSync(path)) {
    readdirSync(path); // A file is no directory.
    return;
  }
  makeDirectories(dirname(path));
  mkdirSync(path);
}
