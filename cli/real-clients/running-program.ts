/** Runs one process of an application that uses a real client library, and keeps what it prints. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';

const longestError = 300;
/**
 * A shell script that runs the program. It kills the program with its children when its standard input
 * closes, which also happens if ktck is killed.
 */
const guarded = 'exec 3<&0; (read _ <&3; kill -s KILL 0) >/dev/null 2>&1 & exec "$@" </dev/null 3<&-';

export class RunningProgram {
  readonly lines: string[] = [];
  /** Set when the process has ended and its output has been read. */
  ending: { readonly isSuccess: boolean } | undefined;
  /** The last line of standard error that looks like an error. */
  error = '';
  readonly #child: ChildProcessWithoutNullStreams;

  constructor(command: readonly string[]) {
    // With `detached` it has a process group of its own.
    this.#child = spawn('sh', ['-c', guarded, 'sh', ...command], { detached: true });
    createInterface(this.#child.stdout).on('line', (line) => this.lines.push(line));
    createInterface(this.#child.stderr).on('line', (line) => {
      if (/^(?!SLF4J)(\S.*)?(error|exception|unable|fail|panic)/i.test(line))
        this.error = line.slice(0, longestError);
    });
    this.#child.on('error', ({ message }) => {
      this.error = message;
    });
    this.#child.on('close', (code) => {
      this.ending = { isSuccess: code === 0 };
    });
  }

  askToEnd(): void {
    this.#child.kill('SIGTERM');
  }

  /** Ends the program by closing its standard input. */
  kill(): void {
    this.#child.stdin.destroy();
  }
}
