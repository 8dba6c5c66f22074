/**
 * Logs in to Apache Kafka with a client configuration of each kind. The stores are made by keytool and
 * OpenSSL.
 */
import { execFileSync } from 'node:child_process';
import { createPrivateKey } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { tcpAdapter } from '../../../adapters/tcp/tcp-adapter.ts';
import { readCommandConfig } from '../../../cli/login/command-config.ts';
import { unsecuredToken } from '../../../conformance/driver/sasl/oauth-bearer.ts';
import { saltedPassword, scramCodes } from '../../../conformance/driver/sasl/scram.ts';
import type { SecuredProtocol } from '../../../conformance/driver/security/access.ts';
import { eventually, tokenEndpoint } from '../../support/logins.ts';
import type { Secured } from './apache.ts';

const modules = 'org.apache.kafka.common.security';
const password = 'password-of-admin';

async function makeStores({ home, authority, tool }: Secured): Promise<void> {
  const run = (program: string, words: string): void =>
    void execFileSync(program, words.split(' '), { cwd: home, stdio: 'pipe' });
  const keytool = (words: string): void =>
    run(tool('keytool'), `-J-XX:TieredStopAtLevel=1 -noprompt ${words}`);
  const { key, cert } = await authority.issue('CN=client');
  const encrypted = createPrivateKey(key).export({
    type: 'pkcs8',
    format: 'pem',
    cipher: 'aes-256-cbc',
    passphrase: 'key-secret',
  });
  const files = { 'client.key': key, 'client.crt': cert, 'encrypted.pem': `${encrypted}${cert}` };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(home, name), text);
  run(
    'openssl',
    'pkcs12 -export -in client.crt -inkey client.key -certfile authority.pem -passout pass:store-secret -out openssl.p12',
  );
  const source =
    '-importkeystore -srckeystore openssl.p12 -srcstorepass store-secret -srcalias 1 -deststorepass store-secret';
  keytool(`${source} -destkeystore client.jks -deststoretype JKS -destkeypass key-secret`);
  keytool(`${source} -destkeystore client.p12 -deststoretype PKCS12`);
  for (const [name, type] of [
    ['trust.jks', 'JKS'],
    ['trust.p12', 'PKCS12'],
  ])
    keytool(
      `-importcert -file authority.pem -alias ca -keystore ${name} -storetype ${type} -storepass trust-secret`,
    );
}

