/**
 * Tests that client configurations are read as Kafka's tools and librdkafka read them, in the forms in which
 * people save them.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import { makeAuthority } from '../../adapters/common/certificates.ts';
import { textOf } from '../../conformance/driver/sasl/mechanism.ts';
import { tokenEndpoint } from '../../tests/support/logins.ts';
import { folderOfFile } from '../../tests/support/temporary-folder.ts';
import { readCommandConfig } from './command-config.ts';

const folder = folderOfFile('ktck-login-');

async function read(content: string | Buffer) {
  const path = join(folder, 'client.properties');
  const notes: string[] = [];
  writeFileSync(path, content);
  const { login } = await readCommandConfig(path, { allowRemote: [], progress: (line) => notes.push(line) });
  const firstMessage = async () =>
    textOf(((await login.sasl!()).next([]) as { message: Uint8Array }).message);
  return { ...login, notes, firstMessage };
}

const sasl = 'security.protocol=SASL_PLAINTEXT\n';
const plain = (options: string) =>
  `${sasl}sasl.mechanism=PLAIN\nsasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required ${options}\n`;
const inUtf8 = plain('username="ann" password="sécret";');
const usual = inUtf8.replace('é', '\\u00e9');
const bearer = `${sasl}sasl.mechanism=OAUTHBEARER\n`;

describe('a user and a password', () => {
  it.each([
    ['an escape of Java', usual],
    ['an octal escape of JAAS', inUtf8.replace('é', '\\\\351')],
    ['CRLF', usual.replaceAll('\n', '\r\n')],
    [
      'comments and a name in quotes',
      usual.replace('username', '/* a; */ "username"').replace(/;\n$/, '; // b'),
    ],
    ['blanks and colons', usual.replaceAll('\n', '  \n').replace('protocol=', 'protocol : ')],
    ['continued lines and apostrophes', plain("\\\n  username='ann' \\\n  password = 's\\u00e9cret' ;")],
    [
      'the names of librdkafka',
      'security.protocol=sasl_plaintext\nsasl.mechanisms=PLAIN\nsasl.username=ann\nsasl.password=sécret',
    ],
  ])('are read from a file with %s', async (_, content) => {
    const { firstMessage, notes } = await read(content);
    expect([await firstMessage(), notes]).toEqual(['\0ann\0sécret', []]);
  });

  it.each([
    ['latin1', 'sécret'],
    ['utf8', 'sÃ©cret'],
  ])(
    'are Latin-1 in a file of the Java client that is saved as %s, with a note',
    async (encoding, password) => {
      const { firstMessage, notes } = await read(Buffer.from(inUtf8, encoding));
      expect(await firstMessage()).toBe(`\0ann\0${password}`);
      expect(notes).toEqual([expect.stringContaining('sasl.jaas.config has characters that are not ASCII')]);
    },
  );

  it('keep quotes, semicolons and backslashes', async () => {
    const java = await read(plain(String.raw`username="$ConnectionString" password="a=b;c\\"d\\\\e";`));
    const native = await read(
      `${sasl}sasl.mechanism=PLAIN\nsasl.username=$ConnectionString\nsasl.password=a=b;c"d\\e`,
    );
    for (const each of [java, native])
      expect(await each.firstMessage()).toBe('\0$ConnectionString\0a=b;c"d\\e');
  });

  it('come from the environment through a config provider', async () => {
    vi.stubEnv('KTCK_TEST_PASSWORD', 'from-outside');
    const provider =
      'config.providers=env\nconfig.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider\n';
    const { firstMessage, notes } = await read(
      provider + plain(`username="ann" password="\${env:KTCK_TEST_PASSWORD}";`),
    );
    expect([await firstMessage(), notes]).toEqual(['\0ann\0from-outside', []]);
  });
});

it('names the settings without effect, but no line that may be a secret', async () => {
  const { notes } = await read(`${usual}client.dns.lookup=use_all_dns_ips\nStray+Password\n`);
  expect(notes).toEqual([expect.stringMatching(/: client.dns.lookup, 1 other line.$/)]);
});

it('reads a file that begins with a byte-order mark and a comment', async () => {
  const { firstMessage, notes } = await read(`\ufeff# For the tests\r\n${usual}`);
  expect([await firstMessage(), notes]).toEqual([await (await read(usual)).firstMessage(), []]);
});

it('names the options of the login module without effect', async () => {
  const { notes } = await read(usual.replace('required', 'required tokenAuth=true'));
  expect(notes).toEqual([expect.stringMatching(/: tokenAuth in sasl.jaas.config.$/)]);
});

it.each([
  ['no protocol', usual.replace(sasl, ''), /security.protocol is missing/],
  ['a protocol in quotes', 'security.protocol="SSL"', /must be one of PLAINTEXT, SSL/],
  ['a misspelt name', usual.replace('mechanism', 'mechansim'), /misspelling of sasl.mechanism\?/],
  ['a variable without a provider', plain(`password="\${env:X}";`), /does not list env/],
  ['a byte-order mark', `\ufeff${inUtf8}`, /not ASCII on line 1, as from a byte-order mark/],
  ['UTF-16', Buffer.from(inUtf8, 'utf16le'), /not ASCII on line 1/],
  ['the names of librdkafka in Latin-1', Buffer.from('sasl.password=sécret', 'latin1'), /save it as UTF-8/],
  ['no mechanism', sasl, /no Kerberos/],
  ['no semicolon', plain('username="ann" password="sécret"'), /with the semicolon/],
  ['no password', plain('username="ann";'), /needs a user and a password/],
  ['a module of another vendor', usual.replace('plain.Plain', 'Other'), /cannot run .*OtherLoginModule/],
  [
    'a missing store',
    'security.protocol=SSL\nssl.truststore.location=none.jks',
    /none.jks, and there is no such file/,
  ],
  [
    'a store that is none',
    'security.protocol=SSL\nssl.truststore.location=client.properties',
    /neither PEM, JKS nor PKCS12/,
  ],
  ['only old TLS', 'security.protocol=SSL\nssl.enabled.protocols=TLSv1.1', /must allow TLSv1.2/],
  [
    'a remote token endpoint',
    `${bearer}sasl.oauthbearer.token.endpoint.url=https://idp.invalid/t`,
    /--allow-remote idp.invalid/,
  ],
])('refuses a file with %s, and shows no password', async (_, content, reason) => {
  const error = await read(content).catch((thrown) => thrown);
  expect(error).toMatchObject({ exitCode: 65, message: expect.stringMatching(reason) });
  expect(error.message).not.toContain('sécret');
});

