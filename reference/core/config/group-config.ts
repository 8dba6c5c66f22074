/**
 * The settings of a group (resource type 32): which are valid, which are in force, and how DescribeConfigs
 * shows them.
 *
 * Shape   pure functions of the stored settings and the configuration of the broker. The setting
 *         `consumer.session.timeout.ms` has its default in `group.consumer.session.timeout.ms` and its bounds
 *         in `group.consumer.min.…` and `group.consumer.max.…`; so do most others.
 * Units   as the names say.
 * Errors  `ConfigError`: INVALID_REQUEST for an empty group id, INVALID_CONFIG for a setting. OURS: settings
 *         of share groups and streams groups are validated and stored, but this broker has no such groups.
 * Source  Apache Kafka 4.3.1, org.apache.kafka.coordinator.group.GroupConfig and kafka.server.ConfigHelper;
 *         KIP-848
 */
import { type ConfigDefinition, configDefinitions } from '../../../spec/protocol/configs.ts';
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { BrokerConfig } from './broker-values.ts';
import {
  type ConfigError,
  configError,
  configText,
  isConfigError,
  type ParsedConfig,
  parseConfigValue,
} from './config-value.ts';
import { CONFIG_RELEASE } from './definitions.ts';
import type { DescribedConfig, DescribedSynonym } from './describe-config.ts';
import { SOURCE_NUMBERS, TYPE_NUMBERS } from './resource.ts';

export const GROUP_RESOURCE = 32;
/** `configSource` of a value that the group sets. */
const GROUP_SOURCE = 8;

type Settings = ReadonlyMap<string, string>;

const definitionsOf = ({ layers }: BrokerConfig): ReadonlyMap<string, ConfigDefinition> =>
  configDefinitions(layers.release ?? CONFIG_RELEASE).scopes.group ?? new Map();

/** Apache Kafka 3.9 has none. */
export const hasGroupSettings = (broker: BrokerConfig): boolean => definitionsOf(broker).size > 0;

/** Why a group cannot have these settings. @requirement CFG-042 */
export function checkGroupSettings(
  groupId: string,
  settings: Settings,
  broker: BrokerConfig,
): ConfigError | undefined {
  if (groupId === '')
    return { error: errorCodes.INVALID_REQUEST, message: 'The group id must not be empty.' };
  for (const [name, text] of settings) {
    const definition = definitionsOf(broker).get(name);
    if (definition === undefined) return configError(`Unknown group config name: ${name}`);
    const parsed = parse(definition, text);
    if (isConfigError(parsed)) return parsed;
    const { min, max } = boundsOf(name, broker);
    if (typeof parsed.value === 'number' && (parsed.value < min || parsed.value > max))
      return configError(`${name} must be between ${min} and ${max}, the limits of the broker.`);
  }
  for (const kind of ['consumer', 'share', 'streams']) {
    const [session, heartbeat] = [`${kind}.session.timeout.ms`, `${kind}.heartbeat.interval.ms`];
    if (groupNumber(session, settings, broker) <= groupNumber(heartbeat, settings, broker))
      return configError(`${session} must be greater than ${heartbeat}`);
  }
  return undefined;
}

/** The value in force. The bounds of this broker hold also for a value that was stored under others. */
export function groupNumber(name: string, settings: Settings, broker: BrokerConfig): number {
  const definition = definitionsOf(broker).get(name);
  const text = settings.get(name);
  const parsed = definition === undefined || text === undefined ? undefined : parse(definition, text);
  if (parsed === undefined || isConfigError(parsed) || typeof parsed.value !== 'number')
    return broker.number(`group.${name}`);
  const { min, max } = boundsOf(name, broker);
  return Math.max(min, Math.min(parsed.value, max));
}

/** Every setting of a group, which need not exist. */
export function describeGroup(settings: Settings, broker: BrokerConfig): DescribedConfig[] {
  return [...definitionsOf(broker).values()].map((definition) => {
    const { name, type } = definition;
    const own = settings.get(name);
    const ofGroup =
      own === undefined ? [] : [{ name, value: configText(definition, own), source: GROUP_SOURCE }];
    const ofBroker = brokerSynonyms(`group.${name}`, broker);
    const ownDefault = { name, value: definition.default ?? '', source: SOURCE_NUMBERS.default };
    const synonyms = [...ofGroup, ...(ofBroker.length > 0 ? ofBroker : [ownDefault])];
    const text = synonyms[0]!.value ?? '';
    return {
      name,
      value: configText(definition, text),
      readOnly: false,
      isSensitive: false,
      synonyms,
      configSource: synonyms[0]!.source,
      configType: TYPE_NUMBERS[type],
      documentation: `A value of type ${type}. By default ${definition.default}.`,
    };
  });
}

function brokerSynonyms(name: string, broker: BrokerConfig): DescribedSynonym[] {
  const { own, cluster, file } = broker.layers;
  return [
    { value: own.get(name), source: SOURCE_NUMBERS.dynamicBroker },
    { value: cluster.get(name), source: SOURCE_NUMBERS.dynamicDefault },
    { value: file.get(name), source: SOURCE_NUMBERS.broker },
    { value: broker.definition(name)?.default, source: SOURCE_NUMBERS.default },
  ].flatMap(({ value, source }) => (typeof value === 'string' ? [{ name, value, source }] : []));
}

/** The only setting whose bound has a name of another form. */
const STANDBY_REPLICAS = 'streams.num.standby.replicas';

function boundsOf(name: string, broker: BrokerConfig): { readonly min: number; readonly max: number } {
  const bound = (side: 'min' | 'max', absent: number): number => {
    const setting = `group.${name.replace(name === STANDBY_REPLICAS ? '.num.' : '.', `.${side}.`)}`;
    return broker.definition(setting) === undefined ? absent : broker.number(setting);
  };
  return { min: bound('min', 0), max: bound('max', Number.POSITIVE_INFINITY) };
}

/** A duration of ISO 8601 with days, hours, minutes and seconds. */
const BY_DURATION = /^by_duration:P(?=.)(\d+D)?(T(?=.)(\d+H)?(\d+M)?(\d+([.,]\d{0,9})?S)?)?$/i;

const parse = (definition: ConfigDefinition, text: string): ParsedConfig =>
  definition.name === 'share.auto.offset.reset' && BY_DURATION.test(text.trim())
    ? { value: text.trim() }
    : parseConfigValue(definition, text);
