/**
 * A temporary directory that is removed however this process ends.
 *
 * Errors  those of the file system.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { cleanUpAtExit } from './cleanup.ts';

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
      try {
        rmSync(path, { recursive: true, force: true, maxRetries: 5 });
      } finally {
        await cancelCleanup();
      }
    },
  };
}
