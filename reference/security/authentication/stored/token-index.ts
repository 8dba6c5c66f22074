/**
 * The delegation tokens, arranged so that a change of one does not read the others.
 *
 * Shape   a request names a token by its HMAC, which is not stored. It is computed once for each token, at
 *         the next lookup.
 * Source  OURS
 */
import type { DelegationToken } from '../mechanisms/mechanism.ts';
import type { TokenSecrets } from './token-secrets.ts';

/** Half of the HMAC finds the token. The whole one is then compared in constant time. */
const keyOf = (hmac: Uint8Array): string => hmac.subarray(0, 32).toBase64();

export class TokenIndex {
  readonly #tokens = new Map<string, DelegationToken>();
  readonly #idsByKey = new Map<string, string>();
  readonly #keysById = new Map<string, string>();
  readonly #idsWithoutKey = new Set<string>();
  #cursor = this.#tokens.values();

  constructor(tokens: Iterable<DelegationToken> = []) {
    for (const token of tokens) this.set(token);
  }

  set(token: DelegationToken): void {
    if (!this.#tokens.has(token.tokenId)) this.#idsWithoutKey.add(token.tokenId);
    this.#tokens.set(token.tokenId, token);
  }

  delete(tokenId: string): void {
    this.#tokens.delete(tokenId);
    this.#idsWithoutKey.delete(tokenId);
    this.#idsByKey.delete(this.#keysById.get(tokenId) ?? '');
    this.#keysById.delete(tokenId);
  }

  /** Does the work that the next lookup would have to do for new tokens. */
  computeHmacs(secrets: TokenSecrets): void {
    for (const tokenId of this.#idsWithoutKey) {
      const key = keyOf(secrets.hmacOf(tokenId));
      this.#idsByKey.set(key, tokenId);
      this.#keysById.set(tokenId, key);
    }
    this.#idsWithoutKey.clear();
  }

  withHmac(hmac: Uint8Array, secrets: TokenSecrets): DelegationToken | undefined {
    this.computeHmacs(secrets);
    const tokenId = this.#idsByKey.get(keyOf(hmac));
    return tokenId !== undefined && secrets.isHmacOf(tokenId, hmac) ? this.#tokens.get(tokenId) : undefined;
  }

  /**
   * Up to `count` different tokens. Each call continues where the last one has ended, so that all tokens have
   * their turn.
   */
  next(count: number): DelegationToken[] {
    const tokens: DelegationToken[] = [];
    while (tokens.length < Math.min(count, this.#tokens.size)) {
      const { value } = this.#cursor.next();
      if (value === undefined) this.#cursor = this.#tokens.values();
      else tokens.push(value);
    }
    return tokens;
  }
}
