/**
 * Chooses the folder in which ktck keeps compiled code between its starts. ktck runs the code that it finds
 * there, so no other user may be able to write to it.
 */
import { lstatSync, mkdirSync, type Stats } from 'node:fs';
import module from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** Whether only this user can change the file or folder. Windows has a temporary folder for each user. */
export const isPrivate = ({ uid, mode }: Stats): boolean =>
  process.getuid === undefined || (uid === process.getuid() && (mode & 0o022) === 0);

/**
 * Returns the folder, and creates it if it is missing. It returns `undefined` if another user could put code
 * there, if the folder cannot be created, or if `NODE_DISABLE_COMPILE_CACHE` is set.
 */
export function cacheFolder(): string | undefined {
  if (process.env.NODE_DISABLE_COMPILE_CACHE !== undefined) return undefined;
  const folder = join(tmpdir(), `kafka-tck-code-${process.getuid?.() ?? 'cache'}`);
  try {
    mkdirSync(folder, { mode: 0o700 });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') return undefined;
  }
  const found = lstatSync(folder, { throwIfNoEntry: false });
  return found?.isDirectory() && isPrivate(found) ? folder : undefined;
}

/** Switches on the compile cache of Node.js, whose own default folder another user could have created. */
export function cacheModulesIn(folder: string | undefined): void {
  // An older Node.js must get as far as the message that refuses it.
  if (folder !== undefined) module.enableCompileCache?.(folder);
}
