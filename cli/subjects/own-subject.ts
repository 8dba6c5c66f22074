/**
 * Opens a subject for a command that runs no cases, and stops it and removes its files afterwards, also after
 * a signal.
 *
 * Errors  those of the adapter; a case ending that reaches the command becomes `SubjectUnavailable` with its
 *         reason.
 */

import { CaseEnded } from '../../conformance/driver/endings.ts';
import { type Adapter, type Subject, SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import { temporaryDirectory } from '../../reference/hosts/node/launch/temporary-directory.ts';
import { exitCodes } from '../exit.ts';
import { type MachineWatch, watchingMachine } from '../run/machine-watch.ts';
import { claimsOf } from '../run/run-subject.ts';
import { isInterruptible } from '../run/stop-signal.ts';
import { adapterFor } from './subjects.ts';

interface Wanted {
  readonly address: string;
  /** Replaces the adapter that belongs to the address. */
  readonly adapter?: Adapter;
  readonly seed?: number;
  /** Replaces the release that belongs to the address. */
  readonly release?: string;
  readonly allowRemote?: readonly string[];
  readonly timeoutScale?: number;
  readonly progress: (line: string) => void;
}

const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** Opens the subject of an address, runs `work` on it, and stops it. */
export async function withSubject<Result>(
  { address, adapter: wanted, seed = 1, allowRemote = [], timeoutScale = 1, progress, ...claimed }: Wanted,
  work: (subject: Subject, release: string, machine: MachineWatch) => Promise<Result>,
): Promise<Result> {
  const { release } = claimsOf({ address, ...claimed });
  const adapter = wanted ?? (await adapterFor(address));
  const open = async (workDirectory: string): Promise<Subject> =>
    await adapter.open(address, { seed, release, allowRemote, timeoutScale, workDirectory, progress });
  return await withOpened(open, (subject, machine) => work(subject, release, machine));
}

/** Runs `work` on a subject that `open` makes in a temporary directory, and then stops and removes it. */
async function withOpened<Result>(
  open: (workDirectory: string) => Promise<Subject>,
  work: (subject: Subject, machine: MachineWatch) => Promise<Result>,
): Promise<Result> {
  const { path: workDirectory, remove: removeFiles } = temporaryDirectory('ktck-');
  const interrupt = (): void => {
    if (!isInterruptible()) process.exit(exitCodes.interrupted);
  };
  for (const signal of signals) process.once(signal, interrupt);
  try {
    const subject = await open(workDirectory);
    try {
      const note = (line: string): void => void process.stderr.write(`${line}\n`);
      return await watchingMachine(subject, note, (machine) => work(subject, machine));
    } finally {
      await subject.stop();
    }
  } catch (error) {
    throw error instanceof CaseEnded ? new SubjectUnavailable(error.message) : error;
  } finally {
    for (const signal of signals) process.off(signal, interrupt);
    await removeFiles();
  }
}
