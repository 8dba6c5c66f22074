/**
 * Settings of Kafka for mechanisms that this broker does not have. One that would protect the cluster stops
 * the start; the others have no effect, and get a warning.
 *
 * Shape   pure functions of the settings.
 * Errors  a refusal is a sentence.
 * Source  OURS
 */
import { checkAuthorizer } from './authorizer-settings.ts';
import type { BrokerConfig } from './broker-values.ts';
import { isUnusedPlugInSetting } from './remote-settings.ts';

/** With each of them Kafka refuses requests that this broker would serve. */
const PROTECTIONS: Readonly<Record<string, string>> = {
  'create.topic.policy.class.name': 'loads no policy, and would create every topic',
  'alter.config.policy.class.name': 'loads no policy, and would accept every setting',
  'zookeeper.set.acl': 'sets no ACLs in ZooKeeper, so anyone could change its znodes',
  'zookeeper.ssl.client.enable': 'would connect to ZooKeeper without TLS',
};

const refusal = (what: string, consequence: string): string =>
  `The setting ${what} cannot be honoured: this broker ${consequence}. Remove the setting, or use Apache Kafka`;

/** Why the broker must not start with these settings, or `undefined`. */
export function checkProtection(config: BrokerConfig): string | undefined {
  for (const [name, consequence] of Object.entries(PROTECTIONS))
    if (config.definition(name) !== undefined && config.value(name)) return refusal(name, consequence);
  return checkAuthorizer(config);
}

/** A test compares this list with the settings that the code reads. */
const WITHOUT_EFFECT: readonly RegExp[] = [
  // Security and plug-ins.
  /^(sasl\.kerberos|zookeeper\.ssl|password\.encoder)\./,
  /^ssl\.(allow\.|keymanager\.|trustmanager\.|secure\.random\.|provider$|protocol$)/,
  /^sasl\.login\.(connect|read|refresh|retry)\./,
  /^sasl\.oauthbearer\.(assertion|client|scope$|token|header|jwt\.retriever|jwks\.endpoint\.retry)\b/,
  /^(security\.providers|config\.providers|client\.quota\.callback\.class)$/,
  /^alter\.config\.policy\.kraft\./,
  // Tiered storage: no class is loaded, metadata take the way of replication, and a failed task runs again at
  // its interval.
  /^remote\.log\.(storage|metadata)\.manager\.(class\.path|listener\.name)$/,
  /^remote\.log\.manager\.(task\.retry|follower)\./,
  // Share groups, streams groups and metrics.
  /^(share|group\.share|group\.streams)\./,
  /^(metrics?|kafka\.metrics|telemetry|controller\.performance|auto\.include\.jmx)\./,
  // Threads, buffers and batching.
  /\.(threads|fetchers|threads\.per\.data\.dir)$(?<!^(num\.io|log\.cleaner|remote\.log\.reader)\.threads)/,
  /\.(purge\.interval\.requests|append\.linger\.ms|load\.buffer\.size|cached\.buffer\.max\.bytes)$/,
  /^(socket\.(send|receive|connection)|replica\.socket\.receive|internal\.metadata|unstable)\./,
  /^(queued\.max\.request\.bytes|controller\.quorum\.fetch\.max\.bytes)$/,
  /^zookeeper\.(clientCnxnSocket|max\.in\.flight\.requests|metadata\.migration\.min\.batch\.size)$/,
  // Options of the command take their place.
  /^(zookeeper\.connect|controller\.quorum\.voters|control\.plane\.listener\.name|early\.start\.listeners)$/,
  /^(controller\.quorum\.auto\.join\.enable|cordoned\.log\.dirs|eligible\.leader\.replicas\.enable)$/,
  /^(log\.message\.format\.version|metadata\.max\.idle\.interval\.ms|server\.max\.startup\.time\.ms)$/,
  /^(group\.coordinator\.new\.enable|group\.consumer\.regex\.refresh\.interval\.ms|transaction\.two\.phase\.commit\.enable)$/,
  /^offsets\.(commit\.required\.acks|topic\.compression\.codec)$/,
];

export const isWithoutEffect = (name: string): boolean =>
  WITHOUT_EFFECT.some((pattern) => pattern.test(name));

/** An admin client sees no warning, and would take the directory for one that gets no new replicas. */
export const isRefusedAsChange = (name: string): boolean => name === 'cordoned.log.dirs';

/** One warning for all of these names that Kafka or its plug-ins define and this broker does not use. */
export function warnOfUnserved(names: Iterable<string>, config: BrokerConfig): void {
  const unserved = [...names].filter((name) =>
    config.definition(name) === undefined ? isUnusedPlugInSetting(name, config) : isWithoutEffect(name),
  );
  if (unserved.length > 0)
    config.layers.warn?.(`Settings without effect in the reference: ${unserved.sort().join(', ')}`);
}
