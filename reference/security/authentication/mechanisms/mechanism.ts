/**
 * What all SASL mechanisms have in common: an exchange of tokens that ends with a principal or a failure.
 *
 * Shape   interfaces. An `Exchange` is the broker's side of one login, a `ClientExchange` that of a node
 *         which logs in at another.
 * Errors  a failure is a value.
 * Source  RFC 4422; KIP-43, KIP-152
 */
import type { Principal } from '../../../core/base/principal.ts';
import type { Cryptography } from '../../../core/ports/cryptography.ts';
import type { Random } from '../../../core/ports/random.ts';
import type { Messages } from '../../../core/protocol/codec.ts';

export type ScramCredential = Pick<
  Messages['UserScramCredentialRecord'],
  'salt' | 'storedKey' | 'serverKey' | 'iterations'
>;
export type DelegationToken = Messages['DelegationTokenRecord'];

/** What the cluster has stored at this moment. */
export interface Credentials {
  /** `mechanism` is the number of the protocol: 1 or 2. */
  scram(user: string, mechanism: number): ScramCredential | undefined;
  token(tokenId: string): DelegationToken | undefined;
}

export interface LoginPorts {
  readonly cryptography: Cryptography;
  readonly random: Random;
}

export interface Challenge {
  readonly reply: Uint8Array;
}

export interface LoggedIn extends Challenge {
  readonly principal: Principal;
  /** When the token expires that the client has shown. */
  readonly expiresAtWallMs?: number | undefined;
}

export interface Failure {
  /** The message for the client. It contains no secret, and does not tell whether a user exists. */
  readonly failed: string;
}

export type Step = Challenge | LoggedIn | Failure;

/**
 * Takes the next token of the client, which is valid only during the call. It is not called again after the
 * end.
 */
export type Exchange = (token: Uint8Array, wallMs: number) => Step;

export type Mechanism = (credentials: Credentials) => Exchange;

/** Yields its tokens and gets the replies. Returns a failure if it does not accept the other node. */
export type ClientExchange = Generator<Uint8Array, Failure | undefined, Uint8Array>;

/** OURS: the name of a principal must fit into an Envelope and into the records of its tokens. */
export const LONGEST_USER_NAME = 8192;

export const NO_BYTES = new Uint8Array(0);

export const invalidCredentials = (mechanism: string): Failure => ({
  failed: `Authentication failed: invalid credentials with SASL mechanism ${mechanism}`,
});

/** A client cannot act as another user. */
export const checkAuthorizationId = (authorizationId: string, user: string): Failure | undefined =>
  authorizationId === '' || authorizationId === user // AUN-007
    ? undefined
    : { failed: 'Authentication failed: the authorization id is not the name of the user' };

/**
 * A name in SCRAM and OAUTHBEARER, where `=2C` is a comma and `=3D` an equals sign. `undefined` unless it is
 * ASCII without NUL.
 */
export function unescapedName(text: string): string | undefined {
  if (text === '' || /[\0\u0080-\uffff]|=(?!2C|3D)/.test(text)) return undefined;
  return text.replaceAll('=2C', ',').replaceAll('=3D', '='); // AUN-016
}

/**
 * The authorization id in the header `n,a=<name>,`; "" without one. `undefined` for any other header: there
 * is no channel binding.
 */
export function authorizationIdIn(
  binding: string | undefined,
  field: string | undefined,
): string | undefined {
  if (binding !== 'n' || field === undefined) return undefined; // AUN-015
  if (field === '') return '';
  return field.startsWith('a=') ? unescapedName(field.slice(2)) : undefined;
}
