import { expect, test } from 'vitest';
import { leftOutFiles } from './sampled-files.ts';

const sampled = ['cli/a.long.test.ts', 'cli/b.long.test.ts', 'tests/subjects/library.long.test.ts'];
const timings = {
  ...Object.fromEntries(sampled.map((file) => [file, 60])),
  'cli/short.long.test.ts': 4,
  'tests/smoke/core.test.ts': 60,
  'tests/guarantees/gate-laws.long.test.ts': 60,
  'tests/stored-data/stored-results.long.test.ts': 60,
};

test('ten seeds in a row run each slow file once, and leave out neither a short file nor one of every sample', () => {
  const leftOut = [7, 8, 9, 10, 11, 12, 13, 14, 15, 16].flatMap((seed) => leftOutFiles(timings, seed));
  expect(leftOut.sort()).toEqual(sampled.flatMap((file) => Array(9).fill(file)));
});
