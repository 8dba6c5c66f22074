import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { inapplicable } from '../../driver/endings.ts';
import type { Tree } from '../../wire/tree.ts';
import { inEachVersion, onlyValues } from './response-fields.ts';

const timeoutMs = 30_000;
/** The first version with an error code, for the APIs that began without one. */
const firstWithCode: Readonly<Record<string, number>> = { DescribeLogDirs: 3, ElectLeaders: 1 };

/**
 * For each API a valid request, followed by the paths of the error codes in its response, which must all be
 * NONE.
 */
const questions: Readonly<Record<string, (topic: string) => readonly [Tree, ...string[]]>> = {
  ApiVersions: () => [{ clientSoftwareName: 'ktck', clientSoftwareVersion: '1' }, 'errorCode'],
  Metadata: (name) => [
    { topics: [{ name }] },
    'errorCode',
    'topics.errorCode',
    'topics.partitions.errorCode',
  ],
  DescribeTopicPartitions: (name) => [
    { topics: [{ name }] },
    'topics.errorCode',
    'topics.partitions.errorCode',
  ],
  ListOffsets: (name) => [
    { replicaId: -1, timeoutMs, topics: [{ name, partitions: [{ partitionIndex: 0, timestamp: -1n }] }] },
    'topics.partitions.errorCode',
  ],
  DescribeLogDirs: (topic) => [{ topics: [{ topic, partitions: [0] }] }, 'errorCode'],
  ListPartitionReassignments: (name) => [
    { timeoutMs, topics: [{ name, partitionIndexes: [0] }] },
    'errorCode',
  ],
  ElectLeaders: (topic) => [{ timeoutMs, topicPartitions: [{ topic, partitions: [0] }] }, 'errorCode'],
  ListGroups: () => [{}, 'errorCode'],
  ListTransactions: () => [{}, 'errorCode'],
};

export default defineCase({
  id: 'protocol/fields-no-errors',
  why: 'Clients look at each error code before they use the fields beside it.',
  checks: ['RSP-002'],
  axes: { api: Object.keys(questions) },

  async run(context) {
    const { client, axis, topicName } = context;
    const api = String(axis.api);
    const name = topicName();
    // `createTopic` would wait for two of the responses that this case judges.
    const topics = [{ name, numPartitions: 1, replicationFactor: 1 }];
    const created = await client.call('CreateTopics', {
      topics,
      timeoutMs,
    });
    if (created.topics[0]?.errorCode !== NONE) await client.createTopic(name);
    const [body, ...paths] = questions[api]!(name);
    const expected = Object.fromEntries(paths.map((path) => [path, onlyValues(0)]));
    if (client.version(api) < (firstWithCode[api] ?? 0))
      inapplicable(`the subject offers ${api} only in versions without an error code`);
    await inEachVersion(context, 'RSP-002', api, { body, expected });
  },
});
