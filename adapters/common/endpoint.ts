/** Describes where a connection goes, and how it is secured. */
import type { Login } from '../../conformance/driver/security/access.ts';

export interface Endpoint extends Login {
  readonly host: string;
  readonly port: number;
  /** The address to which the socket connects instead. TLS still asks for `host`, and checks it. */
  readonly via?: { readonly host: string; readonly port: number };
  /**
   * The node accepts the connection, and answers TLS and the login only later. What is sent meanwhile waits.
   */
  readonly isPaused?: boolean;
  /**
   * How often to connect while the node closes the connection during TLS or the login, as it does above a
   * quota on connections. After that the caller gets a closed connection. Without this it gets an error.
   */
  readonly attempts?: number;
}
