/**
 * Encodes and decodes the part of ZooKeeper's protocol that Kafka's brokers use: requests, replies and
 * events, without the four bytes of length before them.
 *
 * Shape   `encodeZkRequest(xid, request)`, `decodeZkRequest(payload)`, `decodeZkReply(op, payload)`. Fields
 *         have the names of zookeeper.jute; data is a Uint8Array, or null.
 * Errors  `WireError` for bytes that cannot be read; an error code of ZooKeeper is a value.
 * Source  zookeeper@release-3.8.4:zookeeper-jute/src/main/resources/zookeeper.jute, ZooDefs.OpCode,
 *         MultiOperationRecord.
 */
import { Reader } from './reader.ts';
import type { Tree } from './tree.ts';
import { Writer } from './writer.ts';

type Kind = 'bool' | 'int' | 'long' | 'text' | 'bytes' | 'texts' | 'acl' | 'stat';
type Fields = Readonly<Record<string, Kind>>;

const statFields: Fields = {
  czxid: 'long',
  mzxid: 'long',
  ctime: 'long',
  mtime: 'long',
  version: 'int',
  cversion: 'int',
  aversion: 'int',
  ephemeralOwner: 'long',
  dataLength: 'int',
  numChildren: 'int',
  pzxid: 'long',
};

interface Operation {
  readonly type: number;
  readonly request: Fields;
  readonly reply: Fields;
}

const created: Fields = { path: 'text', data: 'bytes', acl: 'acl', flags: 'int' };
const read: Fields = { path: 'text', watch: 'bool' };
const versioned: Fields = { path: 'text', version: 'int' };

const operations = {
  create: { type: 1, request: created, reply: { path: 'text' } },
  delete: { type: 2, request: versioned, reply: {} },
  exists: { type: 3, request: read, reply: { stat: 'stat' } },
  getData: { type: 4, request: read, reply: { data: 'bytes', stat: 'stat' } },
  setData: { type: 5, request: { path: 'text', data: 'bytes', version: 'int' }, reply: { stat: 'stat' } },
  getChildren: { type: 8, request: read, reply: { children: 'texts' } },
  ping: { type: 11, request: {}, reply: {} },
  getChildren2: { type: 12, request: read, reply: { children: 'texts', stat: 'stat' } },
  check: { type: 13, request: versioned, reply: {} },
  multi: { type: 14, request: {}, reply: {} },
  create2: { type: 15, request: created, reply: { path: 'text', stat: 'stat' } },
  setWatches: {
    type: 101,
    request: { relativeZxid: 'long', dataWatches: 'texts', existWatches: 'texts', childWatches: 'texts' },
    reply: {},
  },
  closeSession: { type: -11, request: {}, reply: {} },
} as const satisfies Readonly<Record<string, Operation>>;

export type ZkOperationName = keyof typeof operations;

/** A request; a multi has `operations`. */
export interface ZkRequest {
  readonly op: ZkOperationName;
  readonly fields: Tree;
  readonly operations?: readonly ZkRequest[];
}

/** The flag of `create` for znodes that end with their session. */
export const ephemeral = 1;

const errors: Readonly<Record<number, string>> = {
  0: 'OK',
  [-2]: 'RUNTIMEINCONSISTENCY',
  [-4]: 'CONNECTIONLOSS',
  [-5]: 'MARSHALLINGERROR',
  [-6]: 'UNIMPLEMENTED',
  [-8]: 'BADARGUMENTS',
  [-101]: 'NONODE',
  [-102]: 'NOAUTH',
  [-103]: 'BADVERSION',
  [-108]: 'NOCHILDRENFOREPHEMERALS',
  [-110]: 'NODEEXISTS',
  [-111]: 'NOTEMPTY',
  [-112]: 'SESSIONEXPIRED',
  [-114]: 'INVALIDACL',
};

/** The name of an error code, as in KeeperException.Code. */
export const zkErrorName = (code: number): string => errors[code] ?? String(code);

function write(writer: Writer, kind: Kind, value: unknown): void {
  if (kind === 'bool') writer.int8(value === true ? 1 : 0);
  else if (kind === 'int') writer.int32(value as number);
  else if (kind === 'long') writer.int64(value as bigint);
  else if (kind === 'text' || kind === 'bytes') writeBytes(writer, value as string | Uint8Array | null);
  else if (kind === 'texts') {
    writer.int32((value as readonly string[]).length);
    for (const text of value as readonly string[]) writeBytes(writer, text);
  } else if (kind === 'acl') {
    writer.int32(1);
    writer.int32(31); // Everybody may do everything.
    writeBytes(writer, 'world');
    writeBytes(writer, 'anyone');
  } else writeFields(writer, statFields, value as Tree);
}

function writeBytes(writer: Writer, value: string | Uint8Array | null): void {
  const bytes = typeof value === 'string' ? new TextEncoder().encode(value) : value;
  writer.int32(bytes?.byteLength ?? -1);
  if (bytes) writer.raw(bytes);
}

function writeFields(writer: Writer, fields: Fields, values: Tree): void {
  for (const [name, kind] of Object.entries(fields)) write(writer, kind, values[name]);
}

function readBytes(reader: Reader): Uint8Array | null {
  const length = reader.int32();
  return length < 0 ? null : reader.take(length);
}

const readText = (reader: Reader): string => new TextDecoder().decode(readBytes(reader) ?? undefined);

function readList<Item>(reader: Reader, one: () => Item): Item[] {
  const length = reader.int32();
  if (length > reader.remaining) reader.fail(`${length} elements are announced`);
  return Array.from({ length: Math.max(0, length) }, one);
}

