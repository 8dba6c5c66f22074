/**
 * The broker's side of SCRAM: it sends salt, iterations and a nonce, checks the client's proof, and signs the
 * exchange.
 *
 * Errors  every failure has the same message.
 * Source  RFC 5802;
 *         kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/security/scram/internals/ScramSaslServer.java;
 *         KIP-48
 */
import { type Principal, userPrincipal } from '../../../core/base/principal.ts';
import { bytesOf, textOf, toBase64Url } from '../encodings.ts';
import {
  type Credentials,
  checkAuthorizationId,
  type DelegationToken,
  invalidCredentials,
  type LoginPorts,
  type Mechanism,
  type ScramCredential,
  type Step,
} from './mechanism.ts';
import { FEWEST_ITERATIONS, type ScramKind, xor } from './scram-keys.ts';
import { type ClientFirst, parseClientFinal, parseClientFirst } from './scram-messages.ts';

/** Who logs in with a credential. */
export interface Account {
  readonly credential: ScramCredential;
  readonly principal: Principal;
  readonly expiresAtWallMs?: number;
}

export interface ScramOptions extends LoginPorts {
  readonly kind: ScramKind;
  /** `undefined` if the broker accepts no delegation tokens. */
  readonly accountOfToken: (token: DelegationToken) => Account | undefined;
  /** Release 3.9 accepts text before the nonce, which librdkafka sends before 2.6.1. */
  readonly acceptsLongerNonce: boolean;
}

/** What the broker remembers between the two messages. */
interface Challenged {
  readonly account: Account;
  readonly nonce: string;
  /** The client's first message and the answer to it. */
  readonly transcript: string;
}

const NONCE_BYTES = 18;

export const newNonce = ({ random }: LoginPorts): string => toBase64Url(random.bytes('scram', NONCE_BYTES));

/** @requirement AUN-012 */
export const scramMechanism =
  (options: ScramOptions): Mechanism =>
  (credentials) => {
    let challenged: Challenged | undefined;
    return (token) => {
      if (challenged !== undefined) return verify(textOf(token), challenged, options);
      const first = parseClientFirst(textOf(token));
      const account = first && accountOf(first, credentials, options);
      // AUN-013
      if (first === undefined || account === undefined) return invalidCredentials(options.kind.name);
      const error = checkAuthorizationId(first.authorizationId, first.user);
      if (error !== undefined) return error;
      const { salt, iterations } = account.credential;
      const nonce = first.nonce + newNonce(options); // AUN-014
      const challenge = `r=${nonce},s=${salt.toBase64()},i=${iterations}`;
      challenged = { account, nonce, transcript: `${first.bare},${challenge}` };
      return { reply: bytesOf(challenge) };
    };
  };

function accountOf(
  { user, isTokenLogin }: ClientFirst,
  credentials: Credentials,
  { kind, accountOfToken }: ScramOptions,
): Account | undefined {
  if (isTokenLogin) {
    const token = credentials.token(user); // AUN-034
    return token && accountOfToken(token);
  }
  const credential = credentials.scram(user, kind.type); // AUN-046
  if (credential === undefined || credential.iterations < FEWEST_ITERATIONS) return undefined;
  return { credential, principal: userPrincipal(user) }; // AUN-065
}

function verify(text: string, { account, nonce, transcript }: Challenged, options: ScramOptions): Step {
  const { kind, cryptography, acceptsLongerNonce } = options;
  const { credential, principal, expiresAtWallMs } = account;
  const final = parseClientFinal(text);
  if (final === undefined) return invalidCredentials(kind.name); // AUN-015
  const isThisExchange = acceptsLongerNonce ? final.nonce.endsWith(nonce) : final.nonce === nonce;
  if (!isThisExchange) return invalidCredentials(kind.name); // AUN-014
  const signed = bytesOf(`${transcript},${final.withoutProof}`);
  const clientKey = xor(final.proof, cryptography.hmac(kind.hash, credential.storedKey, signed));
  const isProven = cryptography.areEqual(credential.storedKey, cryptography.hash(kind.hash, clientKey));
  if (!isProven) return invalidCredentials(kind.name); // AUN-013
  const signature = cryptography.hmac(kind.hash, credential.serverKey, signed);
  return { reply: bytesOf(`v=${signature.toBase64()}`), principal, expiresAtWallMs };
}
