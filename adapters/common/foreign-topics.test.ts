/**
 * Goal    a cluster counts as empty only if every answer that proves it has come.
 * Method  brokers that return prepared responses.
 */
import { expect, test } from 'vitest';
import type { Tree } from '../../conformance/wire/tree.ts';
import { type Brokers, contentOf } from './foreign-topics.ts';
import type { Question } from './question.ts';

const api = (apiKey: number, maxVersion = 9): Tree => ({ apiKey, minVersion: 0, maxVersion });
const topic = (name: string, more: Tree = {}): Tree => ({
  name,
  partitions: [{ partitionIndex: 0, leaderId: 1 }],
  ...more,
});
const offsets = (row: Tree, name = 'orders'): Tree => ({
  topics: [{ name, partitions: [{ partitionIndex: 0, errorCode: 0, ...row }] }],
});

type Responses = Readonly<Record<string, Tree | Error>>;

const ofEmptyTopic: Responses = {
  ApiVersions: { apiKeys: [api(2), api(3)] },
  Metadata: { topics: [topic('orders')] },
  ListOffsets: offsets({ offset: 0n }),
};

function brokersWith(...all: Responses[]): Brokers {
  const broker =
    (changes: Responses) =>
    async (_timeoutMs: number, { api }: Question) => {
      const response = { ...ofEmptyTopic, ...changes }[api]!;
      if (response instanceof Error) throw response;
      return response;
    };
  return new Map(all.map((changes, at) => [at + 1, broker(changes)]));
}

const withRecords = (name: string, more: Tree = {}): Responses => ({
  Metadata: { topics: [topic(name, more)] },
  ListOffsets: offsets({ offset: 1n }, name),
});

const once = { timeoutScale: 0 };

test.each<[string, Responses]>([
  ['has a topic without records', {}],
  ['has no topic and no ListOffsets', { ApiVersions: { apiKeys: [api(3)] }, Metadata: { topics: [] } }],
  ['has records in an internal topic', withRecords('wal', { isInternal: true })],
  ['has records in a topic that the subject file names', withRecords('_schemas')],
  ['has records in a topic whose prefix the subject file names', withRecords('wal-7')],
])('a cluster is empty if it %s', async (_, responses) =>
  expect(await contentOf(brokersWith(responses), { internalTopics: ['_schemas', 'wal-*'] })).toEqual({
    kind: 'empty',
  }),
);

test.each(['orders', '_outbox', '__outbox', 'ktck-1234-a', '_schemas2'])(
  'the records of the topic %s count',
  async (name) =>
    expect(await contentOf(brokersWith(withRecords(name)), { internalTopics: ['_schemas'] })).toEqual({
      kind: 'not empty',
      topics: [name],
    }),
);

test('the records of a topic count although the first broker does not list it', async () =>
  expect(
    await contentOf(brokersWith({ ...withRecords('orders'), Metadata: { topics: [] } }, {}), once),
  ).toEqual({ kind: 'not empty', topics: ['orders'] }));

test.each<[string, Responses]>([
  ['UNKNOWN_SERVER_ERROR', { ListOffsets: offsets({ errorCode: -1, offset: 0n }) }],
  ['KAFKA_STORAGE_ERROR', { ListOffsets: offsets({ errorCode: 56, offset: 0n }) }],
  ['TOPIC_AUTHORIZATION_FAILED', { ListOffsets: offsets({ errorCode: 29, offset: 0n }) }],
  ['no offset', { ListOffsets: offsets({ offset: -1n }) }],
  ['no offset', { ListOffsets: offsets({ partitionIndex: 1, offset: 0n }) }],
  ['no offset', { ListOffsets: { topics: [] } }],
  [
    'no offset',
    { ApiVersions: { apiKeys: [api(2, 0), api(3)] }, ListOffsets: offsets({ oldStyleOffsets: [] }) },
  ],
  ['did not answer', { ListOffsets: new Error('it did not answer ListOffsets v5.') }],
  ['closed the connection', { Metadata: new Error('it closed the connection on Metadata v9.') }],
  ['not offer ListOffsets', { ApiVersions: { apiKeys: [api(3)] } }],
  ['not offer Metadata', { ApiVersions: { apiKeys: [api(2)] } }],
  ['LEADER_NOT_AVAILABLE', { Metadata: { topics: [topic('orders', { errorCode: 5, partitions: [] })] } }],
  ['no partition', { Metadata: { topics: [topic('orders', { partitions: [] })] } }],
  [
    'no leader',
    { Metadata: { topics: [topic('orders', { partitions: [{ partitionIndex: 0, leaderId: -1 }] })] } },
  ],
])('the content is unknown, with the reason "%s"', async (reason, responses) =>
  expect(await contentOf(brokersWith(responses), once)).toEqual({
    kind: 'unknown',
    reason: expect.stringContaining(reason),
  }),
);

test('the check is repeated until the leader answers', async () => {
  const answers = [offsets({ errorCode: 6 }), offsets({ offset: 0n })];
  const ask = async (_timeoutMs: number, { api }: Question): Promise<Tree> =>
    api === 'ListOffsets' ? answers.shift()! : (ofEmptyTopic[api] as Tree);
  expect(await contentOf(new Map([[1, ask]]), {})).toEqual({ kind: 'empty' });
});