describe('TLS', () => {
  const ssl = 'security.protocol=SSL\n';

  it.each([
    ['', true, false],
    ['ssl.protocol=SSL', true, false],
    ['ssl.endpoint.identification.algorithm=https', true, false],
    ['ssl.endpoint.identification.algorithm=', true, true],
    ['ssl.endpoint.identification.algorithm=none', true, true],
    ['enable.ssl.certificate.verification=false', false, false],
  ])(
    'with "%s" verifies the certificate: %s, and takes any host name: %s',
    async (line, verifies, takesAny) => {
      const { tls } = await read(ssl + line);
      expect([tls!.rejectUnauthorized, 'checkServerIdentity' in tls!]).toEqual([verifies, takesAny]);
    },
  );

  it('opens a key store whose password is not ASCII', async () => {
    const store = join(import.meta.dirname, '../../reference/hosts/node/formats/fixtures/openssl.p12');
    const { tls } = await read(
      `${ssl}ssl.keystore.location=${store}\nssl.keystore.password=geheimn\\u00fcss`,
    );
    expect(tls!.key).toContain('PRIVATE KEY');
  });

  it('takes PEM texts whose lines the file has joined, and refuses a key of another certificate', async () => {
    const authority = makeAuthority();
    const [own, other] = [authority.issue('CN=a'), authority.issue('CN=b')];
    const joined = (pem: string) => pem.trim().replaceAll('\n', ' \\\n');
    const file = (key: string) =>
      `${ssl}ssl.keystore.key=${joined(key)}\nssl.keystore.certificate.chain=${joined(own.cert)}\nssl.truststore.certificates=${joined(authority.cert)}`;
    expect((await read(file(own.key))).tls).toMatchObject({ ...own, ca: [authority.cert] });
    await expect(read(file(other.key))).rejects.toThrow('no private key with its certificate');
  });
});

describe('OAUTHBEARER', () => {
  const settings = (url: string, secret: string) =>
    `${bearer}sasl.oauthbearer.method=oidc\nsasl.oauthbearer.token.endpoint.url=${url}\nsasl.oauthbearer.client.id=app\n` +
    `sasl.oauthbearer.client.secret=${secret}\nsasl.oauthbearer.scope=a b\nsasl.oauthbearer.extensions=cluster=c1`;

  it('asks the endpoint once for many logins', async () => {
    const endpoint = await tokenEndpoint('app:app-secret', 'the.token');
    const { firstMessage } = await read(settings(endpoint.url, 'app-secret'));
    const messages = [...(await Promise.all([firstMessage(), firstMessage()])), await firstMessage()];
    endpoint.close();
    expect(new Set(messages)).toEqual(new Set(['n,,\x01auth=Bearer the.token\x01cluster=c1\x01\x01']));
    expect(endpoint.requests).toEqual(['grant_type=client_credentials&scope=a+b']);
  });

  it('asks again after a transient error, five times at most', async () => {
    const endpoint = await tokenEndpoint('app:app-secret', 'the.token');
    endpoint.failures.push(503, 429, 500, 502, 504, 503);
    const { firstMessage } = await read(settings(endpoint.url, 'app-secret'));
    await expect(firstMessage()).rejects.toThrow('keeps answering 504');
    expect(await firstMessage()).toContain('the.token');
    endpoint.close();
  });

  it('trusts the authority that the login module names for the endpoint', async () => {
    const authority = makeAuthority();
    const endpoint = await tokenEndpoint(
      'app:app-secret',
      'the.token',
      60,
      authority.issue('CN=127.0.0.1', { hosts: ['127.0.0.1'] }),
    );
    writeFileSync(join(folder, 'ca.pem'), authority.cert);
    const file = settings(endpoint.url, 'app-secret');
    const jaas = 'sasl.jaas.config=a.OAuthBearerLoginModule required ssl.truststore.location="ca.pem";';
    await expect((await read(file)).firstMessage()).rejects.toThrow(/UNABLE_TO_VERIFY.*in sasl.jaas.config/);
    expect(await (await read(`${file}\n${jaas}`)).firstMessage()).toContain('the.token');
    endpoint.close();
  });

  it('asks again when the token is old, and shows nothing of a refusal', async () => {
    const endpoint = await tokenEndpoint('app:app-secret', 'the.token', -1);
    const { firstMessage } = await read(settings(endpoint.url, 'app-secret'));
    await firstMessage();
    await firstMessage();
    expect(endpoint.requests).toHaveLength(2);
    const refused = await read(settings(endpoint.url, 'other-secret'));
    await expect(refused.firstMessage()).rejects.toThrow(
      /answered 401: check the URL, the client id and the secret$/,
    );
    endpoint.close();
  });
});
