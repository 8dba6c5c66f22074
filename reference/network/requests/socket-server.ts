/**
 * How a request gets from its socket to a handler, and its response back.
 *
 *     connections        request queue        handlers         purgatory
 *     read a frame (1) → mute, queue (2)  →   handle (3)   →   wait (4)
 *          ↑                                      ↓               ↓
 *     unmute (6)  ←───────────  respond (5)  ←────┴───────────────┘
 *
 * The invariant: a connection has at most one request in progress. It is *muted* from the moment that a
 * request is read until the response is sent. So its requests take effect and are answered in the order in
 * which they were sent, although any handler may take each of them. Different connections do not wait for
 * each other.
 *
 * Apache Kafka has network threads for steps 1, 2, 5 and 6, each with a queue of responses, and a pool of
 * handler threads for step 3. Here they are actors that take turns on one thread: the host calls `received`
 * and `sent` as a network thread would, and each handler actor calls `handleNext`. A turn is never
 * interrupted, so a handler passes its response straight to the socket, and no queue of responses is needed.
 *
 * `open-connections.ts` admits, throttles and closes connections. The rules are in
 * `spec/text/02-requests.md`.
 *
 * Errors  an invalid frame closes its connection without a response, and does not affect other connections.
 * Source  kafka@4.3.1:core/src/main/scala/kafka/network/SocketServer.scala#Processor.run,
 *         core/src/main/scala/kafka/server/KafkaRequestHandler.scala#run
 */
import type { Now } from '../../core/base/actor.ts';
import type { ConnectionId, NetworkListener, OutgoingPart } from '../../core/ports/network.ts';
import type { ApiRegistry } from './api-registry.ts';
import { BorrowedBytes } from './borrowed-bytes.ts';
import type { Connection } from './connection.ts';
import type { Request } from './handler.ts';
import { type ConnectionOptions, OpenConnections } from './open-connections.ts';
import { parseRequest } from './parse-request.ts';
import type { QueuedRequest, RequestChannel } from './request-channel.ts';
import { Response } from './response.ts';

export interface SocketServerOptions extends ConnectionOptions {
  /** The request queue, which all connections share. */
  readonly channel: RequestChannel;
  readonly apis: ApiRegistry;
}

export class SocketServer implements NetworkListener {
  readonly connections: OpenConnections;
  readonly #options: SocketServerOptions;
  /** FAST PATH: it lets a request use the host's read buffer without a copy. */
  readonly #borrowed: BorrowedBytes;

  constructor(options: SocketServerOptions) {
    this.#options = options;
    this.connections = new OpenConnections(options, (connection) => this.#unmute(connection));
    this.#borrowed = new BorrowedBytes(options.network);
  }

  // ── 1. Read a frame ──

  /**
   * Buffers bytes from the socket. A *frame* is a size of four bytes, and a request of that size. A client
   * may send further frames without waiting; while the connection is muted, they stay in its buffer or in
   * TCP's.
   */
  received(id: ConnectionId, bytes: Uint8Array): void {
    const connection = this.connections.get(id);
    if (connection === undefined) return;
    connection.add(bytes);
    if (!connection.isMuted) {
      this.connections.touch(connection); // PIPE-007: bytes after an unanswered request are not read yet.
      this.#queueNextFrame(connection);
    }
    this.#borrowed.noteRest(connection);
  }

  // ── 2. Mute the connection, and queue the request ──

  /**
   * Queues the next frame of the buffered bytes, if it is complete. An invalid size closes the connection.
   */
  #queueNextFrame(connection: Connection): void {
    const isBorrowed = connection.restBorrowed;
    const frame = connection.takeFrame();
    if (frame === 'incomplete') return;
    if (frame === 'refused') {
      this.drop(connection, 'the frame is larger than its limit, or its size is negative');
      return;
    }

    // No further frame is taken from this connection. Two handlers could otherwise append a producer's
    // batches in the wrong order.
    connection.mute(); // PIPE-001
    const request: QueuedRequest = { connection, frame, borrowed: isBorrowed && frame.inPlace };
    this.#borrowed.noteRequest(request);
    // PIPE-003: if the queue is full, the request waits for a place. Its client gets no error.
    this.#options.channel.offer(request);
  }

  // ── 3. Handle the request ──

  /** The turn of a handler: takes the oldest request from the queue. @requirement PIPE-002 */
  handleNext(now: Now): void {
    const queued = this.#options.channel.take();
    if (queued === undefined) return;
    try {
      this.#handle(queued, now);
    } finally {
      queued.borrowed = false;
      this.connections.releaseFrame(queued.frame);
    }
  }

