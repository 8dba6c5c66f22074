/**
 * A command that runs with everything it starts in one process group, so that a wrapper script and its broker end together.
 *
 * Units   times are real milliseconds.
 * Errors  a command that cannot be started has ended at once: `end` says why.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { livingStates, untilStopped } from '../common/process-states.ts';

const keptOutput = 64 * 1024;
const pollMs = 20;
/** The time to wait for remaining output after the process has ended. */
const lastOutputMs = 500;
const started = new Set<ProcessGroup>();
process.on('exit', () => {
  for (const group of started) group.signal('SIGKILL');
});

/** The input of the command. */
export interface GroupOptions {
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
  /** The first line of its standard input, which stays open until it is stopped. */
  readonly firstLine: string;
  /** Receives standard output, which is otherwise kept with standard error. */
  readonly onOutput?: (chunk: Buffer) => void;
}

/** The command and its children. */
export class ProcessGroup {
  readonly #child: ChildProcess;
  readonly #ended: Promise<void>;
  #end: string | undefined;
  #output = '';
  /** Whether all processes have closed the output of the command. */
  #isOutputClosed = false;
  /** Once the group is empty, another one may get its id. */
  #isEmpty = false;
  #isKilled = false;

  constructor([command, ...args]: readonly string[], { cwd, env, firstLine, onOutput }: GroupOptions) {
    this.#child = spawn(command!, args, { cwd, env, detached: true, stdio: ['pipe', 'pipe', 'pipe'] });
    started.add(this);
    const keep = (chunk: Buffer): void => {
      this.#output = (this.#output + chunk.toString('utf8')).slice(-keptOutput);
    };
    this.#child.stdout!.on('data', onOutput ?? keep);
    this.#child.stderr!.on('data', keep);
    this.#child.stdin!.on('error', () => undefined); // The command need not read it.
    this.write(firstLine);
    this.#ended = new Promise((resolve) => {
      const end = (how: string): void => {
        this.#end ??= how;
        // A process that left the group may hold the pipes open for good.
        setTimeout(resolve, lastOutputMs).unref();
      };
      this.#child.on('close', () => {
        this.#isOutputClosed = true;
        resolve();
      });
      this.#child.on('error', (error: NodeJS.ErrnoException) =>
        end(`cannot be started (${error.code ?? error.message}) in ${cwd}`),
      );
      this.#child.on('exit', (code, signal) =>
        end(signal ? `ended by ${signal}` : `ended with code ${code}`),
      );
    });
  }

  /** Writes one line to its standard input. */
  write(line: string): void {
    this.#child.stdin!.write(`${line}\n`);
  }

  /** Resolves with how the command ended, after its output; its children may still run. */
  get ended(): Promise<string> {
    return this.#ended.then(() => this.#end ?? 'ended');
  }

  /** Whether the command or a process that it started is running. */
  get running(): boolean {
    const { pid } = this.#child;
    if (pid === undefined || this.#isEmpty) return false;
    if (this.#end === undefined) return true;
    // A signal also finds processes that have ended and were not collected.
    const states = hasMembers(pid) ? livingStates('pgid', pid) : [];
    this.#isEmpty = states === undefined ? this.#isOutputClosed || this.#isKilled : states.length === 0;
    return !this.#isEmpty;
  }

  /** How the command ended, with its output; `undefined` while one of its processes runs. */
  async end(): Promise<string | undefined> {
    if (this.running) return undefined;
    await this.#ended;
    return this.#end;
  }

  /** What it wrote to standard output and standard error since it was last taken. */
  get output(): string {
    return this.#output;
  }

  /** The last lines that it wrote to standard output and standard error. */
  lastLines(count: number): string[] {
    return this.#output.trimEnd().split('\n').slice(-count);
  }

  takeOutput(): string {
    const output = this.#output;
    this.#output = '';
    return output;
  }

  signal(name: NodeJS.Signals): void {
    try {
      if (this.running) process.kill(-this.#child.pid!, name);
    } catch {
      // It ended in between.
    }
  }

  /** Freezes the whole group; returns when it stands still. */
  async pause(): Promise<void> {
    this.signal('SIGSTOP');
    if (this.running) await untilStopped('pgid', this.#child.pid!);
  }

  /** Ends the whole group; `bySignal` says whether SIGKILL was needed. */
  async stop(how: 'clean' | 'kill', graceMs: number): Promise<{ bySignal: boolean }> {
    const deadline = performance.now() + (how === 'kill' ? 0 : graceMs);
    if (how === 'clean') {
      this.signal('SIGTERM');
      this.#child.stdin!.end();
    }
    while (this.running && performance.now() < deadline) await sleep(pollMs);
    const bySignal = this.running;
    while (this.running) {
      this.signal('SIGKILL');
      await sleep(pollMs);
      this.#isKilled = true;
    }
    await this.#ended;
    started.delete(this);
    return { bySignal };
  }
}

function hasMembers(group: number): boolean {
  try {
    return process.kill(-group, 0);
  } catch {
    return false;
  }
}
