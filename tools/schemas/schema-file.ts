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

/** Gives each field, at any depth, the description that `describe` returns for its path, such as `a.b`. */
export function withDescriptions(
  { schema }: Shape<unknown>,
  describe: (path: string, field: Schema) => string,
  parent: readonly string[] = [],
): Shape<unknown> {
  const inner = (one: unknown, path = parent): Schema =>
    withDescriptions({ schema: one as Schema }, describe, path).schema;
  const { properties, items, anyOf, additionalProperties } = schema;
  const described = { ...schema };
  if (items) described.items = inner(items);
  if (Array.isArray(anyOf)) described.anyOf = anyOf.map((each) => inner(each));
  if (additionalProperties) described.additionalProperties = inner(additionalProperties);
  if (properties) {
    const entries = Object.entries(properties as Record<string, Schema>).map(([name, field]) => {
      const path = [...parent, name];
      return [name, { description: describe(path.join('.'), field), ...inner(field, path) }];
    });
    described.properties = Object.fromEntries(entries);
  }
  return { schema: described };
}

/** Shapes that many fields have. A file that uses one has it once, below `$defs`. */
const common: Readonly<Record<string, Schema>> = {
  int64: { description: 'An int64 as a decimal string.', ...int64.schema },
  bytes: { description: 'Bytes in base64.', ...bytes.schema },
  uuid: { description: 'A UUID as 22 characters of URL-safe base64.', ...uuid.schema },
  hex: { description: 'Bytes in hex.', ...hex.schema },
  requirementId: { description: 'The id of a requirement.', ...requirementId.schema },
};

/** The text of spec/schemas/NAME.schema.json, with one line for each definition and each condition. */
export function schemaFile(
  name: string,
  head: { readonly title: string; readonly description: string },
  root: Schema,
  definitions: Shapes = {},
): [path: string, text: string] {
  const used = new Set<string>();
  const line = (value: unknown): string =>
    JSON.stringify(value, (_, inner: Schema | undefined) => {
      const known = Object.keys(common).find((each) => common[each]!.pattern === inner?.pattern);
      if (known === undefined) return inner;
      used.add(known);
      return { description: inner!.description, $ref: `#/$defs/${known}` };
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
  const shared = [...used].map((key) => `    "${key}": ${JSON.stringify(common[key])}`);
  const all = [...shared, ...defined];
  if (all.length > 0) members.push(`  "$defs": {\n${all.join(',\n')}\n  }`);
  return [`spec/schemas/${name}.schema.json`, `{\n${members.join(',\n')}\n}\n`];
}
