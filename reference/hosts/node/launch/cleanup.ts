/**
 * Ends the processes and removes the directories that this process leaves behind, however it ends.
 *
 * Shape   pending cleanups run in reverse order, directories last. An exit runs them at once. For signals a
 *         watcher does: a shell that waits for the end of a pipe, which the system closes even after SIGKILL.
 *         A handler for signals would change how the user's process ends.
 * Errors  none. Without a watcher, as in an image without a shell, a signal leaves everything. On Windows the
 *         watcher only removes directories.
 */

import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import type { Socket } from 'node:net';
import { quoted } from '../../../../spec/protocol/shell-word.ts';

interface CleanupCommand {
  readonly command: string;
  readonly cwd: string;
  /** In addition to the environment of this process. */
  readonly variables: Readonly<Record<string, string>>;
  readonly timeoutMs: number;
}

/** A negative `pid` is a process group. */
export type Cleanup =
  { readonly pid: number; readonly signal: NodeJS.Signals } | { readonly directory: string } | CleanupCommand;

/** Withdraws a cleanup at once. For the last one it resolves when the watcher has ended. */
export type CancelCleanup = () => Promise<void>;

/** Ends the timers of commands, and the children of a command that has timed out. */
const END_OWN_GROUP = 'kill -s KILL -- -$$';
/** Each line sets or unsets one step, and sets the plan that runs all steps. */
const WATCH_IN_SHELL = `newline='
'
trap '' HUP INT TERM
while read -r line; do eval "$line"; done
trap - HUP INT TERM
eval "$plan"
${END_OWN_GROUP}`;
/** Each line lists all directories. */
const WATCH_IN_NODE = `let last = '[]';
readline.createInterface(process.stdin).on('line', (line) => { last = line; }).on('close', () => {
  for (const path of JSON.parse(last)) fs.rmSync(path, { recursive: true, force: true, maxRetries: 10 });
});`;

const isWindows = process.platform === 'win32';
const pending = new Map<string, Cleanup>();
let registered = 0;
let watcher: { readonly child: ChildProcess; readonly ended: Promise<unknown> } | undefined;

export function cleanUpAtExit(cleanup: Cleanup): CancelCleanup {
  const step = `step${++registered}`;
  if (watcher === undefined) startWatcher();
  pending.set(step, cleanup);
  tellWatcher(`${step}=${quoted(scriptOf(cleanup)).replaceAll('\n', `'"$newline"'`)}`);
  return async () => {
    if (withdraw(step) && pending.size === 0) await stopWatcher();
  };
}

/** Sends the signal to a child that still runs when this process ends. */
export function signalAtExit(child: ChildProcess, signal: NodeJS.Signals): void {
  if (child.pid !== undefined) child.once('exit', cleanUpAtExit({ pid: child.pid, signal }));
}

/**
 * For the `stdio` of a child that ends by itself: the watcher keeps the directories until the child has
 * ended.
 */
export const watcherPipes = (): Socket[] => {
  const pipe = watcher?.child.pid === undefined ? undefined : watcher.child.stdio[isWindows ? 0 : 3];
  return pipe && !pipe.destroyed ? [pipe as Socket] : [];
};

const inOrder = (): [step: string, Cleanup][] =>
  [...pending].reverse().sort(([, a], [, b]) => Number('directory' in a) - Number('directory' in b));

function withdraw(step: string): boolean {
  const wasPending = pending.delete(step);
  if (wasPending) tellWatcher(`unset ${step}`);
  return wasPending;
}

function scriptOf(cleanup: Cleanup): string {
  if ('pid' in cleanup) return `kill -s ${cleanup.signal.slice('SIG'.length)} -- ${cleanup.pid}`;
  if ('directory' in cleanup) {
    const remove = `rm -rf -- ${quoted(cleanup.directory)}`;
    // A process that was just killed may still create a file.
    return `read -r line <&3; ${remove} || { sleep 1; ${remove}; }`;
  }
  const { command, cwd, variables, timeoutMs } = cleanup;
  const words = ['env', ...Object.entries(variables).map((entry) => entry.join('=')), 'sh', '-c', command];
  return `(cd ${quoted(cwd)} && exec ${words.map(quoted).join(' ')}) & job=$!
(sleep ${Math.ceil(timeoutMs / 1000)} && kill -s KILL $job) & timer=$!
wait $job
kill -s KILL $timer`;
}

function tellWatcher(change: string): void {
  const plan = inOrder().map(([step]) => `eval "$${step}"`);
  const directories = [...pending.values()].flatMap((each) => ('directory' in each ? [each.directory] : []));
  const line = isWindows ? JSON.stringify(directories) : `${change}; plan=${quoted(plan.join(';'))}`;
  watcher?.child.stdin?.write(`${line}\n`);
}

function startWatcher(): void {
  const [program, args] = isWindows
    ? [process.execPath, ['-e', WATCH_IN_NODE]]
    : ['/bin/sh', ['-c', WATCH_IN_SHELL, 'kafka-tck-cleanup']];
  // In a process group of its own it survives Ctrl-C, and a runner that kills the group of a test.
  const child = spawn(program, args, {
    detached: true,
    windowsHide: true,
    stdio: ['pipe', 'ignore', 'ignore', 'pipe'],
  });
  child.unref();
  for (const pipe of child.stdio ?? []) (pipe as Socket | null)?.on('error', () => undefined).unref();
  watcher = { child, ended: new Promise((end) => child.once('close', end).once('error', end)) };
  process.on('exit', cleanUpNow);
}

async function stopWatcher(): Promise<void> {
  const { child, ended } = watcher!;
  watcher = undefined;
  process.off('exit', cleanUpNow);
  child.ref();
  if (child.pid !== undefined) child.kill('SIGKILL');
  for (const pipe of child.stdio ?? []) pipe?.destroy();
  await ended;
}

function cleanUpNow(): void {
  for (const [step, cleanup] of inOrder()) {
    try {
      if ('pid' in cleanup) process.kill(cleanup.pid, cleanup.signal);
      else if ('directory' in cleanup)
        rmSync(cleanup.directory, { recursive: true, force: true, maxRetries: 5 });
      else runNow(cleanup);
    } catch {
      // The process has ended already, or the directory is in use. The exit code stays as it is.
    }
    // The watcher removes a directory again when all children have ended.
    if (!('directory' in cleanup)) withdraw(step);
  }
}

function runNow(command: CleanupCommand): void {
  // Detached, so that another Ctrl-C does not reach it.
  const options = { detached: true, stdio: 'ignore' } as const;
  spawnSync('/bin/sh', ['-c', `${scriptOf(command)}\n${END_OWN_GROUP}`], options);
}
