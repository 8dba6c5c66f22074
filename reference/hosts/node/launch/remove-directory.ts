/** Removes a directory in which a container may have left files of another user. */
import { lstatSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';

/** Removes the directory with its files. If that fails, it returns a sentence with the reason. */
export function tryToRemove(path: string): string | undefined {
  try {
    rmSync(path, { recursive: true, force: true, maxRetries: 5 });
    return undefined;
  } catch (error) {
    const foreign = foreignEntry(path);
    if (foreign === undefined) return `${path} cannot be removed: ${(error as Error).message}.`;
    return (
      `${foreign.path} cannot be removed, because it belongs to the user ${foreign.uid}. ` +
      'Run the node as your own user, or let the commands wipe and reset remove its files through a container.'
    );
  }
}

/** Finds the first entry at or below the path that another user owns. */
function foreignEntry(path: string): { readonly path: string; readonly uid: number } | undefined {
  try {
    const stats = lstatSync(path);
    if (stats.uid !== (process.geteuid?.() ?? stats.uid)) return { path, uid: stats.uid };
    const names = stats.isDirectory() ? readdirSync(path) : [];
    return names.map((name) => foreignEntry(join(path, name))).find(Boolean);
  } catch {
    return undefined; // The caller then shows the error of the removal.
  }
}
