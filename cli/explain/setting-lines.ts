/**
 * Explains a setting of Kafka: its type and default in the newest release that has it, and the requirements
 * that name it.
 */
import { type ConfigDefinition, configDefinitions } from '../../spec/protocol/configs.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { requirementIds, requirements } from '../../spec/requirements/index.ts';
import { section } from './layout.ts';

const releases = [newestRelease, '3.9.2'] as const;

/** The names of all settings of all specified releases. */
export const knownSettings = (): string[] =>
  releases.flatMap((release) =>
    Object.values(configDefinitions(release).scopes).flatMap((own) => [...own.keys()]),
  );

/** Explains a setting, with the requirements that name it; no lines for an unknown name. */
export function settingLines(name: string): string[] {
  const release = releases.find((each) => definitionsOf(name, each).length > 0);
  if (release === undefined) return [];
  const naming = requirementIds.filter((id) => {
    const { text, settings = [], status } = requirements[id];
    return (
      !status && (settings.includes(name) || text.match(/[a-z][a-z0-9]*(?:\.[a-z0-9]+)*/g)?.includes(name))
    );
  });
  return [
    ...section(
      `The setting ${name} in Apache Kafka ${release}`,
      definitionsOf(name, release).map(([scope, definition]) => `${scope}: ${factsOf(definition)}`),
    ),
    ...section(
      'Requirements that name it',
      naming.map((id) => `${id} (${requirements[id].level}) ${requirements[id].title}`),
    ),
  ];
}

/** Finds the definition of a setting in each scope of a release. */
const definitionsOf = (name: string, release: (typeof releases)[number]): [string, ConfigDefinition][] =>
  Object.entries(configDefinitions(release).scopes).flatMap(([scope, own]) =>
    own.has(name) ? [[scope, own.get(name)!]] : [],
  );

/** Describes a setting's type, default, valid values and how it can change. */
const factsOf = ({ type, default: value, valid, dynamic, server }: ConfigDefinition): string =>
  [
    type,
    value === undefined ? 'required' : `default ${value === '' ? '""' : value}`,
    ...(valid === undefined || valid === 'custom' ? [] : [`valid: ${valid}`]),
    ...(dynamic === undefined ? [] : [`can change at runtime (${dynamic})`]),
    ...(server === undefined ? [] : [`the broker setting ${server} changes the default`]),
  ].join(', ');
