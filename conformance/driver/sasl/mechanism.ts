/** The client side of a SASL mechanism: the messages of one login. */

export const mechanismNames = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512', 'OAUTHBEARER'] as const;
export type MechanismName = (typeof mechanismNames)[number];

export type MechanismStep =
  | { readonly kind: 'send'; readonly message: Uint8Array }
  | { readonly kind: 'done' }
  /** The message of the server is malformed, or does not prove that the server knows the password. */
  | { readonly kind: 'invalid'; readonly reason: string };

/** The client side of a SASL mechanism. It keeps no state, so it can be used for several logins. */
export interface Mechanism {
  /** The name in SaslHandshake. */
  readonly name: string;
  /** What follows the messages that the server has sent in this login; at first there are none. */
  next(received: readonly Uint8Array[]): MechanismStep;
}

export const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text);
export const textOf = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);

/** A user name as SCRAM and OAUTHBEARER write it (RFC 5802, section 5.1). */
export const saslName = (name: string): string => name.replaceAll('=', '=3D').replaceAll(',', '=2C');

/** The start of the first message of SCRAM and OAUTHBEARER: no channel binding, and the authorization id. */
export const gs2Header = (authzid?: string): string => `n,${authzid ? `a=${saslName(authzid)}` : ''},`;
