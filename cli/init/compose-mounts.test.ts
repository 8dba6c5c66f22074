/** The files of `ktck init compose` let the tests write to nothing of the user, and accept no loss. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeEach, expect, test, vi } from 'vitest';
import { parse } from 'yaml';
import { installComposeStandIn, writeComposeFile } from '../../tests/support/compose-stand-in.ts';
import { folderOfFile } from '../../tests/support/temporary-folder.ts';
import { parseSubjectFile } from '../subjects/subject-file.ts';
import { composeStarter } from './compose-starter.ts';

const tools = folderOfFile('ktck-mounts-');
const folder = join(tools, 'project');

mkdirSync(join(folder, 'empty'), { recursive: true });
const files = [
  'main.go',
  'keys/a.jks',
  'keys/old/b.jks',
  'state/wal',
  'k1/meta.properties',
  'conf/server.properties',
];
for (const file of files) {
  mkdirSync(dirname(join(folder, file)), { recursive: true });
  writeFileSync(join(folder, file), 'advertised.listeners=A://localhost:9091,B://k1:19092\n');
}
installComposeStandIn(folder);
beforeEach(() => void vi.stubEnv('PATH', `${folder}:${process.env.PATH}`));

function generated(services: string, canWipe = false) {
  writeComposeFile(join(folder, 'compose.yaml'), `services:\n${services}`);
  const starter = composeStarter([join(folder, 'compose.yaml')], [], canWipe);
  return { ...starter, ...parse(starter.otherFiles['compose.ktck.yaml'], { logLevel: 'error' }) };
}

const broker = (id: number, volumes: string, keys = ''): string =>
  `  k${id}: { image: 'apache/kafka:4.3.1', ports: ['909${id}:9092'], volumes: [${volumes}], ${keys} }\n`;

/** Runs a command of the script. The stand-in prints each command of Docker, and the files that it copies. */
function printedBy(script: string, command: string): string {
  const env = { ...process.env, KTCK_NODE_NAME: 'k1', KTCK_IS_NEW: 'true' };
  const { status, stdout, stderr } = spawnSync('sh', ['-c', script, 'sh', command], {
    env,
    encoding: 'utf8',
  });
  expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
  return stdout;
}

test.each([
  ['is missing', './not-yet-there:/a'],
  ['is empty', './empty:/a'],
  ['has a log directory of Kafka', './k1:/a'],
  ['is mounted as data', './state:/var/lib/kafka/data'],
  ['is mounted as logs', './state:/tmp/kraft-combined-logs'],
  ['is mounted below /var/lib', './state:/var/lib/etcd'],
  ['a variable names', './state:/a', "environment: ['KAFKA_LOG_DIRS=/b,/a/']"],
  ['a flag names', './state:/a', 'command: run --data-dir /a'],
  ['belongs to the system', '/proc:/a'],
])('a directory that %s is replaced by an empty volume', (_, mount, keys?: string) => {
  const { services, volumes, script, advice } = generated(broker(1, `'${mount}'`, keys));
  const [key] = Object.keys(volumes);
  expect(services.k1.volumes).toEqual([{ type: 'volume', source: key, target: mount.split(':')[1] }]);
  expect(volumes[key].name).toMatch(/^ktck-/);
  expect(script).not.toContain('copy');
  expect(advice).toContain('empty volumes in place of');
});

test('the directory of a service that is no broker is replaced too', () => {
  const { services } = generated(`${broker(1, '')}  zk: { image: zookeeper, volumes: ['./zk:/data'] }`);
  expect(services.zk.volumes).toMatchObject([{ type: 'volume', source: expect.stringMatching(/^host-zk-/) }]);
});

