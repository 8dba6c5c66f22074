/**
 * ZooKeeper as Kafka's code sees it: operations on znodes, their answers, and events of the session and of
 * watches.
 *
 *     zookeeper.ask({ op: 'getData', path: '/controller', watch: true }, (answer, now) => {
 *       if (isZkFailure(answer)) …       // a value, never an exception
 *     });
 *
 * Shape   requests are pipelined: they leave in the order of the calls and are answered in this order, in
 *         later turns. A watch fires once, before the answer of any later read shows the change.
 * Units   times are wall-clock milliseconds; a zxid counts the changes of the tree.
 * Errors  `ZkFailure`. After `connection-loss` a write may have happened or not.
 * Source  zookeeper@release-3.8.4:zookeeper-jute/src/main/resources/zookeeper.jute, KeeperException.Code
 */
import type { Actor, Now } from '../../core/base/actor.ts';

/** The metadata of a znode. */
export interface Stat {
  /** The change that created the znode; Kafka's broker epoch in ZooKeeper mode. */
  readonly czxid: number;
  readonly mzxid: number;
  /** The last change of its list of children. */
  readonly pzxid: number;
  readonly ctimeMs: number;
  readonly mtimeMs: number;
  /** Counts the changes of the data, from 0. */
  readonly version: number;
  readonly cversion: number;
  readonly aversion: number;
  /** The session of an ephemeral znode, otherwise 0. */
  readonly ephemeralOwner: bigint;
  readonly dataLength: number;
  readonly numChildren: number;
}

/** A container is a persistent znode that the server deletes some time after its last child has gone. */
export type CreateMode =
  'persistent' | 'ephemeral' | 'persistent-sequential' | 'ephemeral-sequential' | 'container';

/** In place of a version: the znode may have any. */
export const ANY_VERSION = -1;

export type ZkErrorName =
  | 'no-node'
  | 'node-exists'
  | 'not-empty'
  | 'bad-version'
  | 'no-children-for-ephemerals'
  | 'bad-arguments'
  | 'no-auth'
  | 'invalid-acl'
  | 'unimplemented'
  /** In a multi: the operation is undone, because another one failed. */
  | 'runtime-inconsistency'
  /** Any error of the server that Kafka's code does not tell apart. */
  | 'system-error'
  | 'connection-loss'
  | 'session-expired';

export interface ZkFailure {
  readonly failed: ZkErrorName;
  /**
   * The results of a multi, one for each operation. `failed` is the error of the operation that could not be
   * done.
   */
  readonly results?: readonly ZkFailure[];
}

/** Znodes can have no data, which ZooKeeper tells apart from 0 bytes. It is read as 0 bytes here. */
export type ZkData = Uint8Array | null;

/** Changes of the tree; a multi takes these and `check`. */
export type ZkWrite =
  | { readonly op: 'create'; readonly path: string; readonly data: ZkData; readonly mode: CreateMode }
  | { readonly op: 'setData'; readonly path: string; readonly data: ZkData; readonly version: number }
  | { readonly op: 'delete'; readonly path: string; readonly version: number };

/** Fails with `bad-version` if the znode has another version. */
export interface ZkCheck {
  readonly op: 'check';
  readonly path: string;
  readonly version: number;
}

export type ZkRead =
  | { readonly op: 'exists'; readonly path: string; readonly watch?: boolean }
  | { readonly op: 'getData'; readonly path: string; readonly watch?: boolean }
  | { readonly op: 'getChildren'; readonly path: string; readonly watch?: boolean };

export interface ZkMulti {
  readonly op: 'multi';
  readonly operations: readonly (ZkWrite | ZkCheck)[];
}

export type ZkRequest = ZkWrite | ZkRead | ZkMulti;

interface ZkAnswers {
  /** `path` has the number of a sequential znode. */
  create: { readonly path: string; readonly stat: Stat };
  setData: { readonly stat: Stat };
  delete: Record<never, never>;
  check: Record<never, never>;
  exists: { readonly stat: Stat };
  getData: { readonly data: Uint8Array; readonly stat: Stat };
  /** Names without the path, in no order. */
  getChildren: { readonly children: readonly string[]; readonly stat: Stat };
  /** One result for each operation. */
  multi: { readonly results: readonly ZkAnswers['create' | 'setData' | 'delete' | 'check'][] };
}

export type ZkAnswer<Request extends ZkRequest | ZkCheck> = ZkAnswers[Request['op']];

/** Which change of a znode a watch reports. */
export interface ZkEvent {
  readonly type: 'created' | 'deleted' | 'data-changed' | 'children-changed';
  readonly path: string;
}

export interface ZooKeeper {
  /** The session that the answers belong to; `undefined` before the first connection and after it expired. */
  readonly sessionId: bigint | undefined;
  /** Without a connection the request waits for one; it fails when the connection or the session is lost. */
  ask<Request extends ZkRequest>(
    request: Request,
    answered: (answer: ZkAnswer<Request> | ZkFailure, now: Now) => void,
  ): void;
}

/**
 * Gets the events of a session, in the order in which the server sent them and between the answers. Requests
 * that are lost with a connection or a session fail before `disconnected` or `expired` is called.
 */
export interface ZkSessionListener {
  /** `isNew`: the session before it expired, or there was none. */
  connected(isNew: boolean, now: Now): void;
  disconnected(now: Now): void;
  /**
   * The server has ended the session and removed its ephemeral znodes. The client opens the next one by
   * itself.
   */
  expired(now: Now): void;
  watched(event: ZkEvent, now: Now): void;
}

/** A client with its connection and session. It connects by itself, and again after a loss. */
export interface ZkConnection extends ZooKeeper, Actor {
  /** Adds a listener. Listeners are called in the order in which they were added. */
  listen(listener: ZkSessionListener): void;
  /**
   * Ends the session: the server removes its ephemeral znodes. `closed` is called in a later turn, also if
   * the server is not reached.
   */
  close(closed: (now: Now) => void): void;
}

export const isZkFailure = (answer: object): answer is ZkFailure => 'failed' in answer;
