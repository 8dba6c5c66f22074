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
  const warnings: string[] = [];
  return { ...optionsOfFile(path, overrides, (warning) => warnings.push(warning)), warnings };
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
    port: 9092,
    data: ['/a', '/b'],
    config: { 'num.partitions': '3', 'broker.rack': 'A\tä', x: '2' },
    warnings: [],
  });
});

test.each([
  [
    'the only node',
    COMBINED,
    { port: 9092, combined: true, standalone: true, controller: [{ id: 1, host, port: 9093 }] },
  ],
  [
    'a broker',
    `${KRAFT}process.roles=broker\ncontroller.quorum.voters=4@localhost:9094, 5@127.0.0.1:9095`,
    {
      nodeId: 1,
      combined: false,
      controller: [
        { id: 4, host, port: 9094 },
        { id: 5, host, port: 9095 },
      ],
    },
  ],
  [
    'a controller',
    `${KRAFT}process.roles=controller\ncontroller.quorum.voters=1@localhost:9093`,
    { port: 9093, combined: false },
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

test('warns once of the addresses that it does not use', () => {
  const { port, warnings } = read('listeners=A://0.0.0.0:1,B://:2\nadvertised.listeners=A://kafka:1');
  expect(port).toBe(1);
  expect(warnings).toEqual([
    'The reference listens on and advertises only 127.0.0.1:1, not A://0.0.0.0:1, B://:2, A://kafka:1',
  ]);
});

test.each([
  ['listeners=SASL_SSL://:9092', /SASL_SSL/],
  ['listeners=PLAINTEXT://:1,outer://:2\nlistener.security.protocol.map=OUTER:ssl', /OUTER uses SSL/],
  ['listeners=9092', /no listener/],
  ['node.id=one', /whole number/],
  ['process.roles=broker\nnode.id=1', /needs controller.quorum.voters/],
  [`${KRAFT}process.roles=broker\ncontroller.quorum.voters=1@localhost:9093`, /only then/],
  [`${KRAFT}process.roles=broker\ncontroller.quorum.voters=2@elsewhere:9093`, /on this machine/],
])('refuses %j', (text, reason) => {
  expect(() => read(text)).toThrow(reason);
});
