/**
 * Goal: the codec writes and reads what ZooKeeper understands. Method: a conversation recorded with ZooKeeper
 * 3.8.4.
 */
import { expect, test } from 'vitest';
import {
  decodeConnected,
  decodeZkEvent,
  decodeZkReply,
  decodeZkRequest,
  encodeZkRequest,
  isZkEvent,
  type ZkRequest,
} from './zookeeper.ts';

const data = new TextEncoder().encode('x');
const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');
const bytes = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, 'hex'));
const stat = {
  czxid: 2n,
  mzxid: 2n,
  ctime: 1_798_055_298_779n,
  mtime: 1_798_055_298_779n,
  version: 1,
  cversion: 0,
  aversion: 0,
  ephemeralOwner: 0n,
  dataLength: 1,
  numChildren: 0,
  pzxid: 2n,
};
const statBytes =
  '00000000000000020000000000000002000001a2a47286db000001a2a47286db000000010000000000000000000000000000000000000001000000000000000000000002';

test('opens a session', () => {
  const answer = '0000000000007530010000d393c500000000001091cc73824a9159b55724e473a3eb9fd800';
  expect(decodeConnected(bytes(answer))).toEqual({ sessionId: 0x10000d393c50000n, timeoutMs: 30_000 });
});

const created: ZkRequest = {
  op: 'multi',
  fields: {},
  operations: [
    { op: 'create', fields: { path: '/a', data, flags: 0 } },
    { op: 'setData', fields: { path: '/a', data, version: 0 } },
    { op: 'check', fields: { path: '/a', version: 1 } },
  ],
};

test('writes and reads a multi', () => {
  const request = encodeZkRequest(1, created);
  expect(hex(request)).toBe(
    '000000010000000e0000000100ffffffff000000022f610000000178000000010000001f00000005776f726c6400000006616e796f6e65000000000000000500ffffffff000000022f610000000178000000000000000d00ffffffff000000022f6100000001ffffffff01ffffffff',
  );
  const decoded = decodeZkRequest(request);
  expect(decoded?.operations?.map(({ op }) => op)).toEqual(['create', 'setData', 'check']);
  expect(decoded?.operations?.[0]?.fields).toEqual({
    path: '/a',
    data,
    acl: ['31 world anyone'],
    flags: 0,
  });
  const answer = `00000001000000000000000200000000000000010000000000000000022f61000000050000000000${statBytes}0000000d0000000000ffffffff01ffffffff`;
  expect(decodeZkReply('multi', bytes(answer))).toEqual({
    xid: 1,
    zxid: 2n,
    error: 'OK',
    fields: {},
    results: [
      { error: 'OK', fields: { path: '/a' } },
      { error: 'OK', fields: { stat } },
      { error: 'OK', fields: {} },
    ],
  });
});

test('reads the errors of a multi that failed', () => {
  const answer =
    '00000002000000000000000300000000ffffffff00ffffff99ffffff99ffffffff00fffffffefffffffeffffffff01ffffffff';
  const { results } = decodeZkReply('multi', bytes(answer));
  expect(results?.map(({ error }) => error)).toEqual(['BADVERSION', 'RUNTIMEINCONSISTENCY']);
});

test('reads data, missing znodes, children and events', () => {
  const found = decodeZkReply('getData', bytes(`000000030000000000000003000000000000000178${statBytes}`));
  expect(found.fields).toEqual({ data, stat });
  expect(decodeZkReply('getData', bytes('000000040000000000000003ffffff9b')).error).toBe('NONODE');
  const children = '00000005000000000000000300000000000000020000000161000000097a6f6f6b6565706572';
  expect(decodeZkReply('getChildren', bytes(children)).fields).toEqual({ children: ['a', 'zookeeper'] });
  const event = bytes('ffffffffffffffffffffffff000000000000000300000003000000022f61');
  expect(isZkEvent(event)).toBe(true);
  expect(decodeZkEvent(event)).toEqual({ path: '/a', what: 'changed' });
});

test('refuses bytes that end too early or announce too much', () => {
  for (const answer of ['00000005000000000000000300000000', '000000050000000000000003000000007fffffff'])
    expect(() => decodeZkReply('getChildren', bytes(answer))).toThrow(/left|announced/);
});
