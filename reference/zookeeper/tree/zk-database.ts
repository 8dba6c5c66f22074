/**
 * Everything that a ZooKeeper server knows: znodes, sessions and watches.
 *
 *     const database = new ZkDatabase((transaction) => log.append(transaction));
 *     const session = database.openSession(18_000, password, wallMs);
 *     database.write({ op: 'create', path: '/controller', data, mode: 'ephemeral' }, session.id, wallMs);
 *
 * Shape   a write that succeeds is one transaction with one zxid. `committed` gets it, and `replay` of all
 *         transactions in order gives the same znodes and sessions. Watchers are called within the write,
 *         before it returns.
 * Units   times are wall-clock milliseconds.
 * Errors  `ZkFailure` as the answer.
 * Source  zookeeper@release-3.8.4:zookeeper-server/src/main/java/org/apache/zookeeper/server/ZKDatabase.java,
 *         DataTree.java#processTxn
 */
import { assert } from '../../core/base/assert.ts';
import {
  isZkFailure,
  type Stat,
  type ZkAnswer,
  type ZkCheck,
  type ZkData,
  type ZkEvent,
  type ZkFailure,
  type ZkMulti,
  type ZkRead,
  type ZkWrite,
} from '../api/zookeeper.ts';
import { type Watcher, Watches, type WatchKind } from './watches.ts';
import { changeOf, type Operation } from './write-rules.ts';
import { type Moment, statOf, type Znode, type ZnodeChange, Znodes } from './znodes.ts';

/** A session outlives its connections, and the server's process. */
export interface ZkSession {
  readonly id: bigint;
  readonly timeoutMs: number;
  /** Whoever continues the session on another connection must know it. */
  readonly password: Uint8Array;
}

export type Transaction = Moment &
  (
    | { readonly type: 'open-session'; readonly session: ZkSession }
    /** Also deletes the ephemeral znodes of the session. */
    | { readonly type: 'close-session'; readonly sessionId: bigint }
    | { readonly type: 'changes'; readonly changes: readonly ZnodeChange[] }
  );

/** As in the API, but `null` where a znode has no data. */
export type ReadAnswer = {
  readonly stat: Stat;
  readonly data?: ZkData;
  readonly children?: readonly string[];
};

export type Result = ZkAnswer<ZkWrite | ZkCheck>;

/** Everything but the watches, which end with their connections. */
export interface DatabaseSnapshot {
  readonly lastZxid: number;
  readonly sessions: Iterable<ZkSession>;
  /** Parents stand before their children. */
  readonly znodes: Iterable<readonly [path: string, znode: Znode]>;
}

/** The paths that a client watched on an earlier connection. */
export interface LostWatches {
  /** The client has seen all changes up to this one. */
  readonly sinceZxid: number;
  /** Set by `getData`, and by `exists` for a znode that was there. */
  readonly data: readonly string[];
  /** Set by `exists` for a znode that was not there. */
  readonly exists: readonly string[];
  readonly children: readonly string[];
}

/**
 * Session ids begin here: the id of the server in the first byte, as ZooKeeper has it, and the zxid behind
 * it.
 */
const FIRST_SESSION_ID = 1n << 56n;

export class ZkDatabase {
  readonly znodes = new Znodes();
  readonly sessions = new Map<bigint, ZkSession>();
  readonly watches = new Watches();
  readonly #committed: (transaction: Transaction) => void;
  #lastZxid = 0;

  constructor(committed: (transaction: Transaction) => void = () => undefined) {
    this.#committed = committed;
  }

  get lastZxid(): number {
    return this.#lastZxid;
  }

  openSession(timeoutMs: number, password: Uint8Array, timeMs: number): ZkSession {
    const moment = this.#next(timeMs);
    const session = { id: FIRST_SESSION_ID + BigInt(moment.zxid), timeoutMs, password };
    this.#commit({ type: 'open-session', session, ...moment });
    return session;
  }

  closeSession(sessionId: bigint, timeMs: number): void {
    if (this.sessions.has(sessionId))
      this.#commit({ type: 'close-session', sessionId, ...this.#next(timeMs) });
  }

  write<Request extends ZkWrite | ZkMulti>(
    request: Request,
    sessionId: bigint,
    timeMs: number,
  ): ZkAnswer<Request> | ZkFailure;
  write(
    request: ZkWrite | ZkMulti,
    sessionId: bigint,
    timeMs: number,
  ): ZkAnswer<ZkWrite | ZkMulti> | ZkFailure {
    const isMulti = request.op === 'multi';
    const answer = this.writeAll(isMulti ? request.operations : [request], sessionId, timeMs);
    if (isMulti) return answer;
    return isZkFailure(answer) ? { failed: answer.failed } : answer.results[0]!;
  }

