/**
 * Runs a long test as a separate process, so that it can be ended and reported if it hangs.
 *
 * Shape   `watched(program, args)` runs a program of `tests/` that prints a line whenever it makes progress,
 *         and its counts at the end.
 * Units   the time without output is real milliseconds, and long enough for busy machines.
 * Errors  the output of the program, or the command that hangs.
 */
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';

const SILENCE_MS = 45_000;

/** The counts in the program's last line. */
export function watched(program: string, args: readonly string[]): Promise<Readonly<Record<string, number>>> {
  const child = spawn(process.execPath, [join(import.meta.dirname, '..', program), ...args], {
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let last = '{}';
  let complaint = '';
  child.stderr.on('data', (chunk: Buffer) => {
    complaint += chunk.toString('utf8');
  });
  const watchdog = setTimeout(() => child.kill('SIGKILL'), SILENCE_MS);
  createInterface({ input: child.stdout }).on('line', (line) => {
    last = line;
    watchdog.refresh();
  });
  const command = `node tests/${program} ${args.join(' ')}`;
  return new Promise((resolve, reject) =>
    child.on('close', (status, signal) => {
      clearTimeout(watchdog);
      if (signal !== null)
        reject(new Error(`It was silent for ${SILENCE_MS / 1000} s after "${last}": ${command}`));
      else if (status !== 0) reject(new Error(`${complaint}\n${command}`));
      else resolve(JSON.parse(last) as Record<string, number>);
    }),
  );
}
