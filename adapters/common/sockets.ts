/**
 * Implements the `wire.*` and `time.*` operations with real sockets.
 *
 * Shape   `locate` returns the address of a node, and how to secure a connection to it.
 * Units   frames are payloads without their four bytes of length.
 * Errors  `CONNECTION_REFUSED`; `CONNECTION_SLOW` if connecting times out; those of framed-socket.ts,
 *         tls.ts and login.ts. A closed connection is a value.
 */
import { connect, createServer, type Server, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Operations } from '../../conformance/driver/subject/operations.ts';
import type { Endpoint } from './endpoint.ts';
import { type Channel, FramedSocket } from './framed-socket.ts';
import { SecuredSocket } from './secured-socket.ts';
import { type Handlers, Refused } from './subject.ts';

const connectTimeoutMs = 10_000;
const betweenAttemptsMs = 1_000;
const loopback = '127.0.0.1';

/** A port of the runner, and the connections to it that the case has not accepted yet. */
class Listener {
  readonly #server: Server;
  readonly #channels: FramedSocket[] = [];
  #wake: (() => void) | undefined;

  constructor(server: Server) {
    this.#server = server;
    server.on('connection', (socket: Socket) => {
      this.#channels.push(new FramedSocket(socket));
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

  async accept(timeoutMs: number): Promise<FramedSocket | undefined> {
    if (this.#channels.length === 0) {
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, timeoutMs);
        this.#wake = () => {
          clearTimeout(timer);
          resolve();
        };
      });
    }
    return this.#channels.shift();
  }

  close(): void {
    this.#server.close();
    for (const channel of this.#channels.splice(0)) channel.close();
  }
}

type Locate = (node: number, opening: Operations['wire.open']['args']) => Endpoint | Promise<Endpoint>;

/** The result of `socketOperations`: its handlers, and a way to end all connections. */
export interface SocketOperations {
  readonly handlers: Handlers;
  closeAll(): void;
}

/**
 * Creates the handlers of `wire.*` and `time.*`, on real sockets and in real time. `locate` gives the address
 * of a node.
 */
export function socketOperations(locate: Locate): SocketOperations {
  const channels = new Map<number, Channel>();
  const listeners = new Map<number, Listener>();
  let last = 0;
  const keep = (channel: Channel): { connection: number } => {
    channels.set(++last, channel);
    return { connection: last };
  };
  const channelOf = (connection: number): Channel => {
    const channel = channels.get(connection);
    if (!channel) throw new Refused('NO_SUCH_CONNECTION', `there is no connection ${connection}`);
    return channel;
  };
  const handlers: Handlers = {
    'wire.open': async (opening) =>
      keep(await openChannel(await locate(opening.node, opening), opening.listener !== undefined)),
    'wire.send': async ({ connection, bytes }) => {
      channelOf(connection).send(Buffer.from(bytes, 'base64'));
      return {};
    },
    'wire.receive': async ({ connection, timeoutMs, maxBytes }) =>
      await channelOf(connection).receive(timeoutMs, maxBytes),
    'wire.close': async ({ connection }) => {
      channels.get(connection)?.close();
      channels.delete(connection);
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
      const channel = await found.accept(timeoutMs);
      return channel ? keep(channel) : { timedOut: true };
    },
    'time.advance': async ({ ms }) => {
      await sleep(ms);
      return { monotonicMs: performance.now() };
    },
    'time.now': async () => ({ monotonicMs: performance.now(), wallMs: Date.now() }),
  };
  const closeAll = (): void => {
    for (const channel of channels.values()) channel.close();
    for (const listener of listeners.values()) listener.close();
    channels.clear();
    listeners.clear();
  };
  return { handlers, closeAll };
}

/**
 * Connects, and does TLS and the login. With `mayBeRefused` a refused TLS handshake gives a closed channel.
 */
async function openChannel(endpoint: Endpoint, mayBeRefused: boolean, attempt = 1): Promise<Channel> {
  const { tls, sasl, isPaused, attempts } = endpoint;
  const { host, port } = endpoint.via ?? endpoint;
  const socket = await connected(host, port);
  if (!tls && !sasl) return new FramedSocket(socket);
  const channel = new SecuredSocket(socket, endpoint);
  try {
    if (!isPaused) await channel.ready;
    return channel;
  } catch (error) {
    const code = error instanceof Refused ? error.code : '';
    if (mayBeRefused && code.startsWith('TLS_')) return channel;
    if (attempts === undefined || !code.endsWith('_CLOSED')) throw error;
    if (attempt >= attempts) return channel;
    await sleep(betweenAttemptsMs);
    return await openChannel(endpoint, mayBeRefused, attempt + 1);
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
