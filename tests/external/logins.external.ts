/**
 * The Java client, librdkafka (kcat) and kafkajs write to the reference with each SASL mechanism over TLS,
 * and with a certificate from stores that keytool has made. The Java client also logs in with delegation
 * tokens.
 *
 * Shape   kcat gets the release 3.9: before 2.6.1 librdkafka sends a SCRAM nonce that Apache Kafka 4.3
 *         refuses, and the reference with it.
 */
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Kafka, type KafkaConfig, logLevel } from 'kafkajs';
import { unsecuredToken } from '../../conformance/driver/sasl/oauth-bearer.ts';
import { SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import { type ClusterOptions, type StartedCluster, startCluster } from '../../index.ts';
import { javaTools } from '../group-clients/clients.ts';
import { conclude } from '../support/external-session.ts';

type Settings = Readonly<Record<string, string>>;

const folder = mkdtempSync(join(tmpdir(), 'ktck-logins-'));
const clusters: StartedCluster[] = [];
const passwordMechanisms = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'] as const;
const bearerModule = 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required';
const withTokens = { 'delegation.token.secret.key': 'key' };
const ofJdk = (tool: string): string =>
  process.env.JAVA_HOME ? join(process.env.JAVA_HOME, 'bin', tool) : tool;

/** The broker runs in this process, so no tool may block it. */
const run = (tool: string, args: readonly string[], input = ''): Promise<string> =>
  new Promise((done, fail) => {
    const child = execFile(tool, args, { cwd: folder, timeout: 240_000 }, (failure, stdout, stderr) => {
      if (failure === null) done(stdout);
      else if (failure.code === 'ENOENT') fail(new SubjectUnavailable(`There is no ${tool}.`));
      else fail(new Error(`${tool} has failed: ${stderr.slice(-1_500)}`));
    });
    child.stdin?.on('error', () => undefined).end(input);
  });

async function started(options: ClusterOptions): Promise<StartedCluster> {
  clusters.push(await startCluster(options));
  return clusters.at(-1)!;
}

async function withJava(all: readonly Settings[]): Promise<void> {
  const files = all.map((settings, at) => {
    const lines = Object.entries(settings).map(
      ([name, value]) => `${name}=${value.replaceAll('\n', '\\n')}\n`,
    );
    writeFileSync(join(folder, `${at}.properties`), lines.join(''));
    return `${at}.properties`;
  });
  const machine = ['-Xmx128m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-cp', javaTools()];
  await run(ofJdk('java'), [...machine, join(import.meta.dirname, 'logins/Logins.java'), ...files]);
}

async function withKcat(settings: Settings): Promise<void> {
  const properties = Object.entries(settings).flatMap(([name, value]) => ['-X', `${name}=${value}`]);
  await run('kcat', ['-P', '-t', 'orders', '-X', 'message.timeout.ms=60000', ...properties], 'tea\n');
}

async function withKafkaJs(settings: KafkaConfig): Promise<void> {
  const producer = new Kafka({
    ...settings,
    logLevel: logLevel.NOTHING,
    connectionTimeout: 20_000,
  }).producer();
  await producer.connect();
  await producer.send({ topic: 'orders', messages: [{ value: 'tea' }] }).finally(() => producer.disconnect());
}

/** Only the user ann may write, so a record shows that the login has given this principal. */
const saslCluster = (release: '4.3' | '3.9'): Promise<StartedCluster> =>
  started({
    release,
    tls: true,
    users: { ann: 'secret' },
    acls: [{ user: 'ann', operations: ['Write', 'Create'], topic: 'orders' }],
    config: {
      ...withTokens,
      'sasl.enabled.mechanisms': [...passwordMechanisms, 'OAUTHBEARER'].join(),
      'listener.name.sasl_ssl.oauthbearer.sasl.jaas.config': `${bearerModule} unsecuredLoginStringClaim_sub="node";`,
    },
  });

/** Returns the settings for the Java client. */
async function saslLogins(): Promise<Settings[]> {
  const [cluster, older] = [await saslCluster('4.3'), await saslCluster('3.9')];
  for (const mechanism of passwordMechanisms) {
    await withKafkaJs(cluster.clientSettings('ann', mechanism).kafkajs);
    await withKcat(older.clientSettings('ann', mechanism).librdkafka);
  }
  const { kafkajs, librdkafka, java } = cluster.clientSettings();
  const value = unsecuredToken({ sub: 'ann', exp: Date.now() / 1000 + 3600 });
  await withKafkaJs({
    ...kafkajs,
    sasl: { mechanism: 'oauthbearer', oauthBearerProvider: async () => ({ value }) },
  });
  const bearer = { 'sasl.mechanism': 'OAUTHBEARER' };
  const unsigned = {
    'enable.sasl.oauthbearer.unsecure.jwt': 'true',
    'sasl.oauthbearer.config': 'principal=ann',
  };
  await withKcat({ ...librdkafka, ...bearer, ...unsigned });
  return [
    ...passwordMechanisms.map((mechanism) => cluster.clientSettings('ann', mechanism).java),
    { ...java, ...bearer, 'sasl.jaas.config': `${bearerModule} unsecuredLoginStringClaim_sub="ann";` },
  ];
}

/** Each side has the key store of the other as its trust store. Returns the settings for the Java client. */
async function certificateLogins(): Promise<Settings> {
  const password = 'store-secret';
  const [ofBroker, ofClient] = [join(folder, 'broker.jks'), join(folder, 'client.p12')];
  const keytool = (...args: string[]) =>
    run(ofJdk('keytool'), [...args, '-alias', 'own', '-storepass', password]);
  const newKey = ['-genkeypair', '-keyalg', 'RSA', '-ext', 'san=ip:127.0.0.1', '-keystore'];
  await keytool(...newKey, ofBroker, '-storetype', 'JKS', '-keypass', 'key-secret', '-dname', 'CN=broker');
  await keytool(
    ...newKey,
    ofClient,
    '-dname',
    'EMAILADDRESS=carol@example.org,CN=carol+UID=7,O=Acme\\, Inc,DC=a\\=b',
  );
  const ca = await keytool('-exportcert', '-rfc', '-keystore', ofBroker);
  const store = (kind: string, path: string): Settings => ({
    [`ssl.${kind}.location`]: path,
    [`ssl.${kind}.type`]: path === ofBroker ? 'JKS' : 'PKCS12',
    [`ssl.${kind}.password`]: password,
  });
  const own = {
    'security.inter.broker.protocol': 'SSL',
    'ssl.client.auth': 'required',
    'ssl.key.password': 'key-secret',
  };
  const stores = { ...store('keystore', ofBroker), ...store('truststore', ofClient) };
  const { bootstrap } = await started({ config: { ...withTokens, ...own, ...stores } });
  const common = { 'bootstrap.servers': bootstrap.join(), 'security.protocol': 'SSL' };
  await withKafkaJs({
    brokers: [...bootstrap],
    ssl: { ca, pfx: readFileSync(ofClient), passphrase: password },
  });
  await withKcat({
    ...common,
    'ssl.ca.pem': ca,
    'ssl.keystore.location': ofClient,
    'ssl.keystore.password': password,
  });
  return { ...common, ...store('keystore', ofClient), ...store('truststore', ofBroker) };
}

await conclude(async () => {
  try {
    await withJava([...(await saslLogins()), await certificateLogins()]);
    return 'The Java client, kcat and kafkajs log in with four SASL mechanisms and with a certificate';
  } finally {
    for (const cluster of clusters) await cluster.stop();
    rmSync(folder, { recursive: true, force: true });
  }
});
