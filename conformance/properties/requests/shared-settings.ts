/**
 * A generated request has `$setting` and `$value` in place of a setting. For `ktck compare`, this file
 * replaces them by the settings that both subjects describe, with values near those that they have.
 *
 * Names and values are written into the steps, so that a saved scenario does not depend on its subjects.
 */
import { configDefinition, parseChoices } from '../../../spec/protocol/configs.ts';
import { newestRelease } from '../../../spec/protocol/releases.ts';
import { asList } from '../../driver/client/destinations.ts';
import type { Tree } from '../../wire/tree.ts';
import { step } from './fixtures.ts';
import { resourceKindOf } from './references.ts';
import type { Sender } from './sender.ts';
import type { Part, RequestStep, Template } from './templates.ts';
import { settings } from './values.ts';

type Kind = keyof typeof settings;
type Chance = (bound: number) => number;

/** The entries of DescribeConfigs for each kind of resource. */
export type DescribedSettings = Readonly<Record<Kind, readonly Tree[]>>;

interface Setting {
  readonly name: string;
  readonly values: readonly string[];
}

/** A setting is in its list as often as it should be drawn. */
export type SharedSettings = Readonly<Record<Kind, readonly Setting[]>>;

/** Most settings of a broker are read-only, and all of those are refused alike. */
const writableWeight = 10;

/** Reads all settings that the subject describes for a topic, a group and a broker. */
export async function describedSettings(sender: Sender, topic: string): Promise<DescribedSettings> {
  const of = async (resourceName: string): Promise<readonly Tree[]> => {
    const resources = [{ resourceName, configurationKeys: null }];
    return asList(asList((await sender.ask(step('DescribeConfigs', { resources }))).results)[0]?.configs);
  };
  // Older releases do not know settings of groups.
  const group = sender.client.versions('ConsumerGroupHeartbeat') ? await of('@group-settings') : [];
  return { topic: await of(topic), group, broker: await of('$broker') };
}

/**
 * Values that delete no record and stop no broker: a neighbour of a large number, and other spellings of the
 * current value. Only topics and groups get other choices.
 */
function valuesNear(kind: Kind, name: string, current: string): readonly string[] {
  const { type, valid = '' } = configDefinition(newestRelease, kind, name) ?? {};
  if (type === 'double' && kind === 'topic') return ['1', '2.5e-1', '0.75'];
  if (/^\d+$/.test(current) && type !== 'double')
    return BigInt(current) > 100n ? [String(BigInt(current) - 1n), `0${current}`] : [current, `+${current}`];
  // A preallocated segment takes a gigabyte.
  if (/^(true|false)$/.test(current))
    return [
      current.toUpperCase(),
      kind === 'broker' || name === 'preallocate' ? current : `${current !== 'true'}`,
    ];
  const choices = kind !== 'broker' && /^\[[\w, ]+\]$/.test(valid) ? parseChoices(valid) : undefined;
  return choices ?? [current];
}

/** Chooses the settings that both subjects describe, with the values to draw for them. */
export function sharedSettings(first: DescribedSettings, second: DescribedSettings): SharedSettings {
  const of = (kind: Kind): Setting[] => {
    const shared = first[kind].flatMap((entry) => {
      const other = second[kind].find(({ name }) => name === entry.name);
      return other ? [{ name: String(entry.name), entry, other }] : [];
    });
    const all = shared.flatMap(({ name, entry, other }) => {
      const isWritable = !entry.readOnly || !other.readOnly;
      // Paths, addresses, secrets and sizes belong to one deployment, and a broker may not survive those of
      // another.
      const isAlike =
        entry.value !== null && entry.value === other.value && entry.configSource === other.configSource;
      if (kind === 'broker' && !isAlike && !(name in settings.broker)) return [];
      const values = [...(settings[kind][name] ?? []), ...valuesNear(kind, name, String(entry.value ?? ''))];
      return Array<Setting>(isWritable ? writableWeight : 1).fill({ name, values });
    });
    // The settings in values.ts change other responses too, so they are half of the list.
    const effective = all.filter(({ name }) => name in settings[kind]);
    return [...all, ...(effective.length > 0 ? all.map((_, at) => effective[at % effective.length]!) : [])];
  };
  return { topic: of('topic'), group: of('group'), broker: of('broker') };
}

/**
 * Replaces each `$setting` and its `$value`. They stay where the subjects share no setting of that kind of
 * resource.
 */
export function withSharedSettings(drawn: RequestStep, shared: SharedSettings, chance: Chance): RequestStep {
  const chosen = new Map<string, Setting>();

  function settingFor(reference: Part | undefined, kind: Kind): Setting | undefined {
    if (!String(reference).startsWith('$setting') || shared[kind].length === 0) return undefined;
    const key = `${kind} ${reference}`;
    if (!chosen.has(key)) chosen.set(key, shared[kind][chance(shared[kind].length)]!);
    return chosen.get(key);
  }

  function replaced(part: Part, outerKind: Kind): Part {
    if (typeof part !== 'object' || part === null) return settingFor(part, outerKind)?.name ?? part;
    if (Array.isArray(part)) return part.map((each) => replaced(each, outerKind));
    const { resourceName, name, value } = part as Template;
    const kind = resourceName === undefined ? outerKind : resourceKindOf(resourceName);
    const { values } = settingFor(name, kind) ?? {};
    return {
      ...Object.fromEntries(Object.entries(part).map(([field, inner]) => [field, replaced(inner, kind)])),
      ...(values && String(value).startsWith('$value') && { value: values[chance(values.length)]! }),
    };
  }

  return { ...drawn, request: replaced(drawn.request, 'topic') as Template };
}
