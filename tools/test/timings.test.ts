import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { folderOfTest } from '../../tests/support/temporary-folder.ts';
import { committedTimings, keepTimings, measuredTimings, readTimings, shardsOf } from './timings.ts';

test('shards have each file once and take about the same time, in whichever order the files are found', () => {
  const timings = { a: 10, b: 30, c: 10, d: 9 };
  const paths = ['a', 'b', 'c', 'd', 'new'];
  for (const found of [paths, paths.toReversed()])
    expect(shardsOf(found, timings, 2)).toEqual([['b'], ['a', 'c', 'd', 'new']]);
});

test('a run keeps the timings of other files, unless these were deleted', () => {
  const root = folderOfTest('ktck-test-');
  for (const name of ['tests', 'a', 'b', 'c']) mkdirSync(join(root, name));
  writeFileSync(join(root, committedTimings), JSON.stringify({ a: 1, b: 1, deleted: 1 }));

  keepTimings(root, { b: 2 });
  keepTimings(root, { c: 3 });
  expect(readTimings(join(root, measuredTimings))).toEqual({ a: 1, b: 2, c: 3 });
});
