/**
 * Describes how the runner logs in to a secured cluster, as `--command-config` and the subject file state it.
 */
import type { ConnectionOptions } from 'node:tls';
import type { Mechanism, MechanismName } from '../sasl/mechanism.ts';

export type SecuredProtocol = 'SASL_PLAINTEXT' | 'SASL_SSL' | 'SSL';

/** How a connection is secured. Without both it is PLAINTEXT. */
export interface Login {
  readonly tls?: ConnectionOptions;
  /** Makes the mechanism for one login; it may have to fetch a token. */
  readonly sasl?: () => Promise<Mechanism>;
}

export interface StatedAccount {
  readonly login: Login;
  readonly name: string;
  readonly principal: string;
  readonly password?: string;
  /** Those with which a case can log in itself. */
  readonly mechanisms: readonly MechanismName[];
}

/** What cases about security can use. */
export interface StatedSecurity {
  /** The account of `Access.login`. */
  readonly administrator: StatedAccount;
  /** Accounts without permissions. */
  readonly users: readonly StatedAccount[];
  /** The cluster refuses what no ACL allows. */
  readonly hasAuthorizer: boolean;
  /** The runner may set and delete SCRAM credentials of the users. */
  readonly isScramSettable: boolean;
  /**
   * Further listeners: the port of each node in the order of their ids, or the name of a port that the runner
   * chooses.
   */
  readonly listeners: Readonly<Partial<Record<SecuredProtocol, readonly number[] | string>>>;
  /** Key and certificate (PEM) of an authority that the SSL listener trusts. */
  readonly authority?: { readonly key: string; readonly cert: string };
}

export interface Access {
  /** For all connections, unless a case asks for another account or listener. */
  readonly login: Login;
  readonly security?: StatedSecurity;
}

export function protocolOf({ tls, sasl }: Login): SecuredProtocol | 'PLAINTEXT' {
  if (sasl) return tls ? 'SASL_SSL' : 'SASL_PLAINTEXT';
  return tls ? 'SSL' : 'PLAINTEXT';
}
