/**
 * The handlers: `num.io.threads` actors that take requests from the queue, decode them and let the API's own
 * handler decide.
 *
 * Shape   one request per turn. A handler never waits: a request that must wait enters a purgatory and is
 *         answered in a later turn.
 * Errors  a malformed request, or an API or version that is not served, closes the connection without a
 *         response.
 * Source  kafka@1eb7644:core/src/main/scala/kafka/server/KafkaRequestHandler.scala#run
 */
import type { Actor, Now } from '../../core/base/actor.ts';
import type { MonotonicMs } from '../../core/base/ids.ts';
import type { ApiRegistry } from './api-registry.ts';
import type { Request } from './handler.ts';
import { parseRequest } from './parse-request.ts';
import type { QueuedRequest, RequestChannel } from './request-channel.ts';
import { Response } from './response.ts';
import type { SocketServer } from './socket-server.ts';

export interface HandlerPoolOptions {
  readonly channel: RequestChannel;
  readonly server: SocketServer;
  readonly apis: ApiRegistry;
  /** `num.io.threads` */
  readonly handlers: number;
}

/** OURS: handlers never wait, so more would only cost time in each turn. */
const MOST_HANDLERS = 1_000;

/** The actors of the pool. */
export function handlerPool(options: HandlerPoolOptions): Actor[] {
  const length = Math.min(options.handlers, MOST_HANDLERS);
  return Array.from({ length }, (_, index) => new RequestHandler(index, options));
}

class RequestHandler implements Actor {
  readonly name: string;
  readonly #options: HandlerPoolOptions;

  constructor(index: number, options: HandlerPoolOptions) {
    this.name = `request-handler-${index}`;
    this.#options = options;
  }

  hasMail(): boolean {
    return this.#options.channel.size > 0;
  }

  nextDeadline(): MonotonicMs | undefined {
    return undefined;
  }

  /** @requirement PIPE-002 */
  turn(now: Now): void {
    const { channel, server } = this.#options;
    const queued = channel.take();
    if (queued === undefined) return;
    try {
      this.#handle(queued, now);
    } finally {
      server.giveBack(queued);
    }
  }

  /**
   * Passes a frame through the login, decodes it and calls its handler. An unreadable one closes the
   * connection.
   */
  #handle(queued: QueuedRequest, now: Now): void {
    const { server, apis } = this.#options;
    const { connection } = queued;
    // A request whose client has gone is still carried out (PIPE-006); its response is dropped.
    if (connection.state !== 'closed') connection.move('taken');
    if (connection.login?.(queued.frame.bytes, now) === false) return; // AUN-001

    const parsed = parseRequest(queued.frame.bytes, apis);
    if ('unreadable' in parsed) {
      server.drop(connection, parsed.unreadable);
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
    parsed.handler(request as Request<never>, new Response(server, connection, parsed.answers), now);
  }
}
