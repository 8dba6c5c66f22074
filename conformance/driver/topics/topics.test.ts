/**
 * Tests how topics are created on clusters of several nodes and on brokers with changed defaults, with
 * connections that return fixed responses.
 */
import { expect, test } from 'vitest';
import type { Tree } from '../../wire/tree.ts';
import type { Connection, TopicOptions } from '../client/client.ts';
import { deadlinesOf } from '../deadlines.ts';
import type { Capability } from '../subject/capabilities.ts';
import type { NodeAddress } from '../subject/operations.ts';
import type { Session } from '../subject/session.ts';
import type { Subject } from '../subject/subject.ts';
import { defaultsToSet } from './defaults.ts';
import { leaderOf } from './leaders.ts';
import { createTopic } from './topics.ts';

interface Asked {
  readonly api: string;
  readonly body: Tree;
}

function sessionWith(nodes: number, capabilities: readonly Capability[] = ['wire']): Session {
  const subject: Subject = {
    name: 'stand-in',
    version: '0',
    address: 'test',
    capabilities: new Set(capabilities),
    clock: 'virtual',
    call: (async (): Promise<unknown> => ({ ok: {} })) as Subject['call'],
    diagnostics: () => '',
    stop: async () => undefined,
  };
  return {
    subject,
    nodes: Array.from(
      { length: nodes },
      (_, i): NodeAddress => ({ id: i + 1, host: '127.0.0.1', port: i + 1 }),
    ),
    deadlines: deadlinesOf('virtual', 1, 0),
    release: '4.3.1',
    advertised: new Map([['CreateTopics', { min: 0, max: 7 }]]),
    common: (api) => (api === 'ListOffsets' ? undefined : { min: 0, max: 7 }),
  };
}

/** A connection that returns fixed responses and records the requests. */
function fixedConnection(answer: (asked: Asked) => Tree): { connection: Connection; asked: Asked[] } {
  const asked: Asked[] = [];
  const request = async (api: string, _version: number, body: Tree): Promise<Tree> => {
    asked.push({ api, body });
    return api === 'DeleteTopics' ? { responses: [] } : answer({ api, body });
  };
  return { connection: { call: request } as unknown as Connection, asked };
}

const created = (...configs: readonly (readonly [string, string])[]): Tree => ({
  topics: [{ errorCode: 0, topicId: 'x', configs: configs.map(([name, value]) => ({ name, value })) }],
});

async function topicsAsked(session: Session, answer: Tree, options: TopicOptions = {}): Promise<Tree[]> {
  const { connection, asked } = fixedConnection(() => answer);
  await createTopic(session, connection, 'orders', options);
  const creating = asked.filter(({ api, body }) => api === 'CreateTopics' && body.validateOnly !== true);
  return creating.map(({ body }) => (body.topics as readonly Tree[])[0]!);
}

test('finds the leader by Metadata, if the run knows that node', async () => {
  const partitions = [
    { partitionIndex: 0, leaderId: 2 },
    { partitionIndex: 1, leaderId: 9 },
  ];
  const { connection } = fixedConnection(() => ({ topics: [{ errorCode: 0, name: 'orders', partitions }] }));
  expect(await leaderOf(sessionWith(3), connection, 'orders', 0)).toBe(2);
  expect(await leaderOf(sessionWith(3), connection, 'orders', 1)).toBeUndefined();
  expect(await leaderOf(sessionWith(3), connection, 'orders', 2)).toBeUndefined();
});

test('assigns all partitions to the first node of a cluster; sends no assignment for a single node', async () => {
  const [clustered] = await topicsAsked(sessionWith(3), created(), { partitions: 2 });
  expect(clustered).toMatchObject({
    numPartitions: -1,
    replicationFactor: -1,
    assignments: [
      { partitionIndex: 0, brokerIds: [1] },
      { partitionIndex: 1, brokerIds: [1] },
    ],
  });
  const [single] = await topicsAsked(sessionWith(1), created(), { partitions: 2 });
  expect(single).toMatchObject({ numPartitions: 2, replicationFactor: 1, assignments: [] });
});