  /** Carries out all operations or none. */
  writeAll(
    operations: readonly Operation[],
    sessionId: bigint,
    timeMs: number,
  ): { readonly results: readonly Result[] } | ZkFailure {
    if (!this.sessions.has(sessionId)) return { failed: 'session-expired' };
    const moment = this.#next(timeMs);
    const changes: ZnodeChange[] = [];
    const undo: (() => void)[] = [];
    const results: Result[] = [];
    for (const operation of operations) {
      const change = changeOf(operation, this.znodes, sessionId);
      if (typeof change === 'string') {
        for (const takeBack of undo.reverse()) takeBack(); // ZKT-012
        return failureOf(operations.length, results.length, change);
      }
      if (change !== undefined) {
        undo.push(this.znodes.apply(change, moment));
        changes.push(change);
      }
      results.push(this.#resultOf(change));
    }
    if (changes.length > 0) this.#finish({ type: 'changes', changes, ...moment }, changes);
    return { results };
  }

  /** Deletes the containers whose last child has gone, each in a transaction of its own. */
  deleteEmptiedContainers(timeMs: number): void {
    for (const path of this.znodes.emptiedContainers()) {
      const changes = [{ change: 'delete' as const, path }];
      const moment = this.#next(timeMs);
      this.znodes.apply(changes[0]!, moment);
      this.#finish({ type: 'changes', changes, ...moment }, changes);
    }
  }

  /** Reads a znode. `exists` sets its watch also where there is none yet. */
  read({ op, path }: ZkRead, watcher?: Watcher): ReadAnswer | ZkFailure {
    const znode = this.znodes.get(path);
    if (watcher !== undefined && (znode !== undefined || op === 'exists'))
      this.watches.add(op === 'getChildren' ? 'children' : 'data', path, watcher); // ZKT-009
    if (znode === undefined) return { failed: 'no-node' };
    const stat = statOf(znode);
    if (op === 'getData') return { data: znode.data, stat };
    return op === 'getChildren' ? { children: [...znode.children], stat } : { stat };
  }

  /** Sets the watches of a client that has connected again, and reports at once what it has missed. */
  restoreWatches({ sinceZxid, data, exists, children }: LostWatches, watcher: Watcher): void {
    const restore = (kind: WatchKind, path: string, missed: ZkEvent['type'] | undefined): void => {
      if (missed === undefined) this.watches.add(kind, path, watcher);
      else watcher({ type: missed, path });
    };
    for (const path of data) {
      const znode = this.znodes.get(path);
      if (znode === undefined) restore('data', path, 'deleted');
      else restore('data', path, znode.mzxid > sinceZxid ? 'data-changed' : undefined); // ZKT-011
    }
    for (const path of exists)
      restore('data', path, this.znodes.get(path) === undefined ? undefined : 'created');
    for (const path of children) {
      const znode = this.znodes.get(path);
      if (znode === undefined) restore('children', path, 'deleted');
      else restore('children', path, znode.pzxid > sinceZxid ? 'children-changed' : undefined);
    }
  }

  removeWatches(watcher: Watcher): void {
    this.watches.removeAll(watcher);
  }

  snapshot(): DatabaseSnapshot {
    return { lastZxid: this.#lastZxid, sessions: this.sessions.values(), znodes: this.znodes.entries() };
  }

  /** Takes over a snapshot; this database must be new. */
  restore({ lastZxid, sessions, znodes }: DatabaseSnapshot): void {
    assert(this.#lastZxid === 0, 'only a new database takes over a snapshot');
    for (const [path, znode] of znodes) this.znodes.put(path, znode);
    for (const session of sessions) this.sessions.set(session.id, session);
    this.#lastZxid = lastZxid;
  }

  /** Applies a transaction of an earlier life. */
  replay(transaction: Transaction): void {
    assert(transaction.zxid > this.#lastZxid, 'transactions are replayed in their order');
    if (transaction.type === 'changes')
      for (const change of transaction.changes) this.znodes.apply(change, transaction);
    else this.#applySession(transaction);
    this.#lastZxid = transaction.zxid;
  }

  #next(timeMs: number): Moment {
    return { zxid: this.#lastZxid + 1, timeMs }; // ZKT-001
  }

  #resultOf(change: ZnodeChange | undefined): Result {
    if (change === undefined || change.change === 'delete') return {};
    const stat = statOf(this.znodes.get(change.path)!);
    return change.change === 'create' ? { path: change.path, stat } : { stat };
  }

  #commit(transaction: Transaction & { type: 'open-session' | 'close-session' }): void {
    this.#finish(transaction, this.#applySession(transaction));
  }

  #finish(transaction: Transaction, changes: readonly ZnodeChange[]): void {
    this.#lastZxid = transaction.zxid;
    this.#committed(transaction);
    for (const change of changes) this.watches.fire(change); // ZKT-010: before the answer exists.
  }

  #applySession(
    transaction: Transaction & { type: 'open-session' | 'close-session' },
  ): readonly ZnodeChange[] {
    if (transaction.type === 'open-session') {
      this.sessions.set(transaction.session.id, transaction.session);
      return [];
    }
    const { sessionId } = transaction;
    this.sessions.delete(sessionId);
    const owned = this.znodes.ephemeralsOf(sessionId); // ZKT-005
    const changes = owned.map((path) => ({ change: 'delete' as const, path }));
    for (const change of changes) this.znodes.apply(change, transaction);
    return changes;
  }
}

const UNDONE: ZkFailure = { failed: 'runtime-inconsistency' };

function failureOf(operations: number, failedAt: number, failed: ZkFailure['failed']): ZkFailure {
  const results = Array.from({ length: operations }, (_, at) => (at === failedAt ? { failed } : UNDONE));
  return { failed, results };
}
