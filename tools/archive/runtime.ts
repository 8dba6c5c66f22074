/**
 * The Node.js that goes into the archive: the one that runs this program, with its licence.
 *
 * Errors  `CommandError` 69 with the next step, if it is not one file or its licence is not found.
 */
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { CommandError, exitCodes } from '../../cli/exit.ts';

/** The paths of a Node.js executable and of its licence. */
export interface Runtime {
  readonly executable: string;
  readonly license: string;
}

/** A folder such as /usr/local may hold the LICENSE of another program. */
const isLicenseOfNode = (path: string): boolean =>
  statSync(path, { throwIfNoEntry: false })?.isFile() === true &&
  readFileSync(path, 'utf8').startsWith('Node.js is licensed for use as follows');

/**
 * Returns this Node.js. Its licence is the given file, or else the one that the builds of nodejs.org have.
 */
export function ownRuntime(license: string = join(process.execPath, '../../LICENSE')): Runtime {
  const isShared = Object.entries(process.config.variables).some(
    ([name, value]) => name.startsWith('node_shared') && value === true,
  );
  if (isShared)
    throw new CommandError(
      exitCodes.unavailable,
      `${process.execPath} needs shared libraries of its distribution. Run this command with a build from nodejs.org.`,
    );

  if (!isLicenseOfNode(license))
    throw new CommandError(
      exitCodes.unavailable,
      `The archive must contain the licence of Node.js, which is not in ${license}.\nTake the file LICENSE from the download or the sources of Node.js ${process.versions.node}, and name it with --node-license FILE.`,
    );
  return { executable: process.execPath, license };
}
