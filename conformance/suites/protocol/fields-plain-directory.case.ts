import { defineCase } from '../../case.ts';
import { inEachVersion, onlyValues } from './response-fields.ts';

export default defineCase({
  id: 'protocol/fields-plain-directory',
  why: 'A wrong flag makes an operator wait for a move that does not exist, or avoid a usable directory.',
  checks: ['RSP-017'],
  apis: { DescribeLogDirs: 0 },

  async run(context) {
    // A new replica is not moving, has no lag, and its directory is not cordoned. DescribeLogDirs must say
    // so.
    const topic = context.topicName();
    await context.client.createTopic(topic);
    await inEachVersion(context, 'RSP-017', 'DescribeLogDirs', {
      body: { topics: [{ topic, partitions: [0] }] },
      expected: {
        'results.isCordoned': onlyValues(false),
        'results.topics.partitions.isFutureKey': onlyValues(false),
        'results.topics.partitions.offsetLag': onlyValues(0n),
      },
    });
  },
});
