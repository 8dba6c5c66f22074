/**
 * The values that a step can have. A field says both how its value is drawn and what a saved scenario may
 * contain.
 *
 * Values are JSON. They refer to earlier steps relatively, never by a number that the subject returned, so
 * that any part of a scenario is a scenario.
 */
import type * as fastCheck from 'fast-check';

/** The library is passed in, because only `draw.ts` loads it, and only when steps are drawn. */
export type FastCheck = typeof fastCheck;

export interface Field<Value> {
  readonly schema: object;
  arbitrary(fc: FastCheck): fastCheck.Arbitrary<Value>;
}

export type Fields = Readonly<Record<string, Field<unknown>>>;

export type ValuesOf<Of extends Fields> = {
  readonly [Name in keyof Of]: Of[Name] extends Field<infer Value> ? Value : never;
};

/** Defines a field that draws an integer. Both bounds can be drawn. */
export const between = (minimum: number, maximum: number): Field<number> => ({
  schema: { type: 'integer', minimum, maximum },
  arbitrary: (fc) => fc.integer({ min: minimum, max: maximum }),
});

/**
 * Defines a field that draws one of these values. A value that stands several times is drawn more often. The
 * first is the simplest.
 */
export const oneOf = <const Value>(...values: readonly Value[]): Field<Value> => ({
  schema: { enum: [...new Set(values)] },
  arbitrary: (fc) => fc.constantFrom(...values),
});

/** Defines a field that draws a list of items. */
export const listOf = <Value>(item: Field<Value>, minItems: number, maxItems: number): Field<Value[]> => ({
  schema: { type: 'array', items: item.schema, minItems, maxItems },
  arbitrary: (fc) => fc.array(item.arbitrary(fc), { minLength: minItems, maxLength: maxItems, size: 'max' }),
});

/** Defines a field that draws an object with these fields. */
export function recordOf<Of extends Fields>(fields: Of): Field<ValuesOf<Of>> {
  const each = <Result>(of: (field: Field<unknown>) => Result): Record<string, Result> =>
    Object.fromEntries(Object.entries(fields).map(([name, field]) => [name, of(field)]));
  return {
    schema: {
      type: 'object',
      properties: each(({ schema }) => schema),
      required: Object.keys(fields),
      additionalProperties: false,
    },
    arbitrary: (fc) =>
      fc.record(
        each((field) => field.arbitrary(fc)),
        { noNullPrototype: true },
      ) as fastCheck.Arbitrary<ValuesOf<Of>>,
  };
}

/** Keeps the last item of each key. */
export const distinct = <Item>(items: readonly Item[], keyOf: (item: Item) => unknown): Item[] => [
  ...new Map(items.map((item) => [keyOf(item), item])).values(),
];
