/**
 * Tests the files that `ktck init compose` writes, and the hand-written ones in cluster-compose/. The real
 * Docker Compose from conda-forge reads each Compose file and each command line; cluster-compose/docker.ts
 * performs the commands, with the reference as image.
 */

import assert from 'node:assert/strict';
import { execFileSync, execSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { parse, stringify } from 'yaml';
import { ownCommand } from '../../adapters/common/own-command.ts';
import { freePorts } from '../../adapters/common/processes.ts';
import type { VolumeKeys } from '../../cli/init/compose-mounts.ts';
import type { SubjectFile } from '../../cli/subjects/subject-keys.ts';
import { temporaryDirectory } from '../../reference/hosts/node/launch/temporary-directory.ts';
import { expectVerdict, reference, writeScript } from '../support/cluster-guide.ts';
import { composeExamples, outcomeOf } from '../support/compose-files.ts';
import { fromCondaForge } from '../support/conda-forge.ts';
import { conclude } from '../support/external-session.ts';
import type { Container } from './cluster-compose/docker.ts';

const { path: cwd } = temporaryDirectory('ktck-compose-');
const [zookeeperPort, ...ports] = await freePorts(7);
const three = [1, 2, 3];
const inKraft = `${three.map((id) => `--controller ${id}@127.0.0.1:${ports[id + 2]}`).join(' ')} --cluster-id bXktY2x1c3Rlci1pbi10Yw`;

const handWritten = (name: string): string =>
  readFileSync(join(import.meta.dirname, 'cluster-compose', name), 'utf8');

/** A hand-written file, with free ports in place of its fixed ones. */
function subjectPart(name: string, free: readonly number[] = ports): SubjectFile {
  let used = 0;
  return parse(handWritten(name).replace(/(?<=127\.0\.0\.1:)\d+/g, () => String(free[used++])));
}

const ownCommands = subjectPart('own-commands.yaml');
const commands = ownCommands.commands!;

/** `images`: each service with the arguments of its `ktck reference`. */
function writeProject(compose: string, images: readonly (readonly [string, string])[]): void {
  writeFileSync(join(cwd, 'compose.yaml'), compose);
  writeFileSync(
    join(cwd, 'config.json'),
    execFileSync('docker-compose', ['config', '--format', 'json'], { cwd }),
  );
  for (const [service, args] of images)
    writeScript(join(cwd, 'images', service), `exec ${reference} --data "$1" ${args}`);
}

/** A project with one network, in which each service depends on the next. */
function writeChain(images: readonly (readonly [string, string])[]): void {
  const names = images.map(([name]) => name);
  const services = names.map((name, at) => [
    name,
    { image: 'my-broker', volumes: [`${name}:/data`], depends_on: names.slice(at + 1, at + 2) },
  ]);
  const volumes = Object.fromEntries(names.map((name) => [name, {}]));
  writeProject(stringify({ name: 'my-cluster', services: Object.fromEntries(services), volumes }), images);
}

async function run(changes: object, cases: readonly string[], verdict: string): Promise<string> {
  writeFileSync(join(cwd, 'ktck.subject.yaml'), stringify({ ...ownCommands, ...changes }));
  const output = await expectVerdict(cwd, cases, verdict);
  assert.deepEqual(readdirSync(join(cwd, 'state')), [], 'containers or volumes are left');
  return output;
}

function checkIsolation({ isolate, rejoin }: typeof commands): void {
  const perform = (command: string): unknown =>
    execSync(command, { cwd, env: { ...process.env, KTCK_NODE_NAME: 'node-1' } });
  const networksOf = (id: number): Container['networks'] =>
    JSON.parse(readFileSync(join(cwd, `state/node-${id}.json`), 'utf8')).networks;
  perform('docker compose create');
  const before = networksOf(1);
  perform(isolate!);
  const left = Object.keys(networksOf(1));
  assert(left.length > 0, 'an isolated node has no network for clients');
  assert(
    !left.some((name) => name in networksOf(2) || name in networksOf(3)),
    'an isolated node shares a network',
  );
  perform(rejoin!);
  assert.deepEqual(networksOf(1), before);
}

async function checkHandWrittenFiles(): Promise<void> {
  writeProject(
    handWritten('three-nodes.yaml'),
    three.map((id) => [`node-${id}`, `${inKraft} --combined --node-id ${id} --port ${ports[id - 1]}`]),
  );
  checkIsolation(commands);
  assert.doesNotMatch(
    await run({}, ['guarantees/empty-disk', 'guarantees/paused-leader'], 'pass'),
    /could not check/,
  );
  const keepingVolume = { commands: { ...commands, wipe: commands.wipe!.split(' && ')[0] } };
  assert.match(await run(keepingVolume, ['guarantees/empty-disk'], 'inconclusive'), /still has data/);
}

/** Brokers that publish no port, advertise names that do not resolve, and restart by themselves. */
function unpublishedBrokers(): string {
  const services = three.map((id) => [
    `node-${id}`,
    {
      image: 'my-broker',
      container_name: `mine-${id}`,
      hostname: `node-${id}.invalid`,
      command: `--advertise node-${id}.invalid:9092`,
      restart: 'always',
      deploy: { restart_policy: { condition: 'any' } },
      volumes: [`node-${id}:/data`],
    },
  ]);
  return stringify({
    services: Object.fromEntries(services),
    volumes: Object.fromEntries(three.map((id) => [`node-${id}`, { name: `mine-${id}` }])),
    networks: { default: { name: 'mine', ipam: { config: [{ subnet: '10.6.0.0/16' }] } } },
  });
}

/** The arguments with which the reference serves clients on the published port, and its peers on another. */
function unpublishedImage(id: number): string {
  const inner = `INNER://127.0.0.1:${ports[id - 1]}`;
  const settings = [
    `listeners=${inner},OUTER://127.0.0.1:$2`,
    `advertised.listeners=${inner},OUTER://node-${id}.invalid:9092`,
    'listener.security.protocol.map=INNER:PLAINTEXT,OUTER:PLAINTEXT,CONTROLLER:PLAINTEXT',
    'inter.broker.listener.name=INNER',
  ];
  return `${inKraft} --combined --node-id ${id} ${settings.map((each) => `--config ${each}`).join(' ')}`;
}

/** Lets a node panic as soon as any node has a partition of the case fetch/long-poll. */
const panicBesideCase = `setInterval(() => {
  if (require('node:fs').globSync('state/**/*long-poll*').length > 0)
    process.stderr.write('panic: beside the case\\n', () => process.exit(2));
}, 100).unref();`;

/** The case passes while the runner stops and kills nodes, and is a crash if one of them exits by itself. */
async function checkUnusedNodeExits(subject: SubjectFile): Promise<void> {
  const cases = ['fetch/long-poll'];
  await run(subject, cases, 'pass');

  const image = join(cwd, 'images/node-3');
  const sound = readFileSync(image, 'utf8');
  writeFileSync(join(cwd, 'panic.cjs'), panicBesideCase);
  writeFileSync(image, sound.replace('exec ', 'exec env NODE_OPTIONS=--require=./panic.cjs '));
  assert.match(await run(subject, cases, 'crash'), /ended with code 2 \(panic: beside the case\)/);
  writeFileSync(image, sound);
}

async function checkFilesOfInit(): Promise<void> {
  writeProject(
    unpublishedBrokers(),
    three.map((id) => [`node-${id}`, unpublishedImage(id)]),
  );
  rmSync(join(cwd, 'ktck.subject.yaml'), { force: true });
  execFileSync(process.execPath, [ownCommand, 'init', 'compose', '--wipe'], { cwd });
  const read = (name: string): string => readFileSync(join(cwd, name), 'utf8');
  const subject: SubjectFile = parse(read('ktck.subject.yaml'));

  const [variables] = /^export .*/m.exec(read('compose-node'))!;
  execSync(`${variables}; docker-compose config --format json >config.json`, { cwd });
  assert.doesNotMatch(read('config.json'), /name": "mine|always|restart_policy|10\.6\.0/);

  checkIsolation(subject.commands!);
  assert.doesNotMatch(await run(subject, ['guarantees/empty-disk'], 'pass'), /could not check/);
  await checkUnusedNodeExits(subject);

  writeScript(join(cwd, 'images/node-2'), 'echo "panic: planted"; exit 2');
  await assert.rejects(run(subject, ['guarantees/empty-disk'], 'pass'), /ended with code 2.*panic: planted/s);
}

/** A project as people publish them: in three files, with variables, keys, sources and a data directory. */
const publishedProject = {
  'networks.yaml': `networks: { backend: { name: '\${NET:-kafka}' } }`,
  'zookeeper.yaml': `services:
  zookeeper: { image: zookeeper, networks: [backend], volumes: ['./state:/datalog'] }`,
  'brokers.yaml': `include: [included.yaml]
services:
  kafka-2: { extends: { file: included.yaml, service: kafka-1 }, ports: !override ['19092:9092'] }`,
  'included.yaml': `services:
  kafka-1:
    image: golang
    command: go run .
    networks: [backend]
    ports: ['19091:9092']
    environment: { KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:2181' }
    volumes: ['.:/src', './keys:/keys:ro', { type: bind, source: ./data, target: /var/lib/kafka/data/ }]`,
};

function checkPublishedProject(): void {
  const folder = join(cwd, 'published');
  mkdirSync(folder);
  for (const [name, text] of Object.entries(publishedProject)) writeFileSync(join(folder, name), text);
  const init = (...files: string[]): unknown =>
    execFileSync(process.execPath, [ownCommand, 'init', 'compose', ...files], { cwd: folder, stdio: 'pipe' });
  assert.throws(() => init('networks.yaml', 'brokers.yaml'), /connects to zookeeper/);
  init('networks.yaml', 'zookeeper.yaml', 'brokers.yaml');

  const script = readFileSync(join(folder, 'compose-node'), 'utf8');
  assert.match(script, /^ +copy \S+ kafka-1:\/src /m);
  const [variables] = /^export .*/m.exec(script)!;
  const config = execSync(`${variables}; docker-compose config --format json`, {
    cwd: folder,
    encoding: 'utf8',
  });
  const { services, networks } = JSON.parse(config) as {
    services: Record<string, { volumes: VolumeKeys[] }>;
    networks: { backend: { name: string } };
  };
  const mounts = Object.values(services).map(({ volumes }) =>
    volumes.map(({ type, target, read_only }) => `${type} ${target}${read_only ? ' ro' : ''}`).sort(),
  );
  const ofBroker = ['bind /keys ro', 'volume /src', 'volume /var/lib/kafka/data'];
  assert.deepEqual(mounts, [ofBroker, ofBroker, ['volume /datalog']]);
  assert.equal(networks.backend.name, 'ktck-published_backend');
}

async function checkOtherIds(): Promise<void> {
  writeChain([
    ...three.map((n) => [`kafka-${n}`, `${inKraft} --node-id ${n + 3} --port ${ports[n - 1]}`] as const),
    ...three.map((id) => [`controller-${id}`, `${inKraft} --node-id ${id}`] as const),
  ]);
  const named = {
    ...subjectPart('other-ids.yaml'),
    commands: { ...commands, addresses: undefined, isolate: undefined, rejoin: undefined },
    claims: { profiles: ['protocol', 'isr'] },
  };
  await run(named, ['election/unclean-elections', 'guarantees/lost-controllers'], 'pass');
  // The stand-in has no locks, so the first starts, which run at the same time, keep the flag.
  const start = commands.start.replace('--no-deps', '$($KTCK_IS_NEW && echo --no-deps)');
  const withDependencies = { ...named, commands: { ...named.commands, start } };
  assert.match(await run(withDependencies, ['election/unclean-elections'], 'inconclusive'), /answers again/);
}

async function checkZooKeeper(): Promise<void> {
  const inZkMode = `--mode zk --zookeeper 127.0.0.1:${zookeeperPort} --config zookeeper.session.timeout.ms=6000`;
  writeChain([
    // The runner has given the id 4 to ZooKeeper.
    ...three.map((n) => [`node-${n}`, `${inZkMode} --node-id ${n + 1} --port ${ports[n - 1]}`] as const),
    ['zookeeper', `--mode zk --brokers 0 --port ${zookeeperPort}`],
  ]);
  await run(subjectPart('zookeeper.yaml', [zookeeperPort!]), ['committed-offsets/after-a-kill'], 'pass');
}

await conclude(async () => {
  for (const name of ['bin', 'images', 'state']) mkdirSync(join(cwd, name));
  writeScript(
    join(cwd, 'bin/docker'),
    `exec "${process.execPath}" "${join(import.meta.dirname, 'cluster-compose/docker.ts')}" "$@"`,
  );
  // No command may reach a Docker daemon of this machine, or send traces.
  for (const name of Object.keys(process.env))
    if (/^(DOCKER|COMPOSE|OTEL)_/.test(name)) delete process.env[name];
  Object.assign(process.env, {
    PATH: [join(cwd, 'bin'), fromCondaForge('docker-compose'), process.env.PATH].join(delimiter),
    DOCKER_HOST: `unix://${cwd}/no-daemon`,
    DOCKER_CONFIG: join(cwd, 'no-config'),
  });
  for (const example of composeExamples) assert.match(outcomeOf(example, cwd), example.expected);
  checkPublishedProject();
  await checkHandWrittenFiles();
  await checkFilesOfInit();
  await checkOtherIds();
  await checkZooKeeper();
  return 'the Compose files are valid, and their commands work on the stand-in';
});
