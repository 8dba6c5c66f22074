import { defineCase } from '../../case.ts';
import {
  consumerApis,
  consumerProtocolRelease,
  heartbeatUntilStable,
  namesOfPartitions,
  openConsumers,
} from '../../testkit/groups/consumer-member.ts';

export default defineCase({
  id: 'consumer-groups/expressions',
  why: 'A consumer reads all topics of an application, including those created later.',
  checks: ['CGP-011'],
  apis: { ...consumerApis, ConsumerGroupHeartbeat: 1 },
  since: consumerProtocolRelease,

  async run(context) {
    // A member with a regular expression gets the topics that match it, also one that is created later. It
    // lists that one under its id. A member whose expression matches only a part of a name gets nothing.
    const { client, expect, topicName } = context;
    const topics = ['a1', 'a2', 'b1'].map((suffix) => topicName(suffix));
    const [first, second, other] = topics as [string, string, string];
    for (const topic of [first, other]) await client.createTopic(topic, { partitions: 2 });
    // Only whole names match: the name of a topic without its end matches nothing.
    const expression = `${first.slice(0, -2)}a[0-9]`;
    const [a, partialMatcher] = await openConsumers(context, 2, { named: [first, other], expression });
    const invalid = await a!.beat({ subscribedTopicRegex: '(' });
    expect('CGP-011', invalid.errorCode, 'join with an invalid expression').isError(
      'INVALID_REGULAR_EXPRESSION',
    );
    await heartbeatUntilStable(context, [a!], 2);
    expect('CGP-011.1', a!.has(), 'partitions of topics that match').equals(namesOfPartitions(first, 2));
    partialMatcher!.options = { expression: first.slice(0, -1) };
    await heartbeatUntilStable(context, [a!, partialMatcher!], 2);
    expect(
      'CGP-011.1',
      partialMatcher!.has(),
      'partitions of a member whose expression matches no whole name',
    ).equals([]);

    const { topicId } = await client.createTopic(second, { partitions: 1 });
    await heartbeatUntilStable(context, [a!, partialMatcher!], 3);
    expect('CGP-011.1', a!.has(), 'partitions after a matching topic was created').equals(
      [...namesOfPartitions(first, 2), `${topicId}-0`].sort(),
    );
  },
});
