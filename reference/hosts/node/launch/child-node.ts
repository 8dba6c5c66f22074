/**
 * One node of a cluster as a process of its own: `ktck reference` with the arguments of this node.
 *
 * Shape   a process group of its own: Ctrl-C reaches only the parent, which stops one node after the other. A
 *         node ends when its parent ends, since its standard input does.
 * Errors  `StartRefused` if the node does not start; it has said why on standard error.
 */
import { type ChildProcess, type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { quoted } from '../../../../spec/protocol/shell-word.ts';
import { signalAtExit, watcherPipes } from './cleanup.ts';
import { reportOnce } from './settings.ts';
import { type RefusalKind, StartRefused } from './start-refused.ts';

export interface ChildNode<Line> {
  readonly process: ChildProcess;
  /** What it has written when it was ready. */
  readonly line: Line;
}

/** By the exit code of the node. */
const REFUSALS: Readonly<Record<number, RefusalKind>> = { 64: 'config', 65: 'data' };

/** Starts a process and waits for its ready line. The signal ends a process that has not written it. */
export async function startChild<Line>(
  command: readonly string[],
  args: readonly string[],
  signal: AbortSignal,
): Promise<ChildNode<Line>> {
  signal.throwIfAborted();
  const [program = '', ...before] = command;
  const child = spawn(program, [...before, ...args], {
    detached: true,
    stdio: ['pipe', 'pipe', 'pipe', ...watcherPipes()],
  }) as ChildProcessWithoutNullStreams;
  signalAtExit(child, 'SIGCONT'); // A paused node would not see the end of its input.
  child.stdin.on('error', () => undefined); // The node has gone.
  createInterface({ input: child.stderr }).on('line', (text) => {
    if (text.startsWith('Warning: ')) reportOnce(text);
    else process.stderr.write(`${text}\n`);
  });
  const giveUp = (): void => void endChild(child);
  signal.addEventListener('abort', giveUp);
  const line = await Promise.race([
    once(createInterface({ input: child.stdout }), 'line').then(([text]) => String(text)),
    once(child, 'close').then(() => undefined),
  ]);
  signal.removeEventListener('abort', giveUp);
  if (line !== undefined) return { process: child, line: JSON.parse(line) as Line };
  throw new StartRefused(
    REFUSALS[child.exitCode ?? 0] ?? 'unavailable',
    'A node of the cluster did not start.',
  );
}

/** The command that starts the node again, on the port that it has. */
export function commandAgain(command: readonly string[], args: readonly string[], port: number): string {
  const again = args.map((arg, at) => (args[at - 1] === '--port' ? String(port) : arg));
  return [...command, ...again].map(quoted).join(' ');
}

/** Ends the node in good order, also one that was paused, and waits for it. */
export async function endChild(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  const exit = once(child, 'exit');
  if (!child.killed) child.kill('SIGTERM'); // A second one would end the node at once.
  if (process.platform !== 'win32') child.kill('SIGCONT');
  await exit;
}
