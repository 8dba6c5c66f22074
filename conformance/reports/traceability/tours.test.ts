/** Tests that the tours of the core mechanisms lead to code that their cases test. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { outlineSuite } from '../../runner/suite.ts';
import { marksOf } from './sources.ts';
import { toursIn, toursPath } from './tours.ts';

const root = join(import.meta.dirname, '../../..');
const read = (path: string): string => readFileSync(join(root, path), 'utf8');
const tours = toursIn(read(toursPath));
const suite = await outlineSuite();

test('each of the ten mechanisms has a tour', () => {
  expect(new Set(tours.map(({ anchor }) => anchor)).size).toBe(10);
});

test.each(tours)('$anchor: $caseId checks a requirement of the main files', (tour) => {
  const marked = tour.steps.flatMap(({ path }) => marksOf(path, read(path).split('\n'))).map(({ id }) => id);
  const { checks } = suite.find(({ id }) => id === tour.caseId);
  expect(checks.filter((id) => marked.includes(id))).not.toEqual([]);
});