async function addScram({ operator }: Secured): Promise<void> {
  const salt = new Uint8Array(16).fill(7);
  for (const name of ['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const) {
    const credential = {
      mechanism: scramCodes[name],
      iterations: 4096,
      salt,
      saltedPassword: saltedPassword(name, password, salt, 4096),
    };
    await operator.call('AlterUserScramCredentials', 0, {
      deletions: [],
      upsertions: [{ name: 'admin', ...credential }],
    });
  }
  await eventually(async () => {
    const answer = await operator.call('DescribeUserScramCredentials', 0, { users: [{ name: 'admin' }] });
    return JSON.stringify(answer).match(/iterations/g)?.length === 2;
  });
}

const pem = 'ssl.truststore.type=PEM\nssl.truststore.location=authority.pem';
const jaas = (mechanism: string, module: string, options: string): string =>
  `${pem}\nsasl.mechanism=${mechanism}\nsasl.jaas.config=${modules}.${module}LoginModule required \\\n  ${options};`;
const account = `username="admin" password="${password}"`;
const stores = (own: string, trust: string): string =>
  `ssl.keystore.location=${own}\nssl.keystore.password=store-secret\nssl.truststore.location=${trust}\nssl.truststore.password=trust-secret`;

/** Without a third entry the login must succeed. */
type Attempt = readonly [protocol: SecuredProtocol, settings: string, refusal?: RegExp];

const attemptsWith = (url: string): Record<string, Attempt> => ({
  PLAIN: ['SASL_SSL', jaas('PLAIN', 'plain.Plain', account)],
  'SCRAM-SHA-256': ['SASL_SSL', jaas('SCRAM-SHA-256', 'scram.Scram', account)],
  'SCRAM-SHA-512': ['SASL_PLAINTEXT', jaas('SCRAM-SHA-512', 'scram.Scram', account)],
  'an unsecured token': [
    'SASL_SSL',
    jaas('OAUTHBEARER', 'oauthbearer.OAuthBearer', 'unsecuredLoginStringClaim_sub="admin"'),
  ],
  'a token endpoint': [
    'SASL_SSL',
    `${jaas('OAUTHBEARER', 'oauthbearer.OAuthBearer', 'clientId="app" clientSecret="app-secret"')}\nsasl.oauthbearer.token.endpoint.url=${url}`,
  ],
  'SCRAM of librdkafka': [
    'SASL_SSL',
    `ssl.ca.location=authority.pem\nsasl.mechanisms=SCRAM-SHA-512\nsasl.username=admin\nsasl.password=${password}`,
  ],
  'PEM of librdkafka': [
    'SSL',
    'ssl.ca.location=authority.pem\nssl.key.location=client.key\nssl.certificate.location=client.crt',
  ],
  'an encrypted PEM key': [
    'SSL',
    `${pem}\nssl.keystore.type=PEM\nssl.keystore.location=encrypted.pem\nssl.key.password=key-secret`,
  ],
  JKS: [
    'SSL',
    `${stores('client.jks', 'trust.jks')}\nssl.key.password=key-secret\nssl.enabled.protocols=TLSv1.2`,
  ],
  'PKCS12 of keytool': [
    'SSL',
    `${stores('client.p12', 'trust.p12')}\nssl.keystore.type=PKCS12\nssl.truststore.type=PKCS12`,
  ],
  'PKCS12 of OpenSSL': ['SSL', stores('openssl.p12', 'trust.p12')],
  'a wrong key password': [
    'SSL',
    `${stores('client.jks', 'trust.jks')}\nssl.key.password=other-secret`,
    /password is wrong/,
  ],
  'a wrong store password': [
    'SSL',
    `${stores('client.p12', 'trust.p12')}\nssl.keystore.password=other-secret`,
    /password is wrong/,
  ],
  'a wrong password': [
    'SASL_SSL',
    jaas('SCRAM-SHA-256', 'scram.Scram', 'username="admin" password="other-secret"'),
    /SASL_AUTHENTICATION_FAILED/,
  ],
  'no certificate': ['SSL', pem, /certificate of the client/],
  'no trust store': ['SSL', '', /not signed by a trusted authority/],
  'no file for TLS': ['SASL_SSL', 'security.protocol=PLAINTEXT', /asks for TLS: .*--command-config/],
  'no file for a certificate': ['SSL', 'security.protocol=PLAINTEXT', /asks for TLS: .*--command-config/],
  'no file for SASL': [
    'SASL_PLAINTEXT',
    'security.protocol=PLAINTEXT',
    /asks for a SASL login .*--command-config/,
  ],
  'TLS without SASL': ['SASL_SSL', `${pem}\nsecurity.protocol=SSL`, /set security.protocol to SASL_SSL/],
  'TLS where there is none': ['SASL_PLAINTEXT', 'security.protocol=SSL', /may not use TLS/],
});

/** What went wrong. */
export async function tryFormats(secured: Secured, say: (line: string) => void): Promise<string[]> {
  await makeStores(secured);
  await addScram(secured);
  const token = unsecuredToken({ sub: 'admin', exp: Math.floor(Date.now() / 1000) + 3600 });
  const endpoint = await tokenEndpoint('app:app-secret', token);
  const options = { seed: 1, allowRemote: [], workDirectory: secured.home, progress: () => undefined };
  const problems: string[] = [];
  for (const [name, [protocol, settings, refusal = /^logged in$/]] of Object.entries(
    attemptsWith(endpoint.url),
  )) {
    const path = join(secured.home, 'client.properties');
    writeFileSync(path, `security.protocol=${protocol}\n${settings}\n`);
    const outcome = await readCommandConfig(path, options)
      .then(
        async ({ login }) =>
          await tcpAdapter.open(`tcp:127.0.0.1:${secured.ports[protocol]}`, {
            ...options,
            access: { login },
          }),
      )
      .then(
        () => 'logged in',
        (error: Error) => error.message,
      );
    say(`${name}: ${outcome}`);
    if (!refusal.test(outcome)) problems.push(`${name}: ${outcome}`);
  }
  endpoint.close();
  return problems;
}
