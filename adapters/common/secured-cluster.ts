/**
 * Sets up the secured cluster on which Apache Kafka and the reference run the cases about security: its
 * settings, accounts and listeners.
 *
 * Shape   beside its usual PLAINTEXT listener a broker gets one for each protocol that its settings name,
 *         with the protocol as its name. On the usual listener the runner and the nodes are `User:ANONYMOUS`,
 *         a super user.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ConnectionOptions } from 'node:tls';
import { type Mechanism, mechanismNames } from '../../conformance/driver/sasl/mechanism.ts';
import { plain } from '../../conformance/driver/sasl/plain.ts';
import type { SecuredProtocol } from '../../conformance/driver/security/access.ts';
import type { ListenerChoice, NodeAddress } from '../../conformance/driver/subject/operations.ts';
import { type Authority, makeAuthority } from './certificates.ts';
import type { Endpoint } from './endpoint.ts';
import { freePorts } from './processes.ts';
import type { Handlers } from './subject.ts';

type Config = Readonly<Record<string, string>>;
export type ListenerPorts = Partial<Record<SecuredProtocol, number>>;

const host = '127.0.0.1';
const administrator = 'admin';
/**
 * A broker remembers the rates of a user for some seconds, so cases that follow each other get different
 * ones.
 */
const users = Array.from({ length: 100 }, (_, at) => `user${at + 1}`);
const passwordOf = (name: string): string => `password-of-${name}`;
const loginModules = 'org.apache.kafka.common.security';

export const protocolsIn = (config: Config): SecuredProtocol[] =>
  (['SASL_PLAINTEXT', 'SSL', 'SASL_SSL'] as const).filter((protocol) =>
    Object.keys(config).some((name) => name.startsWith(`listener.name.${protocol.toLowerCase()}.`)),
  );

/** Free ports for the listeners that a broker with these settings opens beside the usual one. */
export async function portsFor(config: Config): Promise<ListenerPorts> {
  const protocols = protocolsIn(config);
  const ports = await freePorts(protocols.length);
  return Object.fromEntries(protocols.map((protocol, at) => [protocol, ports[at]]));
}

/** Adds the listeners to the settings of a broker. */
export function withListeners(settings: Config, ports: ListenerPorts): Config {
  const added = Object.entries(ports);
  if (added.length === 0) return settings;
  const addresses = added.map(([protocol, port]) => `${protocol}://${host}:${port}`);
  const { listeners = '', 'advertised.listeners': advertised = listeners } = settings;
  const { 'listener.security.protocol.map': protocols = 'PLAINTEXT:PLAINTEXT' } = settings;
  return {
    ...settings,
    listeners: [listeners, ...addresses].join(),
    'advertised.listeners': [advertised, ...addresses].join(),
    'listener.security.protocol.map': [protocols, ...added.map(([name]) => `${name}:${name}`)].join(),
  };
}

export function saslSettings(protocol: 'SASL_PLAINTEXT' | 'SASL_SSL'): Config {
  const of = (mechanism: string): string =>
    `listener.name.${protocol.toLowerCase()}.${mechanism}.sasl.jaas.config`;
  const passwords = [administrator, ...users].map((name) => `user_${name}="${passwordOf(name)}"`);
  return {
    'sasl.enabled.mechanisms': mechanismNames.join(),
    [of('plain')]: `${loginModules}.plain.PlainLoginModule required ${passwords.join(' ')};`,
    [of('scram-sha-256')]: `${loginModules}.scram.ScramLoginModule required;`,
    [of('scram-sha-512')]: `${loginModules}.scram.ScramLoginModule required;`,
    [of('oauthbearer')]:
      `${loginModules}.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="${administrator}";`,
    'delegation.token.secret.key': 'key-of-the-test-cluster',
  };
}

export const authorizerClasses = {
  zk: 'kafka.security.authorizer.AclAuthorizer',
  kraft: 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
};

export const authorizerSettings = (isZk: boolean): Config => ({
  'authorizer.class.name': authorizerClasses[isZk ? 'zk' : 'kraft'],
  'super.users': `User:${administrator};User:ANONYMOUS`,
});

/** Returns the mechanism with which the adapter logs in as one of the accounts. */
export const mechanismOf = (account: string): Mechanism => plain(account, passwordOf(account));

/** Hands out the users in turn. */
export function accountHandlers(): Handlers {
  let taken = 0;
  return {
    'account.take': async ({ role }) => {
      const name = role === 'user' ? users[taken++ % users.length]! : administrator;
      const mechanisms = ['PLAIN', 'OAUTHBEARER'];
      return {
        account: { name, principal: `User:${name}`, password: passwordOf(name), mechanisms },
        isScramSettable: true,
      };
    },
  };
}

/** The certificates and listeners of the secured clusters of one subject on sockets. */
export class SecuredSockets {
  #authority: Authority | undefined;

  get authority(): Authority {
    this.#authority ??= makeAuthority();
    return this.#authority;
  }

  /** Writes the stores into the directory. */
  async settings(directory: string, isZk: boolean): Promise<Config> {
    const { authority } = this;
    const { key, cert } = authority.issue('CN=broker', { hosts: [host, 'localhost'] });
    const [keystore, truststore] = [join(directory, 'broker.pem'), join(directory, 'authority.pem')];
    writeFileSync(keystore, key + cert, { mode: 0o600 });
    writeFileSync(truststore, authority.cert);
    return {
      ...authorizerSettings(isZk),
      ...saslSettings('SASL_PLAINTEXT'),
      ...saslSettings('SASL_SSL'),
      'listener.name.ssl.ssl.client.auth': 'required',
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.location': keystore,
      'ssl.truststore.type': 'PEM',
      'ssl.truststore.location': truststore,
    };
  }

  /**
   * Returns the endpoint for a connection with an account or a chosen listener, or `undefined` for an
   * ordinary connection.
   */
  async endpoint(
    { account, listener }: { readonly account?: string; readonly listener?: ListenerChoice },
    ports: ListenerPorts,
  ): Promise<Endpoint | undefined> {
    const at = (protocol: SecuredProtocol): Omit<NodeAddress, 'id'> => ({ host, port: ports[protocol] ?? 0 });
    if (account !== undefined) return { ...at('SASL_PLAINTEXT'), sasl: async () => mechanismOf(account) };
    if (listener === undefined) return undefined;
    const { protocol, withoutTls } = listener;
    if (protocol === 'SASL' || protocol === 'SASL_PLAINTEXT') return at('SASL_PLAINTEXT');
    if (withoutTls) return at(protocol);
    const { authority } = this;
    return {
      ...at(protocol),
      tls: { ca: authority.cert, ...tlsFor(listener, () => authority) },
    };
  }
}

/** Returns the TLS options for the certificate and the version that a case has chosen. */
export function tlsFor(
  { certificate, tlsVersion }: ListenerChoice,
  trusted: () => Authority,
): ConnectionOptions {
  const versions = tlsVersion ? { minVersion: tlsVersion, maxVersion: tlsVersion } : {};
  if (!certificate) return versions;
  const authority = certificate.flaw === 'foreign' ? makeAuthority('CN=another authority') : trusted();
  return {
    ...versions,
    ...authority.issue(certificate.subject, { isExpired: certificate.flaw === 'expired' }),
  };
}
