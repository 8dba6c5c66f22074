/**
 * The faults that ktck injects at the boundaries of a node: its connections, its disk, and the services that
 * it uses, such as ZooKeeper or an object store. They work on any broker, because they need no knowledge of
 * its protocols or files. Only `lost-write-responses` reads ZooKeeper's protocol.
 */

/** The name under which ZooKeeper gets the faults of a service. */
export const zookeeperService = 'ZooKeeper';

/** By kind: its boundary, its name in a summary, and what a timeline says about the node or the service. */
export const boundaryFaults = {
  'held-connection': {
    boundary: 'peer',
    name: 'held connection',
    text: 'has its bytes held back on one connection with another node',
  },
  'held-direction': {
    boundary: 'peer',
    name: 'held direction',
    text: 'has its bytes held back on all open connections with other nodes',
  },
  'reset-connections': {
    boundary: 'peer',
    name: 'reset connection',
    text: 'has connections with other nodes closed in place of some responses',
  },
  'refused-connections': {
    boundary: 'peer',
    name: 'refused connection',
    text: 'has each connection from another node closed at its next request',
  },
  'lost-requests': { boundary: 'service link', name: 'lost request', text: 'loses many requests to' },
  'lost-responses': { boundary: 'service link', name: 'lost response', text: 'loses some responses of' },
  'lost-write-responses': {
    boundary: 'service link',
    name: 'lost response to a write',
    text: 'loses the response to its first write of each znode in',
  },
  'silent-connections': {
    boundary: 'service link',
    name: 'silent connection',
    text: 'has only silence on its open connections to',
  },
  'held-bytes': { boundary: 'service link', name: 'held service link', text: 'is cut off from' },
  'service-pause': { boundary: 'service', name: 'service pause', text: 'is paused' },
  'service-kill': { boundary: 'service', name: 'service kill', text: 'is killed' },
  'file-event': {
    boundary: 'disk',
    name: 'kill at a file',
    text: 'will be frozen when it creates, renames or deletes a file',
  },
  'torn-append': { boundary: 'disk', name: 'torn append', text: 'will have an append torn' },
  'hidden-kill': {
    boundary: 'address',
    name: 'kill behind the address',
    text: 'has one of its nodes killed',
  },
  'hidden-pause': {
    boundary: 'address',
    name: 'pause behind the address',
    text: 'has one of its nodes paused',
  },
} as const;

export type BoundaryKind = keyof typeof boundaryFaults;

/** A fault that a subject offers. A fault of services is offered once for each service. */
export interface OfferedFault {
  readonly kind: BoundaryKind;
  readonly service?: string;
}

/** A fault at one node. A pause or kill of a service affects all nodes. */
export interface BoundaryFault extends OfferedFault {
  readonly node: number;
  /** Any natural number. It selects the connection, the lost messages, or the length of a torn append. */
  readonly choice: number;
}
