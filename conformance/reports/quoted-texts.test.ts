/**
 * Goal    rewording a case does not disable a rule of the report that recognizes a failure by its text.
 * Method  compares the rules with the source of the cases, without comments.
 */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { correction } from './causes.ts';
import { followUpRules } from './follow-ups.ts';
import { invalidRequests, rareRequests } from './triggers.ts';

const cwd = join(import.meta.dirname, '..');
const source = globSync('{driver,played-clients,properties,suites,testkit}/**/!(*.test).ts', { cwd })
  .map((path) => readFileSync(join(cwd, path), 'utf8').replace(/^\s*(\/\/|\/?\*|why:).*/gm, ''))
  .join('\n');

test('each phrase that a rule looks for occurs in a case', () => {
  const phrases = [
    rareRequests,
    invalidRequests,
    ...followUpRules.flatMap(({ shows, checks }) => [shows, checks]),
  ].flatMap((pattern) => pattern?.source.replace(/\\./g, '|').match(/[a-z_]+([ -][a-z_]+)+/gi) ?? []);
  expect(phrases).toContain('base offset');
  expect(phrases.filter((phrase) => !source.includes(phrase))).toEqual([]);
});

test('each message about a connection that was closed during a request gets its remedy', () => {
  const messages = source.match(/(?<=unexpected\(\s*'closed',\s*`)the connection was closed[^`]+/g);
  for (const template of messages) {
    const message = template.replace(/\$\{\w+\}/g, 'Fetch');
    expect(correction({ checkId: 'a/b#unexpected', message }), template).toMatch(
      /^Answer Fetch instead of closing/,
    );
  }
});
