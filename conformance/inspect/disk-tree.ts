/**
 * Copies the files of a subject's node into memory, so that a case can inspect them.
 *
 * Units   large files are left out, because a running node preallocates them.
 */
import type { NodeDisk } from '../driver/subject/cluster.ts';
import { type DirectoryTree, joinPath, memoryTree } from './source.ts';

/** Copies the selected files of a stopped node. */
export async function treeOfNode(
  disk: NodeDisk,
  isWanted: (path: string) => boolean,
  largestBytes = 1 << 20,
): Promise<DirectoryTree> {
  const files = new Map<string, Uint8Array>();
  const copy = async (folder: string): Promise<void> => {
    for (const { name, directory, sizeBytes } of await disk.list(folder === '' ? '.' : folder)) {
      const path = joinPath(folder, name);
      if (!isWanted(path)) continue;
      if (directory) await copy(path);
      else if (sizeBytes <= largestBytes) files.set(path, await disk.read(path));
    }
  };
  await copy('');
  return memoryTree(files);
}
