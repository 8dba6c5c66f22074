import { expect, test } from 'vitest';
import { differencesOf } from './differences.ts';
import { normalForm, textOf } from './normal-form.ts';

const answers = (body) =>
  new Map([['request', { api: 'Metadata', version: 12, step: 0, answer: normalForm(body) }]]);
const causes = (first, second) => [...differencesOf(answers(first), answers(second)).keys()];
const a = { name: 'a', errorCode: 0, topicId: 'Nd0SkzBdQoWv1Fq8DDY1aA', isInternal: false };
const b = { ...a, name: 'b' };

test('ids, times, messages and the order of lists are no difference', () => {
  const other = { ...a, topicId: 'x1Fq8DDY1aANd0SkzBdQoW', errorMessage: 'fine' };
  expect(causes({ throttleTimeMs: 0, topics: [a, b] }, { throttleTimeMs: 7, topics: [b, other] })).toEqual(
    [],
  );
});

test('an id that only one subject sets is a difference', () => {
  const without = { ...a, topicId: 'AAAAAAAAAAAAAAAAAAAAAA' };
  expect(causes({ topics: [a] }, { topics: [without] })).toEqual(['Metadata.topics.topicId']);
});

test('each field is one cause, and one difference hides no other', () => {
  const changed = [a, b].map((topic) => ({ ...topic, errorCode: 3, isInternal: true }));
  expect(causes({ topics: [a, b] }, { topics: changed })).toEqual([
    'Metadata.topics.errorCode',
    'Metadata.topics.isInternal',
  ]);
});

test('a missing or repeated entry is a difference', () => {
  expect(causes({ topics: [a, b] }, { topics: [a] })).toEqual(['Metadata.topics']);
  expect(causes({ topics: [a] }, { topics: [a, a] })).toEqual(['Metadata.topics']);
});

test('topics that have only an id are matched by their names', () => {
  const byId = (rows) => {
    const names = new Map(rows.map(({ topicId, name }) => [topicId, name]));
    return normalForm({ topics: rows.map(({ name, ...row }) => row) }, names);
  };
  const [first, second] = [
    { ...a, topicId: 'id-1' },
    { ...b, topicId: 'id-2', errorCode: 3 },
  ];
  expect(textOf(byId([first, second]))).toBe(textOf(byId([{ ...second, topicId: 'id-3' }, first])));
});
