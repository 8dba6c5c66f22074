/**
 * Runs the vectors of `spec/vectors/zookeeper` on a ZooKeeper server, with the client of the reference
 * broker. Sessions that send other requests than a broker have a plain client.
 *
 *     for (const { title, run } of vectorsOf()) await run(server);
 *
 * Shape   a step names a session, what it asks or does, and everything that it then hears, in order: answers
 *         as objects, events as texts. Only the expected fields are compared. `#1`, `#2` … stand for zxids
 *         that grow in this order, `@a` for the id of session `a`.
 * Errors  what differs is an `AssertionError`.
 */
import { deepStrictEqual, ok } from 'node:assert';
import { globSync, readFileSync } from 'node:fs';
import { createConnection } from 'node:net';
import { basename, join } from 'node:path';
import type { Actor } from '../../reference/core/base/actor.ts';
import { EventLoop } from '../../reference/hosts/node/ports/event-loop.ts';
import { nodeRandom } from '../../reference/hosts/node/ports/node-random.ts';
import { NodeNetwork } from '../../reference/hosts/node/ports/sockets.ts';
import type { ZkCheck, ZkRequest, ZkWrite } from '../../reference/zookeeper/api/zookeeper.ts';
import { parseConnectString } from '../../reference/zookeeper/client/connect-string.ts';
import { ZooKeeperClient } from '../../reference/zookeeper/client/zookeeper-client.ts';
import { PlainClient } from './zookeeper-plain-client.ts';

/** How often a server under test must look for containers to delete. */
export const CONTAINER_CHECK_MS = 200;

/** The server under test. */
export interface VectorServer {
  readonly address: string;
  /** Stops the server and starts it again on the same data and port. */
  restart(): Promise<void>;
  /** How long an event or an answer may take. */
  readonly patienceMs?: number;
}

interface Asked {
  readonly op: string;
  readonly path?: string;
  /** Text; without it the znode has no data. */
  readonly data?: string;
  readonly mode?: string;
  readonly version?: number;
  readonly watch?: boolean;
  readonly operations?: readonly Asked[];
}

interface Step {
  readonly session: string;
  /** `sleep`: the client does nothing any more, until `wake`. `disconnect`: it also loses its connection. */
  readonly do?: 'sleep' | 'wake' | 'disconnect' | 'close' | 'restart';
  readonly ask?: readonly Asked[];
  readonly hears?: readonly unknown[];
}

interface SessionRow {
  readonly file: string;
  readonly title: string;
  /** Its sessions have plain clients. These have no chroot, so the row needs paths of its own. */
  readonly plain?: boolean;
  readonly steps: readonly Step[];
}

const folder = join(import.meta.dirname, '../../spec/vectors/zookeeper');

const sessionRows = (): SessionRow[] =>
  globSync('*.json', { cwd: folder })
    .filter((name) => name !== 'frames.json')
    .sort()
    .flatMap((name) => {
      const { rows } = JSON.parse(readFileSync(join(folder, name), 'utf8')) as { rows: SessionRow[] };
      return rows.map((row) => ({ ...row, file: basename(name, '.json') }));
    });

/** Sessions that are to expire are short. */
const timeoutsMs = { short: 2_000, long: 20_000 };
const PATIENCE_MS = 30_000;

async function runSessions({ file, title, plain, steps }: SessionRow, server: VectorServer): Promise<void> {
  const sessions = new Map<string, Session>();
  const names = new Map<string, unknown>();
  const chroot = `/${file}-${title.replaceAll(/\W+/g, '-')}`;
  try {
    for (const { session: name, do: deed, ask = [], hears } of steps) {
      if (deed === 'restart') {
        await server.restart();
        continue;
      }
      let session = sessions.get(name);
      if (session === undefined) {
        const sleeps = steps.some((step) => step.session === name && step.do === 'sleep');
        session = plain
          ? new PlainSession(server)
          : new BrokerSession(`${server.address}${chroot}`, timeoutsMs[sleeps ? 'short' : 'long'], server);
        sessions.set(name, session);
        await session.hears(1);
        names.set(`@${name}`, session.client.sessionId);
      }
      await session.perform(deed);
      for (const request of ask) session.ask(request);
      if (hears === undefined) continue;
      const heard = await session.hears(hears.length);
      deepStrictEqual(shapedLike(hears, heard, names), hears);
    }
    const zxids = [...names].filter(([name]) => name.startsWith('#')).sort();
    for (const [at, [name, zxid]] of zxids.entries())
      ok(at === 0 || Number(zxid) > Number(zxids[at - 1]![1]), `${name} is higher than the zxid before it`);
    for (const [name, session] of sessions) deepStrictEqual(session.rest, [], `${name} hears nothing more`);
  } finally {
    for (const session of sessions.values()) await session.end();
  }
}

