/**
 * Sends DescribeConfigs, AlterConfigs and IncrementalAlterConfigs requests, and reads their responses.
 *
 * Shape   a change is `[name, operation, value]`; AlterConfigs supports only SET.
 */

import { errorName } from '../../../spec/protocol/errors.ts';
import { INVALID_CONFIG, NONE, UNKNOWN_SERVER_ERROR } from '../../../spec/protocol/generated/error-codes.ts';
import type {
  DescribeConfigsResponse,
  IncrementalAlterConfigsResponse,
} from '../../../spec/protocol/generated/message-types.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseContext } from '../../case.ts';
import type { Client, TopicOptions } from '../../driver/client/client.ts';
import { CaseEnded, untestable } from '../../driver/endings.ts';
import { isConfigRefusal } from '../../driver/topics/topics.ts';
import { promised } from '../../driver/waits.ts';
import { errorOfValidation } from '../records/segments.ts';

/** Resource types. */
export const TOPIC = 2;
export const BROKER = 4;

/** The name of the broker resource that holds the defaults of all brokers. */
export const clusterDefaultResource = '';

/** The values of `configSource` in DescribeConfigs, which say where a setting was made. */
export const configSources = {
  topic: 1,
  broker: 2,
  clusterDefault: 3,
  /** server.properties. */
  file: 4,
  /** Nowhere: the value is the built-in default. */
  default: 5,
  group: 8,
} as const;

/** Operations. */
export const SET = 0;
export const DELETE = 1;
export const APPEND = 2;
export const SUBTRACT = 3;

export type Change = readonly [name: string, operation: number, value: string | null];

export type ConfigEntry = DescribeConfigsResponse.DescribeConfigsResourceResult;

/** Resource type, resource name and configuration name. */
type ConfigKey = readonly [type: number, name: string, key: string];

interface ChangeOptions {
  readonly api?: string;
  readonly version?: number;
  readonly validateOnly?: boolean;
  /** The settings of one broker are changed at this broker. */
  readonly node?: number | undefined;
}

interface DescribeOptions {
  readonly version?: number;
  readonly includeSynonyms?: boolean;
  readonly includeDocumentation?: boolean;
}

/** Resource type, resource name and changes. */
export type ChangedResource = readonly [type: number, name: string, changes: readonly Change[]];

/**
 * Unusual but valid settings in server.properties: retention without a time limit, a setting of a plug-in,
 * and a default that topics reject.
 */
export const unusualBrokerSettings = {
  'log.retention.hours': '-1',
  'super.users': 'User:admin',
  'default.replication.factor': '0',
} as const;

/** The requests that change configurations. */
export const configChangeApis = ['AlterConfigs', 'IncrementalAlterConfigs'] as const;

/** Sends a change and returns the results of the response. */
export async function sendConfigChanges(
  client: Client,
  resources: readonly ChangedResource[],
  options: ChangeOptions = {},
): Promise<IncrementalAlterConfigsResponse['responses']> {
  const api = options.api === 'AlterConfigs' ? options.api : 'IncrementalAlterConfigs';
  const incremental = api === 'IncrementalAlterConfigs';
  const body = {
    resources: resources.map(([resourceType, resourceName, changes]) => ({
      resourceType,
      resourceName,
      configs: changes.map(([name, configOperation, value]) => ({
        name,
        value,
        ...(incremental ? { configOperation } : {}),
      })),
    })),
    validateOnly: options.validateOnly ?? false,
  };
  const requester = options.node === undefined ? client : await client.connect(options.node);
  return (await requester.call(api, options.version ?? client.version(api), body)).responses;
}

/** Changes the settings of these resources, and returns the error codes in the order of the results. */
export async function changeConfigs(
  client: Client,
  resources: readonly ChangedResource[],
  options: ChangeOptions = {},
): Promise<readonly number[]> {
  return (await sendConfigChanges(client, resources, options)).map((result) => result.errorCode);
}

/** Sends a DescribeConfigs request and returns the results of the response. */
export async function sendDescribeConfigs(
  client: Client,
  resources: readonly (readonly [type: number, name: string, keys?: readonly string[] | null])[],
  options: DescribeOptions = {},
): Promise<DescribeConfigsResponse['results']> {
  const version = options.version ?? client.version('DescribeConfigs', 4);
  const answer = await client.call('DescribeConfigs', version, {
    resources: resources.map(([resourceType, resourceName, keys]) => ({
      resourceType,
      resourceName,
      configurationKeys: keys ?? null,
    })),
    ...(version >= 1 ? { includeSynonyms: options.includeSynonyms ?? false } : {}),
    ...(version >= 3 ? { includeDocumentation: options.includeDocumentation ?? false } : {}),
  });
  return answer.results;
}

/** Sends DescribeConfigs for one resource, and returns its entries by name. */
export async function describeConfigs(
  client: Client,
  type: number,
  name: string,
  keys: readonly string[] | null = null,
  options: DescribeOptions = {},
): Promise<ReadonlyMap<string, ConfigEntry>> {
  const [result] = await sendDescribeConfigs(client, [[type, name, keys]], options);
  return new Map(result?.configs.map((row) => [row.name, row]));
}

