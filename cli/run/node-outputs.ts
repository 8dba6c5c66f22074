/**
 * Keeps the whole output of each node and service that ktck starts, in one file each in the folder `output`
 * beside the report.
 *
 * Shape   the first file of a run removes those of the run before it. They are recognised by their first
 *         line.
 * Errors  none: a run whose folder cannot be written has no such files.
 */
import { closeSync, existsSync, openSync, readdirSync, readSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { AdapterOptions } from '../../conformance/driver/subject/subject.ts';
import { claimFolder, makeDirectories } from './report-folder.ts';

const mark = '[ktck: the output of ';

/**
 * Returns a function that creates a file in the report's folder for the output of a node. With `keepsFormer`
 * the files are added to those that the folder has.
 */
export function outputFilesIn(
  reportFolder: string,
  keepsFormer = false,
): NonNullable<AdapterOptions['outputFile']> {
  let folder: string | undefined;
  return (name) => {
    try {
      folder ??= prepared(join(claimFolder(reportFolder), 'output'), keepsFormer);
      let path = join(folder, `${name}.log`);
      for (let number = 2; existsSync(path); number++) path = join(folder, `${name}.${number}.log`);
      writeFileSync(path, `${mark}${name}]\n`);
      return path;
    } catch {
      return undefined;
    }
  };
}

/** Creates the folder of the output files, and removes ktck's former ones unless they are to be kept. */
function prepared(folder: string, keepsFormer: boolean): string {
  makeDirectories(folder);
  for (const entry of keepsFormer ? [] : readdirSync(folder, { withFileTypes: true })) {
    const path = join(folder, entry.name);
    if (entry.isFile() && entry.name.endsWith('.log') && isOwn(path)) rmSync(path);
  }
  return folder;
}

/** Whether a file begins with the mark of ktck's output files. */
function isOwn(path: string): boolean {
  const start = Buffer.alloc(mark.length);
  const file = openSync(path, 'r');
  readSync(file, start);
  closeSync(file);
  return start.toString() === mark;
}
