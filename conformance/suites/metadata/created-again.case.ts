import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { MetadataResponse } from '../../../spec/protocol/generated/message-types.ts';
import { defineCase } from '../../case.ts';
import { requireAutoCreation } from '../../testkit/admin/broker-settings.ts';
import { deleteTopics, existingTopics } from '../../testkit/admin/topics.ts';
import { topicNamed } from '../../testkit/cluster/metadata.ts';

export default defineCase({
  id: 'metadata/created-again',
  why: 'A producer lists all its topics in one request, and continues writing to one that was deleted.',
  checks: ['META-015'],
  apis: { Metadata: 4, DeleteTopics: 0 },
  optionalConfig: { 'auto.create.topics.enable': 'true', 'num.partitions': '3' },

  async run(context) {
    // One Metadata request names an existing topic and two new ones, and creates both. After one of them is
    // deleted, the same request creates it again.
    const { client, expect, topicName, untestable } = context;
    await requireAutoCreation(context);
    const [there, first, second] = [topicName('there'), topicName('first'), topicName('second')];
    await client.createTopic(there);
    const names = [first, there, second];
    const body = { topics: names.map((name) => ({ name })), allowAutoTopicCreation: true };
    const codesIn = (answer: MetadataResponse): unknown[] =>
      names.map((name) => topicNamed(answer, name)?.errorCode);
    const ask = async (): Promise<unknown[]> =>
      await client.eventually(
        async () => codesIn(await client.call('Metadata', client.version('Metadata', 12), body)),
        (codes) => codes.every((code) => code === NONE),
      );
    expect('META-015.1', await ask(), 'error codes of two new topics and an old one', 'error')
      .equals([NONE, NONE, NONE])
      .orStop();

    await deleteTopics(client, client.version('DeleteTopics'), [first]);
    if ((await existingTopics(client, [first], 0)).length > 0) untestable('the topic was not deleted');
    expect('META-015.1', await ask(), 'error codes after one of them was deleted', 'error').equals([
      NONE,
      NONE,
      NONE,
    ]);
  },
});
