/**
 * The runner's ZooKeeper client: it reads and writes the znodes of a cluster in ZooKeeper mode.
 *
 * Shape   `get('/controller')` returns `undefined` if the znode does not exist. Data is text. Each client has
 *         a session of its own, which owns its ephemeral znodes. A client without such znodes goes on with
 *         another session if the server has ended the first.
 * Errors  an unexpected error of ZooKeeper ends the case.
 */
import type { Tree } from '../../wire/tree.ts';
import {
  decodeConnected,
  decodeZkReply,
  encodeConnect,
  encodeZkRequest,
  ephemeral,
  isZkEvent,
  type ZkReply,
  type ZkRequest,
} from '../../wire/zookeeper.ts';
import { CaseEnded, unexpected, untestable } from '../endings.ts';
import type { Cluster } from '../subject/cluster.ts';
import type { Client, Connection } from './client.ts';

/** Longer than any case is silent, also while it restarts brokers on a busy machine. */
const sessionTimeoutMs = 600_000;
const answerTimeoutMs = 60_000;
/** How many new sessions one request may use. */
const mostReconnects = 3;
/** The flag with which ZooKeeper appends a number to the name. */
const sequential = 2;

export interface Znode {
  readonly data: string;
  readonly version: number;
  /** The change that created it, and the last change of its data and of its children. */
  readonly czxid: bigint;
  readonly mzxid: bigint;
  readonly pzxid: bigint;
  /** 0 for a znode that outlives its session. */
  readonly ephemeralOwner: bigint;
}

/** One change; `version` is the expected one, by default any. */
export type ZnodeChange =
  | {
      readonly create: string;
      readonly data?: string;
      readonly isEphemeral?: boolean;
      readonly isSequential?: boolean;
    }
  | { readonly set: string; readonly data: string; readonly version?: number }
  | { readonly delete: string; readonly version?: number }
  | { readonly check: string; readonly version: number };

function requestOf(change: ZnodeChange): ZkRequest {
  if ('create' in change) {
    const flags = (change.isEphemeral ? ephemeral : 0) | (change.isSequential ? sequential : 0);
    return { op: 'create', fields: { path: change.create, data: bytesOf(change.data ?? ''), flags } };
  }
  if ('set' in change) {
    const { set: path, data, version = -1 } = change;
    return { op: 'setData', fields: { path, data: bytesOf(data), version } };
  }
  if ('delete' in change)
    return { op: 'delete', fields: { path: change.delete, version: change.version ?? -1 } };
  return { op: 'check', fields: { path: change.check, version: change.version } };
}

const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);

interface Place {
  readonly client: Client;
  readonly cluster: Cluster;
}

async function openSession({ client, cluster }: Place): Promise<Connection> {
  if (cluster.zookeeper === undefined) return untestable('capability', 'the cluster runs without ZooKeeper');
  const connection = await client.connect(cluster.zookeeper);
  await connection.sendFrame(encodeConnect(sessionTimeoutMs));
  const answer = await connection.receiveFrame(answerTimeoutMs);
  // An id of 0 is that of a session that has ended.
  const isOpen = answer.kind === 'frame' && decodeConnected(answer.frame).sessionId !== 0n;
  return isOpen ? connection : unexpected('no-session', 'ZooKeeper did not open a session');
}

export class ZooKeeper {
  readonly #place: Place;
  #connection: Connection;
  #ownsZnodes = false;
  #xid = 0;
  /** The last request. The next one waits for its reply. */
  #last: Promise<unknown> = Promise.resolve();

  private constructor(place: Place, connection: Connection) {
    this.#place = place;
    this.#connection = connection;
  }

  static async open(place: Place): Promise<ZooKeeper> {
    return new ZooKeeper(place, await openSession(place));
  }

  async get(path: string): Promise<Znode | undefined> {
    const { error, fields } = await this.#ask({ op: 'getData', fields: { path, watch: false } });
    if (error === 'NONODE') return undefined;
    if (error !== 'OK') return unexpected('zookeeper', `reading ${path} returned ${error}`);
    const stat = fields.stat as unknown as Omit<Znode, 'data'>;
    return { ...stat, data: new TextDecoder().decode((fields.data ?? undefined) as Uint8Array | undefined) };
  }

  /** Returns the sorted names of the znode's children; none after any error, as for a missing znode. */
  async children(path: string): Promise<string[]> {
    const { error, fields } = await this.#ask({ op: 'getChildren', fields: { path, watch: false } });
    return error === 'OK' ? [...(fields.children as readonly string[])].sort() : [];
  }

  /** Makes all changes atomically, and ends the case if ZooKeeper refuses them. */
  async change(...changes: readonly ZnodeChange[]): Promise<void> {
    const failed = await this.tryChange(...changes);
    if (failed !== undefined) unexpected('zookeeper', `${JSON.stringify(changes)} returned ${failed}`);
  }

  /** Makes all changes or none. Returns the name of the error, or `undefined` if the changes were made. */
  async tryChange(...changes: readonly ZnodeChange[]): Promise<string | undefined> {
    this.#ownsZnodes ||= changes.some((change) => 'create' in change && change.isEphemeral === true);
    const parts = changes.map(requestOf);
    const { error, results } = await this.#ask({ op: 'multi', fields: {}, operations: parts });
    const all = [error, ...(results ?? []).map((result) => result.error)];
    return all.find((name) => name !== 'OK' && name !== 'RUNTIMEINCONSISTENCY');
  }

  /** Ends the session, and with it the ephemeral znodes. */
  async close(): Promise<void> {
    await this.#ask({ op: 'closeSession', fields: {} });
    await this.#connection.close();
  }

  /** Sends the request after all earlier ones have been answered, and returns its reply. */
  async #ask(request: ZkRequest): Promise<ZkReply> {
    const reply = this.#last.then(async () => await this.#exchange(request));
    this.#last = reply.catch(() => undefined);
    return await reply;
  }

  /**
   * Sends a request and returns its reply, skipping watch events. After a closed connection it repeats a read
   * in a new session, up to `mostReconnects` times, unless this client owns ephemeral znodes.
   */
  async #exchange(request: ZkRequest, reconnects = 0): Promise<ZkReply> {
    await this.#connection.sendFrame(encodeZkRequest(++this.#xid, request));
    for (;;) {
      const answer = await this.#connection.receiveFrame(answerTimeoutMs);
      const mayRepeat = !this.#ownsZnodes && request.op.startsWith('get') && reconnects < mostReconnects;
      if (answer.kind === 'closed' && mayRepeat) {
        this.#connection = await openSession(this.#place);
        return await this.#exchange(request, reconnects + 1);
      }
      if (answer.kind !== 'frame') {
        // No broker takes part in this connection, so its loss violates no requirement.
        const reason = `ZooKeeper did not answer a request of ktck (${request.op})`;
        throw new CaseEnded({ kind: 'inconclusive', cause: 'not-reached', reason });
      }
      if (!isZkEvent(answer.frame)) return decodeZkReply(request.op, answer.frame);
    }
  }
}

/** The JSON of a znode, or an empty object if it does not exist. */
export const jsonOf = (znode: Znode | undefined): Tree => JSON.parse(znode?.data ?? '{}') as Tree;
