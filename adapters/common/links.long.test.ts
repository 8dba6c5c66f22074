/**
 * Tests that a link holds, delays and delivers the bytes of one direction, for the node that the first
 * request names.
 */
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { text as textOf } from 'node:stream/consumers';
import { afterEach, expect, test, vi } from 'vitest';
import { encodeRequest } from '../../conformance/wire/request.ts';
import { Links } from './links.ts';

const closes: (() => void)[] = [];
afterEach(() => {
  for (const close of closes.splice(0)) close();
});

/** A request frame with this client id and nothing behind its header. */
function request(clientId: string): Buffer {
  const bytes = Buffer.alloc(14 + clientId.length);
  bytes.writeInt32BE(bytes.byteLength - 4);
  bytes.writeInt16BE(clientId.length, 12);
  bytes.write(clientId, 14);
  return bytes;
}

/** Node 2 behind a link, and a connection that node 1 has opened to it. Both sides collect what arrives. */
async function linked(): Promise<{
  links: Links;
  sender: Socket;
  atSender: () => string;
  atNode: () => string;
}> {
  const [toNode, toSender]: [Buffer[], Buffer[]] = [[], []];
  const server = createServer((socket) => {
    socket.on('error', () => undefined);
    socket.on('data', (bytes: Buffer) => {
      toNode.push(bytes);
      socket.write('answer');
    });
    socket.on('end', () => toNode.push(Buffer.from('|end')));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const links = new Links();
  const port = await links.before(2, (server.address() as { port: number }).port);
  const sender = connect({ port, host: '127.0.0.1' });
  sender.on('data', (bytes: Buffer) => toSender.push(bytes));
  closes.push(
    () => sender.destroy(),
    () => links.close(),
    () => server.close(),
  );
  const text = (pieces: readonly Buffer[]) => () => Buffer.concat(pieces).toString('latin1');
  return { links, sender, atSender: text(toSender), atNode: text(toNode) };
}

test('holds the bytes of one direction while it is cut, and their connection too', async () => {
  const { links, sender, atSender, atNode } = await linked();
  links.set(2, 1, { isCut: true });
  sender.write(request('1'));
  await vi.waitFor(() => expect(atNode()).toBe(request('1').toString('latin1')), 30_000);
  links.set(1, 2, { isCut: true });
  links.set(2, 1, {});
  await vi.waitFor(() => expect(atSender()).toBe('answer'), 30_000);
  sender.end('more');
  links.set(3, 2, {}); // The link of another node changes nothing.
  await new Promise((resolve) => sender.once('finish', resolve));
  expect(atNode()).not.toContain('more');
  links.open();
  await vi.waitFor(() => expect(atNode()).toMatch(/more\|end$/), 30_000);
});

test('a cut with an API key holds only the responses of that API', async () => {
  const { links, sender, atSender, atNode } = await linked();
  links.set(2, 1, { isCut: true, apiKey: 1 });
  sender.write(request('1'));
  await vi.waitFor(() => expect(atSender()).toBe('answer'), 30_000);

  links.set(2, 1, { isCut: true, apiKey: 0 });
  for (const clientId of ['second', 'third']) {
    sender.write(request(clientId));
    await vi.waitFor(() => expect(atNode()).toContain(clientId), 30_000);
  }
  expect(atSender()).toBe('answer');
  links.open();
  await vi.waitFor(() => expect(atSender()).toBe('answer'.repeat(3)), 30_000);
});

test.each([
  ['acme-broker-1-fetcher-0', 12, { replicaId: -1 }],
  ['acme', 12, { replicaId: 1 }],
  ['acme', 15, { replicaState: { replicaId: 1, replicaEpoch: 0n } }],
])('finds the link of a follower with the client id %s and Fetch v%i', async (clientId, version, body) => {
  const { links, sender, atSender, atNode } = await linked();
  const fetch = encodeRequest('Fetch', version, body, { correlationId: 1, clientId });
  sender.write(Buffer.concat([request(clientId), Buffer.from([0, 0, 0, fetch.length]), fetch]));
  await vi.waitFor(() => expect(atSender()).not.toBe(''), 30_000);
  links.set(1, 2, { delayMs: 200 });
  const beganMs = performance.now();
  sender.write('more');
  await vi.waitFor(() => expect(atNode()).toContain('more'), { timeout: 30_000, interval: 5 });
  expect(performance.now() - beganMs).toBeGreaterThanOrEqual(199);
});

test('does not connect to a node across a cut link', async () => {
  const senders = [];
  const server = createServer((socket) => {
    const at = senders.push('?') - 1;
    socket.once('data', (bytes) => senders.splice(at, 1, String(bytes))).on('error', () => undefined);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const links = new Links('any protocol');
  closes.push(
    () => links.close(),
    () => server.close(),
  );
  links.set(1, 2, { isCut: true });
  for (const from of [1, 3]) {
    const sender = connect({ port: await links.before(2, server.address().port, from), host: '127.0.0.1' });
    await once(sender.end(String(from)), 'finish');
  }
  await vi.waitFor(() => expect(senders).toEqual(['3']), 30_000);
  links.open();
  await vi.waitFor(() => expect(senders).toEqual(['3', '1']), 30_000);
});

test('names a client id that shows no sender', async () => {
  const { links, sender } = await linked();
  sender.write(request('acme'));
  await vi.waitFor(() => expect(links.whyIneffective()).toContain('its client id is "acme"'), 30_000);
});

test('delays bytes and keeps their order', async () => {
  const { links, sender, atNode } = await linked();
  links.set(1, 2, { delayMs: 30 });
  const beganMs = performance.now();
  sender.write(request('1'));
  sender.write('a');
  await vi.waitFor(() => expect(atNode()).not.toBe(''), 30_000);
  expect(performance.now() - beganMs).toBeGreaterThanOrEqual(29);
  sender.write('b');
  links.set(1, 2, {});
  sender.write('c');
  await vi.waitFor(() => expect(atNode()).toBe(`${request('1').toString('latin1')}abc`), 30_000);
});

test('closes a connection to a node that does not listen', async () => {
  const links = new Links();
  closes.push(() => links.close());
  const unused = createServer();
  await new Promise<void>((resolve) => unused.listen(0, '127.0.0.1', resolve));
  const { port: closedPort } = unused.address() as { port: number };
  await new Promise((resolve) => unused.close(resolve));
  const sender = connect({ port: await links.before(2, closedPort), host: '127.0.0.1' });
  sender.resume().write(request('1'));
  await new Promise((resolve) => sender.once('close', resolve));
});

/** Both ends of a connection through a proxy, which stay writable after the other end has sent its FIN. */
async function halfOpen(from?: number): Promise<{ sender: Socket; accepted: Promise<Socket> }> {
  const server = createServer({ allowHalfOpen: true }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const links = new Links('any protocol');
  closes.push(
    () => links.close(),
    () => server.close(),
  );
  const port = await links.before(2, (server.address() as { port: number }).port, from);
  const accepted = once(server, 'connection').then(([socket]) => socket);
  return { sender: connect({ port, host: '127.0.0.1', allowHalfOpen: true }), accepted };
}

test.each([
  ['through the proxy of one sender', 1, 'ping'],
  ['that names its sender', undefined, request('1')],
  ['that is shorter than a header', undefined, 'ping'],
])('delivers the reply to a half-closed request %s', async (_, from, bytes) => {
  const { sender, accepted } = await halfOpen(from);
  sender.end(bytes);
  const node = await accepted;
  await once(node.resume(), 'end');
  node.end('reply');
  expect(await textOf(sender)).toBe('reply');
});

test('delivers bytes to a node that has half-closed its side', async () => {
  const { sender, accepted } = await halfOpen(1);
  const node = (await accepted).end();
  await once(sender.resume(), 'end');
  sender.end('late');
  expect(await textOf(node)).toBe('late');
});

test('fails the writes of a sender whose node is gone', async () => {
  const { sender, accepted } = await halfOpen(1);
  (await accepted).destroy();
  const writing = setInterval(() => sender.write('more'), 1);
  closes.push(() => clearInterval(writing));
  const [error] = await once(sender, 'error');
  expect(['EPIPE', 'ECONNRESET']).toContain(error.code);
});
