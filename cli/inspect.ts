/**
 * Inspects a directory of the file system, for `ktck check` and `dir:`.
 *
 * Errors  `CommandError` 65 for a path that is no directory, cannot be read, or has no files of Kafka.
 */
import { statSync } from 'node:fs';
import { basename, relative, resolve, sep } from 'node:path';
import { asTyped } from '../conformance/driver/as-typed.ts';
import { type Inspection, inspectDirectory } from '../conformance/inspect/check-directory.ts';
import { nodeTree } from '../conformance/inspect/node-tree.ts';
import type { Stop } from '../conformance/inspect/partition.ts';
import { CommandError, exitCodes } from './exit.ts';

/** Refuses to write a file into a directory that is only read. */
export function refuseInside(file: string, directory: string, flag: string): void {
  const isInside = `${resolve(file)}${sep}`.startsWith(`${resolve(directory)}${sep}`);
  if (!isInside) return;
  const what = `${file} is in the checked directory, to which nothing is written`;
  throw new CommandError(exitCodes.usage, `${what}. Choose another place with ${flag}.`);
}

/**
 * Checks a data directory, and reports one that cannot be read as bad data. `stop` says how the broker
 * stopped, for a partition directory alone; `remote` is the directory of the remote tier.
 */
export function inspected(directory: string, stop?: Stop, remote?: string): Inspection {
  try {
    if (!statSync(directory).isDirectory())
      throw new CommandError(
        exitCodes.badData,
        `${directory} is a file; ${asTyped('ktck dump')} shows what is in one.`,
      );
    const name = basename(resolve(directory));
    return inspectDirectory(nodeTree(resolve(directory)), {
      name,
      ...(stop !== undefined && { stop }),
      ...(remote !== undefined && { remote: relative(directory, remote).replaceAll(sep, '/') }),
    });
  } catch (error) {
    if (error instanceof CommandError || !(error instanceof Error)) throw error;
    const isOurs =
      !['NotKafka', 'Unreadable'].includes(error.name) && (error as NodeJS.ErrnoException).code === undefined;
    if (isOurs) throw error;
    throw new CommandError(exitCodes.badData, `${directory}: ${error.message}.`);
  }
}
