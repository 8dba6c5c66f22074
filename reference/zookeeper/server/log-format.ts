/**
 * How the server's data is written to disk.
 *
 * Shape   a file header, a snapshot, then the transactions since, each group that was synced together as one
 *         record. A record is a marker, its length, the CRC-32C of its content, and the content.
 * Errors  reading throws `MalformedMessage`.
 */
import type { DatabaseSnapshot, Transaction, ZkSession } from '../tree/zk-database.ts';
import type { Znode, ZnodeChange } from '../tree/znodes.ts';
import { buffer, type Field, int, long, oneOf, sessionId, struct, ustring, vector } from '../wire/jute.ts';

/** Begins the file: "ktckzk" and the version of the format in the last two bytes. */
export const FILE_HEADER = new Uint8Array([...new TextEncoder().encode('ktckzk'), 0, 1]);
/** Begins each record; with it the next record after a damaged one is found. */
export const RECORD_MARKER = 0x5a4b_5265;
export const recordHeader = struct({ marker: int, length: int, crc: int });
export const RECORD_HEADER_BYTES = 12;

const change: Field<ZnodeChange> = oneOf('change', {
  create: struct({ path: ustring, data: buffer, ephemeralOwner: sessionId }),
  setData: struct({ path: ustring, data: buffer }),
  delete: struct({ path: ustring }),
});

const session: Field<ZkSession> = struct({ id: sessionId, timeoutMs: int, password: bytes() });
const moment = { zxid: long, timeMs: long };

const transaction: Field<Transaction> = oneOf('type', {
  'open-session': struct({ ...moment, session }),
  'close-session': struct({ ...moment, sessionId }),
  changes: struct({ ...moment, changes: vector(change) }),
});
export const transactions = vector(transaction);

const znode = struct({
  data: buffer,
  czxid: long,
  mzxid: long,
  pzxid: long,
  ctimeMs: long,
  mtimeMs: long,
  version: int,
  childrenCreated: int,
  ephemeralOwner: sessionId,
});

const snapshotLists = struct({
  lastZxid: long,
  sessions: vector(session),
  znodes: vector(struct({ path: ustring, znode })),
});

export const snapshot: Field<DatabaseSnapshot> = {
  read(reader) {
    const { znodes, ...others } = snapshotLists.read(reader);
    return {
      ...others,
      znodes: znodes.map(({ path, znode }): [string, Znode] => [path, { ...znode, children: new Set() }]),
    };
  },
  write(output, { lastZxid, sessions, znodes }) {
    const listed = Array.from(znodes, ([path, znode]) => ({ path, znode }));
    snapshotLists.write(output, { lastZxid, sessions: [...sessions], znodes: listed });
  },
};

/** Bytes that are never null. */
function bytes(): Field<Uint8Array> {
  return { read: (reader) => buffer.read(reader) ?? new Uint8Array(0), write: buffer.write };
}
