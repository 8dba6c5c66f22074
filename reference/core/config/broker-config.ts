/**
 * The configuration of a broker, parsed once at start.
 *
 * Shape   `parseBrokerConfig(texts)` gives a readonly object: frequently used values as fields,
 *         all others by `number(name)` and its like. Settings that were changed at run time are two layers
 *         over the file (`dynamic-config.ts`).
 * Units   as the names say; a limit beyond 2^53 is `Infinity`.
 * Errors  `ConfigError` for an invalid value, for values that do not fit together, and for a protection that
 *         this broker lacks. A name that Kafka does not define is kept, as Kafka keeps it for plug-ins, and
 *         warned of.
 * Source  kafka@4.3.1:server/src/main/java/org/apache/kafka/server/config/,
 *         core/src/main/scala/kafka/server/KafkaConfig.scala
 */
import type { ReleaseName } from '../../../spec/protocol/api-keys.ts';
import type { ConfigDefinition } from '../../../spec/protocol/configs.ts';
import { assert } from '../base/assert.ts';
import type { Int64 } from '../protocol/int64.ts';
import { AUTHORIZER_SETTINGS } from './authorizer-settings.ts';
import type { BrokerConfig, BrokerLayers } from './broker-values.ts';
import {
  type ConfigError,
  type ConfigValue,
  configError,
  isConfigError,
  parseConfigValue,
} from './config-value.ts';
import { brokenRule } from './cross-checks.ts';
import { brokerDefinition, CONFIG_RELEASE, similarBrokerName } from './definitions.ts';
import { checkListenerValue, securesListener, securitySettingIn } from './listener-settings.ts';
import { checkRemoteSettings, isPlugInSetting } from './remote-settings.ts';
import { checkTopicDefaults } from './topic-config.ts';
import { checkProtection, warnOfUnserved } from './unserved-settings.ts';

export type { BrokerConfig, BrokerLayers } from './broker-values.ts';

/** Parses the settings of the file; everything else takes Kafka's default. @requirement CFG-029 */
export function parseBrokerConfig(
  texts: Readonly<Record<string, string>>,
  release?: ReleaseName,
  warn?: (sentence: string) => void,
): BrokerConfig | ConfigError {
  const file = new Map(Object.entries(texts));
  const config = parseBrokerLayers({ own: new Map(), cluster: new Map(), file, release, warn });
  if (isConfigError(config)) return config;
  const unprotected = checkProtection(config) ?? checkListenerValue(config) ?? checkRemoteSettings(config);
  if (unprotected !== undefined) return configError(unprotected);
  warnOfUnserved(
    [...file.keys()].map((name) => settingFor(name, config)),
    config,
  );
  for (const name of [...file.keys()].filter((one) => !isPlugInSetting(one, config)))
    if (config.definition(settingFor(name, config)) === undefined && !AUTHORIZER_SETTINGS.includes(name))
      warn?.(unknownName(name, release)); // CFG-031
  const broken = brokenRule(config);
  if (broken !== undefined) return configError(broken.sentence);
  const error = checkTopicDefaults(config);
  if (error === undefined) return config;
  return configError(`The settings result in invalid topic defaults: ${error.sentence}`);
}

/** The name without the prefix of a listener that has TLS or SASL. */
const settingFor = (name: string, config: BrokerConfig): string =>
  securesListener(name, config) ? securitySettingIn(name)!.setting : name;

function unknownName(name: string, release: ReleaseName = CONFIG_RELEASE): string {
  const similar = similarBrokerName(name, release);
  const hint = similar === undefined ? '' : ` Did you mean ${similar}?`;
  return `Kafka ${release} defines no setting ${name}; it has no effect.${hint}`;
}

/** The same of all layers, without a look at whether the values fit together. */
export function parseBrokerLayers(layers: BrokerLayers): BrokerConfig | ConfigError {
  const texts = new Map([...layers.file, ...layers.cluster, ...layers.own]); // CFG-017
  const values = new Map<string, ConfigValue>();
  for (const [name, text] of texts) {
    const definition = brokerDefinition(name, layers.release);
    if (definition === undefined) continue;
    const parsed = parseConfigValue(definition, text);
    if (isConfigError(parsed)) return parsed;
    values.set(name, parsed.value);
  }
  return new ParsedBrokerConfig(layers, texts, values);
}

class ParsedBrokerConfig implements BrokerConfig {
  readonly texts: ReadonlyMap<string, string>;
  readonly layers: BrokerLayers;
  readonly #values: Map<string, ConfigValue>;
  readonly autoCreateTopicsEnable: boolean;
  readonly numPartitions: number;
  readonly defaultReplicationFactor: number;
  readonly fetchMaxBytes: number;
  readonly producerIdExpirationMs: number;

  constructor(layers: BrokerLayers, texts: ReadonlyMap<string, string>, values: Map<string, ConfigValue>) {
    this.layers = layers;
    this.texts = texts;
    this.#values = values;
    this.autoCreateTopicsEnable = this.boolean('auto.create.topics.enable');
    this.numPartitions = this.number('num.partitions');
    this.defaultReplicationFactor = this.number('default.replication.factor');
    this.fetchMaxBytes = this.number('fetch.max.bytes');
    this.producerIdExpirationMs = this.number('producer.id.expiration.ms');
  }

  definition(name: string): ConfigDefinition | undefined {
    return brokerDefinition(name, this.layers.release);
  }

  value(name: string): ConfigValue {
    const known = this.#values.get(name);
    if (known !== undefined) return known;
    const definition = this.definition(name);
    assert(definition !== undefined, `${name} is a broker configuration of this release`);
    const parsed = parseConfigValue(definition, null);
    assert(!isConfigError(parsed), `the default of ${name} has the type of ${name}`);
    this.#values.set(name, parsed.value);
    return parsed.value;
  }

  number(name: string): number {
    const value = this.value(name);
    if (typeof value !== 'number') assert(false, `${name} is a number`);
    return value;
  }

  int64(name: string): Int64 {
    const value = this.number(name);
    return Number.isFinite(value) ? value : BigInt(this.texts.get(name) ?? this.definition(name)!.default!);
  }

  boolean(name: string): boolean {
    const value = this.value(name);
    if (typeof value !== 'boolean') assert(false, `${name} is a boolean`);
    return value;
  }

  text(name: string): string | null {
    const value = this.definition(name) === undefined ? null : this.value(name);
    assert(typeof value !== 'number' && typeof value !== 'boolean', `${name} is a string or a list`);
    return value === null ? null : String(value);
  }
}
