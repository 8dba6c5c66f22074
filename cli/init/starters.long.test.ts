/**
 * Tests that the files of `ktck init` are valid, and how a Compose file is read. cli/daily-loop.long.test.ts
 * runs them.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test, vi } from 'vitest';
import { parse } from 'yaml';
import { composeExamples, outcomeOf } from '../../tests/support/compose-files.ts';
import { installComposeStandIn, writeComposeFile } from '../../tests/support/compose-stand-in.ts';
import { folderOfFile } from '../../tests/support/temporary-folder.ts';
import { explainFile } from '../subjects/explain-file.ts';
import { parseSubjectFile } from '../subjects/subject-file.ts';
import { composeStarter } from './compose-starter.ts';
import { brokerStarter, clusterStarter } from './starter.ts';

const folder = folderOfFile('ktck-init-');

// cluster-compose.external.ts has the real Compose.
installComposeStandIn(folder);
beforeEach(() => void vi.stubEnv('PATH', `${folder}:${process.env.PATH}`));

function fromCompose(text: string, canWipe = false) {
  writeComposeFile(join(folder, 'compose.yaml'), text);
  const starter = composeStarter([join(folder, 'compose.yaml')], [], canWipe);
  const override = parse(starter.otherFiles['compose.ktck.yaml'], { logLevel: 'error' });
  return { ...starter, override, ...parseSubjectFile('f', starter.subjectFile) };
}

const compose = `
x-node: &node { build: . }
services:
  etcd: { image: etcd, ports: ['2379:2379'] }
  a: { <<: *node, ports: ['8080:80', '127.0.0.1:19091:9092/tcp'], volumes: ['a:/data', './conf:/conf:ro'] }
  b: { <<: *node, ports: [{ published: 19092, target: 9092 }], volumes: [{ type: volume, source: b, target: /data }] }
volumes: { a: {}, b: null }`;

test('finds the brokers, their ports and volumes, and the other services', () => {
  const { topology, commands, script } = fromCompose(compose, true);
  expect(topology.members.brokers).toEqual([
    { name: 'a', advertised: '127.0.0.1:19091' },
    { name: 'b', advertised: '127.0.0.1:19092' },
  ]);
  expect(commands.wipe).toBeDefined();
  expect(script).toMatch(/PROJECT_NAME=(ktck-\S+).*--no-deps etcd ;;.*volume rm \1_a ;.*volume rm \1_b ;/s);
});

test('a broker whose listener has no host gets the host name that the subject file expects', () => {
  const { override, topology } = fromCompose(
    "services: { k: { image: k, environment: ['KAFKA_CFG_ADVERTISED_LISTENERS=PLAINTEXT://:9092'] } }",
  );
  expect([override.services.k.hostname, topology.members.brokers[0].advertised]).toEqual(['k', 'k:9092']);
});

test.each([
  ['apache/kafka:4.3.1', '4.3.1'],
  ['docker.io/bitnami/kafka:3.9.0-debian-12-r1', '3.9.0'],
  ['apache/kafka:latest', undefined],
  ['example/kafka:4.3.1', undefined],
])('the image %s derives from the release %s', (image, release) => {
  const { subjectFile } = fromCompose(`services: { k: { image: '${image}', ports: ['9092:9092'] } }`);
  expect(/^# derivedFrom: (.*)/m.exec(subjectFile)?.[1]).toBe(release);
});

test('wipes only on request, and claims only the protocol', () => {
  const { commands, claims, waits, advice } = fromCompose(compose);
  expect([commands.wipe, waits, claims]).toEqual([undefined, undefined, { profiles: ['protocol'] }]);
  expect(advice).toContain('use --wipe');
  expect(() => fromCompose(compose.replace('a:/data', 'b:/data'), true)).toThrow('Leave out --wipe');
});

test('a mounted file does not prevent a wipe', () =>
  expect(
    fromCompose(compose.replace('./conf:/conf:ro', './compose.yaml:/conf'), true).commands,
  ).toHaveProperty('hasData'));

test('the tests get their own names and ports, and no restarts', () => {
  const named = compose
    .replace('a: {}', 'a: { name: mine }')
    .replace('image: etcd', 'image: etcd, container_name: e');
  const { services, networks, volumes } = fromCompose(
    `${named}\nnetworks: { default: { name: mine } }`,
  ).override;
  expect(services.a).toMatchObject({
    restart: 'no',
    ports: [expect.stringMatching(/KTCK_PORT_CLIENT.*:9092/)],
  });
  expect(services.etcd).toMatchObject({ ports: [], networks: { default: { aliases: ['e'] } } });
  for (const name of [services.etcd.container_name, networks.default.name, volumes.a.name])
    expect(name).toMatch(/^ktck-/);
});

test('a node that was cut off returns with its address and its name', () => {
  const { script, override } = fromCompose(compose);
  const run = (word) =>
    spawnSync('sh', ['-c', script, 'sh', word], {
      env: { ...process.env, KTCK_NODE_NAME: 'b' },
    }).stdout.toString();
  const { container_name, networks } = override.services.b;
  const ends = `${override.networks.default.name} ${container_name}\n`;
  expect(Object.keys(networks)).toEqual(['default', '0-clients-b']);
  expect(run('isolate')).toBe(`network disconnect ${ends}`);
  expect(run('rejoin')).toBe(`network connect --ip ${networks.default.ipv4_address} --alias b ${ends}`);
});

const ofApacheKafka = readFileSync(join(import.meta.dirname, '../../tests/compose/compose.yaml'), 'utf8');
const ofRedpanda = (flags: string): string =>
  compose.replace('build: .', `image: redpandadata/redpanda, command: redpanda start ${flags}`);

test.each([
  ["Redpanda's quick start", ofRedpanda('--mode dev-container'), ['before it writes', 'crash_loop_limit']],
  ['Redpanda without that mode', ofRedpanda(''), ['crash_loop_limit']],
  ['Redpanda as the guide advises', ofRedpanda('--set redpanda.crash_loop_limit=1000'), []],
  ['Apache Kafka with one replica', ofApacheKafka.replaceAll('FACTOR: 3', 'FACTOR: 1'), ['cannot fail over']],
  ['Apache Kafka as the guide advises', ofApacheKafka, []],
])(
  '%s claims only the protocol, and gets advice on the settings that do not suit faults',
  (_, text, found) => {
    const { claims, waits, advice } = fromCompose(text);
    expect([claims, waits]).toEqual([{ profiles: ['protocol'] }, undefined]);
    expect(advice.match(/before it writes|crash_loop_limit|cannot fail over/g) ?? []).toEqual(found);
  },
);

test('dedicated controllers become members, with their ids', () =>
  expect(fromCompose(ofApacheKafka).topology).toMatchObject({
    nodes: [3],
    controllers: [1],
    members: { controllers: [{ id: 1, name: 'controller' }] },
  }));

test('without a path, the script names the file of COMPOSE_FILE', () => {
  fromCompose(compose);
  vi.stubEnv('COMPOSE_FILE', join(folder, 'compose.yaml'));
  expect(composeStarter([]).script).toContain(`${folder}/compose.yaml:compose.ktck.yaml`);
});

test('the advice for more faults names only what suits commands', async () => {
  const path = join(folder, 'ktck.subject.yaml');
  writeFileSync(
    path,
    fromCompose(compose)
      .subjectFile.replace(/^ +(isolate|rejoin):.*|^ +members:(\n {4}.*)*/gm, '')
      .replace('[2]', '[3]'),
  );
  const advice = await explainFile(path);
  expect(advice).toContain('commands: {isolate');
  expect(advice).not.toMatch(/control: \[(powerLoss|partition|wipe)/);
}, 120_000);

