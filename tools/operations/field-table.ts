/** The fields of an operation as a table, and a value with these fields, from its JSON Schemas. */
import { bytes, int64, uuid } from '../../conformance/driver/library/shapes.ts';

export interface FieldSchema {
  readonly type?: string;
  readonly pattern?: string;
  readonly contentEncoding?: string;
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly items?: FieldSchema;
  readonly anyOf?: readonly FieldSchema[];
  readonly oneOf?: readonly FieldSchema[];
  readonly properties?: Readonly<Record<string, FieldSchema>>;
  readonly required?: readonly string[];
}

const namedTypes = new Map(
  Object.entries({ int64, bytes, uuid }).map(([name, { schema }]) => [schema.pattern, name]),
);

function typeOf(schema: FieldSchema): string {
  if (schema.anyOf) return [...new Set(schema.anyOf.map(typeOf))].join(' or ');
  if (schema.items) return `list of ${typeOf(schema.items)}`;
  if (schema.contentEncoding) return 'bytes';
  return (
    namedTypes.get(schema.pattern) ??
    schema.type ??
    (schema.enum ?? [schema.const]).map((each) => `\`${each}\``).join(', ')
  );
}

type Field = readonly [path: string, type: string];

/** An object that is always present has no row of its own. */
function fieldsOf(schema: FieldSchema, parent = ''): Field[] {
  const { anyOf = schema.oneOf, items, properties = {}, required = [] } = schema;
  if (anyOf) return anyOf.flatMap((each) => fieldsOf(each, parent));
  if (items) return fieldsOf(items, `${parent}[]`);
  return Object.entries(properties).flatMap(([name, inner]): Field[] => {
    const path = parent ? `${parent}.${name}` : name;
    const isRequired = required.includes(name);
    const own: Field[] =
      inner.properties && isRequired ? [] : [[path, `${typeOf(inner)}${isRequired ? '' : ', optional'}`]];
    return [...own, ...fieldsOf(inner, path)];
  });
}

/** Throws for a field without a meaning. */
export function fieldTable(
  operation: string,
  side: 'args' | 'ok',
  schema: FieldSchema,
  meanings: Readonly<Record<string, string>>,
): string[] {
  const rows = fieldsOf(schema).map(([path, type]) => {
    const names = [side, ...path.replaceAll('[]', '').split('.')];
    const endings = names.map((_, at) => names.slice(at).join('.'));
    const key = [...endings.map((each) => `${operation} ${each}`), ...endings].find(
      (each) => each in meanings,
    );
    if (key === undefined)
      throw new Error(`Describe the field ${path} of ${operation} in tools/operations/meanings.ts.`);
    return `| \`${path}\` | ${type} | ${meanings[key]} |`;
  });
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
