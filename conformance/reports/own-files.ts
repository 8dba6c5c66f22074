/**
 * Keeps ktck from replacing or deleting a file of the user in the folder of a report. The content of a file
 * decides who wrote it, so that reports of earlier releases and copied ones are recognised too.
 *
 * Errors  those of the file system.
 */
import { existsSync, readdirSync, readFileSync, rmdirSync, rmSync } from 'node:fs';
import { extname, join } from 'node:path';
import { digest } from '../driver/chance.ts';
import { replaceFile } from './replace-file.ts';

/** Whether `documentOf` has made this page. */
export const isOwnPage = (text: string): boolean =>
  text.startsWith('<!doctype html>\n<html lang="en"><head><meta charset="utf-8">') &&
  text.includes('class="wrap');

const reportFiles: Readonly<Record<string, (text: string) => boolean>> = {
  'events.ndjson': (text) => /^\{"event":"(header|summary)","\1":/.test(text),
  'report.json': (text) => /"name":\s*"ktck"/.test(text),
  'report.html': isOwnPage,
};

/** Whether the file is missing, empty or written by ktck. */
function mayReplace(path: string, isOwn: (text: string) => boolean): boolean {
  const text = existsSync(path) ? readFileSync(path, 'utf8') : '';
  return text === '' || isOwn(text);
}

/** Throws if a report would replace a file of the user. */
export function refuseForeignReport(folder: string): void {
  for (const [name, isOwn] of Object.entries(reportFiles))
    if (!mayReplace(join(folder, name), isOwn)) throw new Error(`its ${name} was not written by ktck`);
}

/** Removes the evidence of the report in the folder: the files that are named after their digest. */
export function removeEvidence(folder: string): void {
  const evidence = join(folder, 'evidence');
  const hasReport = Object.keys(reportFiles).some((name) => existsSync(join(folder, name)));
  if (!hasReport || !existsSync(evidence)) return;
  for (const name of readdirSync(evidence).filter((each) => /^[0-9a-f]{16}\.bin$/.test(each))) {
    const path = join(evidence, name);
    if (digest(readFileSync(path)).startsWith(name.slice(0, 16))) rmSync(path);
  }
  removeIfEmpty(evidence);
}

/**
 * Removes the files of a report, and refuses those of another program. Saved scenarios stay, because no later
 * run may find them again.
 */
export function removeReport(folder: string): void {
  refuseForeignReport(folder);
  removeEvidence(folder);
  for (const name of Object.keys(reportFiles)) rmSync(join(folder, name), { force: true });
}

export function removeIfEmpty(folder: string): void {
  try {
    rmdirSync(folder);
  } catch {
    // It has files, or is a link or a mount point.
  }
}

/**
 * Writes a file whose name ktck has chosen, and returns its path. If another file has this name, a number is
 * added.
 */
export function saveFile(
  path: string,
  text: string,
  isOwn: (former: string) => boolean = (former) => former === text,
): string {
  const extension = extname(path);
  const stem = path.slice(0, path.length - extension.length);
  let free = path;
  for (let number = 2; !mayReplace(free, isOwn); number++) free = `${stem}-${number}${extension}`;
  replaceFile(free, text);
  return free;
}
