/**
 * The connections of a listener: admits them within their limits, throttles them, and closes idle ones.
 *
 * Shape   the actor of the socket server.
 * Units   times are monotonic milliseconds, sizes bytes.
 * Source  kafka@4.3.1:core/src/main/scala/kafka/network/SocketServer.scala#Acceptor; KAFKA-12427
 */
import type { Actor, Now } from '../../core/base/actor.ts';
import { assert } from '../../core/base/assert.ts';
import { later, type MonotonicMs } from '../../core/base/ids.ts';
import type { ConnectionId, Network } from '../../core/ports/network.ts';
import type { Admission, ConnectionRates } from '../../security/quotas/connection-rates.ts';
import { Connection, type Login, type Origin } from './connection.ts';
import { type ConnectionLimits, ConnectionQuotas } from './connection-quotas.ts';
import { type Frame, FramePool, FrameReader } from './frames.ts';
import { ThrottledConnections } from './throttled-connections.ts';

export interface ConnectionOptions {
  readonly network: Network;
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

export class OpenConnections implements Actor {
  readonly name = 'socket-server';
  readonly #options: ConnectionOptions;
  readonly #unmute: (connection: Connection) => void;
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

  constructor(options: ConnectionOptions, unmute: (connection: Connection) => void) {
    this.#unmute = unmute;
    const { connectionLimits, network } = options;
    this.#options = options;
    this.#quotas = new ConnectionQuotas(connectionLimits, (host) => network.addressOf?.(host) ?? host);
  }

  get connectionCount(): number {
    return this.#connections.size;
  }

  get(id: ConnectionId): Connection | undefined {
    return this.#connections.get(id);
  }

  /** Releases the buffer of a frame after its handler is done with it. */
  releaseFrame({ pooled }: Frame): void {
    if (pooled !== undefined) this.#pool.release(pooled);
  }

  /**
   * Admits a new connection. At `max.connections` it waits in the backlog, or is closed if that is full too.
   */
  opened(id: ConnectionId, origin: Origin): void {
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
    this.touch(connection);
    const rates = this.#options.connectionRates;
    if (rates?.limits(address, origin.listenerName))
      this.throttle(connection, (now) => rates.opened(address, origin.listenerName, now));
  }

  /** Mutes the connection for the time that `admission` gives in the next turn. */
  throttle(connection: Connection, admission: (now: Now) => Admission): void {
    connection.transition('throttle');
    this.#throttled.add(connection, admission);
  }

  /** Ends a throttle: reads again, or closes a connection that its connection rate has refused. */
  #endThrottle(connection: Connection, isRefused: boolean): void {
    if (isRefused) {
      this.drop(connection, `${connection.address} connects faster than its connection_creation_rate allows`);
      return;
    }
    connection.transition('end throttle');
    this.#unmute(connection);
  }

  #admitWaiting(): void {
    for (const [id, origin] of this.#waiting) {
      if (this.#quotas.isFull) return; // PIPE-010
      this.#waiting.delete(id);
      this.#options.network.resume(id);
      this.#admit(id, origin);
    }
  }

  /** Forgets a connection that the host reports as closed, whether it was served or waiting. */
  closed(id: ConnectionId): void {
    const connection = this.#connections.get(id);
    if (connection !== undefined) this.#forget(connection);
    else this.#waiting.delete(id);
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
  touch(connection: Connection): void {
    if (connection.touched) return;
    connection.touched = true;
    this.#touched.push(connection);
  }

  /** Releases the state and the quota of a closed connection, and admits waiting ones. */
  #forget(connection: Connection): void {
    connection.transition('close');
    connection.reader.drop();
    connection.rest = undefined;
    connection.restBorrowed = false;
    this.#connections.delete(connection.id);
    this.#throttled.forget(connection);
    this.#quotas.leave(connection.address);
    this.#admitWaiting();
  }
}
