/**
 * Goal: the files that come with Apache Kafka give the node that they describe, and one that cannot be
 * honoured is refused.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { folderOfFile } from '../../tests/support/temporary-folder.ts';
import { optionsOfFile } from './server-properties.ts';

const directory = folderOfFile('ktck-properties-');

function read(text: string | Buffer, overrides = {}) {
  const path = join(directory, 'server.properties');
  writeFileSync(path, text, 'latin1');
  return optionsOfFile(path, overrides);
}

const host = '127.0.0.1';
const KRAFT = `node.id=1
listeners=PLAINTEXT://:9092,CONTROLLER://:9093
controller.listener.names=CONTROLLER
listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_SSL:SASL_SSL
`;
const COMBINED = `${KRAFT}process.roles=broker,controller\ncontroller.quorum.bootstrap.servers=localhost:9093\n`;

test('reads the syntax of Java properties, and lets --config count before the file', () => {
  const text =
    '! comment\r\n  log.dirs : /a, \\\n   /b\nnum.partitions 2\nnum.partitions=3\nbroker.rack=\\u0041\\t\xe4\nx=1';
  expect(read(text, { x: '2' })).toEqual({
    data: ['/a', '/b'],
    config: { 'num.partitions': '3', 'broker.rack': 'A\tä', x: '2', listeners: 'PLAINTEXT://:9092' },
  });
});

test.each([
  [
    'the only node',
    COMBINED,
    { combined: true, standalone: true, controller: [{ id: 1, host, port: 9093 }] },
  ],
  [
    'a broker',
    `${KRAFT}process.roles=broker\ncontroller.quorum.voters=4@localhost:9094, 5@kafka-5:9095`,
    {
      nodeId: 1,
      combined: false,
      controller: [
        { id: 4, host, port: 9094 },
        { id: 5, host: 'kafka-5', port: 9095 },
      ],
    },
  ],
  [
    'a controller',
    `${KRAFT}process.roles=controller\ncontroller.quorum.voters=1@localhost:9093`,
    { combined: false },
  ],
  [
    'a broker in ZooKeeper mode',
    'broker.id=0\nzookeeper.connect=localhost:2181/k',
    { mode: 'zk', nodeId: 0, zookeeper: 'localhost:2181/k' },
  ],
  ['one without an id', 'zookeeper.connect=localhost:2181', { mode: 'zk', config: { 'broker.id': '-1' } }],
])('describes %s', (_, text, options) => {
  expect(read(text)).toMatchObject(options);
});

test.each([
  ['listeners=9092', /not a listener/],
  ['', /has no setting of a Kafka broker/],
  ['{"node.id": 1}', /has no setting of a Kafka broker/],
  ['log.dirs=C:\\users', /four hexadecimal digits/],
  ['node.id=one', /whole number/],
  ['process.roles=broker\nnode.id=1', /needs controller.quorum.voters/],
  [`${KRAFT}process.roles=broker\ncontroller.quorum.voters=1@localhost:9093`, /only then/],
  ...['controller.listener.name=CONTROLLER', 'controller.listener.names=CONTROLER', ''].map((line) => [
    `${KRAFT.replace('controller.listener.names=CONTROLLER', line)}process.roles=broker,controller\ncontroller.quorum.voters=1@localhost:9093`,
    /in controller.listener.names/,
  ]),
])('refuses %j', (text, reason) => {
  expect(() => read(text)).toThrow(reason);
});

const AUTHORIZER = 'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer\n';

test.each([
  ['a byte-order mark', Buffer.from(`\ufeff${AUTHORIZER}${COMBINED}`), 1],
  ['a mark where two files were joined', Buffer.from(`${COMBINED}\ufeff${AUTHORIZER}`), 7],
  ['UTF-16', Buffer.from(`\ufeff${AUTHORIZER}${COMBINED}`, 'utf16le'), 1],
  ['UTF-16BE without a mark', Buffer.from(AUTHORIZER + COMBINED, 'utf16le').swap16(), 1],
  [
    'a line appended in UTF-16',
    Buffer.concat([Buffer.from(COMBINED), Buffer.from(AUTHORIZER, 'utf16le')]),
    7,
  ],
  ['a mark and a blank', Buffer.from(`\ufeff ${AUTHORIZER}${COMBINED}`), 1],
  [
    'a mark before a comment that ends in a backslash',
    Buffer.from(`\ufeff# C:\\\n${AUTHORIZER}${COMBINED}`),
    1,
  ],
  ['a mark after a marked comment', Buffer.from(`\ufeff# one\n\ufeff${AUTHORIZER}${COMBINED}`), 2],
  ['a no-break space', Buffer.from(`${COMBINED}\u00a0${AUTHORIZER}`), 7],
])('refuses a file in which %s hides the authorizer', (_, bytes, line) => {
  expect(() => read(bytes)).toThrow(`a name that is not ASCII on line ${line},`);
});

test.each(['# Zürich\n', '#\r\n', '! a=b\r', '  # indented\n', '\n', '\r\n'])(
  'reads a file with a byte-order mark before the line %j',
  (line) => {
    expect(read(Buffer.from(`\ufeff${line}${COMBINED}`))).toEqual(read(COMBINED));
    expect(read(Buffer.from(`${COMBINED}\ufeff${line}`))).toEqual(read(COMBINED));
  },
);

test('reads comments in any encoding', () => {
  expect(read(Buffer.from(`# Zürich – 東京\n${COMBINED}`))).toEqual(read(COMBINED));
});

const variable = (text: string): string => `\${${text}}`;
const PROVIDERS = `config.providers=env,file,dir\n${Object.entries({
  env: 'EnvVar',
  file: 'File',
  dir: 'Directory',
})
  .map(
    ([name, kind]) =>
      `config.providers.${name}.class=org.apache.kafka.common.config.provider.${kind}ConfigProvider\n`,
  )
  .join('')}`;

test('replaces the variables of the three config providers before it reads any setting', () => {
  vi.stubEnv('KTCK_TEST_DATA', '/data');
  writeFileSync(join(directory, 'rack.id'), 'zürich');
  writeFileSync(join(directory, 'more'), 'id=7\nport=9099');
  const [id, port] = ['id', 'port'].map((key) => variable(`file:${directory}/more:${key}`));
  const text = `${PROVIDERS}log.dirs=${variable('env:KTCK_TEST_DATA')}/a\nnode.id=${id}\nlisteners=A://:${port}`;
  expect(read(text, { 'broker.rack': variable(`dir:${directory}:rack.id`) })).toEqual({
    data: ['/data/a'],
    nodeId: 7,
    config: { listeners: 'A://:9099', 'broker.rack': 'zürich' },
  });
});

test.each([
  ['env:KTCK_TEST_UNSET', PROVIDERS, /super.users has the variable .* is not set/],
  ['env:PATH', 'node.id=1\n', /config.providers does not list env/],
  ['evn:PATH', PROVIDERS, /does not list evn/],
  ['env:PATH', 'config.providers=env\n', /config.providers.env.class must be/],
  ['env:PATH', `${PROVIDERS}config.providers.env.param.allowlist.pattern=PA\n`, /does not allow it/],
  [
    `dir:${directory}:server.properties`,
    `${PROVIDERS}config.providers.dir.param.allowed.paths=${directory.slice(0, -1)}\n`,
    /does not allow it/,
  ],
  [`dir:${directory}:none`, PROVIDERS, /has no such file/],
  [`file:${directory}/server.properties:none`, PROVIDERS, /has no such key/],
])('refuses a variable that cannot be replaced (%#)', (name, providers, reason) => {
  expect(() => read(`${providers}super.users=${variable(name)}`)).toThrow(reason);
});
