import { defineCase } from '../../case.ts';
import {
  consumerApis,
  consumerProtocolRelease,
  heartbeatUntilStable,
  namesOfPartitions,
  openConsumers,
} from '../../testkit/groups/consumer-member.ts';

export default defineCase({
  id: 'consumer-groups/new-partitions',
  why: 'Records of new partitions are read without a restart of the consumers.',
  checks: ['CGP-012', 'CGP-054'],
  apis: { ...consumerApis, CreatePartitions: 0 },
  since: consumerProtocolRelease,

  async run(context) {
    const { client, expect, topicName } = context;
    const [known, missing] = [topicName('known'), topicName('missing')];
    await client.createTopic(known, { partitions: 1 });
    const [a] = await openConsumers(context, 1, { named: [known], topics: [known, missing] });
    await heartbeatUntilStable(context, [a!], 1);
    expect('CGP-012', a!.has(), 'partitions of the topic that exists').equals([`${known}-0`]);

    const expectAdded = async (partitions: readonly string[], event: string): Promise<void> => {
      const { epoch } = a!;
      await heartbeatUntilStable(context, [a!], partitions.length);
      expect('CGP-012', a!.has(), `partitions after ${event}`).equals(partitions).orStop();
      expect('CGP-054', a!.epoch, `member epoch after ${event}`).atLeast(epoch + 1);
    };

    const topics = [{ name: known, count: 3, assignments: null }];
    const body = { topics, timeoutMs: 30_000, validateOnly: false };
    await client.call('CreatePartitions', body);
    await expectAdded(namesOfPartitions(known, 3), 'the topic got more');

    const { topicId } = await client.createTopic(missing, { partitions: 1 });
    await expectAdded([...namesOfPartitions(known, 3), `${topicId}-0`].sort(), 'the other topic was created');
  },
});
