/** The pages about mutants that a program makes, by their paths. */
import { readFields } from './field-record.ts';
import { fieldsPage } from './fields-page.ts';
import { scorePage } from './score-page.ts';
import { readLabels, readScore } from './score-record.ts';
import { scores } from './scores.ts';

export const scorePages = (): Map<string, string> =>
  new Map([
    ...scores.map((score): [string, string] => [
      `docs/generated/${score.name}.md`,
      scorePage(score, readScore(score), readLabels(score)),
    ]),
    ['docs/generated/response-fields.md', fieldsPage(readFields())],
  ]);
