/**
 * A temporary directory that is removed however this process ends.
 *
 * Errors  those of the file system when it is created. A failed removal only causes a warning, so that the
 *         result of the work is not lost.
 */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { cleanUpAtExit } from './cleanup.ts';
import { tryToRemove } from './remove-directory.ts';

export interface TemporaryDirectory {
  readonly path: string;
  remove(): Promise<void>;
}

export function temporaryDirectory(prefix: string): TemporaryDirectory {
  const path = mkdtempSync(resolve(join(tmpdir(), prefix)));
  const cancelCleanup = cleanUpAtExit({ directory: path });
  return {
    path,
    async remove() {
      const error = tryToRemove(path);
      if (error !== undefined) process.stderr.write(`Warning: ${error}\n`);
      await cancelCleanup();
    },
  };
}
