/**
 * The settings of a broker for its two plug-ins of tiered storage. Kafka hands them on without defining them:
 * `rsm.config.*` to the remote tier, `rlmm.config.*` to the manager of its metadata.
 *
 * Shape   pure functions of the settings of the file. The host checks `rsm.config.*` when it opens the remote
 *         tier.
 * Units   as the names say.
 * Errors  a refusal to start is a sentence.
 * Source  kafka 4.3.1:
 *         storage/src/main/java/org/apache/kafka/server/log/remote/metadata/storage/TopicBasedRemoteLogMetadataManagerConfig.java
 */
import type { ConfigDefinition } from '../../../spec/protocol/configs.ts';
import { assert } from '../base/assert.ts';
import type { BrokerConfig } from './broker-values.ts';
import { isConfigError, parseConfigValue } from './config-value.ts';

const METADATA_MANAGER = 'remote.log.metadata.manager.class.name';

const METADATA_SETTINGS = {
  partitions: { name: 'topic.num.partitions', type: 'int', default: '50', valid: '[1,...]' },
  replicationFactor: { name: 'topic.replication.factor', type: 'short', default: '3', valid: '[1,...]' },
  minIsr: { name: 'topic.min.isr', type: 'short', default: '2', valid: '[1,...]' },
  retentionMs: { name: 'topic.retention.ms', type: 'long', default: '-1', valid: '[-1,...]' },
  consumeWaitMs: { name: 'consume.wait.ms', type: 'long', default: '120000', valid: '[0,...]' },
  retryIntervalMs: {
    name: 'initialization.retry.interval.ms',
    type: 'long',
    default: '100',
    valid: '[0,...]',
  },
} as const;

type MetadataSetting = keyof typeof METADATA_SETTINGS;
const KEYS = Object.keys(METADATA_SETTINGS) as MetadataSetting[];

/** How `__remote_log_metadata` is created and used. */
export interface RemoteMetadataSettings extends Readonly<Record<MetadataSetting, number>> {
  /** The settings that the operator has given a value. */
  readonly stated: ReadonlySet<MetadataSetting>;
}

export const hasRemoteTier = (config: BrokerConfig): boolean =>
  config.boolean('remote.log.storage.system.enable');

const metadataPrefix = (config: BrokerConfig): string =>
  config.text('remote.log.metadata.manager.impl.prefix') ?? '';

function definitionOf(key: MetadataSetting, config: BrokerConfig): ConfigDefinition {
  const setting = METADATA_SETTINGS[key];
  return {
    ...setting,
    name: `${metadataPrefix(config)}remote.log.metadata.${setting.name}`,
    importance: 'low',
  };
}

function parsed(key: MetadataSetting, config: BrokerConfig): ReturnType<typeof parseConfigValue> {
  const definition = definitionOf(key, config);
  return parseConfigValue(definition, config.layers.file.get(definition.name) ?? null);
}

export function remoteMetadataSettings(config: BrokerConfig): RemoteMetadataSettings {
  const entries = KEYS.map((key) => {
    const setting = parsed(key, config);
    assert(!isConfigError(setting), 'a broker that runs has valid settings for its remote metadata');
    return [key, Number(setting.value)];
  });
  const stated = new Set(KEYS.filter((key) => config.layers.file.has(definitionOf(key, config).name)));
  return { ...Object.fromEntries(entries), stated };
}

/** Whether the name has the prefix of one of the plug-ins. */
export const isPlugInSetting = (name: string, config: BrokerConfig): boolean =>
  name.startsWith(metadataPrefix(config)) ||
  name.startsWith(config.text('remote.log.storage.manager.impl.prefix') ?? '');

/**
 * Whether a setting of a plug-in has no effect. They are read from the file, and only by a broker with a
 * remote tier.
 */
export function isUnusedPlugInSetting(name: string, config: BrokerConfig): boolean {
  if (!isPlugInSetting(name, config)) return false;
  if (!hasRemoteTier(config) || config.layers.own.has(name) || config.layers.cluster.has(name)) return true;
  return (
    name.startsWith(metadataPrefix(config)) && !KEYS.some((key) => definitionOf(key, config).name === name)
  );
}

/** Why the broker must not start with these settings, or `undefined`. */
export function checkRemoteSettings(config: BrokerConfig): string | undefined {
  if (!hasRemoteTier(config)) return undefined;
  const manager = config.text(METADATA_MANAGER);
  const builtIn = config.definition(METADATA_MANAGER)?.default;
  if (manager !== builtIn)
    return `The setting ${METADATA_MANAGER}=${manager} cannot be honoured: this broker does not load plug-ins, and keeps the metadata of remote segments in a topic. Remove the setting, or use Apache Kafka`;
  return KEYS.map((key) => parsed(key, config)).find(isConfigError)?.message;
}
