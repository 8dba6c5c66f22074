/** Goal: the files that come with Apache Kafka give the node that they describe, and one that cannot be honoured is refused. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { optionsOfFile } from './server-properties.ts';

const directory = mkdtempSync(join(tmpdir(), 'ktck-properties-'));
afterAll(() => rmSync(directory, { recursive: true }));

function read(text: string, overrides = {}) {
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
  ['listeners=9092', /no listener/],
  ['node.id=one', /whole number/],
  ['process.roles=broker\nnode.id=1', /needs controller.quorum.voters/],
  [`${KRAFT}process.roles=broker\ncontroller.quorum.voters=1@localhost:9093`, /only then/],
])('refuses %j', (text, reason) => {
  expect(() => read(text)).toThrow(reason);
});
