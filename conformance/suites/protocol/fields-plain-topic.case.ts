import { defineCase } from '../../case.ts';
import { inEachVersion, only, type Question } from './response-fields.ts';

const notAsked = -(2 ** 31);

const neutralFields = (topic: string): Readonly<Record<string, Question>> => ({
  Metadata: {
    body: { topics: [{ name: topic }] },
    expected: {
      'topics.partitions.offlineReplicas': [],
      'topics.topicAuthorizedOperations': only(notAsked),
      clusterAuthorizedOperations: [notAsked],
    },
  },
  ApiVersions: {
    body: { clientSoftwareName: 'ktck', clientSoftwareVersion: '1' },
    expected: { zkMigrationReady: [false] },
  },
  DescribeCluster: {
    body: {},
    expected: { clusterAuthorizedOperations: [notAsked], endpointType: [1] },
  },
  DescribeTopicPartitions: {
    body: { topics: [{ name: topic }] },
    expected: {
      'topics.partitions.offlineReplicas': [],
      'topics.partitions.eligibleLeaderReplicas': only(null),
      'topics.partitions.lastKnownElr': only(null),
    },
  },
  DescribeLogDirs: {
    body: { topics: [{ topic, partitions: [0] }] },
    expected: {
      'results.isCordoned': only(false),
      'results.topics.partitions.isFutureKey': only(false),
      'results.topics.partitions.offsetLag': only(0n),
    },
  },
  DescribeConfigs: {
    body: { resources: [{ resourceType: 2, resourceName: topic, configurationKeys: ['retention.ms'] }] },
    expected: { 'results.configs.readOnly': only(false), 'results.configs.isSensitive': only(false) },
  },
  AlterPartitionReassignments: {
    body: { timeoutMs: 30_000, topics: [] },
    expected: { allowReplicationFactorChange: [true] },
  },
});

export default defineCase({
  id: 'protocol/fields-plain-topic',
  why: 'A flag that is set without a reason hides a topic from consumers, or sends an operator after a fault that does not exist.',
  checks: ['RSP-004', 'RSP-005'],
  apis: { Metadata: 5 },

  async run(context) {
    const { client, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    for (const api of ['Metadata', 'DescribeTopicPartitions'].filter((each) => client.versions(each)))
      await inEachVersion(context, 'RSP-004', api, {
        body: { topics: [{ name: topic }] },
        expected: { 'topics.isInternal': [false] },
      });
    for (const [api, question] of Object.entries(neutralFields(topic)))
      if (client.versions(api)) await inEachVersion(context, 'RSP-005', api, question);
  },
});