/** A client, and what it has heard since the last step. */
abstract class Session {
  abstract readonly client: Pick<ZooKeeperClient | PlainClient, 'sessionId'> & {
    ask(request: ZkRequest, answered: (answer: object) => void): void;
  };
  readonly #heard: unknown[] = [];
  readonly #patienceMs: number;
  #unanswered = 0;
  #changed: () => void = () => undefined;

  constructor({ patienceMs = PATIENCE_MS }: VectorServer) {
    this.#patienceMs = patienceMs;
  }

  abstract perform(deed: Step['do']): Promise<void>;

  abstract end(): Promise<void>;

  get rest(): readonly unknown[] {
    return this.#heard;
  }

  ask(asked: Asked): void {
    this.#unanswered += 1;
    this.client.ask(requestOf(asked), (answer) => {
      this.#unanswered -= 1;
      this.hear(answer);
    });
  }

  /** The next things that are heard; at least so many, and all answers. */
  async hears(count: number): Promise<unknown[]> {
    const timer = setTimeout(() => this.#changed(), this.#patienceMs);
    const deadline = performance.now() + this.#patienceMs;
    while ((this.#heard.length < count || this.#unanswered > 0) && performance.now() < deadline)
      await new Promise<void>((resolve) => {
        this.#changed = resolve;
      });
    clearTimeout(timer);
    return this.#heard.splice(0);
  }

  protected hear(what: unknown): void {
    this.#heard.push(what);
    this.#changed();
  }
}

/** A session with the client of the reference broker. */
class BrokerSession extends Session {
  readonly client: ZooKeeperClient;
  readonly #network = new NodeNetwork();
  readonly #loop: EventLoop;
  #sleeps = false;

  constructor(address: string, sessionTimeoutMs: number, server: VectorServer) {
    super(server);
    const servers = parseConnectString(address)!;
    const ports = { network: this.#network, random: nodeRandom() };
    const client = new ZooKeeperClient({ name: 'client', ...ports, ...servers, sessionTimeoutMs });
    client.listen({
      connected: (isNew) => this.hear(isNew ? 'new session' : 'connected'),
      disconnected: () => this.hear('disconnected'),
      expired: () => this.hear('expired'),
      watched: ({ type, path }) => this.hear(`${type} ${path}`),
    });
    const actor: Actor = {
      name: client.name,
      hasMail: () => !this.#sleeps && client.hasMail(),
      nextDeadline: () => (this.#sleeps ? undefined : client.nextDeadline()),
      turn: (now) => client.turn(now),
    };
    this.client = client;
    this.#loop = new EventLoop([actor], () => this.#network.flush());
    // Connections come only from this client, so nothing is accepted.
    this.#network.attach(client, () => this.#loop.run());
    this.#loop.run();
  }

  override ask(asked: Asked): void {
    super.ask(asked);
    this.#loop.run();
  }

  async perform(deed: Step['do']): Promise<void> {
    if (deed === 'sleep' || deed === 'disconnect') this.#sleeps = true;
    if (deed === 'disconnect') await this.#network.shutdown();
    if (deed === 'wake') this.#sleeps = false;
    if (deed === 'close') this.client.close(() => this.hear('closed'));
    this.#loop.run();
  }

  async end(): Promise<void> {
    this.#loop.stop();
    await this.#network.shutdown();
  }
}

class PlainSession extends Session {
  readonly client: PlainClient;

  constructor(server: VectorServer) {
    super(server);
    this.client = new PlainClient(server.address, (what) => this.hear(what));
  }

  async perform(deed: Step['do']): Promise<void> {
    if (deed === 'disconnect') this.client.disconnect();
    else if (deed === 'wake') this.client.reconnect();
    else ok(deed === undefined, `a plain client cannot ${deed}`);
  }

  async end(): Promise<void> {
    this.client.disconnect();
  }
}

function requestOf({ operations, data, ...asked }: Asked): ZkRequest {
  if (operations !== undefined)
    return { op: 'multi', operations: operations.map((one) => requestOf(one) as ZkWrite | ZkCheck) };
  const bytes = data === undefined ? null : new TextEncoder().encode(data);
  return { mode: 'persistent', version: -1, ...asked, data: bytes } as unknown as ZkRequest;
}

/**
 * What was heard, reduced to the fields that are expected. Placeholders replace the values that they stand
 * for.
 */
function shapedLike(expected: unknown, heard: unknown, names: Map<string, unknown>): unknown {
  if (typeof expected === 'string' && /^[#@]/.test(expected)) {
    if (!names.has(expected)) names.set(expected, heard);
    return names.get(expected) === heard ? expected : heard;
  }
  if (heard instanceof Uint8Array) return new TextDecoder().decode(heard);
  if (typeof heard === 'bigint') return Number(heard);
  if (Array.isArray(heard) && Array.isArray(expected))
    return heard.map((one, at) => shapedLike(expected[at], one, names));
  if (typeof heard !== 'object' || heard === null || typeof expected !== 'object' || expected === null)
    return heard;
  // `{}` expects a success.
  if ('failed' in heard && !('failed' in expected)) return heard;
  const fields = Object.entries(expected).filter(([name]) => name in heard);
  return Object.fromEntries(
    fields.map(([name, value]) => {
      const found: unknown = Reflect.get(heard, name);
      // Children have no order.
      return [name, shapedLike(value, name === 'children' ? (found as string[]).toSorted() : found, names)];
    }),
  );
}

interface FrameRow {
  readonly title: string;
  readonly sends: readonly string[];
  readonly hears: readonly unknown[];
}

const frameRows = (): FrameRow[] => JSON.parse(readFileSync(join(folder, 'frames.json'), 'utf8')).rows;

/** Sends frames as they are, each after the answer to the one before. */
async function runFrames({ sends, hears }: FrameRow, server: VectorServer): Promise<void> {
  const socket = createConnection(Number(server.address.split(':').at(-1)), '127.0.0.1');
  const heard: unknown[] = [];
  try {
    const frames = sends.map((hex) => Buffer.from(hex.replaceAll(' ', ''), 'hex'));
    socket.write(frames[0]!);
    socket.setTimeout(server.patienceMs ?? PATIENCE_MS, () =>
      socket.destroy(new Error(`only ${JSON.stringify(heard)} came`)),
    );
    let received = Buffer.alloc(0);
    for await (const chunk of socket) {
      received = Buffer.concat([received, chunk]);
      while (received.length >= 4 && received.length >= 4 + received.readInt32BE(0)) {
        const frame = received.subarray(4, 4 + received.readInt32BE(0));
        received = received.subarray(4 + frame.length);
        heard.push(
          heard.length === 0
            ? { timeoutMs: frame.readInt32BE(4) }
            : { xid: frame.readInt32BE(0), errorCode: frame.readInt32BE(12) },
        );
      }
      if (heard.length >= hears.length) break;
      const next = frames[heard.length];
      if (next !== undefined) socket.write(next);
    }
    if (heard.length < hears.length) heard.push('closed');
  } finally {
    socket.destroy();
  }
  deepStrictEqual(heard, hears);
}

/** One vector, ready to run. */
export interface Vector {
  readonly title: string;
  run(server: VectorServer): Promise<void>;
}

/** All vectors, or those of one file. */
export function vectorsOf(path = ''): Vector[] {
  const sessions = sessionRows().map((row) => ({
    title: `${row.file}: ${row.title}`,
    run: (server: VectorServer) => runSessions(row, server),
  }));
  const frames = frameRows().map((row) => ({
    title: `frames: ${row.title}`,
    run: (server: VectorServer) => runFrames(row, server),
  }));
  const file = path === '' ? '' : `${basename(path, '.json')}:`;
  return [...sessions, ...frames].filter(({ title }) => title.startsWith(file));
}
