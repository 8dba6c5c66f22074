/** The pages about mutants that a program makes, by their paths. */
import { readFields } from './field-record.ts';
import { fieldsPage } from './fields-page.ts';
import { scorePage } from './score-page.ts';
import { readLabels, readScore } from './score-record.ts';

export const scorePages = (): Map<string, string> =>
  new Map([
    ['docs/generated/mutation-score.md', scorePage(readScore(), readLabels())],
    ['docs/generated/response-fields.md', fieldsPage(readFields())],
  ]);
