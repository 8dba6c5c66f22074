/**
 * Goal: no entry point ignores an option that it does not know, and each names the one that was probably
 * meant.
 */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { subjectError } from '../../adapters/plug-in/check-subject.ts';
import { adapterFor } from '../../cli/subjects/subjects.ts';
import { batch, defineLibrary, startCluster, subjectOf } from '../../index.ts';

const facts = { name: 'a', version: '1', capabilities: [], handlers: {}, diagnostics() {}, stop() {} };
const opened = (more: object) =>
  Promise.reject(new Error(subjectError(subjectOf({ ...facts, ...more } as never))));
const acl = { user: 'a', operations: ['All'], topic: 't' };

test.each<[string, () => unknown]>([
  ['users', () => startCluster({ user: { ann: 'secret' } } as never)],
  ['tls', () => startCluster({ TLS: true } as never)],
  ['dataDirectory', () => startCluster({ dataDir: 'data' } as never)],
  ['authorizer.class.name', () => startCluster({ config: { 'authoriser.class.name': 'a' } })],
  ['topics', () => startCluster({ topic: ['a'] } as never)],
  ['partitions', () => startCluster({ topics: [{ name: 'a', partition: 3 }] } as never)],
  ['deny', () => startCluster({ users: { a: 'b' }, acls: [{ ...acl, deyn: true }] } as never)],
  [
    'checksum.crc32c',
    () => defineLibrary({ name: 'a', version: '1', operations: { 'checksum.crc32': 0 } } as never),
  ],
  ['node.stop', () => opened({ handlers: { 'node.stpo': 0 } })],
  ['restart', () => opened({ capabilities: ['restrat'] })],
  ['keepsTopics', () => opened({ keepTopics: true })],
  ['producerId', () => batch([], { producerID: 1n } as never)],
  ['mode=zk', () => adapterFor('builtin:reference?mod=zk')],
  ['controllers=3', () => adapterFor('apache-kafka@4.3.1?controller=3')],
  ['reference-process', () => adapterFor('reference-proces')],
])('suggests %s', async (meant, call) => {
  await expect(async () => await call()).rejects.toThrow(`id you mean ${meant}?`);
});

test.each([
  [{ config: new Map([['authorizer.class.name', 'a']]) }, /config must be a plain object/],
  [{ config: { 'super.users': `\${env:ADMINS}` } }, /config.providers does not list env/],
  [{ users: { a: 'b' }, acls: [{ ...acl, deny: 'false' }] }, /true or false/],
  [{ topics: 'orders' }, /topics must be a list/],
  [{ topics: [null] }, /must be a name or an object/],
  [{ topics: [{ name: 'a', partitions: 0 }] }, /partitions of the topic a must be from 1/],
  [{ topics: [{ name: 'a', config: { 'retention.ms': null } }] }, /retention.ms must be a string/],
  [{ topics: [{ name: 'a', config: { 'retention.mss': 1 } }] }, /'a' was refused: .*retention.mss/],
  [{ topics: [{ name: 'a', replicationFactor: 2 }] }, /'a' was refused: .*replication factor/],
  [{ topics: ['a b'] }, /'a b' was refused/],
  [{ topics: ['a', 'a'] }, /'a' was refused: Duplicate/],
])('startCluster refuses %o', async (options, reason) => {
  await expect(startCluster(options as never)).rejects.toThrow(reason);
});

test('an unknown flag of a subcommand is wrong usage, and no verdict', () => {
  const ktck = join(import.meta.dirname, '../../cli/ktck.ts');
  const { status, stderr } = spawnSync(process.execPath, [ktck, 'history', 'check', '--jsn', '-'], {
    encoding: 'utf8',
  });
  expect([status, stderr]).toEqual([64, expect.stringContaining('Did you mean --json?')]);
});

test('an adapter may have members of its own beside its operations', () => {
  const own = { connections: new Map(), lookUp() {} };
  expect(() => defineLibrary({ name: 'a', version: '1', operations: own } as never)).not.toThrow();
  expect(() => subjectOf({ ...facts, handlers: own } as never)).not.toThrow();
});
