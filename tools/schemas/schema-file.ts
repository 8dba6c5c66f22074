/** What the generated schemas have in common: further shapes, and the text of a schema file. */
import { bytes, int64, type Shape, text, uuid } from '../../conformance/driver/library/shapes.ts';

export type Schema = Shape<unknown>['schema'];
export type Shapes = Readonly<Record<string, Shape<unknown>>>;

export const schemaId = (name: string): string => `kafka-tck:/schemas/${name}.schema.json`;

export const matching = (pattern: string): Shape<string> => ({ schema: { type: 'string', pattern } });
export const reference = ($ref: string): Shape<unknown> => ({ schema: { $ref } });

export const hex = matching('^([0-9a-f]{2})*$');
export const requirementId = matching('^[A-Z]{3,5}-[0-9]{3}$');
export const release = matching('^[0-9]+\\.[0-9]+\\.[0-9]+$');

const schemasOf = (shapes: Shapes): Record<string, Schema> =>
  Object.fromEntries(Object.entries(shapes).map(([name, { schema }]) => [name, schema]));

/** An object with the required fields, any of the optional ones, and no others. */
export const fields = (required: Shapes, optional: Shapes = {}): Shape<unknown> => ({
  schema: {
    type: 'object',
    properties: schemasOf({ ...required, ...optional }),
    required: Object.keys(required),
    additionalProperties: false,
  },
});

/** An object whose keys are data. */
export const mapOf = (value: Shape<unknown>, key: Shape<string> = text): Shape<unknown> => ({
  schema: { type: 'object', propertyNames: key.schema, additionalProperties: value.schema },
});

export const pair = (first: Shape<unknown>, second: Shape<unknown>): Shape<unknown> => ({
  schema: { type: 'array', prefixItems: [first.schema, second.schema], minItems: 2, maxItems: 2 },
});

/** A list with at least one entry. */
export const some = ({ schema }: Shape<unknown>): Shape<unknown> => ({
  schema: { type: 'array', items: schema, minItems: 1 },
});

/** An object that has these values must also have these fields. */
export function when(values: Readonly<Record<string, unknown>>, then: Schema): Schema {
  const properties = Object.fromEntries(
    Object.entries(values).map(([name, value]) => [
      name,
      Array.isArray(value) ? { enum: value } : { const: value },
    ]),
  );
  return { if: { properties, required: Object.keys(values) }, then };
}

export const having = (shapes: Shapes): Schema => ({ properties: schemasOf(shapes) });

/** Shapes that many fields have. A file that uses one has it once, below `$defs`. */
const common: Shapes = { int64, bytes, uuid, hex, requirementId };

/** The text of spec/schemas/NAME.schema.json, with one line for each definition and each condition. */
export function schemaFile(
  name: string,
  head: { readonly title: string; readonly description: string },
  root: Schema,
  definitions: Shapes = {},
): [path: string, text: string] {
  const used = new Set<string>();
  const line = (value: unknown): string =>
    JSON.stringify(value, (_, inner: unknown) => {
      const known = Object.keys(common).find((each) => common[each]!.schema === inner);
      if (known === undefined) return inner;
      used.add(known);
      return { $ref: `#/$defs/${known}` };
    });
  const listed = (value: unknown): string =>
    Array.isArray(value) && typeof value[0] === 'object'
      ? `[\n${value.map((each) => `    ${line(each)}`).join(',\n')}\n  ]`
      : line(value);
  const top = {
    $schema: 'https://json-schema.org/draft/2020-12/schema',
    $id: schemaId(name),
    ...head,
    ...root,
  };
  const members = Object.entries(top).map(([key, value]) => `  "${key}": ${listed(value)}`);
  const defined = Object.entries(definitions).map(([key, { schema }]) => `    "${key}": ${line(schema)}`);
  const shared = [...used].map((key) => `    "${key}": ${JSON.stringify(common[key]!.schema)}`);
  const all = [...shared, ...defined];
  if (all.length > 0) members.push(`  "$defs": {\n${all.join(',\n')}\n  }`);
  return [`spec/schemas/${name}.schema.json`, `{\n${members.join(',\n')}\n}\n`];
}
