import { defineCase } from '../../case.ts';
import { expectFields, onlyValues } from './response-fields.ts';

export default defineCase({
  id: 'protocol/fields-not-cordoned',
  why: 'An operator places no replicas in a directory that is described as cordoned.',
  checks: ['RSP-030'],
  apis: { DescribeLogDirs: 5 },

  async run(context) {
    const { client, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const newest = ['DescribeLogDirs', client.version('DescribeLogDirs')] as const;
    const leader = await client.connect(await client.leaderOf(topic));
    const { results } = await leader.call(...newest, { topics: [{ topic, partitions: [0] }] });
    const withReplica = results.filter(({ topics }) => topics.some(({ name }) => name === topic));
    expectFields(
      context,
      'RSP-030',
      newest,
      { results: withReplica },
      { 'results.isCordoned': onlyValues(false) },
    );
  },
});
