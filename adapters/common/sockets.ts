/**
 * Implements the `wire.*` and `time.*` operations with real sockets, and splits the byte stream into frames.
 *
 * Shape   `locate` returns the address of a node, and how to secure a connection to it.
 * Units   frames are payloads without their four bytes of length.
 * Errors  `CONNECTION_REFUSED`; `CONNECTION_SLOW` if connecting times out; `BAD_FRAME` for an invalid frame
 *         length; `TLS_REFUSED` and `LOGIN_REFUSED`. A closed connection is a value.
 */
import { connect, createServer, type Server, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Operations } from '../../conformance/driver/operations.ts';
import type { Endpoint } from './endpoint.ts';
import { logInOn } from './login.ts';
import { type Handlers, Refused } from './subject.ts';
import { withTls } from './tls.ts';

/** The largest accepted frame. No response is longer, so a larger length is invalid. */
const largestFrameBytes = 256 * 1024 * 1024;
const lengthBytes = 4;
/** The limit for received frames that the case has not read yet. */
const mostFrames = 10_000;
const connectTimeoutMs = 10_000;
const loopback = '127.0.0.1';

/** One connection and what has arrived on it. */
class Line {
  readonly socket: Socket;
  readonly #frames: Uint8Array[] = [];
  #pieces: Buffer[] = [];
  #held = 0;
  /** The number of bytes that the next frame needs. */
  #wanted = lengthBytes;
  /** The size of the frames that were not read yet. */
  #bytes = 0;
  #closed = false;
  #bad: number | undefined;
  #wake: (() => void) | undefined;

  constructor(socket: Socket) {
    this.socket = socket;
    socket.setNoDelay(true);
    socket.on('data', (chunk: Buffer) => this.#take(chunk));
    const closed = (): void => {
      this.#closed = true;
      this.#wake?.();
    };
    socket.on('end', closed);
    socket.on('close', closed);
    socket.on('error', closed);
    this.#closed = socket.destroyed;
  }

  send(bytes: Uint8Array): void {
    if (!this.#closed && this.socket.writable) this.socket.write(bytes);
  }

  async receive(timeoutMs: number): Promise<{ frame: string } | { closed: true } | { timedOut: true }> {
    const deadline = performance.now() + timeoutMs;
    for (;;) {
      const frame = this.#next();
      if (frame) return { frame: Buffer.from(frame).toString('base64') };
      if (this.#bad !== undefined) throw new Refused('BAD_FRAME', `a frame announces ${this.#bad} bytes`);
      if (this.#closed) return { closed: true };
      const left = deadline - performance.now();
      if (left <= 0) return { timedOut: true };
      await this.#somethingWithin(left);
    }
  }

  #somethingWithin(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(done, ms);
      const self = this;
      function done(): void {
        clearTimeout(timer);
        self.#wake = undefined;
        resolve();
      }
      this.#wake = done;
    });
  }

  #take(chunk: Buffer): void {
    if (this.#bad !== undefined) return;
    this.#pieces.push(chunk);
    this.#held += chunk.byteLength;
    if (this.#held < this.#wanted) return;
    this.#cut(Buffer.concat(this.#pieces, this.#held));
    if (this.#frames.length > mostFrames || this.#bytes > largestFrameBytes) this.socket.pause();
    this.#wake?.();
  }

  /** Takes all complete frames from the buffer. */
  #cut(whole: Buffer): void {
    let at = 0;
    this.#wanted = lengthBytes;
    while (whole.byteLength - at >= lengthBytes) {
      const length = whole.readInt32BE(at);
      if (length < 0 || length > largestFrameBytes) {
        this.#bad = length;
        return;
      }
      this.#wanted = lengthBytes + length;
      if (whole.byteLength - at < this.#wanted) break;
      this.#frames.push(new Uint8Array(whole.subarray(at + lengthBytes, at + this.#wanted)));
      this.#bytes += length;
      at += this.#wanted;
      this.#wanted = lengthBytes;
    }
    this.#pieces = [whole.subarray(at)];
    this.#held = whole.byteLength - at;
  }

  /** Stops reading from the socket while too many frames are unread. */
  #next(): Uint8Array | undefined {
    const frame = this.#frames.shift();
    if (frame === undefined) return undefined;
    this.#bytes -= frame.byteLength;
    if (this.socket.isPaused() && this.#frames.length === 0) this.socket.resume();
    return frame;
  }
}

/** A port of the runner, and the connections to it that the case has not accepted yet. */
class Listener {
  readonly #server: Server;
  readonly #lines: Line[] = [];
  #wake: (() => void) | undefined;

  constructor(server: Server) {
    this.#server = server;
    server.on('connection', (socket: Socket) => {
      this.#lines.push(new Line(socket));
      this.#wake?.();
    });
  }

  static async open(): Promise<{ readonly listener: Listener; readonly port: number }> {
    const server = createServer();
    const listener = new Listener(server);
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject).listen(0, loopback, resolve);
    });
    return { listener, port: (server.address() as { port: number }).port };
  }

