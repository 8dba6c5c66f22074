/**
 * Hashes and signatures for logins. Synchronous, pure, injected.
 *
 * Errors  none: a key or signature that cannot be read does not verify.
 */
export type HashName = 'sha256' | 'sha512';

/** A public key as in RFC 7517. */
export type WebKey = Readonly<Record<string, unknown>>;

/** By the algorithm of the signature (RFC 7518 §3.4). */
export const CURVES: Readonly<Record<string, string>> = { ES256: 'P-256', ES384: 'P-384', ES512: 'P-521' };

export interface Cryptography {
  hash(name: HashName, bytes: Uint8Array): Uint8Array;
  hmac(name: HashName, key: Uint8Array, bytes: Uint8Array): Uint8Array;
  /** PBKDF2 with a result as long as the hash. */
  stretch(name: HashName, password: Uint8Array, salt: Uint8Array, iterations: number): Uint8Array;
  /** Takes a time that does not depend on where the two differ. */
  areEqual(secret: Uint8Array, given: Uint8Array): boolean;
  /** `algorithm` is an asymmetric one of RFC 7518, such as `RS256`. */
  verifies(key: WebKey, algorithm: string, signed: Uint8Array, signature: Uint8Array): boolean;
}

/** The public keys of issuers of tokens, by `sasl.oauthbearer.jwks.endpoint.url`. */
export interface KeySets {
  keysAt(url: string): readonly WebKey[];
  /** A token has named a key that is not in the set, which may be out of date. */
  missed(url: string): void;
}
