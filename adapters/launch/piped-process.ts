/**
 * Starts a process, in a group of its own, whose standard streams are pipes. Node.js would give it sockets,
 * which Linux cannot open as /dev/stdout, /dev/stderr or /dev/stdin.
 *
 * Errors  none: on other systems, and where no named pipe can be made, the process gets the sockets.
 */

import { type ChildProcess, type SpawnOptions, spawn, spawnSync } from 'node:child_process';
import { closeSync, constants, openSync } from 'node:fs';
import { Socket } from 'node:net';
import { join } from 'node:path';
import {
  type TemporaryDirectory,
  temporaryDirectory,
} from '../../reference/hosts/node/launch/temporary-directory.ts';

export interface PipedProcess {
  readonly child: ChildProcess;
  readonly stdin: Socket;
  readonly stdout: Socket;
  readonly stderr: Socket;
  /** The process has ended, and all processes have closed its outputs. */
  readonly closed: Promise<unknown>;
}

/** File descriptors. */
type Pipe = Record<'read' | 'write', number>;

/** Enough for 27 processes. Each call of `mkfifo` blocks the runner. */
const pipesAtOnce = 81;
const sparePipes: Pipe[] = [];

/**
 * Starts the program in a process group of its own, with real pipes as its standard streams where possible.
 */
export function spawnPiped(
  [program = '', ...args]: readonly string[],
  options: Pick<SpawnOptions, 'cwd' | 'env'>,
): PipedProcess {
  const [input, output, errors] = process.platform === 'linux' ? takePipes() : [];
  if (!input || !output || !errors) {
    const child = spawn(program, args, { ...options, detached: true });
    const [stdin, stdout, stderr] = child.stdio as unknown as [Socket, Socket, Socket];
    return { child, stdin, stdout, stderr, closed: untilClosed(child) };
  }

  const stdio = [input.read, output.write, errors.write];
  const child = spawn(program, args, { ...options, detached: true, stdio });
  for (const fd of stdio) closeSync(fd);

  const stdin = new Socket({ fd: input.write, readable: false });
  const stdout = new Socket({ fd: output.read, writable: false });
  const stderr = new Socket({ fd: errors.read, writable: false });
  child.once('exit', () => stdin.destroy()).once('error', () => stdin.destroy());
  return { child, stdin, stdout, stderr, closed: Promise.all([child, stdout, stderr].map(untilClosed)) };
}

const untilClosed = (emitter: NodeJS.EventEmitter): Promise<unknown> =>
  new Promise((resolve) => emitter.once('close', resolve));

/** Takes three pipes for the standard streams. Returns none if they cannot be created. */
function takePipes(): Pipe[] {
  if (sparePipes.length === 0) sparePipes.push(...openPipes());
  return sparePipes.splice(0, 3);
}

function openPipes(): Pipe[] {
  let folder: TemporaryDirectory;
  try {
    folder = temporaryDirectory('ktck-pipes-');
  } catch {
    return [];
  }
  try {
    const paths = Array.from({ length: pipesAtOnce }, (_, at) => join(folder.path, String(at)));
    return spawnSync('mkfifo', paths, { stdio: 'ignore' }).status === 0 ? paths.map(openPipe) : [];
  } finally {
    void folder.remove();
  }
}

function openPipe(path: string): Pipe {
  // Opening one end waits until the other one is open.
  const both = openSync(path, constants.O_RDWR);
  const pipe = { read: openSync(path, constants.O_RDONLY), write: openSync(path, constants.O_WRONLY) };
  closeSync(both);
  return pipe;
}