test('keys that brokers share are copied once into a volume, before any service starts', () => {
  const keys = "'./keys:/etc/kafka/secrets'";
  const { services, script, advice } = generated(`${broker(1, keys)}${broker(2, keys)}  zk: { image: zk }`);
  expect(services.k2.volumes).toEqual(services.k1.volumes);
  expect(services.k1.volumes).toMatchObject([{ type: 'volume' }]);
  expect(printedBy(script, 'create').split('\n')).toEqual([
    'compose create k1 k2 zk',
    'compose cp --archive - k1:/etc/kafka/secrets',
    ...['./', './a.jks', './old/', './old/b.jks'],
    'compose up --detach --no-deps zk',
    '',
  ]);
  expect(advice).toMatch(/copies of: \S+keys\./);
  expect(advice).not.toContain('empty volumes');
});

test('the copy of the sources has no data, and nothing that another mount hides', () => {
  const mounts = "'.:/src', './state:/data', './conf:/src/keys/old:ro'";
  const { script } = generated(broker(1, mounts, 'working_dir: /src, command: go run . --data-dir k1'));
  const copied = printedBy(script, 'create').split('\n');
  expect(copied).toEqual(expect.arrayContaining(['./main.go', './keys/a.jks']));
  expect(copied.filter((path) => /^\.\/(state|k1|keys\/old)/.test(path))).toEqual([]);
});

test('a node that was wiped gets its copies again before it starts', () => {
  const { script } = generated(broker(1, "'./keys:/keys'") + broker(2, ''), true);
  expect(printedBy(script, 'start')).toMatch(/^compose up --no-start .*\.\/a\.jks\n.*compose up --detach/s);
});

test('all mounts are stated anew: a file becomes read-only, and a read-only directory stays', () => {
  const { services, otherFiles } = generated(broker(1, "'./main.go:/a', './keys:/keys:ro', 'own:/data'"));
  expect(otherFiles['compose.ktck.yaml']).toContain('volumes: !override');
  expect(services.k1.volumes).toEqual([
    { type: 'bind', source: './main.go', target: '/a', read_only: true },
    { type: 'bind', source: './keys', target: '/keys', read_only: true },
    { type: 'volume', source: 'own', target: '/data' },
  ]);
});

test('a mounted server.properties names the listener, unless a variable replaces it', () => {
  const listenerWith = (variable: string): string => {
    const { subjectFile } = generated(
      broker(1, "'./conf:/conf'", `environment: ['${variable}=A://k1:9092']`),
    );
    return parseSubjectFile('f', subjectFile).topology.members.brokers[0].advertised;
  };
  expect(listenerWith('KAFKA_LISTENERS')).toBe('localhost:9091');
  expect(listenerWith('KAFKA_ADVERTISED_LISTENERS')).toBe('k1:9092');
});

test('a named volume that is bound to a directory becomes an ordinary one', () => {
  const bound = 'volumes: { a: { driver_opts: { type: none, o: bind, device: /srv/a } } }';
  const { otherFiles, advice } = generated(`${broker(1, "'a:/data'")}${bound}`);
  expect(otherFiles['compose.ktck.yaml']).toMatch(/"a":\n.*\n +driver: local\n +driver_opts: !reset/);
  expect(advice).toContain('in place of: /srv/a.');
});

test('a wipe removes the volume that has replaced the directory of the node', () => {
  const { script, volumes } = generated(broker(1, "'./1/data:/data'") + broker(2, "'./2/data:/data'"), true);
  const names = Object.values(volumes).map(({ name }) => name);
  expect(script.match(/(?<=volume rm )\S+/g)).toEqual(names);
  expect(new Set(names).size).toBe(2);
});

test('nodes that share a directory share its volume, and cannot be wiped', () => {
  const shared = broker(1, "'./remote:/a'") + broker(2, "'./remote/:/b'");
  expect(Object.keys(generated(shared).volumes)).toHaveLength(1);
  expect(() => generated(shared, true)).toThrow(
    /Several services can write to \S+\/remote.*Leave out --wipe/,
  );
});

test('the release of an image of Apache Kafka is only offered, because it accepts lost records', () => {
  const { subjectFile } = generated(broker(1, ''));
  expect(parseSubjectFile('f', subjectFile).derivedFrom).toBeUndefined();
  expect(parseSubjectFile('f', subjectFile.replace('# derivedFrom', 'derivedFrom')).derivedFrom).toBe(
    '4.3.1',
  );
});
