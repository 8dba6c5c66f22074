/**
 * A broker may refuse a topic setting, or accept and ignore it. This file chooses the settings that a case
 * can do without, and finds those that are not in effect, so that cases about something else still get a
 * verdict.
 */
import { configDefinition } from '../../../spec/protocol/configs.ts';
import { newestRelease } from '../../../spec/protocol/releases.ts';
import type { Tree } from '../../wire/tree.ts';
import type { Client, TopicOptions } from '../client/client.ts';
import { asList } from '../client/destinations.ts';
import { CaseEnded } from '../endings.ts';

type Configs = Readonly<Record<string, string>>;

/** The smallest `segment.bytes` that every release accepts (KIP-1030). */
export const regularSegmentBytes = 1_048_576;
const describeTimeoutMs = 3_000;

/** Settings that make a case stricter or quicker. Only requirements that name one of them depend on it. */
export const auxiliarySettings: readonly string[] = [
  'file.delete.delay.ms',
  'flush.messages',
  'index.interval.bytes',
  'min.cleanable.dirty.ratio',
  'min.insync.replicas',
];

export const isDefault = (name: string, value: string | undefined): boolean =>
  configDefinition(newestRelease, 'topic', name)?.default === value;

/**
 * The settings to try in turn while the subject refuses them: all, without one that is dispensable, and
 * without all of these.
 */
export function settingsToTry({ configs = {}, optionalConfigs }: TopicOptions): Configs[] {
  const all = { ...optionalConfigs, ...configs };
  const dispensable = Object.keys(all).filter(
    (name) => !(name in configs) || auxiliarySettings.includes(name) || isDefault(name, all[name]),
  );
  return [[], ...dispensable.map((name) => [name]), ...(dispensable.length > 1 ? [dispensable] : [])].map(
    (without) => Object.fromEntries(Object.entries(all).filter(([name]) => !without.includes(name))),
  );
}

/** Brings the value of a setting into a canonical form, because brokers normalize numbers, lists and case. */
const normalized = (value: string): string =>
  value
    .split(',')
    .map((part) =>
      Number.isNaN(Number.parseFloat(part)) ? part.trim().toLowerCase() : Number.parseFloat(part),
    )
    .sort()
    .join();

/** Returns the names of the settings that are described with another value. */
const differing = (configs: Configs, described: readonly Tree[]): string[] =>
  Object.keys(configs).filter((key) =>
    described.some(
      ({ name, value }) =>
        name === key && typeof value === 'string' && normalized(value) !== normalized(configs[key]!),
    ),
  );

/**
 * The settings for which the subject describes another value. `created` are those of the CreateTopics
 * response. A setting that is not described counts as in effect.
 */
async function ignoredSettings(
  client: Client,
  topic: string,
  configs: Configs,
  created: readonly Tree[],
): Promise<string[]> {
  const suspected = created.length > 0 ? differing(configs, created) : Object.keys(configs);
  if (suspected.length === 0 || !client.versions('DescribeConfigs')) return differing(configs, created);

  const resources = [{ resourceType: 2, resourceName: topic, configurationKeys: suspected }];
  try {
    const reply = await client.tryRequest(
      'DescribeConfigs',
      client.version('DescribeConfigs'),
      { resources },
      { timeoutMs: describeTimeoutMs },
    );
    return reply.kind === 'answer' ? differing(configs, asList(asList(reply.body.results)[0]?.configs)) : [];
  } catch (error) {
    // The cases of DescribeConfigs report its bugs.
    if (error instanceof CaseEnded) return [];
    throw error;
  }
}

/**
 * Adds the needed settings that are not in effect to `preconditions.unmetSettings`, and returns the names of
 * all accepted ones that are. It starts the case again when it first finds that a small segment size is not
 * in effect.
 */
export async function settingsInEffect(
  client: Client,
  topic: string,
  needed: Configs,
  accepted: Configs,
  created: readonly Tree[],
): Promise<string[]> {
  const { preconditions } = client;
  const ignored = await ignoredSettings(client, topic, accepted, created);
  for (const name of Object.keys(accepted)) if (!(name in needed)) preconditions.optionalSettings.add(name);

  for (const [name, value] of Object.entries(needed)) {
    const isRefused = !(name in accepted) && !isDefault(name, value);
    if (!isRefused && !ignored.includes(name)) continue;
    const isSmallSegmentSize = name.endsWith('segment.bytes') && Number(value) < regularSegmentBytes;
    if (isSmallSegmentSize && !preconditions.learnt.hasLargeSegments) preconditions.useLargeSegments();
    preconditions.unmetSettings.push({ name, isRefused });
  }
  return Object.keys(accepted).filter((name) => !ignored.includes(name));
}
