/**
 * The configuration of one topic: its own settings over the broker's defaults.
 *
 * Shape   `parseTopicConfig(overrides, broker)` checks settings that are new; `storedTopicConfig` takes what
 *         the metadata log holds. Both give the `LogConfig` that the log obeys. `topicConfigEntries` lists
 *         every value with its source.
 * Units   as the names say; a limit beyond 2^53 is `Infinity`.
 * Errors  `ConfigError`: an unknown name, an invalid value, or two values that contradict each other. Of
 *         stored settings an invalid one is left out.
 * Source  kafka@4.3.1:storage/src/main/java/org/apache/kafka/storage/internals/log/LogConfig.java#validate;
 *         kafka@4.3.1:server-common/src/main/java/org/apache/kafka/server/config/ServerTopicConfigSynonyms.java
 */
import type { ConfigDefinition } from '../../../spec/protocol/configs.ts';
import { assert } from '../base/assert.ts';
import type { BrokerConfig } from './broker-values.ts';
import {
  type ConfigError,
  type ConfigValue,
  configError,
  configText,
  isConfigError,
  type ParsedConfig,
  parseConfigValue,
} from './config-value.ts';
import { topicDefinitions } from './definitions.ts';
import { hasRemoteTier } from './remote-settings.ts';
import { AS_TOTAL_RETENTION, checkTieredTopic } from './tiered-topic.ts';

export type CompressionType = 'producer' | 'uncompressed' | 'gzip' | 'snappy' | 'lz4' | 'zstd';
export type TimestampType = 'CreateTime' | 'LogAppendTime';

/** What a log obeys. */
export interface LogConfig {
  readonly segmentBytes: number;
  readonly segmentMs: number;
  readonly segmentJitterMs: number;
  readonly segmentIndexBytes: number;
  readonly indexIntervalBytes: number;
  readonly flushMessages: number;
  readonly flushMs: number;
  readonly fileDeleteDelayMs: number;
  readonly maxMessageBytes: number;
  readonly minInsyncReplicas: number;
  readonly compact: boolean;
  /** cleanup.policy contains delete. */
  readonly delete: boolean;
  /** Negative: no limit. */
  readonly retentionMs: number;
  readonly retentionBytes: number;
  /** Closed segments are in the remote tier: remote.storage.enable, on a broker that has tiered storage. */
  readonly tiered: boolean;
  /** How long a tiered log keeps its local segments. A negative value means no limit. */
  readonly localRetentionMs: number;
  readonly localRetentionBytes: number;
  /** Remote segments are still read and expire, and no further ones are made (KIP-950). */
  readonly remoteCopyDisabled: boolean;
  /** Remote segments of a log that is not tiered any more are deleted. */
  readonly remoteDeleteOnDisable: boolean;
  readonly preallocate: boolean;
  readonly minCompactionLagMs: number;
  readonly maxCompactionLagMs: number;
  readonly minCleanableDirtyRatio: number;
  /** As long a tombstone stays after the first cleaning that saw it. */
  readonly deleteRetentionMs: number;
  readonly compressionType: CompressionType;
  readonly gzipLevel: number;
  readonly lz4Level: number;
  readonly zstdLevel: number;
  readonly timestampType: TimestampType;
  readonly timestampBeforeMaxMs: number;
  readonly timestampAfterMaxMs: number;
  /** Release 4 has no such configuration, and nothing to convert. */
  readonly messageDownconversionEnable: boolean;
  /** `<partition>:<broker>` each, or `*` alone. */
  readonly leaderThrottledReplicas: readonly string[];
  readonly followerThrottledReplicas: readonly string[];
}

/** Where a value in force comes from, the nearer before the farther. @requirement CFG-017 */
export type ConfigSource = 'topic' | 'dynamicBroker' | 'dynamicDefault' | 'broker' | 'default';

export interface TopicConfigEntry {
  readonly name: string;
  readonly value: string | null;
  readonly source: ConfigSource;
}

export type TopicOverrides = Readonly<Record<string, string | null>>;

/** Checks a topic's own settings and merges them with the broker's. `null` means "not set". */
export function parseTopicConfig(overrides: TopicOverrides, broker: BrokerConfig): LogConfig | ConfigError {
  const error = Object.entries(overrides)
    .map(([name, text]) => checkSetting(name, text, broker))
    .find((each) => each !== undefined);
  if (error !== undefined) return error;
  const values = merge(overrides, broker);
  if (isConfigError(values)) return values;
  return contradiction(values, broker) ?? toLogConfig(values, broker);
}

/**
 * What a log obeys whose topic has these stored settings, each of them valid. Together they need not fit: the
 * file or the defaults of all brokers may have changed since they were made.
 */
