/**
 * A command that runs with everything it starts in one process group, so that a wrapper script and its broker
 * end together.
 *
 * Units   times are real milliseconds.
 * Errors  a command that cannot be started has ended at once: `end` says why.
 */

import type { ChildProcess } from 'node:child_process';
import type { Readable } from 'node:stream';
import { StringDecoder } from 'node:string_decoder';
import { setTimeout as sleep } from 'node:timers/promises';
import { type CancelCleanup, cleanUpAtExit } from '../../reference/hosts/node/launch/cleanup.ts';
import type { OutputLog } from '../common/output-log.ts';
import { descendantGroups, livingStates, untilStopped } from '../common/process-states.ts';
import { type PipedProcess, spawnPiped } from './piped-process.ts';
import { exitText, scriptError } from './script-error.ts';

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
  readonly #process: PipedProcess;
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

  /** Starts the command, and has its group killed when the runner exits. */
  constructor(argv: readonly string[], { cwd, env, firstLine, onOutput, onLine }: GroupOptions) {
    this.#process = spawnPiped(argv, { cwd, env });
    const { child, stdin, stdout, stderr, closed } = this.#process;
    const { pid } = child;
    this.#child = child;
    this.#cancelCleanup = pid === undefined ? undefined : cleanUpAtExit({ pid: -pid, signal: 'SIGKILL' });

    const keep = (text: string): void => {
      this.#output = (this.#output + text).slice(-keptOutput);
    };
    if (onOutput) stdout.on('data', onOutput);
    else readText(stdout, keep);
    readText(stderr, keep);
    if (onLine) for (const output of [stdout, stderr]) readLines(output, onLine);

    stdin.on('error', () => undefined); // The command need not read it.
    this.write(firstLine);

    this.#ended = new Promise((resolve) => {
      const end = (how: string): void => {
        this.#end ??= how;
        // A process that left the group may hold the pipes open for good.
        setTimeout(resolve, lastOutputMs).unref();
      };
      void closed.then(() => {
        this.#isOutputClosed = true;
        if (pid !== undefined && !hasMembers(pid)) void this.#cancelCleanup?.();
        resolve();
      });
      this.#child.on('error', (error: NodeJS.ErrnoException) =>
        end(`cannot be started (${error.code ?? error.message}) in ${cwd}${scriptError(argv, cwd)}`),
      );
      this.#child.on('exit', (code, signal) =>
        end(signal ? `ended by ${signal}` : exitText(code, argv, cwd)),
      );
    });
  }

  get pid(): number | undefined {
    return this.#child.pid;
  }

  get exitCode(): number | null {
    return this.#child.exitCode;
  }

  passOutputTo(log: OutputLog, isNode = true): void {
    log.follow(this.#child, isNode, [this.#process.stdout, this.#process.stderr]);
  }

  /** Writes one line to its standard input. */
  write(line: string): void {
    this.#process.stdin.write(`${line}\n`);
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
    if (hasMembers(pid)) this.#listing ??= this.#checkIfEmpty(pid);
    else this.#isEmpty = true;
    return !this.#isEmpty;
  }

  /**
   * Lists the living processes, and marks the group as empty if it has none. A signal cannot show that,
   * because it also finds processes that have ended and were not collected.
   */
  async #checkIfEmpty(pid: number): Promise<void> {
    const states = await livingStates('pgid', pid);
    this.#isEmpty ||= states === undefined ? this.#isOutputClosed || this.#isKilled : states.length === 0;
    this.#listing = undefined;
  }

  /**
   * Returns how the command ended, once its output has been read; `undefined` while one of its processes
   * runs.
   */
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

  /** Returns the recent output, and clears it. */
  takeOutput(): string {
    const output = this.#output;
    this.#output = '';
    return output;
  }

  /** Sends the signal to the whole group, if it still runs. */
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

  /**
   * Ends the whole group, and the descendants that have left it; `bySignal` says whether SIGKILL was needed.
   * If that fails too, it stays `running`.
   */
  async stop(how: 'clean' | 'kill', graceMs: number): Promise<{ bySignal: boolean }> {
    const deadline = performance.now() + (how === 'kill' ? 0 : graceMs);
    // Once a parent has ended, its children cannot be found. A frozen one starts no further child.
    if (how === 'kill') this.signal('SIGSTOP');
    const others = this.running ? await descendantGroups(this.#child.pid!) : [];

    if (how === 'clean') {
      this.signal('SIGTERM');
      this.#process.stdin.end();
    }
    while ((this.running || (await anyLives(others))) && performance.now() < deadline) await sleep(pollMs);

    const bySignal = this.running;
    const killDeadline = performance.now() + longestKillMs;
    while ((this.running || (await anyLives(others))) && performance.now() < killDeadline) {
      this.signal('SIGKILL');
      for (const group of others) signalGroup(group, 'SIGKILL');
      await sleep(pollMs);
      this.#isKilled = true;
    }
    if (!this.running) await this.#ended;

    // A process that has survived, or left the group, must not keep the runner from exiting.
    for (const name of ['stdin', 'stdout', 'stderr'] as const) this.#process[name].destroy();
    this.#child.unref();
    await this.#cancelCleanup?.();
    return { bySignal };
  }
}

/** Passes the stream on as text, also if a character is split between two chunks. */
function readText(output: Readable, onText: (text: string) => void): void {
  const decoder = new StringDecoder();
  output.on('data', (chunk: Buffer) => onText(decoder.write(chunk)));
}

/**
 * Passes on each line of the stream. Unlike `readline`, it limits the memory for a line that never
 * ends.
 */
function readLines(output: Readable, onLine: (line: string) => void): void {
  let rest = '';
  readText(output, (text) => {
    const lines = (rest + text).split('\n');
    rest = lines.pop()!.slice(0, keptOutput);
    for (const line of lines) onLine(line);
  });
  output.on('end', () => rest !== '' && onLine(rest));
}

/** Whether one of the process groups has a living process. */
async function anyLives(groups: readonly number[]): Promise<boolean> {
  const states = await Promise.all(groups.filter(hasMembers).map((group) => livingStates('pgid', group)));
  return states.some((each) => each?.length);
}

const hasMembers = (group: number): boolean => signalGroup(group, 0);

/** Sends the signal to a process group, and returns whether the group has a member. */
function signalGroup(group: number, signal: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(-group, signal);
  } catch {
    return false;
  }
}
