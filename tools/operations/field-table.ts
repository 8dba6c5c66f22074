/** The fields of an operation as a table, and a value with these fields, from its JSON Schemas. */
import { type FieldSchema, fieldsOf, meaningOfField } from '../../conformance/driver/library/fields.ts';

/** Throws for a field without a meaning. */
export function fieldTable(
  operation: string,
  side: 'args' | 'ok',
  schema: FieldSchema,
  meanings: Readonly<Record<string, string>>,
): string[] {
  const rows = fieldsOf(schema).map(
    ([path, type]) => `| \`${path}\` | ${type} | ${meaningOfField(operation, side, path, meanings)} |`,
  );
  return rows.length === 0
    ? []
    : [[`| field of \`${side}\` | type | meaning |`, '|---|---|---|', ...rows].join('\n')];
}

/**
 * A value with the required fields of the first alternative. `values` has those of some fields, by their
 * names.
 */
export function sampleOf(schema: FieldSchema, values: Readonly<Record<string, unknown>>, name = ''): unknown {
  const { oneOf, items, properties, required = [], type } = schema;
  if (oneOf) return sampleOf(oneOf[0]!, values, name);
  if (items) return [sampleOf(items, values, name)];
  if (properties)
    return Object.fromEntries(required.map((each) => [each, sampleOf(properties[each]!, values, each)]));
  return values[name] ?? schema.enum?.at(-1) ?? { boolean: true, string: name }[type!] ?? 1;
}
