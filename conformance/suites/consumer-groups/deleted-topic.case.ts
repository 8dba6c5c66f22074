import { defineCase } from '../../case.ts';
import {
  beatUntil,
  type Consumer,
  consumerApis,
  consumersSince,
  openConsumers,
  partitionsOf,
  untilOwned,
} from '../../testkit/groups/consumer-member.ts';

export default defineCase({
  id: 'consumer-groups/deleted-topic',
  why: 'A consumer continues to read a topic that was deleted and created again.',
  checks: ['CGP-037'],
  apis: { ...consumerApis, DeleteTopics: 1 },
  since: consumersSince,

  async run(context) {
    const { client, expect, topicName } = context;
    const [kept, replaced, deleted] = [topicName('kept'), topicName('replaced'), topicName('deleted')];
    const topics = [kept, replaced, deleted];
    for (const topic of topics) await client.createTopic(topic, { partitions: 2 });
    const [member] = (await openConsumers(context, 1, { topics })) as [Consumer];
    await untilOwned(
      context,
      member,
      topics.flatMap((topic) => partitionsOf(topic, 2)),
    );

    await client.deleteTopic(deleted);
    const rest = [...partitionsOf(kept, 2), ...partitionsOf(replaced, 2)].sort();
    expect('CGP-037.1', await beatUntil(context, member, rest), 'partitions after a topic was deleted')
      .equals(rest)
      .orStop();

    await client.deleteTopic(replaced);
    const { topicId } = await client.createTopic(replaced, { partitions: 2 });
    // The member does not know the name of the new topic id, so it lists these partitions under the id.
    const wanted = [...partitionsOf(kept, 2), ...partitionsOf(topicId, 2)].sort();
    expect(
      'CGP-037.2',
      await beatUntil(context, member, wanted),
      'partitions after a topic was created again',
    ).equals(wanted);
  },
});
