import { expect, test } from 'vitest';
import { monotonicMs, wallMs } from '../core/base/ids.ts';
import type { ZkFailure, ZkRequest } from '../zookeeper/api/zookeeper.ts';
import { type MemoryClient, MemoryZooKeeper } from './memory-zookeeper.ts';

const now = { monotonicMs: monotonicMs(0), wallMs: wallMs(1_000) };
const data = new Uint8Array([1]);

/** A client whose events and answers are written down in their order. */
function rig() {
  const zookeeper = new MemoryZooKeeper();
  const heard: string[] = [];
  const open = (name: string): MemoryClient => {
    const client = zookeeper.client(name);
    client.listen({
      connected: (isNew) => heard.push(`${name} connected${isNew ? ' anew' : ''}`),
      disconnected: () => heard.push(`${name} disconnected`),
      expired: () => heard.push(`${name} expired`),
      watched: ({ type, path }) => heard.push(`${name} ${path} ${type}`),
    });
    zookeeper.settle(now);
    heard.length = 0;
    return client;
  };
  const ask = (client: MemoryClient, request: ZkRequest): void =>
    client.ask(request, (answer) => {
      heard.push(`${client.name} ${request.op}: ${(answer as Partial<ZkFailure>).failed ?? 'ok'}`);
    });
  return { zookeeper, heard, open, ask };
}

test('a watch fires before the answer that shows its change', () => {
  const { zookeeper, heard, open, ask } = rig();
  const [one, two] = [open('one'), open('two')];
  ask(one, { op: 'exists', path: '/a', watch: true });
  ask(one, { op: 'create', path: '/a', data, mode: 'persistent' });
  ask(two, { op: 'getData', path: '/a', watch: true });
  ask(one, { op: 'setData', path: '/a', data: null, version: 0 });
  expect(heard).toEqual([]);
  zookeeper.settle(now);
  expect(heard).toEqual([
    'one exists: no-node',
    'one /a created',
    'one create: ok',
    'one setData: ok',
    'two getData: ok',
  ]);
});

test('a lost connection fails the waiting requests, of which the server has carried out some', () => {
  const { zookeeper, heard, open, ask } = rig();
  const client = open('one');
  for (const path of ['/a', '/b']) ask(client, { op: 'create', path, data, mode: 'ephemeral' });
  client.cut(1);
  zookeeper.settle(now);
  ask(client, { op: 'exists', path: '/a' });
  ask(client, { op: 'exists', path: '/b' });
  zookeeper.settle(now);
  expect(heard.splice(0)).toEqual([
    'one create: connection-loss',
    'one create: connection-loss',
    'one disconnected',
  ]);
  client.restore();
  zookeeper.settle(now);
  expect(heard).toEqual(['one connected', 'one exists: ok', 'one exists: no-node']);
});

test('an expired session loses its ephemeral znodes, and the client opens a new one', () => {
  const { zookeeper, heard, open, ask } = rig();
  const [one, two] = [open('one'), open('two')];
  ask(one, { op: 'create', path: '/a', data, mode: 'ephemeral' });
  ask(two, { op: 'exists', path: '/a', watch: true });
  zookeeper.settle(now);
  heard.length = 0;
  const { sessionId } = one;
  one.cut();
  one.expire();
  zookeeper.settle(now);
  expect(heard.splice(0)).toEqual(['one disconnected', 'two /a deleted']);
  expect(one.sessionId).toBe(sessionId);
  ask(one, { op: 'exists', path: '/a' });
  one.restore();
  zookeeper.settle(now);
  expect(heard).toEqual(['one exists: session-expired', 'one expired', 'one connected anew']);
  expect(one.sessionId).not.toBe(sessionId);
});

test('close answers the waiting requests and ends the session', () => {
  const { zookeeper, heard, open, ask } = rig();
  const client = open('one');
  ask(client, { op: 'create', path: '/a', data, mode: 'ephemeral' });
  client.close(() => heard.push('closed'));
  zookeeper.settle(now);
  expect(heard).toEqual(['one create: ok', 'closed']);
  expect(zookeeper.database.znodes.get('/a')).toBeUndefined();
  expect(client.hasMail()).toBe(false);
});