export function storedTopicConfig(overrides: ReadonlyMap<string, string>, broker: BrokerConfig): LogConfig {
  const values = merge(Object.fromEntries(overrides), broker);
  assert(!isConfigError(values), 'a broker that runs gives topics valid defaults');
  const config = toLogConfig(values, broker);
  if (!config.tiered || !config.compact) return config;
  // Only a release without tiered storage has stored both for one topic.
  if (overrides.has('cleanup.policy')) return { ...config, tiered: false };
  broker.layers.warn?.('Tiered topics are not compacted, although log.cleanup.policy contains compact');
  return { ...config, compact: false }; // TIR-058
}

/** The stored settings of a topic without those that this release refuses. */
export function validSettings(
  overrides: ReadonlyMap<string, string>,
  broker: BrokerConfig,
  ignored?: (name: string, reason: string) => void,
): ReadonlyMap<string, string> {
  const valid = new Map(overrides);
  for (const [name, text] of overrides) {
    const error = checkSetting(name, text, broker);
    if (error === undefined) continue;
    valid.delete(name); // CFG-032
    ignored?.(name, error.message);
  }
  return valid;
}

/** The parsed value of one stored setting; `undefined` if it is not set, or if this release refuses it. */
export function storedValue(
  overrides: ReadonlyMap<string, string>,
  name: string,
  { layers }: BrokerConfig,
): ConfigValue | undefined {
  const [text, definition] = [overrides.get(name), topicDefinitions(layers.release).get(name)];
  if (text === undefined || definition === undefined) return undefined;
  const parsed = parseConfigValue(definition, text);
  return isConfigError(parsed) ? undefined : parsed.value;
}

function checkSetting(name: string, text: string | null, broker: BrokerConfig): ConfigError | undefined {
  const definition = topicDefinitions(broker.layers.release).get(name);
  if (definition === undefined) return configError(`Unknown topic config name: ${name}`);
  const parsed = parseConfigValue(definition, text);
  return isConfigError(parsed) ? parsed : undefined;
}

/** Every value in force that Kafka shows for a topic, in the order of the names. */
export function topicConfigEntries(overrides: TopicOverrides, broker: BrokerConfig): TopicConfigEntry[] {
  const shown = [...topicDefinitions(broker.layers.release).values()].filter(
    (definition) => definition.internal !== true,
  );
  return shown.map((definition) => {
    const { text, source } = inForce(definition, overrides, broker);
    // TOP-039: a value that a client has set is returned unchanged.
    const isGiven = text === null || (source !== 'broker' && source !== 'default');
    return { name: definition.name, value: isGiven ? text : configText(definition, text), source };
  });
}

/**
 * A broker setting that gives topics a default which none may have, with the names that it may stand under.
 * OURS: Kafka accepts such a change and then fails to carry it out.
 */
export function checkTopicDefaults(
  broker: BrokerConfig,
): { readonly names: readonly string[]; readonly sentence: string } | undefined {
  for (const definition of topicDefinitions(broker.layers.release).values()) {
    const parsed = topicDefaults(broker).get(definition.name)!;
    if (!isConfigError(parsed)) continue;
    const server = definition.server ?? definition.name;
    const names = [server, ...(COARSER[server] ?? []).map(([name]) => name)];
    return { names, sentence: parsed.message };
  }
  return undefined;
}

/**
 * The values of a topic without settings. Every log needs them, so they are parsed once for each
 * configuration of the broker.
 */
const defaultsByBroker = new WeakMap<BrokerConfig, ReadonlyMap<string, ParsedConfig>>();

function topicDefaults(broker: BrokerConfig): ReadonlyMap<string, ParsedConfig> {
  const known = defaultsByBroker.get(broker);
  if (known !== undefined) return known;
  const defaults = new Map<string, ParsedConfig>();
  for (const [name, definition] of topicDefinitions(broker.layers.release))
    defaults.set(name, parseConfigValue(definition, inForce(definition, {}, broker).text));
  defaultsByBroker.set(broker, defaults);
  return defaults;
}

function merge(overrides: TopicOverrides, broker: BrokerConfig): Map<string, ConfigValue> | ConfigError {
  const values = new Map<string, ConfigValue>();
  const defaults = topicDefaults(broker);
  for (const definition of topicDefinitions(broker.layers.release).values()) {
    const parsed =
      definition.name in overrides
        ? parseConfigValue(definition, inForce(definition, overrides, broker).text)
        : defaults.get(definition.name)!;
    if (isConfigError(parsed)) return parsed;
    values.set(definition.name, parsed.value);
  }
  return values;
}

/** Two settings of a topic that exclude each other. */
function contradiction(
  values: ReadonlyMap<string, ConfigValue>,
  broker: BrokerConfig,
): ConfigError | undefined {
  const minLag = Number(values.get('min.compaction.lag.ms'));
  const maxLag = Number(values.get('max.compaction.lag.ms'));
  if (minLag > maxLag) {
    return configError(
      `conflict topic config setting min.compaction.lag.ms (${minLag}) > max.compaction.lag.ms (${maxLag})`,
    );
  }
  const ofTiers = checkTieredTopic(values, broker);
  return ofTiers === undefined ? undefined : configError(ofTiers);
}

