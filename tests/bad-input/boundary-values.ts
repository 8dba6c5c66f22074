/**
 * Boundary values for configurations: the limits of each type and range, each valid choice, and invalid
 * texts.
 *
 * Shape   `boundaryValues(release, scope)` returns them for every configuration in the specification, as
 *         text.
 */
import type { ReleaseName } from '../../spec/protocol/api-keys.ts';
import {
  type ConfigDefinition,
  configDefinitions,
  parseBounds,
  parseChoices,
} from '../../spec/protocol/configs.ts';

export interface Setting {
  readonly name: string;
  readonly value: string;
}

/** Settings that the node gives itself, and those for which a disk in memory would need gigabytes. */
const LEFT_OUT = new Set([
  ...['log.dir', 'log.dirs', 'metadata.log.dir', 'listeners', 'advertised.listeners'],
  ...['node.id', 'broker.id', 'process.roles'],
  ...['preallocate', 'log.preallocate'],
]);

const LARGEST = { short: 2n ** 15n - 1n, int: 2n ** 31n - 1n, long: 2n ** 63n - 1n } as const;

export function boundaryValues(release: ReleaseName, scope: 'broker' | 'topic'): Setting[] {
  const definitions = [...(configDefinitions(release).scopes[scope]?.values() ?? [])];
  return definitions
    .filter(({ name }) => !LEFT_OUT.has(name))
    .flatMap((definition) =>
      [...new Set(valuesOf(definition))].map((value) => ({ name: definition.name, value })),
    );
}

function valuesOf({ type, valid = '' }: ConfigDefinition): string[] {
  if (type === 'boolean') return ['true', 'false', ' TRUE ', 'perhaps'];
  if (type === 'double') return ['-1', '0', '1', '1.0001', '1e308', '-1e308', 'NaN', 'Infinity', 'x'];
  if (type === 'short' || type === 'int' || type === 'long') {
    const most = LARGEST[type];
    const { min, max } = parseBounds(valid.replace(/ or .*$/, '')) ?? {
      min: 0,
      max: Number.POSITIVE_INFINITY,
    };
    const bounds = [min - 1, min, max, max + 1].filter(Number.isFinite).map(String);
    return [...bounds, ...[-most - 2n, -most - 1n, -1n, 0n, 1n, most, most + 1n].map(String), ' 2 ', 'x'];
  }
  const choices = parseChoices(valid) ?? [];
  return ['', ' ', ',', 'x', ...choices, choices.join(', ')];
}
