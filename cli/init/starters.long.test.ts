/**
 * Tests that the files of `ktck init` are valid, and how a Compose file is read. cli/daily-loop.long.test.ts
 * runs them.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeEach, expect, test, vi } from 'vitest';
import { composeExamples, outcomeOf } from '../../tests/support/compose-files.ts';
import { parseSubjectFile } from '../subjects/subject-file.ts';
import { composeStarter } from './compose-starter.ts';
import { brokerStarter, clusterStarter } from './starter.ts';

const folder = mkdtempSync(join(tmpdir(), 'ktck-init-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

// A `docker` without Compose, which prints its commands. cluster-compose.external.ts has the real Compose.
const docker = '#!/bin/sh\ncase "$*" in *version) exit 1 ;; wait*) echo $CODE ;; *) echo "$*" ;; esac\n';
writeFileSync(join(folder, 'docker'), docker, { mode: 0o755 });
beforeEach(() => void vi.stubEnv('PATH', `${folder}:${process.env.PATH}`));

function fromCompose(text: string) {
  writeFileSync(join(folder, 'compose.yaml'), text);
  const starter = composeStarter(join(folder, 'compose.yaml'));
  return { ...starter, ...parseSubjectFile('f', starter.subjectFile) };
}

const compose = `
x-node: &node { build: . }
services:
  etcd: { image: etcd, ports: ['2379:2379'] }
  a: { <<: *node, ports: ['8080:80', '127.0.0.1:19091:9092/tcp'], volumes: ['a:/data', './conf:/conf:ro'] }
  b: { <<: *node, ports: [{ published: 19092, target: 9092 }], volumes: [{ source: b, target: /data }] }
volumes: { a: {}, b: null }`;

test('finds the brokers, their ports and volumes, and the other services', () => {
  const { topology, commands, script } = fromCompose(compose);
  expect(topology.members.brokers).toEqual([
    { name: 'a', address: '127.0.0.1:19091' },
    { name: 'b', address: '127.0.0.1:19092' },
  ]);
  expect(commands.wipe).toBeDefined();
  expect(script).toMatch(/PROJECT_NAME=(ktck-\S+).*--no-deps etcd ;;.*volume rm \1_a;.*volume rm \1_b;/s);
});

test.each(['./a', 'b'])('offers no wipe if a broker keeps its data in %s', (source) => {
  const { commands, advice } = fromCompose(compose.replace('a:/data', `${source}:/data`));
  expect([commands.wipe, advice]).toEqual([undefined, expect.stringContaining(`write to ${source},`)]);
});

test('a volume that is bound to a directory of the host cannot be wiped', () => {
  const bound = 'a: { driver_opts: { type: none, o: bind, device: /srv/a } }';
  const { commands, advice } = fromCompose(compose.replace('a: {}', bound));
  expect([commands.wipe, advice]).toEqual([undefined, expect.stringContaining('write to /srv/a,')]);
});

test('warns about container_name', () =>
  expect(fromCompose(compose.replace('image: etcd', 'image: etcd, container_name: e')).advice).toMatch(
    /container_name .* from: etcd\./,
  ));

test.each([
  ['a: { driver_opts: { type: tmpfs, device: tmpfs } }', 'a: {}', /tmpfs .*: a\./],
  ['type: tmpfs', 'source: b', /tmpfs .*: \/data\./],
  ['tmpfs: /logs', 'build: .', /tmpfs .*: \/logs\./],
  ['network_mode: host', 'image: etcd', /this machine: etcd\./],
  ['command: --etcd host.docker.internal', 'build: .', /this machine: a b\./],
])('warns about %s', (keys, replaced, warning) =>
  expect(fromCompose(compose.replace(replaced, keys)).advice).toMatch(warning),
);

test('accepts the networks of the project without a warning', () =>
  expect(fromCompose(`${compose}\nnetworks: { peers: { internal: true } }`).advice).not.toMatch(
    /tmpfs|this machine/,
  ));

test.each([
  ['0', 0],
  ['143', 0],
  ['137', 137],
])('after a container has ended with %s, the stop command exits with %i', (CODE, status) => {
  const env = { ...process.env, CODE };
  expect(spawnSync('sh', ['-c', fromCompose(compose).script, 'sh', 'stop'], { env }).status).toBe(status);
});

test.each([
  ['your volume a', compose.replace('a: {}', 'a: { name: mine }')],
  ['the network default', `${compose}\nnetworks: { default: { name: kafka-net } }`],
  ['the network n', `${compose}\nnetworks: { own: null, n: { external: true } }`],
  ['"external_links"', compose.replace('build: .', 'external_links: [zk]')],
  ['"network_mode"', compose.replace('build: .', "network_mode: 'container:zk'")],
  ['the network kafka-net', compose.replace('build: .', 'network_mode: kafka-net')],
  ['"volumes_from"', compose.replace('build: .', "volumes_from: [etcd, 'container:zk']")],
  ['"include"', 'include: [other.yaml]'],
  ['no service publishes', ''],
  ['expected a Compose file', 'services: { a: { ports: 7 } }'],
])('refuses a file: %s', (why, text) => expect(() => fromCompose(text)).toThrow(why));

test.each(composeExamples)('a Compose file with $title', (example) =>
  expect(outcomeOf(example, folder)).toMatch(example.withoutCompose ?? example.expected),
);

test('the script builds, and waits for the conditions of depends_on before the brokers start', () => {
  const { script, commands, advice } = fromCompose(`services:
  ui: { image: ui, depends_on: [k] }
  k: { build: ., ports: ['9092:9092'], depends_on: { setup: { condition: service_completed_successfully } } }
  setup: { image: mc, depends_on: { s3: { condition: service_healthy } } }
  s3: { image: s3 }`);
  const run = (word, code = '0') =>
    spawnSync('sh', ['-c', script, 'sh', word], { env: { ...process.env, CODE: code }, encoding: 'utf8' });
  expect([commands.build, run('build').stdout]).toEqual(['./compose-node build', 'compose build\n']);
  expect(run('create')).toMatchObject({
    status: 0,
    stdout: expect.stringMatching(/ s3\n.*--wait s3\n.* setup\n$/),
  });
  expect(run('create', '3')).toMatchObject({
    status: 1,
    stderr: 'The service setup has ended with code 3.\n',
  });
  expect(advice).toMatch(/Not started.*: ui\./);
});

test('the files name no path of this machine, and have the waits for retention and compaction', () => {
  for (const { script } of [brokerStarter, clusterStarter]) expect(script).not.toMatch(/[ '"]\/\w/);
  for (const { subjectFile } of [brokerStarter, clusterStarter, fromCompose(compose)])
    expect(Object.keys(parseSubjectFile('f', subjectFile).waits)).toEqual(['retentionMs', 'compactionMs']);
});