/**
 * Coarser broker names that give a topic's default when the finer one is not set, with the factor to the
 * topic's unit.
 */
export const COARSER: Readonly<Record<string, readonly (readonly [string, number])[]>> = {
  'log.roll.ms': [['log.roll.hours', 3_600_000]],
  'log.roll.jitter.ms': [['log.roll.jitter.hours', 3_600_000]],
  'log.retention.ms': [
    ['log.retention.minutes', 60_000],
    ['log.retention.hours', 3_600_000],
  ],
  'log.flush.interval.ms': [['log.flush.scheduler.interval.ms', 1]],
};

/** The text in force for a topic, and where it comes from. */
export function inForce(
  definition: ConfigDefinition,
  overrides: TopicOverrides,
  broker: BrokerConfig,
): { text: string | null; source: ConfigSource } {
  const own = overrides[definition.name];
  if (typeof own === 'string') return { text: own, source: 'topic' };
  const server = definition.server;
  if (server === undefined || broker.definition(server) === undefined) {
    return { text: definition.default ?? null, source: 'default' };
  }
  const set = broker.texts.get(server);
  if (set !== undefined) return { text: withoutLimit(server, set), source: layerOf(server, broker) };
  for (const [coarser, factor] of COARSER[server] ?? []) {
    const text = broker.texts.get(coarser);
    if (text === undefined) continue;
    const finest = String(BigInt(text.trim()) * BigInt(factor));
    return { text: withoutLimit(server, finest), source: layerOf(coarser, broker) }; // RET-012
  }
  return { text: definition.default ?? null, source: 'default' };
}

/** A negative retention time means no limit, in whatever unit it was given. */
const withoutLimit = (server: string, text: string): string =>
  server === 'log.retention.ms' && text.trim().startsWith('-') ? '-1' : text; // CFG-028

/** The nearest layer that sets the name. */
function layerOf(name: string, { layers }: BrokerConfig): ConfigSource {
  if (layers.own.has(name)) return 'dynamicBroker';
  return layers.cluster.has(name) ? 'dynamicDefault' : 'broker';
}

function toLogConfig(values: ReadonlyMap<string, ConfigValue>, broker: BrokerConfig): LogConfig {
  const number = (name: string): number => Number(values.get(name));
  // Until release 4 one bound may hold for both directions.
  const differenceMs = number('message.timestamp.difference.max.ms');
  const timestampBound = (name: string): number =>
    number(name) === Number.POSITIVE_INFINITY && !Number.isNaN(differenceMs) ? differenceMs : number(name);
  const policies = values.get('cleanup.policy') as readonly string[];
  const internalSegmentBytes = values.get('internal.segment.bytes') ?? null;
  const local = (name: string): number =>
    number(`local.${name}`) === AS_TOTAL_RETENTION ? number(name) : number(`local.${name}`);
  return {
    segmentBytes: internalSegmentBytes === null ? number('segment.bytes') : Number(internalSegmentBytes),
    segmentMs: number('segment.ms'),
    segmentJitterMs: number('segment.jitter.ms'),
    segmentIndexBytes: number('segment.index.bytes'),
    indexIntervalBytes: number('index.interval.bytes'),
    flushMessages: number('flush.messages'),
    flushMs: number('flush.ms'),
    fileDeleteDelayMs: number('file.delete.delay.ms'),
    maxMessageBytes: number('max.message.bytes'),
    minInsyncReplicas: number('min.insync.replicas'),
    compact: policies.includes('compact'),
    delete: policies.includes('delete'),
    retentionMs: number('retention.ms'),
    retentionBytes: number('retention.bytes'),
    tiered: hasRemoteTier(broker) && values.get('remote.storage.enable') === true,
    localRetentionMs: local('retention.ms'),
    localRetentionBytes: local('retention.bytes'),
    remoteCopyDisabled: values.get('remote.log.copy.disable') === true,
    remoteDeleteOnDisable: values.get('remote.log.delete.on.disable') === true,
    preallocate: values.get('preallocate') === true,
    minCompactionLagMs: number('min.compaction.lag.ms'),
    maxCompactionLagMs: number('max.compaction.lag.ms'),
    minCleanableDirtyRatio: number('min.cleanable.dirty.ratio'),
    deleteRetentionMs: number('delete.retention.ms'),
    compressionType: values.get('compression.type') as CompressionType,
    gzipLevel: number('compression.gzip.level'),
    lz4Level: number('compression.lz4.level'),
    zstdLevel: number('compression.zstd.level'),
    timestampType: values.get('message.timestamp.type') as TimestampType,
    timestampBeforeMaxMs: timestampBound('message.timestamp.before.max.ms'),
    timestampAfterMaxMs: timestampBound('message.timestamp.after.max.ms'),
    messageDownconversionEnable: values.get('message.downconversion.enable') !== false,
    leaderThrottledReplicas: values.get('leader.replication.throttled.replicas') as readonly string[],
    followerThrottledReplicas: values.get('follower.replication.throttled.replicas') as readonly string[],
  };
}
