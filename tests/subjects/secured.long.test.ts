/**
 * Tests the runner on a broker with TLS and SASL: what it says when it cannot get in, and that no output has
 * a credential.
 */

import { once } from 'node:events';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { mechanismOf, SecuredSockets } from '../../adapters/common/secured-cluster.ts';
import { socketOperations } from '../../adapters/common/sockets.ts';
import { subjectOf } from '../../adapters/common/subject.ts';
import { tcpAdapter } from '../../adapters/tcp/tcp-adapter.ts';
import { readCommandConfig } from '../../cli/login/command-config.ts';
import { deadlinesOf } from '../../conformance/driver/deadlines.ts';
import { probe } from '../../conformance/driver/subject/session.ts';
import { formats } from '../../conformance/reports/formats/formats.ts';
import { startCluster } from '../../reference/hosts/node/launch/start-cluster.ts';
import { endAll, start } from '../support/children.ts';
import { folderOfFile } from '../support/temporary-folder.ts';

const folder = folderOfFile('ktck-secured-');
const options = { seed: 1, allowRemote: [], workDirectory: folder, progress: () => undefined };
const security = new SecuredSockets();
const sessionMs = 60_000;
let cluster: Awaited<ReturnType<typeof startCluster>>;
let listeners: Record<string, string>;

beforeAll(async () => {
  const names = ['PLAINTEXT', 'SASL_PLAINTEXT', 'SSL', 'SASL_SSL'];
  const { 'authorizer.class.name': _, ...settings } = await security.settings(folder, false);
  const config = {
    ...settings,
    listeners: names.map((name) => `${name}://127.0.0.1:0`).join(),
    'connections.max.reauth.ms': sessionMs,
  };
  cluster = await startCluster({ config });
  listeners = cluster.nodes[0]!.listeners!;
});
afterAll(async () => {
  await endAll();
  await cluster.stop();
});

