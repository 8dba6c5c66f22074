/**
 * The inputs on which `formats.external.ts` compares the readers. Each is its kind, followed by its
 * arguments.
 */
import { execFileSync } from 'node:child_process';
import { generateKeyPairSync, sign } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import * as fc from 'fast-check';
import { SubjectUnavailable } from '../../../conformance/driver/subject/subject.ts';

export type Input = readonly [
  kind: 'properties' | 'variables' | 'jaas' | 'key' | 'trust' | 'token',
  ...string[],
];

const SEED = 1;
let files = 0;

function written(folder: string, content: string | Buffer): string {
  const path = join(folder, `input-${files++}`);
  writeFileSync(path, content);
  return path;
}

export function run(folder: string, tool: string, args: readonly string[]): void {
  const home = tool === 'openssl' ? undefined : process.env.JAVA_HOME;
  try {
    execFileSync(home ? join(home, 'bin', tool) : tool, args, { cwd: folder, stdio: 'pipe' });
  } catch (error) {
    throw (error as NodeJS.ErrnoException).code === 'ENOENT'
      ? new SubjectUnavailable(`There is no ${tool}.`)
      : error;
  }
}

async function texts(pieces: readonly string[], maxLength: number, numRuns: number): Promise<string[]> {
  const lists = fc.array(fc.constantFrom(...pieces), { maxLength, size: 'max' });
  return (await fc.sample(lists, { seed: SEED, numRuns })).map((all) => all.join(''));
}

export async function propertiesInputs(folder: string): Promise<Input[]> {
  const pieces = [
    ...'abü=:#! \t\f\n\n\r\\\\',
    '\r\n',
    '\\\n',
    '\\n',
    '\\u00e9',
    '\\u2028',
    '\\u12',
    '\u0085',
  ];
  return (await texts(pieces, 14, 2000)).map((text) => ['properties', written(folder, `${text}\nlast=1`)]);
}

export function variableInputs(folder: string): Input[] {
  const providers = Object.entries({ e: 'EnvVar', f: 'File', d: 'Directory' }).map(
    ([name, kind]) =>
      `config.providers.${name}.class=org.apache.kafka.common.config.provider.${kind}ConfigProvider\n`,
  );
  writeFileSync(join(folder, 'secret'), `a=ü \\\n b\nc\\:d=\${e:PATH}\n`);
  const [secret, directory] = [`f:${folder}/secret`, `d:${folder}`];
  return [
    'e:PATH',
    'e::PATH',
    `${secret}:a`,
    `${secret}:c:d`,
    `${directory}:secret`,
    'f:none:a',
    'e:a:PATH',
    'a',
  ].map((name) => [
    'variables',
    written(folder, `config.providers=e,f,d\n${providers.join('')}value=$\${${name}} and \${${name}}}`),
  ]);
}

export async function jaasInputs(): Promise<Input[]> {
  const options = [
    ' a=b',
    ' a = "c"',
    " 'd e'='\"'",
    ' $f-g_h.1=ü',
    ' /* ; */',
    ' // i=j\n',
    '\t',
    ' k',
    ' =',
  ];
  const quoted = [...'a7 ;=/*ü', '\\\\', '\\"', "\\'", '\\n', '\\a', '\\v', '\\q', '\\0', '\\47', '\\101'];
  return [
    ...(await texts(options, 4, 300)).map((text) => `a.B required${text};`),
    ...(await texts(quoted, 6, 300)).map((text) => `a.B Optional a="${text}" ; // end`),
    ...[
      'a.B required',
      'a.B needed;',
      'a.B required; a.C required;',
      'a.B required a="b;',
      'a.B required a=/b;',
    ],
  ].map((text) => ['jaas', text]);
}