test.each([
  ['a: { driver_opts: { type: tmpfs, device: tmpfs } }', 'a: {}', /tmpfs .*: a\./],
  ['type: tmpfs', 'type: volume, source: b', /tmpfs .*: \/data\./],
  ['tmpfs: /logs', 'build: .', /tmpfs .*: \/logs\./],
  ['network_mode: host', 'image: etcd', /this machine: etcd\./],
  ['command: --etcd host.docker.internal', 'build: .', /this machine: a b\./],
  ['network_mode: bridge', 'build: .', /No node is cut off, because a has a network_mode/],
  ["command: '--listen a:9092'", 'build: .', /No node is cut off, because a binds port 9092/],
  ['environment: [KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR=1]', 'build: .', /cannot fail over/],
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
  ['your volume a', compose.replace('a: {}', 'a: { external: true }')],
  ['the network n', `${compose}\nnetworks: { own: null, n: { external: true } }`],
  ['"external_links"', compose.replace('build: .', 'external_links: [zk]')],
  ['"network_mode"', compose.replace('build: .', "network_mode: 'container:zk'")],
  ['the network kafka-net', compose.replace('build: .', 'network_mode: kafka-net')],
  ['"volumes_from"', compose.replace('build: .', "volumes_from: [etcd, 'container:zk']")],
  ['no service seems to be a broker', 'services: {}'],
])('refuses a file: %s', (why, text) => expect(() => fromCompose(text)).toThrow(why));

test('without Docker Compose no file is read', () => {
  vi.stubEnv('PATH', join(folder, 'nothing'));
  expect(() => fromCompose(compose)).toThrow(/Docker Compose .* was not found. Install it/);
});

test('several files are resolved together, and the script names them in their order', () => {
  fromCompose(compose);
  const paths = ['b.yaml', 'a.yaml'].map((name) => join(folder, name));
  expect(composeStarter(paths).script).toContain(`${paths.join(':')}:compose.ktck.yaml`);
  expect(readFileSync(join(folder, 'arguments'), 'utf8')).toContain(
    `--file ${paths[0]} --file ${paths[1]} config`,
  );
});

test.each(composeExamples.filter(({ needsCompose }) => !needsCompose))(
  'a Compose file with $title',
  (example) => expect(outcomeOf(example, folder, writeComposeFile)).toMatch(example.expected),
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
  for (const { subjectFile } of [brokerStarter, clusterStarter])
    expect(Object.keys(parseSubjectFile('f', subjectFile).waits)).toEqual(['retentionMs', 'compactionMs']);
});
