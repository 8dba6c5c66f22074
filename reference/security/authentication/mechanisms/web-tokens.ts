/**
 * JSON Web Tokens, as Kafka's two validators accept them: unsigned ones for tests, and signed ones with the keys of an issuer.
 *
 * Units   the claims `exp`, `iat` and `nbf` are seconds since 1970.
 * Errors  a refusal is the status that the client gets. It does not say what is wrong.
 * Source  RFC 7519; kafka@1eb7644:clients/src/main/java/org/apache/kafka/common/security/oauthbearer/internals/unsecured,
 *         internals/secured/ValidatorAccessTokenValidator.java; KIP-255, KIP-768
 */
import type { Cryptography, KeySets, WebKey } from '../../../core/ports/cryptography.ts';
import { bytesOf, fromBase64Url, textOf, toBase64Url } from '../encodings.ts';

export type Claims = Readonly<Record<string, unknown>>;

interface Accepted {
  readonly user: string;
  readonly expiresAtWallMs: number;
}

interface Refusal {
  readonly status: 'invalid_token' | 'insufficient_scope';
  readonly scope?: string;
}

export type TokenValidator = (token: string, wallMs: number) => Accepted | Refusal;

const INVALID: Refusal = { status: 'invalid_token' };

interface WebToken {
  readonly header: Claims;
  readonly claims: Claims;
  readonly signed: Uint8Array;
  readonly signature: Uint8Array;
}

function parseToken(text: string): WebToken | undefined {
  const parts = text.split('.', 4);
  if (parts.length !== 3) return undefined;
  const [header, claims, signature] = [objectIn(parts[0]!), objectIn(parts[1]!), fromBase64Url(parts[2]!)];
  if (header === undefined || claims === undefined || signature === undefined) return undefined;
  return { header, claims, signature, signed: bytesOf(`${parts[0]}.${parts[1]}`) };
}

function objectIn(part: string): Claims | undefined {
  try {
    const value: unknown = JSON.parse(textOf(fromBase64Url(part) ?? new Uint8Array(0)));
    return typeof value === 'object' && value !== null ? (value as Claims) : undefined;
  } catch {
    return undefined;
  }
}

/** NaN, with which every comparison fails, for a claim that is no number. */
const millisecondsOf = (claim: unknown): number =>
  typeof claim === 'number' ? Math.round(claim * 1000) : Number.NaN;

/** The user and the expiry of a token that has both and has not expired. */
function accepted(claims: Claims, userClaim: string, earliestWallMs: number): Accepted | Refusal {
  const user = claims[userClaim];
  const expiresAtWallMs = millisecondsOf(claims.exp);
  const isCurrent = expiresAtWallMs > earliestWallMs; // AUN-023
  const isName = typeof user === 'string' && user.trim() !== '' && !/\p{Surrogate}/u.test(user);
  return isName && isCurrent ? { user, expiresAtWallMs } : INVALID;
}

export interface UnsignedOptions {
  readonly userClaim: string;
  readonly scopeClaim: string;
  readonly requiredScopes: readonly string[];
  readonly clockSkewMs: number;
}

/** Anybody can make such a token, for any user. */
export const unsignedValidator =
  ({ userClaim, scopeClaim, requiredScopes, clockSkewMs }: UnsignedOptions): TokenValidator =>
  (text, wallMs) => {
    const token = parseToken(text);
    if (token?.header.alg !== 'none' || token.signature.length > 0) return INVALID; // AUN-050
    const { claims } = token;
    const issuedAtMs = millisecondsOf(claims.iat);
    const isIssued = issuedAtMs <= wallMs + clockSkewMs && issuedAtMs < millisecondsOf(claims.exp);
    if (claims.iat !== undefined && !isIssued) return INVALID;
    const verdict = accepted(claims, userClaim, wallMs - clockSkewMs);
    const scopes = [claims[scopeClaim]].flat();
    if ('status' in verdict || requiredScopes.every((scope) => scopes.includes(scope))) return verdict;
    return { status: 'insufficient_scope', scope: `[${requiredScopes.join(', ')}]` };
  };

export const unsignedToken = (claims: Claims): string =>
  `${[{ alg: 'none' }, claims].map((part) => toBase64Url(bytesOf(JSON.stringify(part)))).join('.')}.`;

export interface SignedOptions {
  readonly cryptography: Cryptography;
  readonly keySets: KeySets;
  readonly keysUrl: string;
  readonly userClaim: string;
  readonly issuer: string | undefined;
  readonly audiences: readonly string[];
  readonly clockSkewMs: number;
}

/** @requirement AUN-024 */
export const signedValidator =
  (options: SignedOptions): TokenValidator =>
  (text, wallMs) => {
    const { userClaim, issuer, audiences, clockSkewMs } = options;
    const token = parseToken(text);
    if (token === undefined || !isSignedByIssuer(token, options)) return INVALID;
    const { iss, aud, iat, nbf = 0 } = token.claims;
    if (issuer !== undefined && iss !== issuer) return INVALID;
    // A token for a named audience is not for a broker that expects none.
    const isForBroker =
      audiences.length === 0 ? aud === undefined : audiences.some((one) => [aud].flat().includes(one));
    const hasBegun = typeof iat === 'number' && millisecondsOf(nbf) <= wallMs + clockSkewMs;
    return isForBroker && hasBegun ? accepted(token.claims, userClaim, wallMs - clockSkewMs) : INVALID;
  };

function isSignedByIssuer({ header, signed, signature }: WebToken, options: SignedOptions): boolean {
  const { cryptography, keySets, keysUrl } = options;
  const { alg, kid, crit } = header;
  if (typeof alg !== 'string' || crit !== undefined) return false;
  const named = keySets.keysAt(keysUrl).filter((key) => kid === undefined || key.kid === kid);
  if (named.length === 0) keySets.missed(keysUrl);
  const isMeant = (key: WebKey): boolean => (key.use ?? 'sig') === 'sig' && (key.alg ?? alg) === alg;
  return named.some((key) => isMeant(key) && cryptography.verifies(key, alg, signed, signature));
}
