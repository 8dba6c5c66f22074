/**
 * The dynamic settings that the model `administration` changes, and for each of them two values that keep all
 * records and all clients working.
 *
 * Values follow from the type and default in spec/protocol/configs.ts. The two tables below are the
 * exceptions.
 */
import { type ConfigDefinition, configDefinitions, parseChoices } from '../../../../spec/protocol/configs.ts';
import { specifiedReleases } from '../../../../spec/protocol/releases.ts';

export type Scope = 'topic' | 'broker' | 'group';

/** The public settings of a scope that can be changed dynamically in any specified release. */
const dynamicIn = (scope: Scope): ReadonlyMap<string, ConfigDefinition> =>
  new Map(
    specifiedReleases
      .flatMap((release) => [...(configDefinitions(release).scopes[scope] ?? [])])
      .filter(([, { internal, dynamic }]) => !internal && (scope !== 'broker' || dynamic)),
  );

export const dynamicSettings: Readonly<Record<Scope, ReadonlyMap<string, ConfigDefinition>>> = {
  topic: dynamicIn('topic'),
  broker: dynamicIn('broker'),
  group: dynamicIn('group'),
};

/** By the name of a broker setting, the topic setting whose default it is. */
export const topicSettingOf: ReadonlyMap<string, string> = new Map(
  [...dynamicSettings.topic.values()].flatMap(({ name, server }) => (server ? [[server, name]] : [])),
);

/**
 * The settings for which another value would permit a loss, stop writes, fill the disk, or change other
 * settings. They are set to the value that they have.
 */
const constant: ReadonlySet<string> = new Set([
  'min.insync.replicas',
  'unclean.leader.election.enable',
  'flush.messages',
  'preallocate',
  'remote.storage.enable',
  'message.format.version',
  'message.timestamp.difference.max.ms',
]);

const chosen: Readonly<Record<string, readonly string[]>> = {
  'max.message.bytes': ['3000', '5000000'],
  'cleanup.policy': ['compact', 'compact,delete'],
  'compression.type': ['gzip', 'uncompressed'],
  'compression.gzip.level': ['1', '9'],
  'leader.replication.throttled.replicas': ['*', '0:0'],
  'follower.replication.throttled.replicas': ['*', '0:0'],
};

/** The value in place of "no limit": 23 days, or 2 GB. */
const large = 2_000_000_000n;
const largest = [2n ** 31n - 1n, 2n ** 63n - 1n];

/** Whether the model must leave this setting at its initial value. */
export const isConstant = (name: string): boolean => constant.has(topicSettingOf.get(name) ?? name);

/**
 * Chooses the first or the second harmless value of a setting, as `which` says. `initial` is the value before
 * the scenario. Null means that the setting can only be deleted.
 */
export function harmlessValue(
  scope: Scope,
  name: string,
  which: number,
  initial: string | null,
): string | null {
  const { type, valid = '', default: usual } = dynamicSettings[scope].get(name)!;
  if (isConstant(name)) return initial;
  const listed = chosen[topicSettingOf.get(name) ?? name] ?? parseChoices(valid);
  if (listed) return listed[which] ?? initial;
  if (type === 'boolean') return String(which === 0);
  if (type === 'double') return usual === '0.5' ? `0.5${which + 1}` : initial;
  if (!['short', 'int', 'long'].includes(type)) return initial || null;
  // The defaults of a subject may be too short for a topic, and a pool of threads may at most double.
  const isOfBroker = scope === 'broker' && !topicSettingOf.has(name);
  const base = String(isOfBroker ? initial : usual);
  const from = /^\d+$/.test(base) ? BigInt(base) : large;
  const distance = BigInt(isOfBroker ? 1 - which : 1 + which);
  return String(largest.includes(from) ? from - distance : from + distance);
}
