/** The ids of the nodes of a cluster, and where the files of each are. */
import fs from 'node:fs';
import { join } from 'node:path';
import { META_PROPERTIES } from '../../storage/directories/meta-properties.ts';

export const nodeIds = (length: number, after = 0): number[] =>
  Array.from({ length }, (_, at) => after + at + 1);

export const nodeDirectory = (directory: string, nodeId: number): string => join(directory, `node-${nodeId}`);

/** The ids of the nodes that have files in the directory of a cluster; none if it cannot be read. */
export function storedNodes(directory: string): number[] {
  try {
    const ids = fs
      .readdirSync(directory)
      .flatMap((name) => /^node-(\d{1,9})$/.exec(name)?.[1] ?? [])
      .map(Number);
    return ids
      .filter((id) => fs.existsSync(join(nodeDirectory(directory, id), META_PROPERTIES)))
      .sort((a, b) => a - b);
  } catch {
    return []; // The node that uses the directory says why.
  }
}
