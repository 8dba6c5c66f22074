/**
 * Lists the fields of an operation on a library with their types and meanings, for the documentation of
 * adapters. It reads them from the operation's JSON Schemas.
 */
import { bytes, int64, uuid } from './shapes.ts';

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

type Field = readonly [path: string, type: string, schema: FieldSchema];

/** Lists the fields with paths such as `a[].b`. An object that is always present has no entry of its own. */
export function fieldsOf(schema: FieldSchema, parent = ''): Field[] {
  const { anyOf = schema.oneOf, items, properties = {}, required = [] } = schema;
  if (anyOf) return anyOf.flatMap((each) => fieldsOf(each, parent));
  if (items) return fieldsOf(items, `${parent}[]`);
  return Object.entries(properties).flatMap(([name, inner]): Field[] => {
    const path = parent ? `${parent}.${name}` : name;
    const isRequired = required.includes(name);
    const own: Field[] =
      inner.properties && isRequired
        ? []
        : [[path, `${typeOf(inner)}${isRequired ? '' : ', optional'}`, inner]];
    return [...own, ...fieldsOf(inner, path)];
  });
}

/** Returns the most specific meaning of a field, and throws if it has none. */
export function meaningOfField(
  operation: string,
  side: 'args' | 'ok',
  path: string,
  meanings: Readonly<Record<string, string>>,
): string {
  const names = [side, ...path.replaceAll('[]', '').split('.')];
  const suffixes = names.map((_, at) => names.slice(at).join('.'));
  const key = [...suffixes.map((each) => `${operation} ${each}`), ...suffixes].find(
    (each) => each in meanings,
  );
  if (key === undefined) throw new Error(`Describe the field ${path} of ${operation} in its meanings.ts.`);
  return meanings[key]!;
}

/** Hides the fields of the state in the answer to a decision, because they are those of the request. */
export function withoutStateFields(ok: FieldSchema): FieldSchema {
  const { properties } = ok;
  return properties?.state ? { ...ok, properties: { ...properties, state: { type: 'object' } } } : ok;
}
