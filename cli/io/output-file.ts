/**
 * Writes a file that the user has named, atomically.
 *
 * Errors  `CommandError` 64.
 */
import { replaceFile } from '../../conformance/reports/replace-file.ts';
import { CommandError, exitCodes } from '../exit.ts';

/** Replaces a file, and reports a failure as a usage error. */
export function writeOutputFile(path: string, text: string): void {
  try {
    replaceFile(path, text);
  } catch (error) {
    throw new CommandError(exitCodes.usage, `${path} cannot be written: ${(error as Error).message}.`);
  }
}
