/** Words the errors of a JSON Schema validator for the author of a file. */
import type { ErrorObject } from 'ajv/dist/2020.js';

/**
 * Says what a text must look like, in place of its regular expression. The `title` beside a pattern describes
 * it, and the first of the `examples` shows it. Returns `undefined` for any other error.
 */
export function expectedForm({ keyword, parentSchema, data }: ErrorObject): string | undefined {
  if (keyword !== 'pattern') return undefined;

  const { title, examples = [] } = parentSchema as { title?: string; examples?: readonly string[] };
  if (title === undefined) return `cannot be ${JSON.stringify(data)}`;
  return `must be ${title}, such as ${examples[0]}, and not ${JSON.stringify(data)}`;
}
