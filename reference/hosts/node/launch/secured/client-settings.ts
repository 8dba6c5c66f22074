/**
 * The settings with which a client connects to a cluster of `startCluster`, in the words of each family of
 * clients.
 *
 * Errors  `RangeError` for a user or a mechanism that the cluster does not have.
 */
import { ADMINISTRATOR } from './security-options.ts';

export const PASSWORD_MECHANISMS = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'] as const;
/** A SASL mechanism with which a user logs in by password. */
export type PasswordMechanism = 'PLAIN' | 'SCRAM-SHA-256' | 'SCRAM-SHA-512';

/** The addresses, certificate and login of a started cluster, in the form that each client library takes. */
export interface ClientSettings {
  /** For `new Kafka({ ... })`. */
  readonly kafkajs: {
    readonly brokers: string[];
    readonly ssl?: { readonly ca: string[] };
    readonly sasl?:
      | { mechanism: 'plain'; username: string; password: string }
      | { mechanism: 'scram-sha-256'; username: string; password: string }
      | { mechanism: 'scram-sha-512'; username: string; password: string };
  };
  /** For the clients of @platformatic/kafka. */
  readonly platformatic: {
    readonly bootstrapBrokers: string[];
    readonly tls?: { readonly ca: string[] };
    readonly sasl?: {
      readonly mechanism: PasswordMechanism;
      readonly username: string;
      readonly password: string;
    };
  };
  /** Properties for node-rdkafka, kcat and all other clients on librdkafka. */
  readonly librdkafka: Readonly<Record<string, string>>;
  /** Properties for the Java client and Kafka's tools. */
  readonly java: Readonly<Record<string, string>>;
}

/** What a client needs to be admitted. */
export interface Admission {
  /** The passwords of all users and the administrator; `undefined` without SASL. */
  readonly passwords?: ReadonlyMap<string, string> | undefined;
  /** PEM; `undefined` without TLS. */
  readonly certificate?: string | undefined;
}

export function protocolOf({ passwords, certificate }: Admission): string {
  const transport = certificate === undefined ? 'PLAINTEXT' : 'SSL';
  return passwords === undefined ? transport : `SASL_${transport}`;
}

const quoted = (text: string): string =>
  `"${text.replace(/["\\]/g, '\\$&').replaceAll('\n', '\\n').replaceAll('\r', '\\r')}"`;

/** The value of `sasl.jaas.config`. A broker also lists the `users` that may log in with PLAIN. */
export function jaasOf(
  mechanism: PasswordMechanism,
  username: string,
  password: string,
  users: Admission['passwords'] = new Map(),
): string {
  const module = mechanism === 'PLAIN' ? 'plain.PlainLoginModule' : 'scram.ScramLoginModule';
  const listed = [...users].map(([name, own]) => ` ${quoted(`user_${name}`)}=${quoted(own)}`).join('');
  return `org.apache.kafka.common.security.${module} required username=${quoted(username)} password=${quoted(password)}${listed};`;
}

export function clientSettings(
  bootstrap: readonly string[],
  admission: Admission,
  user: string | undefined,
  mechanism: PasswordMechanism = 'PLAIN',
): ClientSettings {
  const { passwords, certificate } = admission;
  const username = user ?? ADMINISTRATOR;
  const password = passwords?.get(username);
  if (user !== undefined && password === undefined)
    throw new RangeError(`The option users has no user ${user}`);
  if (!PASSWORD_MECHANISMS.includes(mechanism))
    throw new RangeError(`The mechanism must be one of ${PASSWORD_MECHANISMS.join(', ')}, not ${mechanism}`);
  const sasl = password === undefined ? undefined : { mechanism, username, password };
  const tls = certificate === undefined ? undefined : { ca: [certificate] };
  const common = { 'bootstrap.servers': bootstrap.join(), 'security.protocol': protocolOf(admission) };
  return {
    kafkajs: {
      brokers: [...bootstrap],
      ...(tls && { ssl: tls }),
      ...(sasl && { sasl: { ...sasl, mechanism: mechanism.toLowerCase() as 'plain' } }),
    },
    platformatic: { bootstrapBrokers: [...bootstrap], ...(tls && { tls }), ...(sasl && { sasl }) },
    librdkafka: {
      ...common,
      ...(certificate && { 'ssl.ca.pem': certificate }),
      ...(sasl && { 'sasl.mechanism': mechanism, 'sasl.username': username, 'sasl.password': sasl.password }),
    },
    java: {
      ...common,
      ...(certificate && { 'ssl.truststore.type': 'PEM', 'ssl.truststore.certificates': certificate }),
      ...(sasl && {
        'sasl.mechanism': mechanism,
        'sasl.jaas.config': jaasOf(mechanism, username, sasl.password),
      }),
    },
  };
}