test.each([39, 17, -1])('creates the topic without an assignment after error %i', async (errorCode) => {
  const refusal: Tree = { topics: [{ errorCode, configs: [] }] };
  const { connection, asked } = fixedConnection(({ body }) => {
    const [topic] = body.topics as readonly Tree[];
    return (topic!.assignments as readonly Tree[]).length > 0 ? refusal : created();
  });
  await createTopic(sessionWith(2), connection, 'orders', {});
  expect(asked.at(-1)!.body).toMatchObject({ topics: [{ assignments: [], replicationFactor: 1 }] });
});

test("gives the broker's error_message as the reason, without control characters", async () => {
  const refusal: Tree = { topics: [{ errorCode: 17, errorMessage: 'no\nbucket', configs: [] }] };
  await expect(topicsAsked(sessionWith(2), refusal)).rejects.toThrow(
    'INVALID_TOPIC_EXCEPTION (17): no·bucket',
  );
});

test('asks again while the controller changes', async () => {
  const answers: Tree[] = [{ topics: [{ errorCode: 41, configs: [] }] }, created()];
  const { connection, asked } = fixedConnection(() => answers.shift()!);
  await createTopic(sessionWith(2), connection, 'orders', { configs: {}, subjectDefaults: true });
  expect(asked.length).toBe(2);
});

test('overrides a changed default of the broker, unless the case sets the value', async () => {
  const changed = created(['compression.type', 'lz4'], ['cleanup.policy', 'delete'], ['own.kind', '5']);
  expect(await defaultsToSet(sessionWith(1), fixedConnection(() => changed).connection)).toEqual({
    'compression.type': 'producer',
  });
  const [topic] = await topicsAsked(sessionWith(1), changed, { configs: { 'compression.type': 'gzip' } });
  expect(topic!.configs).toEqual([{ name: 'compression.type', value: 'gzip' }]);
});

test('overrides a default that makes the broker reject records with old timestamps', async () => {
  const bounded = created(
    ['message.timestamp.before.max.ms', '86400000'],
    ['message.timestamp.difference.max.ms', '9223372036854775807'],
  );
  expect(await defaultsToSet(sessionWith(1), fixedConnection(() => bounded).connection)).toEqual({
    'message.timestamp.before.max.ms': '9223372036854775807',
  });
});

test('keeps what the case configured on its broker, in any unit', async () => {
  const session = { ...sessionWith(1, ['wire', 'config']), config: { 'log.roll.hours': '1' } };
  const started = { ...session, subject: { ...session.subject, clock: 'real' as const } };
  const changed = created(['segment.ms', '3600000'], ['preallocate', 'true']);
  expect(await defaultsToSet(started, fixedConnection(() => changed).connection)).toEqual({
    preallocate: 'false',
  });
});

test('leaves out a default that the broker refuses, if cases can do without it', async () => {
  const changed = created(['preallocate', 'true'], ['segment.ms', '5'], ['retention.ms', '7']);
  const refusal: Tree = { topics: [{ errorCode: 40, configs: null }] };
  const { connection } = fixedConnection(({ body }) =>
    JSON.stringify(body.topics).includes('segment.ms') ? refusal : changed,
  );
  expect(await defaultsToSet(sessionWith(1), connection)).toEqual({
    'retention.ms': '604800000',
    preallocate: 'false',
  });
});

test('deletes the topic if the broker creates it despite validate_only', async () => {
  const { connection, asked } = fixedConnection(() => created());
  await defaultsToSet(sessionWith(1), connection);
  const [validated, deleted] = asked;
  const name = (validated!.body.topics as readonly Tree[])[0]!.name;
  expect(validated!.body.validateOnly).toBe(true);
  expect(deleted).toMatchObject({ api: 'DeleteTopics', body: { topicNames: [name] } });
});

test('keeps the defaults of simulated brokers, and of brokers that do not return them', async () => {
  const changed = created(['compression.type', 'lz4']);
  expect(
    await defaultsToSet(sessionWith(1, ['wire', 'config']), fixedConnection(() => changed).connection),
  ).toEqual({});
  const silent: Tree = { topics: [{ errorCode: 0, configs: null }] };
  expect(await defaultsToSet(sessionWith(1), fixedConnection(() => silent).connection)).toEqual({});
});

test('keeps a topic that existed before the request with validate_only', async () => {
  const { connection, asked } = fixedConnection(() => ({ topics: [{ errorCode: 36, configs: null }] }));
  expect(await defaultsToSet(sessionWith(1), connection)).toEqual({});
  expect(asked.map(({ api }) => api)).toEqual(['CreateTopics']);
});