/** Stores of OpenSSL and of keytool with a key, its certificate and an intermediate authority. */
export function storeInputs(folder: string): Input[] {
  const openssl = (line: string): void => run(folder, 'openssl', line.split(' '));
  const keytool = (line: string): void =>
    run(folder, 'keytool', ['-J-XX:TieredStopAtLevel=1', '-noprompt', ...line.split(' ')]);
  const issue = (name: string, key: string, more = ''): void =>
    openssl(`req -x509 -nodes -newkey ${key} -subj /CN=${name} -keyout ${name}.key -out ${name}.crt${more}`);
  issue('root', 'rsa:2048');
  issue('middle', 'rsa:2048', ' -CA root.crt -CAkey root.key -sigopt rsa_padding_mode:pss');
  const stores: [file: string, keyPassword?: string][] = [];
  for (const [name, key] of Object.entries({
    rsa: 'rsa:2048',
    ec: 'ec -pkeyopt ec_paramgen_curve:P-256',
    ed: 'ed25519',
  })) {
    issue(name, key, ' -CA middle.crt -CAkey middle.key');
    const exported = `pkcs12 -export -inkey ${name}.key -in ${name}.crt -certfile middle.crt -passout pass:secret`;
    const forms = { new: '', named: ' -name own -caname ca', old: ' -legacy', open: ' -certpbe NONE' };
    for (const [form, flags] of Object.entries(forms)) {
      openssl(`${exported} -out ${name}-${form}.p12${flags}`);
      stores.push([`${name}-${form}.p12`]);
    }
    const imported = `-importkeystore -srckeystore ${name}-named.p12 -srcstorepass secret -deststorepass secret -alias own`;
    keytool(`${imported} -destkeystore ${name}.jks -deststoretype JKS -destkeypass another`);
    keytool(`${imported} -destkeystore ${name}.p12`);
    stores.push([`${name}.jks`, 'another'], [`${name}.p12`]);
  }
  keytool('-genseckey -alias aes -keyalg AES -keysize 128 -keystore ec.p12 -storepass secret');
  for (const file of ['rsa.jks', 'rsa.p12', 'trust.p12'])
    keytool(`-importcert -alias root -file root.crt -keystore ${file} -storepass secret`);
  stores.push(['trust.p12']);
  return stores.flatMap(([file, keyPassword = 'secret']): Input[] => {
    const path = join(folder, file);
    return [
      ['key', path, 'secret', keyPassword],
      ['key', path, 'wrong', 'wrong'],
      ['trust', path, 'secret'],
      ['trust', path, 'wrong'],
      ['key', written(folder, readFileSync(path).subarray(0, -30)), 'secret', keyPassword],
    ];
  });
}

export function tokenInputs(folder: string): Input[] {
  const [own, other] = [1, 2].map(() => generateKeyPairSync('rsa', { modulusLength: 2048 }));
  const [key, otherKey] = [own!, other!].map(({ publicKey }) => publicKey.export({ format: 'jwk' }));
  const input = (claims: object, header: object = {}, keys: readonly object[] = [key!]): Input => {
    const parts = [
      { alg: 'RS256', ...header },
      { sub: 'ann', aud: 'kafka', iat: 1, exp: 2 ** 32, ...claims },
    ];
    const text = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
    const signature = sign('sha256', Buffer.from(text), own!.privateKey).toString('base64url');
    return ['token', pathToFileURL(written(folder, JSON.stringify({ keys }))).href, `${text}.${signature}`];
  };
  const values = [
    undefined,
    null,
    '',
    ' ',
    ' ann ',
    '\u0001',
    'a a',
    1,
    -1,
    [],
    ['kafka', 1],
    ['a', 'a'],
    ['kafka'],
    {},
  ];
  const members = [
    { key_ops: ['encrypt'] },
    { key_ops: ['verify'] },
    { use: 'enc' },
    { x5t: 'a' },
    { x5t: 'b' },
    { kid: 'a' },
  ];
  return [
    ...['sub', 'aud', 'iss', 'jti', 'scope', 'iat', 'nbf', 'exp'].flatMap((claim) =>
      values.map((value) => input({ [claim]: value })),
    ),
    ...[{}, { x5t: 'a' }, { kid: 'a' }].flatMap((header) =>
      members.flatMap((member) => [
        input({}, header, [{ ...key, ...member }]),
        input({}, header, [{ ...otherKey, ...member }, key!]),
      ]),
    ),
  ];
}
