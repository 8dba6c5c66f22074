/** Tests `--connect-to` on a broker that advertises a name which does not resolve. */
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { ownCommand } from '../../adapters/common/own-command.ts';
import { freePorts } from '../../adapters/common/processes.ts';
import { mappingText, parseMapping, targetOf } from '../../adapters/tcp/address-mapping.ts';
import { reachAll } from '../../adapters/tcp/discover.ts';
import { permittedAddresses, tcpAdapter } from '../../adapters/tcp/tcp-adapter.ts';
import { hostAndPort } from '../../adapters/tcp/tcp-address.ts';
import { choiceOf } from '../../cli/subjects/subject-flags.ts';
import { startCluster } from '../../reference/hosts/node/launch/start-cluster.ts';
import { folderOfFile } from '../support/temporary-folder.ts';

const cwd = folderOfFile('ktck-mapped-');
const [port, innerPort, closedPort] = await freePorts(3);
const real = `127.0.0.1:${port}`;
let cluster: Awaited<ReturnType<typeof startCluster>>;

beforeAll(async () => {
  const inner = `INNER://127.0.0.1:${innerPort}`;
  const config = {
    listeners: `${inner},OUTER://${real}`,
    'advertised.listeners': `${inner},OUTER://kafka.invalid:9092`,
    'listener.security.protocol.map': 'INNER:PLAINTEXT,OUTER:PLAINTEXT',
    'inter.broker.listener.name': 'INNER',
  };
  cluster = await startCluster({ config });
});
afterAll(() => cluster.stop());

const optionsWith = (...mappings: string[]) => ({
  seed: 1,
  allowRemote: [],
  connectTo: mappings.map(parseMapping),
  workDirectory: cwd,
  progress: vi.fn(),
});

/** Ends a process before it connects to another host than 127.0.0.1. */
const guard = `const { prototype } = require('node:net').Socket;
const { connect } = prototype;
prototype.connect = function (...args) {
  const [{ host, path }] = args.flat();
  if (!path && host !== '127.0.0.1') process.exit(99);
  return connect.apply(this, args);
};`;

test('the cases and the emulated clients pass, with all connections on 127.0.0.1', async () => {
  writeFileSync(join(cwd, 'guard.cjs'), guard);
  const words = ['smoke', 'tcp:kafka.invalid:9092', '--connect-to', `kafka.invalid:9092:${real}`];
  const run = promisify(execFile)(process.execPath, ['-r', './guard.cjs', ownCommand, ...words], { cwd });
  expect((await run).stdout).toMatch(/^Java \S+( +works){8}$/m);
}, 120_000);

test('offers the mapping if there is none', async () =>
  await expect(tcpAdapter.open(`tcp:${real}`, optionsWith())).rejects.toThrow(
    `add --connect-to kafka.invalid:9092:${real}.`,
  ));

test('names both addresses if the mapped one is closed', async () =>
  await expect(tcpAdapter.open(`tcp:${real}`, optionsWith(`:9092:127.0.0.1:${closedPort}`))).rejects.toThrow(
    `kafka.invalid:9092 (mapped to 127.0.0.1:${closedPort}), which cannot be reached`,
  ));

test('names a mapping that has no effect', async () => {
  const options = optionsWith(`kafak::${real}`, `:9092:${real}`);
  await (await tcpAdapter.open(`tcp:${real}`, options)).stop();
  expect(options.progress).toHaveBeenCalledWith(
    `--connect-to kafak::${real} applies to no broker in Metadata.`,
  );
});

test('--allow-remote applies to the host that is really used', () => {
  const check = (allowed: string) => () =>
    permittedAddresses(`tcp:${real}`, { ...optionsWith('::far.invalid:'), allowRemote: [allowed] });
  expect(check('127.0.0.1')).toThrow('add --allow-remote far.invalid');
  expect(check('far.invalid')).not.toThrow();
});

test('refuses to send the requests for two brokers to one', async () => {
  const nodes = [1, 2].map((id) => ({ id, host: `k${id}.invalid`, port: 9092 }));
  await expect(reachAll(nodes, nodes[0], optionsWith(`::${real}`))).rejects.toThrow('its own address');
});

test('refuses the flag for a subject that would ignore it', () =>
  expect(() => choiceOf('builtin:reference', optionsWith(`::${real}`))).toThrow('leave it out'));

test.each([
  ['kafka:9092:[::1]:1', '[::1]:1'],
  ['KAFKA::other:', 'other:9092'],
  [':9092::1', 'kafka:1'],
  ['kafka:9093:other:1', 'kafka:9092'],
])('%s maps kafka:9092 to %s', (text, target) => {
  expect(hostAndPort(targetOf({ host: 'kafka', port: 9092 }, optionsWith(text)))).toBe(target);
  expect(mappingText(parseMapping(text))).toBe(text);
});

test.each(['', 'a:1', 'a:1=b:2', 'a:0:b:1', 'a:1:b:65536', 'a:1:::1:2'])('"%s" is no mapping', (text) =>
  expect(parseMapping(text)).toBeUndefined(),
);
