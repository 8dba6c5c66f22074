/**
 * The secret of a delegation token is not stored: every node computes it from the id of the token and
 * `delegation.token.secret.key`.
 *
 * Source  KIP-48;
 *         kafka@4.3.1:server-common/src/main/java/org/apache/kafka/security/DelegationTokenManager.java#createHmac,
 *         #prepareScramCredentials
 */
import { type Principal, userPrincipal } from '../../../core/base/principal.ts';
import { bytesOf } from '../encodings.ts';
import type { DelegationToken, LoginPorts } from '../mechanisms/mechanism.ts';
import type { Account } from '../mechanisms/scram.ts';
import { FEWEST_ITERATIONS, type ScramKind, scramKeys } from '../mechanisms/scram-keys.ts';

const SALT_BYTES = 16;

/** `User:ann` as it is stored in a token. */
export function principalIn(text: string): Pick<Principal, 'type' | 'name'> {
  const colon = text.indexOf(':');
  return { type: text.slice(0, Math.max(0, colon)), name: text.slice(colon + 1) };
}

export class TokenSecrets {
  readonly #key: Uint8Array;
  readonly #ports: LoginPorts;
  /** A credential takes 4,096 hashes, which no client may ask for again and again. */
  readonly #accounts = new WeakMap<DelegationToken, Map<ScramKind, Account>>();

  constructor(secretKey: string, ports: LoginPorts) {
    this.#key = bytesOf(secretKey);
    this.#ports = ports;
  }

  hmacOf(tokenId: string): Uint8Array {
    return this.#ports.cryptography.hmac('sha512', this.#key, bytesOf(tokenId));
  }

  isHmacOf(tokenId: string, hmac: Uint8Array): boolean {
    return this.#ports.cryptography.areEqual(this.hmacOf(tokenId), hmac);
  }

  /** The password of a token is its HMAC in base64, and its principal is the owner. @requirement AUN-034 */
  accountOf(token: DelegationToken, kind: ScramKind): Account {
    const accounts = this.#accounts.get(token) ?? new Map<ScramKind, Account>();
    const account = accounts.get(kind) ?? this.#newAccount(token, kind);
    this.#accounts.set(token, accounts.set(kind, account));
    return account;
  }

  #newAccount({ tokenId, owner, expirationTimestamp }: DelegationToken, kind: ScramKind): Account {
    const { cryptography, random } = this.#ports;
    const salt = random.bytes('scram', SALT_BYTES);
    const password = bytesOf(this.hmacOf(tokenId).toBase64());
    const salted = cryptography.stretch(kind.hash, password, salt, FEWEST_ITERATIONS);
    const { storedKey, serverKey } = scramKeys(salted, kind, cryptography);
    return {
      credential: { salt, storedKey, serverKey, iterations: FEWEST_ITERATIONS },
      principal: { ...userPrincipal(principalIn(owner).name), tokenAuthenticated: true },
      expiresAtWallMs: Number(expirationTimestamp),
    };
  }
}
