/**
 * Tests that the tours of the core mechanisms say what the code and the cases do, and that the README leads
 * to each.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { outlineSuite } from '../../runner/suite.ts';
import { linesOf, marksOf } from './sources.ts';
import { toursIn, toursPath } from './tours.ts';

const root = join(import.meta.dirname, '../../..');
const tours = toursIn(readFileSync(join(root, toursPath), 'utf8'));
const suite = await outlineSuite();

test('the README links to a tour for each of the eight mechanisms', () => {
  const linked = readFileSync(join(root, 'README.md'), 'utf8').match(/(?<=read-the-reference\.md#)[\w-]+/g);
  expect(linked).toEqual([...new Set(tours.map(({ anchor }) => anchor))]);
  expect(linked).toHaveLength(8);
});

test.each(tours)(
  '$anchor: its files have the marks and lines that it names, and $caseId checks one of them',
  (tour) => {
    const named = tour.steps.flatMap(({ path, text, code }) => {
      const ids = text.match(/\b[A-Z]{3,5}-\d{3}\b/g) ?? [];
      const marked = marksOf(path, linesOf(root, path)).map(({ id }) => id);
      expect(marked, path).toEqual(expect.arrayContaining(ids));
      expect(ids, text).not.toEqual([]);
      expect(code, text).not.toBe('');
      expect(
        linesOf(root, path).map((line) => line.split(' // ')[0].trim()),
        path,
      ).toContain(code);
      return ids;
    });
    const { checks } = suite.find(({ id }) => id === tour.caseId);
    expect(checks.filter((id) => named.includes(id))).not.toEqual([]);
  },
);
