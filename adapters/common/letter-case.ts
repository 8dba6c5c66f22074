/** Finds out whether a file system ignores letter case, as the default volume of macOS does. */
import { existsSync, mkdtempSync, rmdirSync } from 'node:fs';
import { basename, join } from 'node:path';

const probed = new Map<string, boolean>();

/** Whether names in the directory ignore letter case. The first call creates and removes an entry there. */
export function ignoresLetterCase(directory: string): boolean {
  if (!probed.has(directory)) {
    const probe = mkdtempSync(join(directory, 'Probe-'));
    probed.set(directory, existsSync(join(directory, basename(probe).toLowerCase())));
    rmdirSync(probe);
  }
  return probed.get(directory)!;
}