  /** Passes a frame through the login, decodes it, and calls the handler of its API. */
  #handle(queued: QueuedRequest, now: Now): void {
    const { connection } = queued;
    // A request whose client has gone is still carried out (PIPE-006); its response is dropped.
    if (connection.state !== 'closed') connection.transition('handle');
    if (connection.login?.(queued.frame.bytes, now) === false) return; // AUN-001

    const parsed = parseRequest(queued.frame.bytes, this.#options.apis);
    if ('unreadable' in parsed) {
      this.drop(connection, parsed.unreadable); // The form of its response is not known either.
      return;
    }

    const { apiKey, apiVersion, correlationId, clientId } = parsed.header;
    const request: Request = {
      connection: connection.id,
      apiKey,
      apiVersion,
      correlationId,
      clientId,
      principal: connection.principal,
      clientAddress: connection.address,
      listenerName: connection.listenerName,
      receivedAt: now.monotonicMs,
      frame: queued.frame.bytes,
      body: parsed.body,
    };
    parsed.handler(request as Request<never>, new Response(this, connection, parsed.answers), now);
  }

  // ── 4. Wait ──
  //
  // A handler never blocks, or a few slow requests would stop the broker. If a Produce with acks=all must
  // wait for the followers, or a Fetch for records, the handler leaves the `Response` with an operation in a
  // purgatory (`core/purgatory/purgatory.ts`), and returns. That operation is checked again whenever one of
  // its partitions changes, and responds when it is satisfied or its time is up. Its connection stays muted
  // meanwhile.

  // ── 5. Respond ──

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
    connection.transition('respond');
    this.#options.network.send(connection.id, parts); // PIPE-011
  }

  /** Sends a final response. Nothing more is read. */
  replyAndClose(connection: Connection, parts: readonly OutgoingPart[], reason: string): void {
    connection.closeReason = reason;
    this.reply(connection, parts);
  }

  /** Completes a request that has no response, such as a Produce with acks=0. */
  skip(connection: Connection, throttleMs = 0): void {
    if (connection.state === 'closed') return;
    connection.transition('skip response');
    this.#unmuteAfter(connection, throttleMs);
  }

  /** Closes the connection without a response. */
  drop(connection: Connection, reason: string): void {
    this.connections.drop(connection, reason);
  }

  // ── 6. Unmute the connection ──

  /**
   * Continues when the whole response is sent, and not before: a client that does not read its responses
   * would otherwise fill the broker's memory with them.
   */
  sent(id: ConnectionId): void {
    const connection = this.connections.get(id);
    if (connection?.state !== 'answering') return;
    connection.transition('response sent');
    this.connections.touch(connection);
    if (connection.closeReason !== undefined) this.drop(connection, connection.closeReason);
    else this.#unmuteAfter(connection, connection.throttleMs);
  }

  /**
   * Unmutes the connection now, or after `waitMs` if its client has exceeded a quota.
   * @requirement QTA-003 QTA-007
   */
  #unmuteAfter(connection: Connection, waitMs: number): void {
    if (waitMs > 0) this.connections.throttle(connection, () => ({ waitMs, isRefused: false }));
    else this.#unmute(connection);
  }

  /** Queues the next buffered request. If there is none, it lets the host read from the connection again. */
  #unmute(connection: Connection): void {
    if (connection.rest !== undefined) this.#queueNextFrame(connection);
    if (connection.paused && !connection.isMuted) {
      connection.paused = false;
      this.#options.network.resume(connection.id);
    }
  }

  // ── The other calls of the host ──

  get connectionCount(): number {
    return this.connections.connectionCount;
  }

  opened(id: ConnectionId, address: string, listenerName?: string): void {
    this.connections.opened(id, { address, listenerName });
  }

  closed(id: ConnectionId): void {
    this.connections.closed(id);
  }

  /** Counts a sent part of a long response as activity, so that the connection is not closed as idle. */
  wrote(id: ConnectionId): void {
    const connection = this.connections.get(id);
    if (connection !== undefined) this.connections.touch(connection);
  }

  /** Where the host should read the next bytes of this connection, when a large frame has begun. */
  readInto(id: ConnectionId): Uint8Array | undefined {
    const connection = this.connections.get(id);
    return connection === undefined || connection.isMuted ? undefined : connection.reader.wants();
  }

  /** Notes that the host is about to overwrite the bytes of earlier `received` calls. */
  expire(): void {
    this.#borrowed.expire();
  }
}
