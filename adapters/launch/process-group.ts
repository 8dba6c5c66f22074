/**
 * A command that runs with everything it starts in one process group, so that a wrapper script and its broker end together.
 *
 * Units   times are real milliseconds.
 * Errors  a command that cannot be started has ended at once: `end` says why.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import type { Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { type CancelCleanup, cleanUpAtExit } from '../../reference/hosts/node/launch/cleanup.ts';
import type { OutputLog } from '../common/output-log.ts';
import { livingStates, untilStopped } from '../common/process-states.ts';
import { exitText, scriptFault } from './script-fault.ts';

const keptOutput = 64 * 1024;
const pollMs = 20;
/** The time to wait for remaining output after the process has ended. */
const lastOutputMs = 500;
/** A process may be out of reach of SIGKILL, for example one of another user. */
const longestKillMs = 20_000;

/** The input of the command. */
export interface GroupOptions {
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
  /** The first line of its standard input, which stays open until it is stopped. */
  readonly firstLine: string;
  /** Receives standard output, which is otherwise kept with standard error. */
  readonly onOutput?: (chunk: Buffer) => void;
  /** Receives each line of the kept output, without its newline. */
  readonly onLine?: (line: string) => void;
}

/** The command and its children. */
export class ProcessGroup {
  readonly #child: ChildProcess;
  readonly #ended: Promise<void>;
  readonly #cancelCleanup: CancelCleanup | undefined;
  #end: string | undefined;
  #output = '';
  /** Whether all processes have closed the output of the command. */
  #isOutputClosed = false;
  /** Once the group is empty, another one may get its id. */
  #isEmpty = false;
  #isKilled = false;
  #listing: Promise<void> | undefined;

  constructor(argv: readonly string[], { cwd, env, firstLine, onOutput, onLine }: GroupOptions) {
    this.#child = spawn(argv[0]!, argv.slice(1), {
      cwd,
      env,
      detached: true,
      stdio: ['pipe', 'pipe', 'pipe'],
    });
    const { pid } = this.#child;
    this.#cancelCleanup = pid === undefined ? undefined : cleanUpAtExit({ pid: -pid, signal: 'SIGKILL' });
    const keep = (chunk: Buffer): void => {
      this.#output = (this.#output + chunk.toString('utf8')).slice(-keptOutput);
    };
    this.#child.stdout!.on('data', onOutput ?? keep);
    this.#child.stderr!.on('data', keep);
    if (onLine) for (const output of [this.#child.stdout!, this.#child.stderr!]) readLines(output, onLine);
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
        if (pid !== undefined && !hasMembers(pid)) void this.#cancelCleanup?.();
        resolve();
      });
      this.#child.on('error', (error: NodeJS.ErrnoException) =>
        end(`cannot be started (${error.code ?? error.message}) in ${cwd}${scriptFault(argv, cwd)}`),
      );
      this.#child.on('exit', (code, signal) =>
        end(signal ? `ended by ${signal}` : exitText(code, argv, cwd)),
      );
    });
  }

  get pid(): number | undefined {
    return this.#child.pid;
  }

  passOutputTo(log: OutputLog, isNode = true): void {
    log.follow(this.#child, isNode);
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
    if (hasMembers(pid)) this.#listing ??= this.#listMembers(pid);
    else this.#isEmpty = true;
    return !this.#isEmpty;
  }

  /** A signal also finds processes that have ended and were not collected. */
  async #listMembers(pid: number): Promise<void> {
    const states = await livingStates('pgid', pid);
    this.#isEmpty ||= states === undefined ? this.#isOutputClosed || this.#isKilled : states.length === 0;
    this.#listing = undefined;
  }

  /** How the command ended, with its output; `undefined` while one of its processes runs. */
  async end(): Promise<string | undefined> {
    if (this.running) await this.#listing;
    if (this.running) return undefined;
    await this.#ended;
    return this.#end;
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
      this.#child.kill(name); // The group has ended in between, or the system has no groups.
    }
  }

  /** Freezes the whole group; returns once it is paused. */
  async pause(): Promise<void> {
    this.signal('SIGSTOP');
    if (this.running) await untilStopped('pgid', this.#child.pid!);
  }

  /** Ends the whole group; `bySignal` says whether SIGKILL was needed. If that fails too, it stays `running`. */
  async stop(how: 'clean' | 'kill', graceMs: number): Promise<{ bySignal: boolean }> {
    const deadline = performance.now() + (how === 'kill' ? 0 : graceMs);
    if (how === 'clean') {
      this.signal('SIGTERM');
      this.#child.stdin!.end();
    }
    while (this.running && performance.now() < deadline) await sleep(pollMs);
    const bySignal = this.running;
    const killDeadline = performance.now() + longestKillMs;
    while (this.running && performance.now() < killDeadline) {
      this.signal('SIGKILL');
      await sleep(pollMs);
      this.#isKilled = true;
    }
    if (!this.running) await this.#ended;
    // A process that has survived, or left the group, must not keep the runner from exiting.
    for (const pipe of this.#child.stdio) pipe?.destroy();
    this.#child.unref();
    await this.#cancelCleanup?.();
    return { bySignal };
  }
}

/** Unlike `readline`, it limits the memory for a line that never ends. */
function readLines(output: Readable, onLine: (line: string) => void): void {
  let rest = '';
  output.on('data', (chunk: Buffer) => {
    const lines = (rest + chunk.toString('utf8')).split('\n');
    rest = lines.pop()!.slice(0, keptOutput);
    for (const line of lines) onLine(line);
  });
}

function hasMembers(group: number): boolean {
  try {
    return process.kill(-group, 0);
  } catch {
    return false;
  }
}
