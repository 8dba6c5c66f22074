import { expect, test } from 'vitest';
import { checkName } from '../conformance/judging/diagnosis/check-names.ts';
import { newlySkipped } from '../conformance/judging/diagnosis/former-wording.ts';
import { retiredWordsIn } from './retired-words.ts';

test.each([
  ['a.md', 'Run the inspector.', 1],
  ['a.md', 'See `axes` and [the table](generated/ledger.md).', 0],
  ['a.ts', "section('Axes', axes);", 1],
  ['a.ts', 'const help = `one value\\naxis by axis`;', 1],
  ['a.ts', "const axis = row['axes']; // of the ledger", 0],
  ['a.json', '{ "axes": { "description": "One for each axis." } }', 1],
  ['a.json', '{ "axes": {} }', 0],
])('%s with %s has %i retired words', (path, text, count) => {
  expect(retiredWordsIn(path, text)).toHaveLength(count);
});

test('stored results that use retired words are still recognized', () => {
  const stored = ['the subject lacks the capability kill', '3 faults, because this is a quick run'];
  const today = ['the subject does not support kill', '3 faults, because the case was shortened'];
  expect(newlySkipped(today, stored)).toEqual([]);
  expect(checkName('LOG-002', 'other problems that ktck check finds after a kill')).toBe(
    'LOG-002 other findings of the inspector after a kill',
  );
});
