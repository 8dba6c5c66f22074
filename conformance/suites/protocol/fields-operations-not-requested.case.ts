import { defineCase } from '../../case.ts';
import { inEachVersion, onlyValues } from './response-fields.ts';

const omitted = -(2 ** 31);

export default defineCase({
  id: 'protocol/fields-operations-not-requested',
  why: 'A client reads any other value as the set of operations that it may perform.',
  checks: ['RSP-019'],
  apis: { Metadata: 8 },

  async run(context) {
    const topic = context.topicName();
    await context.client.createTopic(topic);
    const ofCluster = { clusterAuthorizedOperations: [omitted] };
    await inEachVersion(context, 'RSP-019', 'Metadata', {
      from: 8,
      body: { topics: [{ name: topic }] },
      expected: { ...ofCluster, 'topics.topicAuthorizedOperations': onlyValues(omitted) },
    });
    if (context.client.versions('DescribeCluster'))
      await inEachVersion(context, 'RSP-019', 'DescribeCluster', { body: {}, expected: ofCluster });
  },
});
