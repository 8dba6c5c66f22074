/**
 * The outcome of a request that got no answer. The other node may have carried it out all the same.
 *
 * Shape   a value, so that whoever asked has to look at it.
 * Errors  this is the error.
 */
export type DisconnectReason =
  /** No address is known for the node. */
  | 'no address'
  /** Nobody accepted the connection, or the login. */
  | 'refused'
  /** The connection ended before the answer was complete. */
  | 'closed'
  /** No answer came in time; the connection was closed. */
  | 'timeout'
  /** The bytes are no answer to the request; the connection was closed. */
  | 'malformed';

export class Disconnected {
  readonly reason: DisconnectReason;

  constructor(reason: DisconnectReason) {
    this.reason = reason;
  }
}

export const isDisconnected = (reply: unknown): reply is Disconnected => reply instanceof Disconnected;
