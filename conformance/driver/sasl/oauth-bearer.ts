/**
 * The client side of OAUTHBEARER (RFC 7628, KIP-255), and the unsecured tokens that Kafka's default validator
 * accepts.
 */
import { gs2Header, type Mechanism, utf8 } from './mechanism.ts';

const separator = '\x01';

export interface BearerOptions {
  readonly authzid?: string;
  readonly extensions?: Readonly<Record<string, string>>;
}

export function bearerMessage(token: string, { authzid, extensions = {} }: BearerOptions = {}): Uint8Array {
  const pairs = Object.entries({ auth: `Bearer ${token}`, ...extensions }).map((pair) => pair.join('='));
  return utf8([gs2Header(authzid), ...pairs, '', ''].join(separator));
}

/** A JSON Web Token without signature. Kafka needs `sub` and `exp`; times are seconds since 1970. */
export function unsecuredToken(claims: Readonly<Record<string, unknown>>): string {
  const parts = [{ alg: 'none' }, claims].map((part) =>
    Buffer.from(JSON.stringify(part)).toString('base64url'),
  );
  return `${parts.join('.')}.`;
}

/**
 * Creates the OAUTHBEARER mechanism for a token. A server refuses a token with a message that is not empty.
 * The client acknowledges it, and then gets the error.
 */
export const oauthBearer = (token: string, options?: BearerOptions): Mechanism => ({
  name: 'OAUTHBEARER',
  next: ([first, second]) => {
    if (first === undefined) return { kind: 'send', message: bearerMessage(token, options) };
    if (first.byteLength === 0) return { kind: 'done' };
    if (second === undefined) return { kind: 'send', message: utf8(separator) };
    return { kind: 'invalid', reason: 'the server has refused the token, and then sent no error' };
  },
});
