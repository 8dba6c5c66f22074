import { defineCase } from '../../case.ts';
import {
  consumerApis,
  consumersSince,
  openConsumers,
  partitionsOf,
  settle,
} from '../../testkit/groups/consumer-member.ts';

export default defineCase({
  id: 'consumer-groups/new-partitions',
  why: 'Records of new partitions are read without a restart of the consumers.',
  checks: ['CGP-012'],
  apis: { ...consumerApis, CreatePartitions: 0 },
  since: consumersSince,

  async run(context) {
    const { client, expect, topicName } = context;
    const [known, missing] = [topicName('known'), topicName('missing')];
    await client.createTopic(known, { partitions: 1 });
    const [a] = await openConsumers(context, 1, { named: [known], topics: [known, missing] });
    await settle(context, [a!], 1);
    expect('CGP-012', a!.has(), 'partitions of the topic that exists').equals([`${known}-0`]);

    const topics = [{ name: known, count: 3, assignments: null }];
    const body = { topics, timeoutMs: 30_000, validateOnly: false };
    await client.call('CreatePartitions', body);
    await settle(context, [a!], 3);
    expect('CGP-012', a!.has(), 'partitions after the topic got more').equals(partitionsOf(known, 3));

    const { topicId } = await client.createTopic(missing, { partitions: 1 });
    await settle(context, [a!], 4);
    expect('CGP-012', a!.has(), 'partitions after the other topic was created').equals(
      [...partitionsOf(known, 3), `${topicId}-0`].sort(),
    );
  },
});
