import { expect, test } from 'vitest';
import { differencesOf } from './differences.ts';

const idOf = { 'a-': 'Nd0SkzBdQoWv1Fq8DDY1aA', 'b-': 'x1Fq8DDY1aANd0SkzBdQoW' };

/** Each exchange has an API, and for each subject a function from its prefix to the outcome. */
const found = (...exchanges) => foundApartFrom(undefined, ...exchanges);

function foundApartFrom(isAccepted, ...exchanges) {
  const [first, second] = ['a-', 'b-'].map((prefix, at) => ({
    prefix,
    brokers: [1],
    baseTimeMs: 0,
    labels: new Map([[idOf[prefix], 'id 1 of t']]),
    exchanges: exchanges.map(({ outcomes, ...exchange }, step) => ({
      ...{ key: String(step), step, role: 'step', names: [], edges: [], body: {} },
      ...exchange,
      outcome: outcomes[at](prefix),
    })),
  }));
  return differencesOf(first, second, isAccepted).differences.map(({ cause, harm }) => `${cause} (${harm})`);
}

const topics = (rows) => (prefix) => ({
  topics: rows.map(({ name = 't', ...row }) => ({
    name: prefix + name,
    errorCode: 0,
    topicId: idOf[prefix],
    isInternal: false,
    ...row,
  })),
});
const metadata = (first, second, more = {}) => ({
  api: 'Metadata',
  outcomes: [topics(first), topics(second)],
  ...more,
});

test('prefixes, ids, messages and the order of lists are no difference', () => {
  expect(found(metadata([{}, { name: 'u' }], [{ name: 'u' }, { errorMessage: 'fine' }]))).toEqual([]);
});

test('one difference hides no other', () => {
  expect(found(metadata([{}], [{ topicId: 'A'.repeat(22), isInternal: true }]))).toEqual([
    'Metadata.topics.topicId (value)',
    'Metadata.topics.isInternal (value)',
  ]);
});

test('the fields beside different errors are left out', () => {
  expect(found(metadata([{}], [{ errorCode: 3, isInternal: true }]))).toEqual([
    'Metadata.topics.errorCode: NONE / UNKNOWN_TOPIC_OR_PARTITION (refusal)',
  ]);
});

test.each([
  ['a repeated entry', [{}], [{}, {}], 'topics=twice'],
  ['a topic without partitions', [], [{ partitions: [] }], 'partitions=0'],
  ['another error', [{ errorCode: 3 }], [{ errorCode: 17 }], 'name='],
])('%s is a free choice only after an edge in the request', (_, first, second, edge) => {
  expect(found(metadata(first, second))).toHaveLength(1);
  expect(found(metadata(first, second, { edges: [edge] }))).toEqual([]);
});

test('after a write that only one subject accepts, only other topics are compared', () => {
  const write = metadata([{}], [{ errorCode: 42 }], { api: 'CreateTopics', names: ['@topic-a'] });
  const read = (name) => metadata([{}], [], { names: [name] });
  expect(found(write, read('@topic-a'))).toHaveLength(1);
  expect(found(write, read('@topic-b'))).toHaveLength(2);
});

const heartbeat = (...epochs) => ({
  api: 'ConsumerGroupHeartbeat',
  names: ['@group-a'],
  body: { groupId: 'g' },
  outcomes: epochs.map((memberEpoch) => () => ({ errorCode: 0, memberEpoch })),
});

test('after an accepted epoch, the later epochs of a group are compared by their change', () => {
  const isFirstEpoch = ({ values }) => values.join() === '1,2';
  expect(foundApartFrom(isFirstEpoch, heartbeat(1, 2), heartbeat(1, 2), heartbeat(2, 3))).toEqual([]);
  expect(foundApartFrom(isFirstEpoch, heartbeat(1, 2), heartbeat(2, 2))).toEqual([
    'ConsumerGroupHeartbeat.memberEpoch (value)',
  ]);
});

test('the settings that one subject lacks have one cause, and each wrong value has its own', () => {
  const configs = (values) => () => ({
    results: [{ errorCode: 0, configs: Object.entries(values).map(([name, value]) => ({ name, value })) }],
  });
  const outcomes = [configs({ a: '1', b: '1', c: '1' }), configs({ a: '1.0', d: '1' })];
  expect([...new Set(found({ api: 'DescribeConfigs', outcomes }))]).toEqual([
    'DescribeConfigs.results.configs.value: a (value)',
    'settings that only one subject has (setting)',
  ]);
});
