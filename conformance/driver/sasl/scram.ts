/**
 * The client side of SCRAM-SHA-256 and SCRAM-SHA-512.
 *
 * Source  RFC 5802, KIP-84. Like Kafka's clients it takes the password as UTF-8, without SASLprep.
 */
import { createHash, createHmac, pbkdf2Sync } from 'node:crypto';
import { gs2Header, type Mechanism, type MechanismStep, saslName, textOf, utf8 } from './mechanism.ts';

export type ScramName = 'SCRAM-SHA-256' | 'SCRAM-SHA-512';

/** The number of each mechanism in AlterUserScramCredentials and DescribeUserScramCredentials. */
export const scramCodes: Readonly<Record<ScramName, number>> = { 'SCRAM-SHA-256': 1, 'SCRAM-SHA-512': 2 };
export const isScram = (name: string): name is ScramName => Object.hasOwn(scramCodes, name);

const hashes = {
  'SCRAM-SHA-256': { hash: 'sha256', bytes: 32 },
  'SCRAM-SHA-512': { hash: 'sha512', bytes: 64 },
} as const;

/** Kafka allows 4,096 to 16,384. A server that asks for far more would block the runner. */
const mostIterations = 1_000_000;

export interface ScramLogin {
  readonly name: ScramName;
  readonly user: string;
  readonly password: string;
  /** Printable characters without a comma. */
  readonly nonce: string;
  readonly authzid?: string;
  /** `{ tokenauth: 'true' }` logs in with a delegation token. */
  readonly extensions?: Readonly<Record<string, string>>;
}

export interface ServerFirst {
  readonly text: string;
  /** The nonce of the client, and that of the server after it. */
  readonly nonce: string;
  readonly salt: Uint8Array;
  readonly iterations: number;
}

export const saltedPassword = (
  name: ScramName,
  password: string,
  salt: Uint8Array,
  iterations: number,
): Uint8Array =>
  new Uint8Array(pbkdf2Sync(password, salt, iterations, hashes[name].bytes, hashes[name].hash));

/** Builds the client's first message without its GS2 header. */
function firstWithoutHeader({ user, nonce, extensions = {} }: ScramLogin): string {
  const more = Object.entries(extensions).map(([key, value]) => `,${key}=${value}`);
  return `n=${saslName(user)},r=${nonce}${more.join('')}`;
}

export const scramFirst = (login: ScramLogin): Uint8Array =>
  utf8(gs2Header(login.authzid) + firstWithoutHeader(login));

/** Parses the server's first message; `undefined` if it is malformed or asks for too many iterations. */
export function parseServerFirst(message: Uint8Array): ServerFirst | undefined {
  const text = textOf(message);
  const [, nonce, salt, iterations] = /^r=([^,]+),s=([A-Za-z0-9+/=]*),i=([1-9]\d*)(?:,|$)/.exec(text) ?? [];
  if (nonce === undefined || Number(iterations) > mostIterations) return undefined;
  return { text, nonce, salt: new Uint8Array(Buffer.from(salt!, 'base64')), iterations: Number(iterations) };
}

/**
 * The second message of the client, and the text of the answer with which the server proves that it knows the
 * password.
 */
export function scramFinal(
  login: ScramLogin,
  server: ServerFirst,
): { readonly message: Uint8Array; readonly serverFinal: string } {
  const { hash } = hashes[login.name];
  const hmac = (key: Uint8Array, text: string): Buffer => createHmac(hash, key).update(text).digest();
  const salted = saltedPassword(login.name, login.password, server.salt, server.iterations);
  const withoutProof = `c=${Buffer.from(gs2Header(login.authzid)).toString('base64')},r=${server.nonce}`;
  const signed = [firstWithoutHeader(login), server.text, withoutProof].join(',');
  const clientKey = hmac(salted, 'Client Key');
  const signature = hmac(createHash(hash).update(clientKey).digest(), signed);
  const proof = Buffer.from(clientKey.map((byte, at) => byte ^ signature[at]!));
  return {
    message: utf8(`${withoutProof},p=${proof.toString('base64')}`),
    serverFinal: `v=${hmac(hmac(salted, 'Server Key'), signed).toString('base64')}`,
  };
}

export const scram = (login: ScramLogin): Mechanism => ({
  name: login.name,
  next: ([first, final]): MechanismStep => {
    if (first === undefined) return { kind: 'send', message: scramFirst(login) };
    const server = parseServerFirst(first);
    if (!server?.nonce.startsWith(login.nonce))
      return {
        kind: 'invalid',
        reason: 'the first SCRAM message of the server is malformed or has the wrong nonce',
      };
    const { message, serverFinal } = scramFinal(login, server);
    if (final === undefined) return { kind: 'send', message };
    return textOf(final).split(',')[0] === serverFinal
      ? { kind: 'done' }
      : { kind: 'invalid', reason: 'the last SCRAM message of the server has the wrong signature' };
  },
});
