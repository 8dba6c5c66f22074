/**
 * Starts and stops child processes for adapters, and finds free ports.
 *
 * Units   timeouts are real milliseconds.
 * Errors  if a process ends before it is ready, the error contains the end of its output.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { createServer, type Server } from 'node:net';
import { signalAtExit } from '../../reference/hosts/node/launch/cleanup.ts';
import { untilStopped } from './process-states.ts';

const keptOutput = 64 * 1024;

/** A child process. */
export class ManagedProcess {
  readonly child: ChildProcess;
  readonly exited: Promise<string>;
  #output = '';
  #exit: string | undefined;
  #signal: NodeJS.Signals | null = null;

  constructor(
    command: string,
    args: readonly string[],
    options: { cwd?: string; env?: NodeJS.ProcessEnv } = {},
  ) {
    // In a process group of its own it survives Ctrl-C, so that a soak can still read from it.
    const detached = process.platform !== 'win32';
    this.child = spawn(command, args, { ...options, detached, stdio: ['pipe', 'pipe', 'pipe'] });
    signalAtExit(this.child, 'SIGKILL');
    const keep = (chunk: Buffer): void => {
      this.#output = (this.#output + chunk.toString('utf8')).slice(-keptOutput);
    };
    this.child.stderr!.on('data', keep);
    this.child.stdin!.on('error', () => undefined);
    this.exited = new Promise((resolve) => {
      const ended = (how: string): void => {
        this.#exit ??= how;
        resolve(how);
      };
      this.child.on('error', (error) => ended(error.message));
      this.child.on('exit', (code, signal) => {
        this.#signal = signal;
        ended(signal ? `ended by ${signal}` : `ended with code ${code}`);
      });
    });
  }

  /** How it ended, or `undefined` while it runs. */
  get exit(): string | undefined {
    return this.#exit;
  }

  /** Its standard error output since the last call. */
  takeOutput(): string {
    const output = this.#output;
    this.#output = '';
    return output;
  }

  /** The end of its standard error output. */
  get tail(): string {
    return this.#output.trim().split('\n').slice(-3).join(' ').slice(-400);
  }

  /** Adds later standard output to the kept output, after the first line was read. */
  keepStdout(): void {
    this.child.stdout!.on('data', (chunk: Buffer) => {
      this.#output = (this.#output + chunk.toString('utf8')).slice(-keptOutput);
    });
  }

  /** Resolves when its standard error output has this text, and otherwise never. */
  hasSaid(text: string): Promise<void> {
    return new Promise((resolve) => {
      this.child.stderr!.on('data', () => this.#output.includes(text) && resolve());
    });
  }

  /** The first line of standard output. */
  firstLine(timeoutMs: number): Promise<string> {
    return new Promise((resolve, reject) => {
      let text = '';
      const timer = setTimeout(
        () => reject(new Error(`it printed no line within ${timeoutMs / 1000} s`)),
        timeoutMs,
      );
      const take = (chunk: Buffer): void => {
        text += chunk.toString('utf8');
        const end = text.indexOf('\n');
        if (end < 0) return;
        clearTimeout(timer);
        this.child.stdout!.off('data', take);
        this.keepStdout();
        resolve(text.slice(0, end));
      };
      this.child.stdout!.on('data', take);
      void this.exited.then((how) => {
        clearTimeout(timer);
        reject(new Error(`it ${how}: ${this.tail}`));
      });
    });
  }

  /** Freezes the process; returns once it is paused. */
  async pause(): Promise<void> {
    this.child.kill('SIGSTOP');
    await untilStopped('pid', this.child.pid!);
  }

  resume(): void {
    this.child.kill('SIGCONT');
  }

  /** Stops the process; returns whether this signal ended it. */
  async stop(how: 'clean' | 'kill', graceMs: number): Promise<{ bySignal: boolean }> {
    if (this.#exit === undefined) {
      this.child.kill(how === 'kill' ? 'SIGKILL' : 'SIGTERM');
      const timer = setTimeout(() => this.child.kill('SIGKILL'), graceMs);
      await this.exited;
      clearTimeout(timer);
    }
    return { bySignal: this.#signal === 'SIGKILL' };
  }
}

/**
 * The range of ports for nodes. It is below the ports for outgoing connections (from 32,768 on Linux), so
 * that no other process gets the port of a stopped node. For the same reason a process uses all ports before
 * it uses one again, and each process begins elsewhere.
 */
const [lowestPort, highestPort] = [18_000, 32_000];
const stride = 211;
let nextPort = lowestPort + ((process.pid * stride) % (highestPort - lowestPort));

/**
 * Ports are claimed in blocks, so that runs at the same time do not take the ports of each other's stopped
 * nodes. A block belongs to the process that listens on its first port.
 */
const [blockSize, mostBlocks] = [50, 12];
const blocks = new Map<number, Promise<Server | undefined>>();

async function isOwn(port: number): Promise<boolean> {
  const first = port - (port % blockSize);
  const claim = blocks.get(first) ?? listening(first).then((server) => server?.unref());
  blocks.set(first, claim);
  if (!(await claim)) blocks.delete(first);
  for (const [oldest, held] of [...blocks].slice(0, -mostBlocks)) {
    blocks.delete(oldest);
    (await held)?.close();
  }
  return blocks.has(first);
}

const mostInARow = 10;

/**
 * Returns free ports of the loopback interface. Up to ten are consecutive, because some brokers derive their
 * other ports from the first.
 */
export async function freePorts(count: number): Promise<number[]> {
  if (count > mostInARow) return [...(await freePorts(mostInARow)), ...(await freePorts(count - mostInARow))];
  for (let tried = 0; tried < highestPort - lowestPort; tried += count) {
    if (nextPort + count > highestPort) nextPort = lowestPort;
    const ports = Array.from({ length: count }, () => nextPort++);
    if ((await Promise.all(ports.map(isFree))).every(Boolean)) return ports;
  }
  throw new Error(`no port from ${lowestPort} to ${highestPort} is free`);
}

async function isFree(port: number): Promise<boolean> {
  const server = (await isOwn(port)) && (await listening(port));
  if (server) await new Promise((resolve) => server.close(resolve));
  return Boolean(server);
}

/** Opens a server on this port. It returns `undefined` if the port is in use. */
function listening(port: number): Promise<Server | undefined> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy()).once('error', () => resolve(undefined));
    server.listen(port, '127.0.0.1', () => resolve(server));
  });
}
