/** Writes the file of `ktck soak --history`, which has one line for each operation of the clients. */

import { openSync, truncateSync, writeFileSync } from 'node:fs';
import type { Operation } from '../../conformance/judging/history/operations.ts';
import { isSpecialFile } from '../../conformance/reports/replace-file.ts';
import { CommandError, exitCodes, noteFailedOutput } from '../exit.ts';

/**
 * Returns a function that appends each operation to the history file. A former history stays until the first
 * operation. A failed write ends the history, but not the soak.
 */
export function historyWriter(path: string): (operation: Operation) => void {
  const sentence = (error: unknown): string =>
    `The history cannot be written to ${path}: ${(error as Error).message}.`;
  let file: number;
  try {
    file = openSync(path, 'a');
  } catch (error) {
    throw new CommandError(exitCodes.usage, sentence(error));
  }
  let state: 'former' | 'writing' | 'failed' = isSpecialFile(path) ? 'writing' : 'former';
  return (operation) => {
    if (state === 'failed') return;
    try {
      if (state === 'former') truncateSync(path);
      state = 'writing';
      writeFileSync(file, `${JSON.stringify(operation)}\n`);
    } catch (error) {
      state = 'failed';
      process.stderr.write(`${sentence(error)}\n`);
      noteFailedOutput();
    }
  };
}