function readValue(reader: Reader, kind: Kind): Tree[string] {
  if (kind === 'bool') return reader.int8() !== 0;
  if (kind === 'int') return reader.int32();
  if (kind === 'long') return reader.int64();
  if (kind === 'text') return readText(reader);
  if (kind === 'bytes') return readBytes(reader);
  if (kind === 'texts') return readList(reader, () => readText(reader));
  if (kind === 'acl')
    return readList(reader, () => `${reader.int32()} ${readText(reader)} ${readText(reader)}`);
  return readFields(reader, statFields);
}

const readFields = (reader: Reader, fields: Fields): Tree =>
  Object.fromEntries(
    Object.entries(fields).map(([name, kind]) => [name, reader.within(name, () => readValue(reader, kind))]),
  );

const nameOf = (type: number): ZkOperationName | undefined =>
  (Object.keys(operations) as ZkOperationName[]).find((name) => operations[name].type === type);

/** The header before each operation of a multi, and after the last. */
function writeMultiHeader(writer: Writer, type: number, done: boolean): void {
  writer.int32(type);
  writer.int8(done ? 1 : 0);
  writer.int32(-1);
}

export function encodeZkRequest(xid: number, { op, fields, operations: parts }: ZkRequest): Uint8Array {
  const writer = new Writer();
  writer.int32(xid);
  writer.int32(operations[op].type);
  writeFields(writer, operations[op].request, fields);
  if (parts) {
    for (const part of parts) {
      writeMultiHeader(writer, operations[part.op].type, false);
      writeFields(writer, operations[part.op].request, part.fields);
    }
    writeMultiHeader(writer, -1, true);
  }
  return writer.finish();
}

const writes = ['create', 'create2', 'delete', 'setData', 'multi'] as const;

/** Whether the request may change a znode. Its type follows its xid. */
export const isZkWrite = (payload: Uint8Array): boolean =>
  writes.some((op) => operations[op].type === payload[7]);

/** The request, or `undefined` for an operation that Kafka does not use. */
export function decodeZkRequest(payload: Uint8Array): (ZkRequest & { readonly xid: number }) | undefined {
  const reader = new Reader(payload);
  const xid = reader.int32();
  const op = nameOf(reader.int32());
  if (op === undefined) return undefined;
  if (op !== 'multi') return { xid, op, fields: readFields(reader, operations[op].request) };
  const parts: ZkRequest[] = [];
  for (;;) {
    const type = reader.int32();
    const isLast = reader.int8() !== 0;
    reader.int32();
    if (isLast) return { xid, op, fields: {}, operations: parts };
    const part = nameOf(type);
    if (part === undefined) return undefined;
    parts.push({ op: part, fields: readFields(reader, operations[part].request) });
  }
}

/** A reply. `results` are those of a multi, each with its own error. */
export interface ZkReply {
  readonly xid: number;
  readonly zxid: bigint;
  readonly error: string;
  readonly fields: Tree;
  readonly results?: readonly { readonly error: string; readonly fields: Tree }[];
}

/** The id with which ZooKeeper sends events of watches. */
const eventXid = -1;
export const xidOf = (payload: Uint8Array): number => new Reader(payload).int32();
export const isZkEvent = (payload: Uint8Array): boolean => xidOf(payload) === eventXid;

/** The fields of the reply to an operation with this name. */
export function decodeZkReply(op: ZkOperationName, payload: Uint8Array): ZkReply {
  const reader = new Reader(payload);
  const [xid, zxid, code] = [reader.int32(), reader.int64(), reader.int32()];
  const header = { xid, zxid, error: zkErrorName(code) };
  if (op === 'multi' && reader.remaining > 0) return { ...header, fields: {}, results: readResults(reader) };
  return { ...header, fields: code === 0 ? readFields(reader, operations[op].reply) : {} };
}

function readResults(reader: Reader): { error: string; fields: Tree }[] {
  const results: { error: string; fields: Tree }[] = [];
  for (;;) {
    const type = reader.int32();
    const isLast = reader.int8() !== 0;
    const code = reader.int32();
    if (isLast) return results;
    if (type === -1) results.push({ error: zkErrorName(reader.int32()), fields: {} });
    else {
      const op = nameOf(type);
      if (op === undefined) return reader.fail(`a multi has a result of the type ${type}`);
      results.push({ error: zkErrorName(code), fields: readFields(reader, operations[op].reply) });
    }
  }
}

const eventTypes = ['none', 'created', 'deleted', 'changed', 'has other children'] as const;

/** What a watch reports, for example that `/controller` was deleted. */
export function decodeZkEvent(payload: Uint8Array): { readonly path: string; readonly what: string } {
  const reader = new Reader(payload, 16);
  const type = reader.int32();
  reader.int32();
  return { path: readText(reader), what: eventTypes[type] ?? String(type) };
}

/** The first message of a connection, which opens a session. */
export function encodeConnect(timeoutMs: number): Uint8Array {
  const writer = new Writer();
  const fields: Fields = {
    protocolVersion: 'int',
    lastZxidSeen: 'long',
    timeOut: 'int',
    sessionId: 'long',
    passwd: 'bytes',
    readOnly: 'bool',
  };
  const passwd = new Uint8Array(16);
  const values = { protocolVersion: 0, lastZxidSeen: 0n, timeOut: timeoutMs, sessionId: 0n, passwd };
  writeFields(writer, fields, { ...values, readOnly: false });
  return writer.finish();
}

/** The session that ZooKeeper has opened; its id is 0 if it refuses. */
export function decodeConnected(payload: Uint8Array): {
  readonly sessionId: bigint;
  readonly timeoutMs: number;
} {
  const reader = new Reader(payload, 4);
  const timeoutMs = reader.int32();
  return { timeoutMs, sessionId: reader.int64() };
}
