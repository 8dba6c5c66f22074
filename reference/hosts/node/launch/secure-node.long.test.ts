/**
 * Goal    key stores and the keys of an issuer are read at the start, and a node that cannot use them says
 *         why. A TLS listener closes connections that send nothing or no TLS.
 * Method  real sockets; the issuer is an HTTP server of the test.
 */
import { generateKeyPairSync, sign } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { Kafka, logLevel } from 'kafkajs';
import { expect, onTestFinished, test } from 'vitest';
import { selfSigned } from './secured/certificate.ts';
import { startCluster } from './start-cluster.ts';

const host = '127.0.0.1';
const [own, other] = [await selfSigned(host), await selfSigned(host)];
const tls = {
  'security.inter.broker.protocol': 'SSL',
  'ssl.keystore.type': 'PEM',
  // As in a properties file, where a value is one line.
  'ssl.keystore.key': own.key.replaceAll('\n', ' '),
  'ssl.keystore.certificate.chain': own.certificate,
};

async function started(config) {
  const cluster = await startCluster({ config });
  onTestFinished(() => cluster.stop());
  return cluster;
}

test.each([
  [{ 'security.inter.broker.protocol': 'SSL' }, /SSL needs a key/],
  [{ ...tls, 'ssl.keystore.certificate.chain': '' }, /no private key with its certificate/],
  [{ ...tls, 'ssl.keystore.key': other.key }, /no private key with its certificate/],
  [{ ...tls, 'ssl.truststore.location': import.meta.dirname }, /ssl.truststore.location is not a file/],
  [
    { ...tls, 'ssl.truststore.location': import.meta.filename, 'ssl.truststore.type': 'PEM' },
    /trust store .* is neither PEM, JKS nor PKCS12/,
  ],
  [{ ...tls, 'ssl.enabled.protocols': 'TLSv1.1' }, /neither TLSv1.2 nor TLSv1.3/],
])('refuses the TLS settings %#', async (config, reason) => {
  await expect(startCluster({ config })).rejects.toThrow(reason);
});

test('offers only the named cipher suites, and closes connections without a handshake', async () => {
  const suite = 'TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384';
  const { port } = (await started({ ...tls, 'ssl.cipher.suites': suite })).nodes[0]!;
  const client = connectTls({ host, port, ca: own.certificate });
  await once(client, 'secureConnect');
  expect(client.getCipher().standardName).toBe(suite);
  client.destroy();

  const cluster = await started({ ...tls, 'connections.max.idle.ms': 150 });
  for (const bytes of ['', 'GET / HTTP/1.1\r\n\r\n']) {
    const socket = connect({ host, port: cluster.nodes[0]!.port }).on('error', () => undefined);
    socket.resume().write(bytes);
    await new Promise((closed) => socket.once('close', closed));
  }
});

test('sends the intermediate authority of a PKCS12 store', async () => {
  const { nodes } = await started({
    'security.inter.broker.protocol': 'SSL',
    'ssl.keystore.location': `${import.meta.dirname}/../formats/fixtures/keytool.p12`,
    'ssl.keystore.password': 'secret',
  });
  const client = connectTls({ host, port: nodes[0]!.port, rejectUnauthorized: false });
  await once(client, 'secureConnect');
  expect(client.getPeerCertificate(true).issuerCertificate.subject.CN).toBe('middle');
  client.destroy();
});

test('a token counts once the issuer publishes its key', async () => {
  const { publicKey, privateKey } = generateKeyPairSync('ed25519');
  const keys: object[] = [];
  const issuer = createServer((_request, response) =>
    response.setHeader('connection', 'close').end(JSON.stringify({ keys })),
  );
  await once(issuer.listen(0, host), 'listening');
  onTestFinished(() => void issuer.close());
  const prefix = 'listener.name.sasl_plaintext.oauthbearer.';
  const classes = 'org.apache.kafka.common.security.oauthbearer';
  const config = {
    'security.inter.broker.protocol': 'SASL_PLAINTEXT',
    'sasl.enabled.mechanisms': 'OAUTHBEARER',
    [`${prefix}sasl.jaas.config`]: `${classes}.OAuthBearerLoginModule required;`,
    [`${prefix}sasl.server.callback.handler.class`]: `${classes}.OAuthBearerValidatorCallbackHandler`,
    'sasl.oauthbearer.jwks.endpoint.url': `http://${host}:${(issuer.address() as AddressInfo).port}/keys`,
  };
  const missing = { ...config, 'sasl.oauthbearer.jwks.endpoint.url': `${import.meta.url}.missing` };
  await expect(startCluster({ config: missing })).rejects.toThrow(/keys at file:.* cannot be loaded/);
  const { bootstrap } = await started(config);

  const parts = [
    { alg: 'EdDSA', kid: 'new' },
    { sub: 'ann', iat: 1, exp: 2 ** 40 },
  ];
  const text = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
  const value = `${text}.${sign(null, Buffer.from(text), privateKey).toString('base64url')}`;
  const logsIn = async (): Promise<boolean> => {
    const sasl = { mechanism: 'oauthbearer', oauthBearerProvider: async () => ({ value }) } as const;
    const admin = new Kafka({
      brokers: [...bootstrap],
      sasl,
      logLevel: logLevel.NOTHING,
      retry: { retries: 0 },
    }).admin();
    const isServed = await admin
      .connect()
      .then(() => admin.describeCluster())
      .then(Boolean, () => false);
    await admin.disconnect();
    return isServed;
  };
  keys.push({ ...publicKey.export({ format: 'jwk' }), kid: 'new' });
  // The broker has the keys of its start, and loads them again for the unknown id.
  expect(await logsIn()).toBe(false);
  await expect.poll(logsIn, { timeout: 30_000 }).toBe(true);
});
