/**
 * A listener that exists from the start of the broker. Its socket server is created later, and no client
 * connects before that.
 */
import type { ConnectionId, PeerListener } from '../../core/ports/network.ts';
import type { SocketServer } from '../../network/requests/socket-server.ts';

export class LateListener implements PeerListener {
  readonly #server: () => SocketServer | undefined;

  /** `server` returns `undefined` before the logs are open, and after they are closed. */
  constructor(server: () => SocketServer | undefined) {
    this.#server = server;
  }

  get connectionCount(): number {
    return this.#server()?.connectionCount ?? 0;
  }

  opened(connection: ConnectionId, remoteAddress: string, listenerName?: string): void {
    this.#server()?.opened(connection, remoteAddress, listenerName);
  }

  readInto(connection: ConnectionId): Uint8Array | undefined {
    return this.#server()?.readInto(connection);
  }

  received(connection: ConnectionId, bytes: Uint8Array): void {
    this.#server()?.received(connection, bytes);
  }

  expire(): void {
    this.#server()?.expire();
  }

  sent(connection: ConnectionId): void {
    this.#server()?.sent(connection);
  }

  wrote(connection: ConnectionId): void {
    this.#server()?.wrote(connection);
  }

  closed(connection: ConnectionId): void {
    this.#server()?.closed(connection);
  }
}
