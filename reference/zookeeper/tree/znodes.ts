/**
 * The znodes and how a change alters them. Whether a change is allowed is decided in `write-rules.ts`.
 *
 * Shape   `apply` changes the znodes in place and returns the function that takes the change back.
 * Units   times are wall-clock milliseconds.
 * Errors  a change that cannot be applied is a broken invariant.
 * Source  zookeeper@release-3.8.4:zookeeper-server/src/main/java/org/apache/zookeeper/server/DataTree.java,
 *         DataNode.java
 */
import { assert } from '../../core/base/assert.ts';
import type { Stat, ZkData } from '../api/zookeeper.ts';
import { nameOf, parentOf } from './paths.ts';

export interface Znode {
  data: ZkData;
  readonly czxid: number;
  mzxid: number;
  pzxid: number;
  readonly ctimeMs: number;
  mtimeMs: number;
  version: number;
  /** Children created so far: the number of the next sequential one. */
  childrenCreated: number;
  /** A session, `CONTAINER_OWNER`, or 0. */
  readonly ephemeralOwner: bigint;
  readonly children: Set<string>;
}

export type ZnodeChange =
  | {
      readonly change: 'create';
      readonly path: string;
      readonly data: ZkData;
      readonly ephemeralOwner: bigint;
    }
  | { readonly change: 'setData'; readonly path: string; readonly data: ZkData }
  | { readonly change: 'delete'; readonly path: string };

/** When a change happens. */
export interface Moment {
  readonly zxid: number;
  readonly timeMs: number;
}

/** Marks a container in place of a session, as in ZooKeeper's files. Clients see the owner 0. */
export const CONTAINER_OWNER = -(2n ** 63n);

/** The session of an ephemeral znode, otherwise 0. */
export const sessionOf = ({ ephemeralOwner }: Znode): bigint =>
  ephemeralOwner === CONTAINER_OWNER ? 0n : ephemeralOwner;

/** What a znode has before anything happens to it. */
export const newZnode = ({ zxid, timeMs }: Moment, data: ZkData, ephemeralOwner: bigint): Znode => ({
  data,
  czxid: zxid,
  mzxid: zxid,
  pzxid: zxid,
  ctimeMs: timeMs,
  mtimeMs: timeMs,
  version: 0,
  childrenCreated: 0,
  ephemeralOwner,
  children: new Set(),
});

/** ZooKeeper's own znodes. They are there from the beginning and cannot be deleted. */
export const RESERVED_PATHS: readonly string[] = ['/', '/zookeeper', '/zookeeper/config', '/zookeeper/quota'];

export class Znodes {
  readonly #znodes = new Map<string, Znode>();
  readonly #ephemerals = new Map<bigint, Set<string>>();

  constructor() {
    for (const path of RESERVED_PATHS)
      this.put(path, newZnode({ zxid: 0, timeMs: 0 }, new Uint8Array(0), 0n));
  }

  get(path: string): Znode | undefined {
    return this.#znodes.get(path);
  }

  /** All znodes, parents before their children. */
  entries(): Iterable<[string, Znode]> {
    return this.#znodes;
  }

  get size(): number {
    return this.#znodes.size;
  }

  ephemeralsOf(sessionId: bigint): readonly string[] {
    return [...(this.#ephemerals.get(sessionId) ?? [])];
  }

  get hasContainers(): boolean {
    return this.#ephemerals.has(CONTAINER_OWNER);
  }

  /** The containers that have had children, and have none now. */
  emptiedContainers(): readonly string[] {
    return this.ephemeralsOf(CONTAINER_OWNER).filter((path) => {
      const { childrenCreated, children } = this.#existing(path);
      return childrenCreated > 0 && children.size === 0;
    });
  }

  /** Counts the children of a znode, their children, and so on. */
  descendantCount(path: string): number {
    const prefix = path === '/' ? path : `${path}/`;
    return [...this.#znodes.keys()].filter((other) => other !== path && other.startsWith(prefix)).length;
  }

  apply(change: ZnodeChange, moment: Moment): () => void {
    if (change.change === 'create')
      return this.#create(change.path, change.data, change.ephemeralOwner, moment);
    if (change.change === 'delete') return this.#delete(change.path, moment);
    return this.#setData(change.path, change.data, moment);
  }

  /** Adds a znode as it is. Its parent only gets it as a child. */
  put(path: string, znode: Znode): void {
    if (path !== '/') this.#existing(parentOf(path)).children.add(nameOf(path));
    this.#znodes.set(path, znode);
    if (znode.ephemeralOwner === 0n) return;
    const owned = this.#ephemerals.get(znode.ephemeralOwner);
    if (owned === undefined) this.#ephemerals.set(znode.ephemeralOwner, new Set([path]));
    else owned.add(path);
  }

  #remove(path: string, { ephemeralOwner }: Znode): void {
    this.#znodes.delete(path);
    this.#existing(parentOf(path)).children.delete(nameOf(path));
    const owned = this.#ephemerals.get(ephemeralOwner);
    owned?.delete(path);
    if (owned?.size === 0) this.#ephemerals.delete(ephemeralOwner);
  }

  #create(path: string, data: ZkData, ephemeralOwner: bigint, moment: Moment): () => void {
    const parent = this.#existing(parentOf(path));
    const { pzxid } = parent;
    const znode = newZnode(moment, data, ephemeralOwner);
    this.put(path, znode);
    parent.childrenCreated += 1; // ZKT-004
    parent.pzxid = moment.zxid;
    return () => {
      this.#remove(path, znode);
      parent.childrenCreated -= 1;
      parent.pzxid = pzxid;
    };
  }

  #delete(path: string, { zxid }: Moment): () => void {
    const znode = this.#existing(path);
    const parent = this.#existing(parentOf(path));
    const { pzxid } = parent;
    this.#remove(path, znode);
    parent.pzxid = zxid;
    return () => {
      this.put(path, znode);
      parent.pzxid = pzxid;
    };
  }

  #setData(path: string, data: ZkData, { zxid, timeMs }: Moment): () => void {
    const znode = this.#existing(path);
    const { data: oldData, mzxid, mtimeMs } = znode;
    znode.data = data;
    znode.mzxid = zxid;
    znode.mtimeMs = timeMs;
    znode.version += 1;
    return () => {
      znode.data = oldData;
      znode.mzxid = mzxid;
      znode.mtimeMs = mtimeMs;
      znode.version -= 1;
    };
  }

  #existing(path: string): Znode {
    const znode = this.#znodes.get(path);
    assert(znode !== undefined, `${path} exists when it is changed`);
    return znode;
  }
}

export const statOf = (znode: Znode): Stat => ({
  czxid: znode.czxid,
  mzxid: znode.mzxid,
  pzxid: znode.pzxid,
  ctimeMs: znode.ctimeMs,
  mtimeMs: znode.mtimeMs,
  version: znode.version,
  // Creations and deletions: every child that was created and is gone has been deleted.
  cversion: znode.childrenCreated * 2 - znode.children.size,
  aversion: 0,
  ephemeralOwner: sessionOf(znode),
  dataLength: znode.data?.length ?? 0,
  numChildren: znode.children.size,
});
