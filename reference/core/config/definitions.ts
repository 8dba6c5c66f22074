/**
 * Which configurations a release of Kafka defines, for brokers and for topics.
 *
 * Shape   lookups in the data of the specification, by release; 4.3.1 where none is named.
 * Errors  none: a name that the release does not define is `undefined`.
 * Source  spec/protocol/configs-4.3.1.json, configs-3.9.2.json
 */
import type { ReleaseName } from '../../../spec/protocol/api-keys.ts';
import { type ConfigDefinition, configDefinitions } from '../../../spec/protocol/configs.ts';
import { newestRelease } from '../../../spec/protocol/releases.ts';
import { similarName } from '../../../spec/protocol/similar-name.ts';
import { assert } from '../base/assert.ts';

/** The default release of the reference broker. */
export const CONFIG_RELEASE: ReleaseName = newestRelease;

/** Defined, but not listed: they exist only where they are set (KIP-73, KIP-113). */
const THROTTLED_RATES: ReadonlyMap<string, ConfigDefinition> = new Map(
  [
    'leader.replication.throttled.rate',
    'follower.replication.throttled.rate',
    'replica.alter.log.dirs.io.max.bytes.per.second',
  ].map((name) => [
    name,
    { name, type: 'long', valid: '[0,...]', importance: 'medium', dynamic: 'cluster-wide' },
  ]),
);

/** The same holds for the limit of one listener (KIP-612). */
const LISTENER_RATE = /^listener\.name\.[a-z\d_-]+\.(max\.connection\.creation\.rate)$/;

/** The definition of a broker configuration, or `undefined`. */
export function brokerDefinition(
  name: string,
  release: ReleaseName = CONFIG_RELEASE,
): ConfigDefinition | undefined {
  const listed = configDefinitions(release).scopes.broker;
  const definition = listed?.get(name) ?? THROTTLED_RATES.get(name);
  if (definition !== undefined) return definition;
  const ofAllListeners = listed?.get(LISTENER_RATE.exec(name)?.[1] ?? '');
  return ofAllListeners && { ...ofAllListeners, name };
}

/**
 * Whether the setting has the type password, after the prefix of a listener and its mechanism if it has one.
 */
export function isPassword(name: string, release?: ReleaseName): boolean {
  const setting = /^listener\.name\.[^.]*\.(?:[^.]*\.)??((?:ssl|sasl)\..*)$/.exec(name)?.[1] ?? name;
  return brokerDefinition(setting, release)?.type === 'password';
}

/** The names of all broker configurations that DescribeConfigs lists. */
export function brokerConfigNames(release: ReleaseName = CONFIG_RELEASE): Iterable<string> {
  return configDefinitions(release).scopes.broker?.keys() ?? [];
}

/** All topic configurations, by name. */
export function topicDefinitions(
  release: ReleaseName = CONFIG_RELEASE,
): ReadonlyMap<string, ConfigDefinition> {
  const definitions = configDefinitions(release).scopes.topic;
  assert(definitions !== undefined, 'the specification holds the topic configurations');
  return definitions;
}

/** The broker configuration that a misspelt name was probably meant to be, or `undefined`. */
export const similarBrokerName = (name: string, release?: ReleaseName): string | undefined =>
  similarName(name, brokerConfigNames(release));