  async accept(timeoutMs: number): Promise<Line | undefined> {
    if (this.#lines.length === 0) {
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, timeoutMs);
        this.#wake = () => {
          clearTimeout(timer);
          resolve();
        };
      });
    }
    return this.#lines.shift();
  }

  close(): void {
    this.#server.close();
    for (const { socket } of this.#lines.splice(0)) socket.destroy();
  }
}

type Locate = (node: number, opening: Operations['wire.open']['args']) => Endpoint | Promise<Endpoint>;

/** The handlers, and a way to end all connections. */
export interface SocketOperations {
  readonly handlers: Handlers;
  closeAll(): void;
}

/** Creates the handlers for the nodes that `locate` knows. */
export function socketOperations(locate: Locate): SocketOperations {
  const lines = new Map<number, Line>();
  const listeners = new Map<number, Listener>();
  let last = 0;
  const keep = (line: Line): { connection: number } => {
    lines.set(++last, line);
    return { connection: last };
  };
  const lineOf = (connection: number): Line => {
    const line = lines.get(connection);
    if (!line) throw new Refused('NO_SUCH_CONNECTION', `there is no connection ${connection}`);
    return line;
  };
  const handlers: Handlers = {
    'wire.open': async (opening) =>
      keep(await openLine(await locate(opening.node, opening), opening.listener !== undefined)),
    'wire.send': async ({ connection, bytes }) => {
      lineOf(connection).send(Buffer.from(bytes, 'base64'));
      return {};
    },
    'wire.receive': async ({ connection, timeoutMs }) => await lineOf(connection).receive(timeoutMs),
    'wire.close': async ({ connection }) => {
      lines.get(connection)?.socket.destroy();
      lines.delete(connection);
      listeners.get(connection)?.close();
      listeners.delete(connection);
      return {};
    },
    'wire.listen': async () => {
      const { listener, port } = await Listener.open();
      listeners.set(++last, listener);
      return { listener: last, host: loopback, port };
    },
    'wire.accept': async ({ listener, timeoutMs }) => {
      const found = listeners.get(listener);
      if (!found) throw new Refused('NO_SUCH_CONNECTION', `there is no listener ${listener}`);
      const line = await found.accept(timeoutMs);
      return line ? keep(line) : { timedOut: true };
    },
    'time.advance': async ({ ms }) => {
      await sleep(ms);
      return {};
    },
    'time.now': async () => ({ monotonicMs: performance.now(), wallMs: Date.now() }),
  };
  const closeAll = (): void => {
    for (const line of lines.values()) line.socket.destroy();
    for (const listener of listeners.values()) listener.close();
    lines.clear();
    listeners.clear();
  };
  return { handlers, closeAll };
}

/** Connects, and does TLS and the login. With `mayBeRefused` a refused TLS handshake gives a line that is closed. */
async function openLine({ host, port, tls, sasl }: Endpoint, mayBeRefused: boolean): Promise<Line> {
  const mechanism = await sasl?.();
  const socket = await connected(host, port);
  try {
    const line = new Line(tls ? await withTls(socket, { host, port, tls }) : socket);
    if (mechanism) await logInOn(line, mechanism, `${host}:${port}`);
    return line;
  } catch (error) {
    socket.destroy();
    if (mayBeRefused && error instanceof Refused && error.code === 'TLS_REFUSED') return new Line(socket);
    throw error;
  }
}

/** Connects to a node, or throws `CONNECTION_REFUSED` or `CONNECTION_SLOW`. */
export function connected(host: string, port: number): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port, noDelay: true });
    const fail = (why: string, code = 'CONNECTION_REFUSED'): void => {
      socket.destroy();
      reject(new Refused(code, `no connection to ${host}:${port}: ${why}`));
    };
    const timer = setTimeout(
      () => fail(`nothing happened for ${connectTimeoutMs / 1000} s`, 'CONNECTION_SLOW'),
      connectTimeoutMs,
    );
    socket.once('error', (error: NodeJS.ErrnoException) => {
      clearTimeout(timer);
      fail(error.code ?? error.message);
    });
    socket.once('connect', () => {
      clearTimeout(timer);
      socket.removeAllListeners('error');
      resolve(socket);
    });
  });
}