function written(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

const trust = 'ssl.ca.location=authority.pem\n';
const loginOf = (user: string, protocol = 'SASL_SSL') =>
  `security.protocol=${protocol}\n${trust}sasl.mechanism=PLAIN\nsasl.username=${user}\nsasl.password=password-of-${user}\n`;

test.each([
  ['SASL_SSL', '', /^\S+ asks for TLS: name a client configuration with .* in --command-config FILE.$/],
  ['SASL_PLAINTEXT', '', /^\S+ asks for a SASL login \(OAUTHBEARER, PLAIN, .*--command-config FILE.$/],
  ['SASL_SSL', `security.protocol=SSL\n${trust}`, /set security.protocol to SASL_SSL/],
  ['SASL_SSL', loginOf('admin', 'SASL_PLAINTEXT'), /asks for TLS: set security.protocol to SASL_SSL/],
  ['SASL_SSL', loginOf('admin').replace(trust, ''), /not signed by a trusted authority/],
  ['SASL_SSL', loginOf('nobody'), /refused the login with PLAIN: SASL_AUTHENTICATION_FAILED/],
  ['SSL', `security.protocol=SSL\n${trust}`, /certificate of the client/],
  ['PLAINTEXT', loginOf('admin', 'SASL_PLAINTEXT'), /does not require a SASL login/],
  ['PLAINTEXT', loginOf('admin'), /may not use TLS/],
])(
  'a %s listener that does not fit the configuration gets one sentence (%#)',
  async (listener, settings, sentence) => {
    const access = await readCommandConfig(written('client.properties', settings), options);
    await expect(tcpAdapter.open(`tcp:${listeners[listener]}`, { ...options, access })).rejects.toThrow(
      sentence,
    );
  },
);

async function handlersFor(settings: string, more = {}) {
  const { login } = await readCommandConfig(written('client.properties', settings), options);
  const port = Number(listeners.SASL_SSL!.split(':')[1]);
  let logins = 0;
  const sasl = async () => {
    logins += 1;
    return await login.sasl!();
  };
  const { handlers, closeAll } = socketOperations(() => ({
    host: '127.0.0.1',
    port,
    tls: { ...login.tls, ...more },
    sasl,
  }));
  return { handlers, closeAll, logins: () => logins };
}

test('a certificate for another host is refused, unless the file allows it', async () => {
  const other = { servername: 'other.invalid' };
  const strict = await handlersFor(loginOf('admin'), other);
  await expect(strict.handlers['wire.open']!({ node: 1 })).rejects.toThrow(
    'its certificate is for another host',
  );
  const lax = await handlersFor(`${loginOf('admin')}ssl.endpoint.identification.algorithm=`, other);
  await lax.handlers['wire.open']!({ node: 1 });
  lax.closeAll();
});

test('a connection logs in again after half of its session, and the caller sees only its own responses', async () => {
  const { handlers, closeAll, logins } = await handlersFor(loginOf('admin'));
  const { connection } = await handlers['wire.open']!({ node: 1 });
  const apiVersions = Buffer.from('0000000e001200000000000700046b74636b', 'hex').toString('base64');
  const now = performance.now.bind(performance);
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => now() + 0.6 * sessionMs);
  await handlers['wire.send']!({ connection, bytes: apiVersions });
  const answer = await handlers['wire.receive']!({ connection, timeoutMs: 60_000 });
  clock.mockRestore();
  closeAll();
  expect([logins(), Buffer.from((answer as { frame: string }).frame, 'base64').readInt32BE(0)]).toEqual([
    2, 7,
  ]);
});

test('a connection that is closed before the login is opened again, and a refused login is no crash', async () => {
  const [host, port] = listeners.SASL_PLAINTEXT!.split(':');
  let accepted = 0;
  const limiter = createServer((socket) => {
    if (++accepted === 1) socket.destroy();
    else pipeline(socket, connect(Number(port), host), socket, () => undefined);
  });
  await once(limiter.listen(0, '127.0.0.1'), 'listening');
  const at = { host: host!, port: (limiter.address() as AddressInfo).port, attempts: 2 };
  let user = 'admin';
  const { handlers, closeAll } = socketOperations(() => ({ ...at, sasl: async () => mechanismOf(user) }));
  const session = {
    subject: subjectOf({ capabilities: [], handlers } as never),
    deadlines: deadlinesOf('real', 4, 0),
  };
  expect([await probe(session as never, 1), accepted]).toEqual([{ alive: true }, 2]);
  user = 'locked';
  expect(await probe(session as never, 1)).toEqual({ alive: true });
  closeAll();
  limiter.close();
});

/**
 * Each case fails, so that its frames and messages are kept. The credentials that they make go to the file
 * `made`.
 */
const leakyCases = `
import { appendFileSync } from 'node:fs';
import { logIn } from '${new URL('../../conformance/driver/sasl/log-in.ts', import.meta.url)}';
const made = (bytes) => appendFileSync(${JSON.stringify(join(folder, 'made'))}, Buffer.from(bytes).toString('hex') + '\\n');
const fails = (id, axes, run) => ({ id: 'own/' + id, why: 'It leaks.', checks: ['PRD-001'], needs: ['sasl'], axes, run });
export default { cases: [
  fails('login', { name: ['PLAIN', 'SCRAM-SHA-256', 'OAUTHBEARER'], handshakeVersion: [0, 1] }, async ({ security, expect, axis }) => {
    const user = await security.user(axis.name);
    const { name, next } = await security.mechanism(user, axis.name);
    const watched = (received) => {
      const step = next(received);
      const secret = step.message && /(?<=,p=|Bearer )[!-~]+/.exec(Buffer.from(step.message));
      if (secret) made(secret[0]);
      return step;
    };
    const { kind } = await logIn(await security.connect(), { name, next: watched }, axis);
    expect('PRD-001', kind + ' ' + user.password, 'the login').equals('refused');
  }),
  fails('token', {}, async ({ client, expect }) => {
    const { hmac } = await client.request('CreateDelegationToken', 2, { renewers: [], maxLifetimeMs: -1n });
    made(hmac);
    expect('PRD-001', hmac, 'the token').equals(null);
  }),
  fails('echo', {}, async ({ client, expect }) => {
    const { topics } = await client.request('Metadata', 9, { topics: [{ name: 'password-of-admin' }], allowAutoTopicCreation: false });
    expect('PRD-001', topics[0].name, 'the name').equals('another');
  }),
] };`;

/** The secret as it is, as hex, and as base64 at each position in longer data. */
function formsOf(secret: Buffer): string[] {
  const inBase64 = [0, 1, 2].map((before) =>
    Buffer.concat([Buffer.alloc(before), secret])
      .toString('base64')
      .slice(4, -4),
  );
  return [
    secret.toString('latin1'),
    secret.toString('hex'),
    [...secret].map((byte) => byte.toString(16).padStart(2, '0')).join(' '),
    ...inBase64,
  ];
}

function textsIn(directory: string): string[] {
  const files = readdirSync(directory, { recursive: true, withFileTypes: true }).filter((entry) =>
    entry.isFile(),
  );
  const contents = files.map((entry) => readFileSync(join(entry.parentPath, entry.name)));
  return contents.map((bytes) =>
    (bytes[0] === 0x1f && bytes[1] === 0x8b ? gunzipSync(bytes) : bytes).toString('latin1'),
  );
}

test('no output has a password, token or key, also not as hex or base64', async () => {
  const { key, cert } = await (await security.authority).issue('CN=admin');
  written('admin.pem', key + cert);
  const config = written('admin.properties', `${loginOf('admin')}ssl.keystore.location=admin.pem`);
  written('user1.properties', loginOf('user1'));
  const head = 'schemaVersion: 1\nname: secured\nversion: "1"\nkind: broker\n';
  const users =
    'security: {setScramCredentials: true, users: [{commandConfig: user1.properties, mechanisms: [PLAIN, OAUTHBEARER]}]}';
  const out = join(folder, 'out');
  const run = start([
    ...[
      'run',
      `tcp:${listeners.SASL_SSL}`,
      '--subject',
      written('users.yaml', head + users),
      '--command-config',
      config,
    ],
    ...[
      '--cases',
      written('cases.mjs', leakyCases),
      '--select',
      'own/*',
      '--select',
      'produce/read-your-write',
    ],
    ...[
      '--evidence',
      'all',
      '--out',
      out,
      ...Object.keys(formats).flatMap((name) => ['--format', `${name}=${join(out, name)}`]),
    ],
  ]);
  const talkative = `commandConfig: admin.properties\nlaunch: {argv: [sh, -c, 'cat admin.properties admin.pem | head -n 9; exit 1']}`;
  const doctor = start(['doctor', '--subject', written('launch.yaml', head + talkative)]);
  const [ran, examined] = [await run.ended, await doctor.ended];
  const { summary } = JSON.parse(readFileSync(join(out, 'report.json'), 'utf8'));
  expect(summary.counts, ran.stderr).toMatchObject({ fail: 8, pass: 2 });
  expect(ran.stderr + ran.stdout).toContain(`--command-config ${config}`);
  expect(examined.stderr).toContain('sasl.password=****');

  const made = readFileSync(join(folder, 'made'), 'utf8')
    .trim()
    .split('\n')
    .map((hex) => Buffer.from(hex, 'hex'));
  const keyLines = key.split('\n').slice(1, 3);
  const secrets = [
    ...made,
    ...['password-of-admin', 'password-of-user1', ...keyLines].map((text) => Buffer.from(text)),
  ];
  const outputs = [ran.stdout, ran.stderr, examined.stdout, examined.stderr, ...textsIn(out)];
  expect(made.map(({ length }) => length > 30)).toEqual([true, true, true, true, true]);
  expect(secrets.flatMap(formsOf).filter((form) => outputs.some((text) => text.includes(form)))).toEqual([]);
}, 120_000);

test('with --connect-to, the certificate must be made for the original name', async () => {
  const access = await readCommandConfig(written('client.properties', loginOf('admin')), options);
  const connectTo = [{ from: {}, to: { host: '127.0.0.1' } }];
  const address = `tcp:${listeners.SASL_SSL.replace('127.0.0.1', 'kafka.invalid')}`;
  await expect(tcpAdapter.open(address, { ...options, access, connectTo })).rejects.toThrow(
    'for another host',
  );
});
