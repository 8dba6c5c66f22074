/** The pages about mutants that a program makes, by their paths. */
import { readFields } from './field-record.ts';
import { fieldsPage } from './fields-page.ts';

export const scorePages = (): Map<string, string> =>
  new Map([['docs/generated/response-fields.md', fieldsPage(readFields())]]);
