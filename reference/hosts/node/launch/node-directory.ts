/** Where the files of each node of a cluster are, and whether a node can use its directories. */
import fs from 'node:fs';
import { dirname, join } from 'node:path';
import { META_PROPERTIES } from '../../../storage/directories/meta-properties.ts';
import { reasonOf, StartRefused } from './start-refused.ts';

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

/**
 * Makes directories that can be read and written. One of several may be out of order; the node says so when
 * it serves.
 */
export function makeUsable(directories: readonly string[]): void {
  const ofCluster = directories.find((directory) => storedNodes(directory).length > 0);
  if (ofCluster !== undefined)
    throw new StartRefused(
      'data',
      `${ofCluster} has the nodes ${storedNodes(ofCluster).join(', ')} of a cluster: start it with the mode, brokers and controllers that it had.`,
    );
  const reasons = directories.map((directory) => {
    try {
      makeDirectories(directory);
      fs.accessSync(directory, fs.constants.R_OK | fs.constants.W_OK | fs.constants.X_OK);
      return undefined;
    } catch (error) {
      return reasonOf(error);
    }
  });
  if (reasons.includes(undefined)) return;
  throw new StartRefused(
    'unavailable',
    `The data directory ${directories[0]} cannot be used: ${reasons[0]}.`,
  );
}

/**
 * As `mkdir -p`. Node's own recursive call never returns where a parent is there and refuses with ENOENT, as
 * /proc does.
 */
export function makeDirectories(path: string): void {
  if (fs.existsSync(path)) {
    fs.readdirSync(path); // A file is no directory.
    return;
  }
  makeDirectories(dirname(path));
  try {
    fs.mkdirSync(path);
  } catch (error) {
    // The nodes of a cluster start at the same time, and each makes their common parent.
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    fs.readdirSync(path);
  }
}
