/**
 * A ZooKeeper server for Kafka's brokers: one server without an ensemble, and without access control.
 *
 *     const server = ZooKeeperServer.start({ ports, directory }, now);
 *     if ('refused' in server) …                      // a sentence
 *
 * Shape   an actor. A turn carries out all requests that have come, syncs what they changed, and then sends
 *         their answers and the events.
 * Units   milliseconds and bytes.
 * Errors  `DiskFault` ends the server, as its log must have every transaction.
 * Source  zookeeper@release-3.8.4:zookeeper-server/src/main/java/org/apache/zookeeper/server/ZooKeeperServer.java,
 *         NIOServerCnxn.java
 */
import type { Actor, Now } from '../../core/base/actor.ts';
import { earliest, later, type MonotonicMs } from '../../core/base/ids.ts';
import type { Digest } from '../../core/ports/codecs.ts';
import type { Disk } from '../../core/ports/disk.ts';
import type { ConnectionId, Network, PeerListener } from '../../core/ports/network.ts';
import type { Random } from '../../core/ports/random.ts';
import { MalformedMessage } from '../../core/protocol/malformed.ts';
import { Reader } from '../../core/protocol/reader.ts';
import { type Transaction, ZkDatabase, type ZkSession } from '../tree/zk-database.ts';
import { errorCodeOf } from '../wire/error-codes.ts';
import type { ValueOf } from '../wire/jute.ts';
import * as messages from '../wire/messages.ts';
import { answerToWord } from './admin-words.ts';
import { type Answer, answerTo } from './request-handlers.ts';
import { type Received, ServerConnection } from './server-connection.ts';
import { SessionTracker } from './session-tracker.ts';
import { DamagedLog, TransactionLog } from './transaction-log.ts';

export interface ZooKeeperServerOptions {
  readonly ports: {
    readonly disk: Disk;
    readonly network: Network;
    readonly random: Random;
    readonly digest: Digest;
  };
  /** An existing directory that only this server uses. */
  readonly directory: string;
  /** ZooKeeper's `tickTime`: a session lasts from 2 to 20 of them without a sign of life. */
  readonly tickMs?: number;
  /** ZooKeeper's `maxSessionTimeout`; by default 20 ticks. */
  readonly maxSessionTimeoutMs?: number | undefined;
  /** ZooKeeper's `jute.maxbuffer`: larger requests close their connection. */
  readonly maxRequestBytes?: number;
  /** ZooKeeper's `znode.container.checkIntervalMs`: how often it deletes the containers that were emptied. */
  readonly containerCheckMs?: number | undefined;
  /**
   * Is called before a request is refused because it needs a feature of Apache ZooKeeper that this server
   * does not have.
   */
  readonly onLackedFeature?: ((feature: string) => void) | undefined;
}

const TICK_MS = 2_000;
const MAX_REQUEST_BYTES = 0xf_ffff;
const CONTAINER_CHECK_MS = 60_000;
const PASSWORD_BYTES = 16;
/** A client that does not read its answers is not read either. */
const MOST_UNSENT_BYTES = 8 * 1024 * 1024;
/** So long a connection may take to open a session, and to read its last answers. */
const SESSIONLESS_MS = 10_000;

type Mail = readonly [connection: ServerConnection, received: Received | 'opened' | 'closed'];

export class ZooKeeperServer implements Actor, PeerListener {
  readonly name = 'zookeeper';
  readonly #options: ZooKeeperServerOptions;
  readonly #database: ZkDatabase;
  readonly #log: TransactionLog;
  readonly #lock: { release(): void };
  readonly #sessions = new SessionTracker();
  readonly #connections = new Map<ConnectionId, ServerConnection>();
  #mail: Mail[] = [];
  /** Not on disk yet. */
  readonly #committed: Transaction[] = [];
  /** `undefined` while there is no container. */
  #nextContainerCheck: MonotonicMs | undefined;

  static start(options: ZooKeeperServerOptions, now: Now): ZooKeeperServer | { readonly refused: string } {
    const { ports, directory } = options;
    const lock = ports.disk.lock(`${directory}/.lock`);
    if (lock === undefined) return { refused: `another process uses the ZooKeeper data in ${directory}` };
    try {
      return new ZooKeeperServer(options, lock, now);
    } catch (error) {
      lock.release();
      if (error instanceof DamagedLog) return { refused: error.message };
      throw error;
    }
  }

