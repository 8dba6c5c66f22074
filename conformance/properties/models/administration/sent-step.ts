/**
 * Shows an administrative request in a report as it was sent, which says more than the drawn step. It
 * flattens the fields, and leaves out those that say nothing.
 */
import type { ScenarioContext } from '../../scenarios/model.ts';

const omitted: readonly string[] = ['timeoutMs', 'resourceType'];

/** Flattens a part of a request into the names and values that are worth showing. */
function valuesIn(name: string, value: unknown): [string, unknown][] {
  if (omitted.includes(name) || value === false || value instanceof Uint8Array) return [];
  if (typeof value === 'bigint') return [[name, String(value)]];
  if (typeof value !== 'object' || value === null) return [[name, value]];
  if (Array.isArray(value)) return value.flatMap((each) => valuesIn(name, each));
  if ('name' in value && 'value' in value) return [[String(value.name), value.value]];
  return Object.entries(value).flatMap(([inner, each]) => valuesIn(inner, each));
}

/** Shows a request in place of the current step in the report. */
export function showSent({ showAs, topicName }: ScenarioContext, api: string, body: object): void {
  const values: Record<string, unknown> = {};
  for (const [name, value] of valuesIn('', body)) {
    const short = typeof value === 'string' ? value.replace(topicName(''), '…') : value;
    values[name] = name in values ? [values[name], short].flat() : short;
  }
  showAs({ do: api, ...values });
}
