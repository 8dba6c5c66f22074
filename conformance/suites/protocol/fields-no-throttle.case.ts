import { defineCase } from '../../case.ts';
import type { Tree } from '../../wire/tree.ts';
import { inEachVersion } from './response-fields.ts';

/** Requests that admin clients send, by API. */
const requestsAbout = (name: string): Readonly<Record<string, Tree>> => ({
  Metadata: { topics: [{ name }] },
  ListOffsets: {
    replicaId: -1,
    timeoutMs: 30_000,
    topics: [{ name, partitions: [{ partitionIndex: 0, timestamp: -1n }] }],
  },
  DescribeConfigs: { resources: [{ resourceType: 2, resourceName: name, configurationKeys: null }] },
  DescribeCluster: {},
  ListGroups: {},
});

export default defineCase({
  id: 'protocol/fields-no-throttle',
  why: 'The admin client of kafka-python fails if it has to wait before its next call.',
  checks: ['RSP-023'],
  apis: { Metadata: 3 },

  async run(context) {
    // No quota is set, so the throttle time must be 0 in every version of these responses.
    const { client, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const offered = Object.entries(requestsAbout(topic)).filter(([api]) => client.versions(api));
    await context.eachExample(offered, async ([api, body]) => {
      await inEachVersion(context, 'RSP-023', api, { body, expected: { throttleTimeMs: [0] } });
    });
  },
});
