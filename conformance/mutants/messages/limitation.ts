/**
 * A *limitation* is one way in which a broker is wrong, unfinished or different on purpose. It changes the
 * messages of a correct broker, so that the tests can see how the runner judges other people's brokers.
 */

import { asList } from '../../driver/client/destinations.ts';
import type { Sent } from '../../driver/security/refusals.ts';
import type { Capability } from '../../driver/subject/capabilities.ts';
import type { VersionRange } from '../../driver/subject/ranges.ts';
import { decodeResponse, encodeResponse } from '../../wire/request.ts';
import type { Tree, Value } from '../../wire/tree.ts';
import { WireError } from '../../wire/wire-error.ts';

export interface Limitation {
  /** The APIs whose messages it changes; by default all. */
  readonly apis?: readonly string[];
  /** By API, the versions that remain. The connection is closed after a request with another one. */
  readonly versions?: Readonly<Record<string, VersionRange>>;
  /** ApiVersions lists the APIs without a remaining version, as −1 to −1. */
  readonly listsMissingApis?: true;
  /** What becomes of the requests of `apis` from this version on, although it is advertised. */
  readonly unserved?: { readonly from: number; readonly how: 'drops' | 'closes' | 'truncates' | 'echoes' };
  /** The responses to requests that were sent together arrive in reverse order. */
  readonly reversesResponses?: true;
  /** Broker settings that override those of the runner. */
  readonly config?: Readonly<Record<string, string>>;
  /** Maps the ids that clients see to those of the broker, and back. */
  nodeId?(id: number): number;
  /** The client ids of its brokers name no node, so a proxy before a broker cannot tell which link to cut. */
  readonly hasOtherClientIds?: true;
  /** Capabilities that its subject file does not offer. */
  readonly lacks?: readonly Capability[];
  /** A node that was stopped starts with an empty disk. */
  readonly losesDisk?: true;
  /** A node forwards requests to the leader or coordinator. */
  readonly forwards?: true;
  /** The request that the broker gets, in a cluster of so many brokers. */
  request?(sent: Sent, brokers: number): Sent;
  /** The response that the client gets. */
  response?(body: Tree, sent: Sent, correlationId: number): Tree;
  /** The response to a request that the broker does not get. */
  answer?(sent: Sent): Tree | undefined;
  /** The bytes of the response that the client gets; `undefined` leaves them unchanged. */
  frame?(payload: Uint8Array, sent: Sent): Uint8Array | undefined;
}

export function unlessInvalid<Result>(attempt: () => Result): Result | undefined {
  try {
    return attempt();
  } catch (error) {
    if (error instanceof WireError) return undefined;
    throw error;
  }
}

/**
 * The response with another body, or `undefined` if it cannot be decoded or its version cannot hold the new
 * body.
 */
export function withBody(
  payload: Uint8Array,
  { api, version }: Sent,
  change: (body: Tree) => Tree,
): Uint8Array | undefined {
  return unlessInvalid(() => {
    const { header, body } = decodeResponse(api, version, new Uint8Array(payload));
    const changed = change(body);
    if (changed === body) return payload;
    return encodeResponse(api, version, changed, { correlationId: header.correlationId as number });
  });
}

/** Changes each row at a path of lists, such as `topics.partitions`. */
export function withRows(tree: Tree, path: string, change: (row: Tree) => Tree): Tree {
  const [field, ...rest] = path.split('.') as [string, ...string[]];
  if (!Array.isArray(tree[field])) return tree;
  const inner = (row: Tree): Tree =>
    rest.length === 0 ? change(row) : withRows(row, rest.join('.'), change);
  return { ...tree, [field]: asList(tree[field]).map(inner) };
}

/** Changes the numbers in all fields with such a name, at any depth. */
export function withNumbers(tree: Tree, names: RegExp, change: (value: number) => number): Tree {
  const changed = (name: string, value: Value): Value => {
    if (typeof value === 'number') return names.test(name) ? change(value) : value;
    if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value;
    if (Array.isArray(value)) return value.map((each) => changed(name, each));
    return withNumbers(value as Tree, names, change);
  };
  return Object.fromEntries(Object.entries(tree).map(([name, value]) => [name, changed(name, value)]));
}
