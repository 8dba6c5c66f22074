import { defineCase } from '../../case.ts';
import {
  type Consumer,
  consumerApis,
  consumerProtocolRelease,
  heartbeatUntil,
  namesOfPartitions,
  openConsumers,
  untilOwned,
} from '../../testkit/groups/consumer-member.ts';

export default defineCase({
  id: 'consumer-groups/deleted-topic',
  why: 'A consumer continues to read a topic that was deleted and created again.',
  checks: ['CGP-037'],
  apis: { ...consumerApis, DeleteTopics: 1 },
  since: consumerProtocolRelease,

  async run(context) {
    const { client, expect, topicName } = context;
    const [kept, replaced, deleted] = [topicName('kept'), topicName('replaced'), topicName('deleted')];
    const topics = [kept, replaced, deleted];
    for (const topic of topics) await client.createTopic(topic, { partitions: 2 });
    const [member] = (await openConsumers(context, 1, { topics })) as [Consumer];
    await untilOwned(
      context,
      member,
      topics.flatMap((topic) => namesOfPartitions(topic, 2)),
    );

    await client.deleteTopic(deleted);
    const rest = [...namesOfPartitions(kept, 2), ...namesOfPartitions(replaced, 2)].sort();
    expect('CGP-037.1', await heartbeatUntil(context, member, rest), 'partitions after a topic was deleted')
      .equals(rest)
      .orStop();

    await client.deleteTopic(replaced);
    const { topicId } = await client.createTopic(replaced, { partitions: 2 });
    // The member does not know the name of the new topic id, so it lists these partitions under the id.
    const wanted = [...namesOfPartitions(kept, 2), ...namesOfPartitions(topicId, 2)].sort();
    expect(
      'CGP-037.2',
      await heartbeatUntil(context, member, wanted),
      'partitions after a topic was created again',
    ).equals(wanted);
  },
});
