/**
 * Runs a command of a subject file until it returns. What it has started in the background runs on.
 *
 * Units   times are real milliseconds.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { cleanUpAtExit } from '../../reference/hosts/node/launch/cleanup.ts';
import { spawnPiped } from './piped-process.ts';
import { exitText } from './script-error.ts';

/** The time to wait for remaining output of a command that has failed. */
const lastOutputMs = 500;

export interface ShellOptions {
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
  readonly timeoutMs: number;
  /** Receives both outputs, also those of background processes. */
  readonly onOutput: (text: string) => void;
  /** Whether an exit code means success. By default only 0 does. */
  readonly isSuccess?: (code: number | null) => boolean;
}

/** Runs the command with `sh`, and kills it after the time limit. Returns how it failed, or `undefined`. */
export async function runInShell(command: string, options: ShellOptions): Promise<string | undefined> {
  const { cwd, env, timeoutMs, onOutput, isSuccess = (code) => code === 0 } = options;
  // A broker may take the end of a pipe as the order to stop.
  const argv = ['sh', '-c', `exec </dev/null; ${command}`];
  const { child, stdout, stderr, closed } = spawnPiped(argv, { cwd, env });
  if (child.pid !== undefined) child.once('exit', cleanUpAtExit({ pid: -child.pid, signal: 'SIGKILL' }));
  for (const output of [stdout, stderr]) output.setEncoding('utf8').on('data', onOutput).unref();

  let timer: NodeJS.Timeout | undefined;
  const failure = await new Promise<string | undefined>((resolve) => {
    timer = setTimeout(() => {
      resolve(`did not return within ${timeoutMs / 1000} s`);
      killGroup(child.pid!);
      child.unref();
    }, timeoutMs);
    child.on('error', (error: NodeJS.ErrnoException) =>
      resolve(`cannot be started in ${cwd} (${error.code})`),
    );
    child.on('exit', (code, signal) =>
      resolve(
        isSuccess(code)
          ? undefined
          : signal
            ? `ended by ${signal}`
            : exitText(code, ['sh', '-c', command], cwd),
      ),
    );
  });
  clearTimeout(timer);

  if (failure !== undefined) await Promise.race([closed, sleep(lastOutputMs)]);
  return failure;
}

function killGroup(group: number): void {
  try {
    process.kill(-group, 'SIGKILL');
  } catch {
    // It ended in between.
  }
}
