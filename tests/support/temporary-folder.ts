/** Temporary folders that are removed when the tests that use them have ended. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, onTestFinished } from 'vitest';

function removedBy(hook: (remove: () => void) => void, prefix: string): string {
  const folder = mkdtempSync(join(tmpdir(), prefix));
  hook(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** Makes a folder for all tests of a file. Hooks that the file adds later run before it is removed. */
export const folderOfFile = (prefix: string): string => removedBy(afterAll, prefix);

/** Makes a folder for the running test. */
export const folderOfTest = (prefix: string): string => removedBy(onTestFinished, prefix);
