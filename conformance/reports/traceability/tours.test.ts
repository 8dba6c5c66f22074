/**
 * Tests that the tours of the core mechanisms say what the code and the cases do, and that the README leads
 * to each.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { outlineSuite } from '../../runner/suite.ts';
import { marksOf } from './sources.ts';
import { toursIn, toursPath } from './tours.ts';

const root = join(import.meta.dirname, '../../..');
const guide = readFileSync(join(root, toursPath), 'utf8');
const tours = toursIn(guide);
const suite = await outlineSuite();

test('the README links to a tour for each of the eight mechanisms', () => {
  const linked = readFileSync(join(root, 'README.md'), 'utf8').match(/(?<=read-the-reference\.md#)[\w-]+/g);
  expect(linked).toEqual([...new Set(tours.map(({ anchor }) => anchor))]);
  expect(linked).toHaveLength(8);
});

test.each(tours)('$anchor: the code has the requirements that its paragraph names', ({ steps }) => {
  expect(steps.length).toBeGreaterThan(1);
  for (const { path, text, code } of steps) {
    const marked = marksOf(path, code.split('\n')).map(({ id }) => id);
    expect(marked, text).toEqual(expect.arrayContaining(text.match(/\b[A-Z]{3,5}-\d{3}\b/g) ?? []));
  }
});

test.each(tours)('$anchor: $caseId checks a requirement of the code that the tour shows', (tour) => {
  const marked = tour.steps.flatMap(({ path, code }) => marksOf(path, code.split('\n'))).map(({ id }) => id);
  const { checks } = suite.find(({ id }) => id === tour.caseId);
  expect(checks.filter((id) => marked.includes(id))).not.toEqual([]);
});

test('each block of code in the tours is a step, which npm run update copies from its source', () => {
  const blocks = guide.slice(0, guide.indexOf('## Where each chapter')).match(/^```ts$/gm);
  expect(tours.flatMap(({ steps }) => steps)).toHaveLength(blocks.length);
});
