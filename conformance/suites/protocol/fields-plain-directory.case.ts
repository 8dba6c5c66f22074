import { defineCase } from '../../case.ts';
import { expectFields, inEachVersion, only } from './response-fields.ts';

export default defineCase({
  id: 'protocol/fields-plain-directory',
  why: 'A wrong flag makes an operator wait for a move that does not exist, or avoid a usable directory.',
  checks: ['RSP-017', 'RSP-030'],
  apis: { DescribeLogDirs: 0 },

  async run(context) {
    const topic = context.topicName();
    await context.client.createTopic(topic);
    const body = { topics: [{ topic, partitions: [0] }] };
    const newest = ['DescribeLogDirs', context.client.version('DescribeLogDirs')] as const;
    const { results } = await context.client.call(...newest, body);
    const withReplica = results.filter(({ topics }) => topics.some(({ name }) => name === topic));
    expectFields(context, 'RSP-030', newest, { results: withReplica }, { 'results.isCordoned': only(false) });
    await inEachVersion(context, 'RSP-017', 'DescribeLogDirs', {
      body,
      expected: {
        'results.isCordoned': only(false),
        'results.topics.partitions.isFutureKey': only(false),
        'results.topics.partitions.offsetLag': only(0n),
      },
    });
  },
});
