/**
 * JSON Schemas that carry the TypeScript type of their values, so that the arguments and answers of an
 * operation are written down once.
 *
 * Shape   int64 is a decimal string, because a JSON number cannot hold all values; bytes are base64.
 */

/** A JSON Schema. `type` is never set: it only holds the type. */
export interface Shape<Value> {
  readonly schema: Readonly<Record<string, unknown>>;
  readonly type?: Value;
}

/** The type of the values that a shape describes. */
export type ValueOf<Described> = Described extends Shape<infer Value> ? Value : never;

const shape = <Value>(schema: Readonly<Record<string, unknown>>): Shape<Value> => ({ schema });

export const int64 = shape<string>({ type: 'string', pattern: '^(0|-?[1-9][0-9]{0,18})$' });
export const bytes = shape<string>({
  type: 'string',
  pattern: '^([A-Za-z0-9+/]{4})*([A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$',
});
/** 16 bytes as 22 characters of URL-safe base64. */
export const uuid = shape<string>({ type: 'string', pattern: '^[A-Za-z0-9_-]{22}$' });
export const text = shape<string>({ type: 'string' });
export const flag = shape<boolean>({ type: 'boolean' });

/** An object whose fields another definition describes. */
export const tree = shape<Readonly<Record<string, unknown>>>({ type: 'object' });

/** A whole number in this range, by default that of an int32. */
export const whole = (minimum = -(2 ** 31), maximum = 2 ** 31 - 1): Shape<number> =>
  shape({ type: 'integer', minimum, maximum });

export const oneOf = <const Word extends string | number>(...words: readonly Word[]): Shape<Word> =>
  shape({ enum: words });

export const orNull = <Value>({ schema }: Shape<Value>): Shape<Value | null> =>
  shape({ anyOf: [schema, { type: 'null' }] });

export const anyOf = <const Shapes extends readonly Shape<unknown>[]>(
  ...shapes: Shapes
): Shape<ValueOf<Shapes[number]>> => shape({ anyOf: shapes.map(({ schema }) => schema) });

export const list = <Value>({ schema }: Shape<Value>): Shape<readonly Value[]> =>
  shape({ type: 'array', items: schema });

type Fields = Readonly<Record<string, Shape<unknown>>>;

/** An object with exactly these fields. */
export const object = <const Described extends Fields>(
  fields: Described,
): Shape<{ readonly [Name in keyof Described]: ValueOf<Described[Name]> }> =>
  shape({
    type: 'object',
    properties: Object.fromEntries(Object.entries(fields).map(([name, { schema }]) => [name, schema])),
    required: Object.keys(fields),
    additionalProperties: false,
  });

/** An object with these fields, and with any of the optional ones. */
export const objectWith = <const Required extends Fields, const Optional extends Fields>(
  required: Required,
  optional: Optional,
): Shape<
  { readonly [Name in keyof Required]: ValueOf<Required[Name]> } & {
    readonly [Name in keyof Optional]?: ValueOf<Optional[Name]>;
  }
> => shape({ ...object({ ...required, ...optional }).schema, required: Object.keys(required) });

/**
 * The value with the fields of its objects in the order of the schema, so that a simple adapter needs no JSON
 * parser.
 */
export function inSchemaOrder(schema: Shape<unknown>['schema'], value: unknown): unknown {
  const { properties, items } = schema as {
    properties?: Record<string, typeof schema>;
    items?: typeof schema;
  };
  if (Array.isArray(value) && items) return value.map((each) => inSchemaOrder(items, each));
  if (!properties) return value;
  const fields = value as Record<string, unknown>;
  return Object.fromEntries(
    Object.entries(properties).map(([name, inner]) => [name, inSchemaOrder(inner, fields[name])]),
  );
}
