import { defineCase } from '../../case.ts';
import { inEachVersion, onlyValues } from './response-fields.ts';

const onlineReplicas = { 'topics.partitions.offlineReplicas': [] };
const replicaLists = {
  Metadata: onlineReplicas,
  DescribeTopicPartitions: {
    ...onlineReplicas,
    'topics.partitions.eligibleLeaderReplicas': onlyValues(null),
    'topics.partitions.lastKnownElr': onlyValues(null),
  },
};

export default defineCase({
  id: 'protocol/fields-plain-topic',
  why: 'A wrongly set flag hides a topic from consumers, or makes an operator look for a fault that does not exist.',
  checks: ['RSP-004', 'RSP-005'],
  apis: { Metadata: 5 },

  async run(context) {
    // A new topic is not internal, and has no offline replicas and no eligible leader replicas.
    const { client, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const body = { topics: [{ name: topic }] };
    const offered = Object.entries(replicaLists).filter(([api]) => client.versions(api));
    await context.eachExample(offered, async ([api]) => {
      await inEachVersion(context, 'RSP-004', api, { body, expected: { 'topics.isInternal': [false] } });
    });
    await context.eachExample(offered, async ([api, expected]) => {
      await inEachVersion(context, 'RSP-005', api, { body, expected });
    });
  },
});
