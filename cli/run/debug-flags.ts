/**
 * `--keep-data` and `--hold`: copies the data directories of a cluster, and keeps it running for a debugger.
 *
 * Errors  `CommandError` 64 for a subject whose processes ktck does not start, and for a folder that cannot
 *         be made.
 */
import { execFile } from 'node:child_process';
import { mkdtempSync, readdirSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import type { Command } from 'commander';
import { flushAllOutput } from '../../adapters/common/whole-output.ts';
import type { NodeDescription, Subject } from '../../conformance/driver/subject/subject.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { makeDirectories } from './report-folder.ts';
import { whileInterruptible } from './stop-signal.ts';

export interface DebugFlags {
  readonly keepData?: string | undefined;
  readonly hold?: boolean | undefined;
}

export const addDebugFlags = (command: Command): Command =>
  command
    .option('--keep-data <dir>', 'after a failure, copy the data directories of the nodes into this folder')
    .option('--hold', 'keep the cluster running at a failure, and print its addresses and process ids');

/** Refuses flags that could have no effect. Libraries, clients and directories have no `subject`. */
export function prepareDebugging({ keepData, hold }: DebugFlags, subject?: Subject): void {
  if (keepData === undefined && !hold) return;
  if (subject?.describeNodes === undefined) {
    const next = 'use a subject file with "launch" or "commands", exec:COMMAND or apache-kafka@RELEASE';
    throw new CommandError(
      exitCodes.usage,
      `${hold ? '--hold' : '--keep-data'} needs a broker whose processes ktck starts: ${next}.`,
    );
  }
  try {
    if (keepData !== undefined) makeDirectories(resolve(keepData));
  } catch (error) {
    throw new CommandError(
      exitCodes.usage,
      `${keepData} cannot be written: ${(error as Error).message}. Choose another folder with --keep-data.`,
    );
  }
}

/** Whether a node's data directory exists and is not empty. */
const hasFiles = ({ dataDir }: NodeDescription): boolean =>
  statSync(dataDir, { throwIfNoEntry: false })?.isDirectory() === true && readdirSync(dataDir).length > 0;

/** Copies into a new folder below `parent`, while the nodes run. Returns a line that says what happened. */
export async function copyData(subject: Subject, parent: string, name: string): Promise<string> {
  try {
    const nodes = subject.describeNodes!().filter(hasFiles);
    if (nodes.length === 0)
      return `No data of ${name} is kept: KTCK_DATA_DIR is empty. For data in containers, use --hold.`;
    const folder = mkdtempSync(join(parent, `${name.replace(/[^\w=]+/g, '-').slice(0, 100)}-`));
    // Unlike fs.cp, cp keeps preallocated files sparse, and goes on when a node deletes a file.
    const copies = nodes.map((node) =>
      promisify(execFile)('cp', ['-Rp', node.dataDir, resolve(folder, node.name)]),
    );
    const failed = (await Promise.allSettled(copies)).find((copy) => copy.status === 'rejected');
    return `The data directories of ${name} are in ${folder}${failed ? `, but incomplete: ${failed.reason}` : ''}`;
  } catch (error) {
    return `The data directories of ${name} cannot be kept: ${(error as Error).message}`;
  }
}

/** Lists the nodes, and waits for a line on standard input or for a signal. */
export async function holdCluster(subject: Subject, why: string, say: (line: string) => void): Promise<void> {
  const rows = [
    ['node', 'id', 'address', 'pid', 'state', 'data'],
    ...subject.describeNodes!().map(({ name, address: { id, host, port }, pid, state, dataDir }) => [
      name,
      String(id),
      `${host}:${port}`,
      String((state !== 'stopped' && pid) || '-'),
      state,
      dataDir,
    ]),
  ];
  const padded = (cell: string, at: number): string =>
    cell.padEnd(Math.max(...rows.map((row) => row[at]!.length)));
  const table = rows.map((row) => `  ${row.map(padded).join('  ').trimEnd()}\n`).join('');
  flushAllOutput();
  // Containers and a closed standard input do not keep this process running.
  const keepAlive = setInterval(() => undefined, 60_000);
  await whileInterruptible(async (signal) => {
    say(`\nThe cluster is held ${why}\n${table}Press Enter or Ctrl-C to stop it.`);
    await new Promise((released) => {
      signal.addEventListener('abort', released);
      process.stdin.once('data', released);
    });
  });
  clearInterval(keepAlive);
  process.stdin.pause();
}
