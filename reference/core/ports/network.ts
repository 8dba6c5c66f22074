/**
 * The network as the core sees it: bytes on ordered connections. The host cuts nothing: framing is a rule of
 * Kafka.
 *
 * Shape   the host delivers `NetworkEvent`s into the node's mailbox and the core answers through `Network`.
 * Units   bytes.
 * Errors  a lost connection is an event, never an exception.
 */
import type { DiskFile } from './disk.ts';

export type ConnectionId = number;

/**
 * Bytes of a file that the host sends without the core ever holding them (Kafka's FileRecords). `release` is
 * called once, when sent or dropped.
 */
export interface FileRegion {
  readonly file: DiskFile;
  readonly position: number;
  readonly length: number;
  release(): void;
}

/** An answer is a list of parts and is never concatenated. */
export type OutgoingPart = Uint8Array | FileRegion;

export interface Network {
  /** Queues parts; `sent` is delivered as an event when the last byte was handed to the transport. */
  send(connection: ConnectionId, parts: readonly OutgoingPart[]): void;
  /** Stops (or resumes) delivery of `received` events of one connection: back-pressure. */
  pause(connection: ConnectionId): void;
  resume(connection: ConnectionId): void;
  close(connection: ConnectionId): void;
  /**
   * The address of the connections from this host, in the same form as in `opened`; `undefined` while a
   * name is looked up. Without this method hosts are compared as they are written.
   */
  addressOf?(host: string): string | undefined;
  /**
   * The verified certificate of the client in DER, once bytes have come over TLS; `undefined` if it has shown
   * none.
   */
  certificateOf?(connection: ConnectionId): Uint8Array | undefined;
}

/** Where a node accepts connections. */
export interface NodeAddress {
  readonly host: string;
  readonly port: number;
}

/** The network of a node that also opens connections to other nodes. */
export interface PeerNetwork extends Network {
  /**
   * Begins to open a connection and returns its id at once. `listener` gets its events: first `opened`, or
   * `closed` when there is nobody at the address. `tlsOf` names the listener whose TLS settings the
   * connection has.
   */
  connect(address: NodeAddress, listener: PeerListener, tlsOf?: string): ConnectionId;
}

/** Events of the connections that this node has opened. */
export interface PeerListener extends NetworkListener {
  /** The buffer for the next bytes of this connection, if it matters where they are read. */
  readInto(connection: ConnectionId): Uint8Array | undefined;
  /** The bytes of earlier `received` calls are about to be overwritten. */
  expire(): void;
}

/**
 * Events of connections, from the host to the core. `bytes` is valid only during the call that delivers it.
 */
export interface NetworkListener {
  /** `listenerName` is that of the listener which has accepted the connection. */
  opened(connection: ConnectionId, remoteAddress: string, listenerName?: string): void;
  received(connection: ConnectionId, bytes: Uint8Array): void;
  sent(connection: ConnectionId): void;
  closed(connection: ConnectionId): void;
}