  private constructor(options: ZooKeeperServerOptions, lock: { release(): void }, now: Now) {
    this.#options = options;
    this.#lock = lock;
    this.#database = new ZkDatabase((transaction) => this.#committed.push(transaction));
    this.#log = TransactionLog.open({ ...options.ports, directory: options.directory }, this.#database);
    for (const { id, timeoutMs } of this.#database.sessions.values())
      this.#sessions.track(id, timeoutMs, now.monotonicMs);
    this.#checkContainers(now);
  }

  /** Simulations look into it. */
  get database(): ZkDatabase {
    return this.#database;
  }

  get connectionCount(): number {
    return this.#connections.size;
  }

  /** Sessions stay, and their clients can continue them after the next start. */
  close(): void {
    this.#log.close();
    this.#lock.release();
  }

  opened(id: ConnectionId): void {
    const limit = this.#options.maxRequestBytes ?? MAX_REQUEST_BYTES;
    const connection = new ServerConnection(id, limit);
    this.#connections.set(id, connection);
    this.#mail.push([connection, 'opened']);
  }

  readInto(id: ConnectionId): Uint8Array | undefined {
    return this.#connections.get(id)?.wants();
  }

  received(id: ConnectionId, bytes: Uint8Array): void {
    const connection = this.#connections.get(id);
    if (connection === undefined || connection.isEnding) return;
    for (const received of connection.take(bytes)) this.#mail.push([connection, received]);
  }

  expire(): void {
    // No view is kept: frames are copies.
  }

  sent(id: ConnectionId): void {
    const connection = this.#connections.get(id);
    if (connection === undefined) return;
    if (connection.unsentBytes > MOST_UNSENT_BYTES) this.#options.ports.network.resume(id);
    connection.unsentBytes = 0;
    if (connection.isEnding && connection.output.length === 0) this.#close(connection);
  }

  closed(id: ConnectionId): void {
    const connection = this.#connections.get(id);
    if (connection === undefined) return;
    this.#connections.delete(id);
    this.#mail.push([connection, 'closed']);
  }

  hasMail(): boolean {
    return this.#mail.length > 0;
  }

  nextDeadline(): MonotonicMs | undefined {
    let nearest = earliest(this.#sessions.nextDeadline(), this.#nextContainerCheck);
    for (const { deadline } of this.#connections.values()) nearest = earliest(nearest, deadline);
    return nearest;
  }

  turn(now: Now): void {
    const mail = this.#mail;
    this.#mail = [];
    for (const [connection, received] of mail) this.#handle(connection, received, now);
    for (const sessionId of this.#sessions.expired(now.monotonicMs)) this.#endSession(sessionId, now);
    this.#checkContainers(now);
    if (this.#committed.length > 0) this.#log.append(this.#committed.splice(0), this.#database);
    for (const connection of [...this.#connections.values()]) {
      if (connection.isEnding) connection.deadline ??= later(now.monotonicMs, SESSIONLESS_MS);
      if (connection.deadline !== undefined && connection.deadline <= now.monotonicMs)
        this.#close(connection);
      else this.#send(connection);
    }
  }

  /** Deletes the emptied containers if their check is due, and schedules the next one. */
  #checkContainers({ monotonicMs, wallMs }: Now): void {
    if (this.#nextContainerCheck !== undefined && this.#nextContainerCheck <= monotonicMs) {
      this.#database.deleteEmptiedContainers(wallMs);
      this.#nextContainerCheck = undefined;
    }
    if (this.#database.znodes.hasContainers)
      this.#nextContainerCheck ??= later(monotonicMs, this.#options.containerCheckMs ?? CONTAINER_CHECK_MS);
  }

  #handle(connection: ServerConnection, received: Mail[1], now: Now): void {
    if (received === 'closed') this.#database.removeWatches(connection.watcher);
    else if (received === 'opened') connection.deadline = later(now.monotonicMs, SESSIONLESS_MS);
    else if (connection.isEnding) return;
    else if (received === 'refused') connection.isEnding = true;
    else if ('word' in received) {
      const text = answerToWord(received.word, this.#database, this.connectionCount);
      connection.output.push(new TextEncoder().encode(text));
      connection.isEnding = true;
    } else if (connection.sessionId === undefined) this.#connect(connection, received.frame, now);
    else this.#answer(connection, connection.sessionId, received.frame, now);
  }

  /** The first frame opens a session or continues one. */
  #connect(connection: ServerConnection, frame: Uint8Array, now: Now): void {
    const reader = new Reader(frame);
    const request = attempt(() => messages.connectRequest.read(reader));
    // ZKT-015: another server is meant if the client has seen changes that are missing here.
    if (request === undefined || request.lastZxidSeen > this.#database.lastZxid) {
      connection.isEnding = true;
      return;
    }
    const { tickMs = TICK_MS, maxSessionTimeoutMs = 20 * tickMs } = this.#options;
    const timeoutMs = Math.min(Math.max(request.timeoutMs, 2 * tickMs), maxSessionTimeoutMs);
    const session = this.#sessionFor(request, timeoutMs, now);
    const answer =
      session === undefined
        ? { timeoutMs: 0, sessionId: 0n, password: new Uint8Array(PASSWORD_BYTES) }
        : { timeoutMs, sessionId: session.id, password: session.password };
    connection.output.push(
      messages.frame((output) => {
        messages.connectResponse.write(output, { protocolVersion: 0, ...answer });
        // Clients since 3.4 ask for a read-only server with one more byte, and expect one more.
        if (reader.at < frame.length) output.bool(false);
      }),
    );
    if (session === undefined) connection.isEnding = true;
    else this.#join(connection, session.id, timeoutMs, now);
  }

  /** `undefined` if the session has ended, or the password is another. */
  #sessionFor(
    { sessionId, password }: ValueOf<typeof messages.connectRequest>,
    timeoutMs: number,
    { wallMs }: Now,
  ): ZkSession | undefined {
    if (sessionId === 0n) {
      const newPassword = this.#options.ports.random.bytes('zookeeper-session', PASSWORD_BYTES);
      return this.#database.openSession(timeoutMs, newPassword, wallMs);
    }
    const session = this.#database.sessions.get(sessionId);
    const isOwner =
      password?.length === PASSWORD_BYTES && session?.password.every((byte, at) => byte === password[at]);
    return isOwner ? session : undefined; // ZKT-007
  }

  /** The session has this connection from now on, and no other. */
  #join(connection: ServerConnection, sessionId: bigint, timeoutMs: number, now: Now): void {
    this.#hangUp(sessionId);
    connection.sessionId = sessionId;
    connection.deadline = undefined;
    this.#sessions.track(sessionId, timeoutMs, now.monotonicMs);
  }

  #answer(connection: ServerConnection, sessionId: bigint, frame: Uint8Array, now: Now): void {
    this.#sessions.touch(sessionId, now.monotonicMs);
    const reader = new Reader(frame);
    const header = attempt(() => messages.requestHeader.read(reader));
    if (header === undefined) {
      connection.isEnding = true;
      return;
    }
    const answer = this.#answerTo(header.type, reader, connection, sessionId, now);
    const errorCode = typeof answer === 'string' ? errorCodeOf(answer) : 0;
    connection.output.push(
      messages.frame((output) => {
        messages.replyHeader.write(output, { xid: header.xid, zxid: this.#database.lastZxid, errorCode });
        if (typeof answer === 'function') answer(output);
      }),
    );
    if (answer === 'auth-failed') connection.isEnding = true;
  }

  #answerTo(code: number, reader: Reader, connection: ServerConnection, sessionId: bigint, now: Now): Answer {
    if (code === messages.opCodes.closeSession) {
      this.#endSession(sessionId, now);
      return () => undefined;
    }
    const { watcher } = connection;
    const lacks = (feature: string): void => this.#options.onLackedFeature?.(feature);
    const context = { database: this.#database, sessionId, watcher, wallMs: now.wallMs, lacks };
    const answer = attempt(() => answerTo(code, reader, context) ?? 'unknown');
    if (answer !== 'unknown') return answer ?? 'marshalling-error'; // ZKT-014
    connection.isEnding = true;
    return 'unimplemented';
  }

  #endSession(sessionId: bigint, now: Now): void {
    this.#database.closeSession(sessionId, now.wallMs);
    this.#sessions.remove(sessionId);
    this.#hangUp(sessionId);
  }

  #hangUp(sessionId: bigint): void {
    for (const connection of this.#connections.values())
      if (connection.sessionId === sessionId) connection.isEnding = true;
  }

  #send(connection: ServerConnection): void {
    const { id, output } = connection;
    if (output.length === 0) {
      if (connection.isEnding && connection.unsentBytes === 0) this.#close(connection);
      return;
    }
    connection.output = [];
    connection.unsentBytes += output.reduce((sum, { length }) => sum + length, 0);
    if (connection.unsentBytes > MOST_UNSENT_BYTES) this.#options.ports.network.pause(id);
    this.#options.ports.network.send(id, output);
  }

  #close({ id }: ServerConnection): void {
    this.#options.ports.network.close(id);
    this.closed(id);
  }
}

/** What was read, or `undefined` if the bytes are malformed. */
function attempt<Value>(read: () => Value): Value | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof MalformedMessage) return undefined;
    throw error;
  }
}
