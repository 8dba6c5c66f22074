import { expect, test } from 'vitest';
import { wrongEntries } from './entries.ts';

const body = { topics: [{ topic: 't', partitions: [{ partition: 0 }, { partition: 99 }] }] };
const rowOf = (...indexes) => ({
  topic: 't',
  partitions: indexes.map((partitionIndex) => ({ partitionIndex })),
});

test.each([
  ['one row', [rowOf(0, 99)], []],
  ['a row for each partition', [rowOf(0), rowOf(99)], []],
  ['two rows that lack a partition', [rowOf(0), rowOf()], ['an entry for 99']],
])('a topic in %s', (_, responses, expected) => {
  const found = wrongEntries({ api: 'Fetch', body, response: { responses } });
  expect(found.map((each) => each.expected)).toEqual(expected);
});
