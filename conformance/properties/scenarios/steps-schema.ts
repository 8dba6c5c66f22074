/** The JSON Schema of a model's steps, as saved scenarios and regression tests have them. */
import { type AnyModel, kindsOf, stepField } from './model.ts';

/** Builds a condition of JSON Schema: `schema` applies where the field has this value. */
export const where = (field: string, value: string, schema: object): object => ({
  if: { type: 'object', properties: { [field]: { const: value } }, required: [field] },
  // biome-ignore lint/suspicious/noThenProperty: a keyword of JSON Schema.
  then: schema,
});

/** Builds the JSON Schema of a model's list of steps. */
export function stepsSchema(model: AnyModel): object {
  const kinds = Object.entries(kindsOf(model));
  const items = {
    type: 'object',
    properties: { do: { enum: kinds.map(([name]) => name) } },
    required: ['do'],
    allOf: kinds.map(([name, kind]) => where('do', name, stepField(name, kind).schema)),
  };
  return { type: 'array', items };
}