/** Returns the values of these settings of a topic, by name. */
export async function topicConfigValues(
  client: Client,
  topic: string,
  keys: readonly string[],
): Promise<Readonly<Record<string, string | null | undefined>>> {
  const entries = await describeConfigs(client, TOPIC, topic, keys);
  return Object.fromEntries(keys.map((key) => [key, entries.get(key)?.value]));
}

/** Sets configurations that the case needs. It is untestable if the subject refuses them. */
export async function setTopicConfigs(
  { client, untestable }: Pick<CaseContext, 'client' | 'untestable'>,
  topic: string,
  configs: Readonly<Record<string, string>>,
): Promise<void> {
  const changes = Object.entries(configs).map(([name, value]): Change => [name, SET, value]);
  const [errorCode = UNKNOWN_SERVER_ERROR] = await changeConfigs(client, [[TOPIC, topic, changes]]);
  if (errorCode !== NONE)
    untestable(
      `the subject refuses to change ${Object.keys(configs).join(', ')}: ${errorName(errorCode) ?? errorCode}`,
    );
}

/**
 * Sets configurations of one broker, or with `clusterDefaultResource` the defaults of all. The case is
 * untestable if the subject refuses them.
 */
export async function setBrokerConfigs(
  client: Client,
  broker: number | typeof clusterDefaultResource,
  configs: Readonly<Record<string, string>>,
): Promise<void> {
  const changes = Object.entries(configs).map(([name, value]): Change => [name, SET, value]);
  const node = broker === clusterDefaultResource ? undefined : broker;
  const [errorCode = UNKNOWN_SERVER_ERROR] = await changeConfigs(
    client,
    [[BROKER, String(broker), changes]],
    {
      node,
    },
  );
  if (errorCode === NONE) return;

  const settings = `${Object.keys(configs).join(' and ')} of ${node === undefined ? 'all brokers' : 'a broker'}`;
  untestable('setting', `the subject refuses to change ${settings}: ${errorName(errorCode) ?? errorCode}`);
}

/** Ends the case as untestable unless the subject has these topic settings. */
export async function requireSettings(
  { client, topicName }: Pick<CaseContext, 'client' | 'topicName'>,
  configs: Readonly<Record<string, string>>,
): Promise<void> {
  for (const [name, value] of Object.entries(configs)) {
    const errorCode = await errorOfValidation(client, topicName('probe'), { name, value }).catch(
      (error: unknown) => {
        // The case learns of a missing or faulty CreateTopics when it creates its topic.
        if (!(error instanceof CaseEnded)) throw error;
      },
    );
    if (errorCode === INVALID_CONFIG)
      untestable('setting', `the case needs the topic setting ${name}, which the subject refuses`);
  }
}

/** A broker applies metadata with a delay. */
const limits = { timeoutMs: 20_000, intervalMs: 50 };

/** Describes one setting with its synonyms. */
const entryOf = async (client: Client, [type, name, key]: ConfigKey): Promise<ConfigEntry | undefined> =>
  (await describeConfigs(client, type, name, [key], { includeSynonyms: true })).get(key);

/** Returns the last entry, for a check that must fail if `isDone` has not accepted it. */
export const untilConfig = (
  client: Client,
  key: ConfigKey,
  isDone: (entry: ConfigEntry | undefined) => boolean,
): Promise<ConfigEntry | undefined> => client.eventually(() => entryOf(client, key), isDone, limits);

/** Describes a setting until it has this value or the time is up, and returns the last value. */
export const untilConfigValue = async (
  client: Client,
  key: ConfigKey,
  value: string,
): Promise<ConfigEntry['value'] | undefined> =>
  (await untilConfig(client, key, (entry) => entry?.value === value))?.value;

/** Waits until DescribeConfigs shows a change that was accepted. A timeout fails the requirement. */
export async function waitForConfig(
  client: Client,
  id: RequirementId,
  key: ConfigKey,
  wanted: ConfigEntry['value'] | undefined | ((entry: ConfigEntry) => boolean),
): Promise<void> {
  const isDone = typeof wanted === 'function' ? wanted : ({ value }: ConfigEntry) => value === wanted;
  await client.waitFor(
    promised(id, `the change of ${key[2]} in DescribeConfigs`),
    () => entryOf(client, key),
    isDone,
    limits,
  );
}

/**
 * Creates the topic with the first of these settings that the broker accepts, with the value 7000. Returns
 * its name.
 */
export async function createWithSomeSetting(
  client: Client,
  topic: string,
  options: TopicOptions = {},
  [name, ...others]: readonly string[] = [
    'segment.ms',
    'retention.bytes',
    'delete.retention.ms',
    'max.message.bytes',
  ],
): Promise<string> {
  try {
    await client.createTopic(topic, { ...options, configs: { ...options.configs, [name!]: '7000' } });
    return name!;
  } catch (error) {
    if (others.length === 0 || !isConfigRefusal(error)) throw error;
    return await createWithSomeSetting(client, topic, options, others);
  }
}
