/**
 * A thread that freezes a process group when a file is created, renamed or deleted below a directory. The
 * main thread is busy with clients, and would react only after the node's next steps.
 */
import { lstatSync, readdirSync, watch } from 'node:fs';
import { join, relative } from 'node:path';
import { parentPort, workerData } from 'node:worker_threads';

export interface WatchOrder {
  readonly directory: string;
  readonly processGroup: number;
  /** The kinds of events that do not freeze the node. */
  readonly ignoredKinds: readonly string[];
}

export interface FileEvent {
  /** The same for all files whose names differ only in numbers and ids, and for all directories. */
  readonly kind: string;
  readonly text: string;
}

const { directory, processGroup, ignoredKinds } = workerData as WatchOrder;
let hasFrozen = false;

/** Ignores that a file, or the node itself, has vanished during the work. */
function unlessGone(work: () => void): void {
  try {
    work();
  } catch (error) {
    if (!['ENOENT', 'ENOTDIR', 'ESRCH'].includes((error as NodeJS.ErrnoException).code!)) throw error;
  }
}

/**
 * Freezes the process group and reports the event, unless its kind is ignored. A new directory whose event is
 * ignored is watched too.
 */
function onRename(folder: string, name: string): void {
  const path = join(folder, name);
  const stats = lstatSync(path, { throwIfNoEntry: false });
  const change = stats ? 'appeared' : 'vanished';
  const pattern = stats?.isDirectory() ? '/' : name.replace(/[\da-f-]*\d[\da-f-]*/gi, '#');
  const kind = `${pattern} ${change}`;

  if (!ignoredKinds.includes(kind)) {
    process.kill(-processGroup, 'SIGSTOP');
    hasFrozen = true;
    parentPort!.postMessage({ kind, text: `${relative(directory, path)} ${change}` } satisfies FileEvent);
  } else if (stats?.isDirectory()) watchBelow(path);
}

/** Watches each directory by itself, because on Linux a recursive watch reports events late. */
function watchBelow(folder: string): void {
  watch(folder, (type, name) => {
    if (type === 'rename' && name !== null && !hasFrozen) unlessGone(() => onRename(folder, name));
  });

  for (const entry of readdirSync(folder, { withFileTypes: true }))
    if (entry.isDirectory()) unlessGone(() => watchBelow(join(folder, entry.name)));
}

unlessGone(() => watchBelow(directory));
parentPort!.postMessage(undefined);
