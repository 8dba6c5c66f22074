/**
 * Runs commands of `ktck` in the process of the test, which saves a second of loading for each. A test of
 * signals, of streams or of `--budget`, which counts from the start of the process, needs children.ts
 * instead.
 */
import { vi } from 'vitest';
import { main } from '../../cli/ktck.ts';
import { withCasesFlags } from '../../cli/options.ts';
import { releaseLocks } from '../../cli/run/report-folder.ts';
import type { Ended } from './children.ts';

/** Runs a command in the folder `cwd`. No other command may run in this process at the same time. */
export async function runInProcess(cwd: string, words: readonly string[]): Promise<Ended> {
  const before = { cwd: process.cwd(), argv: process.argv };
  const texts = { stdout: '', stderr: '' };
  const spies = (['stdout', 'stderr'] as const).map((name) =>
    vi.spyOn(process[name], 'write').mockImplementation((chunk) => {
      texts[name] += Buffer.from(chunk).toString();
      return true;
    }),
  );

  try {
    process.chdir(cwd);
    process.argv = withCasesFlags([process.execPath, 'ktck', ...words]);
    await main(process.argv);
    return { status: Number(process.exitCode ?? 0), ...texts };
  } finally {
    for (const spy of spies) spy.mockRestore();
    releaseLocks();
    process.chdir(before.cwd);
    process.argv = before.argv;
    process.exitCode = undefined;
  }
}
