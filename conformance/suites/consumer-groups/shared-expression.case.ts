import { defineCase } from '../../case.ts';
import {
  consumerApis,
  consumerProtocolRelease,
  heartbeatUntilStable,
  namesOfPartitions,
  openConsumers,
  untilAssigned,
} from '../../testkit/groups/consumer-member.ts';

export default defineCase({
  id: 'consumer-groups/shared-expression',
  why: 'When one of two members drops a shared regular expression, its subscription changes although that of the group does not.',
  checks: ['CGP-003'],
  apis: { ...consumerApis, ConsumerGroupHeartbeat: 1 },
  since: consumerProtocolRelease,

  async run(context) {
    const { client, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic, { partitions: 4 });
    const members = await openConsumers(context, 2, {
      named: [topic],
      expression: topic.replaceAll('.', '[.]'),
    });
    await untilAssigned(context, members, 4);
    const [a, b] = members;
    b!.options = {};
    await heartbeatUntilStable(context, members, 4);
    expect('CGP-003', [a!.has(), b!.has()], 'partitions of both members').equals([
      namesOfPartitions(topic, 4),
      [],
    ]);
  },
});
