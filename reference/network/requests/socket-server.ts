/**
 * The network side of the pipeline: splits received bytes into frames, passes one request of each connection
 * at a time to the handlers, and sends the responses.
 *
 * Shape   a `NetworkListener` with three more methods for the host: `readInto` names the buffer for the next
 *         bytes, `expire` says that the delivered bytes are about to be overwritten, and `wrote` that a part
 *         of a long response was sent. A host delivers, lets the actors run, then calls `expire`; a request
 *         that was handled by then was never copied.
 * Units   times are monotonic milliseconds, sizes bytes.
 * Errors  an invalid frame closes its connection without a response, and does not affect other connections.
 * Source  kafka@1eb7644:core/src/main/scala/kafka/network/SocketServer.scala#Processor.run, #Acceptor;
 *         KAFKA-12427
 */
import type { Actor, Now } from '../../core/base/actor.ts';
import { assert } from '../../core/base/assert.ts';
import { later, type MonotonicMs } from '../../core/base/ids.ts';
import type { ConnectionId, Network, NetworkListener, OutgoingPart } from '../../core/ports/network.ts';
import type { Admission, ConnectionRates } from '../../security/quotas/connection-rates.ts';
import { Connection, type Login, type Origin } from './connection.ts';
import { type ConnectionLimits, ConnectionQuotas } from './connection-quotas.ts';
import { FramePool, FrameReader } from './frames.ts';
import type { QueuedRequest, RequestChannel } from './request-channel.ts';
import { ThrottledConnections } from './throttled-connections.ts';

export interface SocketServerOptions {
  readonly network: Network;
  readonly channel: RequestChannel;
  /** `socket.request.max.bytes` */
  readonly maxRequestBytes: number;
  /** `connections.max.idle.ms`; below 0 idle connections stay open. */
  readonly maxIdleMs: number;
  readonly connectionLimits: () => ConnectionLimits;
  readonly connectionRates?: ConnectionRates | undefined;
  /** `socket.listen.backlog.size`: connections that may wait while `max.connections` are open. */
  readonly backlog: number;
  /** What a new connection must do before its requests are served. */
  readonly loginOf?: ((connection: Connection) => Login | undefined) | undefined;
  /** Called with the reason when the server closes a connection; for logs only. */
  readonly explain?: ((connection: ConnectionId, reason: string) => void) | undefined;
}

/**
 * Idle connections are checked together, so one may be closed late by up to the limit divided by this number.
 */
const IDLE_GRAIN = 20;

