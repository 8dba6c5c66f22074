import { defineCase } from '../../case.ts';
import {
  consumerApis,
  consumerProtocolRelease,
  heartbeatUntilStable,
  namesOfPartitions,
  openConsumers,
} from '../../testkit/groups/consumer-member.ts';

export default defineCase({
  id: 'consumer-groups/subscriptions',
  why: 'Applications that read different topics can use one group.',
  checks: ['CGP-003'],
  apis: consumerApis,
  since: consumerProtocolRelease,

  async run(context) {
    const { client, expect, topicName } = context;
    const [one, other] = [topicName('one'), topicName('other')];
    for (const topic of [one, other]) await client.createTopic(topic, { partitions: 3 });
    const named = [one, other];
    const [a, b] = await openConsumers(context, 2, { named, topics: [one] });
    b!.options = { topics: [one, other] };
    await heartbeatUntilStable(context, [a!, b!], 6);
    const both = [...namesOfPartitions(one, 3), ...namesOfPartitions(other, 3)].sort();
    expect('CGP-003', [...a!.has(), ...b!.has()].sort(), 'partitions of both members').equals(both);
    expect('CGP-003', b!.has(), 'partitions of the only member with the second topic').holds(
      (has: string[]) => namesOfPartitions(other, 3).every((partition) => has.includes(partition)),
      'all partitions of this topic',
    );

    a!.options = { topics: [other] };
    b!.options = { topics: [one] };
    await heartbeatUntilStable(context, [a!, b!], 6);
    expect('CGP-003', [a!.has(), b!.has()], 'partitions after both subscribe to another topic').equals([
      namesOfPartitions(other, 3),
      namesOfPartitions(one, 3),
    ]);
  },
});
