/**
 * Settings of the authorizer. Kafka hands them to the plug-in without defining them: DescribeConfigs hides
 * their values, and code reads them from `config.texts`.
 *
 * Source  kafka 4.3.1:
 *         metadata/src/main/java/org/apache/kafka/metadata/authorizer/StandardAuthorizer.java#configure
 */
import type { BrokerConfig } from './broker-values.ts';

export const AUTHORIZER_SETTINGS: readonly string[] = ['super.users', 'allow.everyone.if.no.acl.found'];

/** The values of `authorizer.class.name` that Apache Kafka brings along. */
export const AUTHORIZER_CLASSES = {
  kraft: 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  zk: 'kafka.security.authorizer.AclAuthorizer',
} as const;

export interface AuthorizerSettings {
  readonly superUsers: ReadonlySet<string>;
  /** `allow.everyone.if.no.acl.found` */
  readonly allowsWithoutAcls: boolean;
}

const classOf = (config: BrokerConfig): string => config.text('authorizer.class.name') ?? '';

/** Semicolons separate them, because the name of a certificate has commas. */
const superUsersOf = (config: BrokerConfig): string[] =>
  (config.texts.get('super.users') ?? '')
    .split(';')
    .map((user) => user.trim())
    .filter(Boolean);

/** `undefined` on a node without an authorizer. */
export function authorizerSettings(config: BrokerConfig): AuthorizerSettings | undefined {
  if (classOf(config) === '') return undefined;
  const allowsWithoutAcls =
    config.texts.get('allow.everyone.if.no.acl.found')?.trim().toLowerCase() === 'true';
  return { superUsers: new Set(superUsersOf(config)), allowsWithoutAcls };
}

/**
 * Why a node cannot start with these settings, or `undefined`. OURS: either class works in either mode, since
 * both decide alike.
 */
export function checkAuthorizer(config: BrokerConfig): string | undefined {
  const name = classOf(config);
  if (name === '') return undefined;
  if (!Object.values<string>(AUTHORIZER_CLASSES).includes(name))
    return `The setting authorizer.class.name=${name} cannot be honoured: this broker does not load plug-ins. Use ${AUTHORIZER_CLASSES.kraft}, or in ZooKeeper mode ${AUTHORIZER_CLASSES.zk}`;
  const malformed = superUsersOf(config).find((user) => !user.includes(':'));
  return (
    malformed &&
    `super.users has ${malformed}, which is not a principal. Write User:${malformed}, and separate principals with ";"`
  );
}
