/**
 * Copies the files of a subject's node into memory, so that a case can inspect them.
 *
 * Shape   it leaves out large files that the checks do not read, and large indexes, which a node
 *         preallocates and which stay so after a kill.
 * Errors  any other file beyond the limit ends the case as inconclusive.
 */
import { beyondLimit } from '../driver/endings.ts';
import { limits, reached } from '../driver/limits.ts';
import type { NodeDisk } from '../driver/subject/cluster.ts';
import { fileName } from './names.ts';
import { type DirectoryTree, joinPath, memoryTree } from './source.ts';

const dispensable: readonly string[] = ['index', 'timeindex', 'unknown', 'temporary'];

/** Copies the selected files of a stopped node. Those up to `smallBytes` are copied whatever they are. */
export async function treeOfNode(
  disk: NodeDisk,
  isWanted: (path: string) => boolean,
  smallBytes = 1 << 20,
): Promise<DirectoryTree> {
  const files = new Map<string, Uint8Array>();
  const isCopied = (path: string, name: string, sizeBytes: number): boolean => {
    if (sizeBytes <= smallBytes) return true;
    if (dispensable.includes(fileName(name).kind) && !name.endsWith('checkpoint')) return false;
    return (
      sizeBytes <= limits.copiedFileBytes.most || beyondLimit(`${path}: ${reached('copiedFileBytes').text}`)
    );
  };
  const copy = async (folder: string): Promise<void> => {
    for (const { name, directory, sizeBytes } of await disk.list(folder === '' ? '.' : folder)) {
      const path = joinPath(folder, name);
      if (!isWanted(path)) continue;
      if (directory) await copy(path);
      else if (isCopied(path, name, sizeBytes)) files.set(path, await disk.read(path));
    }
  };
  await copy('');
  return memoryTree(files);
}
