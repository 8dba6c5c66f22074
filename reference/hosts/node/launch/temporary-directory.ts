/**
 * A temporary directory that is removed however this process ends.
 *
 * Shape   an exit removes it at once. For signals a watcher does: a small process that waits for the end of a pipe, which the system
 *         closes even after SIGKILL. A handler for signals would change how the user's process ends.
 * Errors  those of the file system. Without a watcher, as in an image without a shell, a signal leaves the directory.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

export interface TemporaryDirectory {
  readonly path: string;
  /** Resolves when the directory and its watcher are gone. */
  remove(): Promise<void>;
}

const WATCH_IN_SHELL = `trap '' HUP INT TERM; read -r line; rm -rf -- "$1"`;
const WATCH_IN_NODE =
  "process.stdin.resume().on('close', () => fs.rmSync(process.argv[1], { recursive: true, force: true, maxRetries: 10 }))";

const watchers = new Map<string, ChildProcess>();

export function temporaryDirectory(prefix: string): TemporaryDirectory {
  const path = mkdtempSync(resolve(join(tmpdir(), prefix)));
  const watcher = startWatcher(path);
  const ended = new Promise((end) => watcher.once('close', end).once('error', end));
  if (watchers.size === 0) process.on('exit', removeAll);
  watchers.set(path, watcher);
  return {
    path,
    async remove() {
      if (watchers.delete(path) && watchers.size === 0) process.off('exit', removeAll);
      try {
        rmSync(path, { recursive: true, force: true });
      } finally {
        watcher.ref();
        if (watcher.pid !== undefined) watcher.kill('SIGKILL');
        await ended;
      }
    },
  };
}

/** For the `stdio` of a child process that uses the directories: after a SIGKILL of this process they stay until the child has ended. */
export const watcherPipes = (): Socket[] =>
  [...watchers.values()].flatMap(({ pid, stdin }) =>
    pid !== undefined && stdin?.writable ? [stdin as Socket] : [],
  );

function startWatcher(path: string): ChildProcess {
  const [program, args] =
    process.platform === 'win32'
      ? [process.execPath, ['-e', WATCH_IN_NODE, path]]
      : ['/bin/sh', ['-c', WATCH_IN_SHELL, 'kafka-tck-cleanup', path]];
  // In a process group of its own it survives Ctrl-C, and a runner that kills the group of a test.
  const watcher = spawn(program, args, {
    detached: true,
    windowsHide: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  watcher.unref();
  (watcher.stdin as Socket | undefined)?.unref();
  return watcher;
}

function removeAll(): void {
  for (const path of watchers.keys())
    try {
      rmSync(path, { recursive: true, force: true });
    } catch {
      // The exit code stays that of the test. The watcher tries again.
    }
}
