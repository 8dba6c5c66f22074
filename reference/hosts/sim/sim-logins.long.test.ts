/**
 * Goal    nodes log in at each other with each mechanism, for longer than a session lasts; and no bytes
 *         before a login end a node, stay in it, or get a request served. @requirement AUN-039
 * Method  the simulator. The test uses a PLAINTEXT listener beside the secured one.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { apiKeys } from '../../../spec/protocol/api-keys.ts';
import { codec } from '../../core/protocol/codec.ts';
import { decodeResponseHeader, encodeRequest } from '../../core/protocol/headers.ts';
import { bytesOf } from '../../security/authentication/encodings.ts';
import { createTopic, produce, shown } from '../../testing/sim-client.ts';
import { nodeCryptography } from '../node/ports/cryptography.ts';
import type { SimCluster } from './sim-cluster.ts';
import { startSimulated } from './start-simulated.ts';

const PACKAGE = 'org.apache.kafka.common.security';
const modules = (password: string) => ({
  plain: `${PACKAGE}.plain.PlainLoginModule required username="node" password="${password}" user_node="secret";`,
  'scram-sha-256': `${PACKAGE}.scram.ScramLoginModule required username="node" password="${password}";`,
  oauthbearer: `${PACKAGE}.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="node";`,
});

const settings = (mechanism: string, password = 'secret') => ({
  listeners: 'INNER://:0,PLAINTEXT://:0',
  'inter.broker.listener.name': 'INNER',
  'listener.security.protocol.map': 'INNER:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT,PLAINTEXT:PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,OAUTHBEARER',
  'sasl.mechanism.inter.broker.protocol': mechanism,
  'sasl.mechanism.controller.protocol': 'PLAIN',
  'connections.max.reauth.ms': '3000',
  'replica.lag.time.max.ms': '2000',
  ...Object.fromEntries(
    ['inner', 'controller'].flatMap((listener) =>
      Object.entries(modules(listener === 'inner' ? password : 'secret')).map(([name, text]) => [
        `listener.name.${listener}.${name}.sasl.jaas.config`,
        text,
      ]),
    ),
  ),
});

const request = (api, version, body) =>
  encodeRequest(api, version, { correlationId: 1, clientId: 'test' }, body);

/** The helpers of tests open the listener between brokers unless they are given this view. */
const overPlaintext = (cluster: SimCluster): SimCluster =>
  new Proxy(cluster, {
    get: (target, name) =>
      name === 'open' ? (id: number) => target.open(id, 'PLAINTEXT') : target[name].bind(target),
  });

function addScramUser(cluster: SimCluster): void {
  const salt = bytesOf('salt');
  const saltedPassword = nodeCryptography.stretch('sha256', bytesOf('secret'), salt, 4096);
  const upsertions = [{ name: 'node', mechanism: 1, iterations: 4096, salt, saltedPassword }];
  const line = cluster.open(1, 'PLAINTEXT');
  cluster.send(line, request('AlterUserScramCredentials', 0, { deletions: [], upsertions }));
  cluster.receive(line, 10_000);
}

test.each([
  ['PLAIN', { brokers: 2, controllers: 1 }],
  ['SCRAM-SHA-256', { brokers: 2, controllers: 1 }],
  ['OAUTHBEARER', { brokers: 2, hasZooKeeper: true }],
])('with %s a follower of %j stays in sync beyond its session', (mechanism, size) => {
  const cluster = startSimulated(size, { seed: 1, config: settings(mechanism) });
  const client = overPlaintext(cluster);
  cluster.advance(1_000);
  addScramUser(cluster);
  expect([1, 2].map((node) => createTopic(client, node, 't', [1, 2], 2))).toContain(0);
  for (const offset of [0, 1]) {
    cluster.advance(4_000);
    expect(produce(client, 1, 't', 'a')).toEqual([0, offset]);
  }
});

test.each(['PLAIN', 'SCRAM-SHA-256'])(
  'a follower with a wrong password for %s leaves the ISR',
  (mechanism) => {
    const cluster = startSimulated(
      { brokers: 2, controllers: 1 },
      { seed: 1, config: settings(mechanism, 'wrong') },
    );
    addScramUser(cluster);
    createTopic(overPlaintext(cluster), 1, 't', [1, 2]);
    cluster.advance(4_000);
    expect(shown(overPlaintext(cluster), 1, 't')).toMatchObject({ leaderId: 1, isrNodes: [1] });
  },
);

const pieces = [
  'n,,',
  'n=node',
  ',r=x',
  ',p=',
  'c=biws',
  '\0',
  'node',
  '=',
  ',',
  '\u0001',
  'auth=Bearer ',
  'e30.',
  'ä',
  ',tokenauth=true',
];
const token = fc.oneof(
  fc.uint8Array(),
  fc.array(fc.constantFrom(...pieces)).map((parts) => bytesOf(parts.join(''))),
);
const frame = fc.oneof(
  token.map((authBytes) => request('SaslAuthenticate', 1, { authBytes })),
  token.map((bytes) => new Uint8Array([0, 0, 0, bytes.length, ...bytes])),
  fc.uint8Array({ minLength: 1, maxLength: 6 }),
);

test('malformed logins are never served, and leave no connection behind', async () => {
  const cluster = startSimulated(
    { brokers: 1 },
    { seed: 1, config: { ...settings('PLAIN'), 'connections.max.idle.ms': '500' } },
  );
  addScramUser(cluster);
  const mechanisms = fc.constantFrom('PLAIN', 'SCRAM-SHA-256', 'OAUTHBEARER');
  await fc.assert(
    fc.property(
      mechanisms,
      fc.constantFrom(0, 1),
      fc.array(frame, { maxLength: 3 }),
      (mechanism, version, frames) => {
        const line = cluster.open(1, 'INNER');
        const metadata = encodeRequest(
          'Metadata',
          1,
          { correlationId: 77, clientId: 'test' },
          { topics: [] },
        );
        for (const bytes of [request('SaslHandshake', version, { mechanism }), ...frames, metadata])
          cluster.send(line, bytes);
        let received = cluster.receive(line, 2_000);
        for (; 'frame' in received; received = cluster.receive(line, 2_000)) {
          if (
            received.frame.length < 4 ||
            decodeResponseHeader(apiKeys.Metadata, 1, received.frame).correlationId !== 77
          )
            continue;
          expect(codec('MetadataResponse', 1).decode(received.frame, 4).value.brokers).toEqual([]);
        }
        expect(received).toHaveProperty('closed');
      },
    ),
    { numRuns: 200 },
  );
  expect(cluster.alive(1).exit).toBeUndefined();
});
