/**
 * The outcome of a request that got no response. The other node may still have processed it.
 *
 * Shape   a value, so that the sender has to handle it.
 * Errors  this is the error.
 */
export type DisconnectReason =
  /** No address is known for the node. */
  | 'no address'
  /** The connection or the login was refused. */
  | 'refused'
  /** The connection closed before the response was complete. */
  | 'closed'
  /** The request timed out; the connection was closed. */
  | 'timeout'
  /** The bytes are not a valid response to the request; the connection was closed. */
  | 'malformed';

export class Disconnected {
  readonly reason: DisconnectReason;

  constructor(reason: DisconnectReason) {
    this.reason = reason;
  }
}

export const isDisconnected = (reply: unknown): reply is Disconnected => reply instanceof Disconnected;