export class SocketServer implements NetworkListener, Actor {
  readonly name = 'socket-server';
  readonly #options: SocketServerOptions;
  readonly #pool = new FramePool();
  readonly #connections = new Map<ConnectionId, Connection>();
  #touched: Connection[] = [];
  #nextIdleCheck: MonotonicMs | undefined = undefined;
  readonly #quotas: ConnectionQuotas;
  /** Connections that are not served yet, the oldest first. */
  readonly #waiting = new Map<ConnectionId, Origin>();
  readonly #throttled = new ThrottledConnections((connection, isRefused) =>
    this.#endThrottle(connection, isRefused),
  );

  constructor(options: SocketServerOptions) {
    const { connectionLimits, network } = options;
    this.#options = options;
    this.#quotas = new ConnectionQuotas(connectionLimits, (host) => network.addressOf?.(host) ?? host);
  }

  get connectionCount(): number {
    return this.#connections.size;
  }

  /** Buffers the received bytes, and queues the next complete request unless the connection is muted. */
  received(id: ConnectionId, bytes: Uint8Array): void {
    const connection = this.#connections.get(id);
    if (connection === undefined) return;
    connection.add(bytes);
    if (connection.state === 'reading') {
      this.#touch(connection); // PIPE-007: bytes after an unanswered request are not read yet.
      this.#queueNextFrame(connection);
    }
    if (connection.restBorrowed) this.#behind.push(connection);
  }

  /**
   * Queues the next complete frame of the buffered bytes, and mutes the connection. An invalid size closes
   * it.
   */
  #queueNextFrame(connection: Connection): void {
    const chunk = connection.rest!;
    const borrowed = connection.restBorrowed;
    const taken = connection.reader.take(chunk, connection.restPosition);
    connection.restPosition = connection.reader.position;
    if (taken === 'refused') {
      this.drop(connection, 'the frame is larger than its limit, or its size is negative');
      return;
    }

    if (connection.restPosition === chunk.length) {
      connection.rest = undefined;
      connection.restBorrowed = false;
    }
    if (taken === 'incomplete') return;

    connection.move('frame');
    const request: QueuedRequest = { connection, frame: taken, borrowed: borrowed && taken.inPlace };
    if (request.borrowed) this.#borrowed.push(request);
    // PIPE-003: with a full queue it waits, and its connection reads nothing meanwhile.
    this.#options.channel.offer(request);
  }

  /**
   * Sends the response, or releases its parts if the connection is closed. The connection is unmuted
   * `throttleMs` after the last byte was handed to the transport.
   */
  reply(connection: Connection, parts: readonly OutgoingPart[], throttleMs = 0): void {
    if (connection.state === 'closed') {
      for (const part of parts) if (!(part instanceof Uint8Array)) part.release(); // PIPE-006: dropped.
      return;
    }
    // PIPE-008: a slow client delays only its own connection.
    connection.throttleMs = throttleMs;
    connection.move('answer');
    this.#options.network.send(connection.id, parts); // PIPE-011
  }

  /** Continues after a response was sent: closes the connection, throttles it, or reads the next request. */
  sent(id: ConnectionId): void {
    const connection = this.#connections.get(id);
    if (connection?.state !== 'answering') return;
    connection.move('sent');
    this.#touch(connection);
    if (connection.closeReason !== undefined) this.drop(connection, connection.closeReason);
    else this.#resumeReadingAfter(connection, connection.throttleMs);
  }

  /** Queues the next buffered request. If there is none, it lets the host read from the connection again. */
  #resumeReading(connection: Connection): void {
    if (connection.rest !== undefined) this.#queueNextFrame(connection);
    if (connection.paused && connection.state === 'reading') {
      connection.paused = false;
      this.#options.network.resume(connection.id);
    }
  }

  /**
   * Admits a new connection. At `max.connections` it waits in the backlog, or is closed if that is full too.
   */
  opened(id: ConnectionId, address: string, listenerName?: string): void {
    const origin = { address, listenerName };
    assert(!this.#connections.has(id), 'a connection opens once');
    const { network, backlog, explain } = this.#options;
    if (!this.#quotas.isFull) this.#admit(id, origin);
    else if (this.#waiting.size < backlog) {
      this.#waiting.set(id, origin); // PIPE-010
      network.pause(id);
    } else {
      explain?.(id, 'max.connections are open and socket.listen.backlog.size more are waiting');
      network.close(id);
    }
  }

  /**
   * Begins to serve a connection, or closes it if its address is at its limit. A connection rate may delay
   * it.
   */
  #admit(id: ConnectionId, origin: Origin): void {
    const { address } = origin;
    const { maxRequestBytes, network, explain } = this.#options;
    if (!this.#quotas.admit(address)) {
      explain?.(id, `${address} has as many connections as max.connections.per.ip allows`); // PIPE-009
      network.close(id);
      return;
    }

    const connection = new Connection(id, origin, new FrameReader(maxRequestBytes, this.#pool));
    connection.login = this.#options.loginOf?.(connection);
    this.#connections.set(id, connection);
    this.#touch(connection);
    const rates = this.#options.connectionRates;
    if (rates?.limits(address, origin.listenerName))
      this.#throttle(connection, (now) => rates.opened(address, origin.listenerName, now));
  }

  /** Mutes the connection for the time that `admission` gives in the next turn. */
  #throttle(connection: Connection, admission: (now: Now) => Admission): void {
    connection.move('throttle');
    this.#throttled.add(connection, admission);
  }

  /** Ends a throttle: reads again, or closes a connection that its connection rate has refused. */
  #endThrottle(connection: Connection, isRefused: boolean): void {
    if (isRefused) {
      this.drop(connection, `${connection.address} connects faster than its connection_creation_rate allows`);
      return;
    }
    connection.move('release');
    this.#resumeReading(connection);
  }

  /**
   * Reads from the connection again after `waitMs`. The throttle time begins now, and not with the next
   * request.
   * @requirement QTA-003 QTA-007
   */
  #resumeReadingAfter(connection: Connection, waitMs: number): void {
    if (waitMs > 0) this.#throttle(connection, () => ({ waitMs, isRefused: false }));
    else this.#resumeReading(connection);
  }

  #admitWaiting(): void {
    for (const [id, origin] of this.#waiting) {
      if (this.#quotas.isFull) return; // PIPE-010
      this.#waiting.delete(id);
      this.#options.network.resume(id);
      this.#admit(id, origin);
    }
  }

  /** Counts a sent part of a long response as activity, so that the connection is not closed as idle. */
  wrote(id: ConnectionId): void {
    const connection = this.#connections.get(id);
    if (connection !== undefined) this.#touch(connection);
  }

  /** Forgets a connection that the host reports as closed, whether it was served or waiting. */
  closed(id: ConnectionId): void {
    const connection = this.#connections.get(id);
    if (connection !== undefined) this.#forget(connection);
    else this.#waiting.delete(id);
  }

  /** Sends a final response. Nothing more is read. */
  replyAndClose(connection: Connection, parts: readonly OutgoingPart[], reason: string): void {
    connection.closeReason = reason;
    this.reply(connection, parts);
  }

  /** Completes a request without a response. The connection is unmuted at once, unless it is throttled. */
  skip(connection: Connection, throttleMs = 0): void {
    if (connection.state === 'closed') return;
    connection.move('nothing');
    this.#resumeReadingAfter(connection, throttleMs);
  }

  /** Closes the connection without a response. @requirement WIRE-015 */
  drop(connection: Connection, reason: string): void {
    if (connection.state === 'closed') return;
    this.#options.explain?.(connection.id, reason);
    this.#forget(connection);
    this.#options.network.close(connection.id); // WIRE-013: only this connection.
  }

  hasMail(): boolean {
    if (this.#touched.length > 0 || this.#throttled.hasMail()) return true;
    // max.connections was changed.
    return this.#quotas.excess > 0 || (this.#waiting.size > 0 && !this.#quotas.isFull);
  }

  nextDeadline(): MonotonicMs | undefined {
    const released = this.#throttled.nextDeadline();
    const idle = this.#nextIdleCheck;
    return released === undefined || (idle !== undefined && idle < released) ? idle : released;
  }

  /**
   * Ends due throttles, notes which connections were active, enforces `max.connections`, and closes idle
   * ones.
   */
  turn(now: Now): void {
    this.#throttled.turn(now);
    for (const connection of this.#touched) {
      connection.touched = false;
      connection.lastActiveAt = now.monotonicMs;
    }
    this.#touched.length = 0;

    if (this.#quotas.excess > 0) this.#closeExcess();
    else this.#admitWaiting();

    if (this.#options.maxIdleMs < 0) return;
    if (this.#nextIdleCheck === undefined) {
      if (this.#connections.size > 0) this.#nextIdleCheck = later(now.monotonicMs, this.#options.maxIdleMs);
    } else if (now.monotonicMs >= this.#nextIdleCheck) this.#closeIdle(now.monotonicMs);
  }

  /** Closes the connections above a lowered `max.connections`, those that have been idle longest first. */
  #closeExcess(): void {
    const oldestFirst = [...this.#connections.values()].sort((a, b) => a.lastActiveAt - b.lastActiveAt);
    for (const connection of oldestFirst.slice(0, this.#quotas.excess)) {
      this.drop(connection, 'more connections than max.connections allows'); // PIPE-010
    }
  }

  /** Closes the connections that were idle for `connections.max.idle.ms`, and schedules the next check. */
  #closeIdle(now: MonotonicMs): void {
    const { maxIdleMs } = this.#options;
    let next: number = Number.MAX_SAFE_INTEGER;
    for (const connection of [...this.#connections.values()]) {
      // PIPE-007: neither a waiting request nor a response that the client does not read counts as activity.
      const idleAt = connection.lastActiveAt + maxIdleMs;
      // WIRE-014: the same holds for a frame that was begun and not finished.
      if (idleAt <= now) this.drop(connection, 'idle for connections.max.idle.ms');
      else next = Math.min(next, idleAt);
    }

    const soonest = later(now, Math.ceil(maxIdleMs / IDLE_GRAIN));
    this.#nextIdleCheck =
      this.#connections.size === 0 ? undefined : later(now, Math.max(next, soonest) - now);
  }

  /** Marks the connection as active, so that the next turn restarts its idle time. */
  #touch(connection: Connection): void {
    if (connection.touched) return;
    connection.touched = true;
    this.#touched.push(connection);
  }

  /** Releases the state and the quota of a closed connection, and admits waiting ones. */
  #forget(connection: Connection): void {
    connection.move('close');
    connection.reader.drop();
    connection.rest = undefined;
    connection.restBorrowed = false;
    this.#connections.delete(connection.id);
    this.#throttled.forget(connection);
    this.#quotas.leave(connection.address);
    this.#admitWaiting();
  }

  // FAST PATH: the members below let a request use the host's read buffer without a copy. A port that copies
  // each frame, and does not read from a muted connection, can omit them and the flags for borrowed bytes.

  /** Requests whose frame is a view into the host's read buffer. */
  #borrowed: QueuedRequest[] = [];
  /** Connections whose buffered bytes are a view into the host's read buffer. */
  #behind: Connection[] = [];

  /** Releases the buffer of a frame after its handler is done with it. */
  giveBack(request: QueuedRequest): void {
    request.borrowed = false;
    if (request.frame.pooled !== undefined) this.#pool.release(request.frame.pooled);
  }

  /** Where the host should read the next bytes of this connection, when a large frame has begun. */
  readInto(id: ConnectionId): Uint8Array | undefined {
    const connection = this.#connections.get(id);
    return connection?.state === 'reading' ? connection.reader.wants() : undefined;
  }

  /**
   * Copies the bytes that are still needed, because the host is about to overwrite those of earlier
   * `received` calls. It also pauses the connections that have such bytes buffered.
   */
  expire(): void {
    for (const request of this.#borrowed) {
      if (!request.borrowed) continue;
      request.frame = { bytes: new Uint8Array(request.frame.bytes), inPlace: false, pooled: undefined };
      request.borrowed = false;
    }
    this.#borrowed.length = 0;

    for (const connection of this.#behind) {
      if (connection.rest === undefined || connection.state === 'closed') continue;
      connection.keepRest();
      if (!connection.paused) {
        connection.paused = true;
        this.#options.network.pause(connection.id); // The client keeps sending while it is muted.
      }
    }
    this.#behind.length = 0;
  }
}
