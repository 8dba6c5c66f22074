/**
 * The identity under which a request is authorised and counted against quotas.
 *
 * Source  kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/security/auth/KafkaPrincipal.java
 */

/** The fields are those of `DefaultPrincipalData` in an Envelope. */
export interface Principal {
  readonly type: string;
  readonly name: string;
  /** The client has logged in with a delegation token of this principal. */
  readonly tokenAuthenticated: boolean;
}

export const USER = 'User';

export const userPrincipal = (name: string): Principal => ({ type: USER, name, tokenAuthenticated: false });

/** The principal of a client that has not authenticated: on PLAINTEXT, or on SSL without a certificate. */
export const ANONYMOUS = userPrincipal('ANONYMOUS');

/**
 * OURS: of a request that a node gives to its own handlers without a connection. Compare it by identity: an
 * Envelope can carry any type and name.
 */
export const THIS_NODE: Principal = { type: 'Node', name: 'this', tokenAuthenticated: false };

/** `User:ann`, as in ACLs and `super.users`. */
export const principalText = ({ type, name }: Pick<Principal, 'type' | 'name'>): string => `${type}:${name}`;
