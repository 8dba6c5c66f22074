/** `ktck explain` knows each term that the glossary defines for the kit. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { explanationOf } from '../commands/explain.ts';

const glossary = readFileSync(new URL('../../docs/glossary.md', import.meta.url), 'utf8');
const section = glossary.split(/^## /m).find((each) => each.startsWith('The kit\n'))!;
const terms = Array.from(section.matchAll(/^\| (.+?) \|/gm), ([, term]) => term).slice(1);

test('the kit has 25 terms', () => {
  expect(terms).toHaveLength(25);
});

test.each(terms)('explains "%s" by its row, without Markdown links', async (term) => {
  const [first] = (await explanationOf(term)).split('\n\n');
  expect(first).toMatch(new RegExp(`^${term}: \\w`));
  expect(first).not.toContain('](');
});
