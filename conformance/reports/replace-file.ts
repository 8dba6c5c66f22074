/**
 * Replaces a file atomically, so that after a full disk or a kill it has its former content or the new one.
 *
 * A symbolic link to a file is followed, and the permissions stay. A file that no rename can replace is
 * written in place: a device, a pipe, a mount point, or a file in a read-only directory. write-file-atomic
 * handles none of these, and installs handlers for signals in the user's process.
 *
 * Errors  those of the file system.
 */
import fs from 'node:fs';
import { dirname, join, resolve } from 'node:path';

const notRenamable: readonly unknown[] = ['EACCES', 'EBUSY', 'EPERM', 'EROFS'];

/** Whether the path is no regular file, or names a descriptor, which may be redirected to one. */
export const isSpecialFile = (path: string): boolean =>
  /^\/(dev\/(std|fd\/)|proc\/)/.test(resolve(path)) ||
  fs.statSync(path, { throwIfNoEntry: false })?.isFile() === false;

/** Writes a file atomically where that is possible, and otherwise in place. */
export function replaceFile(path: string, content: string | Uint8Array): void {
  if (isSpecialFile(path) || !replaceByRename(path, content)) fs.writeFileSync(path, content);
}

/** Writes a temporary file and renames it to `path`. Returns false if the place permits no such rename. */
function replaceByRename(path: string, content: string | Uint8Array): boolean {
  const former = fs.statSync(path, { throwIfNoEntry: false });
  if (former) fs.accessSync(path, fs.constants.W_OK);
  const target = former ? fs.realpathSync(path) : path;
  const draft = join(dirname(target), `.ktck-${crypto.randomUUID().slice(0, 8)}.tmp`);
  try {
    fs.writeFileSync(draft, content, { flag: 'wx', flush: true, mode: former?.mode });
    if (former) fs.chmodSync(draft, former.mode);
    if (former && process.getuid?.() === 0) fs.chownSync(draft, former.uid, former.gid);
    fs.renameSync(draft, target);
    return true;
  } catch (error) {
    fs.rmSync(draft, { force: true });
    if (notRenamable.includes((error as NodeJS.ErrnoException).code)) return false;
    throw error;
  }
}
