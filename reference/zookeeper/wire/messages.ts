/**
 * The messages of ZooKeeper's protocol that Kafka's brokers, Curator, kazoo and this client use.
 *
 * Shape   the first frame of a connection is a ConnectRequest. Every later one is a request header and a
 *         body; an answer is a reply header and a body, unless the header has an error. Frames begin with
 *         their size in 4 bytes.
 * Source  zookeeper@release-3.8.4:zookeeper-jute/src/main/resources/zookeeper.jute;
 *         zookeeper-server/…/ZooDefs.java#OpCode, ClientCnxn.java (the xids)
 */
import type { Stat, ZkEvent } from '../api/zookeeper.ts';
import { bool, buffer, type Field, int, long, Output, sessionId, struct, ustring, vector } from './jute.ts';

/** The `type` of a request header. */
export const opCodes = {
  create: 1,
  delete: 2,
  exists: 3,
  getData: 4,
  setData: 5,
  getAcl: 6,
  setAcl: 7,
  getChildren: 8,
  sync: 9,
  ping: 11,
  getChildren2: 12,
  check: 13,
  multi: 14,
  create2: 15,
  reconfig: 16,
  checkWatches: 17,
  removeWatches: 18,
  createContainer: 19,
  createTtl: 21,
  multiRead: 22,
  auth: 100,
  setWatches: 101,
  sasl: 102,
  getEphemerals: 103,
  getAllChildrenNumber: 104,
  setWatches2: 105,
  addWatch: 106,
  whoAmI: 107,
  closeSession: -11,
} as const;

/** Headers with one of these do not belong to a request that waits for its turn. */
export const xids = { event: -1, ping: -2, auth: -4, setWatches: -8 } as const;

export const connectRequest = struct({
  protocolVersion: int,
  lastZxidSeen: long,
  timeoutMs: int,
  sessionId,
  password: buffer,
});
/** `timeoutMs` and `sessionId` are 0 when the session has expired. */
export const connectResponse = struct({ protocolVersion: int, timeoutMs: int, sessionId, password: buffer });

export const requestHeader = struct({ xid: int, type: int });
export const replyHeader = struct({ xid: int, zxid: long, errorCode: int });
/** Before each operation of a multi and each of its results; `done` ends the list. */
export const multiHeader = struct({ type: int, done: bool, errorCode: int });

export const stat: Field<Stat> = struct({
  czxid: long,
  mzxid: long,
  ctimeMs: long,
  mtimeMs: long,
  version: int,
  cversion: int,
  aversion: int,
  ephemeralOwner: sessionId,
  dataLength: int,
  numChildren: int,
  pzxid: long,
});

const acl = struct({ permissions: int, scheme: ustring, id: ustring });

export const createRequest = struct({ path: ustring, data: buffer, acl: vector(acl), flags: int });
export const setDataRequest = struct({ path: ustring, data: buffer, version: int });
/** delete, check */
export const versionRequest = struct({ path: ustring, version: int });
/** exists, getData, getChildren, getChildren2 */
export const readRequest = struct({ path: ustring, watch: bool });
/** getAcl, sync, getEphemerals, getAllChildrenNumber; also the answer to sync and to create */
export const pathOnly = struct({ path: ustring });
/** addWatch, checkWatches, removeWatches. `kind` has other values in the first than in the other two. */
export const watchRequest = struct({ path: ustring, kind: int });
export const authRequest = struct({ type: int, scheme: ustring, credentials: buffer });

const watchLists = {
  sinceZxid: long,
  data: vector(ustring),
  exists: vector(ustring),
  children: vector(ustring),
};
export const setWatchesRequest = struct(watchLists);
export const setWatches2Request = struct({
  ...watchLists,
  persistent: vector(ustring),
  persistentRecursive: vector(ustring),
});

export const create2Response = struct({ path: ustring, stat });
/** setData, exists */
export const statResponse = struct({ stat });
export const getDataResponse = struct({ data: buffer, stat });
export const getChildrenResponse = struct({ children: vector(ustring) });
export const getChildren2Response = struct({ children: vector(ustring), stat });
export const getAclResponse = struct({ acl: vector(acl), stat });
export const getEphemeralsResponse = struct({ paths: vector(ustring) });
export const getAllChildrenNumberResponse = struct({ count: int });
export const errorResponse = struct({ errorCode: int });

const watcherEvent = struct({ type: int, state: int, path: ustring });
/** By the `type` of a WatcherEvent, which counts from 1. */
const eventTypes: readonly ZkEvent['type'][] = ['created', 'deleted', 'data-changed', 'children-changed'];
/** The only `state` of the events that a server sends: the client is connected. */
const SYNC_CONNECTED = 3;

export const event: Field<ZkEvent> = {
  read(reader) {
    const { type, path } = watcherEvent.read(reader);
    return { type: eventTypes[type - 1] ?? reader.malformed(`no event has type ${type}`), path };
  },
  write: (output, { type, path }) =>
    watcherEvent.write(output, { type: eventTypes.indexOf(type) + 1, state: SYNC_CONNECTED, path }),
};

/** Everybody may do everything: the only access control list here. */
export const OPEN_ACL = [{ permissions: 31, scheme: 'world', id: 'anyone' }] as const;

/** One frame with everything that `write` writes. */
export function frame(write: (output: Output) => void): Uint8Array {
  const output = new Output();
  output.int(0);
  write(output);
  const bytes = output.finish();
  new DataView(bytes.buffer, bytes.byteOffset).setInt32(0, bytes.length - 4);
  return bytes;
}
